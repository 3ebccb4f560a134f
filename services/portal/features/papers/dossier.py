"""A unit's dossier as a ZIP archive: its uploads, the generated documents and an index with hashes and missing items."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from hashlib import sha256
from typing import Final, NamedTuple

from services.portal.features.papers.catalogue import DOCUMENT_KINDS
from services.portal.features.papers.files import File, render_files
from services.portal.papers.blocks import (
    BulletList,
    Column,
    Heading,
    OfficialDocument,
    Paragraph,
    Table,
    Title,
)
from services.portal.papers.packing import reproducible_zip
from services.reporting.read_models.awards.award_queries import read_awards
from services.reporting.read_models.dossier_queries import list_dossiers
from services.reporting.read_models.log.entries import last_arrival_time
from services.reporting.read_models.registry.organisations import read_cluster_terminology
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.rulebook.requirements import (
    missing_required_documents,
    required_documents,
)
from services.reporting.read_models.scoring.score_queries import list_uploads_of_file
from services.reporting.read_models.takedowns import files_taken_down
from thidua.contracts.subject import parse_subject
lazy from services.portal.papers.ballot_archives import BallotArchiveCache
lazy from services.portal.papers.details import Details
lazy from services.portal.papers.provenance import Provenance
lazy from services.portal.papers.word import to_word  # keeps the Word library out of startup
lazy from services.reporting.engine.snapshot import ReadSnapshot

_UNIT_DOCUMENTS: Final = ("dang-ky", "tu-cham-diem", "bien-ban-kiem-tra", "bao-cao-thanh-tich", "bien-ban-hoi-dong")  # fmt: skip
CLUSTER_DOCUMENTS: Final = (
    "xep-hang",
    "bien-ban-kiem-phieu",
    "bien-ban-hoi-nghi",
    "dinh-chinh-bien-ban",
    "to-trinh",
)
Draft = tuple[str, File]
"""A generated document's display name and file."""


class Attachment(NamedTuple):
    """A file uploaded with a dossier: its path in the archive, its display name and its hash."""

    name: str
    called: str
    sha256: str


@dataclass(frozen=True, slots=True)
class Dossier:
    """
    The contents of a dossier archive: *files* are generated, *attached* are in the evidence store.

    *missing* names the required documents that the unit has not sent; it is ``None`` if the authority has no
    checklist.
    """

    name: str
    files: tuple[File, ...]
    attached: tuple[Attachment, ...]
    missing: tuple[str, ...] | None

    def to_zip(self, contents: Iterable[bytes] = ()) -> bytes:
        """
        Return the award dossier as a ZIP archive.

        The optional argument *contents* holds the bytes of the attached files, in order.
        """
        files = [(item.name, item.content) for item in self.files]
        sent = zip((item.name for item in self.attached), contents, strict=False)
        return reproducible_zip([*files, *sent])


def uploaded_files(read: ReadSnapshot, cycle: str, unit: str) -> tuple[Attachment, ...]:
    """Return the files uploaded with a unit's dossier, with later additions last, except those taken down."""
    dossier = next((item for item in list_dossiers(read, cycle) if item.unit == unit), None)
    documents = [*dossier.documents, *dossier.added] if dossier else []
    attached = []
    for place, item in enumerate(documents, 1):
        if read.first(
            files_taken_down, authority=parse_subject(cycle).authority, sha256=item["sha256"]
        ):
            continue
        stored = list_uploads_of_file(read, item["sha256"])
        # The extension of the stored name is the file type that the evidence store detected.
        extensions = [row["name"].rpartition(".")[2] for row in stored if row["position"]]
        extension = extensions[0] if extensions and extensions[0].isalnum() else "bin"
        name = f"da-gui/{place:02}-{item['kind']}.{extension}"
        attached.append(Attachment(name, item["name"], item["sha256"]))
    return tuple(attached)


def missing_documents(read: ReadSnapshot, cycle: str, unit: str) -> tuple[str, ...] | None:
    """Return the names of the documents missing from a unit's dossier, or ``None`` if the authority has no checklist."""
    required = required_documents(read, cycle)
    if required is None:
        return None
    dossier = next((item for item in list_dossiers(read, cycle) if item.unit == unit), None)
    proposed = [item.award for item in read_awards(read, cycle).rows if item.unit == unit]
    kinds = {item["kind"] for item in (*dossier.documents, *dossier.added)} if dossier else set()
    titles = dossier.titles if dossier and dossier.titles else proposed
    return tuple(item.name_vi for item in missing_required_documents(required, titles, kinds))


