"""
Determination of which units are eligible for each title (*xét danh hiệu*), with the evidence for each finding.

The result does not depend on the current date: the year's members are taken as of the ranking's date, and a
unit's age in months is counted to the end of the cluster's year.
"""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from typing import Final

from services.ballots.domain.nominations.eligibility import (
    NOT_RANKED,
    OFFICES,
    EligibilityFacts,
    Ranking,
)
from thidua.contracts import EventData, taken_by
from thidua.contracts import ballots as b
from thidua.contracts.base import format_points
from thidua.contracts.rulebook import Requirements, Rule
from thidua.deciding import DerivedEvent, View
from thidua.deciding.derived_events import fits_an_entry
from thidua.deciding.frozen import replace
from thidua.deciding.registry import (
    Frame,
    Registry,
    cycle_date_range,
    members_in_cycle_year,
    members_since,
    regulation_in_force,
)
from thidua.deciding.rule_versions import (
    AGE_COUNTED_TO_CYCLE_END_SINCE,
    ELIGIBILITY_EVENT_PER_TITLE_SINCE,
    RANKED_FORMER_MEMBERS_CONTEND_SINCE,
    SIGNER_ELIGIBLE_ALONE_SINCE,
)
from thidua.refusals.fact_steps import Phrase
lazy from services.ballots.domain.event_context import EventContext
lazy from services.ballots.domain.state import Cycle

_MAX_REASON_LENGTH: Final = 80
_MAX_UNITS: Final = 64
"""The units whose eligibility fits in a log entry. A further one is not ranked, and so not eligible."""
_MAX_FINDINGS_BYTES: Final = 40_000
"""The maximum size in bytes of the findings for all titles in one log entry, under judge version 1."""
_FindingsByUnit = Mapping[str, tuple[b.Finding, ...]]


def pending_eligibility_events(view: View[Cycle], subject: str) -> tuple[DerivedEvent, ...]:
    """
    Return the events that record a new eligibility result for a cycle, if one must be recorded now.

    No events are returned before the first ranking, while the result is unchanged, during a ballot on a
    title, or after the year is closed.
    """
    cycle = view.cycle(subject)
    frame, considered = cycle.frame, cycle.considered
    if frame.closed or considered.ranking is None:
        return ()
    if any(
        ballot.state == "open" and ballot.about not in OFFICES for ballot in cycle.ballots.values()
    ):
        return ()
    registry = view.registry(subject)
    # Cached, because this runs before every event and the computation takes 3 ms for a cluster of 64 units.
    inputs = [registry, frame, view.version]
    if considered.verified_inputs == inputs:
        return ()
    due_events = _new_eligibility_events(
        considered, considered.ranking, registry, frame, view.version
    )
    if not due_events:
        considered.verified_inputs[:] = inputs
    return tuple(DerivedEvent(data, subject, considered.last_change_hash) for data in due_events)


def is_eligible_by_facts(context: EventContext, unit: str) -> bool:
    """Return whether the present facts make *unit* eligible, also in a year that is no longer determined."""
    considered, registry, frame = context.eligibility_facts, context.registry, context.cycle.frame
    ranked = considered.ranking.order if considered.ranking else ()
    return (
        unit in (*ranked, *members_since(registry, frame, date.max))
        and unit in registry.units
        and all(
            finding.holds
            for finding in _evaluate_rules(considered, registry, frame, unit, context.version)
        )
    )


def without_later_suspensions(cycle: Cycle, registry: Registry, day: date, version: int) -> Cycle:
    """Return *cycle* as a conference on *day* knew it: without the suspensions that began afterwards."""
    considered = cycle.considered
    earlier = {unit: one for unit, one in considered.suspended.items() if one.day <= day}
    if len(earlier) == len(considered.suspended):
        return cycle
    considered = replace(considered, suspended=earlier)
    if considered.determined is not None:
        rows = tuple(
            _build_unit_eligibility(
                row.unit,
                row.title,
                tuple(_evaluate_rules(considered, registry, cycle.frame, row.unit, version)),
                whole=True,
            )
            for row in considered.determined.rows
        )
        considered = replace(
            considered, determined=considered.determined.model_copy(update={"rows": rows})
        )
    return replace(cycle, considered=considered)


