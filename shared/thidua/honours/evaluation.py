"""The evaluation of a year: who is eligible for each title, and who gets it after the votes, the quota and the head's choices."""

from collections import Counter
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from fractions import Fraction
from math import ceil, floor
from typing import Final, Literal, NamedTuple

from thidua.contracts.topics.honours import (
    Honour,
    HonourCount,
    HonourPlaces,
    HonourQuota,
    HonourRulesSetV2,
)
from thidua.honours.eligibility import Eligibility, Route, Verdict
from thidua.honours.records import Entry, Record

Outcome = Literal[
    "granted", "exception",
    "ineligible", "declined", "few-votes", "no-place", "unchosen", "left-out", "decided",
    "needs-votes", "excess-votes", "needs-reason", "needs-lower", "needs-rivals", "tied",
]  # fmt: skip
"""
What becomes of a title. An ``exception`` is granted for a stated reason; the last six await an entry.

One that is ``unchosen`` could be proposed to the superior. One that is ``left-out`` is not this decision's matter,
and another decision has given one that is ``decided``.
"""
_GRANTED: Final = frozenset({"granted", "exception"})
_OPEN: Final = frozenset(
    {"needs-votes", "excess-votes", "needs-reason", "needs-lower", "needs-rivals", "tied"}
)
_ROUNDINGS: Final[Mapping[str, Callable[[Fraction], int]]] = {
    "down": floor,
    "nearest": lambda exact: floor(exact + Fraction(1, 2)),
    "up": ceil,
}


@dataclass(slots=True)
class Result:
    """The verdict on one record and title, with its reasons and outcome. To grant an upward title is to propose it."""

    verdict: Verdict
    routes: tuple[Route, ...]
    outcome: Outcome = "ineligible"

    @property
    def is_granted(self) -> bool:
        return self.outcome in _GRANTED

    @property
    def is_open(self) -> bool:
        return self.outcome in _OPEN

    @property
    def route(self) -> int:
        """The first route that gives the verdict."""
        return max(self.routes, key=lambda route: route.verdict).number


@dataclass(slots=True, repr=False)
class Row:
    """A record with its result for each title that it could hold."""

    record: Record
    results: dict[str, Result] = field(default_factory=dict)

    @property
    def granted(self) -> list[str]:
        return [short for short, result in self.results.items() if result.is_granted]


class Places(NamedTuple):
    """A quota in one year: the number of records in its base, and the places that follow, and those that other decisions took."""

    quota: HonourQuota
    base: int
    places: int
    taken: int

    @property
    def free(self) -> int:
        return max(self.places - self.taken, 0)


class Evaluation(NamedTuple):
    rows: list[Row]
    places: dict[str, Places]


def as_of(record: Record, rules: HonourRulesSetV2, year: int) -> Record:
    """Return what a decision on *year* rests on: the record without later years, and without that decision's own results."""
    upward = {title.short for title in rules.titles if title.upward}
    titles = {when: sorted(held) for when, held in sorted(record.titles.items()) if when < year}
    if from_above := sorted(upward.intersection(record.titles.get(year, ()))):
        titles[year] = from_above
    severity_counts = any(condition.sanction for condition in rules.conditions)
    return replace(
        record,
        classes={when: value for when, value in sorted(record.classes.items()) if when <= year},
        titles=titles,
        proposed={
            when: sorted(names)
            for when, names in sorted(record.proposed.items())
            if when < year and names
        },
        initiatives={
            when: sorted(reaches)
            for when, reaches in sorted(record.initiatives.items())
            if when <= year
        },
        disciplined=sorted({when for when in record.disciplined if when <= year}),
        sanctions={
            when: severity
            for when, severity in sorted(record.sanctions.items())
            if severity_counts and when <= year
        },
        decided=sorted(record.decided),
        entries={name: entry for name, entry in sorted(record.entries.items()) if entry != Entry()},
    )


def votes_needed(title: Honour, council_size: int) -> int:
    """Return how many of the council's members must vote for a title."""
    return ceil(Fraction((title.votes or 0) * council_size, 100))


def evaluate(
    rules: HonourRulesSetV2,
    records: Iterable[Record],
    year: int,
    council_size: int,
    left_out: Container[str] = (),
    taken: Sequence[HonourPlaces] = (),
) -> Evaluation:
    """
    Evaluate the titles from the lowest up, so that each knows what became of those below it.

    Nobody gets a title that is *left_out*. Other decisions have *taken* some places in the quotas.
    """
    rows = [Row(as_of(record, rules, year)) for record in records]
    row_of, upward = {id(row.record): row for row in rows}, set()
    members: dict[str, list[Record]] = {}
    for row in rows:
        members.setdefault(row.record.division, []).append(row.record)

    def gets(record: Record, short: str) -> Verdict:
        result = row_of[id(record)].results[short]
        if result.is_granted or result.outcome == "decided":
            return Verdict.IF_GRANTED if short in upward else Verdict.YES
        if result.is_open:
            return Verdict.IF_GRANTED
        is_unknown = result.verdict is Verdict.UNKNOWN and result.outcome != "declined"
        return Verdict.UNKNOWN if is_unknown else Verdict.NO

    places = {}
    for title in rules.titles:
        eligibility = Eligibility(title, rules.conditions, year, gets, members)
        own = [row for row in rows if row.record.recipient == title.recipient]
        for row in own:
            routes = eligibility.routes(row.record)
            verdict = Verdict.DEFERRED if row.record.on_hold else max(r.verdict for r in routes)
            outcome = _outcome(title, verdict, row.record.entry(title.short), council_size)
            if title.short in row.record.decided:
                outcome = "decided"
            elif title.short in left_out:
                outcome = "left-out"
            row.results[title.short] = Result(verdict, routes, outcome)
        for quota in rules.quotas:
            if quota.short == title.short:
                used = sum(each.places for each in taken if each.short == title.short)
                places[title.short] = _apply_quota(quota, own, used)
        for row in own:
            _apply_exception(title, row.results[title.short], row.record.entry(title.short))
        if title.upward:
            upward.add(title.short)
    return Evaluation(rows, places)


