"""The wrong results of judge version 2 in ballots and awards, and what version 3 answers instead."""

from datetime import date

import pytest

from services.ballots.queries import commendation_titles
from services.reporting.read_models.voting.ballot_queries import list_ballots
from tests.ballots import conference_2020 as conf
from tests.ballots import year_2020 as year
from tests.ballots.commendation_events import DECIDED, RESCUE
from tests.ballots.conference_2020 import CONFERENCE, book, judged_by, question
from tests.ballots.remedies.stories import (
    CYCLE,
    LATER,
    MORNING,
    SUSPENDED,
    answer,
    offered,
    publish,
    read_models,
    vote,
)
from tests.ballots.voting import ties
from tests.ballots.year_2020 import CHAIR, MINISTRY, UNITS, accept
from tests.support.story import local
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import units as u
from thidua.contracts.organisation import Organisation
from thidua.contracts.registry import upcast
from thidua.contracts.rulebook import Share, TieRule, TieRuleV2
from thidua_server.rules.opaque_state import OpaqueState


def answers(story, at, data, source=MINISTRY):
    return [answer(judged_by(story, version).when(at, source, data)) for version in (2, 3)]


def organise(story, **settings):
    organised = u.ClusterOrganised(
        cluster="BGPB", year=2020, basis="QĐ 3", organisation=Organisation(**settings)
    )
    story.given(story.events[-1].rx, MINISTRY, organised)


def with_title(story, code, **changed):
    regulation = upcast(year.regulation())
    titles = tuple(
        title.model_copy(update=changed) if title.code == code else title
        for title in regulation.titles
    )
    story.given(story.events[-1].rx, MINISTRY, regulation.model_copy(update={"titles": titles}))
    return story


@pytest.mark.parametrize(
    ("version", "votes", "not_on_roll"), [(2, "YBI", "LSN"), (3, "LSN", "YBI")]
)
def test_a_ballot_in_january_is_among_the_members_of_the_year(version, votes, not_on_roll):
    story = judged_by(conf.ranked(), version)
    year.join(story, "YBI", date(2021, 1, 1))
    left = u.MembershipEnded(cluster="BGPB", unit="LSN", last_day=date(2020, 12, 31), basis="QĐ 4")
    story.given("2020-12-20 08:00", MINISTRY, left)
    story.given("2021-01-08 08:00", "/services/units", year.ranking(2))
    accept(story, "2021-01-08 09:00", b.RankingApproved(ranking=2), CHAIR)
    assert story.state.considered.is_eligible("LSN", "co-bo") is (version == 3)
    accept(
        story,
        "2021-01-08 09:00",
        conf.call("co-bo", "LCA", conference=None, closes=local(LATER)),
        CHAIR,
    )
    assert answer(publish(story, conf.cast("co-bo", "LCA"), f"/units/{votes}")) == "recorded"
    assert not_on_roll not in story.state.ballots["co-bo"].roll


def test_a_unit_that_leaves_at_the_end_of_the_year_is_not_next_years_chair():
    story = conf.ready()
    left = u.MembershipEnded(cluster="BGPB", unit="LSN", last_day=date(2020, 12, 31), basis="QĐ 4")
    story.given(MORNING, MINISTRY, left)
    assert answers(story, MORNING, conf.call("chair", "LSN"), CHAIR) == ["recorded", "NOT_MEMBER"]


@pytest.mark.parametrize(("version", "places"), [(2, 2), (3, 3)])
def test_a_raised_quota_applies_to_the_ballot(version, places):
    story = with_title(
        judged_by(conf.ready(rulebook=book(question("co-bo", form="agree"))), version),
        "co-bo",
        quota=2,
    )
    publish(story, b.QuotaSet(title="co-bo", quota=3, basis="CV 2"))
    vote(story, "co-bo", {"LCA": 7, "LCH": 6, "LSN": 5})
    assert len(conf.proposed(story)) == places


