"""
What is known of who may be considered for a title (*xét danh hiệu*).

Folded from the events of all services under one cycle; :mod:`services.ballots.domain.determination` draws the conclusion.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal
from typing import Final, get_args

from thidua.clock import local_day
from thidua.contracts import Event, EventData
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.rulebook import Rule
from thidua.deciding.frozen import replace
from thidua.refusals.fact_steps import Fact

BELIEVED: Final[frozenset[type[EventData]]] = frozenset(
    {
        u.ParticipationRegistered,
        u.ExceptionGranted,
        u.UnitSuspended,
        u.SuspensionLifted,
        u.RankingConsolidatedV2,
        u.RulebookAdoptedV2,
        p.PledgeSigned,
        p.PledgeContinued,
        p.PledgeConcluded,
    }
)
"""The other services' events that eligibility rests on."""
OFFICES: Final = get_args(b.Office)
"""What is elected; everything else that is voted on is a title."""
NOT_RANKED: Final = Fact.NOT_RANKED
"""The fact of a unit that no ranking names."""


@dataclass(frozen=True)
class Ground:
    """An event a finding rests on: its hash, its local day, and the reason it gave."""

    event: str
    day: date
    reason: str = ""


@dataclass(frozen=True)
class Ranking:
    """The ranking in force: its units from high to low with rank and total."""

    version: int
    event: str
    day: date
    order: tuple[str, ...]
    ranks: Mapping[str, int]
    totals: Mapping[str, Decimal]


@dataclass(frozen=True)
class Pledge:
    """The concluded pledge: its event and who signed it or would not."""

    event: str
    signed: frozenset[str]
    declined: frozenset[str]


@dataclass(frozen=True)
class Considered:
    """
    All that eligibility is computed from, and the last determination recorded, of all titles together.

    ``moved`` is the hash of the latest event that may change the answer, the last determination
    included, so every new version follows from an event that no earlier one followed from.
    """

    registered: Mapping[str, Ground] = field(default_factory=dict)
    exceptions: Mapping[tuple[str, Rule], Ground] = field(default_factory=dict)
    suspended: Mapping[str, Ground] = field(default_factory=dict)
    lifted: Mapping[str, Ground] = field(default_factory=dict)
    signatures: Mapping[str, Ground] = field(default_factory=dict)
    pledge: Pledge | None = None
    ranking: Ranking | None = None
    determined: b.EligibilityDeterminedV2 | None = None
    moved: str = ""
    settled_on: list[object] = field(default_factory=list, init=False, repr=False, compare=False)
    """Registry, frame and judge version under which the last determination was found to stand. A copy starts without."""

    def row(self, unit: str, title: str) -> b.Eligibility | None:
        """What was last determined of *unit* for *title*; ``None`` when nothing was."""
        rows = self.determined.rows if self.determined is not None else ()
        return next((row for row in rows if (row.unit, row.title) == (unit, title)), None)

    def eligible(self, unit: str, title: str) -> bool:
        """Whether *unit* may be considered for *title*, as last determined."""
        row = self.row(unit, title)
        return row is not None and row.eligible

    def obstacle(self, unit: str, title: str) -> tuple[str, str] | None:
        """The first rule that keeps *unit* from *title*, with its fact; ``None`` when none does."""
        row = self.row(unit, title)
        if row is None:
            return "ranking", NOT_RANKED
        if row.eligible:
            return None
        broken = next(finding for finding in row.findings if not finding.holds)
        return broken.rule, broken.fact


def evolve_considered(considered: Considered, event: Event) -> Considered:
    """*considered* after *event*; events that eligibility does not rest on leave it as it is."""
    ground = Ground(event.hash, local_day(event.rx))
    changed = _changed(considered, event.data, ground)
    return considered if changed is None else replace(changed, moved=event.hash)


def _changed(  # noqa: PLR0911 - one return per event
    considered: Considered, data: object, ground: Ground
) -> Considered | None:
    match data:
        case u.ParticipationRegistered(unit=unit):
            return replace(considered, registered={**considered.registered, unit: ground})
        case u.ExceptionGranted(unit=unit, rule=rule, reason=reason):
            granted = {**considered.exceptions, (unit, rule): replace(ground, reason=reason)}
            return replace(considered, exceptions=granted)
        case u.UnitSuspended(unit=unit, reason=reason):
            suspended = {**considered.suspended, unit: replace(ground, reason=reason)}
            return replace(considered, suspended=suspended)
        case u.SuspensionLifted(unit=unit, reason=reason):
            suspended = {code: of for code, of in considered.suspended.items() if code != unit}
            lifted = {**considered.lifted, unit: replace(ground, reason=reason)}
            return replace(considered, suspended=suspended, lifted=lifted)
        case p.PledgeSigned(unit=unit):
            return replace(considered, signatures={**considered.signatures, unit: ground})
        case p.PledgeContinued(first=first, until=until, signed=signed):
            known = dict.fromkeys(signed, replace(ground, reason=f"{first}–{until}"))
            return replace(considered, signatures={**considered.signatures, **known})
        case p.PledgeConcluded(signed=signed, declined=declined):
            pledge = Pledge(ground.event, frozenset(signed), frozenset(declined))
            return replace(considered, pledge=pledge)
        case u.RankingConsolidatedV2():
            return replace(considered, ranking=_ranking(data, ground))
        case u.RulebookAdoptedV2():
            return considered
        case b.EligibilityDeterminedV2(version=version, rows=rows):
            last = considered.determined
            if last is not None and last.version == version:
                data = data.model_copy(update={"rows": (*last.rows, *rows)})
            return replace(considered, determined=data)
        case _:
            return None


def _ranking(data: u.RankingConsolidatedV2, ground: Ground) -> Ranking:
    return Ranking(
        version=data.version,
        event=ground.event,
        day=ground.day,
        order=tuple(row.unit for row in data.rows),
        ranks={row.unit: row.rank for row in data.rows},
        totals={row.unit: row.total for row in data.rows},
    )
