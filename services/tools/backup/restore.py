"""
``thidua restore``: the command that verifies a backup, compares it with the witnesses, and loads it into an empty system.

With a commit point, the log is read to its end there. Nothing is lost then, so no entry records the restore,
and the backup is optional.
"""

from __future__ import annotations

import asyncio
import sys
from contextlib import ExitStack, redirect_stdout
from dataclasses import asdict, dataclass
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING, Annotated, Any

import typer

from services.access.mode import LABELS, OPEN_UNDER_COMPOSE, Mode, ModeDecision, store_mode
from services.reporting.database import open_engine
from services.tools.backup.checking import verify_backup
from services.tools.backup.commands import (
    ArchiveDir,
    BackupSettings,
    DatabaseUrl,
    EvidenceDir,
    Target,
)
from services.tools.backup.committed_restore import (
    archive_commit_point,
    complete_evidence,
    without_logged_events,
)
from services.tools.backup.create import LATER_ENTRIES_COMMITTED
from services.tools.backup.encrypted_keys import open_keys_copy
from services.tools.backup.evidence_copy import EVIDENCE
from services.tools.backup.key_checks import (
    CheckedKeys,
    check_keys,
    find_genesis_folder,
    format_key_findings,
)
from services.tools.backup.newer_backups import describe_newer_backup
from services.tools.backup.redis_state import (
    RedisSnapshot,
    restore_pending_events,
    restore_snapshot,
)
from services.tools.backup.restore_files import (
    RestoreTarget,
    build_read_models,
    check_empty,
    restore_archive,
    restore_evidence,
    restore_keys,
    restore_subscriptions,
)
from services.tools.backup.restored_access import restored_mode
from services.tools.backup.witnesses import (
    EntriesLostError,
    WitnessesUnreachableError,
    WitnessResponses,
    check_no_entries_lost,
    query_witnesses,
)
from services.tools.operations.founding.new_log import CHECKPOINT_KEY
from services.tools.operations.log.log_commands import (
    HOME,
    Home,
    PolicyFile,
    RedisUrl,
    exit_on_error,
    load_trust_policy,
)
from services.tools.operations.recovery.committed_log import (
    configured_commit_point,
    fill_redis,
    require_commit_point,
)
from services.tools.operations.recovery.restore_log import (
    LogToRestore,
    NotRestoredError,
    inspect_redis,
    validate_reason,
)
from services.tools.operations.recovery.restore_log import restore as write_log
from services.tools.operations.stores.redis_connection import ANSWER_SECONDS
from thidua._language import both, concat, labelled
from thidua.cli._help import command_help
from thidua.cli._progress import progress_bar
from thidua.cli.answers import AsJson, note, show
from thidua.clock import WallClock
from thidua.log import Names
from thidua.log.redis_log import RedisLog
from thidua.service._commit_point import Batch, CommitPoint, CommitPointError
from thidua.service.stream_reader import new_client, wait_for_redis
from thidua.signing import SigningKey
from thidua.tlog.notes import NoteSigner

if TYPE_CHECKING:
    from collections.abc import Iterator

    from thidua.tlog.policy import Policy

Reason = Annotated[
    str,
    typer.Option(
        help=both(
            "Lý do khôi phục; được ghi vào sổ nếu có thể mất mục.",
            "The reason for restoring; it is recorded in the log if entries may be lost.",
        )
    ),
]
AcceptLoss = Annotated[
    bool,
    typer.Option(
        "--accept-loss",
        help=both(
            "Vẫn làm dù có thể còn các mục sau đó (theo nhân chứng, hoặc sau commit-point disable); các mục ấy sẽ mất hẳn.",
            "Continue even if later entries may exist (by the witnesses, or after commit-point disable); they are then lost permanently.",
        ),
    ),
]
KeysFolder = Annotated[
    Path | None,
    typer.Option(
        help=both(
            "Thư mục do backup --keys hoặc backups copy-keys tạo, để chép vào HOME.",
            "The folder from backup --keys or backups copy-keys, to copy to HOME.",
        )
    ),
]
Access = Annotated[
    Mode | None,
    typer.Option(
        help=both(
            "Ai được xem sổ. Mặc định: như trong bản sao lưu, nếu không rõ thì chỉ thành viên.",
            "Who may read the log. Default: as in the backup, or else members only.",
        )
    ),
]
_OPEN = f"thidua serve --access public; Compose: {OPEN_UNDER_COMPOSE}"
_NO_SNAPSHOT = RedisSnapshot(
    entries=[], waiting={}, incoming={}, receipts={}, answers=[], said={}, clock={}
)


