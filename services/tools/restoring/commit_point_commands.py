"""``thidua commit-point``: the commands that check the commit point, restore from it, and stop using it."""

import asyncio
import sys
from collections.abc import Iterator
from contextlib import closing, redirect_stdout
from pathlib import Path
from typing import Any

import typer

from services.archive.store import SealedLog
from services.caretaker.backups.evidence_copy import evidence_recorded_as_stored
from services.caretaker.backups.settings import BackupSettings
from services.caretaker.backups.verified_log import LogToRestore, load_trust_policy
from services.common.installation.exits import exit_on_error
from services.door.evidence.bucket import BucketStore
from services.door.evidence.store import FolderStore, StoreDamagedError, copy_upload
from services.tools.log_access import run_with_log
from services.tools.options import (
    HOME,
    ArchiveDir,
    DatabaseUrl,
    EvidenceDir,
    Home,
    PolicyFile,
    RedisUrl,
)
from services.tools.restoring.options import AcceptLoss, Access, KeysFolder, Reason
from services.tools.restoring.steps.backup_restore import run_restore
from services.tools.restoring.steps.committed_log import (
    configured_commit_point,
    fill_redis,
    read_committed_entries,
    require_commit_point,
)
from services.tools.restoring.steps.restore_files import chown_to_folder_owner
from services.tools.restoring.steps.restore_log import running_services
from services.tools.restoring.steps.stored_data import StillRunningError
from thidua.cli.answers import AsJson, Exit, show
from thidua.cli.help import command_help
from thidua.errors import SettingsError
from thidua.language import both, concat, labelled
from thidua_server.service.object_store import StoreAddress
lazy from thidua_server.redis_log.redis_log import RedisLog
lazy from thidua_server.service.commit_point import CommitPoint

app = typer.Typer(
    name="commit-point",
    help=both(
        "Kiểm điểm chốt, khôi phục từ đó, hoặc thôi dùng.",
        "Check the commit point, restore from it, or disable it.",
    ),
    no_args_is_help=True,
)


@app.command()
@command_help(
    """
    Kiểm điểm chốt có đủ để khôi phục không.

    Lệnh thử việc ghi có điều kiện của kho S3, kiểm tra từng mục, so với kho lưu trên máy nếu có, và tìm từng
    tệp kiểm chứng. Không cần dừng các dịch vụ.
    """
)
def check(
    *,
    archive: ArchiveDir = None,
    policy: PolicyFile = None,
    home: Home = HOME,
    as_json: AsJson = False,
) -> None:
    """
    Check that the commit point is enough for a restore.

    This tests the bucket's conditional writes, verifies every entry, compares the entries with the local
    archive if there is one, and looks for every evidence file. The services may be running.
    """
    with exit_on_error():
        settings = BackupSettings.with_overrides(origin="unknown", archive_dir=archive)
        trust_policy = load_trust_policy(policy, home, settings.archive_dir)
        # The archive's end is read first, because the commit point is always at least as long.
        sealed = SealedLog(settings.archive_dir).tile_folder()
        restoration = LogToRestore.empty(trust_policy)
        with configured_commit_point(trust_policy.log.name) as configured:
            commit_point = require_commit_point(configured)
            commit_point.check_open()
            commit_point.probe()
            # A file that is deleted during the check is in the first listing, a new one in the second.
            stored = _stored_evidence(settings.commit_point_evidence_address)
            entries = read_committed_entries(commit_point, restoration, sealed.entries())
            listed = {file.sha256 for file in evidence_recorded_as_stored(entries)}
            stored |= _stored_evidence(settings.commit_point_evidence_address)
    has_evidence = settings.commit_point_evidence_address is not None
    document = {
        "commit_point": str(commit_point.store.address),
        "origin": restoration.origin,
        "position": restoration.kept.position,
        "compared": sealed.size,
        "evidence": len(listed & stored) if has_evidence else None,
        "missing_evidence": sorted(listed - stored) if has_evidence else [],
    }
    show(document, _format_check(document), as_json=as_json)
    raise typer.Exit(Exit.FAILED if document["missing_evidence"] else Exit.GOOD)


