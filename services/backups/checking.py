"""
Offline verification of a backup.

It checks the file hashes, the archive's checkpoint, each entry's signature, and each decision to accept or
refuse an event.
"""

from collections.abc import Container, Iterable
from dataclasses import dataclass
from itertools import islice
from pathlib import Path

from services.backups.create import read_model_schemas
from services.backups.evidence_copy import (
    CONTENTS,
    EVIDENCE,
    NOT_FOUND,
    StoredEvidence,
    evidence_recorded_as_stored,
    noted_files,
)
from services.backups.manifest import (
    ARCHIVE,
    MANIFEST,
    MAX_FILE_BYTES,
    InvalidBackupError,
    Manifest,
    ManifestFingerprints,
    check_files,
    read_manifest,
)
from services.backups.redis_state import FILE as REDIS
from services.backups.redis_state import RedisSnapshot, parse_snapshot
from services.backups.verified_log import LogToRestore, verify_for_restore
from services.reporting.projector.temporary_rebuilds import fingerprints_at_position
from thidua.audit.verifying import Progress
from thidua.language import both, english, message_of
from thidua.log import EntryError
from thidua.tlog.tiles import read_inside
lazy from thidua.tlog.policy import Policy


@dataclass(frozen=True, slots=True)
class VerifiedBackup:
    """
    A backup that passed verification.

    The field ``equal`` lists the read models that were rebuilt and matched the content hashes in the backup.
    The field ``unlike`` lists the read models that could not be compared, because their schema has changed
    since the backup. The field ``missing_evidence`` lists the hashes of the evidence files that it lacks, and
    ``stored_evidence`` the files that its log records.
    """

    manifest: Manifest
    restoration: LogToRestore
    beyond: RedisSnapshot
    equal: tuple[str, ...]
    unlike: tuple[str, ...]
    missing_evidence: tuple[str, ...] = ()
    stored_evidence: tuple[StoredEvidence, ...] = ()


def verify_backup(
    folder: Path,
    policy: Policy,
    *,
    figures: bool = True,
    allow_noted_gaps: bool = False,
    unread: Container[str] = (),
    progress: Progress = lambda *_: None,
) -> VerifiedBackup:
    """
    Verify a backup against a trust policy (a list of trusted keys) that does not come from the backup itself.

    If the argument *figures* is true, also rebuild the read models and compare them with the hashes in the
    backup. If *allow_noted_gaps* is true, evidence files may be missing if the manifest notes that. The
    files in *unread* are not hashed. Raises :class:`InvalidBackupError` or an archive verification error that
    names the file or log position.
    """
    manifest = read_manifest(folder)
    check_files(folder, manifest.files, unread)
    restoration = verify_for_restore(folder / ARCHIVE, policy, progress)
    if (manifest.origin, manifest.log.sealed) != (
        restoration.origin,
        restoration.archived_entry_count,
    ):
        actual = f"{manifest.origin} {manifest.log.sealed}"
        expected = f"{restoration.origin} {restoration.archived_entry_count}"
        raise InvalidBackupError(MANIFEST, expected, actual)
    beyond = parse_snapshot(read_inside(folder, REDIS, MAX_FILE_BYTES))
    for position, raw in enumerate(beyond.entries, restoration.archived_entry_count + 1):
        try:
            restoration.add(raw)
        except EntryError as error:
            raise InvalidBackupError(
                f"{REDIS} {position}", english("an entry", vi_alone="một mục"), message_of(error)
            ) from None
    if restoration.kept.position != manifest.log.position:
        actual = str(restoration.kept.position)
        raise InvalidBackupError(
            REDIS,
            english(f"{manifest.log.position} entries", vi_alone=f"{manifest.log.position} mục"),
            actual,
        )
    equal, unlike = _compare_read_models(manifest.figures if figures else None, restoration)
    missing = noted_files(manifest.absent, NOT_FOUND) if allow_noted_gaps else ()
    stored = tuple(evidence_recorded_as_stored(restoration.entries(0)))
    check_evidence(folder, manifest, stored, missing)
    return VerifiedBackup(manifest, restoration, beyond, equal, unlike, missing, stored)


def read_log_page(restoration: LogToRestore, after: int, most: int) -> list[tuple[int, bytes]]:
    """
    Return the next page of log entries after the given position, for rebuilding the read models.

    The argument *most* is the page size.
    """
    return list(islice(restoration.entries(after), most))


def _compare_read_models(
    figures: ManifestFingerprints | None, restoration: LogToRestore
) -> tuple[tuple[str, ...], tuple[str, ...]]:
    if figures is None:
        return (), ()
    if figures.position > restoration.kept.position:
        actual = str(figures.position)
        raise InvalidBackupError(
            "figures",
            english(
                f"at most position {restoration.kept.position}",
                vi_alone=f"không quá vị trí {restoration.kept.position}",
            ),
            actual,
        )
    current_shapes = read_model_schemas()
    built = fingerprints_at_position(
        lambda *page: read_log_page(restoration, *page), figures.position
    )
    unlike = sorted(
        name for name, shape in figures.shapes.items() if current_shapes.get(name) != shape
    )
    equal = sorted(figures.fingerprints.keys() - set(unlike))
    for name in equal:
        if built[name] != figures.fingerprints[name]:
            raise InvalidBackupError(
                english(
                    f"read model {name} @ {figures.position}",
                    vi_alone=f"bảng số liệu {name} @ {figures.position}",
                ),
                figures.fingerprints[name],
                built[name],
            )
    return tuple(equal), tuple(unlike)


def check_evidence(
    folder: Path, manifest: Manifest, stored: Iterable[StoredEvidence], excused: tuple[str, ...]
) -> None:
    """
    Check a backup's evidence files.

    Each file must be named after its hash, and every file that the log lists as *stored* must be present,
    unless its hash is in *excused*.
    """
    files = folder / CONTENTS
    present = {path.name for path in files.rglob("*") if path.is_file()}
    for file in manifest.files:
        name = file.path.rpartition("/")[2]
        if file.path.startswith(CONTENTS) and name != file.sha256:
            raise InvalidBackupError(file.path, f"sha256 {name}", file.sha256)
    if manifest.evidence is None:
        return
    for _, _, sha256, position in stored:
        if sha256 not in present and sha256 not in excused:
            where = f"{EVIDENCE} {sha256}"
            raise InvalidBackupError(
                where,
                english(
                    f"stored (position {position})", vi_alone=f"tệp đã lưu (vị trí {position})"
                ),
                both("không có", "is missing"),
            )
