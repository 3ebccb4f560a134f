"""``thidua restore``: the command that verifies a backup, compares it with the witnesses, and loads it into an empty system."""

from __future__ import annotations

import asyncio
import sys
from contextlib import redirect_stdout
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from services.reporting.database import open_engine
from services.tools.backup.checking import VerifiedBackup, verify_backup
from services.tools.backup.commands import (
    ArchiveDir,
    BackupSettings,
    DatabaseUrl,
    EvidenceDir,
    Target,
)
from services.tools.backup.restore_files import (
    RestoreTarget,
    check_empty,
    check_keys,
    find_genesis_folder,
    restore_backup,
    restore_keys,
)
from services.tools.backup.witnesses import (
    EntriesLostError,
    WitnessesUnreachableError,
    WitnessResponses,
    check_no_entries_lost,
    query_witnesses,
)
from services.tools.operations.log_commands import (
    HOME,
    Home,
    PolicyFile,
    RedisUrl,
    exit_on_error,
    load_root_key,
    load_trust_policy,
)
from services.tools.operations.redis_connection import ANSWER_SECONDS
from services.tools.operations.restore_log import NotRestoredError, validate_reason
from services.units.domain import JUDGE as UNITS
from thidua.cli.answers import AsJson, note, show
from thidua.clock import WallClock
from thidua.log import Names
from thidua.log.redis_log import RedisLog
from thidua.service.stream_reader import new_client, wait_for_redis

if TYPE_CHECKING:
    from collections.abc import Iterator

    from thidua.signing import SigningKey
    from thidua.tlog.policy import Policy


def restore(
    folder: Target,
    *,
    reason: Annotated[
        str, typer.Option(help="The reason for restoring; it is recorded in the log.")
    ],
    verify: Annotated[
        bool,
        typer.Option(
            help="Rebuild every read model and compare it with the backup's fingerprints."
        ),
    ] = True,
    accept_loss: Annotated[
        bool,
        typer.Option(
            "--accept-loss",
            help="Continue even if witnesses have or may have seen later entries, which are then lost permanently.",
        ),
    ] = False,
    keys: Annotated[
        Path | None,
        typer.Option(help="A key folder created by backup --keys, to be copied to HOME."),
    ] = None,
    archive: ArchiveDir = None,
    evidence: EvidenceDir = None,
    database_url: DatabaseUrl = None,
    redis_url: RedisUrl = None,
    policy: PolicyFile = None,
    home: Home = HOME,
    as_json: AsJson = False,
) -> None:
    """
    Khôi phục một bản sao lưu vào hệ thống trống. / Restore a backup into an empty system.

    The backup is verified and the witnesses are queried first. If verification fails, nothing is written
    (exit 4).
    """
    with exit_on_error():
        reason = validate_reason(reason)
        settings = BackupSettings.with_overrides(
            origin="unknown",
            archive_dir=archive,
            evidence_folder=evidence,
            database_url=database_url,
            redis_url=redis_url,
        )
        genesis_folder = home if keys is None else find_genesis_folder(keys)
        trust_policy = load_trust_policy(policy, genesis_folder, folder)
        checked = verify_backup(folder, trust_policy, figures=verify)
        missing = check_keys(genesis_folder / "keys", checked, trust_policy)
        root = load_root_key(genesis_folder / "keys" / "root.pem")
        if accept_loss and root is None:
            raise NotRestoredError(
                "chấp nhận mất thì phải ghi lý do vào sổ: cần khóa gốc root.pem",
                "an accepted loss must be recorded in the log: root.pem is needed",
            )
        plan = _RestorePlan(
            folder, checked, trust_policy, settings, home, keys, root, reason, accept_loss, verify
        )
        # Keep the reporting service's log output out of the command's result.
        with redirect_stdout(sys.stderr):
            result = asyncio.run(plan.run())
    document = {
        "folder": str(folder),
        "origin": trust_policy.log.name,
        "verified": verify,
        "missing_keys": missing,
        "announced": root is not None,
        **result,
    }
    show(document, _format_report(document), as_json=as_json)


@dataclass(frozen=True, slots=True)
class _RestorePlan:
    folder: Path
    checked: VerifiedBackup
    policy: Policy
    settings: BackupSettings
    home: Path
    keys: Path | None
    root: SigningKey | None
    reason: str
    accept_loss: bool
    verify: bool

    async def run(self) -> dict[str, Any]:
        client = new_client(self.settings.redis_url.get_secret_value())
        engine = open_engine(self.settings.database_url.get_secret_value())
        try:
            await wait_for_redis(client, seconds=ANSWER_SECONDS)
            log = RedisLog(client, Names(self.settings.partition))
            target = RestoreTarget(
                log,
                self.settings.archive_dir,
                engine,
                self.settings.local_evidence_folder,
                self.home,
                self.settings.notifications_dir,
            )
            await check_empty(target)
            answers = await self._check_witnesses()
            if self.keys is not None:
                restore_keys(self.keys, self.home)
            now_ms = WallClock().now_ms()
            self._add_final_entries(now_ms)
            summary = await restore_backup(
                self.folder, self.checked, target, now_ms, verify=self.verify
            )
            return {**asdict(summary), "witnesses": asdict(answers)}
        finally:
            await client.aclose()
            engine.dispose()

    async def _check_witnesses(self) -> WitnessResponses:
        ours = self.checked.restoration.kept.position
        answers = await query_witnesses(self.folder, self.policy, ours)
        try:
            check_no_entries_lost(answers, self.policy, ours)
        except (EntriesLostError, WitnessesUnreachableError) as error:
            if not self.accept_loss:
                raise
            note(str(error))
        return answers

    def _add_final_entries(self, now_ms: int) -> None:
        """
        Add any follow-up events that the backup lacks, and then the event that records the restore.

        The restore event is placed before pending events, even though they arrived earlier.
        """
        restoration = self.checked.restoration
        restoration.add_missing_derived_events(self.home / "keys")
        pending = self.checked.beyond.waiting.get(UNITS.service)
        restoration.add_restore_event(self.reason, self.root, now_ms, has_pending=bool(pending))


def _format_report(result: dict[str, Any]) -> Iterator[str]:
    yield f"ĐÃ KHÔI PHỤC / RESTORED   {result['folder']}"
    yield f"sổ / log                    {result['origin']}"
    yield f"vị trí / position           {result['position']}"
    yield f"chờ xét / waiting           {result['waiting']}"
    yield f"tệp kiểm chứng / evidence   {result['evidence']}"
    equal = "khớp / equal" if result["verified"] else "không so / not compared"
    yield f"số liệu / read models       {len(result['equal'])} {equal}"
    answers = result["witnesses"]
    for label, names in (
        ("nhân chứng xác nhận / witnesses vouch", answers["vouching"]),
        ("  ! đã thấy nhiều hơn / have seen more", answers["beyond"]),
        ("  ? không trả lời / do not answer", answers["silent"]),
        ("  ! thiếu khóa / keys missing", result["missing_keys"]),
    ):
        if names:
            yield f"{label}: {', '.join(names)}"
    if not result["announced"]:
        yield "  ! cơ quan chủ trì phải ký log-restored trên bàn làm việc / the authority must publish it from its desk; until then every page shows a warning"
    yield "Khởi động các tiến trình; reporting so lại rồi mở sổ. / Start the processes; reporting compares and opens the log."
