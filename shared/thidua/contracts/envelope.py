"""
The envelope of every event: CloudEvents 1.0 JSON with the extensions ``aud``, ``seq``, ``prev``, ``seen`` and ``cause``.

A payload is parsed and typed in one pass. A fault in ``data`` is refused in the log, with the places of the faults
and without values. A fault in the envelope itself is only answered.
"""

from __future__ import annotations

import json
import re
from datetime import datetime
from functools import cache, lru_cache
from typing import TYPE_CHECKING, Annotated, Any, Final, Literal, NamedTuple, cast

from pydantic import (
    AwareDatetime,
    BaseModel,
    ConfigDict,
    Field,
    StringConstraints,
    ValidationError,
    create_model,
)
from pydantic_core import SchemaValidator

from thidua.contracts.base import EventData, Scope, Source
from thidua.contracts.registry import CONTRACTS, Event, upcast
from thidua.text import first_not_nfc, is_nfc

if TYPE_CHECKING:
    from collections.abc import Container

EventHash = Annotated[str, StringConstraints(pattern=r"^[A-Za-z0-9_-]{43}$")]
REGISTRY_SUBJECT: Final = re.compile(r"[A-Z0-9][A-Z0-9-]{1,15}")
CYCLE_SUBJECT: Final = re.compile(r"[A-Z0-9][A-Z0-9-]{1,15}/[A-Z0-9][A-Z0-9-]{1,15}/(19|20|21)\d\d")
_TYPE: Final = re.compile(rb'"type": ?"([a-z0-9.-]{1,80})"')
_PLAIN: Final = re.compile(r"[A-Za-z0-9_.-]{1,40}")
_SHOWN: Final = 12


class Seen(BaseModel):
    """The last checkpoint of the archive that the publisher verified."""

    model_config = ConfigDict(frozen=True, extra="forbid", strict=True)
    size: Annotated[int, Field(ge=0)]
    root: EventHash


class Envelope(BaseModel):
    """A payload's members. ``data`` has the contract's frozen type if it was read with its type."""

    model_config = ConfigDict(frozen=True, extra="forbid", strict=True)
    specversion: Literal["1.0"]
    id: Annotated[str, StringConstraints(pattern=r"^[A-Za-z0-9._:/-]{1,64}$")]
    source: Source
    type: Annotated[
        str, StringConstraints(pattern=r"^thidua\.[a-z]{2,20}\.[a-z0-9-]{2,40}\.v[0-9]{1,3}$")
    ]
    subject: Annotated[
        str, StringConstraints(pattern=r"^[A-Z0-9-]{2,16}(/[A-Z0-9-]{2,16}/[0-9]{4})?$")
    ]
    time: AwareDatetime
    datacontenttype: Literal["application/json"]
    aud: Annotated[str, StringConstraints(min_length=3, max_length=128)]
    seq: Annotated[int, Field(ge=1, le=2**53)]
    prev: EventHash
    cause: EventHash | None = None
    seen: Seen | None = None
    data: Any


class EnvelopeError(Exception):
    """The envelope is invalid; ``path`` names the member."""

    def __init__(self, path: str, given: str, expected: str) -> None:
        super().__init__(f"{path}: {expected}, given {given}")
        self.path, self.given, self.expected = path, given, expected


class FormError(Exception):
    """
    The envelope is valid, but its ``data`` is not: unknown type, invalid content, or a subject of the wrong kind.

    ``facts`` holds paths and expected values, never the given ones.
    """

    def __init__(self, envelope: Envelope, code: str, facts: dict[str, object]) -> None:
        super().__init__(f"{code}: {facts}")
        self.envelope, self.code, self.facts = envelope, code, facts


@cache
def _typed(data: type[EventData]) -> SchemaValidator:
    """What reads a payload of one type, envelope and data in one pass."""
    model = create_model(
        f"{data.__name__}Envelope",
        __base__=Envelope,
        type=(Literal[data.TYPE], ...),  # type: ignore[arg-type]  # the type's own name is its one value
        data=(data, ...),
    )
    return cast("SchemaValidator", model.__pydantic_validator__)


def type_of(payload: bytes) -> str:
    """
    The wire type of a payload, without reading its data; empty if it has no envelope.

    Searching the bytes for a type's name is not enough: JSON may spell any letter as an escape.
    """
    # Before any inner object has begun, the member is the envelope's own.
    if (plain := _TYPE.search(payload)) and payload.find(b"{", 1, plain.start()) < 0:
        return plain[1].decode()
    try:
        said: _Outlined = _OUTLINED.validate_json(payload)
    except ValidationError:
        return ""
    return said.type


