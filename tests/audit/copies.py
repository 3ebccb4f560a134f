"""Copies of a sealed archive, with methods that tamper with them as a holder of the log's key could."""

import shutil
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from services.reporting.projector.fingerprint import projection_versions
from services.reporting.projector.temporary_rebuilds import temporary_rebuild
from services.tools.demo.sandbox import JUDGES
from thidua.atomic_files import write_whole
from thidua.audit.verifying import Task, Verified, verify
from thidua.tlog.kept_notes import KeptNotes
from thidua.tlog.notes import NoteSigner, read_checkpoint, unsigned
from thidua.tlog.prints import FOLDER, PublishedPrints, read_prints
from thidua.tlog.tiles import CHECKPOINT, KEPT, TileFolder, kept_path
from thidua.tlog.writing import TileWriter
lazy from thidua.tlog.policy import Policy


@dataclass(frozen=True)
class Copy:
    """An archive folder, the key that sealed it, and the policy to verify it against."""

    folder: Path
    signer: NoteSigner
    policy: Policy

    @property
    def size(self) -> int:
        """The number of entries that the latest checkpoint covers."""
        return read_checkpoint((self.folder / CHECKPOINT).read_bytes()).size

    def copied(self, folder: Path) -> Copy:
        """Copy the archive to *folder* so that a test can tamper with it."""
        shutil.copytree(self.folder, folder)
        return Copy(folder, self.signer, self.policy)

    def entries(self) -> list[bytes]:
        """Return all sealed entries."""
        return [raw for _, raw in TileFolder(self.folder, self.size).entries()]

    def verify(
        self, policy: Policy | None = None, *, signatures: bool = True, jobs: int = 0
    ) -> Verified:
        """Run the full verification and return its report."""
        task = Task(
            self.folder,
            policy or self.policy,
            judges=JUDGES,
            rebuilding=temporary_rebuild,
            signatures=signatures,
            jobs=jobs,
        )
        return verify(task)

    def verify_without_application(self) -> Verified:
        """Verify with the library only, without replaying decisions or rebuilding read models."""
        return verify(Task(self.folder, self.policy))

    def sealed_again(self, entries: Sequence[bytes], signer: NoteSigner | None = None) -> None:
        """Replace the archive with a new one that contains *entries*, as a holder of the log's key could."""
        signer = signer or self.signer
        shutil.rmtree(self.folder)
        writer = TileWriter(self.folder)
        writer.add(entries)
        checkpoint = unsigned(signer.name, len(entries), writer.write())
        note = checkpoint.signed(signer.line(checkpoint.text)).note.encode()
        write_whole(self.folder / kept_path(len(entries)), note)
        write_whole(self.folder / CHECKPOINT, note)

    def publish(
        self, prints: dict[str, str], position: int, named: Mapping[str, str] | None = None
    ) -> None:
        """Publish *prints* signed with the log's key, using the current read-model versions unless *named* is given."""
        model_versions = projection_versions() if named is None else named
        published = PublishedPrints(self.signer.name, position, prints, model_versions)
        write_whole(self.folder / published.path, published.signed(self.signer).encode())

    def published(self) -> dict[str, str]:
        """Return the fingerprints published for the latest checkpoint."""
        note = (self.folder / FOLDER / f"{self.size:012d}").read_bytes()
        return dict(read_prints(note, self.policy.log).prints)

    def pack(self) -> None:
        """Pack all notes except the latest, as archive compaction does with old notes."""
        for folder in (KEPT, FOLDER):
            notes = KeptNotes(self.folder, folder)
            if older := notes.alone()[:-1]:
                notes.pack(older)

    def without_figures(self) -> None:
        """Delete the published fingerprints."""
        shutil.rmtree(self.folder / FOLDER)
