"""A unit merges between the vote and the award, or while it holds an office: what was decided stands."""

from datetime import date

import pytest

from services.ballots.domain import Cycle
from tests.ballots.year_2020 import (
    CYCLE,
    MINISTRY,
    NEXT,
    accept,
    award,
    completed,
    council,
    initial_story,
    join,
    proposed,
    received,
    refusal,
    returned,
    submitted,
)
from tests.support.story import Story
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding import Recorded
from thidua.deciding.registry import Officer
from thidua.refusals import Code

MERGED_ON = date(2020, 11, 30)
AT = "2020-12-02 08:00"
LATER = "2021-02-08 08:00"


def after(*merges: u.UnitMerged | u.UnitSplit | u.UnitDissolved) -> Story[Cycle]:
    """All seven are proposed; then come the *merges*."""
    story = proposed()
    for merge in merges:
        story.given("2020-11-30 08:00", MINISTRY, merge)
    return story


def into(heir: str, *units: str) -> u.UnitMerged:
    return u.UnitMerged(units=units or ("LCH",), into=heir, on=MERGED_ON, basis="NQ sắp xếp")


def test_the_heir_sends_completes_and_is_told_the_result_of_a_merged_units_title() -> None:
    story = after(into("LSN"))
    accept(story, AT, submitted("LCH"), "/units/LSN")
    accept(story, AT, submitted("LSN"), "/units/LSN")
    accept(story, AT, received("LCH", date(2020, 12, 2), date(2020, 12, 2)))
    accept(story, AT, returned("LCH"))
    accept(story, "2020-12-03 08:00", completed("LCH"), "/units/LSN")
    accept(story, "2021-01-20 08:00", b.DossierAppraised(unit="LCH", result="qualified"))
    accept(story, "2021-01-28 16:00", council("co-bo", {"LCH": 18}))
    accept(story, "2021-02-05 10:00", award("LCH", "co-bo"))
    notice = b.ResultNotified(units=("LSN",), notified_on=date(2021, 2, 8))
    accept(story, LATER, notice)


def test_nobody_but_the_heir_sends_it() -> None:
    story = after(into("LSN"))
    refused = refusal(story, AT, submitted("LCH"), "/units/SLA")
    assert refused.code is Code.ROLE_REQUIRED
    assert refusal(story, AT, submitted("LCH"), "/units/LCH").code is Code.UNIT_MERGED


def test_a_unit_that_exists_sends_its_own_dossier_alone() -> None:
    story = after(into("LSN"))
    refused = refusal(story, AT, submitted("HGI"), "/units/LSN")
    assert (refused.code, refused.facts["required"]) == (Code.ROLE_REQUIRED, ["/units/HGI"])


def test_an_heir_in_another_cluster_sends_it_too() -> None:
    story = proposed()
    join(story, "TQG")
    left = u.MembershipEnded(cluster="BGPB", unit="TQG", last_day=date(2019, 12, 31), basis="QĐ 7")
    story.given("2020-11-30 08:00", MINISTRY, left)
    story.given("2020-11-30 08:00", MINISTRY, into("TQG", "HGI"))
    accept(story, AT, submitted("HGI"), "/units/TQG")
    assert refusal(story, AT, submitted("LSN"), "/units/TQG").code is Code.NOT_MEMBER


def test_a_merger_in_two_steps_leaves_the_last_unit_to_send_it() -> None:
    story = after(into("HGI"), into("LSN", "HGI"))
    accept(story, AT, submitted("LCH"), "/units/LSN")


def appointed(office: b.Office, unit: str) -> b.OfficerCarriedOver:
    return b.OfficerCarriedOver(
        office=office, unit=unit, elected_on=MERGED_ON, basis="QĐ giao nhiệm vụ"
    )


@pytest.mark.parametrize(("office", "unit"), [("chair", "LCH"), ("deputy", "LCA")])
def test_the_authority_fills_an_office_whose_unit_has_merged(office: b.Office, unit: str) -> None:
    story = after(into("DBN", unit))
    accept(story, AT, appointed(office, "DBN"))
    assert refusal(story, AT, appointed(office, "SLA")).code is Code.ALREADY_DONE
    frame = story.state.frame
    officer = frame.chair if office == "chair" else frame.deputy
    assert officer is not None
    assert officer.unit == "DBN"


def test_the_authority_puts_nobody_in_the_place_of_an_officer_that_is_there() -> None:
    assert refusal(initial_story(), AT, appointed("chair", "DBN")).code is Code.ALREADY_DONE


def test_whom_it_did_not_recognise_the_authority_replaces_only_when_nobody_is_left_to_lead() -> (
    None
):
    story = proposed()
    story.given("2020-11-20 08:00", MINISTRY, u.CycleOpened(), NEXT)
    chosen = b.ChairElected(unit="SLA", for_year=2021, ballot="bau-2021", votes=7)
    story.given("2020-11-21 11:00", "/services/ballots", chosen, CYCLE)
    refused = b.RecognitionRefused(
        office="chair", unit="SLA", reason="Chưa đủ điều kiện", decided_on=MERGED_ON
    )
    story.given(AT, MINISTRY, refused, NEXT)
    early = story.when(AT, MINISTRY, appointed("chair", "HGI"), NEXT)
    assert not isinstance(early, Recorded)
    for unit in ("LCH", "LCA"):
        story.given(AT, MINISTRY, u.UnitDissolved(unit=unit, on=MERGED_ON, basis="NQ 202"))
    late = story.when(AT, MINISTRY, appointed("chair", "HGI"), NEXT)
    assert isinstance(late, Recorded)
    chair = story.fold.cycle(NEXT).frame.chair
    assert chair is not None
    assert chair == Officer("HGI", "carried-over", chair.by)


def test_a_refusal_names_who_leads_the_cluster_today() -> None:
    report = b.ClusterReportSubmitted(ranking=1, document="1" * 64)

    def needed(*merges: u.UnitMerged | u.UnitDissolved) -> object:
        return refusal(after(*merges), AT, report, "/units/CBG").facts["required"]

    assert needed() == ["chair LCH", "deputy LCA"]
    assert needed(into("DBN")) == ["acting chair LCA"]
    assert needed(into("DBN", "LCH", "LCA")) == ["acting chair DBN"]
    ended = (u.UnitDissolved(unit=unit, on=MERGED_ON, basis="NQ 202") for unit in ("LCH", "LCA"))
    assert needed(*ended) == ["vacant chair"]