@command_help(
    """
    Khôi phục một bản sao lưu vào hệ thống trống.

    Lệnh kiểm tra bản sao lưu và hỏi nhân chứng trước. Nếu không đạt thì không ghi gì (mã thoát 4). Nếu có
    điểm chốt, các mục sau bản sao lưu được đọc từ đó.
    """,
    examples=[
        'thidua admin --data new-data restore backup-1 --keys keys-1 --reason "…"',
        "thidua serve --data new-data",
    ],
)
def restore(
    folder: Target,
    *,
    reason: Reason,
    verify: Annotated[
        bool,
        typer.Option(
            help=both(
                "Dựng lại mọi bảng số liệu và so với mã băm trong bản sao lưu.",
                "Rebuild every read model and compare it with the backup's fingerprints.",
            )
        ),
    ] = True,
    accept_loss: AcceptLoss = False,
    access: Access = None,
    keys: KeysFolder = None,
    archive: ArchiveDir = None,
    evidence: EvidenceDir = None,
    database_url: DatabaseUrl = None,
    redis_url: RedisUrl = None,
    policy: PolicyFile = None,
    home: Home = HOME,
    as_json: AsJson = False,
) -> None:
    """
    Restore a backup into an empty system.

    The backup is verified and the witnesses are queried first. If verification fails, nothing is written
    (exit 4). With a commit point, the entries after the backup are read from there.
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
            folder,
            settings,
            reason=reason,
            verify=verify,
            accept_loss=accept_loss,
            access=access,
            keys=keys,
            policy=policy,
            home=home,
            as_json=as_json,
        )


def run_restore(
    backup: Path | None,
    settings: BackupSettings,
    *,
    reason: str,
    verify: bool,
    accept_loss: bool,
    access: Mode | None,
    keys: Path | None,
    policy: Path | None,
    home: Path,
    as_json: bool,
) -> None:
    """Restore an empty system from a *backup*, from the commit point, or from both, and print the result."""
    if backup is not None or accept_loss:
        reason = validate_reason(reason)
    with ExitStack() as stack:
        keys = None if keys is None else stack.enter_context(open_keys_copy(keys))
        genesis_folder = home if keys is None else find_genesis_folder(keys)
        trust_policy = load_trust_policy(policy, genesis_folder, backup or settings.archive_dir)
        commit_point = stack.enter_context(configured_commit_point(trust_policy.log.name))
        is_closed = commit_point is not None and commit_point.is_closed()
        if is_closed and not accept_loss:
            raise NotRestoredError(
                "sổ đã thôi dùng điểm chốt này nên có thể còn các mục sau đó: hãy ghi địa chỉ kho hiện tại vào "
                "secrets/commit_point_url (THIDUA_COMMIT_POINT_URL), hoặc để trống tệp đó rồi khôi phục một bản sao lưu "
                "tạo sau khi thôi dùng điểm chốt; không còn cả hai thì mới dùng --accept-loss",
                "this commit point was closed, so later entries may exist: write the current one's URL into "
                "secrets/commit_point_url (THIDUA_COMMIT_POINT_URL), or empty that file and restore a backup "
                "made after the commit point was disabled; use --accept-loss only if you have neither",
            )
        missing_evidence: tuple[str, ...] = ()
        newer_backup = None
        if backup is None:
            require_commit_point(commit_point)
            restoration, snapshot = LogToRestore.empty(trust_policy), _NO_SNAPSHOT
        else:
            with progress_bar(both("Kiểm tra", "verifying"), quiet=as_json) as progress:
                checked = verify_backup(
                    backup, trust_policy, figures=verify, allow_noted_gaps=True, progress=progress
                )
            missing_evidence = checked.missing_evidence
            restoration, snapshot = checked.restoration, checked.beyond
            if commit_point is None:
                newer_backup = describe_newer_backup(backup, checked.manifest)
            is_continued = LATER_ENTRIES_COMMITTED in checked.manifest.absent
            if is_continued and commit_point is None and not accept_loss:
                raise NotRestoredError(
                    "sổ này có điểm chốt giữ các mục sau bản sao lưu: hãy đặt THIDUA_COMMIT_POINT_URL; kho đã mất thì dùng --accept-loss",
                    "this log's later entries are in its commit point: set THIDUA_COMMIT_POINT_URL, or use --accept-loss if the bucket is lost",
                )
        if commit_point is not None:
            signer = _checkpoint_signer(genesis_folder / "keys", trust_policy)
            commit_point.probe()
            position, draft = restoration.kept.position, stack.enter_context(TemporaryDirectory())
            archive_commit_point(commit_point, restoration, backup, Path(draft), signer)
            snapshot = without_logged_events(snapshot, restoration, position)
        checked_keys = check_keys(keys, home, restoration, trust_policy)
        if accept_loss and checked_keys.root is None:
            raise NotRestoredError(
                "chấp nhận mất thì phải ghi lý do vào sổ: cần khóa gốc root.pem còn hiệu lực",
                "an accepted loss must be recorded in the log: root.pem is needed, and must be active",
            )
        decision = (
            ModeDecision(access)
            if access
            else restored_mode(backup, restoration.kept.position, home, genesis_folder)
        )
        plan = _RestorePlan(
            backup,
            commit_point,
            restoration,
            snapshot,
            trust_policy,
            settings,
            home,
            keys,
            checked_keys,
            reason,
            accept_loss,
            verify,
            is_closed,
            missing_evidence,
            decision.mode,
        )
        # Keep the services' log output out of the command's result.
        with (
            progress_bar(both("Khôi phục", "restoring"), quiet=as_json),
            redirect_stdout(sys.stderr),
        ):
            result = asyncio.run(plan.run())
    document = {
        "folder": backup and str(backup),
        "commit_point": commit_point and str(commit_point.bucket.address),
        "origin": trust_policy.log.name,
        "verified": verify,
        "missing_keys": checked_keys.missing,
        "key_warnings": checked_keys.warnings,
        "access": decision.mode,
        "access_notice": decision.notice(_OPEN) if decision.reason else None,
        **result,
    }
    show(document, _format_report(document), as_json=as_json)
    if newer_backup is not None:
        note(newer_backup)


def _checkpoint_signer(keys: Path, policy: Policy) -> NoteSigner:
    path = keys / CHECKPOINT_KEY
    if not path.exists():
        raise NotRestoredError(
            f"cần khóa {path} để niêm phong lại sổ; hãy nêu --keys",
            f"the key {path} is needed to seal the log again; give --keys",
        )
    return NoteSigner(policy.log.name, SigningKey.from_pem(path.read_bytes()))


@dataclass(frozen=True, slots=True)
class _RestorePlan:
    backup: Path | None
    commit_point: CommitPoint | None
    restoration: LogToRestore
    snapshot: RedisSnapshot
    policy: Policy
    settings: BackupSettings
    home: Path
    keys: Path | None
    checked_keys: CheckedKeys
    reason: str
    accept_loss: bool
    verify: bool
    is_closed: bool
    missing_evidence: tuple[str, ...]
    access: Mode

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
            answers, is_confirmed = await self._check_witnesses()
            if self.keys is not None:
                restore_keys(self.keys, self.home)
            # Before the log is written, so that an interrupted restore cannot leave it open.
            store_mode(self.home, self.access)
            now_ms = WallClock().now_ms()
            may_have_lost = self.commit_point is None or self.is_closed or not is_confirmed
            if may_have_lost:
                self._add_final_entries(now_ms)
            result = self._write_files(target)
            await self._write_redis(log, now_ms)
            return {
                "announced": may_have_lost and self.checked_keys.root is not None,
                "position": self.restoration.kept.position,
                "waiting": self.snapshot.pending_event_count,
                **result,
                "witnesses": asdict(answers),
            }
        finally:
            await client.aclose()
            engine.dispose()

    async def _check_witnesses(self) -> tuple[WitnessResponses, bool]:
        """Return the witnesses' responses, and whether they rule out a loss. Raise unless they do or a loss is accepted."""
        ours = self.restoration.kept.position
        answers = await query_witnesses(self.restoration.files.folder.parent, self.policy, ours)
        try:
            check_no_entries_lost(answers, self.policy, ours)
        except (EntriesLostError, WitnessesUnreachableError) as error:
            if not self.accept_loss:
                raise
            note(error)
            return answers, False
        return answers, True

    def _add_final_entries(self, now_ms: int) -> None:
        """Add the entries that record the restore, and write them to the commit point."""
        restoration = self.restoration
        self.checked_keys.add_final_entries(restoration, self.snapshot, self.reason, now_ms)
        if self.commit_point is not None:
            batch = Batch(restoration.archived_entry_count + 1, tuple(restoration.added))
            if self.commit_point.commit(batch) != batch:
                raise CommitPointError(
                    "một máy khác vẫn đang ghi sổ này", "another machine is still writing this log"
                )
            if self.is_closed:
                self.commit_point.reopen()

    def _write_files(self, target: RestoreTarget) -> dict[str, Any]:
        """Write the evidence, the subscriptions, the archive and the read models."""
        evidence, missing = 0, self.missing_evidence
        if (address := self.settings.commit_point_evidence_address) is not None:
            evidence, missing = complete_evidence(address, self.restoration, self.backup)
        elif self.backup is not None and target.evidence is not None:
            evidence = restore_evidence(self.backup, target.evidence)
        elif self.backup and self.settings.evidence_folder and (self.backup / EVIDENCE).exists():
            # The door moves these files to the evidence bucket.
            evidence = restore_evidence(self.backup, self.settings.evidence_folder)
        if target.notifications is not None:
            restore_subscriptions(self.backup, target.notifications)
        restore_archive(self.restoration, self.backup, target.archive)
        equal = build_read_models(target.engine, self.restoration, verify=self.verify)
        return {"evidence": evidence, "missing_evidence": missing, "equal": equal}

    async def _write_redis(self, log: RedisLog, now_ms: int) -> None:
        found = await inspect_redis(log, self.restoration)
        await restore_snapshot(log, self.snapshot)
        if self.commit_point is None:
            await write_log(log, self.restoration, found, now_ms)
        else:
            await fill_redis(log, self.commit_point, self.restoration.kept.position)
        await restore_pending_events(log, self.snapshot)


