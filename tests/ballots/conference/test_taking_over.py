"""The chair is called away, or its unit ends: who leads the conference, and what a rival could make of it (variant Y17)."""

from dataclasses import replace
from datetime import date

import pytest

from services.ballots.domain import JUDGE, Cycle
from tests.ballots import conference_2020 as conf
from tests.ballots.conference_2020 import (
    CONFERENCE,
    OF_BOARD,
    all_cast,
    attendance,
    attended,
    ballot,
    call,
    cast,
    judged_by,
    outcome,
    ready,
)
from tests.ballots.year_2020 import CHAIR, MINISTRY, SHA256, UNITS, accept, refusal
from tests.support.story import Story
from tests.units.year_2020 import DEPUTY
from thidua.contracts import EventData
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.refusals import Code

AT = "2020-11-21 09:00"
LATER = "2020-11-21 09:30"
DAY = date(2020, 11, 21)
CALLED_AWAY = b.ConferenceTakenOver(
    conference=CONFERENCE, chair_absent="Đại diện Cụm trưởng về họp gấp tại tỉnh"
)
BACK = b.ConferenceTakenOver(conference=CONFERENCE)
VOID = b.BallotVoided(ballot="co-bo", reason="Phiếu in sai tên")


def merged(*units: str, into: str) -> u.UnitMerged:
    """On the day of the conference *units* go over into another."""
    return u.UnitMerged(units=units, into=into, on=DAY, basis="NQ sắp xếp đơn vị")


def test_v17_called_away_during_the_conference_the_chair_is_replaced_by_the_deputy() -> None:
    story = ready()
    assert refusal(story, AT, ballot("co-bo", "LSN"), DEPUTY).code is Code.ROLE_REQUIRED
    assert refusal(story, AT, BACK, DEPUTY).code is Code.REASON_REQUIRED

    accept(story, AT, CALLED_AWAY, DEPUTY)

    there = tuple(unit for unit in UNITS if unit != "LCH")
    for step in (
        attendance(there),
        ballot("co-bo", "LSN"),
        VOID,
        b.ConferenceAdjourned(conference=CONFERENCE, reason="Mất điện toàn tỉnh"),
    ):
        accept(story, LATER, step, DEPUTY)


def test_the_chair_takes_the_conference_back_without_a_word() -> None:
    story = ready()
    accept(story, AT, CALLED_AWAY, DEPUTY)
    assert refusal(story, AT, CALLED_AWAY, DEPUTY).code is Code.ALREADY_DONE
    accept(story, LATER, BACK, CHAIR)
    assert refusal(story, LATER, ballot("co-bo", "LSN"), DEPUTY).code is Code.ROLE_REQUIRED
    accept(story, LATER, ballot("co-bo", "LSN"), CHAIR)


def test_taking_over_changes_nobodys_presence() -> None:
    story = ready()
    before = story.state.conferences[CONFERENCE]
    accept(story, AT, CALLED_AWAY, DEPUTY)
    assert story.state.conferences[CONFERENCE] == replace(before, presiding="LCA")


def test_after_the_end_the_deputy_issues_the_minutes_of_an_absent_chair() -> None:
    story = ready()
    accept(story, AT, b.ConferenceClosed(conference=CONFERENCE), CHAIR)
    accept(story, LATER, CALLED_AWAY, DEPUTY)
    accept(story, LATER, b.MinutesIssued(conference=CONFERENCE, document=SHA256), DEPUTY)


def test_only_an_officer_takes_over_and_only_a_conference_that_was_opened() -> None:
    assert refusal(attended(), AT, CALLED_AWAY, "/units/SLA").code is Code.ROLE_REQUIRED
    assert refusal(conf.convened(), AT, CALLED_AWAY, DEPUTY).code is Code.STATE_FORBIDS


def test_a_rival_does_not_void_a_roll_call_that_it_is_losing() -> None:
    story = ready()
    accept(story, AT, call("co-bo", "LSN", "LCA"), CHAIR)
    all_cast(story, AT, "co-bo", dict.fromkeys(UNITS[:4], ("LSN",)))
    accept(story, AT, CALLED_AWAY, DEPUTY)
    accept(story, AT, cast("co-bo", "LSN"), "/units/HGI")

    refused = refusal(story, LATER, VOID, DEPUTY)

    assert (refused.code, refused.facts["state"]) == (Code.STATE_FORBIDS, "quorum reached")
    story.due(at=conf.CALL_ENDS)
    assert outcome(story, "co-bo").passed == ("LSN",)