def _typed_by(payload: bytes) -> SchemaValidator | None:
    """What reads a payload by its type; ``None`` when that is no known one."""
    contract = CONTRACTS.get(type_of(payload))
    return None if contract is None else _typed(contract.data)


def read_envelope(payload: bytes) -> Envelope:
    """
    The envelope of a payload, with typed data.

    Raises :class:`EnvelopeError` if the envelope is invalid, :class:`FormError` if only its data is.
    """
    typed = _typed_by(payload)
    if typed is not None:
        try:
            envelope: Envelope = typed.validate_json(payload)
        except ValidationError:
            pass
        else:
            if subject_fits(envelope.subject, envelope.data.SCOPE) and (
                is_nfc(payload) or first_not_nfc(json.loads(payload)) is None
            ):
                return envelope
    return _explain(payload)


def believe_envelope(payload: bytes) -> Envelope:
    """
    The envelope of a recorded event, which :func:`read_envelope` once took; its text is not looked at again.

    Raises as that does when it cannot be typed.
    """
    typed = _typed_by(payload)
    if typed is not None:
        try:
            envelope: Envelope = typed.validate_json(payload)
        except ValidationError:
            pass
        else:
            return envelope
    return _explain(payload)


class Outline(NamedTuple):
    """Of a recorded event whose data nobody asks for: who said it, its id, and under which subject."""

    source: str
    id: str
    subject: str


class _Outlined(BaseModel):
    """The members that an outline needs. Reading these alone takes a third of the time of reading all."""

    model_config = ConfigDict(extra="ignore", strict=True)
    source: str
    id: str
    subject: str
    type: str


_OUTLINED: Final = _Outlined.__pydantic_validator__


def outline(payload: bytes, wanted: Container[bytes]) -> Outline | None:
    """
    The outline of a recorded event of a type that is not *wanted*, a set of wire names.

    ``None`` when the event is to be read whole, by :func:`believe_envelope`.
    """
    kind = type_of(payload)
    if not kind or kind.encode() in wanted:
        return None
    said: _Outlined = _OUTLINED.validate_json(payload)
    return Outline(said.source, said.id, said.subject)


@lru_cache(maxsize=256)
def subject_fits(subject: str, scope: Scope) -> bool:
    """Whether *subject* is written as events of that scope have it."""
    pattern = REGISTRY_SUBJECT if scope is Scope.REGISTRY else CYCLE_SUBJECT
    return pattern.fullmatch(subject) is not None


def _path(loc: tuple[int | str, ...]) -> str:
    """A JSON path; a member's name that a publisher made up may be a person's and is left out."""
    return "/" + "/".join(part if _PLAIN.fullmatch(part := str(step)) else "*" for step in loc)


def _explain(payload: bytes) -> Envelope:
    """Reads envelope and data one after the other, to say which of them is wrong."""
    try:
        plain = Envelope.model_validate_json(payload)
    except ValidationError as error:
        first = error.errors(include_url=False, include_context=False)[0]
        raise EnvelopeError(
            _path(first["loc"]), type(first["input"]).__name__, first["msg"]
        ) from None
    contract = CONTRACTS.get(plain.type)
    if contract is None:
        raise FormError(plain, "TYPE_UNKNOWN", {"path": "/type"})
    scope = contract.data.SCOPE
    faults = [] if subject_fits(plain.subject, scope) else [("/subject", scope.value)]
    envelope = plain
    try:
        envelope = _typed(contract.data).validate_json(payload)
    except ValidationError as error:
        found = error.errors(include_url=False, include_context=False, include_input=False)
        faults += [(_path(fault["loc"]), fault["type"]) for fault in found]
    if faults:
        paths, expected = zip(*faults[:_SHOWN], strict=True)
        facts = {"path": paths[0], "paths": list(paths), "expected": list(expected)}
        raise FormError(plain, "SCHEMA_INVALID", facts)
    at = first_not_nfc(json.loads(payload))
    if at is not None:
        raise FormError(plain, "TEXT_NOT_NFC", {"path": _path(tuple(at.strip("/").split("/")))})
    return envelope


def as_event(envelope: Envelope, *, event_hash: str, kid: str, rx: datetime) -> Event:
    """The event as domains see it, in its newest version, from a typed envelope and its arrival."""
    return Event(
        event_hash,
        envelope.id,
        envelope.source,
        envelope.subject,
        envelope.time,
        rx,
        kid,
        upcast(envelope.data),
        envelope.cause,
        envelope.type,
    )
