"""
The reference model: the ranking, votes, elections and rewards that follow from a year's facts.

It is written from ``docs/rules/`` and imports nothing from the product. It knows no events, so the order in which
the facts were entered, who entered them and how often they were corrected cannot matter to it.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import date
from fractions import Fraction
from math import ceil, floor
from typing import NamedTuple

Number = int | Fraction
CHAIR = "chair"


@dataclass(frozen=True)
class Criterion:
    """
    A row of the scoring table, whose code starts with its section, as in ``2.1``. Its points are computed if it has a ``target`` or a ``ladder``.

    The ladder gives (most days late, points) for the yearly report; a later report, or none, gets 0.
    """

    code: str
    maximum: int
    target: int | None = None
    ladder: tuple[tuple[int, int], ...] = ()
    exempt: tuple[str, ...] = ()


class Share(NamedTuple):
    """A fraction that a count must exceed or, if not ``is_strict``, reach."""

    fraction: Fraction = Fraction(1, 2)
    is_strict: bool = True

    def needed(self, of: int) -> int:
        return floor(self.fraction * of) + 1 if self.is_strict else ceil(self.fraction * of)


@dataclass(frozen=True)
class Rules:
    """
    The regulation and the rulebook. ``places`` lists the titles, which exclude each other; ``caps`` limit sections.

    The ``threshold`` and the ``quorum`` are shares of all members. A title pays ``multiple`` base salaries.
    From judge version 9, a deadline does not bind a unit that joined after it (``exempts_newcomers``).
    From version 11, a unit that left without complete scores counts as having left, whenever it was scored (``excuses_leavers``).
    """

    criteria: tuple[Criterion, ...]
    report_deadline: date
    places: Mapping[str, int]
    step: Number = Fraction(1, 2)
    bonus_cap: Number | None = None
    caps: Mapping[str, Number] = field(default_factory=dict)
    ties: tuple[str, ...] = ()
    minimum_total: Number = 0
    threshold: Share = Share()  # noqa: RUF009 - immutable
    quorum: Share = Share()  # noqa: RUF009 - immutable
    multiple: Number = 1
    exempts_newcomers: bool = True
    excuses_leavers: bool = True


class Decision(NamedTuple):
    """The points, or the measured value, that an officer or the authority set on a criterion after the cross-check."""

    criterion: str
    amount: Number
    by_authority: bool = False


@dataclass(frozen=True)
class Unit:
    """
    A member's facts. ``left`` is its last day in the cluster, or at all if it ``has_ended``, and ``registered`` includes a waiver.

    ``scored`` is the day of its cross-check or agreed scores, and ``scores`` holds the result: points by criterion,
    or the measured value where there is a target. Agreed scores (``is_agreed``) need no registration.
    ``decisions`` are in the order in which they were first made. ``bonus`` leaves out what still needs approval.
    """

    code: str
    joined: date
    left: date | None = None
    has_ended: bool = False
    registered: bool = True
    suspended: date | None = None
    reported: date | None = None
    scored: date | None = None
    is_agreed: bool = False
    scores: Mapping[str, Number] | None = None
    decisions: tuple[Decision, ...] = ()
    bonus: Number = 0
    minus: Number = 0


@dataclass(frozen=True)
class Vote:
    """The yes votes for the nominees for a title or for next year's ``chair``, of ``voters`` among those ``present``."""

    title: str
    day: date
    voters: int
    yes: Mapping[str, int]
    present: tuple[str, ...] = ()


@dataclass(frozen=True)
class Facts:
    """A cluster's year, which is a calendar year."""

    year: int
    rules: Rules
    units: tuple[Unit, ...]
    votes: tuple[Vote, ...] = ()
    salary: int = 0


class Outcome(NamedTuple):
    """What a vote decides. It ``is_open`` if units with equal votes and rank compete for its last place."""

    needed: int
    places: int
    winners: tuple[str, ...]
    is_open: bool


class Row(NamedTuple):
    """A unit's row in the ranking. ``points`` are by section and unscaled."""

    points: Mapping[str, Number]
    base: Number
    bonus: Number
    minus: Number
    total: Number
    rank: int = 0


class Ranking(NamedTuple):
    """The ranked units, and the other members with the reason that each is left out."""

    rows: Mapping[str, Row]
    left_out: Mapping[str, str]


def members(facts: Facts) -> list[Unit]:
    """Return the units that belonged to the cluster at any time in the year."""
    year = facts.year
    return [
        unit for unit in facts.units if unit.joined.year <= year <= (unit.left or date.max).year
    ]


def left_unscored(unit: Unit, year: int) -> bool:
    """Return whether *unit* left during *year* before it was scored. Leaving later does not undo its year."""
    return unit.left is not None and unit.left < min(unit.scored or date.max, date(year, 12, 31))


def ranking(facts: Facts) -> Ranking:
    """Rank the members by their totals and then by the tie steps. Units that are still equal share a rank."""
    rows, order, left_out = {}, {}, {}
    for unit in members(facts):
        is_excused = facts.rules.excuses_leavers and unit.scores is None
        if left_unscored(replace(unit, scored=None) if is_excused else unit, facts.year):
            left_out[unit.code] = "left"
        elif not (unit.registered or unit.is_agreed):
            left_out[unit.code] = "not-registered"
        elif unit.scores is None:
            left_out[unit.code] = "not-scored"
        else:
            rows[unit.code] = row = _row(facts.rules, unit)
            order[unit.code] = _order(facts.rules, unit, row)
    for code, row in rows.items():
        rows[code] = row._replace(rank=1 + sum(other < order[code] for other in order.values()))
    return Ranking(rows, left_out)


