"""``thidua backup``: the command that backs up a running system or verifies an existing backup."""

import asyncio
import os
from collections.abc import Iterator
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path
from typing import Annotated

import typer

from services.backup_schedule.off_machine import check_other_disk
from services.backups.atomic_folder import TargetExistsError
from services.backups.checking import VerifiedBackup, verify_backup
from services.backups.create import (
    LATER_ENTRIES_COMMITTED,
    check_folders_separate,
    omission_message,
)
from services.backups.destination import check_manual_target
from services.backups.marker import record_backup, record_verification
from services.backups.settings import BackupSettings
from services.backups.verified_log import load_trust_policy
from services.backups.writing import back_up_from_settings
from services.common.access.mode import LABELS
from services.common.installation.exits import VERIFICATION_ERRORS, exit_on_error
from services.common.installation.home_folder import POLICY_FILE, RECORD
from services.tools.backing_up.backup_trust import trust_backup
from services.tools.backing_up.encrypted_keys import open_keys_copy, write_keys_copy
from services.tools.installation.key_files.key_checks import (
    CheckedKeys,
    check_keys,
    find_genesis_folder,
    format_key_findings,
)
from services.tools.installation.key_files.root_key import warn_if_copy_lacks_root_key
from services.tools.options import (
    HOME,
    ArchiveDir,
    DatabaseUrl,
    EvidenceDir,
    Home,
    PlainKeys,
    PolicyFile,
    RedisUrl,
    SameDisk,
    Target,
)
from thidua.cli.answers import AsJson, show
from thidua.cli.help import command_help
from thidua.cli.progress import progress_bar
from thidua.cli.terminal import echo
from thidua.clock import WallClock
from thidua.errors import RejectError
from thidua.file_presence import exists
from thidua.language import both, concat, join, labelled
from thidua.tlog.log_keys import LOG_KEYS
lazy from services.backups.manifest import KeysManifest, Manifest

MIB = 1 << 20
_TRIAL_REASON = "Kiểm tra bản sao lưu"
_FORMER_KEY = both(
    "chỉ có chữ ký của khóa cũ, người giữ khóa đó cũng có thể đã tạo ra bản này; khôi phục cần --accept-former-key",
    "signed only by a former key, whose holder could have made it; a restore needs --accept-former-key",
)


