"""Generated years with mistakes, corrections and changes in any order give the results of the reference model."""

import ast
import sys
from dataclasses import replace
from datetime import date
from fractions import Fraction
from pathlib import Path

import pytest

from tests.rules.reference import model
from tests.rules.reference.years import Year, generated, play, shortened
from tests.support.seeds import seeds

pytestmark = pytest.mark.slow

FAULTS_OF_VERSION_3 = {
    "an extended deadline keeps the penalty": (("new deadline",), "wrong", "section 4"),
    "a backdated closing drops a member": (
        ("backdate closing", "new joined"),
        "wrong",
        "vanished member",
    ),
    "an officer types over computed points": (("type over",), "wrong", "section 3"),
    "a backdated departure is not marked": (("new left",), "unmarked", "ranked units"),
    "a unit's correction freezes a wrong date": (
        ("amend report", "wrong report"),
        "refused",
        "report-submitted",
    ),
    "a continued pledge cannot be redrafted": (("redraft pledge",), "refused", "pledge-drafted"),
    "a movement for the wrong year stays": (("misplace movement",), "refused", "movement-approved"),
}
"""The disturbances that each fault needs, its cause first, and the kind of fault that results."""


@pytest.mark.search
@pytest.mark.parametrize("seed", seeds(60))
def test_a_published_result_equals_the_models_or_is_marked_and_every_mistake_can_be_put_right(seed):
    played = play(generated(seed))
    if played.fault:
        pytest.fail(str(shortened(played)), pytrace=False)


def test_a_recorded_sheet_can_be_corrected_days_after_its_recorded_cross_check():
    moves = (("close", 1214106543), ("wrong sheet", 953599383))
    assert play(Year(108955290, 8, moves)).fault is None


def test_a_bonus_can_be_approved_once_a_withdrawn_registration_is_entered_again():
    moves = (
        ("close", 1188658889),
        ("new bonus", 3364279709),
        ("wrong registration", 4110649275),
        ("work", 2392613916),
    )
    assert play(Year(1256, 8, moves)).fault is None


def test_a_year_ends_right_when_a_scored_unit_is_dissolved_before_its_registration():
    moves = (
        ("close", 2120194184),
        ("work", 4187097950),
        ("work", 554375384),
        ("work", 117662529),
        ("wrong left", 3965653324),
        ("close", 2847735199),
        ("wrong protest", 514035450),
        ("meet", 2957970749),
        ("new left", 3214161374),
        ("wrong sheet", 1917449100),
    )
    assert play(Year(859413016, 9, moves)).fault is None


def test_a_dissolved_unit_whose_agreed_scores_were_withdrawn_is_left_out_as_having_left():
    assert play(generated(377702503)).fault is None


def failing_under_version_3(fault):
    """Return a year that has *fault*, and no fault at all without its cause."""
    only, *kind = FAULTS_OF_VERSION_3[fault]
    for seed in range(60):
        year = generated(seed, 3, only)
        played = play(year)
        if played.fault and played.fault.kind == tuple(kind):
            others = tuple(move for move in year.moves if move[0] != only[0])
            if not play(year._replace(moves=others)).fault:
                return played
    return None


@pytest.mark.parametrize("fault", FAULTS_OF_VERSION_3)
def test_generated_years_find_a_fault_of_version_3_that_version_4_lacks(fault):
    played = failing_under_version_3(fault)
    assert played is not None
    assert play(played.year._replace(version=4)).fault is None


def test_a_failing_year_is_told_in_a_few_steps():
    played = shortened(failing_under_version_3("an extended deadline keeps the penalty"))
    assert len(played.year.moves) <= 5
    lines = str(played).splitlines()
    assert len(lines) < 20
    assert any("deadline-extended" in line for line in lines)


def test_the_model_imports_only_the_standard_library():
    nodes = [*ast.walk(ast.parse(Path(model.__file__).read_text(encoding="utf-8")))]
    modules = [node.module for node in nodes if isinstance(node, ast.ImportFrom)]
    modules += [one.name for node in nodes if isinstance(node, ast.Import) for one in node.names]
    assert {name.partition(".")[0] for name in modules} <= sys.stdlib_module_names - {"importlib"}


def test_the_model_follows_the_examples_of_the_manual():
    criteria = (model.Criterion("1", 70), model.Criterion("2", 30, exempt=("A",)))
    rules = model.Rules(criteria, date(2024, 11, 15), {"co": 2})
    unit = model.Unit("A", date(2020, 1, 1), scored=date(2024, 11, 20), scores={"1": 65, "2": 20})
    units = (
        unit,
        replace(unit, code="B"),
        replace(unit, code="C", left=date(2024, 11, 20)),
        replace(unit, code="D", minus=90),
        replace(unit, code="E", left=date(2024, 11, 19)),
        replace(unit, code="F", registered=False),
    )
    vote = model.Vote("co", date(2024, 12, 1), voters=4, yes={"D": 4, "B": 3, "A": 3, "C": 2})
    facts = model.Facts(2024, rules, units, (vote,))
    rows, left_out = model.ranking(facts)
    found = [(row.rank, row.total) for row in rows.values()]
    assert found == [(1, Fraction("92.86")), (2, 85), (2, 85), (4, 0)]
    assert left_out == {"E": "left", "F": "not-registered"}
    assert model.proposals(facts) == {"co": ["D", "A"]}
    vote = replace(vote, voters=5, present=tuple("ABCDF"))
    assert model.outcome(facts, rows, vote) is None
    vote = replace(vote, voters=4)
    assert model.outcome(facts, rows, vote) == (3, 2, ("D", "A"), False)
    paying = replace(facts, rules=replace(rules, multiple=Fraction(3, 10)), salary=1_490_000)
    assert model.reward(paying) == 450_000


@pytest.mark.parametrize("seed", [61, 74, 88, 141])
def test_a_member_that_joins_after_the_reports_deadline_gets_the_models_points(seed):
    # Only about one generated year in forty has such a member.
    assert play(generated(seed)).fault is None
