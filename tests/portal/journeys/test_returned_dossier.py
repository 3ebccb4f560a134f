"""An officer returns a dossier that lacks a paper, and decides about all units once it is complete."""

from collections.abc import Callable
from pathlib import Path
from typing import Final

lazy from playwright.sync_api import Page

from services.portal.core.desk.request_context import ROOT
from services.tools.demo.format import Line, read_scenario
from tests.portal.journeys.played_desk import WHOLE, PlayedDesk, Seated
from tests.support.paths import SEED
from thidua.contracts import ballots as b

pytestmark = WHOLE

LANG_SON: Final = "ul.steps > li:nth-child(3)"


def returned(line: Line) -> bool:
    return line.type == b.DossierReturned.TYPE


def test_a_dossier_is_returned_completed_and_decided_with_all_others(
    new_page: Callable[[], Page], tmp_path: Path
) -> None:
    year = read_scenario(SEED)
    kinds = [line.type for line in year.lines]
    begun, decided = kinds.index(b.DossierReturned.TYPE), kinds.index(b.AwardDecided.TYPE)
    with PlayedDesk(tmp_path, year, returned) as desk:
        desk.comes(year.lines[begun].time)
        officer = Seated(desk, new_page(), desk.authority)
        officer.sits_at(f"{ROOT}/{officer.code}")
        officer.click("Cụm", "tbody")
        officer.click("Hồ sơ và khen thưởng")
        officer.click("Trả hồ sơ", LANG_SON)
        officer.types("missing", "Biên bản Hội đồng TĐKT của Sở")
        officer.types("reason", "Thiếu biên bản")
        officer.signs(back="Về hồ sơ và khen thưởng")
        assert "Thiếu biên bản" in officer.page.locator("#noi-dung").inner_text()

        desk.publish_lines(year.lines[begun + 1 : decided])
        officer.looks()
        officer.click("Quyết định cho 7 đơn vị")
        officer.types("decision", "QĐ 34/QĐ-BVHTTDL")
        officer.signs(back="Về bàn làm việc")
        assert len(desk.recorded_data(b.AwardDecided)) == 7
        # The decision falls in 2021, so the overview opens on that year.
        officer.click("Năm 2020: 1 cụm cần xử lý")
        assert "7 đơn vị chờ thông báo kết quả" in officer.page.locator("#noi-dung").inner_text()
