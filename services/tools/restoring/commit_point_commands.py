"""``thidua commit-point``: the commands that check the commit point, restore from it, and stop using it."""

import asyncio
import shlex
from collections.abc import Iterator
from contextlib import ExitStack, closing
from dataclasses import asdict
from pathlib import Path
from typing import Annotated, Any

import typer

from services.archive.store import SealedLog
from services.backup_schedule.off_machine import withdraw_confirmation
from services.backups.evidence_copy import evidence_recorded_as_stored
from services.backups.settings import BackupSettings
from services.backups.verified_log import LogToRestore, load_trust_policy
from services.common.installation.exits import exit_on_error
from services.common.installation.suggestions import FOLDER, with_commands
from services.door.evidence.bucket import BucketStore
from services.tools.installation.choosing import enter_installation
from services.tools.installation.place_layout import place_of
from services.tools.installation.protocol import Installation, PlaceSettings
from services.tools.installation.served.children import interrupt_on_signals
from services.tools.log_access import run_with_log
from services.tools.options import (
    DEFAULT_DATA,
    HOME,
    ArchiveDir,
    DatabaseUrl,
    EvidenceDir,
    Home,
    PolicyFile,
    RedisUrl,
)
from services.tools.restoring.leaving import (
    COUNTS_AS_RESTORE,
    ask_whether_compared,
    can_back_up,
    leave_commit_point,
)
from services.tools.restoring.options import AcceptLoss, Access, KeysFolder, Reason
from services.tools.restoring.steps.backup_restore import run_restore
from services.tools.restoring.steps.committed_log import (
    configured_commit_point,
    read_committed_entries,
    require_commit_point,
)
from services.tools.restoring.steps.service_logs import only_warnings
from thidua.cli.answers import AsJson, Exit, show
from thidua.cli.help import command_help
from thidua.language import both, concat, labelled
from thidua_server.service.bucket import BucketAddress
from thidua_server.service.object_store import StoreAddress
from thidua_server.service.shared_folder import FolderAddress
lazy from thidua_server.redis_log.redis_log import RedisLog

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

    Dùng khi nơi lưu thứ hai không trả lời mà không chờ được. Lệnh tạm dừng hệ thống, lấy về những gì máy này còn
    thiếu và đóng điểm chốt nếu đọc được, bỏ thiết lập, rồi cho chạy tiếp. Nếu không đọc được, và sổ chưa được so với
    nơi đó từ lần khởi động cuối, việc này được tính là một lần khôi phục.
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
    data: Annotated[Path | None, typer.Option(hidden=True, envvar="THIDUA_DATA")] = None,
    exchange: Annotated[Path | None, typer.Option(hidden=True)] = None,
) -> None:
    """
    Stop using the commit point.

    Use this if the second place is silent and you cannot wait. It pauses the system, fetches what this machine lacks
    and closes the commit point if it can be read, removes the setting, and resumes. If it cannot be read, and the log
    has not been compared with it since the last start, this counts as a restore.
    """
    with exit_on_error(), ExitStack() as stack:
        installation = None
        if redis_url is None and (data or exchange):
            interrupt_on_signals()
            installation = enter_installation(data or DEFAULT_DATA, exchange)
            home = installation.home
            redis_url = installation.running_redis_url()
        settings = BackupSettings.with_overrides(
            origin="unknown", archive_dir=archive, evidence_folder=evidence
        )
        origin = load_trust_policy(policy, home, settings.archive_dir).log.name
        is_running = installation is None or redis_url is not None
        was_compared = is_running and ask_whether_compared(redis_url, origin)
        if installation is not None:
            redis_url = stack.enter_context(installation.paused())

        async def leave(log: RedisLog) -> dict[str, Any]:
            with configured_commit_point(origin) as commit_point:
                departure = await leave_commit_point(
                    log, commit_point, settings, home, was_compared=was_compared
                )
            return asdict(departure)

        with only_warnings():
            document = asyncio.run(run_with_log(redis_url, origin, leave))
        document["local_backups"] = False
        if installation is not None:
            installation.use_commit_point(PlaceSettings())
            document["local_backups"] = _keep_backups_going(installation, settings)
        advice = _advise_after_disabling(installation, settings)
        show(document, (*_format_disabling(document), *advice), as_json=as_json)


def _keep_backups_going(installation: Installation, settings: BackupSettings) -> bool:
    """Bring the backups back to this machine if they are in a second place that fails. Return whether they were."""
    is_in_folder = isinstance(place_of(settings.commit_point_address), FolderAddress)
    if not is_in_folder or can_back_up(installation.home):
        return False
    withdraw_confirmation(installation.home)
    installation.keep_backups_in(None)
    return True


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
                "không đọc được điểm chốt, nên chưa đóng và không chép tệp kiểm chứng về",
                "the commit point was not read, so it is not closed and no evidence was copied",
            ),
        )
    for sha256 in result["missing_evidence"]:
        yield concat("  ! ", both("thiếu hoặc hỏng", "missing or damaged"), f": {sha256}")
    if result["counts_as_restore"]:
        yield concat("  ! ", COUNTS_AS_RESTORE)
    if result["local_backups"]:
        yield concat(
            "  ! ",
            both(
                "từ nay các bản sao lưu tự động chỉ ở trên máy này",
                "the scheduled backups now stay on this machine",
            ),
        )


def _advise_after_disabling(
    installation: Installation | None, settings: BackupSettings
) -> Iterator[str]:
    if installation is None or installation.has_several_hosts:
        yield both(
            "Trên mọi máy, bỏ hoặc sửa thiết lập của điểm chốt (secrets/commit_point_url hoặc THIDUA_COMMIT_POINT_FOLDER), khởi động, rồi sao lưu và sao lại khóa; đừng khôi phục từ điểm chốt cũ nữa.",
            "On every host, remove or change the commit point's setting (secrets/commit_point_url or THIDUA_COMMIT_POINT_FOLDER), start the services, then make a backup and copy the keys again. Do not restore from the old commit point again.",
        )
        return
    address = settings.commit_point_address
    if isinstance(address, BucketAddress):
        yield both(
            "Hãy sao lại khóa (backups copy-keys), vì bản sao còn địa chỉ kho cũ.",
            "Copy the keys again (backups copy-keys), because the copy names the old bucket.",
        )
    place = place_of(address)
    again = f"{installation.admin} second-place {shlex.quote(str(place)) if place else FOLDER}"
    advice = both(
        "Các mục mới chỉ được ghi trên máy này. Khi có lại nơi lưu thứ hai, hãy chạy:",
        "New entries are recorded only on this machine. Once you have a second place again, run:",
    )
    yield with_commands(advice, again)
