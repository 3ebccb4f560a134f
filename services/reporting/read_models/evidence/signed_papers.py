"""The read model of uploaded signed documents, each linked to the event from which it was generated."""

from dataclasses import dataclass

from services.reporting.engine.columns import (
    code_column,
    define_table,
    digest_column,
    event_hash_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projection import Projection
from services.reporting.read_models.log.timeline import TimelineEntry, find_timeline_entry
from thidua.contracts import units as u
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

signed_papers = define_table(
    "signed_papers",
    "Bản đã ký của các văn bản",
    "Signed documents",
    code_column("cycle", key=True),
    text_column(
        "event",
        "mã băm sự kiện của văn bản",
        "hash of the event that the document is based on",
        key=True,
    ),
    digest_column("document", "mã băm tệp", "SHA-256 of the file", key=True),
    code_column("unit"),
    timestamp_column("rx"),
    event_hash_column(),
    position_column(),
)

SIGNED_PAPERS = Projection("signed-papers", "Bản đã ký", "Signed documents", 2, signed_papers)
SIGNED_PAPERS.delete_when_withdrawn(u.PaperAttached, signed_papers)


@SIGNED_PAPERS.on(u.PaperAttached)
def _on_signed_document_attached(
    entry: ProjectedEntry, data: u.PaperAttached, rows: BufferedRows
) -> None:
    rows.put(
        signed_papers,
        cycle=entry.subject,
        event=data.event,
        document=data.document,
        unit=entry.unit,
        rx=entry.effective_time,
        hash=entry.hash,
        position=entry.position,
    )


@dataclass(frozen=True, slots=True)
class SignedPaper:
    """An uploaded signed document, the event that it documents, and the unit that attached it."""

    about: TimelineEntry
    document: str
    unit: str | None
    rx: str
    position: int


def list_signed_documents(read: ReadSnapshot, cycle: str) -> list[SignedPaper]:
    """Return a cycle's signed documents in the order in which they were attached."""
    rows = sorted(read.rows(signed_papers, cycle=cycle), key=lambda row: row["position"])
    return [
        SignedPaper(about, row["document"], row["unit"], row["rx"], row["position"])
        for row in rows
        if (about := find_timeline_entry(read, event=row["event"])) is not None
    ]
