"""
Preparation of batches: lists of ordinary events that a user signs with a single confirmation.

An event's id is derived from its content. Preparing the same batch again therefore finds what is already
recorded, so a repeat changes nothing and an interrupted batch continues where it stopped.
"""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from hashlib import sha256
from typing import Any, Final, NamedTuple

from services.portal.core.ledger.dry_run import DryRunResult, entry_to_name
from services.portal.core.signing.rehearsal import Rehearsal
from services.reporting.read_models.log.corrections import replacements_at_positions
from services.reporting.read_models.log.timeline import find_events_by_id_prefix
from thidua.contracts import Event, EventData, in_oldest, service_of
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding import Refused
from thidua.deciding.log_index import service_source
from thidua.signing.base64url import encode_base64url
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import Ledger

_ID_PREFIX: Final = "b."
_ID_DIGEST_LENGTH: Final = 22


class BatchFile(NamedTuple):
    """A file that belongs to *unit* and that the browser must upload before it sends the event that refers to it."""

    name: str
    content: bytes
    unit: str


@dataclass(frozen=True, slots=True)
class PlannedEvent:
    """
    An event that passed its dry run and is waiting to be signed.

    ``envelope`` holds the attributes that the browser signs. ``has_remote_effects`` is true if the event
    triggers further events in another service, year or registry; those may be recorded after its receipt
    arrives.
    """

    envelope: Mapping[str, Any]
    event: Event
    files: tuple[BatchFile, ...]
    has_remote_effects: bool


class _EarlierEvent(NamedTuple):
    """The most recent event in the log whose content equals that of a planned event; ``number`` counts all such events."""

    number: int
    position: int
    hash: str
    is_in_force: bool


class EventBatchPlan(Rehearsal):
    """
    The rehearsal of the ``events`` that a user of the desk signs together.

    ``unchanged`` counts the events that were left out because the log already has them.
    """

    def __init__(self, request: DeskRequest, at: datetime | None = None) -> None:
        super().__init__(request.ledger, request.source, at or request.now)
        self.events: list[PlannedEvent] = []
        self.unchanged = 0
        self._request = request
        self._earlier: dict[tuple[str, str], dict[str, _EarlierEvent]] = {}
        self._added: set[str] = set()

    def add(
        self,
        subject: str,
        data: EventData,
        *,
        attributes: Mapping[str, Any] | None = None,
        files: Sequence[BatchFile] = (),
        occasion: str = "",
    ) -> Refused | None:
        """
        Check an event with a dry run and add it to the batch. If it would be refused, return the reason and add nothing.

        *attributes* are further envelope attributes as JSON values. An event is skipped if an identical one
        is already in the log and still in force. To repeat one deliberately, pass a different label as
        *occasion*.
        """
        if self.ledger.folds[service_of(data.TYPE) or ""].version() < data.SINCE:
            data = in_oldest(data)
        content = {
            "type": data.TYPE,
            "subject": subject,
            **{name: value for name, value in (attributes or {}).items() if value is not None},
            "data": data.model_dump(mode="json", exclude_unset=True, exclude_none=True),
        }
        text = json.dumps([self._request.source, occasion, content], sort_keys=True)
        digest = encode_base64url(sha256(text.encode()).digest())
        if digest in self._added:
            return None
        stem = f"{_ID_PREFIX}{digest[:_ID_DIGEST_LENGTH]}"
        earlier = self._recorded_events(subject, data.TYPE).get(stem)
        envelope = {"id": f"{stem}.{earlier.number + 1 if earlier else 1}", **content}
        is_recorded = earlier is not None and earlier.is_in_force
        if earlier and is_recorded and earlier.position > self._request.ledger.position:
            # The read models are ahead of the ledger, and later events may depend on this one.
            self.run(envelope, earlier.hash)
        elif not is_recorded or isinstance(data, Withdrawal):
            # Nothing replaces a withdrawal, so only the judge knows whether its item is back.
            before = self.ledger
            result = self.run(envelope, digest)
            if not isinstance(result, Refused):
                envelope |= self._replaced_entry(before, result.event)
                self.events.append(
                    PlannedEvent(envelope, result.event, tuple(files), _has_remote_effects(result))
                )
                self._added.add(digest)
                return None
            if not is_recorded:
                return result
        self.unchanged += 1
        return None

    @property
    def accepted(self) -> list[Event]:
        """The planned events, as the judges saw them."""
        return [planned.event for planned in self.events]

    def _replaced_entry(self, before: Ledger, event: Event) -> dict[str, str]:
        """Return the attribute that names what *event* replaces. An event of this batch has no hash until it is signed."""
        replaced = entry_to_name(before, event)
        if replaced is None or any(one.hash == replaced for one in self.simulated):
            return {}
        return {"replaces": replaced}

    def _recorded_events(self, subject: str, wire_type: str) -> Mapping[str, _EarlierEvent]:
        """Return the events of one type that this user signed in earlier batches, keyed by event id without the trailing counter."""
        if (subject, wire_type) not in self._earlier:
            read, source = self._request.read, self._request.source
            rows = find_events_by_id_prefix(read, source, subject, wire_type, _ID_PREFIX)
            changes = (
                replacements_at_positions(read, [row.position for row in rows]) if rows else []
            )
            replaced = {change.original for change in changes}
            self._earlier[subject, wire_type] = {
                stem: _EarlierEvent(
                    int(number), row.position, row.hash, row.position not in replaced
                )
                for row in rows
                for stem, _, number in [row.id.rpartition(".")]
                if number.isdecimal()
            }
        return self._earlier[subject, wire_type]


def _has_remote_effects(result: DryRunResult) -> bool:
    event = result.event
    local = (service_source(service_of(event.type) or ""), event.subject)
    return any((derived.source, derived.subject) != local for derived in result.follows)
