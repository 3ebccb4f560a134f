"""Log entries parsed into typed values, once, for use by all projections."""

from collections.abc import Container, Iterator, Mapping, Sequence
from datetime import date, datetime
from functools import cache
from typing import Annotated, Any, Final, Literal, NamedTuple, cast

from pydantic import BaseModel, ConfigDict, StringConstraints, ValidationError, create_model
lazy from pydantic_core import SchemaValidator

from thidua.clock import format_instant, local_day, parse_instant, start_of_local_day
from thidua.contracts import CONTRACTS, Event, EventData, upcast
from thidua.contracts.envelope import Envelope, read_accepted_envelope, type_of
from thidua.errors import RejectError
from thidua.log import Entry, read_entry
from thidua.signing.jws import read_accepted_jws
lazy from thidua.deciding.log_index import Opened

Outcome = Literal["recorded", "refused", "said"]

_PARSE_CHUNK_SIZE: Final = 50
"""The number of entries parsed before any is projected. Doing one kind of work at a time keeps the CPU caches warm."""
_ARRIVAL_TIME_SLICE: Final = slice(13, 37)
"""The byte range of the arrival timestamp in every raw entry, directly after ``{"v":1,"rx":"``."""
_TIMESTAMP_PATTERN: Final = r"^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}\.[0-9]{3}Z$"
"""The log's timestamp format. The judge has already checked that the timestamp is a real date and time."""


class ProjectedEntry(NamedTuple):
    """
    A log entry with its event's metadata and parsed data.

    The fields ``rx`` (the arrival time) and ``time`` are strings as they appear in the log. For an event that
    failed schema validation, the log stores only a summary. Then ``source`` and ``time`` are empty and
    ``data`` is ``None``.
    """

    position: int
    rx: str
    by: str
    outcome: Outcome
    hash: str
    kid: str
    seq: int
    id: str
    source: str
    type: str
    subject: str
    time: str
    data: EventData | None
    code: str | None = None
    facts: dict[str, Any] | None = None
    correction: str | None = None
    onbehalfof: str | None = None
    document: str | None = None
    stated: date | None = None

    @property
    def service(self) -> str:
        """The name of the service that accepted or refused the event."""
        return self.by.partition("/")[0]

    @property
    def rules_version(self) -> int:
        """The version of the decision rules under which the event was accepted or refused."""
        return int(self.by.partition("/")[2])

    @property
    def unit(self) -> str | None:
        """
        The code of the unit whose event this is: the unit on whose behalf it was entered, or else the signer.

        It is ``None`` for an event of an authority or a service.
        """
        return self.onbehalfof or (self.source[7:] if self.source.startswith("/units/") else None)

    @property
    def cluster(self) -> str:
        """The code of the cluster that the event concerns. Available only for events about a cycle (a cluster's year)."""
        return self.subject.split("/")[1]

    @property
    def authority(self) -> str:
        """The code of the authority that the event concerns, taken from the event's ``subject`` field."""
        return self.subject.partition("/")[0]

    @property
    def year(self) -> int:
        """The year that the event concerns. Available only for events about a cycle (a cluster's year)."""
        return int(self.subject.rpartition("/")[2])

    @property
    def effective_date(self) -> date:
        """The document date of an event that was entered from paper, or else the local date on which the log received the event."""
        return self.stated or local_day(parse_instant(self.rx))

    @property
    def keeps_date(self) -> bool:
        """Whether this is a correction that states no date, so that its item keeps the date that it has."""
        return self.correction is not None and self.stated is None

    def dated(self, column: str) -> dict[str, str]:
        """Return the *column* with the time at which the event takes effect, or nothing if its item keeps its date."""
        return {} if self.keeps_date else {column: self.effective_time}

    @property
    def effective_time(self) -> str:
        """The time at which the event takes effect: the start of its document date if entered from paper, or else its arrival time."""
        return self.rx if self.stated is None else format_instant(start_of_local_day(self.stated))


def format_log_time(moment: date | datetime | None) -> str | None:
    """Format a datetime in the log's timestamp format, or a date in ISO format."""
    if isinstance(moment, datetime):
        return format_instant(moment)
    return None if moment is None else moment.isoformat()


class UnprojectableError(RejectError):
    """An error raised when a log entry cannot be applied to the read models."""

    def __init__(self, position: int, cause: Exception) -> None:
        self.position = position
        self.reason = f"{type(cause).__name__}: {cause}".splitlines()[0][:300]
        super().__init__(f"position {position} cannot be projected: {self.reason}")


