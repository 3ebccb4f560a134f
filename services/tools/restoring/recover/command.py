"""``thidua recover``: the command that brings back whatever a machine lacks of its log, keys and settings, or rehearses that."""

import os
import shlex
from collections.abc import Mapping
from contextlib import ExitStack, suppress
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from typing import Annotated, Final

import typer
from sqlalchemy.exc import SQLAlchemyError

from services.backups.manifest import SETTINGS_COPY
from services.common.installation.exits import exit_on_error
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.home_folder import RECORD
from services.common.installation.scratch import scratch_folder
from services.common.installation.suggestions import FOLDER, with_commands
from services.tools.installation.compose import ComposeInstallation
from services.tools.installation.key_files.log_key_trust import FormerKeyError
from services.tools.installation.key_files.root_key import ROOT_KEY_FILE
from services.tools.installation.protocol import BackupFolders, Installation
from services.tools.installation.served.children import interrupt_on_signals
from services.tools.installation.served.data_folder import DataFolder
from services.tools.installation.served.installation import ServedInstallation
from services.tools.installation.site_settings import SiteSettings
from services.tools.options import DEFAULT_DATA, Data, PolicyFile
from services.tools.restoring.options import AcceptFormerKey, Reason, WithoutReceipts
from services.tools.restoring.putting_back.ending import Collected
from services.tools.restoring.recover import steps
from services.tools.restoring.recover.consent import USUAL_REASON, Consent
from services.tools.restoring.recover.findings import Findings, read_files, read_redis
from services.tools.restoring.recover.keys_copy import KeysCopy, is_keys_copy, open_keys
from services.tools.restoring.recover.own_log import InstalledError, verify_own_log
from services.tools.restoring.recover.planning import Request, choose_vault_backup, make_plan
from services.tools.restoring.recover.rehearsal_stores import stop_rehearsal, trust_certificates
from services.tools.restoring.recover.second_place import find_place_below
from services.tools.restoring.recover.settings_choice import choose_settings
from services.tools.restoring.repair.read_models import projected_position
from services.tools.restoring.steps.moments import format_moment
from services.tools.restoring.steps.restore_log import validate_reason
from thidua.cli.help import command_help
from thidua.cli.terminal import LANGUAGE_VARIABLE, echo, localised
from thidua.cli.verify import EXIT_FAILS
from thidua.client.receipt_files import read_receipt_files
from thidua.clock import WallClock
from thidua.errors import RejectError, ThiduaError
from thidua.file_presence import exists, is_file
from thidua.language import both, concat
from thidua.temporary import temporary_folder
from thidua.tlog.faults import ArchiveFaultError
lazy from services.tools.restoring.recover.plan import Plan

_BUCKETS: Final = {
    "THIDUA_BACKUP_BUCKET_URL": "backup_bucket_url",
    "THIDUA_COMMIT_POINT_URL": "commit_point_url",
}
"""The settings that lead to a log's other copies, and the secrets that hold them."""
_ALREADY_AWAITING: Final = both(
    "việc khôi phục đã chuyển sang chờ biên nhận; hãy dùng --receipts, hoặc --without-receipts nếu không mất mục nào",
    "the recovery already awaits receipts; give --receipts, or --without-receipts if no entry was lost",
)


class KeysNeededError(RejectError):
    """The machine lacks keys, and the command names no copy of them."""

    def __init__(self, site: Installation) -> None:
        super().__init__(both("Máy này thiếu khóa của sổ.", "This machine lacks the log's keys."))
        advice = both(
            f"Chưa ghi gì. Hãy nêu bản sao khóa thay cho {FOLDER}, và sau đó thư mục sao lưu nếu sổ cũng mất:",
            f"Nothing was written. Give your copy of the keys as {FOLDER}, and after it the backups' folder if the log is lost too:",
        )
        self.remedy = with_commands(advice, f"{site.admin} recover {FOLDER}")


class NotAwaitingError(RejectError):
    """Receipts are given for a log that is in use, and so can take no older arrival times."""

    remedy = both(
        "Chưa ghi gì. Cơ quan đó mở Bàn làm việc hoặc chạy thidua outbox flush, rồi gửi lại hoặc bỏ từng việc bị mất.",
        "Nothing was written. The office opens its desk or runs thidua outbox flush, and resends or gives up each lost event.",
    )

    def __init__(self) -> None:
        super().__init__(
            both(
                "Không có lần khôi phục nào đang chờ biên nhận, nên không đưa lại được mục nào nữa.",
                "No recovery awaits receipts, so no more entries can be put back.",
            )
        )