def eligible(facts: Facts, rows: Mapping[str, Row], day: date) -> set[str]:
    """Return the units of the ranking's *rows* that may be proposed for a title on *day*."""
    return {
        unit.code
        for unit in facts.units
        if unit.code in rows
        and unit.registered
        and rows[unit.code].total >= facts.rules.minimum_total
        and (unit.suspended is None or unit.suspended > day)
    }


def proposals(facts: Facts) -> dict[str, list[str]]:
    """Return the units proposed for each title before judge version 5, by which more than half of the voters had to agree."""
    rows = ranking(facts).rows
    proposed: dict[str, list[str]] = {}
    for vote in facts.votes:
        free = eligible(facts, rows, vote.day).difference(*proposed.values())
        passed = [
            (-yes, rows[code].rank, code)
            for code, yes in vote.yes.items()
            if code in free and 2 * yes > vote.voters
        ]
        proposed[vote.title] = [code for *_, code in sorted(passed)][
            : facts.rules.places[vote.title]
        ]
    return proposed


def outcome(facts: Facts, rows: Mapping[str, Row], vote: Vote) -> Outcome | None:
    """Return what *vote* decides with the ranking's *rows*, or ``None`` if it cannot have been held."""
    day, end = vote.day, date(facts.year, 12, 31)
    roll = {
        unit.code
        for unit in facts.units
        if unit.joined <= min(day, end)
        and (unit.left or date.max) >= (day if unit.has_ended else min(day, end))
    }
    if not facts.rules.quorum.needed(len(roll)) <= vote.voters <= len(roll & {*vote.present}):
        return None
    needed, standing = facts.rules.threshold.needed(len(roll)), {*vote.yes}
    if vote.title == CHAIR:
        term = max(day, date(facts.year + 1, 1, 1))
        standing &= {unit.code for unit in facts.units if (unit.left or date.max) >= term}
    places = 1 if vote.title == CHAIR else min(len(vote.yes), facts.rules.places[vote.title])
    merit = {
        code: (-vote.yes[code], rows[code].rank if code in rows else len(rows) + 1)
        for code in standing
        if vote.yes[code] >= needed
    }
    winners = [
        code
        for code in sorted(merit, key=lambda code: (merit[code], code))
        if sum(other <= merit[code] for other in merit.values()) <= places
    ]
    return Outcome(needed, places, tuple(winners), len(winners) < min(places, len(merit)))


def reward(facts: Facts) -> int:
    """Return a title's reward in đồng, rounded up to ten thousand."""
    return ceil(Fraction(facts.rules.multiple * facts.salary, 10_000)) * 10_000


def proportional_points(rules: Rules, criterion: Criterion, value: Number) -> Number:
    """Return the points for a measured *value* on a criterion with a target."""
    share = min(Fraction(value, criterion.target), 1)
    return _rounded(criterion.maximum * share, rules.step)


def report_day(rules: Rules, joined: date, reported: date | None) -> date | None:
    """Return the day on which a unit's report counts as sent, for points and for ties."""
    if rules.exempts_newcomers and joined > rules.report_deadline:
        return min(reported or date.max, rules.report_deadline)
    return reported


def punctuality_points(rules: Rules, criterion: Criterion, reported: date | None) -> Number:
    """Return the points on a criterion with a ladder for a report of the day *reported*."""
    if reported is None:
        return 0
    late = (reported - rules.report_deadline).days
    return next((points for days, points in criterion.ladder if late <= days), 0)


def _points(rules: Rules, unit: Unit, criterion: Criterion) -> Number:
    if criterion.ladder:
        return punctuality_points(rules, criterion, report_day(rules, unit.joined, unit.reported))
    # The latest decision counts, but the cluster cannot alter the authority's.
    decided = [one for one in unit.decisions if one.criterion == criterion.code]
    decided.sort(key=lambda one: one.by_authority)
    amount = decided[-1].amount if decided else unit.scores[criterion.code]
    return proportional_points(rules, criterion, amount) if criterion.target else amount


def _by_section(rules: Rules, points: Mapping[str, Number]) -> dict[str, Number]:
    sums: dict[str, Number] = {}
    for code, one in points.items():
        section = code.partition(".")[0]
        total = sums.get(section, 0) + one
        sums[section] = min(total, rules.caps.get(section, total))
    return sums


def _row(rules: Rules, unit: Unit) -> Row:
    applying = [one for one in rules.criteria if unit.code not in one.exempt]
    points = _by_section(rules, {one.code: _points(rules, unit, one) for one in applying})
    base = sum(points.values())
    if len(applying) < len(rules.criteria):
        whole, own = (
            sum(_by_section(rules, {one.code: one.maximum for one in table}).values())
            for table in (rules.criteria, applying)
        )
        base = _rounded(base * Fraction(whole, own), Fraction(1, 100))
    bonus = unit.bonus if rules.bonus_cap is None else min(unit.bonus, rules.bonus_cap)
    return Row(points, base, bonus, unit.minus, max(base + bonus - unit.minus, 0))


def _order(rules: Rules, unit: Unit, row: Row) -> tuple[object, ...]:
    reported = report_day(rules, unit.joined, unit.reported)
    steps = {
        "base": -row.base,
        "bonus": -row.bonus,
        "minus": row.minus,
        "report-date": (reported is None, reported),
    }
    return (-row.total, *(steps[step] for step in rules.ties))


def _rounded(exact: Number, step: Number) -> Number:
    return floor(Fraction(exact) / step + Fraction(1, 2)) * step
