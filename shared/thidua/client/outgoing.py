"""The conversion of a program's own values to an event that can be queued or tried."""

import json
import unicodedata
import uuid
from collections.abc import Mapping
from datetime import date
from decimal import Decimal
from enum import Enum
from typing import Any, Literal, NamedTuple, get_args, get_origin

from pydantic import BaseModel

from thidua.client.type_names import full_type
from thidua.client.validation import FormFault, FormFaultsError, checked_form
from thidua.refusals import Code
from thidua.signing import parse_payload

EventId = str | int | uuid.UUID


class Outgoing(NamedTuple):
    """
    An unsigned event in JSON values. ``paper`` has the attributes of a recording on a unit's behalf.

    If ``is_known_by_content``, the ID is random, so only the content can show that a call is a repeat.
    """

    id: str
    type: str
    subject: str
    data: dict[str, Any]
    correction: str | None
    paper: dict[str, str]
    is_known_by_content: bool = False

    @classmethod
    def of(
        cls,
        wire_type: str,
        subject: str,
        data: object,
        *,
        event_id: EventId | None = None,
        again: bool = False,
        correction: str | None = None,
        **paper: object,
    ) -> Outgoing:
        """Convert a program's values; raise ``FormFaultsError`` for one that has no JSON form."""
        has_id = event_id not in (None, "")
        if not has_id:
            event_id = uuid.uuid4()  # noqa: TID251 - a publisher's own ID
        values = _to_json(data, "/data")
        attributes = {
            name: _to_json(str(value), f"/{name}")
            for name, value in paper.items()
            if value is not None
        }
        reason = _to_json(correction, "/correction")
        name = full_type(wire_type, values)
        return cls(str(event_id), name, subject, values, reason, attributes, not (has_id or again))

    def check(self) -> None:
        """Raise ``FormFaultsError`` for schema errors, or ``MalformedError`` for JSON that the door would not read."""
        checked_form(
            self.type, self.subject, self.data, id=self.id, correction=self.correction, **self.paper
        )
        parse_payload(
            json.dumps(self._asdict(), ensure_ascii=False, separators=(",", ":")).encode()
        )


def _to_json(value: object, path: str) -> Any:
    match value:
        case Enum():
            return _to_json(value.value, path)
        case str():
            return unicodedata.normalize("NFC", value)
        case None | int() | float():
            return value
        case Decimal():
            return _format_decimal(value)
        case date():
            return value.isoformat()
        case uuid.UUID():
            return str(value)
        case BaseModel():
            return _to_json(_given_fields(value), path)
        case Mapping():
            return {_to_key(name): _to_json(item, f"{path}/{name}") for name, item in value.items()}
        case list() | tuple():
            return [_to_json(item, f"{path}/{index}") for index, item in enumerate(value)]
        case _:
            fault = FormFault(
                Code.SCHEMA_INVALID,
                path,
                type(value).__name__,
                "cần chữ, số, ngày, danh sách hoặc dict",
                "expected a text, a number, a date, a list or a dict",
            )
            raise FormFaultsError([fault])


def _to_key(name: object) -> str:
    """Return a key as text. Its accents are not composed, because that could merge two keys."""
    if isinstance(name, Enum):
        return str(name.value)
    return str(name)


def _format_decimal(value: Decimal) -> str:
    """Drop the zeros with which a database pads a number. Nothing is rounded, so that validation sees every digit."""
    text = format(value, "f")
    if "." in text:
        return text.rstrip("0").removesuffix(".")
    return text


def _given_fields(model: BaseModel) -> dict[str, object]:
    """
    Return the fields that the program set or added to, and the constant tags that tell a union's members apart.

    Without defaults, the same call gives the same event after a release has added a field.
    """
    given = {}
    for name, field in type(model).model_fields.items():
        is_tag = get_origin(field.annotation) is Literal and len(get_args(field.annotation)) == 1
        value = getattr(model, name)
        is_changed = value != field.get_default(call_default_factory=True)
        if is_tag or is_changed or name in model.model_fields_set:
            given[field.alias or name] = value
    return given
