"""The form fields that identify the paper document from which an event is entered, and their event attributes."""

from collections.abc import Mapping
from typing import Any, Final

from services.portal.core.field_names import dumped_event_field
from services.portal.core.forms.field_specs import FieldSpec
from services.portal.core.forms.form_parsing import FieldError
from thidua.refusals import Code
from thidua.words.fields import FieldWords
from thidua_server.rules.recording import is_file_hash
lazy from thidua.deciding import Refused

STATED: Final = FieldSpec(
    "stated",
    "day",
    FieldWords(
        "Ngày nhận văn bản",
        "Date received",
        "Hoặc ngày việc này diễn ra, ví dụ 20/3/2025. Đúng hạn hay quá hạn được tính theo ngày này.",
        "The day on which the paper was received or the act took place, such as 20/3/2025. It decides lateness.",
    ),
)
SOURCE_REFERENCE: Final = FieldSpec(
    "source_reference",
    "line",
    FieldWords(
        "Số và ngày của văn bản gốc",
        "Number and date of the source document",
        "Ví dụ 12/BC-SVHTTDL ngày 18/3/2025. Cần một trong hai: ghi ô này, hoặc đính kèm tệp.",
        "Such as 12/BC-SVHTTDL of 18/3/2025. One of the two is needed: this, or an attached file.",
    ),
)
SOURCE_FILE: Final = FieldSpec(
    "source_file",
    "file",
    FieldWords(
        "Tệp văn bản gốc",
        "File of the source document",
        "Dùng thay cho số và ngày ở trên.",
        "An alternative to the number and date above.",
    ),
)
SOURCE_FIELDS: Final = (STATED, SOURCE_REFERENCE, SOURCE_FILE)
REPRESENTED: Final = FieldSpec(
    "onbehalfof", "choice", FieldWords("Nhập thay cho", "On behalf of", known="unit")
)
_REFERENCE_LENGTH: Final = range(3, 301)
_NO_DATE: Final = FieldError(STATED.name, "Cần ghi ngày.", "Give the date.")
_NO_SOURCE: Final = FieldError(
    SOURCE_REFERENCE.name,
    "Cần ghi số và ngày của văn bản gốc (từ 3 đến 300 ký tự), hoặc chọn tệp.",
    "Give the source document's number and date (3 to 300 characters), or choose its file.",
)


def paper_record_attributes(
    unit: str | None, values: Mapping[str, Any], own_file: str | None = None
) -> dict[str, Any] | list[FieldError]:
    """
    Return the event attributes that identify an event's paper source, or the errors in the form *values* for them.

    *unit* is the unit on whose behalf the event is entered, or ``None`` for the authority's own decision.
    *own_file* is the event's first attachment, which serves as the source document if no other is given.
    """
    document = values.get(SOURCE_FILE.name) or values.get(SOURCE_REFERENCE.name) or own_file
    errors = [] if values.get(STATED.name) else [_NO_DATE]
    if len(document or "") not in _REFERENCE_LENGTH:
        errors.append(_NO_SOURCE)
    return errors or {"onbehalfof": unit, "document": document, "stated": values[STATED.name]}


def source_field_values(document: str | None, stated: str | None) -> dict[str, str]:
    """Return the form values that identify the given source document and date of an event entered from paper."""
    source = SOURCE_FILE if is_file_hash(document) else SOURCE_REFERENCE
    values = {STATED.name: stated, source.name: document}
    return {name: value for name, value in values.items() if value is not None}


def first_attachment(data: Mapping[str, Any]) -> str | None:
    """Return the hash of the first file attached at the top level of an event's data, or ``None`` if there is none."""
    for value in (
        dumped_event_field(data, "document"),
        *dumped_event_field(data, "evidence", ()),
        *dumped_event_field(data, "documents", ()),
    ):
        found = value.get("sha256") if isinstance(value, dict) else value
        if isinstance(found, str) and is_file_hash(found):
            return found
    return None


def source_field_for_refusal(refused: Refused, stated: str | None) -> str | None:
    """Return the form field about the paper source (its document or date) that caused an event to be refused, if any."""
    if refused.code is Code.SOURCE_FILE_REQUIRED:
        return SOURCE_FILE.name
    is_timing = refused.code in {Code.DEADLINE_PASSED, Code.TOO_EARLY}
    return STATED.name if stated and is_timing else None