@command_help(
    """
    Sao lưu hệ thống đang chạy, hoặc kiểm tra bản sao lưu.

    Với `thidua serve`, chạy qua `thidua admin` như trong ví dụ. Với Compose, dùng container `operator`. Thư mục phải
    chưa có và chỉ xuất hiện khi đã ghi xong. Bản sao lưu không chứa khóa: --keys ghi bản sao khóa có mã hóa ra nơi
    khác. --check kiểm tra bản sao lưu và khóa như khi khôi phục, không ghi gì vào sổ.
    """,
    examples=[
        "thidua admin --data thidua-data backup backup-1 --keys /mnt/usb/keys-1",
        "thidua admin --data thidua-data backup backup-1 --keys /mnt/usb/keys-1 --check",
    ],
)
def backup(
    folder: Target,
    *,
    check_only: Annotated[
        bool,
        typer.Option(
            "--check",
            help=both(
                "Kiểm tra bản sao lưu đã có, không tạo bản mới.",
                "Verify an existing backup instead of creating one.",
            ),
        ),
    ] = False,
    keys: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Chép khóa vào thư mục mới này, nằm ngoài bản sao lưu. Với --check: bản sao khóa cần kiểm thay cho khóa trong HOME.",
                "Copy the keys to this new folder, which must be outside the backup. With --check: the copy to test in place of HOME's keys.",
            )
        ),
    ] = None,
    secrets: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Thư mục khóa và mật khẩu, như deploy/secrets. Mặc định: HOME.",
                "Folder of keys and passwords, such as deploy/secrets. Default: HOME.",
            ),
            envvar="THIDUA_SECRETS_DIR",
        ),
    ] = None,
    configuration: Annotated[
        list[Path] | None,
        typer.Option(
            help=both(
                "Tệp thiết lập không chứa bí mật cần sao lưu kèm, như .env. Có thể nêu nhiều lần.",
                "A settings file without secrets to include, such as .env. May be repeated.",
            ),
            envvar="THIDUA_CONFIGURATION",
        ),
    ] = None,
    is_plain: PlainKeys = False,
    same_disk: SameDisk = False,
    archive: ArchiveDir = None,
    evidence: EvidenceDir = None,
    database_url: DatabaseUrl = None,
    redis_url: RedisUrl = None,
    policy: PolicyFile = None,
    home: Home = HOME,
    as_json: AsJson = False,
) -> None:
    """
    Back up the whole running system, or check a backup.

    With `thidua serve`, run it through `thidua admin`, as in the examples. With Compose, use the `operator` container.
    The folder must not exist yet and is created atomically. Keys are never included: --keys writes an encrypted
    copy elsewhere. --check applies the tests of restore to the backup and the keys, and writes nothing to the log.
    """
    with exit_on_error():
        if check_only:
            _verify_backup(folder, keys, policy, home, as_json=as_json)
            return
        settings = BackupSettings.with_overrides(
            origin="unknown",
            archive_dir=archive,
            evidence_folder=evidence,
            database_url=database_url,
            redis_url=redis_url,
            home=home,
        )
        check_manual_target(home, settings.backup_dir, folder)
        for target in (folder, keys):
            if target is not None and exists(target, follow_symlinks=False):
                raise TargetExistsError(target)
        if keys is not None:
            check_folders_separate(folder, keys)
        trust_policy = load_trust_policy(policy, home, settings.archive_dir)
        public_files = [
            path
            for path in (home / RECORD, home / LOG_KEYS, policy or home / POLICY_FILE)
            if exists(path)
        ]
        engine = settings.open_database()
        files = (*public_files, *(configuration or ()))
        try:
            with progress_bar(both("Sao lưu", "backing up"), quiet=as_json):
                manifest, sha256 = asyncio.run(
                    back_up_from_settings(settings, trust_policy, folder, engine, files)
                )
        finally:
            if engine is not None:
                engine.dispose()
        record_backup(folder, manifest, sha256)
        keys_manifest = None
        if keys is not None:
            copy = write_keys_copy(
                secrets or home,
                keys,
                trust_policy.log.name,
                settings=next(iter(configuration or ()), None),
                is_plain=is_plain,
            )
            try:
                check_other_disk(keys, (home, settings.archive_dir), same_disk=same_disk)
                with copy as (_, keys_manifest):
                    pass
            except RejectError:
                # The backup is whole, and a script must not discard it along with the failure.
                echo(
                    join("\n", _format_backup_summary(folder, manifest, sha256, None, None)),
                    err=True,
                )
                raise
    document = {"folder": str(folder), "sha256": sha256, **manifest.model_dump(exclude={"files"})}
    show(
        document,
        _format_backup_summary(folder, manifest, sha256, keys, keys_manifest),
        as_json=as_json,
    )
    if keys_manifest is not None:
        warn_if_copy_lacks_root_key(file.path for file in keys_manifest.files)


def _verify_backup(
    folder: Path, keys: Path | None, policy: Path | None, home: Path, *, as_json: bool
) -> None:
    with nullcontext() if keys is None else open_keys_copy(keys) as plain:
        genesis_folder = home if plain is None else find_genesis_folder(plain)
        trust = trust_backup(folder, genesis_folder, policy)
        try:
            with progress_bar(both("Kiểm tra", "verifying"), quiet=as_json) as progress:
                checked = verify_backup(folder, trust.backup_policy, progress=progress)
        except VERIFICATION_ERRORS:
            record_verification(folder, "fails", WallClock().now())
            raise
        record_verification(folder, "whole", WallClock().now())
        signatures = checked.restoration.rejudging.counts.signatures
        checked_keys = None
        # A backup can also be checked by somebody who has only the public keys.
        if plain is not None or os.access(home / "keys", os.R_OK):
            checked_keys = check_keys(plain, home, checked.restoration, trust.log_keys)
            if checked.restoration.can_complete_append(checked_keys.folder):
                checked_keys.add_final_entries(
                    checked.restoration, checked.beyond, _TRIAL_REASON, WallClock().now_ms()
                )
    if checked_keys and keys and plain != keys:
        # Name the encrypted copy, because the plain one is gone.
        checked_keys = replace(checked_keys, folder=keys)
    manifest = checked.manifest
    document = {
        "folder": str(folder),
        "holds": True,
        **manifest.model_dump(exclude={"files"}),
        "former_key": trust.is_former,
        "equal": checked.equal,
        "unlike": checked.unlike,
        "keys": checked_keys and str(checked_keys.folder),
        "missing_keys": checked_keys.missing if checked_keys else (),
        "key_warnings": checked_keys.warnings if checked_keys else (),
    }
    lines = list(_format_verification(folder, checked, signatures, checked_keys))
    if trust.is_former:
        lines.append(concat("  ! ", _FORMER_KEY))
    show(document, lines, as_json=as_json)


