"""The authority ends the term of a chair or deputy. In 2020, Lai Châu is chair and Lào Cai its deputy."""

from datetime import date

import pytest

from tests.ballots import conference_2020 as conference
from tests.ballots.conference_2020 import CONFERENCE, judged_by, offered
from tests.ballots.officer_stories import (
    AT,
    acting,
    after,
    appointed,
    decide,
    elect,
    ended,
    recognised,
    refused,
    with_last_years_officers,
    with_two_deputies,
)
from tests.ballots.remedies.stories import withdrawal
from tests.ballots.year_2020 import CYCLE, MINISTRY, NEXT, initial_story
from tests.support.story import local
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.refusals import Code


def test_the_deputy_acts_for_a_chair_whose_term_was_ended():
    story = after(ended("chair", "LCH"))
    convened = b.ConferenceConvened(conference="hop", starts=story.events[-1].rx, place="Sa Pa")

    assert acting(story) == ("LCA",)
    assert decide(story, convened, "/units/LCH") is Code.ROLE_REQUIRED
    assert decide(story, convened, "/units/LCA") is None


def test_the_former_officer_stays_a_member_and_can_be_named_again():
    story = after(ended("chair", "LCH"), appointed("chair", "LCH"))

    assert acting(story) == ("LCH", "LCA")


@pytest.mark.parametrize(
    ("data", "source", "code"),
    [
        (ended("chair", "LCH", date(2020, 6, 1)), MINISTRY, None),
        (ended("chair", "LCH", date(2020, 11, 22)), MINISTRY, Code.DATE_INVALID),
        (ended("chair", "LCA"), MINISTRY, Code.REFERENCE_UNKNOWN),
        (ended("deputy", "SLA"), MINISTRY, Code.REFERENCE_UNKNOWN),
        (ended("chair", "LCH"), "/units/LCH", Code.ROLE_REQUIRED),
        (ended("chair", "LCH"), "/units/LCA", Code.ROLE_REQUIRED),
    ],
)
def test_only_the_authority_ends_a_holders_term_and_not_in_advance(data, source, code):
    assert decide(initial_story(), data, source) is code


@pytest.mark.parametrize("step", [ended, recognised, refused])
def test_an_ended_term_is_neither_ended_again_nor_recognised_nor_refused(step):
    story = after(ended("chair", "LCH"))

    assert decide(story, step("chair", "LCH")) is Code.STATE_FORBIDS


def test_a_refused_or_departed_unit_has_no_term_to_end():
    story = after(ended("deputy", "LCA"))
    elect(story, b.DeputyElected, "SLA")
    after(refused("deputy", "SLA"), story=story)
    conference.befall(story, "LCH", "left")

    assert decide(story, ended("deputy", "SLA")) is Code.STATE_FORBIDS
    assert decide(story, ended("chair", "LCH")) is Code.NOT_MEMBER


def test_without_a_deputy_nobody_acts_and_the_authority_must_appoint():
    story = after(ended("deputy", "LCA"), ended("chair", "LCH"), story=with_last_years_officers())
    appointments = offered(story, b.OfficerCarriedOver, MINISTRY)

    assert acting(story) == ()
    assert [offer.data.office for offer in appointments if offer.is_required] == ["chair"]


def test_last_years_officers_do_not_return_during_a_by_election():
    story = after(ended("deputy", "LCA"), ended("chair", "LCH"), story=with_last_years_officers())
    regulation = story.fold.view().registry(CYCLE).regulations[2020]
    story.given(AT, MINISTRY, regulation.model_copy(update={"acting": "outgoing"}))

    elect(story, b.ChairElected, "SLA")
    assert acting(story) == ("SLA",)
    after(refused("chair", "SLA"), story=story)
    assert acting(story) == ()


def test_a_former_chair_is_not_next_years_outgoing_chair():
    story = initial_story()
    story.given(AT, MINISTRY, u.CycleOpened(), NEXT)
    story.given(AT, MINISTRY, u.CycleClosed())
    assert acting(story, NEXT) == ("LCH", "LCA")
    assert offered(story, b.OfficerTermEnded, MINISTRY)

    after(ended("chair", "LCH"), story=story)

    assert acting(story, NEXT) == ("LCA",)


def test_a_closed_year_offers_no_end_of_term_once_the_next_has_its_chair():
    story = initial_story()
    story.given(AT, MINISTRY, u.CycleOpened(), NEXT)
    story.given(AT, MINISTRY, appointed("chair", "SLA"), NEXT)
    story.given(AT, MINISTRY, u.CycleClosed())

    assert offered(story, b.OfficerTermEnded, MINISTRY) == []


def test_a_term_for_the_next_year_outlasts_the_end_of_this_years():
    story = initial_story()
    story.given(AT, MINISTRY, u.CycleOpened(), NEXT)
    story.given(AT, MINISTRY, appointed("chair", "LCH"), NEXT)

    assert acting(after(ended("chair", "LCH"), story=story), NEXT) == ("LCH",)


