"""Export of documents as editable files: Word for all of them, and Excel as well for lists."""

from collections.abc import Iterator
from dataclasses import dataclass

from services.portal.features.papers.catalogue import (
    DocumentKind,
    available_documents,
    build_document,
)
from services.portal.papers.packing import MEDIA
from thidua.contracts.subject import parse_subject
lazy from services.portal.papers.ballot_archives import BallotArchiveCache
lazy from services.portal.papers.blocks import OfficialDocument
lazy from services.portal.papers.details import Details
lazy from services.portal.papers.provenance import Provenance
lazy from services.portal.papers.word import to_word  # keeps office libraries out of startup
lazy from services.portal.papers.workbook import (
    to_workbook,  # keeps office libraries out of startup
)
lazy from services.reporting.engine.snapshot import ReadSnapshot


@dataclass(frozen=True, slots=True)
class File:
    """A file's name and content."""

    name: str
    content: bytes


def file_extensions(kind: DocumentKind) -> tuple[str, ...]:
    """Return the file extensions in which a kind of document is available."""
    return tuple(MEDIA) if kind.is_list else ("docx",)


def render_file(
    paper: OfficialDocument,
    kind: DocumentKind,
    cycle: str,
    about: str,
    footing: Provenance,
    ending: str,
) -> File:
    """Render a document as a file, named after its kind, subject and log position."""
    write = to_word if ending == "docx" else to_workbook
    subject = parse_subject(cycle)
    name = f"{kind.code}-{subject.cluster}-{subject.year}-{about}-{footing.position}.{ending}"
    return File(name, write(paper, footing))


def render_files(
    read: ReadSnapshot,
    boxes: BallotArchiveCache,
    cycle: str,
    footing: Provenance,
    code: str | None = None,
    only: str | None = None,
    details: Details | None = None,
    *,
    with_annulled: bool = True,
) -> Iterator[File]:
    """
    Yield a file for every official document that can be generated.

    The argument *code* limits the result to one kind of document, and *only* to one subject, such as a unit.
    """
    for kind, abouts in available_documents(read, boxes, cycle, with_annulled=with_annulled):
        if code not in (None, kind.code):
            continue
        for about in abouts:
            paper = (
                build_document(read, boxes, kind, cycle, about, details)
                if only in (None, about)
                else None
            )
            if paper is not None:
                for ending in file_extensions(kind):
                    yield render_file(paper, kind, cycle, about, footing, ending)