class LossNotAcceptedError(ArchiveFaultError):
    """A damaged backup may have entries that the best intact one lacks."""

    def __init__(self, intact: str) -> None:
        super().__init__("", "", "")
        advice = both(
            "Chưa ghi gì. Hãy tìm bản nguyên vẹn của bản hỏng ở nơi khác. Nếu không có, chạy lại lệnh và nêu bản sau làm BACKUP:",
            "Nothing was written. Look for an intact copy of it elsewhere. If there is none, run the command again with this as BACKUP:",
        )
        self.remedy = with_commands(advice, shlex.quote(intact))

    def __str__(self) -> str:
        return both("Có bản sao lưu bị hỏng.", "A backup is damaged.")


@command_help(
    """
    Lấy lại sổ, khóa hoặc thiết lập đã mất.

    Lệnh xem máy còn những gì, kiểm tra, cho xem kế hoạch rồi hỏi xác nhận. Lệnh không thay sổ có mục mà bản sao
    lưu không có, và chạy lại được nếu bị gián đoạn. Với Compose, chạy deploy/admin recover.
    """,
    examples=[
        "thidua recover",
        "thidua recover /mnt/usb/khoa-2026-11-25 /mnt/nas",
        "thidua recover /mnt/usb/khoa-2026-11-25 --receipts bien-nhan",
        "thidua recover /mnt/usb/khoa-2026-11-25 --rehearse",
    ],
)
def recover(
    keys: Annotated[
        Path | None,
        typer.Argument(
            help=both(
                "Bản sao khóa, có hoặc không mã hóa. Mặc định: khóa trên máy.",
                "The copy of the keys, encrypted or not. Default: the machine's keys.",
            ),
            show_default=False,
        ),
    ] = None,
    backup: Annotated[
        str | None,
        typer.Argument(
            help=both(
                "Thư mục của nơi lưu thứ hai, một bản sao lưu, thư mục chứa nhiều bản, hoặc tên một bản trong kho S3. Mặc định: thư mục sao lưu và kho S3 của hệ thống.",
                "The second place's folder, one backup, a folder of them, or a name in the bucket. Default: the installation's folder and bucket.",
            ),
            show_default=False,
        ),
    ] = None,
    *,
    settings: Annotated[
        Path | None,
        typer.Option(
            help=both(
                f"Tệp thiết lập. Mặc định: {SETTINGS_COPY} cạnh bản sao khóa.",
                f"The settings file. Default: {SETTINGS_COPY} beside the keys.",
            ),
            exists=True,
            dir_okay=False,
        ),
    ] = None,
    vault: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Bản sao lưu của kho dữ liệu cá nhân, hoặc thư mục chứa nhiều bản.",
                "The vault's backup, or a folder of them.",
            ),
            exists=True,
            file_okay=False,
        ),
    ] = None,
    receipts: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Thư mục chứa các tệp biên nhận của các cơ quan, để đưa lại các mục bị mất.",
                "The folder with the offices' files of receipts, from which lost entries are put back.",
            ),
            exists=True,
        ),
    ] = None,
    answered: Annotated[
        list[str] | None,
        typer.Option(
            metavar="CODE",
            help=both(
                "Mã của cơ quan đã xác nhận không còn biên nhận nào khác. Có thể nêu nhiều lần.",
                "The code of an office that has confirmed that it has no other receipts. Can be repeated.",
            ),
        ),
    ] = None,
    stop_at: Annotated[
        int | None,
        typer.Option(
            min=1,
            metavar="POSITION",
            help=both(
                "Không đưa lại mục ở vị trí này và các mục sau đó.",
                "Put back neither the entry at this position nor any later one.",
            ),
        ),
    ] = None,
    without_receipts: WithoutReceipts = False,
    rehearse: Annotated[
        bool,
        typer.Option(
            "--rehearse",
            help=both(
                "Chỉ khôi phục thử vào nơi tạm rồi xóa; không đổi gì ở nơi khác.",
                "Only restore into a temporary place and remove it; change nothing else.",
            ),
        ),
    ] = False,
    yes: Annotated[
        bool,
        typer.Option("--yes", help=both("Không hỏi xác nhận.", "Do not ask for confirmation.")),
    ] = False,
    without_root_key: Annotated[
        bool,
        typer.Option(
            "--without-root-key",
            help=both(
                "Không dùng khóa gốc, vì đã mất hoặc có phần mềm gửi sự kiện bằng khóa đó.",
                "Do not use the root key, because it is lost or a program publishes with it.",
            ),
        ),
    ] = False,
    accept_loss: Annotated[
        bool,
        typer.Option(
            "--accept-loss",
            help=both(
                "Chấp nhận mất các mục chỉ có ở bản sao lưu hỏng, ở điểm chốt đã mất, hoặc mà nhân chứng đã thấy.",
                "Give up the entries that only a damaged backup, a lost commit point or a witness has seen.",
            ),
        ),
    ] = False,
    heartbeat_matches: Annotated[
        bool,
        typer.Option(
            "--heartbeat-matches",
            help=both(
                "Xác nhận máy cũ hỏng đúng lúc có tín hiệu cuối trong điểm chốt. Nếu không, coi như có thể đã mất mục.",
                "Confirm that the old machine was lost at the commit point's last heartbeat. Otherwise entries may be lost.",
            ),
        ),
    ] = False,
    accept_former_key: AcceptFormerKey = False,
    reason: Reason = USUAL_REASON,
    policy: PolicyFile = None,
    data: Data = DEFAULT_DATA,
    exchange: Annotated[Path | None, typer.Option(hidden=True)] = None,
    rehearsal_redis: Annotated[str | None, typer.Option(hidden=True)] = None,
) -> None:
    """
    Bring back a lost log, its keys or its settings.

    The command looks at what the machine has, verifies it, shows its plan and asks. It replaces no log with
    entries that the backup lacks, and can be run again after an interruption. With Compose, run deploy/admin recover.
    """
    interrupt_on_signals()
    site: Installation = (
        ComposeInstallation(exchange)
        if exchange
        else ServedInstallation(DataFolder(data.expanduser().resolve()))
    )
    with exit_on_error(), ExitStack() as stack:
        collected = _read_collected(receipts, answered or [], stop_at, is_waived=without_receipts)
        consent = Consent(
            validate_reason(reason),
            accept_loss,
            accept_former_key,
            collected=collected,
            skips_questions=yes,
            without_root_key=without_root_key,
        )
        named, backup = _sort_paths(site, keys, backup)
        findings = Findings() if rehearse else _look_at(site)
        is_awaiting = findings.mark is not None and findings.mark.stage == "awaiting"
        if heartbeat_matches and is_awaiting and collected is None:
            raise typer.BadParameter(_ALREADY_AWAITING, param_hint="--heartbeat-matches")
        if findings.is_whole and findings.settings is not None and not (backup or vault):
            if receipts is not None:
                raise NotAwaitingError
            _leave_as_it_is(site)
            return
        copy = _open_keys(stack, site, named, policy, is_rehearsal=rehearse)
        if exchange or rehearsal_redis:
            trust_certificates(copy)
        beside = (named or site.secrets).absolute().parent / SETTINGS_COPY
        own = choose_settings(None if rehearse else site, settings, beside)
        # The settings in the copy may be the only ones that name the backups' folder.
        leading = own if own.name else choose_settings(None, None, copy.folder / SETTINGS_COPY)
        if not rehearse:
            site.check(leading)
            copy.check_fits(site.secrets)
        scratch = stack.enter_context(
            scratch_folder("thidua-recover-", Path(temporary_folder()), stop_rehearsal)
        )
        is_elsewhere = rehearse and named is not None
        folders = BackupFolders(None, None, None) if is_elsewhere else site.backup_folders(leading)
        _set_environment(copy, leading, is_alone=rehearse or not exchange)
        request = Request(
            keys=copy,
            backup=find_place_below(backup, GenesisRecord.read(copy.home)),
            settings=own,
            leading_settings=leading,
            accepts_loss=accept_loss,
            vault=vault and choose_vault_backup(vault),
            may_use_root_key=rehearse or not without_root_key,
            is_compose=bool(exchange),
            is_rehearsal=rehearse,
            findings=findings,
            own_log=None if rehearse else verify_own_log(site.stores, findings, copy),
            folders=folders,
            has_vault=not rehearse and exists(site.stores.vault),
        )
        plan = make_plan(request, scratch)
        if rehearse:
            _show(plan, consent, is_rehearsal=True)
            steps.rehearse(copy, plan, consent, scratch, rehearsal_redis)
        elif _agree_on(plan, site, consent, yes=yes, has_named_backup=backup is not None):
            if plan.heartbeat is not None and not (yes or heartbeat_matches):
                heartbeat_matches = _ask_about_heartbeat(plan.heartbeat)
            consent = replace(consent, heartbeat_matches=heartbeat_matches)
            paths = {"--settings": settings, "--vault": vault, "--policy": policy}
            flags = {
                "--without-root-key": without_root_key,
                "--accept-loss": accept_loss,
                "--heartbeat-matches": heartbeat_matches,
                "--accept-former-key": accept_former_key,
            }
            again = _list_arguments(named, backup, paths, flags)
            with_keys = _list_arguments(named, None, {}, {"--without-root-key": without_root_key})
            own_log = request.own_log
            steps.Recovery(
                site, copy, named, plan, consent, own_log, scratch, again, with_keys
            ).run()
    if rehearse:
        _end_rehearsal(plan)


