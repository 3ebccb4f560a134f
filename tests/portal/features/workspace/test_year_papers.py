"""The documents and the progress board of a year that was entered and corrected in the tables."""

import re
from datetime import date

import pytest

from tests.portal.features.workspace.office import (
    CYCLE,
    LAST_YEAR,
    day,
    mistyped,
    new_cluster,
    scores,
)
from tests.portal.features.workspace.year_end import DECIDED, FILE, YEAR, paper
from tests.portal.support.open_desk import AUTHORITY
from thidua.contracts import units as u


@pytest.fixture
def office(tmp_path):
    return new_cluster(tmp_path)


def send(office, subject, data):
    body = data.model_dump(mode="json", exclude_none=True)
    office.send([{"type": data.TYPE, "subject": subject, "data": body}])


async def test_documents_show_a_correction_but_not_the_reopening_that_it_needed(office):
    await office.sign(YEAR | DECIDED)
    await office.sign({"to-trinh/tep": FILE, "to-trinh/ngay": day("28/11")})
    await office.sign(scores(DD=(60, 40)))
    await office.sign({"hoi-nghi/thong-qua": "yes"})
    send(office, CYCLE, u.CycleClosed(reason="Hết năm"))
    await office.sign({"lanh-dao/1": "CC"} | mistyped(1))

    minutes = await paper(office, "bien-ban-hoi-nghi/hoi-nghi-1")
    assert "2 Đơn vị CC 96,0" in minutes
    assert "96,0 2 3/4" in await paper(office, "to-trinh/ca-nam")
    assert minutes.count("đính chính") == 2, "one line says so, and names the note"
    note = await paper(office, "dinh-chinh-bien-ban/hoi-nghi-1")
    assert "Đơn vị CC hạng 1 hạng 2" in note
    assert re.search(r"Đơn vị DD hạng 4;.* tổng điểm \d\d,0 hạng 1;.* tổng điểm 100,0", note)
    assert not [step for step in ("bế mạc", "kết thúc năm", "chốt") if step in note]


async def test_the_ranking_sheet_of_agreed_scores_states_only_what_was_entered(office):
    bonus = {"cum-cham/AA/thuong-nhap-thay": "0,25", "cum-cham/DD/thuong-nhap-thay": "1"}
    table = {"quy-che/buoc-diem": "0,25", "quy-che/thuong-toi-da": "5"}
    await office.sign(YEAR | table | bonus | scores(DD=(55, 34)))

    sheet = await paper(office, "xep-hang/ca-nam")
    assert "Đơn vị CC 96,0 0,00 0,0 96,00" in sheet
    assert "bằng điểm; thứ hạng phân định theo điểm chấm" in sheet
    assert "chấm chéo" not in sheet
    assert ", Điểm thưởng" not in sheet


async def test_the_board_awaits_nothing_from_a_unit_that_left_and_nothing_optional_once_ranked(
    office,
):
    async def awaited():
        board = await office.api("board")
        return {(step["step"], unit) for step in board["next"] for unit in step["units"]}

    rules = {key: text for key, text in YEAR.items() if key.startswith(("quy-che", "lanh-dao"))}
    await office.sign(rules | {"bao-cao/half-year/DD/ngay": day("20/6")})
    assert ("report", "DD") in await awaited()
    left = u.MembershipEnded(cluster="K1", unit="DD", last_day=date(LAST_YEAR, 6, 30), basis="QĐ 2")
    send(office, AUTHORITY, left)
    assert {unit for step, unit in await awaited() if step != "dossier"} == {"AA", "BB", "CC"}

    await office.sign(
        scores(AA=(50, 30), BB=(55, 35), CC=(58, 38)) | {"diem/ngay-chot": day("20/11")}
    )
    assert {step for step, _ in await awaited()} <= {"dossier"}