def _format_report(result: dict[str, Any]) -> Iterator[str]:
    yield both("ĐÃ KHÔI PHỤC", "RESTORED") + f"   {result['folder'] or result['commit_point']}"
    yield labelled(both("sổ", "log"), 28, result["origin"])
    yield labelled(both("vị trí", "position"), 28, result["position"])
    yield labelled(both("chờ xét", "waiting"), 28, result["waiting"])
    yield labelled(both("tệp kiểm chứng", "evidence"), 28, result["evidence"])
    equal = both("khớp", "equal") if result["verified"] else both("không so", "not compared")
    yield labelled(both("số liệu", "read models"), 28, f"{len(result['equal'])} ", equal)
    yield labelled(both("quyền xem", "access"), 28, LABELS[result["access"]])
    if result["access_notice"]:
        yield concat("  ! ", result["access_notice"])
    answers = result["witnesses"]
    for label, names in (
        (both("nhân chứng xác nhận", "witnesses vouch"), answers["vouching"]),
        ("  ! " + both("đã thấy nhiều hơn", "have seen more"), answers["beyond"]),
        ("  ? " + both("không trả lời", "do not answer"), answers["silent"]),
        ("  ! " + both("thiếu tệp kiểm chứng", "evidence missing"), result["missing_evidence"]),
    ):
        if names:
            yield label + f": {', '.join(names)}"
    yield from format_key_findings(result["missing_keys"], result["key_warnings"])
    if result["commit_point"] and not result["announced"]:
        yield both(
            "Đã đọc hết điểm chốt, không mất mục nào.",
            "The commit point was read to its end: no entry was lost.",
        )
    elif not result["announced"]:
        yield "  ! " + both(
            "cơ quan chủ trì phải ký log-restored trên bàn làm việc",
            "the authority must publish it from its desk; until then every page shows a warning",
            en_alone="the authority must publish log-restored from its desk; until then every page shows a warning",
        )
    yield both(
        "Hãy khởi động hệ thống; sổ mở lại sau khi tự kiểm tra.",
        "Start the system; it checks the restored log, then opens it.",
    )
