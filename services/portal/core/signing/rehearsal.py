"""A rehearsal: one signer's events, run in order through the real judges on a copy of their state."""

import json
from collections.abc import Mapping
from datetime import datetime
from typing import Any, Final

from services.portal.core.ledger.dry_run import DryRunResult, run_event
from thidua.clock import format_instant
from thidua.contracts import Event, service_of
from thidua.contracts.envelope import EnvelopeError, FormError, as_event, read_envelope
from thidua.deciding import Refused
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape
from thidua.signing import MAX_TOKEN_BYTES
lazy from services.portal.core.ledger.ledger import Ledger

MAX_PAYLOAD_BYTES: Final = MAX_TOKEN_BYTES * 3 // 4 - 1000
"""The size of a payload that still fits in a token after encoding and signing."""


class Rehearsal:
    """
    The events that *source* would send, each decided on top of those before it. Nothing is written.

    ``ledger`` is the state after the accepted events, and ``derived`` lists the events that the services would
    generate in response. The next event arrives ``at`` that time.
    """

    def __init__(self, ledger: Ledger, source: str, at: datetime) -> None:
        self.ledger = ledger
        self.source = source
        self.at = at
        self.derived: list[Event] = []
        self.simulated: list[Event] = []
        """The accepted and the derived events, in order."""

    def run(self, envelope: Mapping[str, Any], event_hash: str) -> DryRunResult | Refused:
        """Decide the event with these attributes. If it would be refused, return the reason and keep the state."""
        event = self.read(envelope, event_hash)
        return event if isinstance(event, Refused) else self.run_event(event)

    def read(self, envelope: Mapping[str, Any], event_hash: str) -> Event | Refused:
        """Return the event with these attributes as its service would get it, or the fault in its form."""
        complete = {
            "specversion": "1.0",
            "source": self.source,
            "time": format_instant(self.at),
            "datacontenttype": "application/json",
            "aud": self.ledger.log_name,
            "seq": 1,
            "prev": event_hash,
            **envelope,
        }
        payload = json.dumps(complete, ensure_ascii=False, separators=(",", ":")).encode()
        if len(payload) > MAX_PAYLOAD_BYTES:
            sizes = {
                "given": Shape.BYTES(len(payload)),
                "expected": Shape.BYTES_OR_FEWER(MAX_PAYLOAD_BYTES),
            }
            return Refused(Code.TOO_LARGE, sizes)
        try:
            event = as_event(
                read_envelope(payload),
                event_hash=event_hash,
                kid=self.ledger.signing_kid,
                rx=self.at,
            )
        except EnvelopeError as error:
            facts = {"path": error.path, "given": error.given, "expected": error.expected}
            return Refused(Code.ENVELOPE_INVALID, facts)
        except FormError as error:
            return Refused(Code(error.code), error.facts)
        if event.since > self.ledger.folds[service_of(event.type) or ""].version():
            return Refused(Code.TYPE_UNKNOWN, {"path": "/type", "given": event.type})
        return event

    def run_event(self, event: Event) -> DryRunResult | Refused:
        """Decide an event that :meth:`read` has returned."""
        result = run_event(self.ledger, event)
        if result.refused is not None:
            return result.refused
        self.ledger = result.ledger
        self.derived += result.follows
        self.simulated += event, *result.follows
        return result