def _read_collected(
    folder: Path | None, answered: list[str], stop_at: int | None, *, is_waived: bool
) -> Collected | None:
    """Return the offices' receipts, which may be waived, or ``None`` if the recovery is to wait for them."""
    if folder is not None and is_waived:
        raise typer.BadParameter(
            both("không dùng cùng --receipts", "cannot be given with --receipts"),
            param_hint="--without-receipts",
        )
    if folder is not None:
        return Collected(read_receipt_files([folder]), answered, stop_at)
    if answered or stop_at is not None:
        raise typer.BadParameter(
            both("cần --receipts", "needs --receipts"), param_hint="--answered, --stop-at"
        )
    return Collected() if is_waived else None


def _sort_paths(
    site: Installation, first: Path | None, second: str | None
) -> tuple[Path | None, str | None]:
    """Return the copy of the keys and the backup. On a machine that has its keys, a single path may be either."""
    if first is None:
        return None, None
    folder = first.parent if is_file(first) else first
    if second is None and exists(site.stores.home / RECORD) and not is_keys_copy(folder):
        return None, str(first)
    return folder.absolute(), second


def _list_arguments(
    keys: Path | None,
    backup: str | None,
    paths: Mapping[str, Path | None],
    flags: Mapping[str, bool],
) -> list[str]:
    """Return the arguments that repeat this recovery from any folder."""
    arguments = [str(keys)] if keys else []
    if backup is not None:
        folder = Path(backup).expanduser().absolute()
        arguments.append(str(folder) if folder.exists() else backup)
    for option, path in paths.items():
        arguments += [option, str(path.absolute())] if path else []
    return arguments + [flag for flag, is_given in flags.items() if is_given]


