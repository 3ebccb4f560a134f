"""The door's lines in its process's log about the events that it admits and turns away."""

import logging
from collections.abc import Iterable

from services.door.admission import (
    AuthenticatedEvent,
    NotAdmittedError,
    UnverifiedError,
    parse_envelope,
    parse_token,
)
from thidua_server.service.event_lines import EventLines


class AdmissionLines:
    """Strangers have their own allowance of lines, so that their flood cannot hide a publisher's refusal."""

    def __init__(self) -> None:
        self._admitted = EventLines("event_admitted", logging.DEBUG)
        self._refused = EventLines("event_not_admitted", logging.INFO)
        self._strangers = EventLines("event_not_authenticated", logging.INFO)

    def admitted(self, events: Iterable[AuthenticatedEvent]) -> None:
        if self._admitted.is_wanted:
            for event in events:
                self._admitted.write(event.type, hash=event.hash, id=event.id)

    def rejected(self, token: bytes, error: NotAdmittedError) -> None:
        """Write a rejection. Only an event whose signature was verified is named by its own ID."""
        is_stranger = isinstance(error, UnverifiedError)
        lines = self._refused
        if is_stranger:
            lines = self._strangers
        if not lines.is_wanted:
            return
        try:
            envelope = parse_envelope(parse_token(token))
        except NotAdmittedError:
            # Its hash could be that of a secret vote.
            lines.write("", code=error.code)
            return
        fields = {"hash": error.event, "code": error.code}
        if not is_stranger:
            fields["id"] = envelope.id
        lines.write(envelope.type, **fields)
