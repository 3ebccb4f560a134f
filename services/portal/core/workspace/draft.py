"""
The draft of a year: the values that a user changed, on any tab.

It is one JSON document, ``{"<group>": {"<name>": <change>}}``, where a cell's key is ``<group>/<name>``. A change
is ``[typed, base_text]``: the new text, and the recorded text that the user saw. Plain text stands for
``[typed, ""]``. If ``base_text`` is ``null``, the change replaces whatever is recorded.
"""

import json
from collections.abc import Mapping
from typing import Final, NamedTuple
from unicodedata import normalize

from pydantic import TypeAdapter, ValidationError

DRAFT_FIELD: Final = "nhap"
"""The form field that holds the document. A long document is split over several fields of this name."""
_DOCUMENT: Final = TypeAdapter(dict[str, dict[str, str | tuple[str, str | None]]])


class Change(NamedTuple):
    typed: str
    base_text: str | None = None


Draft = Mapping[str, Change]


def parse_draft(text: str) -> Draft:
    """Return the changes in a draft's document by cell key. A damaged document becomes one change that fits no cell."""
    try:
        groups = _DOCUMENT.validate_json(text or "{}")
    except ValidationError:
        return {f"{DRAFT_FIELD}/?": Change(text)}
    return {
        f"{group}/{name}": Change(normalize("NFC", typed).replace("\r\n", "\n").strip(), base_text)
        for group, changes in groups.items()
        for name, change in changes.items()
        for typed, base_text in [(change, "") if isinstance(change, str) else change]
    }


def format_draft(draft: Draft) -> str:
    """Return the document of a draft."""
    groups: dict[str, dict[str, object]] = {}
    for key, change in draft.items():
        group, _, name = key.rpartition("/")
        groups.setdefault(group, {})[name] = change.typed if change.base_text == "" else change
    return json.dumps(groups, ensure_ascii=False, separators=(",", ":"))
