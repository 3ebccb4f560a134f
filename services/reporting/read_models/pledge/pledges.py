"""The read model of pledges: their drafts, signatures, targets and results, and the launch of the year's campaign."""

from typing import Any

from services.reporting.engine.columns import (
    code_column,
    date_column,
    decimal_column,
    define_table,
    digest_column,
    event_hash_column,
    integer_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from thidua.contracts import pledges as p
from thidua.contracts.base import format_points, next_year
from thidua.contracts.remedies import identifying_fields
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from thidua.contracts import EventData

pledges = define_table(
    "pledges",
    "Giao ước thi đua",
    "Pledges",
    code_column("cycle", key=True),
    code_column("state"),
    integer_column("version"),
    code_column("chair", "Cụm trưởng", "chair"),
    json_column("members", "các thành viên", "members"),
    timestamp_column("opened"),
    timestamp_column("concluded", "lúc ký kết", "when concluded"),
    timestamp_column("sent", "lúc gửi", "when sent"),
    digest_column("document"),
    position_column("opened_at"),
    position_column("concluded_at", "mục ký kết", "log position of the conclusion"),
    position_column("sent_at", "mục gửi", "log position of the sending"),
)
drafts = define_table(
    "drafts",
    "Dự thảo giao ước và chỉ tiêu",
    "Drafts of pledges and their targets",
    code_column("cycle", key=True),
    integer_column("version", key=True),
    text_column("theme"),
    text_column("text", "nội dung", "text"),
    json_column("targets", "các chỉ tiêu", "targets"),
    timestamp_column("rx"),
    event_hash_column(),
    position_column(),
)
signatures = define_table(
    "signatures",
    "Chữ ký giao ước",
    "Answers to the pledge",
    code_column("cycle", key=True),
    integer_column("version", key=True),
    code_column("unit", key=True),
    text_column("answer"),
    text_column("signer_role", "vai trò người ký", "role of the signer"),
    text_column("reason"),
    timestamp_column("rx"),
    code_column("kid"),
    event_hash_column(),
    position_column(),
)
revisions = define_table(
    "revisions",
    "Chỉ tiêu được điều chỉnh",
    "Revised targets",
    code_column("cycle", key=True),
    code_column("target", key=True),
    position_column(key=True),
    decimal_column("value"),
    text_column("reason"),
    json_column("noticed", "đơn vị đã được báo", "units that were notified"),
    timestamp_column("rx"),
)
results = define_table(
    "results",
    "Kết quả thực hiện chỉ tiêu",
    "Results against targets",
    code_column("cycle", key=True),
    code_column("target", key=True),
    code_column("unit", key=True),
    decimal_column("value"),
    date_column("as_of", "số liệu đến ngày", "figures as of this day"),
    text_column("note", "ghi chú", "note"),
    timestamp_column("rx"),
    position_column(),
)
launches = define_table(
    "launches",
    "Phát động phong trào",
    "Movements launched",
    code_column("cycle", key=True),
    text_column("theme"),
    json_column("contents"),
    json_column("waves", "các đợt thi đua", "waves of the movement"),
    text_column("place"),
    text_column("by", "bên gửi", "publisher"),
    timestamp_column("rx"),
    position_column(),
)

PLEDGES = Projection(
    "pledges", "Giao ước", "Pledges", 3, pledges, drafts, signatures, revisions, results, launches
)
PLEDGES.delete_when_withdrawn(p.MovementLaunched, launches)
PLEDGES.delete_when_withdrawn(p.TargetResultReportedV2, results)


@PLEDGES.on(p.MovementLaunched)
def _on_campaign_launched(
    entry: ProjectedEntry, data: p.MovementLaunched, rows: BufferedRows
) -> None:
    rows.put(
        launches,
        cycle=entry.subject,
        theme=data.theme,
        contents=list(data.contents),
        waves=list(data.waves),
        place=data.place,
        by=entry.unit,
        rx=entry.effective_time,
        position=entry.position,
    )


@PLEDGES.on(p.PledgeDraftedV3)
def _on_pledge_drafted(entry: ProjectedEntry, data: p.PledgeDraftedV3, rows: BufferedRows) -> None:
    rows.put(
        drafts,
        cycle=entry.subject,
        version=data.version,
        theme=data.theme,
        text=data.text,
        targets=[_serialise_target(target) for target in data.targets],
        rx=entry.effective_time,
        hash=entry.hash,
        position=entry.position,
    )
    current = rows.get(pledges, entry.subject)
    if current is None or current["opened"] is not None:
        # A draft that replaces an opened pledge starts again; signatures are kept by version.
        for row in rows.where(revisions, cycle=entry.subject):
            rows.delete(revisions, entry.subject, row["target"], row["position"])
        rows.put(pledges, cycle=entry.subject, state="drafted", version=data.version)


@PLEDGES.on(p.PledgeDiscontinued)
def _on_pledge_discontinued(
    entry: ProjectedEntry, data: p.PledgeDiscontinued, rows: BufferedRows
) -> None:
    for row in rows.where(revisions, cycle=entry.subject):
        rows.delete(revisions, entry.subject, row["target"], row["position"])
    for row in rows.where(signatures, cycle=entry.subject):
        rows.delete(signatures, entry.subject, row["version"], row["unit"])
    rows.delete(drafts, entry.subject, data.version)
    rows.delete(pledges, entry.subject)


@PLEDGES.on(p.PledgeOpened)
def _on_pledge_opened_for_signing(
    entry: ProjectedEntry, data: p.PledgeOpened, rows: BufferedRows
) -> None:
    rows.upsert(
        pledges,
        entry.subject,
        state="opened",
        version=data.version,
        chair=data.chair,
        members=list(data.members),
        opened=entry.effective_time,
        opened_at=entry.position,
    )


def _serialise_target(target: p.TargetV2) -> dict[str, Any]:
    """
    Serialise a pledge target in a format that is compatible with the first release.

    That release had no field ``years``, so the field is omitted when it has its default value, ``each``.
    """
    fields = target.model_dump(mode="json")
    return {name: value for name, value in fields.items() if (name, value) != ("years", "each")}


@PLEDGES.on(p.PledgeContinued)
def _on_pledge_carried_over(
    entry: ProjectedEntry, data: p.PledgeContinued, rows: BufferedRows
) -> None:
    """Copy the previous year's pledge text and still-valid signatures into this year's cycle."""
    previous_cycle = next_year(entry.subject, entry.year - 1)
    if draft := rows.get(drafts, previous_cycle, data.version):
        rows.put(drafts, **{**draft, "cycle": entry.subject})
    for unit in data.signed:
        if signature := rows.get(signatures, previous_cycle, data.version, unit):
            rows.put(signatures, **{**signature, "cycle": entry.subject})
    rows.put(
        pledges,
        cycle=entry.subject,
        state="opened",
        version=data.version,
        members=list(data.members),
        opened=entry.effective_time,
        opened_at=entry.position,
    )


def is_continued(pledge: Row) -> bool:
    """Return whether a pledge was carried over from last year, which opens it without a chair."""
    return pledge["opened"] is not None and pledge["chair"] is None


@PLEDGES.on(p.PledgeSigned)
def _on_pledge_signed(entry: ProjectedEntry, data: p.PledgeSigned, rows: BufferedRows) -> None:
    rows.put(
        signatures,
        cycle=entry.subject,
        version=data.version,
        unit=data.unit,
        answer="signed",
        signer_role=data.signer_role,
        rx=entry.effective_time,
        kid=entry.kid,
        hash=entry.hash,
        position=entry.position,
    )


@PLEDGES.on(p.PledgeDeclined)
def _on_pledge_declined(entry: ProjectedEntry, data: p.PledgeDeclined, rows: BufferedRows) -> None:
    rows.put(
        signatures,
        cycle=entry.subject,
        version=data.version,
        unit=data.unit,
        answer="declined",
        reason=data.reason,
        rx=entry.effective_time,
        kid=entry.kid,
        hash=entry.hash,
        position=entry.position,
    )


@PLEDGES.on(p.PledgeConcluded)
def _on_pledge_concluded(
    entry: ProjectedEntry, data: p.PledgeConcluded, rows: BufferedRows
) -> None:
    rows.upsert(
        pledges,
        entry.subject,
        state="concluded",
        version=data.version,
        concluded=entry.effective_time,
        concluded_at=entry.position,
    )


@PLEDGES.on(p.PledgeSent)
def _on_pledge_sent(entry: ProjectedEntry, data: p.PledgeSent, rows: BufferedRows) -> None:
    if entry.correction is not None:
        rows.upsert(pledges, entry.subject, document=data.document, **entry.dated("sent"))
        return
    rows.upsert(
        pledges,
        entry.subject,
        state="sent",
        sent=entry.effective_time,
        document=data.document,
        sent_at=entry.position,
    )


@PLEDGES.on(p.TargetRevisedV2)
def _on_target_revised(entry: ProjectedEntry, data: p.TargetRevisedV2, rows: BufferedRows) -> None:
    if entry.correction is not None:
        _delete_latest_revision(entry, data, rows)
    rows.put(
        revisions,
        cycle=entry.subject,
        target=data.target,
        position=entry.position,
        value=format_points(data.value),
        reason=data.reason,
        noticed=list(data.noticed),
        rx=entry.effective_time,
    )


@PLEDGES.on(p.TargetResultReportedV2)
def _on_target_result_reported(
    entry: ProjectedEntry, data: p.TargetResultReportedV2, rows: BufferedRows
) -> None:
    rows.put(
        results,
        cycle=entry.subject,
        target=data.target,
        unit=data.unit,
        value=format_points(data.value),
        as_of=format_log_time(data.as_of),
        note=data.note,
        rx=entry.effective_time,
        position=entry.position,
    )


@PLEDGES.on_withdrawn(p.PledgeSigned, p.PledgeDeclined)
def _on_signature_or_decline_withdrawn(
    entry: ProjectedEntry, item: EventData, rows: BufferedRows
) -> None:
    for row in rows.where(pledges, cycle=entry.subject):
        rows.delete(signatures, entry.subject, row["version"], identifying_fields(item)["unit"])


@PLEDGES.on_withdrawn(p.PledgeSent)
def _on_submission_withdrawn(
    entry: ProjectedEntry, _item: p.PledgeSent, rows: BufferedRows
) -> None:
    for row in rows.where(pledges, cycle=entry.subject):
        state = "opened" if row["concluded"] is None else "concluded"
        rows.upsert(pledges, entry.subject, state=state, sent=None, document=None, sent_at=None)


@PLEDGES.on_withdrawn(p.TargetRevisedV2)
def _on_target_revision_withdrawn(
    entry: ProjectedEntry, item: p.TargetRevisedV2, rows: BufferedRows
) -> None:
    _delete_latest_revision(entry, item, rows)


def _delete_latest_revision(
    entry: ProjectedEntry, item: p.TargetRevisedV2, rows: BufferedRows
) -> None:
    revised = rows.where(revisions, cycle=entry.subject, target=item.target)
    rows.delete(revisions, entry.subject, item.target, max(row["position"] for row in revised))