def _new_eligibility_events(
    considered: EligibilityFacts, ranking: Ranking, registry: Registry, frame: Frame, judge: int
) -> Sequence[EventData]:
    """
    Compute which units are eligible for which titles, and return the events that record the result.

    No events are returned if the result is unchanged.
    """
    last = considered.determined
    regulation = regulation_in_force(registry, frame)
    if regulation is None or frame.rulebook is None:
        return ()
    titles = [title.code for title in regulation.titles if not title.state_level]
    members = members_in_cycle_year(registry, frame, ranking.day, judge)
    if judge >= RANKED_FORMER_MEMBERS_CONTEND_SINCE:
        listed = dict.fromkeys((*ranking.order, *members_since(registry, frame, date.max)))
        members = tuple(sorted([*listed][:_MAX_UNITS]))
    findings = {
        unit: tuple(_evaluate_rules(considered, registry, frame, unit, judge)) for unit in members
    }
    version = last.version + 1 if last is not None else 1
    if judge < ELIGIBILITY_EVENT_PER_TITLE_SINCE:
        combined = _build_eligibility_event_for_all_titles(
            titles, findings, version, ranking.version
        )
        if last is not None and (last.ranking, last.rows) == (ranking.version, combined.rows):
            return ()
        return (taken_by(combined, judge),)
    determined = [
        _build_eligibility_event_for_title(title, findings, version, ranking.version)
        for title in titles
    ]
    rows = frozenset(row for data in determined for row in data.rows)
    if last is not None and (last.ranking, frozenset(last.rows)) == (ranking.version, rows):
        return ()
    return determined


def _build_eligibility_event_for_title(
    title: str, findings: _FindingsByUnit, version: int, ranking: int
) -> b.EligibilityDeterminedV2:
    """
    Build the event that records which units are eligible for one title.

    The event lists the result of every rule for every unit. If that would not fit in a log entry, it lists
    only each unit's first failed rule.
    """
    everything, obstacles = (
        b.EligibilityDeterminedV2(
            version=version,
            ranking=ranking,
            title=title,
            rows=tuple(
                _build_unit_eligibility(unit, title, unit_findings, whole=whole)
                for unit, unit_findings in findings.items()
            ),
        )
        for whole in (True, False)
    )
    return everything if fits_an_entry(everything) else obstacles


def _build_eligibility_event_for_all_titles(
    titles: Sequence[str], findings: _FindingsByUnit, version: int, ranking: int
) -> b.EligibilityDeterminedV2:
    """
    Build a single eligibility event that covers all titles, as version 1 of the decision rules does.

    For a large cluster, this event is too big for a log entry.
    """
    cost = sum(
        100 + 3 * len(f.fact) for unit_findings in findings.values() for f in unit_findings
    ) * len(titles)
    rows = tuple(
        _build_unit_eligibility(unit, title, unit_findings, whole=cost <= _MAX_FINDINGS_BYTES)
        for unit, unit_findings in findings.items()
        for title in titles
    )
    return b.EligibilityDeterminedV2(version=version, ranking=ranking, rows=rows)


def _build_unit_eligibility(
    unit: str, title: str, findings: tuple[b.Finding, ...], *, whole: bool
) -> b.Eligibility:
    """
    Build the record of one unit's eligibility for a title.

    If the argument *whole* is true, the record lists the result of every rule. Otherwise it lists only the
    first failed rule.
    """
    return b.Eligibility(
        unit=unit,
        title=title,
        eligible=all(finding.holds for finding in findings),
        findings=findings if whole else tuple(f for f in findings if not f.holds)[:1],
    )


def _evaluate_rules(
    considered: EligibilityFacts, registry: Registry, frame: Frame, unit: str, version: int
) -> Iterator[b.Finding]:
    """Check *unit* against each eligibility rule that the rulebook requires, and yield the results."""
    required = frame.rulebook.requirements if frame.rulebook is not None else Requirements()
    if required.registration:
        yield _apply_granted_exemption(
            considered, unit, _evaluate_registration_rule(considered, unit, version)
        )
    if required.pledge:
        yield _apply_granted_exemption(
            considered, unit, _evaluate_pledge_rule(considered, unit, version)
        )
    if required.ranking:
        yield _apply_granted_exemption(considered, unit, _evaluate_ranking_rule(considered, unit))
    if required.not_suspended:
        regulation = regulation_in_force(registry, frame)
        strict = regulation is None or regulation.suspended == "not-considered"
        yield _apply_granted_exemption(
            considered, unit, _evaluate_suspension_rule(considered, unit, strict=strict)
        )
    if required.minimum_total is not None:
        yield _apply_granted_exemption(
            considered, unit, _evaluate_minimum_score_rule(considered, unit, required.minimum_total)
        )
    if required.minimum_months is not None:
        findings = _evaluate_minimum_age_rule(
            registry, frame, unit, required.minimum_months, version
        )
        yield _apply_granted_exemption(considered, unit, findings)


def _apply_granted_exemption(
    considered: EligibilityFacts, unit: str, finding: b.Finding
) -> b.Finding:
    """
    Turn a failed eligibility check into a passed one if the unit was exempted from that rule.

    Any other *finding* is returned unchanged.
    """
    exception = considered.exceptions.get((unit, finding.rule))
    if finding.holds or exception is None:
        return finding
    return _build_passed_finding(
        finding.rule, f"được xét ngoại lệ: {_truncate_reason(exception.reason)}", exception.event
    )


