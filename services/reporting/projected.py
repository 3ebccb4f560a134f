"""An entry of the log as read models see it: read once, typed, for all of them."""

from __future__ import annotations

from datetime import date, datetime
from functools import cache
from typing import TYPE_CHECKING, Annotated, Any, Final, Literal, NamedTuple, cast

from pydantic import BaseModel, ConfigDict, StringConstraints, ValidationError, create_model

from thidua.clock import format_instant, local_day, parse_instant
from thidua.contracts import CONTRACTS, upcast
from thidua.contracts.envelope import Envelope, believe_envelope, type_of
from thidua.errors import RejectError
from thidua.log import read_entry
from thidua.signing.jws import believe_jws

if TYPE_CHECKING:
    from collections.abc import Container, Iterator, Mapping, Sequence

    from pydantic_core import SchemaValidator

    from thidua.contracts import EventData
    from thidua.deciding.log_index import Opened
    from thidua.log import Entry

Outcome = Literal["recorded", "refused", "said"]

_AT_ONCE: Final = 50
"""Entries that are read before any of them is projected: one kind of work at a time stays in the processor's caches."""
_RX: Final = slice(13, 37)
"""Where the arrival stands in every entry: after ``{"v":1,"rx":"``."""
_INSTANT: Final = r"^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}\.[0-9]{3}Z$"
"""How the log writes times; that there is such a moment was seen to when the event was judged."""


class ProjectedEntry(NamedTuple):
    """
    An entry with its event's envelope and typed data.

    ``rx`` and ``time`` are the texts of the log. Of an event that was refused for its form only what
    the log says of it is known: ``source`` and ``time`` are empty and ``data`` is ``None``.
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

    @property
    def service(self) -> str:
        """The deciding service that wrote the entry."""
        return self.by.partition("/")[0]

    @property
    def judge(self) -> int:
        """The judge version that decided the entry."""
        return int(self.by.partition("/")[2])

    @property
    def unit(self) -> str | None:
        """Code of the publishing unit, ``None`` when an authority or a service speaks."""
        return self.source[7:] if self.source.startswith("/units/") else None

    @property
    def cluster(self) -> str:
        """Code of the cluster of a cycle's event."""
        return self.subject.split("/")[1]

    @property
    def authority(self) -> str:
        """Code of the authority."""
        return self.subject.partition("/")[0]

    @property
    def year(self) -> int:
        """Year of a cycle's event."""
        return int(self.subject.rpartition("/")[2])

    @property
    def day(self) -> date:
        """The local day of arrival."""
        return local_day(parse_instant(self.rx))


def as_text(moment: date | datetime | None) -> str | None:
    """A moment as it stands in the log, or a day in ISO form."""
    if isinstance(moment, datetime):
        return format_instant(moment)
    return None if moment is None else moment.isoformat()


class UnprojectableError(RejectError):
    """An entry from which the read models can make nothing, because of *fault*."""

    def __init__(self, position: int, fault: Exception) -> None:
        self.position = position
        self.reason = f"{type(fault).__name__}: {fault}".splitlines()[0][:300]
        super().__init__(f"position {position} cannot be projected: {self.reason}")


def read_batch(
    entries: Sequence[tuple[int, bytes]], left_out: Container[int]
) -> Iterator[ProjectedEntry]:
    """*entries* but those *left_out*, typed. Raises :class:`UnprojectableError` for a malformed one."""
    for first in range(0, len(entries), _AT_ONCE):
        read = []
        for position, raw in entries[first : first + _AT_ONCE]:
            if position not in left_out:
                try:
                    read.append(projected(read_entry(position, raw)))
                except Exception as error:
                    raise UnprojectableError(position, error) from error
        yield from read


def projected(entry: Entry, opened: Opened | None = None) -> ProjectedEntry:
    """
    *entry* with its typed event, which is read here unless it was *opened* before.

    It was judged, and is believed: the door checked signature and texts, and auditors check them again.
    """
    position, _, by, raw, jws, refused, said = entry
    rx = raw[_RX].decode()
    if said is not None:
        return _said(entry, said, rx)
    told: _Told | Envelope
    if opened is None:
        kid, event_hash, payload = believe_jws(jws or b"")
        told, time = _read(payload)
        data = upcast(told.data)
    else:
        event, told = opened
        kid, event_hash, time, data = event.kid, event.hash, format_instant(event.time), event.data
    # By place, which takes half as long; tests hold every member to its name.
    return ProjectedEntry(
        position,
        rx,
        by,
        "recorded" if refused is None else "refused",
        event_hash,
        kid,
        told.seq,
        told.id,
        told.source,
        told.type,
        told.subject,
        time,
        data,
        None if refused is None else refused["code"],
        None if refused is None else refused["facts"],
    )


def _said(entry: Entry, said: Mapping[str, Any], rx: str) -> ProjectedEntry:
    refused = entry.refused or {}
    return ProjectedEntry(
        position=entry.position,
        rx=rx,
        by=entry.by,
        outcome="said",
        hash=said["hash"],
        kid=said["kid"],
        seq=said["seq"],
        id=said["id"],
        source="",
        type=said["type"],
        subject=said["subject"],
        time="",
        data=None,
        code=refused["code"],
        facts=refused["facts"],
    )


class _Told(BaseModel):
    """What read models take from an event; the rest of its envelope nobody looks at here."""

    model_config = ConfigDict(extra="ignore", strict=True)
    id: str
    source: str
    type: str
    subject: str
    time: Annotated[str, StringConstraints(pattern=_INSTANT)]
    seq: int
    data: Any


@cache
def _told(name: str) -> SchemaValidator:
    """The reader of a known event type, made when its first event comes."""
    data = CONTRACTS[name].data
    members: dict[str, Any] = {"type": (Literal[name], ...), "data": (data, ...)}
    told = create_model(f"{data.__name__}Told", __base__=_Told, **members)
    return cast("SchemaValidator", told.__pydantic_validator__)


def _read(payload: bytes) -> tuple[_Told | Envelope, str]:
    """The event of a payload, and its time as the log writes times."""
    if (name := type_of(payload)) in CONTRACTS:
        try:
            told: _Told = _told(name).validate_json(payload)
        except ValidationError:
            pass
        else:
            return told, told.time
    envelope = believe_envelope(payload)
    return envelope, format_instant(envelope.time)