@pytest.mark.parametrize(("version", "proposals"), [(2, 3), (3, 2)])
def test_consent_and_a_ballot_share_one_quota(version, proposals):
    story = judged_by(conf.ready(), version)
    organise(story, by_consent=("co-bo",))
    publish(story, b.QuotaSet(title="co-bo", quota=2, basis="CV 2"))
    agreed = b.TitleAgreed(
        conference=CONFERENCE, ballot="thong-nhat", title="co-bo", units=("LCA",)
    )
    assert answer(publish(story, agreed, CHAIR)) == "recorded"
    vote(story, "co-bo", {"LCH": 7, "LSN": 0} if version == 3 else {"LCH": 7, "LSN": 6})
    assert conf.outcome(story, "co-bo").places + 1 == len(conf.proposed(story)) == proposals


def test_consent_cannot_take_the_places_of_a_running_ballot():
    story = conf.ready()
    organise(story, by_consent=("co-bo",))
    publish(story, b.QuotaSet(title="co-bo", quota=1, basis="CV 2"))
    accept(story, MORNING, conf.call("co-bo", "LCH"), CHAIR)
    agreed = b.TitleAgreed(
        conference=CONFERENCE, ballot="thong-nhat", title="co-bo", units=("LCA",)
    )
    assert answers(story, MORNING, agreed, CHAIR) == ["recorded", "QUOTA_EXCEEDED"]


def test_a_suspended_unit_receives_no_award_or_commendation_without_an_exception():
    story = year.voted()
    accept(story, LATER, RESCUE, "/units/LCA")
    story.given(LATER, MINISTRY, SUSPENDED)
    granted = DECIDED.model_copy(update={"decided_on": date(2021, 2, 8)})
    for decision in (year.award("LCA", "co-bo"), granted):
        assert answers(story, LATER, decision) == ["recorded", "NOT_ELIGIBLE"]
    exception = u.ExceptionGranted(
        unit="LCA", rule="not-suspended", reason="Không liên quan", basis="CV 3"
    )
    story.given(LATER, MINISTRY, exception)
    accept(story, LATER, year.award("LCA", "co-bo"))


@pytest.mark.parametrize(("version", "months"), [(2, 5), (3, 12)])
def test_months_are_counted_to_the_end_of_a_school_year(version, months):
    story = judged_by(year.prepared(book=year.rulebook(minimum_months=10)), version)
    organise(story, first_month=8)
    year.join(story, "YBI", date(2020, 8, 1))
    story.given("2021-06-01 08:00", "/services/units", year.ranking())
    story.due()
    finding = story.state.considered.latest_eligibility("YBI", "co-bo").findings[-1]
    assert finding.fact.startswith(f"hoạt động {months} tháng")


@pytest.mark.parametrize("last_step", ["conference", "lots"])
def test_a_tie_is_decided_only_with_a_quorum(last_step):
    story = ties.voted(ties=(TieRule(by="base"), TieRuleV2(by=last_step)))
    publish(story, conf.attendance(("LCH", "LCA")), CHAIR)
    assert answers(story, story.events[-1].rx, ties.decision("SLA"), CHAIR) == [
        "recorded",
        "NO_QUORUM",
    ]


def test_the_chair_never_decides_its_own_tie_alone_even_if_one_unit_is_a_quorum():
    story = conf.ready(
        rulebook=book(
            question("co-bo", form="agree", places=1, rounds=1), quorum=Share(num=1, den=7)
        ).model_copy(update={"ties": ties.TIES})
    )
    conf.equal_in_rank(story, "LCH", "LSN")
    vote(story, "co-bo", {"LCH": 7, "LSN": 7})
    publish(story, conf.attendance(("LCH",)), CHAIR)
    assert answer(publish(story, ties.decision("LCH"), CHAIR)) == "NO_QUORUM"
    publish(story, conf.attendance(("LCH", "HGI")), CHAIR)
    assert answer(publish(story, ties.decision("LCH"), CHAIR)) == "recorded"


@pytest.mark.parametrize(("version", "proposed"), [(2, ("LCA",)), (3, ())])
def test_a_revote_that_nobody_supports_proposes_nobody(version, proposed):
    story = judged_by(
        conf.ready(rulebook=book(question("co-bo", form="agree", places=1, rounds=2))), version
    )
    vote(story, "co-bo", {"LCA": 7, "LSN": 7})
    vote(story, "co-bo", {"LCA": 0, "LSN": 0}, "co-2", previous="co-bo")
    assert conf.proposed(story) == proposed
    with read_models(story) as read:
        assert [ballot.tie_round for ballot in list_ballots(read, CYCLE)] == [False, True]


