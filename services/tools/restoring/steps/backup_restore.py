"""The restore of a backup: verifying it, comparing it with the witnesses, and writing it."""

import asyncio
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack
from dataclasses import asdict, dataclass, replace
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from services.archive.signer import check_stored_notes, countersign_archive
from services.archive.store import PUBLIC
from services.backups.checking import verify_backup
from services.backups.create import LATER_ENTRIES_COMMITTED
from services.backups.evidence_copy import EVIDENCE
from services.backups.redis_state import RedisSnapshot
from services.backups.settings import BackupSettings
from services.backups.verified_log import LogToRestore, NotRestoredError
from services.common.access.mode import LABELS, OPEN_UNDER_COMPOSE, Mode, ModeDecision, store_mode
from services.common.installation.home_folder import CHECKPOINT_KEY, RECORD
from services.common.installation.redis_connection import ANSWER_SECONDS
from services.common.installation.retired_secrets import TASK
from services.common.installation.suggestions import operator_command
from services.notifications.backup import has_addresses
from services.reporting.engine.database import open_engine
from services.tools.backing_up.backup_trust import (
    BackupTrust,
    load_first_policy,
    trust_backup,
    trust_commit_point,
)
from services.tools.backing_up.encrypted_keys import open_keys_copy
from services.tools.backing_up.recorded_copies import record_restored_backup
from services.tools.installation.key_files.checkpoint_key_file import (
    load_current_signer,
    store_log_keys,
)
from services.tools.installation.key_files.key_checks import (
    CheckedKeys,
    check_keys,
    find_genesis_folder,
    format_key_findings,
)
from services.tools.installation.key_files.log_key_trust import FormerKeyError
from services.tools.restoring.steps.committed_log import (
    commit_entries,
    configured_commit_point,
    fill_redis,
    require_commit_point,
)
from services.tools.restoring.steps.committed_restore import (
    add_commit_point,
    archive_commit_point,
    complete_evidence,
    without_logged_events,
)
from services.tools.restoring.steps.incomplete_append import undo_incomplete_append
from services.tools.restoring.steps.newer_backups import describe_newer_backup
from services.tools.restoring.steps.redis_snapshot import restore_pending_events, restore_snapshot
from services.tools.restoring.steps.restore_files import (
    PUBLIC_FILE_MODE,
    RestoreTarget,
    build_read_models,
    check_empty,
    copy_tree,
    restore_archive,
    restore_evidence,
    restore_keys,
    restore_subscriptions,
)
from services.tools.restoring.steps.restore_log import inspect_redis, validate_reason
from services.tools.restoring.steps.restore_log import restore as write_log
from services.tools.restoring.steps.restored_access import restored_mode
from services.tools.restoring.steps.service_logs import only_warnings
from services.tools.restoring.steps.stored_data import move_keys_aside
from services.tools.restoring.steps.unfinished_restore import (
    begin_restore,
    clear_log,
    clear_unfinished_restore,
    finish_restore,
)
from services.tools.restoring.steps.witnesses import (
    EntriesLostError,
    WitnessesUnreachableError,
    WitnessResponses,
    check_no_entries_lost,
    query_witnesses,
    read_witnesses,
)
from thidua.atomic_files import write_whole
from thidua.cli.answers import note, show
from thidua.cli.progress import progress_bar
from thidua.clock import WallClock
from thidua.file_presence import exists
from thidua.language import both, concat, labelled
from thidua.log import Names
from thidua.ownership import copy_owner
from thidua.tlog.tiles import TileFolder
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.commit_point import CommitPoint
from thidua_server.service.stream_reader import new_client, wait_for_redis
lazy from services.backups.manifest import Manifest
lazy from thidua.tlog.notes import NoteSigner

