"""The read model of what a secretary enters about a conference: the final vote counts, the discussion and the conclusions."""

from dataclasses import dataclass

from services.reporting.engine.columns import (
    code_column,
    define_table,
    digest_column,
    position_column,
    text_column,
)
from services.reporting.engine.projection import Projection
from thidua.contracts import ballots as b
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

recorded_votes = define_table(
    "recorded_votes",
    "Các cuộc biểu quyết, bỏ phiếu được ghi theo số phiếu đã kiểm",
    "Ballots that were recorded from their finished count",
    code_column("cycle", key=True),
    code_column("ballot", key=True),
    code_column("method", "giơ tay hoặc phiếu giấy", "show of hands or paper"),
    text_column(
        "record", "số, ngày của biên bản kiểm phiếu", "number and date of the counting record"
    ),
    digest_column("document"),
    text_column("by", "bên gửi", "publisher"),
    position_column(),
)
proceedings = define_table(
    "proceedings",
    "Thảo luận và kết luận của hội nghị",
    "Discussion and conclusions of conferences",
    code_column("cycle", key=True),
    code_column("conference", key=True),
    text_column("discussion", "ý kiến thảo luận", "discussion"),
    text_column("conclusions", "kết luận", "conclusions"),
    position_column(),
)

CONFERENCE_RECORDS = Projection(
    "conference_records", "Ghi chép hội nghị", "Conference records", 1, recorded_votes, proceedings
)
CONFERENCE_RECORDS.copy(b.ProceedingsRecorded, proceedings)
CONFERENCE_RECORDS.delete_when_withdrawn(b.ConferenceOpened, proceedings)


@CONFERENCE_RECORDS.on(b.VoteRecorded)
def _on_vote_recorded(entry: ProjectedEntry, data: b.VoteRecorded, rows: BufferedRows) -> None:
    rows.put(
        recorded_votes,
        cycle=entry.subject,
        ballot=data.ballot,
        method=data.method,
        record=data.record,
        document=data.document,
        by=entry.source,
        position=entry.position,
    )


@dataclass(frozen=True, slots=True)
class VoteRecord:
    """
    The source of a ballot that was entered afterwards from its final count, instead of being held in the system.

    ``method`` is ``hands`` or ``paper``. ``record`` is the number and date of the signed counting minutes,
    and ``document`` is the hash of their scan. ``by`` is the publisher of the log entry at ``position``.
    """

    method: str
    record: str | None
    document: str | None
    by: str
    position: int


def read_vote_records(read: ReadSnapshot, cycle: str) -> dict[str, VoteRecord]:
    """Return the source details of each ballot of a cycle that was entered afterwards from its final count, by ballot code."""
    return {
        row["ballot"]: VoteRecord(*(row[name] for name in VoteRecord.__slots__))
        for row in read.rows(recorded_votes, cycle=cycle)
    }
