"""
Detection of likely personal names, phone numbers and ID numbers, because the log is permanent.

A match only warns the signer: a street may be named after a person, and an office has a phone number.
"""

import re
from collections.abc import Iterable, Iterator
from typing import Final, NamedTuple

from services.portal.core.forms.forms import Field, iter_field_labels
from services.portal.core.forms.personal_names import PERSONAL_NAME_PATTERN

_NUMBER_PATTERNS: Final = (
    r"(?:^|[^\d.,])(?:0|\+84[\s.]?)\d(?:[\s.-]?\d){8,9}(?!\d)",
    r"(?:^|\D)0\d{11}(?!\d)",
    r"(?:CCCD|CMND|[Cc]ăn cước|[Đđ]ịnh danh|[Cc]hứng minh)\D{0,25}\d{9}",
)
PERSONAL_DATA_PATTERN: Final = "|".join((PERSONAL_NAME_PATTERN, *_NUMBER_PATTERNS))
"""The pattern for personal data, shared with JavaScript. It avoids lookbehind, which old browsers lack."""
_PERSON: Final = re.compile(PERSONAL_DATA_PATTERN)
_FREE_TEXT_KINDS: Final = frozenset({"line", "text", "lines"})


class PersonalDataMatch(NamedTuple):
    """A text that looks like personal data, and the label of its field."""

    label: str
    text: str


def find_personal_data(fields: Iterable[Field]) -> tuple[PersonalDataMatch, ...]:
    """Return the texts in a form's free-text fields that look like personal data."""
    all_fields = tuple(fields)
    field_labels = dict(iter_field_labels(all_fields))
    return tuple(
        PersonalDataMatch(field_labels[field.name], text)
        for field in _free_text_fields(all_fields)
        for text in find_personal_data_in_text(field.text)
    )


def find_personal_data_in_text(text: str) -> list[str]:
    """Return the parts of a text that look like personal data."""
    return [match[1] or match[0].strip(" ,.:;(\n") for match in _PERSON.finditer(text)]


def _free_text_fields(fields: Iterable[Field]) -> Iterator[Field]:
    for field in fields:
        if field.kind in _FREE_TEXT_KINDS:
            yield field
        yield from _free_text_fields(field.parts)
        for _, cells in field.rows:
            yield from _free_text_fields(cells)
