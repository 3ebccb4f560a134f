"""The dossiers read model: each award dossier's progress."""

from collections.abc import Mapping
from typing import Any, Final

from services.reporting.engine.columns import (
    code_column,
    date_column,
    define_table,
    event_hash_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from thidua.contracts import ballots as b
lazy from services.reporting.engine.rows import BufferedRows
lazy from thidua.contracts import EventData

dossiers = define_table(
    "dossiers",
    "Hồ sơ đề nghị",
    "Dossiers",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    code_column("state"),
    json_column("titles", "các danh hiệu, hình thức", "titles"),
    json_column("documents", "tài liệu trong hồ sơ", "documents of the dossier"),
    timestamp_column("submitted", "lúc gửi", "when submitted"),
    date_column("postmark", "dấu bưu điện", "postmark"),
    date_column("received_on", "ngày nhận", "day received"),
    timestamp_column("received", "lúc ghi nhận đã nhận", "when receipt was recorded"),
    timestamp_column("returned", "lúc trả hồ sơ", "when it was returned"),
    json_column("missing", "tài liệu thiếu", "missing documents"),
    text_column("return_reason", "lý do trả lại", "why it was returned"),
    timestamp_column("completed", "lúc bổ sung xong", "when completed"),
    json_column("added", "tài liệu bổ sung", "documents added"),
    timestamp_column("appraised", "lúc thẩm định", "when appraised"),
    code_column("appraisal", "kết quả thẩm định", "result of the appraisal"),
    text_column("appraisal_reason", "lý do thẩm định", "reason of the appraisal"),
    event_hash_column(),
    position_column(),
    position_column("last_at"),
)

DOSSIERS = Projection("dossiers", "Hồ sơ", "Dossiers", 3, dossiers)
DOSSIERS.delete_when_withdrawn(b.DossierSubmitted, dossiers)


def _document_rows(documents: tuple[b.Document, ...]) -> list[dict[str, Any]]:
    return [
        {"kind": attachment.kind, "name": attachment.name, "sha256": attachment.sha256}
        for attachment in documents
    ]


def _processing_step_columns(entry: ProjectedEntry, step: str) -> dict[str, object]:
    """
    Return the column values that record one step in the processing of an award dossier.

    If the event only corrects an earlier one, the dossier's state stays unchanged.
    """
    reached = {"state": step} if entry.correction is None else {}
    return {**reached, **entry.dated(step), "last_at": entry.position}


@DOSSIERS.on(b.DossierSubmitted)
def _on_dossier_submitted(
    entry: ProjectedEntry, data: b.DossierSubmitted, rows: BufferedRows
) -> None:
    rows.upsert(
        dossiers,
        entry.subject,
        data.unit,
        titles=list(data.titles),
        documents=_document_rows(data.documents),
        hash=entry.hash,
        position=entry.position,
        **_processing_step_columns(entry, "submitted"),
    )


@DOSSIERS.on(b.DossierReceived)
def _on_dossier_received(
    entry: ProjectedEntry, data: b.DossierReceived, rows: BufferedRows
) -> None:
    rows.upsert(
        dossiers,
        entry.subject,
        data.unit,
        postmark=format_log_time(data.postmark),
        received_on=format_log_time(data.received_on),
        **_processing_step_columns(entry, "received"),
    )


@DOSSIERS.on(b.DossierReturned)
def _on_dossier_returned(
    entry: ProjectedEntry, data: b.DossierReturned, rows: BufferedRows
) -> None:
    rows.upsert(
        dossiers,
        entry.subject,
        data.unit,
        missing=list(data.missing),
        return_reason=data.reason,
        **_processing_step_columns(entry, "returned"),
    )


@DOSSIERS.on(b.DossierCompleted)
def _on_dossier_completed(
    entry: ProjectedEntry, data: b.DossierCompleted, rows: BufferedRows
) -> None:
    rows.upsert(
        dossiers,
        entry.subject,
        data.unit,
        added=_document_rows(data.documents),
        **_processing_step_columns(entry, "completed"),
    )


@DOSSIERS.on(b.DossierAppraised)
def _on_dossier_appraised(
    entry: ProjectedEntry, data: b.DossierAppraised, rows: BufferedRows
) -> None:
    rows.upsert(
        dossiers,
        entry.subject,
        data.unit,
        appraisal=data.result,
        appraisal_reason=data.reason,
        **_processing_step_columns(entry, "appraised"),
    )


_STEP_COLUMNS: Final[Mapping[type[EventData], tuple[str, ...]]] = {
    b.DossierReceived: ("received", "postmark", "received_on"),
    b.DossierReturned: ("returned", "missing", "return_reason"),
    b.DossierCompleted: ("completed", "added"),
    b.DossierAppraised: ("appraised", "appraisal", "appraisal_reason"),
}
"""The columns that each later step fills; the first holds its time and is named after the resulting state."""


@DOSSIERS.on_withdrawn(*_STEP_COLUMNS)
def _on_processing_step_withdrawn(entry: ProjectedEntry, item: Any, rows: BufferedRows) -> None:
    cleared = dict.fromkeys(_STEP_COLUMNS[type(item)])
    row = {**(rows.get(dossiers, entry.subject, item.unit) or {}), **cleared}
    steps = [columns[0] for columns in _STEP_COLUMNS.values() if row.get(columns[0])]
    state = max(reversed(steps), key=lambda step: row[step], default="submitted")
    rows.upsert(dossiers, entry.subject, item.unit, state=state, last_at=entry.position, **cleared)