def _outcome(title: Honour, verdict: Verdict, entry: Entry, council_size: int) -> Outcome:
    if entry.choice == "no":
        return "declined"
    if verdict < Verdict.IF_GRANTED:
        return "ineligible"
    if title.upward and entry.choice != "yes":
        return "unchosen"
    if title.votes is not None:
        if entry.votes is None or not council_size:
            return "needs-votes"
        if entry.votes > council_size:
            return "excess-votes"
        if entry.votes < votes_needed(title, council_size):
            return "few-votes"
    return "granted" if verdict is Verdict.YES else "needs-lower"


def is_exempt(quota: HonourQuota, row: Row) -> bool:
    """Return whether a row qualifies by a route that the quota does not limit."""
    result = row.results[quota.short]
    return result.verdict >= Verdict.IF_GRANTED and result.route < quota.first_route


def _apply_quota(quota: HonourQuota, rows: Sequence[Row], taken: int) -> Places:
    def standing(row: Row) -> tuple[int, bool, bool]:
        entry = row.record.entry(quota.short)
        is_preferred = quota.women_first and row.record.sex == "female"
        return entry.votes or 0, is_preferred, entry.choice == "yes"

    base = sum(
        row.results[quota.base].verdict >= Verdict.IF_GRANTED
        and not (quota.without_exempt and is_exempt(quota, row))
        for row in rows
    )
    total = _ROUNDINGS[quota.rounding](Fraction(quota.percent * base, 100))
    limit = Places(quota, base, total, taken)
    places = limit.free
    rivals = [
        (row.results[quota.short], standing(row))
        for row in rows
        if (row.results[quota.short].is_granted or row.results[quota.short].is_open)
        and not is_exempt(quota, row)
    ]
    if len(rivals) > places:
        is_waiting = any(result.is_open for result, _ in rivals)
        order = sorted((standing for _, standing in rivals), reverse=True)
        for result, own in rivals:
            if not places:
                result.outcome = "no-place"
            elif is_waiting:
                result.outcome = result.outcome if result.is_open else "needs-rivals"
            elif own <= order[places]:
                result.outcome = "tied" if own == order[places - 1] else "no-place"
    return limit


def _apply_exception(title: Honour, result: Result, entry: Entry) -> None:
    """Let the head include somebody against the verdict, the votes or the quota, but only with a reason."""
    if entry.choice != "yes" or result.is_granted or result.outcome in {"decided", "left-out"}:
        return
    # Choosing somebody for a proposal only makes them a candidate, whom the council may turn down.
    has_lost = title.upward and result.outcome in {"few-votes", "no-place"}
    if entry.reason:
        result.outcome = "exception"
    elif not (result.is_open or has_lost):
        result.outcome = "needs-reason"


def paid_titles(rules: HonourRulesSetV2, granted: Iterable[str]) -> list[Honour]:
    """Return which of one recipient's awards are paid: the highest title, and every commendation."""
    names = set(granted)
    own = [title for title in rules.titles if title.short in names and not title.upward]
    titles = [title for title in own if title.kind == "title"]
    highest = sorted(titles, key=lambda title: title.multiple or 0)[-1:]
    return [*highest, *(title for title in own if title.kind != "title")]


def title_reward(rules: HonourRulesSetV2, granted: Iterable[str], salary: int) -> int:
    """Return the reward of the highest title among one recipient's awards, in đồng."""
    paid = paid_titles(rules, granted)
    return sum(rules.reward(title, salary) for title in paid if title.kind == "title")


def count_awards(
    rules: HonourRulesSetV2, awards: Sequence[Sequence[str]]
) -> tuple[HonourCount, ...]:
    """Return the counts that the log receives, given each recipient's awards."""
    granted = Counter(short for names in awards for short in names)
    paid = Counter(title.short for names in awards for title in paid_titles(rules, names))
    return tuple(
        HonourCount(
            name_vi=title.name_vi,
            recipient=title.recipient,
            granted=granted[title.short],
            paid=paid[title.short],
        )
        for title in rules.titles
        if granted[title.short] and not title.upward
    )
