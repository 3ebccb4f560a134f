"""How a cluster is organised is data: several deputies, officers without a vote, titles without a ballot."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING

from tests.ballots import conference_2020 as conf
from tests.ballots.year_2020 import CHAIR, MINISTRY, NEXT, accept
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.organisation import Organisation
from thidua.deciding import Recorded, Refused
from thidua.deciding.offers import offers
from thidua.refusals import Code
from thidua.testing.story import local

if TYPE_CHECKING:
    from services.ballots.domain import Cycle
    from thidua.testing.story import Story

AT = "2020-11-21 09:00"
CHOICE = {"form": "choose", "places": 2}


def organised(story: Story[Cycle], **own: object) -> Story[Cycle]:
    """*story* in a cluster of which the authority has said so from 2020 on."""
    organisation = Organisation.model_validate(own)
    said = u.ClusterOrganised(cluster="BGPB", year=2020, basis="QĐ 3", organisation=organisation)
    story.given(AT, MINISTRY, said)
    return story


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