def render_cluster_wide_drafts(
    read: ReadSnapshot,
    boxes: BallotArchiveCache,
    cycle: str,
    footing: Provenance,
    details: Details | None = None,
) -> list[Draft]:
    """Generate the cluster-wide documents that every unit's dossier includes."""
    return _render_drafts(read, boxes, cycle, footing, details, CLUSTER_DOCUMENTS)


def build_dossier(
    read: ReadSnapshot,
    boxes: BallotArchiveCache,
    cycle: str,
    unit: str,
    footing: Provenance,
    common: Sequence[Draft] | None = None,
    details: Details | None = None,
) -> Dossier | None:
    """
    Build a unit's award dossier, or return ``None`` if the unit was not proposed for an award.

    When building several dossiers, pass the documents that they share as the argument *common*, so that those
    are generated only once.
    """
    if unit not in {item.unit for item in read_awards(read, cycle).rows}:
        return None
    if common is None:
        common = render_cluster_wide_drafts(read, boxes, cycle, footing, details)
    drafts = [*_render_drafts(read, boxes, cycle, footing, details, _UNIT_DOCUMENTS, unit), *common]

    attached, missing = uploaded_files(read, cycle, unit), missing_documents(read, cycle, unit)
    papers = [file for _, file in drafts]
    hashes = [(item.name, sha256(item.content).hexdigest()) for item in papers]
    labelled_hashes = [
        (f"{name} ({file.name})", digest)
        for (name, file), (_, digest) in zip(drafts, hashes, strict=True)
    ]
    index = _build_index(read, cycle, unit, attached, labelled_hashes, missing)
    index_file = File("danh-muc.docx", to_word(index, footing))
    hashes = [(index_file.name, sha256(index_file.content).hexdigest()), *hashes]
    sums = [*hashes, *((item.name, item.sha256) for item in attached)]
    text = "".join(f"{digest}  {name}\n" for name, digest in sums)
    subject = parse_subject(cycle)
    return Dossier(
        f"ho-so-{subject.cluster}-{subject.year}-{unit}-{footing.position}.zip",
        (index_file, File("SHA256SUMS", text.encode()), *papers),
        attached,
        missing,
    )


def _render_drafts(
    read: ReadSnapshot,
    boxes: BallotArchiveCache,
    cycle: str,
    footing: Provenance,
    details: Details | None,
    codes: Iterable[str],
    unit: str | None = None,
) -> list[Draft]:
    return [
        (DOCUMENT_KINDS[code].vi, File(f"lap-tu-so/{file.name}", file.content))
        for code in codes
        for file in render_files(
            read, boxes, cycle, footing, code, unit, details, with_annulled=False
        )
    ]


def _build_index(
    read: ReadSnapshot,
    cycle: str,
    unit: str,
    attached: Iterable[Attachment],
    hashes: Iterable[tuple[str, str]],
    missing: tuple[str, ...] | None,
) -> OfficialDocument:
    """Build the dossier's index of uploaded, missing and generated documents."""
    sent = [(f"{upload.called} ({upload.name})", upload.sha256) for upload in attached]
    state: tuple[Paragraph | BulletList, ...]
    if missing is None:
        state = (Paragraph("Cơ quan chủ trì chưa quy định thành phần hồ sơ của năm nay."),)
    elif missing:
        state = (Paragraph("Còn thiếu theo quy định của cơ quan chủ trì:"), BulletList(missing))
    else:
        state = (Paragraph("Đủ thành phần theo quy định của cơ quan chủ trì."),)
    year = read_cluster_terminology(read, cycle).year(parse_subject(cycle).year)
    moment = last_arrival_time(read)
    if moment is None:
        msg = f"{cycle} is known from entries, and each has its moment"
        raise AssertionError(msg)
    return OfficialDocument(
        f"Danh mục hồ sơ của {unit}, {cycle}",
        moment,
        (
            Title(
                "DANH MỤC HỒ SƠ",
                f"Đề nghị khen thưởng năm {year}, {get_name_lookup(read).full_name(unit)}",
            ),
            Heading("I. Thành phần hồ sơ"),
            *state,
            Heading("II. Văn bản đơn vị đã gửi"),
            _file_checksum_table("Văn bản đã gửi", sent)
            if sent
            else Paragraph("Đơn vị chưa gửi văn bản nào."),
            Heading("III. Bản nháp lập từ sổ thi đua, để đối chiếu hoặc để điền và ký"),
            _file_checksum_table("Bản nháp", hashes),
        ),
    )


def _file_checksum_table(caption: str, files: Iterable[tuple[str, str]]) -> Table:
    columns = (Column("TT", 12, figures=True), Column("Văn bản", 68), Column("Mã băm SHA-256", 80))
    return Table(caption, columns, tuple((f"{at}", *item) for at, item in enumerate(files, 1)))