_OPENING = f"thidua serve --access public; Compose: {OPEN_UNDER_COMPOSE}"
_NO_SNAPSHOT = RedisSnapshot(
    entries=[], waiting={}, incoming={}, receipts={}, answers=[], said={}, clock={}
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
    accept_former_key: bool = False,
    fingerprint: str | None = None,
    root_key: Path | None = None,
    is_rehearsal: bool = False,
    replaces_log: bool = False,
    is_commit_point_whole: bool = True,
    awaits_receipts: bool = False,
    may_give_up_entries: bool = True,
    report: Callable[[dict[str, Any]], Iterable[str]] | None = None,
) -> dict[str, Any]:
    """
    Restore an empty system from a *backup*, from the commit point, or from both, and print and return the result.

    *root_key* is a file that is not among the keys in *home*. A rehearsal only reads the commit point and the
    witnesses, and a longer log there does not stop it. With *replaces_log*, the system need not be empty: the
    caller has found that the backup has all of its entries. Its evidence files and mail addresses stay. Unless
    *is_commit_point_whole*, the log may have gone on without it, and so the restore is recorded. If it
    *awaits_receipts*, it is only marked, because the record must follow the entries that are put back. Unless it
    *may_give_up_entries*, a real log is restored only with its commit point.
    """
    if backup is not None or accept_loss:
        reason = validate_reason(reason)
    with ExitStack() as stack:
        keys = None if keys is None else stack.enter_context(open_keys_copy(keys))
        genesis_folder = home if keys is None else find_genesis_folder(keys)
        make_draft = partial(_temporary_folder, stack)
        first, _ = load_first_policy(
            backup or settings.archive_dir, genesis_folder, policy, fingerprint
        )
        commit_point = stack.enter_context(configured_commit_point(first.log.name))
        trust = (
            trust_commit_point(first, genesis_folder, commit_point)
            if backup is None
            else trust_backup(backup, genesis_folder, policy, fingerprint, commit_point)
        )
        if trust.is_former and not accept_former_key:
            raise FormerKeyError(backup)
        is_closed = _check_closed(commit_point, accept_loss=accept_loss)
        missing_evidence: tuple[str, ...] = ()
        newer_backup = None
        if backup is None:
            require_commit_point(commit_point)
            restoration, snapshot = LogToRestore.empty(trust.policy), _NO_SNAPSHOT
        else:
            with progress_bar(both("Kiểm tra", "verifying"), quiet=as_json) as progress:
                checked = verify_backup(
                    backup,
                    trust.backup_policy,
                    figures=verify,
                    allow_noted_gaps=True,
                    progress=progress,
                )
            missing_evidence = checked.missing_evidence
            restoration, snapshot = checked.restoration, checked.beyond
            if commit_point is None:
                # A recovery has named the other backups in its plan, and knows which of them fail verification.
                if not replaces_log:
                    newer_backup = describe_newer_backup(backup, checked.manifest)
                _check_loss(checked.manifest, accept_loss=accept_loss, is_meant=may_give_up_entries)
        # Keys without a genesis record belong to no log: Compose makes them for one that is yet to be set up.
        own = home if trust.record is None else make_draft()
        key_folder = (own if keys is None else genesis_folder) / "keys"
        signer = load_current_signer(key_folder, trust.log_keys)
        _countersign_if_former(restoration, trust, signer, make_draft())
        if commit_point is not None:
            position = restoration.kept.position
            _read_commit_point(
                commit_point,
                restoration,
                signer,
                key_folder,
                make_draft(),
                is_rehearsal=is_rehearsal,
            )
            snapshot = without_logged_events(snapshot, restoration, position)
        checked_keys = check_keys(keys, own, restoration, trust.log_keys, root_key)
        if not restoration.can_complete_append(key_folder):
            restoration, snapshot = undo_incomplete_append(
                restoration, snapshot, trust.backup_policy, make_draft()
            )
        # If the server's keys are lost, there is no root key to fetch, and the authority records the loss.
        if accept_loss and checked_keys.root is None and signer is not None:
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
            None if is_rehearsal else commit_point,
            restoration,
            snapshot,
            trust,
            settings,
            home,
            keys,
            replace(checked_keys, root=None) if awaits_receipts else checked_keys,
            reason,
            accept_loss,
            verify,
            is_closed,
            missing_evidence,
            decision.mode,
            is_rehearsal,
            replaces_log,
            is_commit_point_whole and not is_closed,
        )
        with (
            progress_bar(both("Khôi phục", "restoring"), quiet=as_json),
            only_warnings(),
        ):
            result = asyncio.run(plan.run())
    if backup is not None and not is_rehearsal:
        record_restored_backup(backup, home)
    document = {
        "folder": backup and str(backup),
        "commit_point": commit_point and str(commit_point.store.address),
        "origin": trust.policy.log.name,
        "key_fingerprint": trust.fingerprint,
        "former_key": trust.is_former,
        "can_start": not checked_keys.missing,
        "verified": verify,
        "missing_keys": checked_keys.missing,
        "key_warnings": checked_keys.warnings,
        "access": decision.mode,
        "access_notice": decision.notice(_OPENING) if decision.reason else None,
        **result,
    }
    show(document, (report or _format_report)(document), as_json=as_json)
    if newer_backup is not None:
        note(newer_backup)
    return document


