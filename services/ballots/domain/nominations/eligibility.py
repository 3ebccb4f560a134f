"""
The facts that determine a unit's eligibility for a title (*xét danh hiệu*).

They are collected from all services' events in one cycle. :mod:`services.ballots.domain.nominations.eligibility_rules`
evaluates them.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal
from typing import Final, get_args

from thidua.contracts import Event, EventData
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.remedies import withdrawn_event_data
from thidua.contracts.rulebook import Rule
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding.frozen import omit, replace
from thidua.deciding.rule_versions import FINDINGS_QUOTE_CORRECTED_DATE_SINCE
from thidua.refusals.fact_steps import Phrase

ELIGIBILITY_EVENT_TYPES: Final[frozenset[type[EventData]]] = frozenset(
    {
        u.ParticipationRegistered,
        u.ExceptionGranted,
        u.UnitSuspended,
        u.SuspensionLifted,
        u.RankingConsolidatedV3,
        u.RulebookAdoptedV5,
        p.PledgeSigned,
        p.PledgeContinued,
        p.PledgeDiscontinued,
        p.PledgeConcluded,
        p.PledgeDraftedV3,
        *(kind for kind in Withdrawal.__subclasses__() if kind.SCOPE == "cycle"),
    }
)
"""The event types of other services on which eligibility depends."""
OFFICES: Final = get_args(b.Office)
"""The elected offices; every other ballot is about a title."""
NOT_RANKED: Final = Phrase.NOT_RANKED
"""The finding reported for a unit that is missing from the ranking."""


@dataclass(frozen=True)
class EligibilityEvidence:
    """The event that supports an eligibility finding: its hash, local date, stated reason and corrected date."""

    event: str
    day: date
    reason: str = ""
    restated: date | None = None

    def dated(self, version: int) -> date:
        """Return the date that a finding quotes. Before judge version 5, a corrected date was ignored."""
        return (
            self.restated
            if self.restated and version >= FINDINGS_QUOTE_CORRECTED_DATE_SINCE
            else self.day
        )

    def corrected_by(self, new: EligibilityEvidence, *, is_restated: bool) -> EligibilityEvidence:
        return replace(new, day=self.day, restated=new.day if is_restated else self.restated)


@dataclass(frozen=True)
class Ranking:
    """The current ranking, with units ordered from best to worst and each unit's rank and total score."""

    version: int
    event: str
    day: date
    order: tuple[str, ...]
    ranks: Mapping[str, int]
    totals: Mapping[str, Decimal]


@dataclass(frozen=True)
class Pledge:
    """The concluded pledge: its event hash and the units that signed or declined."""

    event: str
    signed: frozenset[str]
    declined: frozenset[str]


@dataclass(frozen=True)
class EligibilityFacts:
    """
    The facts from which the units' eligibility for titles is computed, and the last recorded result.

    ``last_change_hash`` identifies the latest event that could change the result. Recording a result also
    updates it, so that each new result has a different causing event. ``reopened`` is true while the
    authority has reopened scoring, which means that the ranking is about to be replaced.
    ``ended_suspensions`` holds the lifted suspensions, which apply again if the lifting is withdrawn.
    """

    registered: Mapping[str, EligibilityEvidence] = field(default_factory=dict)
    exceptions: Mapping[tuple[str, Rule], EligibilityEvidence] = field(default_factory=dict)
    suspended: Mapping[str, EligibilityEvidence] = field(default_factory=dict)
    lifted: Mapping[str, EligibilityEvidence] = field(default_factory=dict)
    signatures: Mapping[str, EligibilityEvidence] = field(default_factory=dict)
    pledge: Pledge | None = None
    ranking: Ranking | None = None
    determined: b.EligibilityDeterminedV2 | None = None
    last_change_hash: str = ""
    reopened: bool = False
    ended_suspensions: Mapping[str, EligibilityEvidence] = field(default_factory=dict)
    verified_inputs: list[object] = field(
        default_factory=list, init=False, repr=False, compare=False
    )
    """The registry, frame and judge version for which the last result was verified as current; empty in a copy."""

    @property
    def ranking_version(self) -> int | None:
        """The version of the latest ranking, if there is one."""
        return None if self.ranking is None else self.ranking.version

    def latest_eligibility(self, unit: str, title: str) -> b.Eligibility | None:
        """Return the last recorded eligibility of *unit* for *title*, or ``None`` if there is none."""
        rows = self.determined.rows if self.determined is not None else ()
        return next((row for row in rows if (row.unit, row.title) == (unit, title)), None)

    def is_eligible(self, unit: str, title: str) -> bool:
        """Return whether *unit* was last determined to be eligible for *title*."""
        row = self.latest_eligibility(unit, title)
        return row is not None and row.eligible

    def first_failed_rule(self, unit: str, title: str) -> tuple[str, str] | None:
        """
        Return the first eligibility rule that *unit* fails for *title*, together with the reason.

        Return ``None`` if the unit is eligible.
        """
        row = self.latest_eligibility(unit, title)
        if row is None:
            return "ranking", NOT_RANKED
        if row.eligible:
            return None
        failed = next(finding for finding in row.findings if not finding.holds)
        return failed.rule, failed.fact


def apply_event_to_eligibility(considered: EligibilityFacts, event: Event) -> EligibilityFacts:
    """Return the eligibility facts updated with *event*; unrelated events change nothing."""
    evidence = EligibilityEvidence(event.hash, event.day)
    if isinstance(event.data, Withdrawal):
        changed = _apply_withdrawal(considered, withdrawn_event_data(event.data), evidence)
    elif event.correction is not None:
        changed = _apply_correction(
            considered, event.data, evidence, is_restated=event.stated is not None
        )
    else:
        changed = _apply_event(considered, event.data, evidence)
    return considered if changed is None else replace(changed, last_change_hash=event.hash)