def _look_at(site: Installation) -> Findings:
    findings = read_files(site)
    with site.asking_redis() as answers:
        if answers:
            findings = replace(findings, redis=read_redis(site, findings.sealed))
    # The read models only add to the plan, so a damaged address of their database must not stop it.
    with suppress(ThiduaError, SQLAlchemyError, ValueError):
        findings = replace(findings, projected=projected_position(site.stores))
    return findings


def _open_keys(
    stack: ExitStack,
    site: Installation,
    named: Path | None,
    policy: Path | None,
    *,
    is_rehearsal: bool,
) -> KeysCopy:
    if named is not None:
        copy = stack.enter_context(open_keys(named, policy))
        if is_rehearsal:
            return copy
        return replace(copy, machines_root_key=site.stores.home / "keys" / ROOT_KEY_FILE)
    if read_files(site).missing_keys:
        raise KeysNeededError(site)
    return KeysCopy(site.secrets, policy)


def _leave_as_it_is(site: Installation) -> None:
    echo(
        both(
            "Máy này có đủ sổ, khóa và thiết lập, nên không cần khôi phục.",
            "This machine has its log, keys and settings, so nothing needs recovering.",
        )
    )
    site.finish(None, can_start=True)


def _set_environment(keys: KeysCopy, settings: SiteSettings, *, is_alone: bool) -> None:
    """Point this process at the log's buckets. If it *is alone*, no store that the shell names is kept."""
    given = {**os.environ, **settings.values}
    if is_alone:
        for name in [name for name in os.environ if name.startswith("THIDUA_")]:
            if name != LANGUAGE_VARIABLE:
                del os.environ[name]
    for name, secret in _BUCKETS.items():
        url = keys.read_secret(secret) or given.get(name, "")
        if url:
            os.environ[name] = url
        elif file := given.get(f"{name}_FILE"):
            os.environ[f"{name}_FILE"] = file


