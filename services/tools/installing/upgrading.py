"""``thidua upgrade``: the command that backs up, replays the log with the new release, and builds its read models."""

import asyncio
import os
import shutil
from collections.abc import Iterator
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Annotated, Any, Final

import typer
lazy from sqlalchemy import Engine

from services.backups.atomic_folder import DiskSpaceError
from services.backups.checking import VerifiedBackup, read_log_page, verify_backup
from services.backups.destination import check_manual_target
from services.backups.marker import record_backup, record_verification
from services.backups.settings import BackupSettings
from services.backups.verified_log import load_trust_policy
from services.backups.writing import back_up_from_settings
from services.caretaker.health.judge_warning import outdated_judge_warnings
from services.common.installation.exits import exit_on_error
from services.common.installation.redis_connection import ANSWER_SECONDS
from services.common.installation.suggestions import Installation, operator_command
from services.reporting.projector.rebuild import (
    build_next_generation,
    roll_back_generation,
    switch_if_caught_up,
)
from services.tools.options import (
    HOME,
    ArchiveDir,
    DatabaseUrl,
    EvidenceDir,
    Home,
    PolicyFile,
    RedisUrl,
)
from services.tools.restoring.steps.restore_log import CLIENT_NAME_PREFIX
from thidua.cli.answers import AsJson, note, show
from thidua.cli.help import command_help
from thidua.clock import WallClock
from thidua.contracts import SERVICES
from thidua.errors import RejectError, StopError
from thidua.language import both, concat, labelled
from thidua.release import development_warning
from thidua_server.service.stream_reader import new_client, wait_for_redis

REPORTING: Final = {f"{CLIENT_NAME_PREFIX}reporting", f"{CLIENT_NAME_PREFIX}projector"}


class NothingToUpgradeError(StopError):
    """An error raised when there is nothing to upgrade, because no read models have been built yet."""

    def __init__(self) -> None:
        super().__init__(
            both("chưa có số liệu để xem", "there are no read models; start reporting first")
        )


class ReportingStillRunningError(RejectError):
    """An error raised when the read models cannot be rolled back, because a running reporting process would undo it."""

    remedy = both(
        "Dừng thidua serve, hoặc riêng reporting, trước.",
        "Stop thidua serve, or just reporting, first.",
    )

    def __init__(self) -> None:
        super().__init__(concat("reporting ", both("đang chạy", "is running; nothing was changed")))


class BackupMissingError(RejectError):
    """No folder was given for the backup that precedes an upgrade."""

    def __init__(self) -> None:
        super().__init__(both("cần thư mục cho bản sao lưu", "a folder for the backup is needed"))


@dataclass(frozen=True, slots=True)
class BuildResult:
    """
    The result of rebuilding the read models for an upgrade.

    It tells whether any read model changed, which log position the rebuild reached and at what speed, and
    whether the new read models are in use.
    """

    changed: bool
    built_to: int = 0
    per_second: int = 0
    live: bool = False


@command_help(
    """
    Nâng cấp: sao lưu, kiểm sổ, dựng số liệu mới.

    Chạy lệnh bằng bản phát hành mới khi bản cũ đang chạy; lệnh không đổi gì mà bản cũ đang dùng.
    """
)
def upgrade(
    folder: Annotated[
        Path | None,
        typer.Argument(
            help=both("Thư mục của bản sao lưu.", "Folder of the backup."), show_default=False
        ),
    ] = None,
    *,
    back: Annotated[
        bool,
        typer.Option(
            "--back",
            help=both(
                "Quay về các bảng số liệu của bản phát hành trước.",
                "Switch back to the previous release's read models.",
            ),
        ),
    ] = False,
    archive: ArchiveDir = None,
    evidence: EvidenceDir = None,
    database_url: DatabaseUrl = None,
    redis_url: RedisUrl = None,
    policy: PolicyFile = None,
    home: Home = HOME,
    as_json: AsJson = False,
) -> None:
    """
    Upgrade: back up, replay the log, build new read models.

    Run this from the new release while the old one is running; it changes nothing that the old release uses.
    """
    if not back and (warning := development_warning()):
        note(both(*warning))
    with exit_on_error():
        settings = BackupSettings.with_overrides(
            origin="unknown",
            archive_dir=archive,
            evidence_folder=evidence,
            database_url=database_url,
            redis_url=redis_url,
            home=home,
        )
        engine = settings.open_database()
        if engine is None:
            raise NothingToUpgradeError
        try:
            if back:
                document: dict[str, Any] = {"back": _roll_back_read_models(settings, engine)}
                show(document, _rollback_report(document), as_json=as_json)
                return
            if folder is None:
                raise BackupMissingError
            check_manual_target(home, settings.backup_dir, folder)
            trust_policy = load_trust_policy(policy, home, settings.archive_dir)
            manifest, sha256 = asyncio.run(
                back_up_from_settings(settings, trust_policy, folder, engine)
            )
            record_backup(folder, manifest, sha256)
            checked = verify_backup(folder, trust_policy)
            record_verification(folder, "whole", WallClock().now())
            build_result = _build_read_models(settings, engine, checked)
        finally:
            engine.dispose()
    document = {
        "backup": str(folder),
        "sha256": sha256,
        "position": manifest.log.position,
        "judged": checked.restoration.rejudging.counts.signatures,
        "judge_version": min(map(checked.restoration.rejudging.version, SERVICES)),
        **asdict(build_result),
    }
    show(document, _upgrade_report(document), as_json=as_json)


