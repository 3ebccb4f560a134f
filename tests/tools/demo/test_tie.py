"""A year in which two units are equal for the one flag: what its pages, minutes and explanations say before and after."""

from pathlib import Path
from typing import Any

import httpx
import pytest

from services.reporting.engine.database import open_engine
from services.tools.auditing.explaining import explain
from services.tools.auditing.output import format_explanation
from tests.audit.sealed import sealed
from tests.portal.support.html import Page
from tests.portal.support.sites import site_on
from tests.support.empty_read_models import start_projector
from tests.support.played import played
from thidua.audit.verified_archive import HeldFolder, hold
from thidua.contracts import ballots as b
from thidua.deciding.log_index import recorded_event
from thidua.language import Language
from thidua.log.entry import read_entry
lazy from thidua.contracts import Event

SCENARIO = Path(__file__).parent / "tie-for-one-place.jsonl"
CYCLE = "BVHTTDL/CUM3/2025"
BALLOT = f"/nam/{CYCLE}/bo-phieu/co-2"


@pytest.fixture(scope="module")
def log(tmp_path_factory: pytest.TempPathFactory) -> list[tuple[int, bytes]]:
    return played(SCENARIO, tmp_path_factory.mktemp("keys"))[1]


@pytest.fixture(scope="module")
def events(log: list[tuple[int, bytes]]) -> dict[int, Event]:
    entries = {position: read_entry(position, raw) for position, raw in log}
    assert all(entry.is_recorded for entry in entries.values())
    return {position: recorded_event(entry) for position, entry in entries.items()}


@pytest.fixture(scope="module")
def decided_at(events: dict[int, Event]) -> int:
    """Where the conference's decision stands."""
    (found,) = (at for at, event in events.items() if isinstance(event.data, b.TieDecided))
    return found


@pytest.fixture(scope="module")
def held(log: list[tuple[int, bytes]], tmp_path_factory: pytest.TempPathFactory) -> HeldFolder:
    keys = tmp_path_factory.mktemp("keys")
    folder, policy, _ = sealed(played(SCENARIO, keys)[0], log, keys, tmp_path_factory.mktemp("tie"))
    return hold(folder, policy)


async def shown(log: list[tuple[int, bytes]], folder: Path, *paths: str) -> list[str]:
    """The text of pages over *log*."""
    engine = open_engine(f"sqlite:///{folder}/read.sqlite3")
    projector = start_projector(engine)
    projector.apply(log)
    transport: Any = httpx.ASGITransport(site_on(engine))
    async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:
        found = [Page.read((await client.get(path)).text).text for path in paths]
    engine.dispose()
    return found


def test_nobody_is_proposed_until_the_conference_decides(
    events: dict[int, Event], decided_at: int
) -> None:
    proposals = [
        (at, event.data.unit)
        for at, event in events.items()
        if isinstance(event.data, b.ProposalRecorded)
    ]
    assert proposals == [(decided_at + 1, "TNN")]


async def test_pages_and_minutes_say_that_the_place_is_open_and_then_who_decided_how(
    log: list[tuple[int, bytes]], decided_at: int, tmp_path: Path
) -> None:
    paths = (BALLOT, f"{BALLOT}/bien-ban", f"/nam/{CYCLE}/bo-phieu")
    equal = "Sở VHTTDL Thái Nguyên bằng phiếu và đồng hạng, còn 1 vị trí"
    for text in await shown(log[: decided_at - 1], tmp_path, *paths[::2]):
        assert f"{equal}: chờ hội nghị quyết định." in text
        assert "phân định theo thứ tự xếp hạng" not in text
    (tmp_path / "after").mkdir()
    page, minutes, _ = await shown(log, tmp_path / "after", *paths)
    assert f"{equal}: hội nghị chọn Sở VHTTDL Thái Nguyên." in page
    for text in (page, minutes):
        assert "Cách quyết định: Hội nghị biểu quyết giơ tay: 2/3 thành viên chọn" in text
        assert "Không đơn vị nào đủ tỷ lệ" not in text


async def test_the_ranking_names_nobody_who_decided_between_equal_units(
    log: list[tuple[int, bytes]], tmp_path: Path
) -> None:
    (ranking,) = await shown(log, tmp_path, f"/nam/{CYCLE}/xep-hang")
    assert "Bằng điểm, đồng hạng: hội nghị sẽ quyết định nếu cần" in ranking
    assert "phân định theo hội nghị" not in ranking


async def test_minutes_of_the_first_round_do_not_say_that_nobody_reached_the_threshold(
    log: list[tuple[int, bytes]], tmp_path: Path
) -> None:
    (minutes,) = await shown(log, tmp_path, f"/nam/{CYCLE}/bo-phieu/co-1/bien-ban")
    assert "Bỏ phiếu chưa chọn được đơn vị nào." in minutes
    assert "phải bỏ phiếu lại" in minutes
    for untrue in ("Không đơn vị nào đủ tỷ lệ", "ngoài số lượng"):
        assert untrue not in minutes


def test_an_explanation_says_what_is_open_and_then_who_decided(
    held: HeldFolder, decided_at: int
) -> None:
    before = explain(held, ["ballot", CYCLE, "co-2"], decided_at - 1)
    assert before.findings == []
    assert "còn 1 vị trí chưa phân định" in before.conclusion.vi
    assert explain(held, ["ballot", CYCLE, "co-bo"]).conclusion.en.count(" in round 2. ") == 1
    for words in (["ballot", CYCLE, "co-2"], ["award", CYCLE, "TNN", "co-bo"]):
        after = explain(held, words)
        assert after.findings == []
        assert "hội nghị quyết định" in {why.vi for why in after.links[decided_at].why}
        assert f"the decision at entry {decided_at} chose TNN" in after.conclusion.en
        told = format_explanation(after, held.checkpoint, Language.EN)
        for code in ("LCI", "TNN", "co-1", "co-2"):
            told = told.replace(f"{code} ({after.names[code].en})", code)
        for text in (
            "LCI and TNN both have 97.0 points",
            "co-2: LCI, TNN each have 3 votes; their ranks in ranking version 1: LCI 2, TNN 2",
            f"the decision at entry {decided_at} chose TNN",
            "co-1: passed –; to be voted again",
        ):
            assert text in told
