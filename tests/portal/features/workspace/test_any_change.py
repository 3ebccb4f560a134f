"""
Any version of a year becomes any other by editing its cells, whatever interrupts the batch.

The oracle is the reference model, which knows only the final facts. ``THIDUA_YEAR_PAIRS`` sets the number of pairs.
"""

import os
from dataclasses import replace
from datetime import date, timedelta
from fractions import Fraction
from random import Random
from typing import NamedTuple

import pytest

from services.portal.core.workspace.draft import Change
from tests.portal.features.workspace.office import (
    LAST_YEAR,
    SET_UP,
    UNITS,
    mistyped,
    new_cluster,
    scoring_table,
)
from tests.rules.reference import model
from thidua.text import display_date

PAIRS = int(os.environ.get("THIDUA_YEAR_PAIRS", "2"))
LADDER = ((0, 10), (3, 5))
CRITERIA = (
    model.Criterion("1", 50),
    model.Criterion("2", 40),
    model.Criterion("3", 10, ladder=LADDER),
)
TIES = ("base", "report-date")
"""The usual template's steps for a tie, before the conference decides it."""
STEPS = [{"days": days, "points": str(points)} for days, points in LADDER]
TABLE = scoring_table(
    ("1", 50), ("2", 40), ("3", 10, {"ladder": {"report": "yearly", "steps": STEPS, "beyond": "0"}})
)


class Year(NamedTuple):
    facts: model.Facts
    officers: tuple[str, str]
    closed: date
    is_over: bool


def november(random, first, last):
    return date(LAST_YEAR, 11, first) + timedelta(days=random.randint(0, last - first))


def any_unit(random, code, closed):
    def points(most):
        return Fraction(random.randint(2 * most - 6, 2 * most), 2)

    return model.Unit(
        code,
        date(LAST_YEAR - 5, 1, 1),
        registered=False,
        reported=random.choice([None, november(random, 8, 18), november(random, 8, 18)]),
        scored=closed,
        is_agreed=True,
        scores={"1": points(50), "2": points(40)}
        if code in UNITS[:2] or random.random() < 0.8
        else None,
        bonus=random.choice([0, 0, 1, Fraction(5, 2)]),
        minus=random.choice([0, 0, 0, 2]),
    )


def any_year(random):
    closed = november(random, 20, 28)
    rules = model.Rules(CRITERIA, november(random, 10, 15), {}, ties=TIES)
    units = [any_unit(random, code, closed) for code in UNITS]
    officers = tuple(random.sample(UNITS[:3], 2))
    return Year(
        model.Facts(LAST_YEAR, rules, tuple(units)), officers, closed, random.random() < 0.3
    )


def corrected(random, first):
    """Return a year that shares some facts with *first*, and in which a member may have left before the scoring."""
    other = any_year(random)

    def either(one, two):
        return random.choice([one, two])

    units = [
        replace(
            old,
            **{
                name: either(getattr(old, name), getattr(new, name))
                for name in ("reported", "scores", "bonus", "minus")
            },
        )
        for old, new in zip(first.facts.units, other.facts.units, strict=True)
    ]
    if random.random() < 0.3:
        units[-1] = replace(first.facts.units[-1], left=date(LAST_YEAR, 11, 19), scores=None)
    facts = model.Facts(LAST_YEAR, either(first.facts.rules, other.facts.rules), tuple(units))
    return Year(facts, *(either(*pair) for pair in zip(first[1:], other[1:], strict=True)))


def cells(year):
    def text(value):
        if isinstance(value, date):
            return display_date(value)
        return f"{float(value):g}".replace(".", ",") if value else ""

    values = {
        "lanh-dao/0": year.officers[0],
        "lanh-dao/1": year.officers[1],
        "han/yearly_report": text(year.facts.rules.report_deadline),
        "diem/ngay-chot": text(year.closed),
        "nam/ket-thuc": "yes" if year.is_over else "",
    }
    for unit in year.facts.units:
        values |= {
            f"thanh-vien/{unit.code}/den": text(unit.left),
            f"bao-cao/yearly/{unit.code}/ngay": text(unit.reported),
            f"cum-cham/{unit.code}/thuong-nhap-thay": text(unit.scores and unit.bonus),
            f"cum-cham/{unit.code}/tru-nhap-thay": text(unit.scores and unit.minus),
            **{
                f"cum-cham/{unit.code}/{code}": text((unit.scores or {}).get(code)) for code in "12"
            },
        }
    return values


async def assert_ranked_as_the_model(office, year):
    ranking, expected = await office.api("ranking"), model.ranking(year.facts)
    assert not ranking["outdated"]
    assert {row["unit"]: (Fraction(row["total"]), row["rank"]) for row in ranking["rows"]} == {
        unit: (row.total, row.rank) for unit, row in expected.rows.items()
    }
    assert sorted(ranking["left_out"]) == sorted(expected.left_out)


@pytest.mark.parametrize("seed", range(PAIRS))
async def test_the_plan_from_one_version_of_a_year_to_another_gives_the_models_ranking(
    seed, tmp_path
):
    random, office = Random(seed), new_cluster(tmp_path)
    first = any_year(random)
    second = corrected(random, first)
    before, after = cells(first), cells(second)
    await office.sign(SET_UP | {"quy-che/bang-diem": TABLE} | before)
    await assert_ranked_as_the_model(office, first)

    draft = {key: Change(text, before[key]) for key, text in after.items() if text != before[key]}
    draft |= mistyped(*(seat for seat in (0, 1) if f"lanh-dao/{seat}" in draft))
    events, draft = await office.plan(draft)
    # Half of the batches are interrupted after every event, and each resumes from the stored draft.
    for _ in range(3 * len(events)):
        if events:
            office.send(events[:1] if seed % 2 else events)
            events, draft = await office.plan(draft)

    assert events == []
    await assert_ranked_as_the_model(office, second)
    assert await office.sign(after) == []
