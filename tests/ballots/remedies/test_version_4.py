"""The wrong results and dead ends of judge version 3 in ballots and awards, and what version 4 answers instead."""

from datetime import date

from services.reporting.read_models.awards.award_queries import read_awards
from tests.ballots import year_2020 as year
from tests.ballots.commendation_events import DECIDED, RESCUE
from tests.ballots.conference_2020 import judged_by
from tests.ballots.remedies.stories import CYCLE, LATER, SUSPENDED, answer, offered, read_models
from tests.ballots.voting.recorded_counts import counted, without_board
from tests.ballots.year_2020 import CHAIR, MINISTRY, accept
from thidua.contracts import ballots as b
from thidua.contracts import recording as r
from thidua.contracts import units as u

FILE = "ab" * 32


def answers(story, at, data, source=MINISTRY, **attributes):
    return [
        answer(judged_by(story, version).when(at, source, data, **attributes)) for version in (3, 4)
    ]


def test_a_teams_commendation_takes_no_place_of_a_unit():
    story = year.voted()
    accept(story, LATER, b.QuotaSet(title="bang-khen-bo", quota=1, basis="CV 2"))
    accept(story, LATER, RESCUE, "/units/LCA")
    granted = DECIDED.model_copy(update={"decided_on": date(2021, 2, 8)})
    certificate = year.award("SLA", "bang-khen-bo")
    for first, second in ((granted, certificate), (certificate, granted)):
        branch = story.branch()
        accept(branch, LATER, first)
        assert answers(branch, LATER, second) == ["QUOTA_EXCEEDED", "recorded"]


def test_a_units_own_commendation_takes_a_place():
    story = year.voted()
    accept(story, LATER, b.QuotaSet(title="bang-khen-bo", quota=1, basis="CV 2"))
    accept(story, LATER, year.award("SLA", "bang-khen-bo"))
    own = RESCUE.model_copy(update={"who": "unit"})
    assert answers(story, LATER, own, "/units/LCA") == ["QUOTA_EXCEEDED"] * 2


def test_a_recorded_conference_disregards_only_suspensions_that_began_after_it():
    story, now = without_board(), "2020-12-10 09:00"
    chair = CHAIR.removeprefix("/units/")
    story.given("2020-12-01 09:00", MINISTRY, SUSPENDED)
    story.given(now, MINISTRY, r.RecordingGranted(recorder="BVHTTDL", units=(chair,)))
    record = {"onbehalfof": chair, "document": "BB 01"}

    before = answers(story, now, counted(), stated=date(2020, 11, 21), **record)
    after = answers(story, now, counted(), stated=date(2020, 12, 1), **record)

    assert (before, after) == (["NOT_ELIGIBLE", "recorded"], ["NOT_ELIGIBLE"] * 2)


def test_a_ranked_unit_that_merged_before_the_conference_still_stands_for_a_title():
    story, at = without_board(), "2020-11-21 09:30"
    merged = u.UnitMerged(units=("SLA",), into="LSN", on=date(2020, 11, 20), basis="NQ 1")
    story.given(at, MINISTRY, merged)
    vote = counted({"LSN": 6, "SLA": 5}, voters=6)
    assert answers(story, at, vote, CHAIR) == ["UNIT_MERGED", "recorded"]


def test_a_superiors_decision_needs_its_file_and_the_clusters_proposal_but_no_counts():
    story = year.proposed()
    plain = year.award("LSN", "co-bo")
    recorded = b.AwardDecidedV2(**dict(plain), document=FILE)
    assert any(data.document for data in offered(story, MINISTRY, b.AwardDecided))
    missing = answer(story.when(LATER, MINISTRY, plain))
    assert missing != "recorded"
    assert answer(year.initial_story().when(LATER, MINISTRY, recorded)) == missing

    accept(story, LATER, recorded)

    with read_models(story) as read:
        labelled = [
            (row.unit, row.document) for row in read_awards(read, CYCLE).rows if row.document
        ]
    assert labelled == [("LSN", FILE)]
