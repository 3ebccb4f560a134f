"""What judge versions 11 and 12 change about a vacated seat. In 2020, Lai Châu is chair and Lào Cai its deputy."""

from datetime import date

import pytest

from tests.ballots import conference_2020 as conference
from tests.ballots.conference_2020 import judged_by, offered, organised
from tests.ballots.officer_stories import (
    AT,
    acting,
    after,
    appointed,
    decide,
    ended,
    recognised,
    refused,
    with_last_years_officers,
    with_two_deputies,
)
from tests.ballots.remedies.stories import withdrawal
from tests.ballots.voting.recorded_counts import counted
from tests.ballots.year_2020 import CYCLE, MINISTRY, NEXT, UNITS, initial_story
from tests.support.story import local
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.recording import RecordingGranted
from thidua.deciding.registry import acting_chair, acting_deputies
from thidua.refusals import Code

DEPUTY = "/units/LCA"
CLOSES = "2020-11-21 12:01"
JUNE = date(2020, 6, 1)
LATER = "2020-11-25 17:00"
DISSOLVED = u.UnitDissolved(unit="SLA", on=date(2020, 11, 23), basis="QĐ 9")


def with_rulebook(story):
    story.given(AT, "/units/LCH", conference.book())
    return story


def vacancy(story=None):
    return after(ended("chair", "LCH", JUNE), story=with_rulebook(story or initial_story()))


def opening(office, unit, year=2020, name="bau"):
    return b.BallotOpened(
        ballot=name,
        about=office,
        mode="roll-call",
        nominees=(unit,),
        for_year=year,
        closes=local(CLOSES),
    )


def win(story, office, unit, year=2020, name="bau", by=DEPUTY):
    """Hold a written ballot that every member answers, and return the event that opened it."""
    opened = opening(office, unit, year, name)
    assert decide(story, opened, by) is None
    for voter in sorted(story.fold.cycle(CYCLE).ballots[name].roll):
        assert (
            decide(story, b.VoteCast(ballot=name, marks={unit: "yes"}), f"/units/{voter}") is None
        )
    story.due(CYCLE, CLOSES)
    assert story.fold.cycle(CYCLE).ballots[name].outcome.passed == (unit,)
    return opened


def with_outgoing_rule(story):
    regulation = story.fold.view().registry(CYCLE).regulations[2020]
    story.given(AT, MINISTRY, regulation.model_copy(update={"acting": "outgoing"}))
    return story


def roles(story, day=date(2020, 11, 21), version=11):
    """Return who acts as chair, and who has a deputy's role."""
    view = story.fold.view()
    frame = view.cycle(CYCLE).frame
    facts = (view.registry(CYCLE), frame, view.cycle(frame.before).frame, day, version)
    return acting_chair(*facts), acting_deputies(*facts)


@pytest.mark.parametrize(("version", "code"), [(10, Code.OVERLAP), (11, None)])
def test_the_deputy_can_stand_for_or_be_appointed_to_this_years_vacant_chair(version, code):
    assert (
        decide(vacancy(judged_by(initial_story(), version)), opening("chair", "LCA"), DEPUTY)
        is code
    )
    assert decide(vacancy(judged_by(initial_story(), version)), appointed("chair", "LCA")) is code


def test_the_deputy_leaves_its_seat_when_it_is_recognised_and_not_when_it_is_elected():
    story = vacancy()
    win(story, "chair", "LCA")
    assert roles(story) == ("LCA", ("LCA",))
    assert decide(story, appointed("deputy", "SLA")) is Code.ALREADY_DONE

    after(recognised("chair", "LCA"), story=story)

    assert roles(story) == ("LCA", ())
    assert roles(story, date(2020, 11, 20)) == ("LCA", ("LCA",))
    assert decide(story, ended("deputy", "LCA")) is Code.STATE_FORBIDS
    assert decide(story, appointed("deputy", "SLA")) is None


def test_a_refusal_leaves_the_deputy_in_its_seat():
    story = vacancy()
    win(story, "chair", "LCA")

    after(refused("chair", "LCA"), story=story)

    assert roles(story) == ("LCA", ("LCA",))


@pytest.mark.parametrize("is_refilled", [False, True])
@pytest.mark.parametrize("undone", ["appointment", "recognition", "election"])
def test_undoing_a_promotion_restores_the_deputy_unless_its_seat_is_refilled(undone, is_refilled):
    story = vacancy()
    steps = {"appointment": appointed("chair", "LCA")}
    if undone != "appointment":
        steps = {"election": win(story, "chair", "LCA"), "recognition": recognised("chair", "LCA")}
    after([*steps.values()][-1], story=story)
    if is_refilled:
        after(appointed("deputy", "SLA"), story=story)

    code = decide(story, withdrawal(steps[undone]))

    assert code is (Code.STATE_FORBIDS if is_refilled else None)
    assert roles(story)[1] == (("SLA",) if is_refilled else ("LCA",))


def test_the_other_deputy_keeps_its_seat_after_a_promotion():
    story = after(
        appointed("chair", "LCA"), appointed("deputy", "SLA"), story=vacancy(with_two_deputies())
    )

    assert roles(story) == ("LCA", ("HGI", "SLA"))