def test_a_rival_does_not_void_a_paper_ballot_once_the_count_is_known() -> None:
    story = ready()
    accept(story, AT, ballot("co-bo", *UNITS), CHAIR)
    accept(story, AT, CALLED_AWAY, DEPUTY)
    conf.boxed(story, AT, "co-bo")
    yes = dict.fromkeys(UNITS, 0) | {"LSN": 7}
    accept(story, AT, conf.count("co-bo", yes), OF_BOARD["uy-vien-1"])

    assert refusal(story, LATER, VOID, DEPUTY).code is Code.STATE_FORBIDS
    accept(story, LATER, BACK, CHAIR)
    assert refusal(story, LATER, VOID, CHAIR).code is Code.STATE_FORBIDS
    accept(judged_by(story, 2), LATER, VOID, CHAIR)


@pytest.mark.parametrize(
    ("merges", "leader"),
    [
        ([merged("LCH", into="DBN")], "LCA"),
        ([merged("LCH", into="DBN"), merged("LCA", into="SLA")], "DBN"),
        ([merged("LCH", "LCA", into="SLA")], "SLA"),
    ],
    ids=["the deputy", "the chair's heir", "the heir of both"],
)
def test_when_the_presiding_unit_merges_the_conference_goes_on(
    merges: list[u.UnitMerged], leader: str
) -> None:
    story = ready()
    accept(story, AT, call("co-bo", "LSN"), CHAIR)
    for merge in merges:
        story.given(AT, MINISTRY, merge)

    assert refusal(story, LATER, VOID, "/units/HGI").facts["required"] == [f"presiding {leader}"]
    accept(story, LATER, VOID, f"/units/{leader}")
    accept(story, LATER, b.ConferenceClosed(conference=CONFERENCE), f"/units/{leader}")


def test_a_board_member_counts_on_for_the_unit_that_its_own_went_over_into() -> None:
    story = ready()
    accept(story, AT, ballot("co-bo", *UNITS), CHAIR)
    story.given(AT, MINISTRY, merged("DBN", into="HGI"))
    head = "/units/HGI"
    there = tuple(unit for unit in UNITS if unit != "DBN")
    for step in (conf.slips("co-bo", *there), b.BoxSealed(ballot="co-bo")):
        accept(story, AT, step, head)
    accept(story, AT, b.BoxOpened(ballot="co-bo"), head)
    yes = dict.fromkeys(UNITS, 0) | {"LSN": 6}
    six = {"issued": 6, "returned": 6, "valid": 6}
    first = conf.count("co-bo", yes, **six)
    accept(story, AT, first, OF_BOARD["uy-vien-1"])
    second = first.model_copy(update={"count": 2, "counters": ("uy-vien-2",)})
    accept(story, AT, second, OF_BOARD["uy-vien-2"])
    accept(story, AT, conf.signature("co-bo", "uy-vien-1"), OF_BOARD["uy-vien-1"])
    accept(story, AT, conf.signature("co-bo", "truong-ban"), head)
    assert outcome(story, "co-bo").passed == ("LSN",)


def under_version_1(story: Story[Cycle]) -> Story[Cycle]:
    """The same story, judged by version 1."""
    first = replace(JUDGE, version=1)
    told = Story(first, authority=story.authority, cycle=story.cycle)
    told.fold.apply_all(story.events)
    told.events.extend(story.events)
    return told


@pytest.mark.parametrize(
    "data",
    [VOID, b.ConferenceClosed(conference=CONFERENCE)],
    ids=lambda data: type(data).__name__,
)
def test_version_1_lets_nobody_go_on_for_a_merged_unit(data: EventData) -> None:
    story = ready()
    accept(story, AT, call("co-bo", "LSN"), CHAIR)
    story.given(AT, MINISTRY, merged("LCH", into="DBN"))
    refused = refusal(under_version_1(story), LATER, data, DEPUTY)
    assert (refused.code, refused.facts["required"]) == (Code.ROLE_REQUIRED, ["presiding"])
