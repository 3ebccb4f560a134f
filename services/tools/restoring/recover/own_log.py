"""The log that a machine still has: the check that the keys belong to it, and the repair of its lost half."""

from dataclasses import replace
from functools import partial
from pathlib import Path

from services.backups.verified_log import LogToRestore, verify_for_restore
from services.common.installation.exits import VERIFICATION_ERRORS
from services.common.installation.founding_record import GenesisRecord
from services.notifications.backup import has_addresses
from services.tools.installation.key_files.key_checks import check_keys
from services.tools.installation.key_files.log_key_trust import (
    Claim,
    choose_log_keys,
    find_signing_key,
)
from services.tools.restoring.recover.findings import ArchiveDamagedError, Findings, RedisPart
from services.tools.restoring.repair.lost_entries import (
    restore_lost_archive,
)
from services.tools.restoring.repair.read_models import delete_read_models_beyond
from services.tools.restoring.steps.moments import format_moment
from services.tools.restoring.steps.refilling import refill_redis
from services.tools.restoring.steps.restore_files import NotEmptyError
from thidua.cli.progress import progress_bar
from thidua.clock import from_ms
from thidua.errors import RejectError
from thidua.file_presence import glob
from thidua.language import both, concat
from thidua.log import read_entry
from thidua.tlog.faults import ArchiveUnreadableError
from thidua.tlog.key_fingerprint import read_claimed_policy
from thidua.tlog.log_keys import read_log_keys
from thidua.tlog.policy import Policy
lazy from services.tools.installation.stores import Stores
lazy from services.tools.restoring.recover.keys_copy import KeysCopy


class InstalledError(RejectError):
    """The machine has a log that the recovery must not replace."""

    remedy = both(
        "Chưa đổi gì. Muốn thử bản sao lưu, dùng --rehearse. Muốn bỏ sổ này, xem docs/vi/van-hanh/khoi-phuc.md, mục Làm trống bản cài đặt.",
        "Nothing was changed. To test a backup, use --rehearse. To give up this log, see docs/operate/recover.md, Emptying an installation.",
    )

    def __init__(self, archive: Path, why: str) -> None:
        fault = both("máy này đã có sổ", "this machine already has a log")
        super().__init__(concat(f"{archive}: ", fault, ", ", why))


_OTHER_KEYS = both("thuộc bộ khóa khác", "which belongs to other keys")


def verify_own_log(stores: Stores, findings: Findings, keys: KeysCopy) -> LogToRestore | None:
    """Raise an error unless all that the machine has belongs to *keys*. Return its verified archive, if it has one."""
    if findings.redis is not None:
        check_redis_belongs(stores, findings.redis, keys)
    if not findings.sealed:
        if not (findings.has_record or findings.mark):
            _check_no_files(stores)
        return None
    record = GenesisRecord.read(keys.home)
    public = stores.archive.public
    try:
        if read_claimed_policy(public).root_spki != record.root_spki:
            raise InstalledError(stores.archive.folder, _OTHER_KEYS)
        claims = [Claim(str(public), read_log_keys(public))]
        log_keys = choose_log_keys(record.log_keys, record.root_spki, claims, None)
        policy = Policy(find_signing_key(public, log_keys), root_spki=record.root_spki)
        with progress_bar(both("Kiểm tra", "verifying")) as progress:
            log = verify_for_restore(public, policy, progress)
    except (*VERIFICATION_ERRORS, ArchiveUnreadableError) as fault:
        raise ArchiveDamagedError(stores, fault) from None
    if findings.missing_keys:
        check_keys(None, keys.home, log, log_keys)
    return log


def check_redis_belongs(stores: Stores, redis: RedisPart, keys: KeysCopy) -> None:
    """Raise :class:`InstalledError` if Redis has another log than that of *keys*."""
    record = GenesisRecord.read(keys.home)
    if redis.origin not in {None, record.origin} or redis.root_spki not in {None, record.root_spki}:
        raise InstalledError(stores.archive.folder, _OTHER_KEYS)


def _check_no_files(stores: Stores) -> None:
    """Refuse the evidence files and mail addresses of a machine on which nothing says whose they are."""
    evidence = stores.root / "evidence"
    if any(glob(evidence, "files/*")):
        raise NotEmptyError(str(evidence))
    if has_addresses(stores.root / "notifications"):
        raise NotEmptyError(str(stores.root / "notifications"))


def rebuild_archive(stores: Stores, backup: Path | None, scratch: Path) -> None:
    """Bring back a lost archive from a *backup* that agrees with Redis. The next start seals the later entries again."""
    # The machine's other backups may hold a history that was given up.
    restore_lost_archive(replace(stores, backup=backup, backups_dir=scratch / "no-backups"))


def last_arrival(log: LogToRestore) -> str:
    """Return when the last entry of *log* arrived, as the operator reads it."""
    last = read_entry(*next(log.entries(log.kept.position - 1)))
    return format_moment(from_ms(last.rx_ms))


def refill(
    stores: Stores, log: LogToRestore, reason: str, root_key: Path | None
) -> tuple[bool, bool]:
    """Write the archived entries that Redis lacks. Return whether entries may be lost, and whether the log says so."""
    key = None if root_key is None else log.load_root_key(root_key)
    give_up_after = partial(delete_read_models_beyond, stores)
    result, has_commit_point = refill_redis(
        log, stores.archive.folder, reason, key, stores.home, stores.redis_url, give_up_after
    )
    return not has_commit_point, result["announced"]