@app.command()
@command_help(
    """
    Khôi phục hệ thống trống từ điểm chốt và khóa.

    Lệnh kiểm tra từng mục và hỏi nhân chứng trước. Nếu không đạt thì không ghi gì (mã thoát 4). Sổ không có
    thêm mục nào, trừ khi chấp nhận mất mục; khi đó cần --reason.
    """
)
def restore(
    *,
    keys: KeysFolder = None,
    accept_loss: AcceptLoss = False,
    reason: Reason = "",
    access: Access = None,
    archive: ArchiveDir = None,
    evidence: EvidenceDir = None,
    database_url: DatabaseUrl = None,
    redis_url: RedisUrl = None,
    policy: PolicyFile = None,
    home: Home = HOME,
    as_json: AsJson = False,
) -> None:
    """
    Restore an empty system from the commit point and keys.

    Every entry is verified and the witnesses are queried first. If verification fails, nothing is written
    (exit 4). No entry is added to the log, unless a loss is accepted, which needs --reason.
    """
    with exit_on_error():
        settings = BackupSettings.with_overrides(
            origin="unknown",
            archive_dir=archive,
            evidence_folder=evidence,
            database_url=database_url,
            redis_url=redis_url,
        )
        run_restore(
            None,
            settings,
            reason=reason,
            verify=False,
            accept_loss=accept_loss,
            access=access,
            keys=keys,
            policy=policy,
            home=home,
            as_json=as_json,
        )


@app.command()
@command_help(
    """
    Thôi dùng điểm chốt.

    Sau đó dịch vụ không có thiết lập này lại ghi được. Hãy dừng các dịch vụ trước. Các mục Redis còn thiếu và
    tệp kiểm chứng được chép từ kho S3, rồi thư mục ở đó được đánh dấu đã đóng. Nếu kho đã mất, chạy lệnh mà
    không đặt THIDUA_COMMIT_POINT_URL.
    """
)
def disable(
    *,
    archive: ArchiveDir = None,
    evidence: EvidenceDir = None,
    redis_url: RedisUrl = None,
    policy: PolicyFile = None,
    home: Home = HOME,
    as_json: AsJson = False,
) -> None:
    """
    Stop using the commit point.

    Services without the setting may then write again. Stop the services first. The entries that Redis lacks
    and the evidence files are copied from the bucket, whose folder is then marked as closed. If the bucket is
    lost, run this without THIDUA_COMMIT_POINT_URL.
    """
    with exit_on_error():
        settings = BackupSettings.with_overrides(
            origin="unknown", archive_dir=archive, evidence_folder=evidence
        )
        origin = load_trust_policy(policy, home, settings.archive_dir).log.name
        with configured_commit_point(origin) as commit_point, redirect_stdout(sys.stderr):
            document = asyncio.run(
                run_with_log(redis_url, origin, lambda log: _disable(log, commit_point, settings))
            )
    show(document, _format_disabling(document), as_json=as_json)


async def _disable(
    log: RedisLog, commit_point: CommitPoint | None, settings: BackupSettings
) -> dict[str, Any]:
    if running := await running_services(log):
        raise StillRunningError(running)
    mark = await log.client.hget(log.names.offsets, "committed")
    identity = None if commit_point is None else await asyncio.to_thread(commit_point.identity)
    copied, failed = 0, list[str]()
    # The setting may already name the bucket to which the log is about to be moved.
    own = commit_point if identity and (not mark or mark.decode().startswith(identity)) else None
    # If the folder is closed already, an interrupted run has filled Redis.
    if own and mark and not await asyncio.to_thread(own.is_closed):
        await fill_redis(log, own, archive=settings.archive_dir)
    # A folder without an identity may still hold the only copies of evidence files.
    if (own or identity is None) and (address := settings.commit_point_evidence_address):
        copied, failed = await asyncio.to_thread(
            _download_evidence, address, settings.evidence_folder
        )
    if own:
        await asyncio.to_thread(own.mark_closed)
    await log.client.hdel(log.names.offsets, "committed", "reserved")
    return {
        "position": await log.tail(),
        "was_enabled": mark is not None,
        "bucket_read": own is not None or copied > 0,
        "evidence": copied,
        "missing_evidence": failed,
    }


