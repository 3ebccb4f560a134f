"""
The checks that every review makes: of a form, a batch, a year's tabs, a step of the conference or a program's events.

A check is a function of :class:`Rehearsed` that yields findings. Its feature lists it in ``Feature.checks``.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from services.portal.core.signing.findings import Finding, Findings
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import Ledger, LiveLedger
lazy from thidua.contracts import Event, EventData


@dataclass(frozen=True, slots=True)
class Rehearsed:
    """One signer's ``events`` that the judges would record. They lead from ``request.ledger`` to ``after``."""

    request: DeskRequest
    live: LiveLedger
    after: Ledger
    events: Sequence[Event]

    def all_of[E: EventData](self, *kinds: type[E]) -> Iterator[tuple[Event, E]]:
        """Yield each event of these types, with its data."""
        for event in self.events:
            if isinstance(event.data, kinds):
                yield event, event.data

    def new[E: EventData](self, *kinds: type[E]) -> Iterator[tuple[Event, E]]:
        """Yield each event of these types that is no correction, with its data."""
        return (pair for pair in self.all_of(*kinds) if pair[0].correction is None)


def review_findings(rehearsed: Rehearsed, own: Iterable[Finding] = ()) -> Findings:
    """Run every feature's checks. *own* are the findings that only the calling page can make."""
    shared = (finding for check in rehearsed.live.checks for finding in check(rehearsed))
    return Findings.of((*shared, *own))
