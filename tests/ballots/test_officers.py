"""Chair and deputy of a year: carried over, recognised or refused (variant Y12)."""

from datetime import date

import pytest

from services.ballots.domain import Cycle
from tests.ballots.conference_2020 import (
    befall,
    judged_by,
    offered,
    organised,
)
from tests.ballots.remedies.stories import withdraw, withdrawal
from tests.ballots.year_2020 import (
    CYCLE,
    MINISTRY,
    NEXT,
    accept,
    code_of,
    initial_story,
    proposed,
    refusal,
)
from tests.support.story import Story
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding import Recorded
from thidua.refusals import Code


def carried(office: b.Office, unit: str, on: date = date(2020, 11, 21)) -> b.OfficerCarriedOver:
    return b.OfficerCarriedOver(office=office, unit=unit, elected_on=on, basis="Biên bản")


def recognised(office: b.Office, unit: str) -> b.OfficerRecognised:
    return b.OfficerRecognised(
        office=office, unit=unit, decision="QĐ 900", decided_on=date(2021, 3, 26)
    )


def unrecognised(office: b.Office, unit: str) -> b.RecognitionRefused:
    return b.RecognitionRefused(
        office=office, unit=unit, reason="Chưa đủ điều kiện", decided_on=date(2021, 3, 26)
    )


def elected_2021() -> Story[Cycle]:
    """The year 2021 opened, with Lào Cai and Hà Giang elected by the conference of 2020."""
    story = proposed()
    story.given("2020-11-20 08:00", MINISTRY, u.CycleOpened(), NEXT)
    for kind, unit in ((b.ChairElected, "LCA"), (b.DeputyElected, "HGI")):
        elected = kind(unit=unit, for_year=2021, ballot="bau-2021", votes=7)
        story.given("2020-11-21 11:00", "/services/ballots", elected, CYCLE)
    return story


def test_e31_the_ministry_recognises_whom_the_members_elected() -> None:
    story = elected_2021()
    for decision in (recognised("chair", "LCA"), recognised("deputy", "HGI")):
        assert isinstance(story.when("2021-03-26 08:00", MINISTRY, decision, NEXT), Recorded)
        again = story.when("2021-03-26 09:00", MINISTRY, decision, NEXT)
        assert code_of(again) is Code.ALREADY_DONE
    frame = story.fold.cycle(NEXT).frame
    assert frame.chair is not None
    assert frame.deputy is not None
    assert (frame.chair.status, frame.deputy.status) == ("recognised", "recognised")


def test_nobody_is_recognised_who_was_not_elected() -> None:
    story = elected_2021()
    other = story.when("2021-03-26 08:00", MINISTRY, recognised("chair", "SLA"), NEXT)
    assert code_of(other) is Code.REFERENCE_UNKNOWN


def test_no_officer_is_recognised_before_an_election() -> None:
    story = proposed()
    story.given("2020-11-20 08:00", MINISTRY, u.CycleOpened(), NEXT)
    early = story.when("2021-03-26 08:00", MINISTRY, recognised("chair", "LCA"), NEXT)
    assert code_of(early) is Code.STATE_FORBIDS


def test_e02_a_carried_over_officer_may_be_recognised() -> None:
    story = initial_story()
    decision = recognised("chair", "LCH").model_copy(update={"decided_on": date(2020, 3, 18)})
    accept(story, "2020-03-18 08:00", decision)


def test_v12_the_ministry_does_not_recognise_the_deputy_and_a_new_election_may_be() -> None:
    story = elected_2021()
    refused = story.when("2021-03-26 08:00", MINISTRY, unrecognised("deputy", "HGI"), NEXT)
    assert isinstance(refused, Recorded)
    late = story.when("2021-03-26 09:00", MINISTRY, recognised("deputy", "HGI"), NEXT)
    assert code_of(late) is Code.STATE_FORBIDS
    twice = story.when("2021-03-26 09:00", MINISTRY, unrecognised("deputy", "HGI"), NEXT)
    assert code_of(twice) is Code.ALREADY_DONE
    anew = b.DeputyElected(unit="SLA", for_year=2021, ballot="bau-lai", votes=5)
    story.given("2021-04-20 17:00", "/services/ballots", anew, NEXT)
    decision = recognised("deputy", "SLA").model_copy(update={"decided_on": date(2021, 4, 28)})
    assert isinstance(story.when("2021-04-28 08:00", MINISTRY, decision, NEXT), Recorded)


def test_recognition_is_refused_only_of_an_officer_who_was_elected_and_not_yet_recognised() -> None:
    story = elected_2021()
    accept(story, "2021-03-26 08:00", recognised("chair", "LCH"))
    settled = refusal(story, "2021-03-26 09:00", unrecognised("chair", "LCH"))
    assert settled.code is Code.STATE_FORBIDS
    carried_over = refusal(story, "2021-03-26 09:00", unrecognised("deputy", "LCA"))
    assert carried_over.code is Code.STATE_FORBIDS


