"""
Models for a year's rules: the authority's regulation and the cluster's rulebook.

No rule is hard-coded: quorum, thresholds, quotas, deadlines, scoring, tie-breaks and rounding are fields of
two events, ``regulation-issued`` and ``rulebook-adopted``.
"""

import math
from collections.abc import Mapping
from decimal import Decimal
from fractions import Fraction
from functools import cached_property
from typing import Annotated, Literal, cast

from pydantic import Field, SerializeAsAny

from thidua.contracts.base import (
    Code,
    CriterionCode,
    CriterionLabel,
    CriterionNumber,
    Deadline,
    Figure,
    Name,
    Points,
    Share,
    Slug,
    Text,
    Value,
)


class Title(Value):
    """
    A title or commendation that the conference may propose to the authority.

    The reward is ``multiple`` × the base salary on the decision date × ``factor`` (collectives get double for
    certificates), rounded up to the regulation's ``reward_step`` (NĐ 91/2017 Arts 68-73). ``excludes`` lists
    titles that a unit cannot receive together with this one in the same year (TT 12/2019/TT-BNV Art 8(3)).
    ``state_level`` titles are proposed with ``state-title-proposed`` and never put to a ballot.
    """

    code: Slug
    name_vi: Name
    name_en: Name
    kind: Literal["title", "commendation"]
    multiple: Points
    factor: Annotated[int, Field(ge=1, le=10)] = 1
    quota: Annotated[int, Field(ge=0, le=1000)] | None = None
    excludes: tuple[Slug, ...] = ()
    state_level: bool = False


class TitleV2(Title):
    """
    A title with a free-text kind (*cờ luân lưu, kỷ niệm chương*) and the authority that confers it.

    ``authority_vi`` defaults to the authority that runs the cluster.
    """

    kind_vi: Name | None = None
    authority_vi: Name | None = None


Holder = Literal["unit", "division", "individual"]
"""The kind of recipient of a title: a member unit, a collective within a unit, or a person."""


class TitleV3(TitleV2):
    """
    A title that states who may hold it and whether the council votes on it.

    Empty ``holders`` means anybody. If ``council`` is false, the authority decides without a council vote.
    """

    holders: tuple[Holder, ...] = ()
    council: bool = True

    def may_be_held_by(self, holder: Holder) -> bool:
        """Return whether a recipient of the kind *holder* may hold this title."""
        return not self.holders or holder in self.holders


class WorkingDays(Value):
    """The time limits for processing a dossier, in working days; the first day is not counted."""

    return_within: Annotated[int, Field(ge=0, le=365)]
    complete_within: Annotated[int, Field(ge=0, le=365)]
    appraise_within: Annotated[int, Field(ge=0, le=365)]
    decide_within: Annotated[int, Field(ge=0, le=365)]
    notify_within: Annotated[int, Field(ge=0, le=365)]


class Council(Value):
    """
    The rules of the authority's awards council.

    They set its size, its quorum, the share of all its members that must vote for a proposal, and how a tie
    is decided.
    """

    members: Annotated[int, Field(ge=1, le=1000)]
    quorum: Share
    threshold: Share
    tie: Literal["chair-decides", "fails"] = "chair-decides"


class Deadlines(Value):
    """The deadlines of one year; an omitted deadline sets no limit."""

    registration: Deadline | None = None
    pledge_sent: Deadline | None = None
    half_year_report: Deadline | None = None
    yearly_report: Deadline | None = None
    cluster_report: Deadline | None = None
    dossier: Deadline | None = None


DeadlineName = Literal[
    "registration", "pledge_sent", "half_year_report", "yearly_report", "cluster_report", "dossier"
]
"""The name of one field of :class:`Deadlines`."""


class Ladder(Value):
    """
    A lateness ladder, which maps the number of days that a report is late to points.

    The first step whose ``days`` is at least the delay gives the points; a report later than every step gets
    ``beyond``. A punctual report is 0 days late.
    """

    class Step(Value):
        """One step of a scale for late reports: a report that is late by at most ``days`` earns ``points``."""

        days: Annotated[int, Field(ge=0, le=366)]
        points: Points

    report: Literal["half-year", "yearly"]
    steps: Annotated[tuple[Step, ...], Field(min_length=1)]
    beyond: Points