def _download_evidence(address: StoreAddress, folder: Path | None) -> tuple[int, list[str]]:
    """Copy the bucket's evidence to *folder*; return the number of files, and the hashes of those that are unreadable."""
    store = BucketStore(address)
    with closing(store.bucket):
        uses, failed = store.usage_records(), set()
        if not uses:
            return 0, []
        if folder is None:
            raise SettingsError(
                "THIDUA_EVIDENCE_FOLDER",
                concat(
                    both(
                        "cần thư mục để chép tệp kiểm chứng về",
                        "a folder for the evidence files is needed",
                    ),
                    " (--evidence)",
                ),
            )
        local = FolderStore(folder)
        for use in uses:
            try:
                copy_upload(use, store, local, folder)
            except StoreDamagedError, FileNotFoundError:
                failed.add(use.sha256)
    chown_to_folder_owner(folder)
    return len({use.sha256 for use in uses} - failed), sorted(failed)


def _stored_evidence(address: StoreAddress | None) -> set[str]:
    if address is None:
        return set()
    store = BucketStore(address)
    with closing(store.bucket):
        return store.complete_files()


def _format_check(result: dict[str, Any]) -> Iterator[str]:
    missing = result["missing_evidence"]
    yield concat(
        both("CHƯA ĐỦ", "INCOMPLETE") if missing else both("ĐÚNG", "HOLDS"),
        f"   {result['commit_point']}",
    )
    yield labelled(both("sổ", "log"), 28, f"{result['origin']}")
    yield labelled(both("vị trí", "position"), 28, f"{result['position']}")
    yield labelled(both("khớp kho lưu", "as archived"), 28, f"{result['compared']}")
    if result["evidence"] is None:
        yield labelled(
            both("tệp kiểm chứng", "evidence"),
            28,
            both("ở kho riêng, không kiểm", "in its own bucket, not checked"),
        )
    else:
        yield labelled(both("tệp kiểm chứng", "evidence"), 28, f"{result['evidence']}")
    for sha256 in missing:
        yield concat("  ! ", both("thiếu", "missing"), f": {sha256}")
    if missing:
        yield both(
            "Điểm chốt mới đặt: chờ door chuyển xong các tệp.",
            "If the commit point is new, wait until the door has moved its files.",
        )


def _format_disabling(result: dict[str, Any]) -> Iterator[str]:
    yield (
        both("ĐÃ THÔI DÙNG ĐIỂM CHỐT", "COMMIT POINT DISABLED")
        if result["was_enabled"]
        else both("Sổ không dùng điểm chốt.", "The log has no commit point.")
    )
    yield labelled(both("vị trí", "position"), 28, f"{result['position']}")
    if result["bucket_read"]:
        yield labelled(both("tệp kiểm chứng", "evidence"), 28, f"{result['evidence']}")
    elif result["was_enabled"]:
        yield concat(
            "  ! ",
            both(
                "không đọc kho cũ, không chép tệp kiểm chứng về",
                "the old bucket was not read, so no evidence was copied",
            ),
        )
    for sha256 in result["missing_evidence"]:
        yield concat("  ! ", both("thiếu hoặc hỏng", "missing or damaged"), f": {sha256}")
    yield (
        both(
            "Để trống hoặc sửa tệp secrets/commit_point_url (THIDUA_COMMIT_POINT_URL), khởi động, rồi sao lưu và sao lại khóa; đừng khôi phục từ kho cũ nữa.",
            "Empty or change the file secrets/commit_point_url (THIDUA_COMMIT_POINT_URL), start the services, then make a backup and copy the keys again. Do not restore from the old bucket again.",
        )
    )
