"""What was changed in a draft that somebody prepared, since whoever signs it saw it last."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, Final, NamedTuple

from pydantic import TypeAdapter, ValidationError

from services.portal.desk.forms import labels
from services.portal.desk.typed import as_typed, file_names, read_typed

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from services.portal.desk.forms import Field
    from services.portal.desk.shapes import Shape
    from services.portal.desk.typed import Typed

BEFORE: Final = "truoc"
"""Sent with a form: what was typed in it before, as pairs of field and text."""
_PAIRS: Final[TypeAdapter[tuple[tuple[str, str], ...]]] = TypeAdapter(tuple[tuple[str, str], ...])


class Change(NamedTuple):
    """A field by its label, with its text before and now."""

    label: str
    before: str
    now: str


def changes(
    shapes: Sequence[Shape], typed: Typed, fields: Iterable[Field], called: Mapping[str, str]
) -> tuple[Change, ...]:
    """
    The fields of *shapes* that differ from what came with the form as its earlier text.

    *fields* are those of the page, for their labels; *called* has the names of codes.
    """
    earlier: dict[str, tuple[str, ...]] = {}
    with suppress(ValidationError):
        for name, text in _PAIRS.validate_json("".join(typed.get(BEFORE, ()))):
            earlier[name] = (*earlier.get(name, ()), text)
    if not earlier:
        return ()
    # Both as the event would have them: an empty line between others is no change.
    old, new = (as_typed(shapes, read_typed(shapes, one).data) for one in (earlier, typed))
    known = dict(labels(fields))
    names = {**called, **file_names(earlier), **file_names(typed)}
    return tuple(
        Change(
            _label(name, known), _text(old.get(name, ()), names), _text(new.get(name, ()), names)
        )
        for name in dict.fromkeys((*new, *old))
        if old.get(name) != new.get(name)
    )


def _label(name: str, known: Mapping[str, str]) -> str:
    """The label of a field, or of the table from which its line was taken."""
    while name and name not in known:
        name = name.rpartition("/")[0]
    return known.get(name, "")


def _text(texts: Iterable[str], names: Mapping[str, str]) -> str:
    codes = [*file_names({"": tuple(texts)})] or texts
    return ", ".join(names.get(code, code) for code in codes)
