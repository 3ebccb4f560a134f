"""What somebody has changed in a prepared form is told by its fields, and nothing that only looks changed."""

import json
from typing import Final

from services.portal.core.forms.draft_changes import (
    PREVIOUS_INPUT_FIELD,
    FieldChange,
    changed_fields,
)
from services.portal.core.forms.field_specs import field_specs
from services.portal.core.forms.forms import Field
from thidua.contracts.units import ReportSubmittedV2, ScoreSheetSubmitted
lazy from services.portal.core.forms.form_parsing import FormInput

MARKS: Final = field_specs(ScoreSheetSubmitted)
FIELDS: Final = (
    Field(
        "marks",
        "rows",
        "Bảng điểm",
        rows=(("I.1 Văn hóa", (Field("marks/0/points", "number", "Điểm"),)),),
    ),
)


def sent(before: FormInput, now: FormInput) -> FormInput:
    pairs = [(name, text) for name, texts in before.items() for text in texts]
    return {**now, PREVIOUS_INPUT_FIELD: (json.dumps(pairs),)}


def row(place: int, criterion: str, points: str) -> FormInput:
    return {f"marks/{place}/criterion": (criterion,), f"marks/{place}/points": (points,)}


def test_other_points_are_a_change_and_an_empty_line_is_none() -> None:
    before = {**row(0, "I.1", "12"), **row(1, "I.2", "5,5")}
    now = {**row(0, "I.1", "11,5"), **row(2, "I.2", "5,5")}

    told = changed_fields(MARKS, sent(before, now), FIELDS, {})

    assert told == (FieldChange("I.1 Văn hóa, Điểm", "12", "11,5"),)


def test_a_line_that_was_taken_out_is_told_by_its_table() -> None:
    before = {**row(0, "I.1", "12"), **row(1, "I.2", "5")}

    told = changed_fields(MARKS, sent(before, row(0, "I.1", "12")), FIELDS, {"I.2": "Gia đình"})

    assert told == (FieldChange("Bảng điểm", "Gia đình", ""), FieldChange("Bảng điểm", "5", ""))


def test_a_file_is_told_by_what_its_owner_calls_it() -> None:
    file = json.dumps({"sha256": "a" * 64, "bytes": 9, "name": "Báo cáo.pdf"})
    evidence = (Field("evidence", "files", "Tệp"),)
    given = sent({"summary": ("Đủ",)}, {"summary": ("Đủ",), "evidence": (file,)})
    assert changed_fields(field_specs(ReportSubmittedV2), given, evidence, {}) == (
        FieldChange("Tệp", "", "Báo cáo.pdf"),
    )


def test_a_form_that_nobody_else_has_seen_or_whose_earlier_text_is_damaged_has_no_changes() -> None:
    now = row(0, "I.1", "12")
    assert changed_fields(MARKS, now, FIELDS, {}) == ()
    assert changed_fields(MARKS, {**now, PREVIOUS_INPUT_FIELD: ("[[",)}, FIELDS, {}) == ()