def _temporary_folder(stack: ExitStack) -> Path:
    return Path(stack.enter_context(TemporaryDirectory()))


def _check_loss(manifest: Manifest, *, accept_loss: bool, is_meant: bool) -> None:
    """Refuse to restore a backup without a commit point, unless the loss of its later entries is accepted."""
    if LATER_ENTRIES_COMMITTED in manifest.absent and not accept_loss:
        raise NotRestoredError(
            "sổ này có điểm chốt giữ các mục sau bản sao lưu: hãy đặt THIDUA_COMMIT_POINT_URL; kho đã mất thì dùng --accept-loss",
            "this log's later entries are in its commit point: set THIDUA_COMMIT_POINT_URL, or use --accept-loss if the bucket is lost",
        )
    # The first start would close ballots without their lost votes, and admit revoked tokens.
    if not (is_meant or accept_loss or manifest.origin.startswith("sandbox/")):
        raise NotRestoredError(
            "có thể đã mất các mục sau bản sao lưu này, và restore không đưa lại được: hãy dùng lệnh recover; "
            "nếu không có mục nào sau đó, hoặc muốn bỏ hẳn các mục đó, hãy thêm --without-receipts",
            "entries after this backup may be lost, and restore cannot put them back: use the command recover; "
            "if there are none, or you mean to give them up, add --without-receipts",
        )


def _check_closed(commit_point: CommitPoint | None, *, accept_loss: bool) -> bool:
    """Return whether the log has left the commit point. Raise if it has, unless a loss is accepted."""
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
    return is_closed


def _countersign_if_former(
    restoration: LogToRestore, trust: BackupTrust, signer: NoteSigner | None, folder: Path
) -> None:
    """Make the archive of *restoration* a copy in *folder* that the newer keys have signed too, as the witnesses require."""
    if signer is None or not trust.is_former:
        return
    public = folder / PUBLIC
    copy_tree(restoration.files.folder, public, PUBLIC_FILE_MODE)
    check_stored_notes(public, trust.backup_key)
    countersign_archive(public, signer, trust.log_keys)
    restoration.files = TileFolder(public, restoration.files.size)


def _read_commit_point(
    commit_point: CommitPoint,
    restoration: LogToRestore,
    signer: NoteSigner | None,
    keys: Path,
    folder: Path,
    *,
    is_rehearsal: bool,
) -> None:
    if signer is None and not restoration.archived_entry_count:
        path = keys / CHECKPOINT_KEY
        raise NotRestoredError(
            f"cần khóa {path} để niêm phong lại sổ; hãy nêu --keys, hoặc khôi phục một bản sao lưu",
            f"the key {path} is needed to seal the log again; give --keys, or restore a backup",
        )
    if not is_rehearsal:
        commit_point.probe()
    if signer is None:
        add_commit_point(commit_point, restoration)
    else:
        archive_commit_point(commit_point, restoration, folder, signer)