class Band(Value):
    """
    A range of percentages, from ``low`` to ``high``, and the points that a measured value in that range earns.

    The ``*_belongs`` flags make each bound inclusive.
    """

    low: Points
    low_belongs: bool
    high: Points
    high_belongs: bool
    points: Points


class Criterion(Value):
    """
    A criterion of the scoring table.

    Its points follow from a report's lateness if ``ladder`` is set, or from a measured value if ``bands`` is
    set. Otherwise it is scored manually.
    """

    code: CriterionCode
    group: CriterionCode
    name_vi: Name
    maximum: Points
    ladder: Ladder | None = None
    bands: tuple[Band, ...] = ()
    evidence: bool = False


class ScoringTable(Value):
    """
    The scoring table that the members agreed on (TT 07/2019 Art 9(2)).

    The criteria's maximum points must add up to ``total``; a unit's total may exceed it through bonus points.
    ``step`` is the smallest difference between two scores, and ``bonus_cap`` limits the bonus points that
    count.
    """

    total: Points
    step: Points
    bonus_cap: Points | None = None
    criteria: Annotated[tuple[Criterion, ...], Field(min_length=1)]

    @cached_property
    def lines(self) -> Mapping[str, Criterion]:
        """The criteria that receive points (all except headings), keyed by criterion code, in table order."""
        headings = {parent for criterion in self.criteria for parent in parents(criterion.code)}
        return {line.code: line for line in self.criteria if line.code not in headings}


class CriterionV2(Criterion):
    """A criterion of the scoring table; its criterion code may look like ``2.1a``."""

    code: CriterionNumber
    group: CriterionNumber


class ScoringTableV2(ScoringTable):
    """A scoring table whose criterion codes may look like ``2.1a``."""

    criteria: Annotated[tuple[SerializeAsAny[CriterionV2], ...], Field(min_length=1)]


class CriterionV3(CriterionV2):
    """
    A criterion of the scoring table; its criterion code may contain the Vietnamese letter *đ*, as in ``I.5.đ``.

    ``section`` is the title of a part of the table that begins with this criterion, and ``guidance`` explains
    how to score it. With a ``target``, the points are the maximum times the share of the target that the
    measured value achieves, up to the maximum. ``exempt`` lists the units to which the criterion, and any
    criterion below it, does not apply.
    """

    code: CriterionLabel
    section: Name | None = None
    guidance: Text | None = None
    target: Figure | None = None
    exempt: tuple[Code, ...] = ()


Rounding = Literal["half-up", "down", "up"]


class ScoringTableV3(ScoringTableV2):
    """
    A scoring table with sections, guidance, proportional points and criteria that do not apply to every unit.

    ``rounding`` applies to proportional points, which are rounded to ``step``, and to the points of a unit
    with exempt criteria, which are scaled to ``total`` and rounded to 0.01. With ``own_bonus_approval``, a
    bonus that an officer gives its own unit needs ``bonus-approved`` before scoring can be closed.
    """

    criteria: Annotated[tuple[SerializeAsAny[CriterionV3], ...], Field(min_length=1)]
    rounding: Rounding = "half-up"
    own_bonus_approval: bool = False

    def criteria_for_unit(self, unit: str) -> Mapping[str, CriterionV3]:
        """Return the criteria on which *unit* is scored, keyed by criterion code, in table order."""
        exempt = {criterion.code for criterion in self.criteria if unit in criterion.exempt}
        lines = cast("Mapping[str, CriterionV3]", self.lines)
        if not exempt:
            return lines
        return {
            code: line for code, line in lines.items() if exempt.isdisjoint((code, *parents(code)))
        }

    def maximum_points_for_unit(self, unit: str) -> Decimal:
        """Return the sum of the maximum points of the criteria that apply to *unit*."""
        return sum((line.maximum for line in self.criteria_for_unit(unit).values()), Decimal(0))

    def scale_to_table_total(self, unit: str, points: Decimal) -> Decimal:
        """
        Scale a unit's *points* to the table's total, so that units that are exempt from some criteria can be compared.

        The result is *points* × the table's total ÷ the maximum that applies to *unit*.
        """
        maximum = self.maximum_points_for_unit(unit)
        if maximum == self.total or not maximum:
            return points
        exact = Fraction(points) * Fraction(self.total) / Fraction(maximum)
        return _round_to_step(exact, Decimal("0.01"), self.rounding)


