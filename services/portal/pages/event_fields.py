"""A readable listing of a recorded event's fields, labelled as in its form."""

from __future__ import annotations

import json
import re
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.portal.desk.field_specs import COMMITMENTS
from services.portal.desk.thresholds import format_share
from thidua.words.codes import WORDS
from thidua.words.fields import field_words

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.portal.rendering.formatting import Formatter

_NUMBER: Final = re.compile(r"-?(0|[1-9]\d*)(\.\d+)?")
_HASH: Final = re.compile(r"[0-9a-f]{64}")
_MIN_GROUPED_DIGITS: Final = 5
"""The number of digits from which thousands separators are used; shorter numbers may be years."""


class EventField(NamedTuple):
    """A labelled event field, with either its text or its nested fields."""

    label: str
    text: str = ""
    parts: tuple[EventField, ...] = ()


def describe_event(payload: str | None, formatter: Formatter) -> tuple[EventField, ...]:
    """Return the labelled fields of the event in a signed *payload*, omitting technical fields."""
    if payload is None:
        return ()
    event = json.loads(payload)
    return tuple(_describe_fields(event["data"], event["type"].split(".")[2], (), formatter))


def _describe_fields(
    data: dict[str, Any], event: str, path: tuple[str, ...], formatter: Formatter
) -> Iterator[EventField]:
    for name, value in data.items():
        field_path = (*path, name)
        words = field_words(event, field_path)
        has_words = words.vi != name.replace("_", " ")
        # Per-unit and per-criterion values are keyed by code and have no label of their own.
        label = words.en if formatter.english else formatter.terms.say(words.vi)
        is_shown = has_words or path
        if is_shown and name not in COMMITMENTS and value not in (None, "", [], {}):
            heading = label if has_words else formatter.display_name(name) or name
            yield _describe_field(heading, value, event, field_path, formatter)


def _describe_field(
    label: str, value: Any, event: str, path: tuple[str, ...], formatter: Formatter
) -> EventField:
    if isinstance(value, dict) and "num" in value:
        return EventField(label, format_share(value, english=formatter.english))
    if isinstance(value, dict):
        return EventField(label, parts=tuple(_describe_fields(value, event, path, formatter)))
    if isinstance(value, list) and any(isinstance(item, dict) for item in value):
        lines = (
            _describe_field(str(number), item, event, path, formatter)
            for number, item in enumerate(value, 1)
        )
        return EventField(label, parts=tuple(lines))
    if event == "unit-registered" and path in {("unit",), ("province",)}:
        # These fields introduce the codes, so they are not replaced with names.
        return EventField(label, value)
    texts = value if isinstance(value, list) else [value]
    # Per-unit values use the code list of their parent field.
    codes = field_words(event, path).codes or field_words(event, path[:-1] or path).codes
    return EventField(label, ", ".join(_format_value(item, codes, formatter) for item in texts))


def _format_value(value: Any, codes: str, formatter: Formatter) -> str:
    if isinstance(value, bool):
        return formatter.t("có", "yes") if value else formatter.t("không", "no")
    text = str(value)
    if text in WORDS.get(codes, ()):
        return formatter.inline_label(codes, text)
    if _NUMBER.fullmatch(text):
        is_long = len(text.partition(".")[0].lstrip("-")) >= _MIN_GROUPED_DIGITS
        return formatter.number(text) if is_long or "." in text else text
    if _HASH.fullmatch(text):
        return f"{text[:16]}…"
    formatted = formatter.fact_label(text)
    return formatted if formatted != text else formatter.display_name(text) or text