def _apply_event(  # noqa: PLR0911 - one return per event
    considered: EligibilityFacts, data: object, evidence: EligibilityEvidence
) -> EligibilityFacts | None:
    match data:
        case u.ParticipationRegistered(unit=unit):
            return replace(considered, registered={**considered.registered, unit: evidence})
        case u.ExceptionGranted(unit=unit, rule=rule, reason=reason):
            granted = {**considered.exceptions, (unit, rule): replace(evidence, reason=reason)}
            return replace(considered, exceptions=granted)
        case u.UnitSuspended(unit=unit, reason=reason):
            suspended = {**considered.suspended, unit: replace(evidence, reason=reason)}
            return replace(considered, suspended=suspended)
        case u.SuspensionLifted(unit=unit, reason=reason):
            remaining = omit(considered.suspended, unit)
            ended = {**considered.ended_suspensions, unit: considered.suspended.get(unit, evidence)}
            lifted = {**considered.lifted, unit: replace(evidence, reason=reason)}
            return replace(considered, suspended=remaining, lifted=lifted, ended_suspensions=ended)
        case p.PledgeSigned(unit=unit):
            return replace(considered, signatures={**considered.signatures, unit: evidence})
        case p.PledgeContinued(first=first, until=until, signed=signed):
            continued = dict.fromkeys(signed, replace(evidence, reason=f"{first}–{until}"))
            return replace(considered, signatures={**considered.signatures, **continued})
        case p.PledgeConcluded(signed=signed, declined=declined):
            pledge = Pledge(evidence.event, frozenset(signed), frozenset(declined))
            return replace(considered, pledge=pledge)
        case p.PledgeDraftedV3() | p.PledgeDiscontinued() if (
            considered.signatures or considered.pledge
        ):
            return replace(considered, signatures={}, pledge=None)
        case u.RankingConsolidatedV3():
            return replace(considered, ranking=_build_ranking(data, evidence), reopened=False)
        case u.RulebookAdoptedV5():
            return considered
        case b.EligibilityDeterminedV2(version=version, rows=rows):
            last = considered.determined
            if last is not None and last.version == version:
                data = data.model_copy(update={"rows": (*last.rows, *rows)})
            return replace(considered, determined=data)
        case _:
            return None


def _apply_correction(
    considered: EligibilityFacts,
    data: EventData,
    evidence: EligibilityEvidence,
    *,
    is_restated: bool,
) -> EligibilityFacts | None:
    """
    Apply a corrected event to the eligibility facts.

    The corrected event keeps the date of the original, unless it states another. A correction neither starts nor ends a unit's
    suspension.
    """
    match data:
        case u.ParticipationRegistered(unit=unit) if unit in considered.registered:
            evidence = considered.registered[unit].corrected_by(evidence, is_restated=is_restated)
        case p.PledgeSigned(unit=unit) if unit in considered.signatures:
            evidence = considered.signatures[unit].corrected_by(evidence, is_restated=is_restated)
        case u.UnitSuspended(unit=unit, reason=reason) if unit not in considered.suspended:
            ended = {**considered.ended_suspensions, unit: replace(evidence, reason=reason)}
            return replace(considered, ended_suspensions=ended)
        case u.UnitSuspended(unit=unit) if not is_restated:
            evidence = replace(evidence, day=considered.suspended[unit].day)
        case u.SuspensionLifted(unit=unit, reason=reason):
            lifted = {**considered.lifted, unit: replace(evidence, reason=reason)}
            return replace(considered, lifted=lifted)
        case _:
            pass
    return _apply_event(considered, data, evidence)


def _apply_withdrawal(
    considered: EligibilityFacts, item: EventData | None, evidence: EligibilityEvidence
) -> EligibilityFacts | None:
    match item:
        case u.ParticipationRegistered(unit=unit):
            return replace(considered, registered=omit(considered.registered, unit))
        case u.ExceptionGranted(unit=unit, rule=rule):
            return replace(considered, exceptions=omit(considered.exceptions, (unit, rule)))
        case u.UnitSuspended(unit=unit):
            return replace(considered, suspended=omit(considered.suspended, unit))
        case u.SuspensionLifted(unit=unit):
            suspension = considered.ended_suspensions.get(unit, evidence)
            suspended = {**considered.suspended, unit: suspension}
            return replace(considered, suspended=suspended, lifted=omit(considered.lifted, unit))
        case u.ScoringClosed():
            return replace(considered, reopened=True)
        case u.CycleClosed():
            # Eligibility is determined again once the year is reopened, which needs a new causing event.
            return considered
        case p.PledgeSigned(unit=unit):
            return replace(considered, signatures=omit(considered.signatures, unit))
        case p.PledgeDeclined(unit=unit) if considered.pledge is not None:
            declined = considered.pledge.declined - {unit}
            return replace(considered, pledge=replace(considered.pledge, declined=declined))
        case _:
            return None


def _build_ranking(data: u.RankingConsolidatedV3, evidence: EligibilityEvidence) -> Ranking:
    return Ranking(
        version=data.version,
        event=evidence.event,
        day=evidence.day,
        order=tuple(row.unit for row in data.rows),
        ranks={row.unit: row.rank for row in data.rows},
        totals={row.unit: row.total for row in data.rows},
    )