def test_the_opener_cannot_void_a_roll_call_once_the_votes_are_in():
    story = conf.ready()
    accept(story, MORNING, conf.call("co-bo", "LCH"), CHAIR)
    conf.all_cast(story, MORNING, "co-bo", dict.fromkeys(UNITS[:5], ()))
    voided = b.BallotVoided(ballot="co-bo", reason="Làm lại")
    assert answers(story, MORNING, voided, CHAIR) == ["recorded", "STATE_FORBIDS"]


def test_a_title_goes_only_to_the_kinds_of_holder_that_it_names():
    story = with_title(conf.ready(), "bang-khen-bo", holders=("individual",))
    assert answer(publish(story, RESCUE, "/units/LCA")) == "STATE_FORBIDS"
    assert answer(publish(story, conf.call("bang-khen-bo", "LCA"), CHAIR)) == "STATE_FORBIDS"
    assert [
        (item.award, item.who) for item in offered(story, "/units/LCA", c.CommendationProposed)
    ] == [("bang-khen-bo", "individual")]
    with_title(story, "co-bo", holders=("unit",))
    accept(story, MORNING, RESCUE, "/units/LCA")
    flag = DECIDED.model_copy(update={"award": "co-bo", "reward": 11_920_000})
    assert answer(publish(story, flag)) == "STATE_FORBIDS"


def test_commendations_and_yearly_awards_share_a_titles_quota():
    story = year.voted()
    accept(story, LATER, b.QuotaSet(title="bang-khen-bo", quota=1, basis="CV 2"))
    accept(story, LATER, RESCUE, "/units/LCA")
    granted, certificate = (
        DECIDED.model_copy(update={"decided_on": date(2021, 2, 8)}),
        year.award("SLA", "bang-khen-bo"),
    )
    for first, second in ((granted, certificate), (certificate, granted)):
        branch = story.branch()
        accept(branch, LATER, first)
        assert answers(branch, LATER, second) == ["recorded", "QUOTA_EXCEEDED"]


def test_a_commendation_bears_its_true_date_even_if_it_was_entered_later():
    story = year.initial_story()
    accept(story, "2020-09-01 09:00", RESCUE, "/units/LCA")
    assert answers(story, "2020-09-01 10:00", DECIDED) == ["DATE_INVALID", "recorded"]


def test_a_title_without_a_council_is_conferred_without_its_vote():
    story = with_title(year.appraised(), "bang-khen-bo", council=False)
    assert [item.title for item in offered(story, MINISTRY, b.CouncilVoted)] == ["co-bo"]
    assert {
        item.unit for item in offered(story, MINISTRY, b.AwardDecided) if not item.document
    } == set(year.CERTIFICATE)
    accept(story, LATER, year.award("SLA", "bang-khen-bo"))
    assert answer(publish(story, year.award("LCA", "co-bo"))) == "DECISION_UNFOUNDED"


def test_a_late_report_and_dossier_are_recorded_if_the_regulation_says_so():
    story = year.proposed()
    report = b.ClusterReportSubmitted(ranking=1, document="0" * 64)
    accept(story, LATER, year.submitted("LCA"), "/units/LCA")
    accept(story, LATER, year.received("LCA", date(2021, 1, 4), date(2021, 1, 5)))
    qualified = b.DossierAppraised(unit="LCA", result="qualified")
    assert {answer(publish(story, report, CHAIR)), answer(publish(story, qualified))} == {
        "DEADLINE_PASSED"
    }
    story.given(LATER, MINISTRY, upcast(year.regulation()).model_copy(update={"late": "record"}))
    assert {answer(publish(story, report, CHAIR)), answer(publish(story, qualified))} == {
        "recorded"
    }


def test_a_commendations_form_lists_only_titles_with_a_free_place_that_suit_its_recipient():
    story = year.initial_story()

    def listed():
        return commendation_titles(OpaqueState(story.fold), CYCLE, "kt-lca-1", local(MORNING))

    story = judged_by(story, 3)
    accept(story, MORNING, RESCUE, "/units/LCA")
    assert listed() == {"co-bo", "bang-khen-bo"}
    with_title(story, "co-bo", holders=("unit",))
    assert listed() == {"bang-khen-bo"}
    accept(story, MORNING, b.QuotaSet(title="bang-khen-bo", quota=0, basis="CV 2"))
    assert listed() == set()