def _show(plan: Plan, consent: Consent, *, is_rehearsal: bool) -> None:
    lines = [*plan.describe(WallClock().now())]
    heading = both("KHÔI PHỤC THỬ", "REHEARSAL")
    if not is_rehearsal:
        heading = both("KẾ HOẠCH KHÔI PHỤC", "RECOVERY PLAN")
        lines += plan.describe_installation()
    for line in ("", heading, *lines):
        echo(line)
    if plan.restores and plan.choice and plan.choice.has_former_key and not consent.former_key:
        raise FormerKeyError(Path(plan.choice.backup.name))


def _agree_on(
    plan: Plan, site: Installation, consent: Consent, *, yes: bool, has_named_backup: bool
) -> bool:
    """Show the plan and ask, unless it only finishes an earlier run. Return whether there is anything to do."""
    found = plan.findings
    if found.mark is not None and not plan.may_lose and not found.missing_keys:
        echo(
            both(
                "Lần chạy trước đã khôi phục xong sổ; chỉ làm nốt các bước còn lại.",
                "The previous run has restored the log; only the remaining steps are taken.",
            )
        )
        return True
    lacks_settings = found.settings is None and plan.settings.name is not None
    if found.is_whole and not (plan.restores or lacks_settings or plan.vault):
        if has_named_backup:
            why = both(
                f"đến mục {found.end}, và bản sao lưu không nối tiếp sổ đó",
                f"to entry {found.end}, which the backup does not continue",
            )
            raise InstalledError(site.archive, why)
        if consent.collected is not None and consent.collected.files:
            raise NotAwaitingError
        _leave_as_it_is(site)
        return False
    _show(plan, consent, is_rehearsal=False)
    if plan.choice and plan.choice.damaged and plan.loss and not consent.loss:
        raise LossNotAcceptedError(plan.choice.backup.name)
    question = both("Khôi phục theo kế hoạch này?", "Recover by this plan?")
    prompt = localised(concat(question, " (y: ", both("có", "yes"), ")"))
    if not (yes or typer.confirm(prompt, err=True)):
        echo(both("Chưa ghi gì.", "Nothing was written."))
        raise typer.Exit(1)
    return True


def _ask_about_heartbeat(heartbeat: datetime) -> bool:
    """Ask whether the commit point is whole. One that the log left while it was silent looks the same, but is older."""
    moment = format_moment(heartbeat)
    time = moment.rpartition(" ")[2]
    # After the plan's question, a hurried operator would answer "y" to anything.
    question = both(
        f"Máy cũ ghi vào điểm chốt mỗi phút, lần cuối lúc {moment}. Nếu máy hỏng hoặc dừng hẳn ngay sau lúc đó, hãy gõ {time}. Nếu máy còn chạy lâu hơn, nếu đã có người chạy commit-point disable, hoặc nếu không rõ, hãy bấm Enter; khi đó trang sẽ đóng để chờ biên nhận của các cơ quan, và sổ ghi nhận có thể đã mất mục",
        f"The old machine wrote to the commit point every minute, last at {moment}. If it was lost or stopped just after that, type {time}. If it ran on for longer, if somebody ran commit-point disable, or if you do not know, press Enter; the site then stays closed for the offices' receipts, and the log records a possible loss",
    )
    while True:
        answer = typer.prompt(localised(question), default="", show_default=False, err=True).strip()
        if answer in {"", time}:
            return bool(answer)


def _end_rehearsal(plan: Plan) -> None:
    """Say that the rehearsal is over. It fails if a real recovery would have given up entries."""
    echo(
        both(
            "Đã xóa bản khôi phục thử; không đổi gì khác.",
            "The test copy is removed; nothing else was changed.",
        )
    )
    if not plan.uses_root_key:
        echo(
            "  ! "
            + both(
                "Bản sao khóa này không có khóa gốc còn hiệu lực.",
                "This copy of the keys has no active root key.",
            )
        )
    if plan.choice and plan.choice.damaged:
        echo(
            both(
                "KHÔNG ĐẠT: có bản sao lưu bị hỏng; hãy sao lưu lại.",
                "FAILED: a backup is damaged; make a new one.",
            ),
            err=True,
        )
        raise typer.Exit(EXIT_FAILS)
