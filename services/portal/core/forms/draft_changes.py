"""Detection of the fields that changed in a prepared event since the person who signs it last saw it."""

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Final, NamedTuple

from pydantic import TypeAdapter, ValidationError

from services.portal.core.forms.form_parsing import FormInput, file_names, parse_form, to_form_input
from services.portal.core.forms.forms import Field, iter_field_labels
lazy from services.portal.core.forms.field_specs import FieldSpec

PREVIOUS_INPUT_FIELD: Final = "truoc"
"""The form field that carries the previous input, as pairs of field name and text."""
_PAIRS: Final[TypeAdapter[tuple[tuple[str, str], ...]]] = TypeAdapter(tuple[tuple[str, str], ...])


class FieldChange(NamedTuple):
    """A changed form field: its label, previous text and current text."""

    label: str
    before: str
    now: str


def changed_fields(
    shapes: Sequence[FieldSpec],
    typed: FormInput,
    fields: Iterable[Field],
    display_names: Mapping[str, str],
    original: FormInput | None = None,
) -> tuple[FieldChange, ...]:
    """
    Return the form fields whose values changed since the form was last submitted.

    If the form corrects an earlier event, compare with that event (the argument *original*) instead. The
    argument *shapes* specifies the fields, *fields* supplies their labels, and *display_names* maps codes to
    names.
    """
    earlier: dict[str, tuple[str, ...]] = {}
    with suppress(ValidationError):
        for name, text in _PAIRS.validate_json("".join(typed.get(PREVIOUS_INPUT_FIELD, ()))):
            earlier[name] = (*earlier.get(name, ()), text)
    earlier = dict(original or earlier)
    if not earlier:
        return ()
    # Normalise both inputs through the event data, so that a blank row does not count as a change.
    old, new = (
        to_form_input(shapes, parse_form(shapes, values).data) for values in (earlier, typed)
    )
    field_labels = dict(iter_field_labels(fields))
    names = {**display_names, **file_names(earlier), **file_names(typed)}
    return tuple(
        FieldChange(
            _field_label(name, field_labels),
            _display_text(old.get(name, ()), names),
            _display_text(new.get(name, ()), names),
        )
        for name in dict.fromkeys((*new, *old))
        if old.get(name) != new.get(name)
    )


def _field_label(name: str, field_labels: Mapping[str, str]) -> str:
    """Return the label of a form field. If the field was in a table row that is now removed, use the table's label."""
    while name and name not in field_labels:
        name = name.rpartition("/")[0]
    return field_labels.get(name, "")


def _display_text(texts: Iterable[str], names: Mapping[str, str]) -> str:
    codes = [*file_names({"": tuple(texts)})] or texts
    return ", ".join(names.get(code, code) for code in codes)