def _build_read_models(
    settings: BackupSettings, engine: Engine, checked: VerifiedBackup
) -> BuildResult:
    _check_space(engine)
    built = build_next_generation(engine, lambda *page: read_log_page(checked.restoration, *page))
    if built is None:
        return BuildResult(changed=False)
    # A running reporting process of the old release would rebuild its own read models and switch back.
    live = not _is_reporting_running(settings) and switch_if_caught_up(engine, built)
    return BuildResult(True, built.position, built.entries_per_second, live)


def _check_space(engine: Engine) -> None:
    """Raise :class:`DiskSpaceError` if the disk lacks the space for an SQLite database to double in size."""
    if engine.dialect.name == "sqlite":
        path = Path(engine.url.database or "")
        needed, free = path.stat().st_size, shutil.disk_usage(path.parent).free
        if free < needed:
            raise DiskSpaceError(path, needed, free)


def _roll_back_read_models(settings: BackupSettings, engine: Engine) -> int:
    if _is_reporting_running(settings):
        raise ReportingStillRunningError
    return roll_back_generation(engine)


def _is_reporting_running(settings: BackupSettings) -> bool:
    async def query_redis() -> bool:
        client = new_client(settings.redis_url.get_secret_value())
        try:
            await wait_for_redis(client, seconds=ANSWER_SECONDS)
            return any(connection["name"] in REPORTING for connection in await client.client_list())
        finally:
            await client.aclose()

    return asyncio.run(query_redis())


def _upgrade_report(result: dict[str, Any]) -> Iterator[str]:
    yield labelled(both("sao lưu", "backup"), 28, f"{result['backup']}  {result['sha256']}")
    yield concat(
        both("bản mới xét lại", "judged by the new release"),
        f": {result['judged']} ",
        both("chữ ký", "signatures"),
        f", {result['position']} ",
        both("mục", "entries"),
    )
    if not result["changed"]:
        yield labelled(both("số liệu", "read models"), 28, both("không đổi", "unchanged"))
    else:
        yield labelled(
            both("số liệu", "read models"),
            28,
            both("dựng bên cạnh", "built alongside the old ones"),
            f" @ {result['built_to']}, {result['per_second']}/s",
        )
        yield (
            concat("                            ", both("đã chuyển", "switched"))
            if result["live"]
            else concat(
                "                            ",
                both("bản mới khởi động sẽ chuyển", "the new release switches when it starts"),
            )
        )
    yield from _next_steps(has_new_read_models=bool(result["changed"]))
    for warning in outdated_judge_warnings(result["judge_version"]):
        yield concat(both("Sau khi khởi động bản mới", "once it runs"), ": ", warning)


def _next_steps(*, has_new_read_models: bool) -> Iterator[str]:
    installation = Installation.from_environment(os.environ)  # noqa: TID251 - describes this process
    start = both("khởi động bản mới", "start the new release")
    process = "reporting"
    if installation.is_compose:
        start = concat(start, " (make up)")
        process = "projector"
    elif installation.data is not None:
        process = "thidua serve"
    yield concat(both("Tiếp theo", "next"), ": ", start, ".")
    back = ""
    if has_new_read_models:
        back = f"{operator_command('upgrade --back')}, "
    yield concat(
        both("Để quay lại bản cũ", "to roll back"),
        ": ",
        both(
            f"dừng {process}, {back}khởi động bản cũ; sổ đã có sự kiện mà bản cũ không biết thì phải dùng bản cũ khôi phục bản sao lưu vừa lập ở trên, và mất các mục ghi sau đó.",
            f"stop {process}, {back}start the old release; once the log contains events that the old release does not know, you can roll back only by restoring the backup named above with the old release, which loses the later entries.",
        ),
    )


def _rollback_report(result: dict[str, Any]) -> Iterator[str]:
    yield concat(
        both("Đang dùng lại số liệu cũ", "the earlier read models are live again"),
        f": {result['back']}",
    )