def test_a_chair_elect_cannot_be_elected_or_appointed_deputy():
    story = after(ended("deputy", "LCA"), appointed("deputy", "HGI"), story=vacancy())
    win(story, "chair", "SLA", by="/units/HGI")
    after(ended("deputy", "HGI"), story=story)

    assert decide(story, opening("deputy", "SLA", name="pho"), "/units/SLA") is Code.OVERLAP
    assert decide(story, appointed("deputy", "SLA")) is Code.OVERLAP


@pytest.mark.parametrize(("first", "second"), [("chair", "deputy"), ("deputy", "chair")])
def test_no_unit_wins_both_of_next_years_offices(first, second):
    story = with_rulebook(initial_story())
    story.given(AT, MINISTRY, u.CycleOpened(), NEXT)
    win(story, first, "SLA", 2021)

    assert decide(story, opening(second, "SLA", 2021, "hai"), DEPUTY) is Code.OVERLAP
    assert decide(story, appointed(second, "SLA"), cycle=NEXT) is Code.OVERLAP


@pytest.mark.parametrize(("version", "code"), [(10, None), (11, Code.DATE_INVALID)])
def test_a_term_cannot_end_before_its_holder_was_named(version, code):
    def story():
        named = appointed("chair", "SLA").model_copy(update={"elected_on": date(2020, 7, 1)})
        return after(named, story=vacancy(judged_by(initial_story(), version)))

    assert decide(story(), ended("chair", "SLA", date(2020, 6, 30))) is code
    for corrected in (ended("chair", "SLA", date(2020, 6, 30)), appointed("chair", "SLA")):
        ended_story = after(ended("chair", "SLA", date(2020, 7, 1)), story=story())
        assert decide(ended_story, corrected, correction="Sai ngày") is code


def record(story, data, day, **attributes):
    return decide(story, data, onbehalfof="LCA", document="BB 01", stated=day, **attributes)


def with_recorded_election(version, day):
    """Return a story in which the authority has entered from paper that Sơn La won the chair on *day*."""
    story = vacancy(judged_by(initial_story(), version))
    story.given(AT, MINISTRY, RecordingGranted(recorder="BVHTTDL", units=UNITS))
    name = conference.CONFERENCE
    for data in (
        b.ConferenceConvened(conference=name, starts=local(f"{day} 08:00"), place="Lào Cai"),
        b.ConferenceOpened(conference=name),
        b.AttendanceRecorded(conference=name, present=UNITS),
        counted({"SLA": 7}, "chair", for_year=2020),
    ):
        assert record(story, data, day) is None, data
    return story


def move_conference(story, day):
    opened = b.ConferenceOpened(conference=conference.CONFERENCE, chair_absent="Khuyết")
    return record(story, opened, day, correction="Sai ngày")


@pytest.mark.parametrize(("version", "code"), [(10, None), (11, Code.DATE_INVALID)])
def test_a_conference_cannot_move_past_the_end_of_a_term_that_it_began(version, code):
    story = with_recorded_election(version, date(2020, 6, 10))
    after(ended("chair", "SLA", date(2020, 7, 1)), story=story)

    assert move_conference(story, date(2020, 7, 1)) is None
    assert move_conference(story, date(2020, 7, 2)) is code


@pytest.mark.parametrize(("end", "code"), [(19, Code.DATE_INVALID), (20, None)])
def test_a_term_begins_on_the_corrected_day_of_its_election(end, code):
    story = with_recorded_election(11, date(2020, 6, 10))
    assert move_conference(story, date(2020, 6, 20)) is None

    assert decide(story, ended("chair", "SLA", date(2020, 6, end))) is code


def test_a_promotion_cannot_precede_the_deputys_naming():
    story = after(ended("deputy", "LCA"), appointed("deputy", "HGI"), story=vacancy())
    early = appointed("chair", "HGI").model_copy(update={"elected_on": JUNE})

    assert decide(story, early) is Code.DATE_INVALID


@pytest.mark.parametrize(("version", "code"), [(10, None), (11, Code.STATE_FORBIDS)])
@pytest.mark.parametrize("successor", ["SLA", "HGI"])
def test_an_election_is_not_annulled_once_its_seat_has_a_later_holder(version, code, successor):
    story = vacancy(judged_by(initial_story(), version))
    opened = win(story, "chair", "SLA")
    after(ended("chair", "SLA"), appointed("chair", successor), story=story)

    assert decide(story, withdrawal(opened)) is code


def test_the_holder_of_another_seat_does_not_prevent_an_annulment():
    story = after(
        ended("deputy", "LCA"), story=organised(with_rulebook(initial_story()), deputies=2)
    )
    opened = win(story, "deputy", "SLA", by="/units/LCH")
    after(appointed("deputy", "HGI"), story=story)

    assert decide(story, withdrawal(opened)) is None
    assert acting(story) == ("LCH", "HGI")


