"""What a recorded event says, member by member, in the words of its form."""

from __future__ import annotations

import json
import re
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.portal.desk.shapes import COMMITMENTS
from services.portal.desk.shares import written_share
from thidua.words.codes import WORDS
from thidua.words.fields import field_words

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.portal.rendering.speech import Speech

_NUMBER: Final = re.compile(r"-?(0|[1-9]\d*)(\.\d+)?")
_HASH: Final = re.compile(r"[0-9a-f]{64}")
_LONG: Final = 5
"""Numbers of so many digits are read in groups; shorter ones may be years."""


class Said(NamedTuple):
    """A member by its label: its text, or what stands under it."""

    label: str
    text: str = ""
    parts: tuple[Said, ...] = ()


def said(payload: str | None, speech: Speech) -> tuple[Said, ...]:
    """The members of the event in a signed *payload* that have words; those for programs stand in its exact bytes."""
    if payload is None:
        return ()
    event = json.loads(payload)
    return tuple(_members(event["data"], event["type"].split(".")[2], (), speech))


def _members(
    data: dict[str, Any], event: str, path: tuple[str, ...], speech: Speech
) -> Iterator[Said]:
    for name, value in data.items():
        here = (*path, name)
        words = field_words(event, here)
        has_words = words.vi != name.replace("_", " ")
        # What is said for each unit or criterion stands under its code.
        label = words.en if speech.english else speech.terms.say(words.vi)
        is_shown = has_words or path
        if is_shown and name not in COMMITMENTS and value not in (None, "", [], {}):
            called = label if has_words else speech.called(name) or name
            yield _member(called, value, event, here, speech)


def _member(label: str, value: Any, event: str, path: tuple[str, ...], speech: Speech) -> Said:
    if isinstance(value, dict) and "num" in value:
        return Said(label, written_share(value, english=speech.english))
    if isinstance(value, dict):
        return Said(label, parts=tuple(_members(value, event, path, speech)))
    if isinstance(value, list) and any(isinstance(one, dict) for one in value):
        lines = (
            _member(str(number), one, event, path, speech) for number, one in enumerate(value, 1)
        )
        return Said(label, parts=tuple(lines))
    texts = value if isinstance(value, list) else [value]
    # What is said for each unit is a code of the same kind.
    codes = field_words(event, path).codes or field_words(event, path[:-1] or path).codes
    return Said(label, ", ".join(_text(one, codes, speech) for one in texts))


def _text(value: Any, codes: str, speech: Speech) -> str:
    if isinstance(value, bool):
        return speech.t("có", "yes") if value else speech.t("không", "no")
    text = str(value)
    if text in WORDS.get(codes, ()):
        return speech.inside(codes, text)
    if _NUMBER.fullmatch(text):
        is_long = len(text.partition(".")[0].lstrip("-")) >= _LONG
        return speech.number(text) if is_long or "." in text else text
    if _HASH.fullmatch(text):
        return f"{text[:16]}…"
    told = speech.fact(text)
    return told if told != text else speech.called(text) or text
