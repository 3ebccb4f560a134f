"""The question about the values that a form suggested, and that the user left as they were."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Final

from services.portal.core.signing.findings import Question
lazy from services.portal.core.forms.field_specs import FieldSpec
lazy from services.portal.core.forms.form_parsing import FormInput
lazy from services.portal.core.rendering.formatting import Formatter

_QUOTED_KINDS: Final = frozenset({"day", "moment", "whole", "number", "line"})
"""The kinds of field whose input is short, and is no code."""


def confirm_suggestions(
    formatter: Formatter,
    specs: Iterable[FieldSpec],
    suggestions: Sequence[FormInput],
    typed: FormInput,
) -> Iterator[Question]:
    """Ask once about all fields whose *typed* input is still one of the *suggestions* from which the form can start."""
    named = []
    for spec in specs:
        own = _input_of(spec, typed)
        if spec.words.made or not own:
            continue
        if any(own == _input_of(spec, suggested) for suggested in suggestions):
            label = formatter.t(spec.words.vi, spec.words.en)
            named.append(f"{label} ({own[spec.name][0]})" if spec.kind in _QUOTED_KINDS else label)
    if named:
        lead = formatter.t("Các giá trị sau do hệ thống điền sẵn", "You did not enter these values")
        answer = formatter.t("Các giá trị này đều đúng", "These values are right")
        yield Question(f"{lead}: {'; '.join(named)}.", answer)


def _input_of(spec: FieldSpec, typed: FormInput) -> Mapping[str, list[str]]:
    """Return a field's input, with its parts. A browser also posts blanks, and "no" for every checkbox."""
    given = {
        name: sorted(text for text in texts if text not in {"", "no"})
        for name, texts in typed.items()
        if name.partition("/")[0] == spec.name
    }
    return {name: texts for name, texts in given.items() if texts}
