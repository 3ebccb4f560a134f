"""The test of one record against the conditions of one title."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from enum import IntEnum
from itertools import groupby
from operator import attrgetter
from typing import Final, NamedTuple, get_args

from thidua.contracts.topics.honours import Appraisal, Honour, HonourConditionV2, Reach
from thidua.honours.records import SEVERITIES, Record

_CLASSES: Final = ("none", *get_args(Appraisal))
_REACHES: Final = get_args(Reach)


class Verdict(IntEnum):
    """Whether a condition is met, in an order in which ``min`` means "all of" and ``max`` means "any of"."""

    DEFERRED = 0
    NO = 1
    UNKNOWN = 2
    IF_GRANTED = 3
    """Met if a lower title is granted this year."""
    YES = 4


class Check(NamedTuple):
    """
    The verdict on one condition, with the facts behind it.

    ``found`` has a verdict for each year that was read, or for each member. A check without a condition is
    the rule against earning the title again.
    """

    condition: HonourConditionV2 | None
    verdict: Verdict
    found: tuple[tuple[int | Record, Verdict], ...] = ()


class Route(NamedTuple):
    number: int
    verdict: Verdict
    checks: tuple[Check, ...]


class Eligibility:
    """
    The conditions of a title in one year.

    *gets* returns whether a record gets a lower title in this year, and *members* has each division's persons.
    """

    def __init__(
        self,
        title: Honour,
        conditions: Iterable[HonourConditionV2],
        year: int,
        gets: Callable[[Record, str], Verdict],
        members: Mapping[str, Sequence[Record]],
    ) -> None:
        self._title, self._year, self._gets, self._members = title, year, gets, members
        by_route = attrgetter("route")
        own = sorted((each for each in conditions if each.short == title.short), key=by_route)
        self._routes = [(number, tuple(group)) for number, group in groupby(own, by_route)]

    def routes(self, record: Record) -> tuple[Route, ...]:
        """Return the verdict on each route to the title."""
        routes = []
        for number, conditions in self._routes:
            checks = [self._check(condition, record) for condition in conditions]
            if repeated := self._check_repetition(conditions, record):
                checks.append(repeated)
            routes.append(Route(number, min(check.verdict for check in checks), tuple(checks)))
        return tuple(routes)

    def _check(self, condition: HonourConditionV2, record: Record) -> Check:
        if condition.members is None:
            return self._check_own(condition, record)
        # Somebody who was not appraised is not counted, but can still have been disciplined.
        found = tuple(
            (member, self._check_own(condition, member).verdict)
            for member in self._members.get(record.name, ())
            if condition.kind == "undisciplined" or member.classes.get(self._year) != "none"
        )
        needed = max(1, -(-condition.members * len(found) // 100))
        return Check(condition, _nth_best((verdict for _, verdict in found), needed), found)

    def _check_own(self, condition: HonourConditionV2, record: Record) -> Check:
        if condition.kind == "attested":
            return Check(condition, _verdict(record.entry(self._title.short).attested))
        if condition.kind == "service":
            return Check(condition, self._has_served(condition, record))
        years = range(self._year - condition.years + 1, self._year + 1)
        found = tuple((year, self._in_year(condition, record, year)) for year in years)
        if condition.kind != "initiative":
            return Check(condition, min(verdict for _, verdict in found), found)
        count = sum(
            _REACHES.index(reach) >= _REACHES.index(condition.reach)
            for year in years
            for reach in record.initiatives.get(year, ())
        )
        has_gap = any(year not in record.initiatives for year in years)
        otherwise = Verdict.UNKNOWN if has_gap else Verdict.NO
        return Check(condition, Verdict.YES if count >= condition.number else otherwise, found)

    def _in_year(self, condition: HonourConditionV2, record: Record, year: int) -> Verdict:
        match condition.kind:
            case "class" if year in record.classes:
                rank = _CLASSES.index(record.classes[year])
                return _verdict(rank >= _CLASSES.index(condition.minimum))
            case "holds" if year == self._year:
                return self._gets(record, condition.held or "")
            case "holds" if year in record.titles:
                return _holds(record, condition.held or "", year)
            case "initiative" if year in record.initiatives:
                best = max(map(_REACHES.index, record.initiatives[year]), default=-1)
                return _verdict(best >= _REACHES.index(condition.reach))
            case "undisciplined":
                return _is_undisciplined(condition, record, year)
            case _:
                return Verdict.UNKNOWN

    def _has_served(self, condition: HonourConditionV2, record: Record) -> Verdict:
        if record.since is None:
            return Verdict.UNKNOWN
        needed = {"male": condition.years, "female": condition.women_years or condition.years}
        met = {
            self._year - record.since >= years
            for sex, years in needed.items()
            if record.sex in {sex, ""}
        }
        return Verdict.UNKNOWN if len(met) > 1 else _verdict(met.pop())

    def _check_repetition(
        self, conditions: Sequence[HonourConditionV2], record: Record
    ) -> Check | None:
        """
        Return a check that an earlier award of the title fails, if there is one.

        An award uses up its own year and the years before it, with their initiatives.
        """
        title, years = self._title, sorted({*record.titles, *record.proposed})
        span = max((each.years for each in conditions if each.kind != "service"), default=1)
        if title.repeats != "never":
            first = self._year - span + 1 if title.repeats == "new-years" else self._year
            years = [year for year in years if first <= year < self._year]
        held = ((year, _holds(record, title.short, year)) for year in years)
        found = tuple((year, verdict) for year, verdict in held if verdict is not Verdict.NO)
        if not found:
            return None
        is_certain = any(verdict is Verdict.YES for _, verdict in found)
        return Check(None, Verdict.NO if is_certain else Verdict.UNKNOWN, found)


def _verdict(is_met: bool) -> Verdict:
    return Verdict.YES if is_met else Verdict.NO


def _is_undisciplined(condition: HonourConditionV2, record: Record, year: int) -> Verdict:
    tolerated = SEVERITIES[: SEVERITIES.index(condition.sanction or "reprimand")]
    found = record.discipline(year)
    return (
        Verdict.UNKNOWN if tolerated and found == "yes" else _verdict(found in {"no", *tolerated})
    )


def _holds(record: Record, title: str, year: int) -> Verdict:
    if title in record.titles.get(year, ()):
        return Verdict.YES
    return Verdict.UNKNOWN if title in record.proposed.get(year, ()) else Verdict.NO


def _nth_best(verdicts: Iterable[Verdict], number: int) -> Verdict:
    """Return whether at least *number* of the verdicts hold. A division without members is unknown."""
    ordered = sorted(verdicts, reverse=True)
    return ordered[number - 1] if ordered else Verdict.UNKNOWN
