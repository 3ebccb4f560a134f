"""
Who may be considered for a title (*xét danh hiệu*), determined with what each answer rests on.

Nothing here depends on the day it is asked: the members are those of the ranking's day, months of
existence count to the year's end.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from typing import TYPE_CHECKING, Final

from services.ballots.domain.eligibility import NOT_RANKED, OFFICES, Considered, Ranking
from thidua.contracts import EventData, taken_by
from thidua.contracts import ballots as b
from thidua.contracts.base import format_points
from thidua.contracts.rulebook import Requirements, Rule
from thidua.deciding import Own, View
from thidua.deciding.own_events import fits_an_entry
from thidua.deciding.registry import Frame, Registry
from thidua.refusals.fact_steps import Fact

if TYPE_CHECKING:
    from services.ballots.domain.state import Cycle

_BY_TITLE: Final = 2
"""The judge version from which each title has an event of its own."""
_QUOTED: Final = 80
_BUDGET: Final = 40_000
"""Bytes of findings on all titles that judge version 1 lets into one entry."""
_Found = Mapping[str, tuple[b.Finding, ...]]


def determine(view: View[Cycle], subject: str) -> tuple[Own, ...]:
    """
    The determination a cycle owes, as own events.

    None before the first ranking, while nothing changed, while a title is being voted on, and
    once the year is closed.
    """
    cycle = view.cycle(subject)
    frame, considered = cycle.frame, cycle.considered
    if frame.closed or considered.ranking is None:
        return ()
    if any(one.state == "open" and one.about not in OFFICES for one in cycle.ballots.values()):
        return ()
    registry = view.registry(subject)
    # This is asked before every event, and finding out takes 3 ms in a cluster of 64 units.
    grounds = [registry, frame, view.version]
    if considered.settled_on == grounds:
        return ()
    owed = _owed(considered, considered.ranking, registry, frame, view.version)
    if not owed:
        considered.settled_on[:] = grounds
    return tuple(Own(data, subject, considered.moved) for data in owed)


def _owed(
    considered: Considered, ranking: Ranking, registry: Registry, frame: Frame, judge: int
) -> Sequence[EventData]:
    """The next determination by *judge* version, unless it would say the same as the last one."""
    last = considered.determined
    regulation = registry.regulations.get(frame.year)
    if regulation is None or frame.rulebook is None:
        return ()
    titles = [title.code for title in regulation.titles if not title.state_level]
    members = registry.members(frame.cluster, ranking.day)
    found = {unit: tuple(_findings(considered, registry, frame, unit, judge)) for unit in members}
    version = last.version + 1 if last is not None else 1
    if judge < _BY_TITLE:
        at_once = _of_all(titles, found, version, ranking.version)
        if last is not None and (last.ranking, last.rows) == (ranking.version, at_once.rows):
            return ()
        return (taken_by(at_once, judge),)
    determined = [_of_one(title, found, version, ranking.version) for title in titles]
    rows = frozenset(row for data in determined for row in data.rows)
    if last is not None and (last.ranking, frozenset(last.rows)) == (ranking.version, rows):
        return ()
    return determined


def _of_one(title: str, found: _Found, version: int, ranking: int) -> b.EligibilityDeterminedV2:
    """Every finding on every unit; where that would not fit into an entry, the first obstacle alone."""
    everything, obstacles = (
        b.EligibilityDeterminedV2(
            version=version,
            ranking=ranking,
            title=title,
            rows=tuple(_row(unit, title, of, whole=whole) for unit, of in found.items()),
        )
        for whole in (True, False)
    )
    return everything if fits_an_entry(everything) else obstacles


def _of_all(
    titles: Sequence[str], found: _Found, version: int, ranking: int
) -> b.EligibilityDeterminedV2:
    """All titles in one event, as judge version 1 has it; it cannot be written for a large cluster."""
    cost = sum(100 + 3 * len(f.fact) for of in found.values() for f in of) * len(titles)
    rows = tuple(
        _row(unit, title, of, whole=cost <= _BUDGET)
        for unit, of in found.items()
        for title in titles
    )
    return b.EligibilityDeterminedV2(version=version, ranking=ranking, rows=rows)


def _row(unit: str, title: str, found: tuple[b.Finding, ...], *, whole: bool) -> b.Eligibility:
    """What was found of *unit*; unless *whole*, only the first rule that does not hold."""
    return b.Eligibility(
        unit=unit,
        title=title,
        eligible=all(finding.holds for finding in found),
        findings=found if whole else tuple(f for f in found if not f.holds)[:1],
    )


def _findings(
    considered: Considered, registry: Registry, frame: Frame, unit: str, version: int
) -> Iterator[b.Finding]:
    """Every rule that the rulebook asks for, looked at for *unit*."""
    required = frame.rulebook.requirements if frame.rulebook is not None else Requirements()
    if required.registration:
        yield _lifted(considered, unit, _registration(considered, unit))
    if required.pledge:
        yield _lifted(considered, unit, _pledge(considered, unit, version))
    if required.ranking:
        yield _lifted(considered, unit, _rank(considered, unit))
    if required.not_suspended:
        regulation = registry.regulations.get(frame.year)
        strict = regulation is None or regulation.suspended == "not-considered"
        yield _lifted(considered, unit, _suspension(considered, unit, strict=strict))
    if required.minimum_total is not None:
        yield _lifted(considered, unit, _total(considered, unit, required.minimum_total))
    if required.minimum_months is not None:
        found = _months(registry, frame.year, unit, required.minimum_months)
        yield _lifted(considered, unit, found)


def _lifted(considered: Considered, unit: str, finding: b.Finding) -> b.Finding:
    """*finding*, or the exception that lifts a rule that does not hold."""
    exception = considered.exceptions.get((unit, finding.rule))
    if finding.holds or exception is None:
        return finding
    return _found(finding.rule, f"được xét ngoại lệ: {_quoted(exception.reason)}", exception.event)


def _registration(considered: Considered, unit: str) -> b.Finding:
    registered = considered.registered.get(unit)
    if registered is None:
        return _broken("registration", Fact.NOT_REGISTERED)
    return _found("registration", f"đăng ký ngày {_shown(registered.day)}", registered.event)


def _pledge(considered: Considered, unit: str, version: int) -> b.Finding:
    signature, pledge = considered.signatures.get(unit), considered.pledge
    if pledge is not None and unit in pledge.declined:
        return _broken("pledge", Fact.DECLINED_PLEDGE, pledge.event)
    if signature is None:
        return _broken("pledge", Fact.PLEDGE_NOT_SIGNED)
    # The first version let one silent member keep all who had signed from being considered.
    if version == 1 and (pledge is None or unit not in pledge.signed):
        return _broken("pledge", Fact.PLEDGE_STILL_OPEN, signature.event)
    if signature.reason:
        return _found("pledge", f"đã ký giao ước {signature.reason}", signature.event)
    return _found("pledge", f"ký giao ước ngày {_shown(signature.day)}", signature.event)


def _rank(considered: Considered, unit: str) -> b.Finding:
    ranking = considered.ranking
    if ranking is None or unit not in ranking.ranks:
        return _broken("ranking", NOT_RANKED, ranking.event if ranking else None)
    return _found("ranking", f"xếp hạng {ranking.ranks[unit]}", ranking.event)


def _suspension(considered: Considered, unit: str, *, strict: bool) -> b.Finding:
    suspended, lifted = considered.suspended.get(unit), considered.lifted.get(unit)
    if suspended is not None and strict:
        return _broken(
            "not-suspended", Fact.SUSPENDED_FOR(_quoted(suspended.reason)), suspended.event
        )
    if suspended is not None:
        fact = f"tạm dừng nhưng vẫn được xét theo quy chế: {_quoted(suspended.reason)}"
        return _found("not-suspended", fact, suspended.event)
    if lifted is not None:
        return _found("not-suspended", f"được xét lại: {_quoted(lifted.reason)}", lifted.event)
    return _found("not-suspended", "không bị tạm dừng xét")


def _total(considered: Considered, unit: str, minimum: Decimal) -> b.Finding:
    ranking = considered.ranking
    if ranking is None or unit not in ranking.totals:
        return _broken("minimum-total", NOT_RANKED)
    total = ranking.totals[unit]
    fact = Fact.TOTAL_BELOW_MINIMUM(_decimal(total), _decimal(minimum))
    return b.Finding(rule="minimum-total", holds=total >= minimum, fact=fact, event=ranking.event)


def _months(registry: Registry, year: int, unit: str, minimum: int) -> b.Finding:
    since = registry.units[unit].valid_from
    whole = (year + 1 - since.year) * 12 + 1 - since.month - (1 if since.day > 1 else 0)
    fact = Fact.TOO_FEW_MONTHS(max(whole, 0), minimum)
    return b.Finding(rule="minimum-months", holds=whole >= minimum, fact=fact)


def _found(rule: Rule, fact: str, event: str | None = None) -> b.Finding:
    return b.Finding(rule=rule, holds=True, fact=fact, event=event)


def _broken(rule: Rule, fact: str, event: str | None = None) -> b.Finding:
    return b.Finding(rule=rule, holds=False, fact=fact, event=event)


def _quoted(reason: str) -> str:
    return reason if len(reason) <= _QUOTED else f"{reason[: _QUOTED - 1]}…"


def _shown(day: date) -> str:
    return f"{day:%d/%m/%Y}"


def _decimal(points: Decimal) -> str:
    return format_points(points).replace(".", ",")