def read_batch(
    entries: Sequence[tuple[int, bytes]], left_out: Container[int]
) -> Iterator[ProjectedEntry]:
    """
    Parse and yield log entries, skipping those whose positions are listed in the argument *left_out*.

    Raise :class:`UnprojectableError` for a malformed entry.
    """
    for first in range(0, len(entries), _PARSE_CHUNK_SIZE):
        parsed = []
        for position, raw in entries[first : first + _PARSE_CHUNK_SIZE]:
            if position not in left_out:
                try:
                    parsed.append(to_projected_entry(read_entry(position, raw)))
                except Exception as error:
                    raise UnprojectableError(position, error) from error
        yield from parsed


def to_projected_entry(entry: Entry, opened: Opened | None = None) -> ProjectedEntry:
    """
    Convert a log entry to the parsed form that the read models' event handlers use.

    A caller that has already parsed the event can pass it as the argument *opened*. The event is not verified
    again. The door checked its signature and text, and auditors recheck them.
    """
    position, _, by, raw, jws, refused, summary = entry
    rx = raw[_ARRIVAL_TIME_SLICE].decode()
    if summary is not None:
        return _entry_from_refusal_summary(entry, summary, rx)
    fields: _EventFields | Envelope
    if opened is None:
        kid, event_hash, payload = read_accepted_jws(jws or b"")
        fields, time = _parse_payload(payload)
        data = upcast(fields.data)
    else:
        event, fields = opened
        kid, event_hash, time, data = event.kid, event.hash, format_instant(event.time), event.data
    # Positional arguments take half as long as keywords. Tests check that each value lands in the right
    # field.
    return ProjectedEntry(
        position,
        rx,
        by,
        "recorded" if refused is None else "refused",
        event_hash,
        kid,
        fields.seq,
        fields.id,
        fields.source,
        fields.type,
        fields.subject,
        time,
        data,
        None if refused is None else refused["code"],
        None if refused is None else refused["facts"],
        fields.correction,
        fields.onbehalfof,
        fields.document,
        fields.stated,
    )


def planned_entry(event: Event, position: int, by: str) -> ProjectedEntry:
    """Return the entry that the event of a dry run would have if the judge *by* recorded it at *position*."""
    return ProjectedEntry(
        position=position,
        rx=format_instant(event.rx),
        by=by,
        outcome="recorded",
        hash=event.hash,
        kid=event.kid,
        seq=0,
        id=event.id,
        source=event.source,
        type=event.type,
        subject=event.subject,
        time=format_instant(event.time),
        data=event.data,
        correction=event.correction,
        onbehalfof=event.onbehalfof,
        document=event.document,
        stated=event.stated,
    )


def _entry_from_refusal_summary(
    entry: Entry, summary: Mapping[str, Any], rx: str
) -> ProjectedEntry:
    refused = entry.refused or {}
    return ProjectedEntry(
        position=entry.position,
        rx=rx,
        by=entry.by,
        outcome="said",
        hash=summary["hash"],
        kid=summary["kid"],
        seq=summary["seq"],
        id=summary["id"],
        source="",
        type=summary["type"],
        subject=summary["subject"],
        time="",
        data=None,
        code=refused["code"],
        facts=refused["facts"],
    )


class _EventFields(BaseModel):
    """The event fields that projections use. The rest of the envelope is ignored."""

    model_config = ConfigDict(extra="ignore", strict=True)
    id: str
    source: str
    type: str
    subject: str
    time: Annotated[str, StringConstraints(pattern=_TIMESTAMP_PATTERN)]
    seq: int
    correction: str | None = None
    onbehalfof: str | None = None
    document: str | None = None
    stated: date | None = None
    data: Any


@cache
def _event_validator(name: str) -> SchemaValidator:
    """Return the validator for a known event type, building it on first use."""
    data = CONTRACTS[name].data
    fields: dict[str, Any] = {"type": (Literal[name], ...), "data": (data, ...)}
    model = create_model(f"{data.__name__}Fields", __base__=_EventFields, **fields)
    return cast("SchemaValidator", model.__pydantic_validator__)


def _parse_payload(payload: bytes) -> tuple[_EventFields | Envelope, str]:
    """Parse *payload*, and return the event and its time in the log's timestamp format."""
    if (name := type_of(payload)) in CONTRACTS:
        try:
            fields: _EventFields = _event_validator(name).validate_json(payload)
        except ValidationError:
            pass
        else:
            return fields, fields.time
    envelope = read_accepted_envelope(payload)
    return envelope, format_instant(envelope.time)