def test_invariant_7_a_year_has_one_chair_and_one_deputy() -> None:
    story = initial_story()
    for office in ("chair", "deputy"):
        second = refusal(story, "2020-12-01 08:00", carried(office, "SLA"))
        assert second.code is Code.ALREADY_DONE


@pytest.mark.parametrize(("first", "second"), [("chair", "deputy"), ("deputy", "chair")])
def test_invariant_7_chair_and_deputy_are_different_units(
    first: b.Office, second: b.Office
) -> None:
    story = proposed()
    story.given("2020-11-20 08:00", MINISTRY, u.CycleOpened(), NEXT)
    story.given("2020-12-01 08:00", MINISTRY, carried(first, "SLA"), NEXT)
    same = story.when("2020-12-01 08:00", MINISTRY, carried(second, "SLA"), NEXT)
    assert code_of(same) is Code.OVERLAP
    other = story.when("2020-12-01 08:00", MINISTRY, carried(second, "HGI"), NEXT)
    assert isinstance(other, Recorded)


def test_invariant_7_an_officer_is_a_member_when_it_takes_office() -> None:
    story = elected_2021()
    stranger = story.when(
        "2020-12-01 08:00", MINISTRY, carried("chair", "TQG"), "BVHTTDL/BGPB/2019"
    )
    assert code_of(stranger) is Code.CYCLE_UNKNOWN
    left = u.MembershipEnded(cluster="BGPB", unit="LCA", last_day=date(2020, 12, 31), basis="QĐ 7")
    story.given("2020-12-01 08:00", MINISTRY, left)
    gone = story.when("2021-03-26 08:00", MINISTRY, recognised("chair", "LCA"), NEXT)
    assert code_of(gone) is Code.NOT_MEMBER


def test_a_merged_unit_is_not_recognised_under_its_old_code() -> None:
    story = elected_2021()
    heir = u.UnitRegistered(
        unit="TQG",
        name_vi="Sở Văn hóa, Thể thao và Du lịch tỉnh Tuyên Quang",
        short_vi="Sở VHTTDL Tuyên Quang",
        kind="culture-sports-tourism",
        province="TQG",
        valid_from=date(2008, 3, 1),
        basis="NĐ 13/2008/NĐ-CP",
    )
    story.given("2021-01-04 08:00", MINISTRY, heir)
    merged = u.UnitMerged(units=("HGI",), into="TQG", on=date(2021, 3, 1), basis="NQ 202")
    story.given("2021-01-04 08:00", MINISTRY, merged)
    gone = story.when("2021-03-26 08:00", MINISTRY, recognised("deputy", "HGI"), NEXT)
    assert code_of(gone) is Code.UNIT_MERGED


def test_nobody_was_elected_on_a_day_to_come() -> None:
    story = proposed()
    story.given("2020-11-20 08:00", MINISTRY, u.CycleOpened(), NEXT)
    early = story.when("2020-11-20 08:00", MINISTRY, carried("chair", "LCA"), NEXT)
    assert code_of(early) is Code.DATE_INVALID


def test_an_officer_is_not_recognised_by_a_decision_of_a_later_day() -> None:
    early = elected_2021().when("2021-03-25 08:00", MINISTRY, recognised("chair", "LCA"), NEXT)
    assert code_of(early) is Code.DATE_INVALID


AT = "2021-03-26 08:00"


def decide(story: Story[Cycle], data, correction: str | None = None) -> Code | None:
    """Return the code with which the ministry's event about 2021 is refused, or ``None``."""
    return code_of(story.when(AT, MINISTRY, data, NEXT, correction=correction))


def opened_2021(**organisation: object) -> Story[Cycle]:
    story = organised(initial_story(), **organisation)
    story.given("2020-11-20 08:00", MINISTRY, u.CycleOpened(), NEXT)
    return story


def elect(story: Story[Cycle], kind, *units: str) -> None:
    for unit in units:
        elected = kind(unit=unit, for_year=2021, ballot="bau", votes=7)
        story.given("2020-11-21 11:00", "/services/ballots", elected)


def test_a_deputy_does_not_take_the_second_seat_too() -> None:
    story = organised(initial_story(), deputies=2)
    assert refusal(story, "2020-12-01 08:00", carried("deputy", "LCA")).code is Code.ALREADY_DONE


@pytest.mark.parametrize(
    ("version", "elected_on", "code"),
    [
        (4, date(2020, 11, 20), Code.NOT_MEMBER),
        (5, date(2020, 11, 20), None),
        (5, date(2020, 11, 21), Code.NOT_MEMBER),
    ],
)
def test_from_version_5_a_former_member_is_entered_as_the_officer_that_it_was(
    version, elected_on, code
) -> None:
    story = judged_by(organised(initial_story(), deputies=2), version)
    befall(story, "SLA", "left")
    entered = story.when("2020-12-01 08:00", MINISTRY, carried("deputy", "SLA", elected_on))
    assert code_of(entered) is code


@pytest.mark.parametrize(("version", "code"), [(1, Code.ALREADY_DONE), (2, None)])
def test_from_version_2_the_office_of_a_unit_that_left_is_filled_again(version, code) -> None:
    story = judged_by(initial_story(), version)
    befall(story, "LCH", "left")
    assert code_of(story.when("2020-12-01 08:00", MINISTRY, carried("chair", "SLA"))) is code


