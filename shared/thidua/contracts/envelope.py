"""
The envelope of every event: CloudEvents 1.0 JSON with extension attributes, such as ``seq``, ``prev`` and ``correction``.

A payload is parsed and validated in one pass. An error in ``data`` is logged as a refusal, with the paths of
the errors but no values. An error in the envelope itself is only reported to the sender.
"""

import json
import re
from collections.abc import Container
from datetime import date, datetime
from functools import cache, lru_cache
from typing import Annotated, Any, Final, Literal, NamedTuple, cast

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

from thidua.contracts.base import Code, EventData, Reason, Scope, Source
from thidua.text import first_not_nfc, is_nfc
lazy from thidua.contracts.registry import CONTRACTS, Event, upcast

EventHash = Annotated[str, StringConstraints(pattern=r"^[A-Za-z0-9_-]{43}$")]
SourceDocument = Annotated[str, StringConstraints(min_length=3, max_length=300)]
"""The paper behind a record: the SHA-256 hash of its file in lower-case hexadecimal, or its number and date."""
REGISTRY_SUBJECT: Final = re.compile(r"[A-Z0-9][A-Z0-9-]{1,15}")
CYCLE_SUBJECT: Final = re.compile(r"[A-Z0-9][A-Z0-9-]{1,15}/[A-Z0-9][A-Z0-9-]{1,15}/(19|20|21)\d\d")
_TYPE: Final = re.compile(rb'"type": ?"([a-z0-9.-]{1,80})"')
_SAFE_FIELD_NAME: Final = re.compile(r"[A-Za-z0-9_.-]{1,40}")
_MAX_REPORTED_ERRORS: Final = 12


class Seen(BaseModel):
    """The last signed snapshot (checkpoint) of the log archive that the event's publisher has verified."""

    model_config = ConfigDict(frozen=True, extra="forbid", strict=True)
    size: Annotated[int, Field(ge=0)]
    root: EventHash


class Envelope(BaseModel):
    """The CloudEvents fields of an event payload; ``data`` is the contract's model if it was parsed with its type."""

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
    correction: Reason | None = None
    onbehalfof: Code | None = None
    document: SourceDocument | None = None
    stated: date | None = None
    replaces: EventHash | None = None
    data: Any


class EnvelopeError(Exception):
    """Raised when an event's envelope is invalid; ``path`` names the offending field."""

    def __init__(self, path: str, given: str, expected: str) -> None:
        super().__init__(f"{path}: {expected}, given {given}")
        self.path, self.given, self.expected = path, given, expected


class FormError(Exception):
    """
    Raised when an event's envelope is valid but its type is unknown, its data invalid or its subject of the wrong kind.

    ``facts`` holds paths and expected values, never the submitted values.
    """

    def __init__(self, envelope: Envelope, code: str, facts: dict[str, object]) -> None:
        super().__init__(f"{code}: {facts}")
        self.envelope, self.code, self.facts = envelope, code, facts


@cache
def validator_for_type(data: type[EventData]) -> SchemaValidator:
    """Return a validator that parses the envelope and data of one event type in a single pass."""
    model = create_model(
        f"{data.__name__}Envelope",
        __base__=Envelope,
        type=(Literal[data.TYPE], ...),  # type: ignore[arg-type]  # the type's own name is its one value
        data=(data, ...),
    )
    return cast("SchemaValidator", model.__pydantic_validator__)


def type_of(payload: bytes) -> str:
    """
    Return a payload's wire type without parsing its data, or an empty string if it has no valid envelope.

    Searching the bytes for a type's name is not enough, because JSON can encode any letter as an escape
    sequence.
    """
    # A "type" field that precedes every nested object belongs to the envelope itself.
    if (plain := _TYPE.search(payload)) and payload.find(b"{", 1, plain.start()) < 0:
        return plain[1].decode()
    try:
        fields: _OutlineFields = _OUTLINE_VALIDATOR.validate_json(payload)
    except ValidationError:
        return ""
    return fields.type


def _validator_for_payload(payload: bytes) -> SchemaValidator | None:
    """Return the validator for a payload's event type, or ``None`` if the type is unknown."""
    contract = CONTRACTS.get(type_of(payload))
    return None if contract is None else validator_for_type(contract.data)


def read_envelope(payload: bytes) -> Envelope:
    """
    Parse and validate a new event's payload, and return its envelope with typed data.

    Raise :class:`EnvelopeError` if the envelope is invalid, or :class:`FormError` if only its data is.
    """
    envelope = read_logged_envelope(payload)
    if is_nfc(payload) or (at := first_not_nfc(json.loads(payload))) is None:
        return envelope
    facts: dict[str, object] = {"path": _error_path(tuple(at.strip("/").split("/")))}
    raise FormError(Envelope.model_validate_json(payload), "TEXT_NOT_NFC", facts)


