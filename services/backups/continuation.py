"""The check of a backup that continues a replayed one. Its cost follows the new entries, and it judges no event."""

from collections.abc import Container, Iterable, Mapping
from itertools import chain
from pathlib import Path

from services.backups.checking import VerifiedBackup, check_evidence
from services.backups.evidence_copy import (
    NOT_FOUND,
    evidence_recorded_as_stored,
    noted_files,
)
from services.backups.history import History, LogEnd
from services.backups.manifest import (
    ARCHIVE,
    MANIFEST,
    MAX_FILE_BYTES,
    InvalidBackupError,
    check_files,
    read_manifest,
)
from services.backups.redis_state import FILE as REDIS
from services.backups.redis_state import parse_snapshot
from services.backups.replayed import Replayed, digest_entries, list_full_tiles
from services.backups.verified_log import check_merkle_tree, final_checkpoint
from thidua.contracts import units as u
from thidua.contracts.envelope import EnvelopeError, FormError
from thidua.deciding.log_index import recorded_event
from thidua.errors import ThiduaError
from thidua.language import message_of
from thidua.log import Entry, read_entry
from thidua.signing import VerifyingKey, parse_jws
from thidua.tlog.tiles import read_inside
lazy from thidua.tlog.policy import Policy


def describe_replay(name: str, verified: VerifiedBackup) -> Replayed:
    """Return the state at the end of the backup *name*, which has just been verified in full."""
    keys = {
        key.kid: (key.alg, key.spki)
        for registry in verified.restoration.rejudging.authentic.registries().values()
        for key in (*registry.keys.values(), *(one.key for one in registry.invitations.values()))
    }
    return Replayed(
        backup=name,
        end=LogEnd.of_backup(verified.manifest),
        unsealed=digest_entries(verified.beyond.entries),
        tiles=list_full_tiles(verified.manifest),
        keys=keys,
        evidence=list(verified.stored_evidence),
        figures=verified.manifest.figures,
    )


def check_continuation(
    folder: Path, policy: Policy, replayed: Replayed, unread: Container[str] = ()
) -> None:
    """
    Check a backup's files, its checkpoint, and the signatures of its entries after the *replayed* backup.

    The files in *unread* are not hashed. Raises the errors of ``verify_backup``, also for a sound backup that does
    not continue the replayed one, so only a full verification can call the backup invalid.
    """
    manifest = read_manifest(folder)
    check_files(folder, manifest.files, unread)
    checkpoint = final_checkpoint(folder / ARCHIVE, policy)
    end = replayed.end
    archive = check_merkle_tree(folder / ARCHIVE, checkpoint, after=end.sealed)
    unsealed = parse_snapshot(read_inside(folder, REDIS, MAX_FILE_BYTES)).entries
    history = History(archive.size + len(unsealed), archive)
    if LogEnd.of_backup(manifest) != LogEnd(history.position, archive.size, checkpoint.root.hex()):
        raise InvalidBackupError(
            MANIFEST, f"{history.position} entries", str(manifest.log.position)
        )
    later = list(chain(archive.entries(end.sealed), enumerate(unsealed, archive.size + 1)))
    known = (raw for position, raw in later if position <= end.position)
    if not (
        history.continues(end)
        and digest_entries(known) == replayed.unsealed
        and set(replayed.tiles) <= set(manifest.files)
    ):
        raise InvalidBackupError(ARCHIVE, f"the log of {replayed.backup}", "another")
    new = [(position, raw) for position, raw in later if position > end.position]
    _check_signatures(new, replayed.keys)
    stored = evidence_recorded_as_stored(new, replayed.evidence)
    check_evidence(folder, manifest, stored, noted_files(manifest.absent, NOT_FOUND))


def _check_signatures(
    entries: Iterable[tuple[int, bytes]], earlier_keys: Mapping[str, tuple[str, str]]
) -> None:
    keys = dict(earlier_keys)
    for position, raw in entries:
        try:
            entry = read_entry(position, raw)
            # The entry of a malformed event holds only a summary.
            if entry.jws is None:
                continue
            signed = parse_jws(entry.jws)
            algorithm, spki = keys[signed.kid]
            signed.verify(VerifyingKey.from_spki(spki, algorithm))
            keys |= _introduced_keys(entry)
        except (ThiduaError, EnvelopeError, FormError, KeyError) as error:
            where = f"position {position}"
            raise InvalidBackupError(where, "a known key's signature", message_of(error)) from None


def _introduced_keys(entry: Entry) -> dict[str, tuple[str, str]]:
    if not entry.is_recorded:
        return {}
    match data := recorded_event(entry).data:
        case u.KeyRegisteredV2() | u.InvitationIssued() | u.InvitationAccepted():
            return {data.kid: (data.alg, data.spki)}
        case u.KeyRotated():
            return {data.new_kid: (data.alg, data.spki)}
        case _:
            return {}
