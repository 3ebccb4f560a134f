"""How a cluster is organised is data: several deputies, officers without a vote, titles without a ballot."""

from datetime import date

import pytest

from tests.ballots import conference_2020 as conf
from tests.ballots import year_2020 as year
from tests.ballots.conference_2020 import (
    agreement,
    befall,
    judged_by,
    offered,
    organised,
)
from tests.ballots.remedies.stories import publish, vote, withdraw
from tests.ballots.year_2020 import CHAIR, MINISTRY, NEXT, UNITS, accept, code_of, refusal
from tests.support.story import Story, local
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts import upcast
from thidua.deciding import Recorded, Refused
from thidua.deciding.offers import offers
from thidua.refusals import Code
lazy from services.ballots.domain import Cycle

AT = "2020-11-21 09:00"
CHOICE = {"form": "choose", "places": 2}


def two_deputies() -> Story[Cycle]:
    """Hà Giang and Lạng Sơn are elected deputies of 2021 in one ballot."""
    story = organised(conf.ready(rulebook=conf.book(conf.question("deputy", **CHOICE))), deputies=2)
    conf.voted_on_paper(story, AT, conf.ballot("chair", "LCA"), {"LCA": 7})
    outcome = conf.voted_on_paper(
        story, AT, conf.ballot("deputy", "HGI", "LSN", "LCH"), {"HGI": 7, "LSN": 6, "LCH": 1}
    )
    assert outcome.passed == ("HGI", "LSN")
    return story


def test_a_cluster_with_two_deputies_elects_both_in_one_ballot() -> None:
    story = two_deputies()
    assert [one.unit for one in conf.recorded_data(story, b.DeputyElected)] == ["HGI", "LSN"]
    again = conf.answer(story, AT, conf.ballot("deputy", "LCH", ballot="ba"))
    assert isinstance(again, Refused)
    assert again.code == Code.ALREADY_DONE


def test_each_deputy_is_recognised_and_may_lead_a_conference() -> None:
    story = two_deputies()
    story.given("2021-01-04 08:00", MINISTRY, u.CycleOpened(), NEXT)
    for unit in ("HGI", "LSN"):
        recognised = b.OfficerRecognised(
            office="deputy", unit=unit, decision="QĐ 4", decided_on=date(2021, 1, 4)
        )
        answer = story.when("2021-01-04 09:00", MINISTRY, recognised, NEXT)
        assert isinstance(answer, Recorded), answer
    convened = b.ConferenceConvened(
        conference="so-ket", starts=local("2021-07-01 08:00"), place="Hà Giang"
    )
    for at, unit, name in (("2021-02-01 08:00", "HGI", "mot"), ("2021-02-01 08:00", "LSN", "hai")):
        said = convened.model_copy(update={"conference": name})
        assert isinstance(story.when(at, f"/units/{unit}", said, NEXT), Recorded)
    other = convened.model_copy(update={"conference": "ba"})
    refused = story.when("2021-02-01 08:00", "/units/LCH", other, NEXT)
    assert isinstance(refused, Refused)


def test_the_authority_names_a_second_deputy_where_there_are_two_and_no_third() -> None:
    story = organised(conf.ranked(), deputies=2)
    named = b.OfficerCarriedOver(
        office="deputy", unit="HGI", elected_on=date(2020, 11, 20), basis="QĐ 5"
    )
    assert isinstance(story.when(AT, MINISTRY, named), Recorded)
    third = story.when(AT, MINISTRY, named.model_copy(update={"unit": "LSN"}))
    assert isinstance(third, Refused)
    assert third.code == Code.ALREADY_DONE


def test_without_a_vote_the_authority_owes_the_new_year_its_officers() -> None:
    for leadership, owed in (("vote", set()), ("rotation", {"chair", "deputy"})):
        story = organised(conf.ranked(), leadership=leadership)
        story.given(AT, MINISTRY, u.CycleOpened(), NEXT)
        found = offers(story.judge, story.fold.view(), NEXT, MINISTRY, local(AT))
        names = {
            one.data.office
            for one in found
            if isinstance(one.data, b.OfficerCarriedOver) and one.is_required
        }
        assert names == owed