@dataclass(frozen=True, slots=True)
class _RestorePlan:
    backup: Path | None
    commit_point: CommitPoint | None
    restoration: LogToRestore
    snapshot: RedisSnapshot
    trust: BackupTrust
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
    is_rehearsal: bool
    replaces_log: bool
    is_commit_point_whole: bool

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
            if not self.replaces_log:
                await clear_unfinished_restore(log, self.settings)
                await check_empty(target)
            answers, is_confirmed = await self._check_witnesses()
            if self.replaces_log:
                await clear_log(log, self.settings, self.restoration.kept.position)
            self._write_keys()
            # Before the log is written, so that an interrupted restore cannot leave it open.
            store_mode(self.home, self.access)
            now_ms = WallClock().now_ms()
            may_have_lost = not (self.commit_point and self.is_commit_point_whole and is_confirmed)
            if may_have_lost:
                self._add_final_entries(now_ms)
            begin_restore(target.archive, self.restoration.kept.position)
            result = self._write_files(target)
            await self._write_redis(log, now_ms)
            finish_restore(target.archive)
            return {
                "may_have_lost": may_have_lost,
                "announced": may_have_lost and self.checked_keys.root is not None,
                "position": self.restoration.kept.position,
                "waiting": self.snapshot.pending_event_count,
                **result,
                "witnesses": asdict(answers),
            }
        finally:
            await client.aclose()
            engine.dispose()

    def _write_keys(self) -> None:
        """Write the private keys, and the public ones that the home folder lacks."""
        trust = self.trust
        if trust.record is not None:
            self.home.mkdir(mode=0o700, parents=True, exist_ok=True)
            if exists(self.home / "keys"):
                move_keys_aside(self.home)
            write_whole(self.home / RECORD, trust.record.read_bytes())
            copy_owner(self.home, self.home / RECORD)
        if self.keys is not None:
            restore_keys(self.keys, self.home)
        if len(trust.log_keys) > 1 or trust.record is not None:
            store_log_keys(self.home, trust.log_keys, trust.policy.root_spki)

    async def _check_witnesses(self) -> tuple[WitnessResponses, bool]:
        """Return the witnesses' responses, and whether they rule out a loss. Raise unless they do or a loss is accepted."""
        ours = self.restoration.kept.position
        backup = self.restoration.files.folder.parent
        if self.is_rehearsal:
            return await read_witnesses(backup, self.trust.policy, ours), False
        answers = await query_witnesses(backup, self.trust.policy, ours)
        try:
            check_no_entries_lost(answers, self.trust.policy, ours)
        except (EntriesLostError, WitnessesUnreachableError) as error:
            if not self.accept_loss:
                raise
            note(error)
            return answers, False
        return answers, True

    def _add_final_entries(self, now_ms: int) -> None:
        """Add the entries that record the restore, and write them to the commit point."""
        restoration, committed = self.restoration, self.restoration.kept.position
        self.checked_keys.add_final_entries(restoration, self.snapshot, self.reason, now_ms)
        if self.commit_point is not None:
            commit_entries(self.commit_point, restoration, committed)
            if self.is_closed:
                self.commit_point.reopen()

    def _write_files(self, target: RestoreTarget) -> dict[str, Any]:
        """Write the evidence, the subscriptions, the archive and the read models."""
        evidence, missing = 0, self.missing_evidence
        address = self.settings.commit_point_evidence_address
        if address is not None and self.commit_point is not None:
            evidence, missing = complete_evidence(
                address, self.restoration, self.backup, target.evidence
            )
        elif self.backup is not None and target.evidence is not None:
            evidence = restore_evidence(self.backup, target.evidence)
        elif self.backup and self.settings.evidence_folder and exists(self.backup / EVIDENCE):
            # The door moves these files to the evidence bucket.
            evidence = restore_evidence(self.backup, self.settings.evidence_folder)
        if target.notifications is not None and not has_addresses(target.notifications):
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
            if self.restoration.unannounced is not None:
                await log.client.hset(log.names.meta, mapping=self.restoration.unannounced.marker())
        await restore_pending_events(log, self.snapshot)


def format_contents(result: dict[str, Any]) -> Iterator[str]:
    """Describe the log that a restore has written, and what it lacks."""
    yield labelled(both("sổ", "log"), 28, result["origin"])
    yield labelled(both("mã nhận dạng", "fingerprint"), 28, result["key_fingerprint"])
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


def _format_report(result: dict[str, Any]) -> Iterator[str]:
    yield both("ĐÃ KHÔI PHỤC", "RESTORED") + f"   {result['folder'] or result['commit_point']}"
    yield from format_contents(result)
    if result["former_key"]:
        repeat = both(
            "bản này có trước lần thay khóa: hãy làm lại các việc thu hồi và thay khóa sau đó, trước khi mở lại trang web",
            "this backup predates a replacement of the keys: repeat the revocations and replacements since then before you reopen the site",
        )
        yield concat("  ! ", repeat, "; ", TASK)
    if result["commit_point"] and not result["may_have_lost"]:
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
    if not result["can_start"]:
        command = operator_command("log replace-keys --yes")
        yield both(
            f"Thiếu các khóa trên thì hệ thống chưa khởi động được. Hãy chép chúng từ bản sao khóa mới nhất; nếu đã mất, chạy {command}",
            f"The system cannot start without those keys. Put them back from your newest copy of the keys; if they are lost, run {command}",
        )
        return
    yield both(
        "Hãy khởi động hệ thống; sổ mở lại sau khi tự kiểm tra.",
        "Start the system; it checks the restored log, then opens it.",
    )