class BonusItem(Value):
    """
    An achievement that earns fixed bonus *points*, at most *times* times a year.

    A claim or a bonus whose ``adjustment`` is the item's *code* must be a multiple of these points.
    """

    code: Slug
    name_vi: Name
    points: Points
    times: Annotated[int, Field(ge=1, le=100)] = 1


class ScoringTableV4(ScoringTableV3):
    """
    A scoring table with capped headings and fixed bonus items.

    ``capped`` lists the headings whose maximum is below the sum of their rows, and limits that sum.
    """

    capped: tuple[CriterionLabel, ...] = ()
    bonus_items: tuple[BonusItem, ...] = ()

    def sum_points(self, points: Mapping[str, Decimal]) -> Decimal:
        """Return the sum of *points*, keyed by criterion code, in which no capped heading exceeds its maximum."""
        # An import sums each row of a table, so a table without caps must not be searched for them.
        if not self.capped:
            return sum(points.values(), Decimal(0))
        sums = dict(points)
        headings = (line for line in self.criteria if line.code in self.capped)
        for heading in sorted(headings, key=lambda criterion: -criterion.code.count(".")):
            below = [sums.pop(code) for code in tuple(sums) if heading.code in parents(code)]
            if below:
                sums[heading.code] = min(sum(below, Decimal(0)), heading.maximum)
        return sum(sums.values(), Decimal(0))

    def maximum_points_for_unit(self, unit: str) -> Decimal:
        """Return the most points that *unit* can earn on the criteria that apply to it."""
        lines = self.criteria_for_unit(unit)
        return self.sum_points({code: line.maximum for code, line in lines.items()})


class AdjustmentItem(Value):
    """
    A ground for bonus or minus points, which a claim or an adjustment names by its *code*.

    With *points*, each occurrence counts that much. *maximum* is the most that a unit can have in a year; it
    is allowed even if it is no multiple of *points*.
    """

    code: Slug
    kind: Literal["bonus", "minus"]
    name_vi: Name
    points: Points | None = None
    maximum: Points | None = None

    @classmethod
    def from_fixed(cls, item: BonusItem) -> AdjustmentItem:
        """Return the item that allows the same points as a fixed bonus."""
        # The product may exceed what the field accepts.
        return cls.model_construct(
            code=item.code,
            kind="bonus",
            name_vi=item.name_vi,
            points=item.points,
            maximum=item.points * item.times,
        )

    def allows(self, points: Decimal) -> bool:
        """Return whether a unit can have *points*, which are not negative, for this item."""
        if self.maximum is not None and points >= self.maximum:
            return points == self.maximum
        return not (self.points and points % self.points)


class ScoringTableV5(ScoringTableV4):
    """A scoring table whose bonus and minus items may have a ceiling, fixed points, or both."""

    # A table without them is written exactly as in version 4, so older logs take it and fingerprints stay valid.
    adjustment_items: tuple[AdjustmentItem, ...] = Field(
        default=(), exclude_if=lambda items: not items
    )

    @property
    def adjustments(self) -> Mapping[str, AdjustmentItem]:
        """The ``bonus_items`` and the ``adjustment_items``, keyed by code, in table order."""
        fixed = map(AdjustmentItem.from_fixed, self.bonus_items)
        return {item.code: item for item in (*fixed, *self.adjustment_items)}


def proportional_points(
    maximum: Decimal, target: Decimal, value: Decimal, step: Decimal, rounding: Rounding
) -> Decimal:
    """Return *maximum* × *value* ÷ *target*, between 0 and *maximum* and rounded to a multiple of *step*."""
    share = min(max(Fraction(value) / Fraction(target), Fraction(0)), Fraction(1))
    return _round_to_step(Fraction(maximum) * share, step, rounding)