def test_a_title_given_by_consent_is_proposed_in_the_order_of_the_ranking() -> None:
    story = organised(conf.ready(), by_consent=("bang-khen-bo",))
    agreed = b.TitleAgreed(
        conference=conf.CONFERENCE,
        ballot="thong-nhat",
        title="bang-khen-bo",
        units=("CBG", "DBN", "HGI"),
    )
    accept(story, AT, agreed, CHAIR)
    assert conf.proposed(story, "bang-khen-bo") == ("HGI", "DBN", "CBG")
    assert {one.votes for one in conf.recorded_data(story, b.ProposalRecorded)} == {7}
    twice = conf.answer(story, AT, agreed.model_copy(update={"ballot": "lan-hai"}))
    assert isinstance(twice, Refused)
    assert twice.code == Code.ALREADY_DONE


def test_a_title_needs_a_ballot_unless_the_cluster_gives_it_by_consent() -> None:
    story = organised(conf.ready(), by_consent=("bang-khen-bo",))
    flag = b.TitleAgreed(
        conference=conf.CONFERENCE, ballot="thong-nhat", title="co-bo", units=("LCA",)
    )
    refused = conf.answer(story, AT, flag)
    assert isinstance(refused, Refused)
    assert refused.code == Code.STATE_FORBIDS


def by_consent(present=UNITS, version: int | None = None) -> Story[Cycle]:
    story = conf.ready() if present == UNITS else conf.ready(present)
    story = organised(story, by_consent=("co-bo", "bang-khen-bo"))
    return story if version is None else judged_by(story, version)


@pytest.mark.parametrize(
    ("data", "code"),
    [
        (agreement("LCA", conference="khac"), Code.REFERENCE_UNKNOWN),
        (agreement("LCA", "LCA"), Code.OVERLAP),
        (agreement("TQG"), Code.UNIT_UNKNOWN),
        (agreement("CBG"), Code.NOT_ELIGIBLE),
        (agreement("SLA"), Code.EXCLUSIVE_TITLE),
    ],
)
def test_consent_is_given_to_distinct_eligible_members_at_a_known_conference(data, code) -> None:
    story = by_consent()
    befall(story, "CBG", "suspended")
    accept(story, AT, agreement("SLA", title="bang-khen-bo", ballot="bang-khen"), CHAIR)
    assert refusal(story, AT, data, CHAIR).code is code


def test_only_the_unit_that_presides_over_an_open_conference_records_its_consent() -> None:
    story = by_consent()
    other = b.ConferenceConvened(conference="khac", starts=local(AT), place="Lào Cai")
    for data in (other, b.ConferenceOpened(conference="khac", chair_absent="Đi công tác")):
        story.given(AT, "/units/LCA", data)
    assert refusal(story, AT, agreement("LSN"), "/units/LCA").code is Code.ROLE_REQUIRED
    story.given(AT, CHAIR, b.ConferenceClosed(conference=conf.CONFERENCE))
    assert refusal(story, AT, agreement("LSN"), CHAIR).code is Code.STATE_FORBIDS


@pytest.mark.parametrize(("present", "code"), [(4, Code.NO_QUORUM), (5, None)])
def test_consent_needs_the_quorum(present, code) -> None:
    story = by_consent()
    accept(story, AT, conf.attendance(UNITS[:present]), CHAIR)
    assert code_of(publish(story, agreement("LCA"), CHAIR)) is code


def test_consent_needs_an_accepted_ranking() -> None:
    refused = refusal(
        organised(conf.attended(), by_consent=("co-bo",)), AT, agreement("LCA"), CHAIR
    )
    assert refused.facts == {"state": "ranking 1 not approved", "needed": "scores-accepted"}


