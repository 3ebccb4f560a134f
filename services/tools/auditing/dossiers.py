"""``thidua paper … --evidence``: each proposed unit's dossier as one file, from copies of the archive and of the evidence store."""

from __future__ import annotations

from functools import cached_property
from hashlib import sha256
from typing import TYPE_CHECKING, NamedTuple

from services.portal.documents.boxes import Boxes
from services.portal.documents.dossier import MOST_BYTES, common_drafts, dossier_of
from services.portal.documents.footing import footing
from services.reporting.projections.awards import awards_of
from services.tools.auditing.minutes import write_paper
from services.tools.auditing.replaying import replayed
from thidua.client.evidence import sha256_of
from thidua.errors import RejectError

if TYPE_CHECKING:
    from pathlib import Path

    from services.portal.documents.dossier import Attached
    from thidua.audit.verified_archive import HeldFolder


class DossierIncompleteError(RejectError):
    """Files that a unit sent are not in the folder of evidence, or are too large together; nothing of its dossier was written."""

    remedy = (
        "Chép lại kho minh chứng rồi lập lại hồ sơ. / Copy the evidence store again, then repeat."
    )


class DossierMade(NamedTuple):
    """Where a unit's dossier was written, and which papers it still needs."""

    path: Path
    unit: str
    missing: tuple[str, ...] | None


class EvidenceFolder:
    """A copy of the evidence store, or any folder with the files themselves, whatever they are called."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    @cached_property
    def _loose(self) -> dict[str, Path]:
        return {sha256_of(one): one for one in sorted(self._folder.iterdir()) if one.is_file()}

    def contents(self, unit: str, attached: tuple[Attached, ...]) -> list[bytes]:
        """The bytes of a unit's files; raises :class:`DossierIncompleteError`, which names all that are not here."""
        places = [self._place(one.sha256) for one in attached]
        lost = [f"{one.called} ({one.sha256})" for one, at in zip(attached, places, strict=True) if at is None]  # fmt: skip
        if lost:
            told = "; ".join(lost)
            msg = f"{unit}: thư mục minh chứng {self._folder} không có / the evidence folder lacks: {told}"
            raise DossierIncompleteError(msg)
        found = [one for one in places if one is not None]
        size = sum(one.stat().st_size for one in found)
        if size > MOST_BYTES:
            msg = (
                f"{unit}: hồ sơ có {size} byte, nhiều nhất {MOST_BYTES} / the dossier is too large"
            )
            raise DossierIncompleteError(msg)
        return [one.read_bytes() for one in found]

    def _place(self, digest: str) -> Path | None:
        kept = self._folder / "files" / digest[:2] / digest
        if kept.is_file() and sha256(kept.read_bytes()).hexdigest() == digest:
            return kept
        return self._loose.get(digest)


def write_dossiers(
    held: HeldFolder, cycle: str, position: int, evidence: Path, into: Path
) -> list[DossierMade]:
    """Write the dossier of every proposed unit as a new file."""
    boxes = Boxes(lambda: held.size, held.entries)
    origin = held.checkpoint.origin
    under = footing(held.files, origin, position, sandbox=origin.startswith("sandbox/"))
    folder, written = EvidenceFolder(evidence), []
    with replayed(held.pages, position) as read:
        units = dict.fromkeys(one.unit for one in awards_of(read, cycle).rows)
        common = common_drafts(read, boxes, cycle, under) if units else []
        for unit in units:
            dossier = dossier_of(read, boxes, cycle, unit, under, common)
            if dossier is not None:
                path = into / dossier.name
                write_paper(path, dossier.archive(folder.contents(unit, dossier.attached)))
                written.append(DossierMade(path, unit, dossier.missing))
    return written