def _evaluate_registration_rule(considered: EligibilityFacts, unit: str, version: int) -> b.Finding:
    registered = considered.registered.get(unit)
    if registered is None:
        return _build_failed_finding("registration", Phrase.NOT_REGISTERED)
    return _build_passed_finding(
        "registration", f"đăng ký ngày {_format_date(registered.dated(version))}", registered.event
    )


def _evaluate_pledge_rule(considered: EligibilityFacts, unit: str, version: int) -> b.Finding:
    signature, pledge = considered.signatures.get(unit), considered.pledge
    if pledge is not None and unit in pledge.declined:
        return _build_failed_finding("pledge", Phrase.DECLINED_PLEDGE, pledge.event)
    if signature is None:
        return _build_failed_finding("pledge", Phrase.PLEDGE_NOT_SIGNED)
    # Under judge version 1, one member that did not answer the pledge made all its signers ineligible.
    if version < SIGNER_ELIGIBLE_ALONE_SINCE and (pledge is None or unit not in pledge.signed):
        return _build_failed_finding("pledge", Phrase.PLEDGE_STILL_OPEN, signature.event)
    if signature.reason:
        return _build_passed_finding(
            "pledge", f"đã ký giao ước {signature.reason}", signature.event
        )
    return _build_passed_finding(
        "pledge", f"ký giao ước ngày {_format_date(signature.dated(version))}", signature.event
    )


def _evaluate_ranking_rule(considered: EligibilityFacts, unit: str) -> b.Finding:
    ranking = considered.ranking
    if ranking is None or unit not in ranking.ranks:
        return _build_failed_finding("ranking", NOT_RANKED, ranking.event if ranking else None)
    return _build_passed_finding("ranking", f"xếp hạng {ranking.ranks[unit]}", ranking.event)


def _evaluate_suspension_rule(
    considered: EligibilityFacts, unit: str, *, strict: bool
) -> b.Finding:
    suspended, lifted = considered.suspended.get(unit), considered.lifted.get(unit)
    if suspended is not None and strict:
        return _build_failed_finding(
            "not-suspended",
            Phrase.SUSPENDED_FOR(_truncate_reason(suspended.reason)),
            suspended.event,
        )
    if suspended is not None:
        fact = f"tạm dừng nhưng vẫn được xét theo quy chế: {_truncate_reason(suspended.reason)}"
        return _build_passed_finding("not-suspended", fact, suspended.event)
    if lifted is not None:
        return _build_passed_finding(
            "not-suspended", f"được xét lại: {_truncate_reason(lifted.reason)}", lifted.event
        )
    return _build_passed_finding("not-suspended", "không bị tạm dừng xét")


def _evaluate_minimum_score_rule(
    considered: EligibilityFacts, unit: str, minimum: Decimal
) -> b.Finding:
    ranking = considered.ranking
    if ranking is None or unit not in ranking.totals:
        return _build_failed_finding("minimum-total", NOT_RANKED)
    total = ranking.totals[unit]
    fact = Phrase.TOTAL_BELOW_MINIMUM(_format_decimal(total), _format_decimal(minimum))
    return b.Finding(rule="minimum-total", holds=total >= minimum, fact=fact, event=ranking.event)


def _evaluate_minimum_age_rule(
    registry: Registry, frame: Frame, unit: str, minimum: int, version: int
) -> b.Finding:
    # Before judge version 3, every year ended on 31 December, including school years.
    last = (
        cycle_date_range(registry, frame)[1]
        if version >= AGE_COUNTED_TO_CYCLE_END_SINCE
        else date(frame.year, 12, 31)
    )
    since = registry.units[unit].valid_from
    whole_months = (
        (last.year - since.year) * 12 + last.month + 1 - since.month - (1 if since.day > 1 else 0)
    )
    fact = Phrase.TOO_FEW_MONTHS(max(whole_months, 0), minimum)
    return b.Finding(rule="minimum-months", holds=whole_months >= minimum, fact=fact)


def _build_passed_finding(rule: Rule, fact: str, event: str | None = None) -> b.Finding:
    return b.Finding(rule=rule, holds=True, fact=fact, event=event)


def _build_failed_finding(rule: Rule, fact: str, event: str | None = None) -> b.Finding:
    return b.Finding(rule=rule, holds=False, fact=fact, event=event)


def _truncate_reason(reason: str) -> str:
    return reason if len(reason) <= _MAX_REASON_LENGTH else f"{reason[: _MAX_REASON_LENGTH - 1]}…"


def _format_date(day: date) -> str:
    return f"{day:%d/%m/%Y}"


def _format_decimal(points: Decimal) -> str:
    return format_points(points).replace(".", ",")