def test_no_unit_is_proposed_by_consent_in_a_year_without_a_rulebook() -> None:
    story = organised(year.initial_story(), by_consent=("co-bo",))
    convened = b.ConferenceConvened(conference=conf.CONFERENCE, starts=local(AT), place="Lai Châu")
    for data in (convened, b.ConferenceOpened(conference=conf.CONFERENCE)):
        accept(story, AT, data, CHAIR)
    assert refusal(story, AT, agreement("LCA"), CHAIR).code is Code.NOT_ELIGIBLE


def test_consent_gives_no_unit_a_title_for_individuals() -> None:
    story, regulation = by_consent(), upcast(year.regulation())
    titles = tuple(one.model_copy(update={"holders": ("individual",)}) for one in regulation.titles)
    story.given(AT, MINISTRY, regulation.model_copy(update={"titles": titles}))
    assert refusal(story, AT, agreement("LCA"), CHAIR).code is Code.STATE_FORBIDS


def test_further_consent_continues_the_order_of_its_own_title() -> None:
    story = by_consent()
    accept(story, AT, agreement("SLA", "HGI", title="bang-khen-bo", ballot="bang-khen"), CHAIR)
    accept(story, AT, agreement("LSN"), CHAIR)
    accept(story, AT, agreement("LCA", ballot="lan-hai"), CHAIR)
    assert conf.proposed(story) == ("LSN", "LCA")


@pytest.mark.parametrize(("version", "code"), [(2, None), (3, Code.ALREADY_DONE)])
@pytest.mark.parametrize(
    "opening", [conf.call("co-bo", "LCH", ballot="thong-nhat"), conf.call("co-bo", "LCA")]
)
def test_from_version_3_a_ballot_repeats_neither_the_name_nor_a_unit_of_a_consent(
    opening, version, code
) -> None:
    story = by_consent(version=version)
    accept(story, AT, agreement("LCA"), CHAIR)
    assert code_of(publish(story, opening, CHAIR)) is code


@pytest.mark.parametrize(("version", "code"), [(2, None), (3, Code.STATE_FORBIDS)])
def test_from_version_3_consent_does_not_overturn_a_lost_vote(version, code) -> None:
    story = by_consent(version=version)
    vote(story, "co-bo", {"LCA": 0})
    assert code_of(publish(story, agreement("LCA"), CHAIR)) is code


def test_annulling_a_ballot_leaves_the_proposals_of_a_consent() -> None:
    story = by_consent(version=2)
    accept(story, AT, agreement("LCH"), CHAIR)
    accept(story, AT, agreement("SLA", title="bang-khen-bo", ballot="co-bo"), CHAIR)
    opening = vote(story, "co-bo", {"LCA": 7})
    story = judged_by(story, 3)
    assert isinstance(withdraw(story, opening), Recorded)
    assert story.state.proposed_unit_titles == {("LCH", "co-bo"), ("SLA", "bang-khen-bo")}


def test_only_a_consent_in_force_is_annulled() -> None:
    story, agreed = by_consent(), agreement("LCA")
    assert code_of(withdraw(story, agreed)) is Code.ITEM_UNKNOWN
    accept(story, AT, agreed, CHAIR)
    assert [code_of(withdraw(story, agreed)) for _ in range(2)] == [None, Code.ITEM_UNKNOWN]


@pytest.mark.parametrize("version", [2, 3])
def test_consent_is_a_task_until_a_unit_is_proposed_and_is_offered_for_the_others(version) -> None:
    story = judged_by(organised(conf.ready(), by_consent=("bang-khen-bo",)), version)
    vote(story, "co-bo", {"LCA": 7})
    (first,) = offered(story, b.TitleAgreed)
    assert publish(story, agreement("SLA", title="bang-khen-bo"), CHAIR).follows
    (further,) = offered(story, b.TitleAgreed)
    assert (first.is_required, further.is_required) == (True, False)
    assert set(further.data.units) == set(UNITS) - {"LCA", "SLA"}
