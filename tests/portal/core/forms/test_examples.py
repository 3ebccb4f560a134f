"""Every example that a field, a cell or an error message shows is accepted there."""

import re
from functools import partial
from typing import get_args

import pytest
from pydantic import TypeAdapter, ValidationError

from services.portal.core.forms.field_specs import field_specs
from services.portal.core.forms.form_parsing import parse_form
from services.portal.core.forms.record_source import SOURCE_FIELDS
from services.portal.core.forms.thresholds import INVALID_SHARE, parse_proportion
from services.portal.core.workspace.cells import EXPECTED, parse_value
from services.portal.features.importing.registry_imports import UNITS
from services.portal.features.importing.year_imports import SCORES, SCORING, TARGETS
from services.portal.papers.details import Details, InvalidDetailError
from tests.portal.support import imports
from thidua.client.pattern_messages import _MESSAGES
from thidua.contracts import CONTRACTS
from thidua.contracts.base import Value
from thidua.excel.forms import FORMS

_LISTED = re.compile(
    r"(?:ví dụ:?|such as) (.+?)(?:\.$|\. |$| nếu | if |, trong số|, in the number)", re.IGNORECASE
)


def examples(*texts):
    lists = [listed for text in texts for listed in _LISTED.findall(text)]
    return [example for listed in lists for example in re.split(r", | hoặc | or ", listed)]


def models_in(hint):
    if isinstance(hint, type) and issubclass(hint, Value):
        yield hint
    for argument in get_args(hint):
        yield from models_in(argument)


def typed_fields(model, specs):
    """Yield each field at any depth, with the type that the event's schema gives it."""
    for spec in specs:
        hint = model.model_fields[spec.name].rebuild_annotation()
        yield spec, hint
        if parts := (spec.item or spec).parts:
            yield from typed_fields(next(models_in(hint)), parts)


def is_accepted(spec, hint, text):
    parsed = parse_form([spec], {spec.name: (text,)})
    if parsed.faults:
        return False
    try:
        TypeAdapter(hint).validate_json(TypeAdapter(object).dump_json(parsed.data[spec.name]))
    except ValidationError:
        return False
    return True


def test_every_field_of_a_form_accepts_its_examples():
    # The desk offers only the latest version of a type.
    latest = {CONTRACTS[name].data.word(): CONTRACTS[name].data for name in sorted(CONTRACTS)}
    forms = {word: typed_fields(data, field_specs(data)) for word, data in latest.items()}
    forms["source"] = [(spec, str) for spec in SOURCE_FIELDS]
    shown = [
        (form, spec, hint, text)
        for form, fields in forms.items()
        for spec, hint in fields
        for text in examples(spec.words.help_vi, spec.words.help_en)
    ]

    refused = [
        f"{form}/{spec.name}: {text}"
        for form, spec, hint, text in shown
        if not is_accepted(spec, hint, text)
    ]

    assert {"day", "moment", "number", "whole", "share"} <= {spec.kind for _, spec, _, _ in shown}
    assert refused == []


def test_every_kind_of_cell_accepts_its_examples():
    shown = [(kind, text) for kind, word in EXPECTED.items() for text in examples(word.vi, word.en)]
    assert shown
    for kind, text in shown:
        assert parse_value(kind, text, {})


def test_every_column_of_a_workbook_accepts_its_examples():
    columns = [column for form in FORMS.values() for column in form.columns]
    shown = [(column, text) for column in columns for text in examples(column.guide)]
    assert shown
    for column, text in shown:
        assert column.read(text)


def test_the_examples_of_an_error_message_correct_the_error():
    checks = [(re.compile(pattern).fullmatch, texts) for pattern, texts in _MESSAGES.items()]
    checks.append((parse_proportion, INVALID_SHARE))
    shown = [(accepts, text) for accepts, texts in checks for text in examples(*texts)]
    assert shown
    assert [text for accepts, text in shown if not accepts(text)] == []


@pytest.mark.parametrize("read", [Details.day, Details.amount])
def test_a_blank_of_a_document_accepts_its_examples(read):
    with pytest.raises(InvalidDetailError) as refusal:
        read(Details({"blank": "?"}), "blank", "Blank")
    shown = examples(*refusal.value.sentences)
    assert shown
    for text in shown:
        assert read(Details({"blank": text}), "blank", "Blank")


@pytest.mark.parametrize(
    ("kind", "read"),
    [
        (UNITS, imports.read_units),
        (SCORING, imports.read_criteria),
        (TARGETS, imports.read_targets),
        (SCORES, partial(imports.read_scores, members={"NV": "Sở Nội vụ", "TC": "Sở Tài chính"})),
    ],
)
def test_a_paste_box_reads_its_example_without_a_question(kind, read):
    account = imports.account_of(kind.example.encode())
    assert read(account)
    assert imports.questions(account) == []