def _format_verification(
    folder: Path, checked: VerifiedBackup, signatures: int, keys: CheckedKeys | None
) -> Iterator[str]:
    manifest = checked.manifest
    yield both("ĐÚNG", "HOLDS", en_alone="PASSED") + f"   {folder}"
    yield from _format_contents(manifest)
    yield labelled(both("chữ ký", "signatures"), 28, signatures)
    yield labelled(
        both("số liệu khớp", "equal", en_alone="equal read models"), 28, len(checked.equal)
    )
    for name in checked.unlike:
        yield f"  ? {name}: " + both(
            "bản khác, không so được", "from another release, not compared"
        )
    if keys is None:
        yield labelled(both("khóa", "keys"), 28, both("CHƯA KIỂM", "NOT CHECKED"), ": --keys")
    else:
        yield labelled(both("khóa", "keys"), 28, keys.folder)
        yield from format_key_findings(keys.missing, keys.warnings)
    if LATER_ENTRIES_COMMITTED in manifest.absent:
        yield "  ! " + both(
            "khôi phục cần điểm chốt hoặc --accept-loss",
            "a restore needs the commit point, or --accept-loss",
        )


def _format_backup_summary(
    folder: Path,
    manifest: Manifest,
    sha256: str,
    keys: Path | None,
    keys_manifest: KeysManifest | None,
) -> Iterator[str]:
    yield both("ĐÃ SAO LƯU", "BACKED UP") + f"   {folder}"
    yield from _format_contents(manifest)
    if keys_manifest is None:
        yield labelled(
            both("khóa", "keys"),
            28,
            both("KHÔNG CÓ trong bản sao lưu này; cần sao riêng", "NOT COPIED with this backup"),
            ": backups copy-keys",
        )
    else:
        names = ", ".join(file.path for file in keys_manifest.files)
        yield labelled(both("khóa", "keys"), 28, f"{keys}: {names}")
    yield both("mã băm, ghi ra giấy", "fingerprint, write it down") + f": {sha256}"


def _format_contents(manifest: Manifest) -> Iterator[str]:
    log, figures = manifest.log, manifest.figures
    yield labelled(both("sổ", "log"), 28, manifest.origin)
    yield labelled(
        both("vị trí", "position"),
        28,
        f"{log.position} (",
        both("đã niêm", "sealed"),
        f" {log.sealed})",
    )
    yield labelled(both("gốc", "root"), 28, log.root)
    if not log.final:
        yield "  ! " + both("chưa đủ nhân chứng", "no quorum of witnesses has cosigned it")
    if manifest.access is not None:
        yield labelled(both("quyền xem", "access"), 28, LABELS[manifest.access])
    yield labelled(both("chờ xét", "waiting"), 28, manifest.waiting)
    if figures is not None:
        yield labelled(
            both("số liệu", "read models"), 28, f"{len(figures.fingerprints)} @ {figures.position}"
        )
    if manifest.evidence is not None:
        yield labelled(both("tệp kiểm chứng", "evidence"), 28, manifest.evidence)
    yield labelled(
        both("tệp", "files"), 28, f"{len(manifest.files)}, {manifest.total_bytes / MIB:.1f} MiB"
    )
    for what in manifest.absent:
        yield concat("  – ", omission_message(what))