def read_logged_envelope(payload: bytes) -> Envelope:
    """
    Validate the payload of an event that is in the log, as :func:`read_envelope` does but for the check of NFC.

    Text with a character that was unassigned when it arrived may not be in NFC under a later Unicode version.
    """
    envelope = read_accepted_envelope(payload)
    if subject_fits(envelope.subject, envelope.data.SCOPE):
        return envelope
    return _validate_envelope_then_data(payload)


def read_accepted_envelope(payload: bytes) -> Envelope:
    """
    Parse the payload of a recorded event, skipping the subject and Unicode checks that it has already passed.

    Raise the same errors as :func:`read_envelope` if the payload does not match its type.
    """
    typed = _validator_for_payload(payload)
    if typed is not None:
        try:
            envelope: Envelope = typed.validate_json(payload)
        except ValidationError:
            pass
        else:
            return envelope
    return _validate_envelope_then_data(payload)


class Outline(NamedTuple):
    """The source, id and subject of a recorded event, for readers that do not need the event's data."""

    source: str
    id: str
    subject: str


class _OutlineFields(BaseModel):
    """The envelope fields needed for an :class:`Outline`; parsing only these is three times faster than parsing all."""

    model_config = ConfigDict(extra="ignore", strict=True)
    source: str
    id: str
    subject: str
    type: str
    onbehalfof: str | None = None


_OUTLINE_VALIDATOR: Final = _OutlineFields.__pydantic_validator__


def outline(payload: bytes, wanted: Container[bytes]) -> Outline | None:
    """
    Return the source, id and subject of a recorded event whose data the caller does not need.

    The argument *wanted* lists the event types whose data is needed. Return ``None`` if the event must be
    parsed in full with :func:`read_accepted_envelope`. That includes every event entered on a unit's behalf,
    because the unit can dispute it.
    """
    kind = type_of(payload)
    if not kind or kind.encode() in wanted:
        return None
    fields: _OutlineFields = _OUTLINE_VALIDATOR.validate_json(payload)
    return None if fields.onbehalfof else Outline(fields.source, fields.id, fields.subject)


@lru_cache(maxsize=256)
def subject_fits(subject: str, scope: Scope) -> bool:
    """Return whether *subject* has the format that *scope* requires."""
    pattern = REGISTRY_SUBJECT if scope is Scope.REGISTRY else CYCLE_SUBJECT
    return pattern.fullmatch(subject) is not None


def _error_path(loc: tuple[int | str, ...]) -> str:
    """
    Format the location of a validation error as a JSON path.

    Unusual field names are masked, because they might be personal data.
    """
    return "/" + "/".join(
        part if _SAFE_FIELD_NAME.fullmatch(part := str(step)) else "*" for step in loc
    )


def _validate_envelope_then_data(payload: bytes) -> Envelope:
    """Validate the envelope and then the data separately, to report which of them is invalid."""
    try:
        plain = Envelope.model_validate_json(payload)
    except ValidationError as error:
        first = error.errors(include_url=False, include_context=False)[0]
        raise EnvelopeError(
            _error_path(first["loc"]), type(first["input"]).__name__, first["msg"]
        ) from None
    contract = CONTRACTS.get(plain.type)
    if contract is None:
        raise FormError(plain, "TYPE_UNKNOWN", {"path": "/type"})
    scope = contract.data.SCOPE
    errors = [] if subject_fits(plain.subject, scope) else [("/subject", scope.value)]
    envelope = plain
    try:
        envelope = validator_for_type(contract.data).validate_json(payload)
    except ValidationError as error:
        details = error.errors(include_url=False, include_context=False, include_input=False)
        errors += [(_error_path(detail["loc"]), detail["type"]) for detail in details]
    if errors:
        paths, expected = zip(*errors[:_MAX_REPORTED_ERRORS], strict=True)
        facts = {"path": paths[0], "paths": list(paths), "expected": list(expected)}
        raise FormError(plain, "SCHEMA_INVALID", facts)
    return envelope


def as_event(envelope: Envelope, *, event_hash: str, kid: str, rx: datetime) -> Event:
    """Build an ``Event`` from a validated envelope and its arrival time, converting the data to its newest version."""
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
        envelope.correction,
        envelope.onbehalfof,
        envelope.document,
        envelope.stated,
        envelope.replaces,
    )