def _round_to_step(exact: Fraction, step: Decimal, rounding: Rounding) -> Decimal:
    steps = exact / Fraction(step)
    if rounding == "up":
        return math.ceil(steps) * step
    return math.floor(steps + Fraction(1, 2) if rounding == "half-up" else steps) * step


def parents(code: str) -> tuple[str, ...]:
    """Return the criterion codes of the headings above a criterion, such as ``I`` and ``I.4`` for ``I.4.2``."""
    parts = code.split(".")
    return tuple(".".join(parts[:depth]) for depth in range(1, len(parts)))


TieStep = Literal["base", "group", "minus", "women-share", "report-date", "conference"]


class TieRule(Value):
    """
    One rule for breaking a tie between units.

    The field ``by`` selects what to compare. If its value is ``group``, the field ``group`` names the group
    of criteria whose points are compared.
    """

    by: TieStep
    group: CriterionCode | None = None


TieStepV2 = Literal[
    "base",
    "bonus",
    "group",
    "criterion",
    "minus",
    "examples",
    "women-share",
    "report-date",
    "led-longest-ago",
    "conference",
    "lots",
]


class TieRuleV2(TieRule):
    """
    One tie-break rule, applied to the ranking and to ballots.

    ``group`` is the criterion code of the group or, for ``criterion``, of the single criterion to compare. ``examples``
    prefers the unit whose good examples were adopted more often. ``led-longest-ago`` prefers the unit that
    was chair longest ago, or never. A remaining tie is decided by the ``conference`` or by ``lots`` drawn
    there; either must be the last rule.
    """

    by: TieStepV2  # type: ignore[assignment]  # a later version knows more steps
    group: CriterionNumber | None = None


class TieRuleV3(TieRuleV2):
    """One tie-break rule for the ranking and for ballots; its criterion code may contain the Vietnamese letter *đ*."""

    group: CriterionLabel | None = None


class Question(Value):
    """
    The voting rules for one question; ``about`` is a title's code, ``chair`` or ``deputy``.

    With ``form`` ``choose``, a voter marks at most ``places`` names; with ``agree``, yes or no for each
    nominee. ``base`` is what the threshold is a share of: all members, the members present (plus those whose
    written opinion counts), or the valid votes.

    If more nominees pass than there are ``places``, those with the most votes win. A tie for the last place
    leads to one re-vote among the tied, after which ``tie`` applies. If too few pass, a second round is held
    among the best nominees, twice as many as there are free places. A place stays empty after ``rounds``
    rounds.
    """

    about: Slug
    form: Literal["choose", "agree"]
    threshold: Share
    base: Literal["members", "present", "valid"]
    places: Annotated[int, Field(ge=1, le=1000)] | None = None
    rounds: Annotated[int, Field(ge=1, le=5)] = 2
    tie: Literal["ranking", "empty"] = "ranking"
    repeat: Literal["last", "first"] = "last"


class VotingRules(Value):
    """
    The rules for conferences and ballots: the quorum (a share of all members), the questions, and voting options.

    ``suspended_vote`` is whether a unit under inspection keeps its vote. ``extensions`` is the number of
    times that a ballot's closing may be postponed.
    """

    quorum: Share
    self_vote: bool
    written_opinions: bool
    suspended_vote: bool
    board_size: Annotated[int, Field(ge=1, le=99)] = 3
    extensions: Annotated[int, Field(ge=0, le=10)] = 1
    questions: Annotated[tuple[Question, ...], Field(min_length=1)]


class Requirements(Value):
    """
    The conditions that a unit must meet to be eligible for a title.

    The authority can waive each of them with an ``exception-granted`` event.
    """

    registration: bool = True
    pledge: bool = True
    ranking: bool = True
    not_suspended: bool = True
    minimum_total: Points | None = None
    minimum_months: Annotated[int, Field(ge=0, le=120)] | None = None


Rule = Literal[
    "registration", "pledge", "ranking", "not-suspended", "minimum-total", "minimum-months"
]
"""The names of the eligibility rules, as used in ``exception-granted`` and ``eligibility-determined``."""