@pytest.mark.parametrize(
    ("office", "needed"), [("chair", "chair-elected"), ("deputy", "deputy-elected")]
)
def test_the_refusal_of_an_early_recognition_names_the_missing_election(office, needed) -> None:
    early = opened_2021().when(AT, MINISTRY, recognised(office, "LCA"), NEXT)
    assert early.facts["needed"] == needed


def test_each_of_three_deputies_is_recognised_as_deputy_and_none_as_chair() -> None:
    story = opened_2021(deputies=3)
    elect(story, b.DeputyElected, "HGI", "LSN", "SLA")
    assert decide(story, recognised("chair", "LSN")) is Code.STATE_FORBIDS
    assert decide(judged_by(story, 10), carried("chair", "LSN")) is Code.OVERLAP
    recognitions = offered(story, b.OfficerRecognised, MINISTRY, NEXT)
    assert {offer.data.unit for offer in recognitions} == {"HGI", "LSN", "SLA"}
    assert decide(story, recognised("deputy", "LSN")) is None


def test_no_refusal_or_correction_bears_a_later_date() -> None:
    story, later = elected_2021(), {"decided_on": date(2021, 3, 27)}
    assert decide(story, unrecognised("chair", "LCA").model_copy(update=later)) is Code.DATE_INVALID
    assert decide(story, recognised("chair", "LCA")) is None
    assert (
        decide(story, recognised("chair", "LCA").model_copy(update=later), "Sai")
        is Code.DATE_INVALID
    )


@pytest.mark.parametrize(
    "data", [carried("deputy", "LCH"), carried("chair", "SLA"), recognised("chair", "LCH")]
)
def test_only_a_recorded_step_of_that_unit_and_office_is_corrected_or_withdrawn(data) -> None:
    story = initial_story()
    assert code_of(story.when(AT, MINISTRY, data, correction="Sai")) is Code.ITEM_UNKNOWN
    assert refusal(story, AT, withdrawal(data)).code is Code.ITEM_UNKNOWN


@pytest.mark.parametrize(
    ("successor", "state"),
    [
        (b.ChairElected(unit="SLA", for_year=2021, ballot="bau-lai", votes=7), "ballot-opened"),
        (carried("chair", "SLA"), "officer-carried-over"),
    ],
)
def test_once_the_office_is_filled_again_a_refusal_is_corrected_but_not_withdrawn(
    successor, state
) -> None:
    story, refused = elected_2021(), unrecognised("chair", "LCA")
    assert decide(story, refused) is None
    story.given(AT, MINISTRY, successor, NEXT)
    assert story.when(AT, MINISTRY, withdrawal(refused), NEXT).facts["state"] == state
    assert decide(story, refused, "Sai") is None


@pytest.mark.parametrize(
    ("elected", "office", "other"),
    [(b.ChairElected, "chair", "deputy"), (b.DeputyElected, "deputy", "chair")],
)
def test_from_version_8_a_withdrawn_refusal_gives_no_unit_both_offices(
    elected, office, other
) -> None:
    story, refused = opened_2021(), unrecognised(office, "LSN")
    elect(story, elected, "LSN")
    assert decide(story, refused) is None
    assert decide(story, carried(other, "LSN")) is None

    before = judged_by(story, 7)
    assert decide(before, withdrawal(refused)) is None
    assert decide(before, recognised(office, "LSN")) is Code.OVERLAP

    assert decide(story, withdrawal(refused)) is Code.OVERLAP
    assert decide(story, withdrawal(carried(other, "LSN"))) is None
    assert decide(story, withdrawal(refused)) is None


def test_the_authority_owes_an_elected_officer_its_recognition_and_no_other() -> None:
    story = opened_2021()
    elect(story, b.ChairElected, "LSN")
    assert decide(story, carried("deputy", "HGI")) is None
    recognitions = offered(story, b.OfficerRecognised, MINISTRY, NEXT)
    assert {offer.data.unit: offer.is_required for offer in recognitions} == {
        "LSN": True,
        "HGI": False,
    }


def test_the_authority_owes_a_year_in_which_nobody_acts_a_chair_and_no_deputy() -> None:
    story = initial_story()
    for office, unit in (("chair", "LCH"), ("deputy", "LCA")):
        assert withdraw(story, carried(office, unit)) == Recorded()
    appointments = offered(story, b.OfficerCarriedOver, MINISTRY)
    assert {offer.data.office: offer.is_required for offer in appointments} == {
        "chair": True,
        "deputy": False,
    }


def test_a_further_deputy_is_optional_and_a_unit_without_an_office_is_suggested() -> None:
    story = opened_2021(deputies=2, leadership="rotation")
    elect(story, b.ChairElected, "CBG")
    elect(story, b.DeputyElected, "DBN")
    (offer,) = offered(story, b.OfficerCarriedOver, MINISTRY, NEXT)
    assert (offer.data.office, offer.data.unit, offer.is_required) == ("deputy", "HGI", False)
