"""The read model of what the judges found when they compared results with the facts, and of what a correction leaves as it is."""

from typing import Any

from services.reporting.engine.columns import (
    code_column,
    define_table,
    digest_column,
    integer_column,
    position_column,
)
from services.reporting.engine.projection import Projection
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows

_KIND = ("loại kết quả", "kind of result")
_NAME = ("cuộc bỏ phiếu, danh hiệu hoặc hội nghị", "ballot, title or conference")

rechecks = define_table(
    "rechecks",
    "Lần đối chiếu gần nhất của từng kết quả với số liệu",
    "The latest comparison of each result with the facts",
    code_column("cycle", key=True),
    code_column("kind", *_KIND, key=True),
    code_column("name", *_NAME, key=True),
    code_column("unit", key=True),
    code_column("cause", "lý do cần xem lại, nếu có", "why it is outdated, if it is"),
    position_column(),
)
first_entries = define_table(
    "first_entries",
    "Mục ghi lần đầu của quyết định, biên bản và tờ trình, trước các đính chính giữ nguyên tệp",
    "The entries of awards, minutes and submissions, before corrections that kept their file",
    code_column("cycle", key=True),
    code_column("kind", *_KIND, key=True),
    code_column("name", *_NAME, key=True),
    code_column("unit", key=True),
    digest_column("document"),
    position_column(),
)
concluding_answers = define_table(
    "concluding_answers",
    "Các đơn vị đã trả lời khi giao ước được ký kết",
    "The units whose answers concluded the pledge",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    integer_column("version"),
    position_column(
        "withdrawn_at",
        "mục rút lại, nếu đơn vị chưa trả lời lại",
        "log position of its withdrawal, unless the unit has answered again",
    ),
)

RECHECKS = Projection(
    "rechecks",
    "Đối chiếu kết quả",
    "Rechecked results",
    1,
    rechecks,
    first_entries,
    concluding_answers,
)


@RECHECKS.on(b.ResultRechecked)
def _on_result_rechecked(
    entry: ProjectedEntry, data: b.ResultRechecked, rows: BufferedRows
) -> None:
    key = (entry.subject, data.kind, data.name, data.unit or "")
    rows.upsert(rechecks, *key, cause=data.cause, position=entry.position)


@RECHECKS.on(b.AwardDecidedV2)
def _on_award_decided(entry: ProjectedEntry, data: b.AwardDecidedV2, rows: BufferedRows) -> None:
    _note_entry(entry, rows, ("award", data.award, data.unit), None)


@RECHECKS.on(b.AwardDowngraded)
def _on_award_downgraded(
    entry: ProjectedEntry, data: b.AwardDowngraded, rows: BufferedRows
) -> None:
    _note_entry(entry, rows, ("award", data.to, data.unit), None)


@RECHECKS.on(b.MinutesIssued)
def _on_minutes_issued(entry: ProjectedEntry, data: b.MinutesIssued, rows: BufferedRows) -> None:
    _note_entry(entry, rows, ("minutes", data.conference, ""), data.document)


@RECHECKS.on(b.ClusterReportSubmitted)
def _on_cluster_report_submitted(
    entry: ProjectedEntry, data: b.ClusterReportSubmitted, rows: BufferedRows
) -> None:
    _note_entry(entry, rows, ("cluster-report", "", ""), data.document)


def _note_entry(
    entry: ProjectedEntry, rows: BufferedRows, key: tuple[str, str, str], document: str | None
) -> None:
    earlier = rows.get(first_entries, entry.subject, *key)
    if entry.correction is None or earlier is None or earlier["document"] != document:
        rows.upsert(first_entries, entry.subject, *key, document=document, position=entry.position)


@RECHECKS.on(p.PledgeConcluded)
def _on_pledge_concluded(
    entry: ProjectedEntry, data: p.PledgeConcluded, rows: BufferedRows
) -> None:
    for unit in (*data.signed, *data.declined):
        rows.put(concluding_answers, cycle=entry.subject, unit=unit, version=data.version)


@RECHECKS.on(p.PledgeSigned, p.PledgeDeclined)
def _on_pledge_answered(entry: ProjectedEntry, data: Any, rows: BufferedRows) -> None:
    if rows.get(concluding_answers, entry.subject, data.unit):
        rows.upsert(concluding_answers, entry.subject, data.unit, withdrawn_at=None)


@RECHECKS.on_withdrawn(p.PledgeSigned, p.PledgeDeclined)
def _on_answer_withdrawn(entry: ProjectedEntry, item: Any, rows: BufferedRows) -> None:
    if rows.get(concluding_answers, entry.subject, item.unit):
        rows.upsert(concluding_answers, entry.subject, item.unit, withdrawn_at=entry.position)
