"""
``thidua paper``: a cycle's documents as Word files, and its lists also as workbooks, built from an archive copy.

The files are byte-identical to those that the public pages serve, given the same details.
"""

from pathlib import Path

from pydantic import TypeAdapter, ValidationError

from services.portal.features.papers.catalogue import DOCUMENT_KINDS
from services.portal.features.papers.files import render_files
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.portal.papers.details import Details
from services.portal.papers.provenance import provenance_at_position
from services.reporting.read_models.year.cycles import find_cycle
from services.tools.auditing.masking import replay_masked
from services.tools.auditing.minutes import write_document
from thidua.errors import RejectError
from thidua.given_files import read_file
from thidua.language import both, concat
from thidua.text_files import as_utf8
lazy from thidua.audit.verified_archive import HeldFolder


class NoSuchDocumentError(RejectError):
    """The error raised if the document kind is unknown, or the log lacks the data for it at that position."""

    def __init__(self, requested: str, position: int) -> None:
        known = ", ".join(DOCUMENT_KINDS)
        super().__init__(
            concat(
                f"{requested}: ",
                both(
                    f"đến vị trí {position} chưa đủ số liệu để lập",
                    "not enough data up to that position",
                    en_alone=f"not enough data up to position {position}",
                ),
                "; ",
                both("có", "known"),
                f": {known}",
            )
        )


class UnknownYearError(RejectError):
    """The error raised for a year that the log had not opened by a position."""

    def __init__(self, cycle: str, position: int) -> None:
        super().__init__(
            both(
                f"đến vị trí {position}, sổ không có năm thi đua {cycle}",
                f"up to position {position}, the log has no year {cycle}",
            )
        )


class DetailsFileError(RejectError):
    """The error raised for a file of details that cannot be read."""

    def __init__(self, path: Path) -> None:
        super().__init__(
            concat(
                f"{path}: ",
                both(
                    'cần một tệp JSON dạng {"khóa": "nội dung"}, như tệp lưu từ thẻ Văn bản',
                    "expected a JSON object of texts by key, as saved from the Documents tab",
                ),
            )
        )


class OtherYearError(RejectError):
    """The error raised for details that were saved for another year, whose numbers and dates would be wrong."""

    def __init__(self, path: Path, saved_for: str) -> None:
        super().__init__(
            concat(
                f"{path}: ",
                both(
                    f"tệp lưu cho {saved_for}; hãy nạp nó ở thẻ Văn bản của năm cần lập rồi lưu lại",
                    f"saved for {saved_for}; load it on the Documents tab of the wanted year, and save it again",
                ),
            )
        )


def read_details(path: Path | None, cycle: str) -> Details:
    """Return the details for *cycle* in a JSON file, or none without a *path*. The file need not state its year."""
    if path is None:
        return Details()
    try:
        typed = TypeAdapter(dict[str, str]).validate_json(as_utf8(read_file(path)))
    except OSError, UnicodeError, ValidationError:
        raise DetailsFileError(path) from None
    authority, year = cycle.partition("/")[0], cycle.rpartition("/")[2]
    saved_for = typed.pop("authority", authority), typed.pop("year", year)
    if saved_for != (authority, year):
        raise OtherYearError(path, " ".join(saved_for))
    return Details(typed)


def write_documents(
    archive: HeldFolder,
    cycle: str,
    kind: str | None,
    position: int,
    into: Path,
    details: Details | None = None,
) -> list[Path]:
    """Write all documents of *cycle*, or those of one *kind*, as new files; raise :class:`NoSuchDocumentError` if there are none."""
    boxes = BallotArchiveCache(lambda: archive.size, archive.entries)
    origin = archive.checkpoint.origin
    footer = provenance_at_position(
        archive.files, origin, position, sandbox=origin.startswith("sandbox/")
    )
    written = []
    with replay_masked(archive, position) as read:
        if not find_cycle(read, cycle):
            raise UnknownYearError(cycle, position)
        for file in render_files(read, boxes, cycle, footer, kind, details=details):
            write_document(into / file.name, file.content)
            written.append(into / file.name)
    if not written:
        raise NoSuchDocumentError(" ".join(filter(None, (cycle, kind))), position)
    return written