@pytest.mark.parametrize(("cause", "under_10"), [("ended", "SLA"), ("left", "DBN")])
def test_under_the_outgoing_rule_the_deputy_acts_until_the_winner_is_recognised(cause, under_10):
    story = with_outgoing_rule(with_last_years_officers())
    if cause == "ended":
        vacancy(story)
    else:
        conference.befall(with_rulebook(story), "LCH", "left")
    win(story, "chair", "SLA")
    assert (roles(story, version=10)[0], roles(story)[0]) == (under_10, "LCA")

    after(recognised("chair", "SLA"), story=story)

    assert roles(story)[0] == "SLA"


@pytest.mark.parametrize(("version", "chair"), [(10, "SLA"), (11, "LCA")])
def test_a_successor_has_no_role_before_the_day_of_its_naming(version, chair):
    story = after(appointed("chair", "SLA"), story=vacancy())

    assert roles(story, date(2020, 7, 1), version)[0] == chair


def test_the_by_election_is_required_and_does_not_suggest_the_unit_that_left():
    [offer] = [one for one in offered(vacancy(), b.BallotOpened, DEPUTY) if one.is_required]

    assert (offer.data.about, offer.data.for_year) == ("chair", 2020)
    assert "LCH" not in offer.data.nominees
    assert "LCA" in offer.data.nominees


@pytest.mark.parametrize(("version", "named"), [(10, ["HGI"]), (11, ["LCA", "HGI"])])
def test_a_refusal_for_a_missing_role_names_every_deputy(version, named):
    story = judged_by(with_rulebook(with_two_deputies()), version)

    refusal = story.when(AT, "/units/CBG", opening("chair", "CBG", 2021), CYCLE)

    assert refusal.code == Code.ROLE_REQUIRED
    deputies = [one for one in refusal.facts["required"] if one.startswith("deputy")]
    assert deputies == [f"deputy {unit}" for unit in named]


def closed_without_son_la(version, for_son_la, for_ha_giang, book=None):
    """Return a written election of the chair, during which the nominee Sơn La is dissolved."""
    story = vacancy(judged_by(initial_story(), version))
    if book:
        story.given(AT, "/units/LCH", book)
    changes = {"nominees": ("SLA", "HGI"), "closes": local(LATER)}
    assert decide(story, opening("chair", "SLA").model_copy(update=changes), "/units/LCA") is None
    voters = sorted(story.fold.cycle(CYCLE).ballots["bau"].roll)
    for voter, choice in zip(voters, ["SLA"] * for_son_la + ["HGI"] * for_ha_giang, strict=False):
        vote = b.VoteCast(ballot="bau", marks={choice: "yes"})
        assert decide(story, vote, f"/units/{voter}") is None
    story.given("2020-11-23 09:00", MINISTRY, DISSOLVED, subject="BVHTTDL")
    story.due(CYCLE, LATER)
    return story


def ballot_of(story):
    return story.fold.cycle(CYCLE).ballots["bau"]


def outdated(story):
    return [one.cause for one in story.fold.cycle(CYCLE).rechecks.found.values() if one.cause]


@pytest.mark.parametrize(("version", "passed"), [(11, ("SLA",)), (12, ())])
def test_a_nominee_that_departed_during_the_ballot_cannot_win(version, passed):
    story = closed_without_son_la(version, 5, 1)

    outcome = ballot_of(story).outcome
    assert (outcome.passed, outcome.votes) == (passed, {"SLA": 5, "HGI": 1})
    assert (story.fold.cycle(CYCLE).frame.chair.unit == "SLA") == bool(passed)
    story.due(CYCLE, "2020-11-26 09:00")
    assert outdated(story) == []


@pytest.mark.parametrize(("version", "is_tie"), [(11, True), (12, False)])
def test_a_departed_nominee_is_in_no_tie(version, is_tie):
    third = conference.TWO_THIRDS.model_copy(update={"num": 1})
    book = conference.book(conference.question("chair").model_copy(update={"threshold": third}))

    outcome = ballot_of(closed_without_son_la(version, 3, 3, book)).outcome

    assert ("SLA" in outcome.reached) == is_tie
    assert is_tie or (outcome.passed, outcome.tie_by) == (("HGI",), None)


def test_a_withdrawn_departure_outdates_the_election_that_it_decided():
    story = closed_without_son_la(12, 5, 1)
    undone = u.RegistryEventWithdrawn(
        event=DISSOLVED.word(), item={"unit": "SLA"}, reason="Nhập nhầm"
    )

    story.given("2020-11-26 08:00", MINISTRY, undone, subject="BVHTTDL")
    story.due(CYCLE, "2020-11-26 09:00")

    assert outdated(story) == ["membership"]


@pytest.mark.parametrize(("version", "acting"), [(11, "SLA"), (12, "LCA")])
def test_a_role_follows_the_corrected_day_of_its_election(version, acting):
    story = with_recorded_election(version, date(2020, 6, 10))

    assert move_conference(story, date(2020, 6, 20)) is None

    assert roles(story, date(2020, 6, 15), version)[0] == acting
    assert roles(story, date(2020, 6, 20), version)[0] == "SLA"
    assert move_conference(story, date(2020, 6, 12)) is None
    assert roles(story, date(2020, 6, 15), version)[0] == "SLA"