def test_under_version_10_the_deputy_is_promoted_only_after_its_own_term_was_ended():
    story = after(ended("chair", "LCH"), story=judged_by(initial_story(), 10))
    assert decide(story, appointed("chair", "LCA")) is Code.OVERLAP

    after(ended("deputy", "LCA"), appointed("chair", "LCA"), story=story)

    assert acting(story) == ("LCA",)
    assert decide(story, withdrawal(ended("deputy", "LCA"))) is Code.OVERLAP


def test_the_acting_deputy_holds_a_by_election():
    story = conference.ready()
    by_election = conference.call("chair", "LSN", for_year=2020, closes=local("2020-11-21 13:00"))
    assert decide(story.branch(), by_election, "/units/LCH") is Code.ALREADY_DONE

    after(ended("chair", "LCH"), story=story)

    assert decide(story, b.ConferenceTakenOver(conference=CONFERENCE), "/units/LCA") is None
    assert decide(story, by_election, "/units/LCA") is None


@pytest.mark.parametrize(("leaver", "other"), [("LCA", "HGI"), ("HGI", "LCA")])
def test_of_two_deputies_the_other_stays_and_one_seat_is_free(leaver, other):
    story = after(ended("deputy", leaver), story=with_two_deputies())
    assert acting(story) == ("LCH", other)
    assert acting(after(ended("chair", "LCH"), story=story.branch())) == (other,)
    assert decide(story, appointed("deputy", other)) is Code.ALREADY_DONE

    after(appointed("deputy", "SLA"), story=story)

    assert acting(story) == ("LCH", other, "SLA")
    assert decide(story, appointed("deputy", "DBN")) is Code.ALREADY_DONE


@pytest.mark.parametrize(
    ("office", "unit"), [("chair", "LCH"), ("deputy", "LCA"), ("deputy", "HGI")]
)
def test_a_withdrawal_restores_the_officer(office, unit):
    story = with_two_deputies()
    before = story.fold.cycle(CYCLE).frame

    after(ended(office, unit), withdrawal(ended(office, unit)), story=story)

    assert story.fold.cycle(CYCLE).frame == before
    assert acting(story) == ("LCH", "LCA", "HGI")


@pytest.mark.parametrize("is_elected", [False, True])
def test_once_the_seat_is_refilled_the_end_is_corrected_but_not_withdrawn(is_elected):
    story = after(ended("chair", "LCH"))
    if is_elected:
        elect(story, b.ChairElected, "SLA")
    else:
        after(appointed("chair", "SLA"), story=story)

    assert decide(story, withdrawal(ended("chair", "LCH"))) is Code.STATE_FORBIDS
    too_late = ended("chair", "LCH", date(2020, 11, 22))
    assert decide(story, too_late, correction="Sai ngày") is Code.DATE_INVALID
    assert decide(story, ended("chair", "LCH", date(2020, 11, 2)), correction="Sai ngày") is None
    assert acting(story) == ("SLA", "LCA")


@pytest.mark.parametrize("step", [appointed, recognised])
def test_no_step_of_an_ended_term_is_withdrawn(step):
    story = after(recognised("chair", "LCH"), ended("chair", "LCH"))

    assert decide(story, withdrawal(step("chair", "LCH"))) is Code.STATE_FORBIDS
    assert decide(story, step("chair", "LCH"), correction="Sai số") is None
    assert acting(story) == ("LCA",)


def test_a_former_chair_no_longer_presides_and_the_acting_one_must_take_over():
    story = conference.ready()
    assert not offered(story, b.ConferenceTakenOver, "/units/LCA")[0].is_required
    after(ended("chair", "LCH"), story=story)
    adjourned = b.ConferenceAdjourned(conference=CONFERENCE, reason="Mất điện")
    assert decide(story, adjourned, "/units/LCH") is Code.ROLE_REQUIRED

    [takeover] = offered(story, b.ConferenceTakenOver, "/units/LCA")

    assert takeover.is_required
    assert decide(story, takeover.data, "/units/LCA") is None
    assert decide(story, adjourned, "/units/LCA") is None


def test_the_days_before_the_end_keep_their_officers():
    story = after(
        ended("chair", "LCH", date(2020, 6, 10)),
        ended("deputy", "HGI", date(2020, 6, 20)),
        ended("deputy", "LCA", date(2020, 6, 15)),
        appointed("chair", "SLA"),
        appointed("deputy", "DBN"),
        story=judged_by(with_two_deputies(), 10),
    )
    assert acting(story, day=date(2020, 6, 9), version=10) == ("LCH", "LCA", "HGI")
    assert acting(story, day=date(2020, 6, 15), version=10) == ("SLA", "HGI")

    assert decide(story, ended("chair", "LCH", date(2020, 6, 9)), correction="Sai ngày") is None

    assert acting(story, day=date(2020, 6, 8))[0] == "LCH"
    assert acting(story, day=date(2020, 6, 9))[0] != "LCH"
    assert acting(story) == ("SLA", "DBN")


def test_judge_version_9_offers_no_end_of_term():
    story = initial_story()

    assert len(offered(story, b.OfficerTermEnded, MINISTRY)) == 2
    assert offered(judged_by(story, 9), b.OfficerTermEnded, MINISTRY) == []
