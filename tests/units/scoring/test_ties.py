"""The tie-break list on states made by hand: each step, equal ranks, and when ranks are strict."""

from decimal import Decimal
from itertools import pairwise

from hypothesis import given
from hypothesis import strategies as st

from tests.units import year_2020 as year
from tests.units.scoring.ties import EQUAL, tied
from thidua.contracts.rulebook import TieRule, TieRuleV2


def test_equal_totals_are_separated_by_the_higher_base_score() -> None:
    points = {"AAA": {"II": "9"}, "BBB": {"II": "10"}}

    assert tied(points=points, bonus={"AAA": "1"}) == [("BBB", 1, None), ("AAA", 2, "base")]


def test_equal_bases_are_separated_by_the_group_named_in_the_rulebook() -> None:
    points = {"AAA": {"I.1": "8", "II": "10"}, "BBB": {"I.1": "9", "II": "9"}}

    assert tied(points=points) == [("BBB", 1, None), ("AAA", 2, "group")]


def test_fewer_minus_points_come_first() -> None:
    ties = (TieRule(by="minus"),)
    points = {"AAA": {"II": "10"}, "BBB": {"II": "9"}}

    assert tied(ties, points, minus={"AAA": "1"}) == [("BBB", 1, None), ("AAA", 2, "minus")]


def test_a_collective_of_at_least_70_percent_women_comes_first() -> None:
    found = tied(points=EQUAL, women={"AAA": "69.99", "BBB": "70"})

    assert found == [("BBB", 1, None), ("AAA", 2, "women-share")]


def test_the_earlier_yearly_report_comes_first_and_none_comes_last() -> None:
    points = EQUAL | {"CCC": EQUAL["AAA"]}

    found = tied(points=points, reported={"BBB": 0, "AAA": 24})

    assert found == [("BBB", 1, None), ("AAA", 2, "report-date"), ("CCC", 3, "report-date")]


def test_reports_of_one_day_are_equal_and_the_first_judge_version_looks_at_the_hour() -> None:
    hours = {"BBB": 0, "AAA": 1}

    assert tied(points=EQUAL, reported=hours) == [("AAA", 1, None), ("BBB", 1, "conference")]
    assert tied(points=EQUAL, reported=hours, judge=1) == [
        ("BBB", 1, None),
        ("AAA", 2, "report-date"),
    ]


def test_more_bonus_points_come_first_where_the_rulebook_says_so() -> None:
    points = {"AAA": {"II": "10"}, "BBB": {"II": "9"}}
    found = tied((TieRuleV2(by="bonus"),), points, bonus={"BBB": "1"})
    assert found == [("BBB", 1, None), ("AAA", 2, "bonus")]


def test_one_criterion_may_separate_equal_totals() -> None:
    points = {"AAA": {"I.1": "8", "I.2": "10"}, "BBB": {"I.1": "9", "I.2": "9"}}
    found = tied((TieRuleV2(by="criterion", group="I.1"),), points)
    assert found == [("BBB", 1, None), ("AAA", 2, "criterion")]


def test_whose_good_examples_were_taken_over_more_often_comes_first() -> None:
    learned = (("a-1", "CCC"), ("b-1", "CCC"), ("b-1", "DDD"))
    found = tied((TieRuleV2(by="examples"),), EQUAL, learned=learned)
    assert found == [("BBB", 1, None), ("AAA", 2, "examples")]


def test_who_was_chair_longest_ago_comes_first_and_who_never_was_before_all() -> None:
    points = EQUAL | {"CCC": EQUAL["AAA"]}
    led = {"AAA": 2019, "BBB": 2017, "CCC": 0}
    found = tied((TieRuleV2(by="led-longest-ago"),), points, led=led.get)
    assert [(unit, rank) for unit, rank, _ in found] == [("CCC", 1), ("BBB", 2), ("AAA", 3)]


def test_earlier_years_are_read_only_for_units_with_equal_totals() -> None:
    asked = []
    points = EQUAL | {"CCC": {"II": "1"}}
    tied((TieRuleV2(by="led-longest-ago"),), points, led=lambda unit: asked.append(unit) or 0)
    assert asked == ["AAA", "BBB"]


def test_what_lots_are_to_decide_stays_equal() -> None:
    found = tied((TieRuleV2(by="base"), TieRuleV2(by="lots")), EQUAL)
    assert found == [("AAA", 1, None), ("BBB", 1, "lots")]


def test_invariant_4_score_ranks_may_be_equal_and_the_next_rank_is_skipped() -> None:
    points = {
        "AAA": {"II": "10"},
        "BBB": {"II": "9"},
        "CCC": {"II": "9"},
        "DDD": {"II": "8"},
    }

    found = tied((TieRule(by="base"),), points)

    assert found == [("AAA", 1, None), ("BBB", 2, None), ("CCC", 2, "equal"), ("DDD", 4, None)]


def test_what_only_the_conference_can_separate_stays_equal() -> None:
    assert tied(points=EQUAL) == [("AAA", 1, None), ("BBB", 1, "conference")]


def test_the_rulebook_sets_the_order_of_the_steps() -> None:
    ties = (TieRule(by="women-share"), TieRule(by="base"))
    points = {"AAA": {"II": "10"}, "BBB": {"II": "9"}}

    found = tied(ties, points, women={"BBB": "80"}, bonus={"BBB": "1"})

    assert found == [("BBB", 1, None), ("AAA", 2, "women-share")]


HALVES = st.integers(0, 3).map(lambda halves: str(Decimal(halves) / 2))
PARTS = st.fixed_dictionaries({"I.1": HALVES, "II": HALVES})
STEPS = st.lists(st.sampled_from(year.TIES[:5]), unique=True).map(tuple)


@given(
    ties=STEPS,
    points=st.dictionaries(st.sampled_from(year.UNITS), PARTS, min_size=2),
    bonus=st.dictionaries(st.sampled_from(year.UNITS), st.sampled_from(["0.5", "1"])),
    minus=st.dictionaries(st.sampled_from(year.UNITS), st.sampled_from(["0.5", "1"])),
    women=st.dictionaries(st.sampled_from(year.UNITS), st.sampled_from(["69", "70"])),
    reported=st.dictionaries(st.sampled_from(year.UNITS), st.sampled_from([0, 24, 48])),
)
def test_ranks_are_strict_unless_every_step_of_the_list_is_equal(
    ties: tuple[TieRule, ...],
    points: dict[str, dict[str, str]],
    bonus: dict[str, str],
    minus: dict[str, str],
    women: dict[str, str],
    reported: dict[str, int],
) -> None:
    found = tied(ties, points, women, reported, minus, bonus)

    def fact(unit: str, step: str) -> object:
        base = sum((Decimal(part) for part in points[unit].values()), Decimal(0))
        plus, less = Decimal(bonus.get(unit, "0")), Decimal(minus.get(unit, "0"))
        return {
            "total": max(Decimal(0), base + plus - less),
            "base": base,
            "group": Decimal(points[unit]["I.1"]),
            "minus": less,
            "women-share": women.get(unit) == "70",
            "report-date": reported.get(unit),
        }[step]

    assert sorted(unit for unit, _, _ in found) == sorted(points)
    assert found[0][1:] == (1, None)
    steps = ["total", *(rule.by for rule in ties)]
    for place, ((first, high, _), (second, low, tie)) in enumerate(pairwise(found), start=2):
        differing = [step for step in steps if fact(first, step) != fact(second, step)]
        assert low == (place if differing else high)
        assert tie == (
            (None if differing[0] == "total" else differing[0]) if differing else "equal"
        )
