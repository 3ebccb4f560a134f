"""A second round by a show of hands, mended twice, ends in a tie for lots: what pages, minutes and ``explain`` tell of it."""

import re
from collections.abc import Iterator
from datetime import datetime
from typing import Final

import httpx
import pytest

from services.tools.auditing.balloting import explain_ballot
from services.tools.auditing.chain import Explanation
from services.tools.auditing.facts import collect_cycle_events
from services.tools.demo.format import Line, read_scenario
from tests.portal.journeys.played_desk import PlayedDesk, with_rules
from tests.support.paths import TIE_FOR_ONE_PLACE
from thidua.clock import LOCAL
from thidua.contracts import ballots as b

AT: Final = datetime(2025, 12, 25, 8, 31, tzinfo=LOCAL)
ALL: Final = ("LCI", "PTO", "TNN")
TWO: Final = ALL[:2]
WHY: Final = "Ghi nhầm"


def second_round(line: Line) -> bool:
    return line.type == b.VoteCast.TYPE and line.data["ballot"] == "co-2"


@pytest.fixture(scope="module")
def desk(tmp_path_factory: pytest.TempPathFactory) -> Iterator[PlayedDesk]:
    """Thái Nguyên was recorded though it took no part, and Lào Cai with one of its two hands."""
    year = with_rules(read_scenario(TIE_FOR_ONE_PLACE), by_hands=["co-bo"], ties=[{"by": "lots"}])
    again = {"LCI": TWO, "TNN": ("PTO",)}
    with PlayedDesk(tmp_path_factory.mktemp("hands"), year, second_round) as held:
        for by, data in (
            ("PTO", b.HandsRecorded(ballot="co-2", voters=ALL, yes={"LCI": ALL})),
            ("PTO", b.HandsRecorded(ballot="co-2", voters=TWO, yes=again, reason=WHY)),
            ("LCI", b.VoteCorrected(ballot="co-2", marks={"LCI": "yes", "TNN": "yes"}, reason=WHY)),
        ):
            held.decides(data, held.cycle, AT, by)
        held.comes(AT.replace(minute=38))
        yield held


def text_of(desk: PlayedDesk, path: str) -> str:
    page = httpx.get(desk.url(path), timeout=60).raise_for_status().text
    return " ".join(re.sub(r"<[^>]+>", " ", page).split())


def test_the_ballots_page_tells_which_hands_count(desk: PlayedDesk) -> None:
    text = text_of(desk, f"/nam/{desk.cycle}/bo-phieu/co-2").partition("Từng thành viên")[2]
    assert "Phú Thọ Tán thành Tán thành giơ tay, thư ký ghi" in text
    assert "Lào Cai Không có ý kiến Tán thành giơ tay, thư ký ghi (không tính" in text
    assert (text.count("giơ tay"), text.count("không tính")) == (2, 1)


def test_both_minutes_say_who_voted_by_hand(desk: PlayedDesk) -> None:
    counting = text_of(desk, f"/nam/{desk.cycle}/bo-phieu/co-2/bien-ban")
    assert re.search(r"giơ tay, do thư ký ghi, có 1 đơn vị: [^.]*Phú Thọ\.", counting)
    conference = text_of(desk, f"/nam/{desk.cycle}/van-ban/bien-ban-hoi-nghi/tong-ket-2025")
    assert re.search(r"biểu quyết giơ tay, do thư ký ghi: [^.]*Phú Thọ", conference)


def test_explain_adds_the_hands_up_to_the_tally(desk: PlayedDesk) -> None:
    chain = Explanation("ballot")
    outcome = explain_ballot(
        collect_cycle_events(enumerate(desk.door.raw, 1), desk.cycle), chain, "co-2"
    )
    assert outcome is not None
    assert outcome.data.votes == {"TNN": 2, "LCI": 2}
    assert chain.findings == []


def test_the_conference_is_told_that_lots_decide_where_the_rulebook_says_so(
    desk: PlayedDesk,
) -> None:
    text = text_of(desk, f"/ban-lam-viec/PTO/hoi-nghi/{desk.cycle}")
    assert "Bằng phiếu và đồng hạng: phân định bằng bốc thăm." in text


def test_recording_the_hands_anew_starts_from_the_recorded_ones(tmp_path):
    year = with_rules(read_scenario(TIE_FOR_ONE_PLACE), by_hands=["co-bo"])
    with PlayedDesk(tmp_path, year, second_round) as held:
        first = b.HandsRecorded(ballot="co-2", voters=TWO, yes={"LCI": TWO})
        held.decides(first, held.cycle, AT, "PTO")
        conference = httpx.get(held.url(f"/ban-lam-viec/PTO/hoi-nghi/{held.cycle}"), timeout=60)
        path = re.search(r"/ban-lam-viec/PTO/hands-recorded\.\w+", conference.text)[0]
        form = httpx.get(held.url(path), timeout=60).text
    ticked = re.findall(r'name="([\w/]+)"\s+value="(\w+)"\s+checked', form)
    assert ticked == [(name, unit) for name in ("voters", "yes/LCI") for unit in TWO]
