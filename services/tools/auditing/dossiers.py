"""``thidua paper … --evidence``: one dossier file per proposed unit, built from copies of the archive and evidence store."""

from functools import cached_property
from hashlib import sha256
from pathlib import Path
from typing import NamedTuple

from services.portal.features.papers.dossier import (
    Attachment,
    build_dossier,
    render_cluster_wide_drafts,
)
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.portal.papers.details import Details
from services.portal.papers.packing import MAX_DOSSIER_BYTES
from services.portal.papers.provenance import provenance_at_position
from services.reporting.read_models.awards.award_queries import read_awards
from services.tools.auditing.masking import replay_masked
from services.tools.auditing.minutes import write_document
from services.tools.auditing.papers import NoSuchDocumentError
from thidua.client.evidence import sha256_of
from thidua.errors import RejectError
from thidua.language import both, concat
lazy from thidua.audit.verified_archive import HeldFolder


class DossierIncompleteError(RejectError):
    """The error raised, before a dossier is written, if its evidence files are missing or too large in total."""

    remedy = both(
        "Chép lại kho minh chứng rồi lập lại hồ sơ.", "Copy the evidence store again, then repeat."
    )


class GeneratedDossier(NamedTuple):
    """The path of a unit's generated dossier, and the required documents that it still lacks."""

    path: Path
    unit: str
    missing: tuple[str, ...] | None


class EvidenceFolder:
    """A source of evidence files: a copy of the evidence store, or any folder that has the files under any names."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    @cached_property
    def _paths_by_digest(self) -> dict[str, Path]:
        return {sha256_of(path): path for path in sorted(self._folder.iterdir()) if path.is_file()}

    def read_files(self, unit: str, attached: tuple[Attachment, ...]) -> list[bytes]:
        """Return the contents of a unit's evidence files; raise :class:`DossierIncompleteError` listing any that are missing."""
        places = [self._find_file(item.sha256) for item in attached]
        lost = [f"{item.called} ({item.sha256})" for item, path in zip(attached, places, strict=True) if path is None]  # fmt: skip
        if lost:
            listed = "; ".join(lost)
            msg = concat(
                f"{unit}: ",
                both(f"thư mục minh chứng {self._folder} không có", "the evidence folder lacks"),
                f": {listed}",
            )
            raise DossierIncompleteError(msg)
        paths = [item for item in places if item is not None]
        size = sum(item.stat().st_size for item in paths)
        if size > MAX_DOSSIER_BYTES:
            msg = concat(
                f"{unit}: ",
                both(
                    f"hồ sơ có {size} byte, nhiều nhất {MAX_DOSSIER_BYTES}",
                    f"the dossier has {size} bytes, at most {MAX_DOSSIER_BYTES}",
                ),
            )
            raise DossierIncompleteError(msg)
        return [item.read_bytes() for item in paths]

    def _find_file(self, digest: str) -> Path | None:
        stored = self._folder / "files" / digest[:2] / digest
        if stored.is_file() and sha256(stored.read_bytes()).hexdigest() == digest:
            return stored
        return self._paths_by_digest.get(digest)


def write_dossiers(
    archive: HeldFolder,
    cycle: str,
    position: int,
    evidence: Path,
    into: Path,
    details: Details | None = None,
) -> list[GeneratedDossier]:
    """Write the dossier of every proposed unit as a new file; raise :class:`NoSuchDocumentError` if there is none."""
    boxes = BallotArchiveCache(lambda: archive.size, archive.entries)
    origin = archive.checkpoint.origin
    footer = provenance_at_position(
        archive.files, origin, position, sandbox=origin.startswith("sandbox/")
    )
    folder, written = EvidenceFolder(evidence), []
    with replay_masked(archive, position) as read:
        units = dict.fromkeys(row.unit for row in read_awards(read, cycle).rows)
        common = render_cluster_wide_drafts(read, boxes, cycle, footer, details) if units else []
        for unit in units:
            dossier = build_dossier(read, boxes, cycle, unit, footer, common, details)
            if dossier is not None:
                path = into / dossier.name
                write_document(path, dossier.to_zip(folder.read_files(unit, dossier.attached)))
                written.append(GeneratedDossier(path, unit, dossier.missing))
    if not written:
        raise NoSuchDocumentError(cycle, position)
    return written
