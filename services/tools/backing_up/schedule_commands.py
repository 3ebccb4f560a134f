"""``thidua backups``: commands to run, list and fetch scheduled backups, and to record copies off the machine."""

import asyncio
import os
import shlex
from contextlib import closing, suppress
from pathlib import Path
from typing import Annotated, Any, Final

import typer

from services.backup_schedule.backup_folder import BackupFolder, BackupRunningError
from services.backup_schedule.backup_scheduler import BackupScheduler
from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.backup_schedule.backup_state import (
    Copies,
    Failure,
    Task,
)
from services.backups.bucket_copy import BackupBucket, BackupNotInBucketError
from services.backups.changed_files import FileInspector
from services.backups.create import check_folders_separate
from services.backups.destination import (
    WrongFolderError,
    check_folder,
)
from services.backups.marker import read_backup_marker
from services.backups.retention import BackupName, oldest_first
from services.common.installation.exits import exit_on_error
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.reaching import FolderSilentError, reach
from services.common.installation.suggestions import (
    FOLDER,
    Installation,
    Suggestion,
    operator_command,
    with_commands,
)
from services.tools.backing_up.by_hand_command import by_hand
from services.tools.backing_up.encrypted_keys import open_keys_copy, write_keys_copy
from services.tools.backing_up.folder_commands import (
    confirm_folder,
    try_as_caretaker,
    withdraw_folder,
)
from services.tools.backing_up.recorded_copies import (
    CopyRejectedError,
    check_copy_place,
    record_copy,
)
from services.tools.installation.key_files.root_key import warn_if_copy_lacks_root_key
from services.tools.options import HOME, Home, PlainKeys, SameDisk, parse_place
from thidua.cli.answers import AsJson, Exit, note, show
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.clock import WallClock
from thidua.errors import RejectError, SettingsError
from thidua.file_presence import exists
from thidua.language import both, concat, join, labelled, message_of
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
lazy from services.backups.rotation import BackupPlace

MIB: Final = 1 << 20
LATEST: Final = "latest"

app = typer.Typer(
    no_args_is_help=True,
    help=both(
        "Quản lý sao lưu tự động và bản sao ở ngoài máy.",
        "Manage scheduled backups and copies off the machine.",
    ),
)


class BackupChoiceError(RejectError):
    """The given name does not select backups that the command can use."""

    remedy = concat(
        both("Xem danh sách bằng", "list the backups with"), ": ", operator_command("backups list")
    )


@app.command()
@command_help(
    """
    Sao lưu ngay, không chờ đến giờ.

    Mã thoát 1 nếu có việc không thành công.
    """
)
def run() -> None:
    """Run the scheduled backups now; exit 1 if one fails."""
    with exit_on_error():
        settings = BackupScheduleSettings.from_environment()
        folder = settings.require_backup_dir()
        scheduler = BackupScheduler(settings, os.environ, WallClock().now)  # noqa: TID251 - passed on to the tasks
        GenesisRecord.read(settings.home)
        scheduler.require_folder()
        # The caretaker could neither share nor delete another user's files. A share may show any owner.
        if exists(folder) and os.geteuid() not in {
            folder.stat().st_uid,
            settings.home.stat().st_uid,
        }:
            raise SettingsError(
                "THIDUA_BACKUP_DIR",
                concat(
                    both("thuộc người dùng khác; hãy dùng", "belongs to another user; use"),
                    ": deploy/admin backups run",
                ),
            )
        schedule = scheduler.schedule(WallClock().now())
        if schedule is None or not schedule.tasks:
            raise SettingsError(
                "THIDUA_BACKUP_HOURS", concat("0: ", both("sao lưu tự động đang tắt", "turned off"))
            )
        has_failed = False
        for task in schedule.tasks:
            failure = asyncio.run(_run_when_free(scheduler, task))
            has_failed |= failure is not None
            outcome = both("xong", "done")
            if failure is not None:
                outcome = concat(both("LỖI", "FAILED"), ": ", failure.reason)
            echo(concat(f"{task}\t", outcome))
    raise typer.Exit(Exit.FAILED if has_failed else Exit.GOOD)


@app.command("list")
@command_help("Liệt kê các bản sao lưu tự động, trên máy và ở kho S3.")
def list_all(as_json: AsJson = False) -> None:
    """List the scheduled backups, here and in the bucket."""
    with exit_on_error():
        settings = BackupScheduleSettings.from_environment()
        folder = settings.backup_dir
        rows = []
        if folder is not None:
            # The bucket's backups are still listed, because they may be all that is left.
            try:
                rows += reach(folder, lambda: _describe_local(settings.home, folder))
            except FolderSilentError as error:
                note(message_of(error))
            _mark_damaged(rows, folder)
        if folder is None or settings.bucket_address is not None:
            with closing(BackupBucket(settings.require_bucket_address())) as bucket:
                rows += _describe_all("bucket", bucket)
    lines = [_format_row(row) for row in rows]
    show({"backups": rows}, lines or [both("không có", "none")], as_json=as_json)
    if not as_json:
        note(
            both(
                "Danh sách không gồm các bản sao lưu thủ công, vốn có thể mới hơn.",
                "Manual backups are not listed, and may be newer.",
            )
        )


@app.command()
@command_help("Tải một bản sao lưu từ kho S3 về để khôi phục.")
def fetch(
    name: Annotated[
        str,
        typer.Argument(
            help=both(
                f"Một tên trong `backups list`, hoặc {LATEST}.",
                f"A name from `backups list`, or {LATEST}.",
            )
        ),
    ],
    folder: Annotated[
        Path,
        typer.Argument(help=both("Thư mục mới cho bản sao lưu.", "New folder for the backup.")),
    ],
) -> None:
    """Download a backup from the bucket, to restore it."""
    with exit_on_error():
        address = BackupScheduleSettings.from_environment().require_bucket_address()
        with closing(BackupBucket(address)) as bucket:
            chosen = _latest_backup(bucket) if name == LATEST else BackupName.parse(name)
            if chosen is None:
                raise BackupNotInBucketError(name, address)
            manifest, sha256 = bucket.fetch(chosen, folder)
    echo(labelled(both("ĐÃ TẢI VỀ", "FETCHED"), 22, f"{chosen} → {folder}"))
    echo(labelled(both("sổ", "log"), 22, f"{manifest.origin}"))
    echo(labelled(both("vị trí", "position"), 22, f"{manifest.log.position}"))
    echo(labelled(both("mã băm", "fingerprint"), 22, f"{sha256}"))


@app.command("delete-series")
@command_help("Xóa khỏi kho S3 các bản sao lưu của máy đã ngừng dùng.")
def delete_series(
    series: Annotated[
        str,
        typer.Argument(
            help=both(
                "8 ký tự cuối trong tên các bản sao lưu.",
                "The last 8 characters of the backups' names.",
            )
        ),
    ],
    *,
    yes: Annotated[
        bool,
        typer.Option(
            "--yes",
            help=both("Xóa thật; nếu không thì chỉ liệt kê.", "Delete; otherwise only list."),
        ),
    ] = False,
) -> None:
    """Delete a retired machine's backups from the bucket."""
    with exit_on_error():
        address = BackupScheduleSettings.from_environment().require_bucket_address()
        with closing(BackupBucket(address)) as bucket:
            names = oldest_first(bucket.names(), WallClock().now())
            doomed = [name for name in names if name.series == series]
            if not doomed:
                raise BackupNotInBucketError(series, address)
            if not _is_superseded(bucket, doomed, names[names.index(doomed[-1]) + 1 :]):
                raise BackupChoiceError(
                    concat(
                        f"{series}: ",
                        both(
                            "không xóa, vì chưa có bản sao lưu mới hơn của cùng sổ với đủ các mục",
                            "not deleted, because no newer backup of the same log has as many entries",
                        ),
                    )
                )
            if yes:
                bucket.delete_series(series)
    verdict = (
        both("đã xóa", "deleted")
        if yes
        else concat(both("sẽ xóa nếu có", "would be deleted with"), " --yes")
    )
    echo(join("\n", (concat(f"{name}\t", verdict) for name in doomed)))


@app.command("copy-keys")
@command_help("Tạo bản sao có mã hóa của khóa và thiết lập.")
def copy_keys(
    folder: Annotated[
        Path,
        typer.Argument(
            help=both(
                "Thư mục mới, tách khỏi mọi bản sao lưu.", "New folder, separate from all backups."
            )
        ),
    ],
    secrets: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Thư mục khóa và mật khẩu. Mặc định: HOME.",
                "Folder of keys and passwords. Default: HOME.",
            ),
            envvar="THIDUA_SECRETS_DIR",
        ),
    ] = None,
    home: Home = HOME,
    *,
    place: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Nơi sẽ cất bản sao. Có mục này thì không cần chạy confirm-copy.",
                "Where the copy will be stored. With this, confirm-copy is not needed.",
            )
        ),
    ] = None,
    settings: Annotated[
        Path | None, typer.Option(hidden=True, envvar="THIDUA_CONFIGURATION")
    ] = None,
    is_plain: PlainKeys = False,
    same_disk: SameDisk = False,
    _encrypt: Annotated[bool, typer.Option("--encrypt", hidden=True)] = False,
) -> None:
    """Write an encrypted copy of the keys and settings."""
    _refuse_placeholder(folder)
    place = None if place is None else parse_place(place)
    with exit_on_error():
        for other in (BackupScheduleSettings.from_environment().backup_dir, secrets or home):
            if other is not None:
                check_folders_separate(other, folder)
        origin = GenesisRecord.read(home).origin
        check_copy_place(folder, home, same_disk=same_disk)
        with write_keys_copy(
            secrets or home, folder, origin, settings=settings, is_plain=is_plain
        ) as (plain, manifest):
            echo(concat(f"{folder}: {len(manifest.files)} ", both("tệp", "files")))
            if not is_plain:
                note(
                    both(
                        "Mất câu mật khẩu là mất bản sao này.",
                        "Without the passphrase, this copy is lost.",
                    )
                )
            if place is not None:
                _print_copies(record_copy(plain, home, place, shown_as=folder, same_disk=same_disk))
                return
    warn_if_copy_lacks_root_key(file.path for file in manifest.files)
    installation = Installation.from_environment(os.environ)  # noqa: TID251 - describes this process
    confirm = installation.command(Suggestion.CONFIRM_COPY, str(folder.absolute()))
    if not installation.is_compose and installation.data is None:
        confirm += f" --home {shlex.quote(str(home))}"
    if same_disk:
        confirm += " --same-disk"
    advice = both(
        "Hãy cất ở ngoài máy này rồi ghi nhận nơi cất",
        "store it off this machine, then record where",
    )
    if installation.is_compose and folder.absolute().is_relative_to("/keys"):
        # The command names the copy by a path that it loses once it has been moved.
        advice = both(
            "Hãy ghi nhận nơi sẽ cất trước, rồi chuyển bản sao ra khỏi máy (/keys mặc định là deploy/backup-keys)",
            "first record where you will store it, then move it off this machine (/keys is deploy/backup-keys by default)",
        )
    echo(with_commands(concat(advice, ":"), confirm))


@app.command("confirm-copy")
@command_help(
    """
    Ghi nhận đã cất bản sao lưu hoặc khóa ở ngoài máy.

    Thư mục được đối chiếu với bản kê của nó. Thư mục không được ở cùng ổ đĩa với sổ; nơi cất là do bạn khai. Bản sao khóa
    có mã hóa sẽ được giải mã để chắc rằng bạn biết câu mật khẩu.
    """
)
def confirm_copy(
    folder: Annotated[
        Path,
        typer.Argument(
            help=both(
                "Bản chép của bản sao lưu sổ, bản sao lưu kho dữ liệu cá nhân, hoặc của khóa.",
                "The copy of a backup of the log or the vault, or of the keys.",
            )
        ),
    ],
    place: Annotated[
        str,
        typer.Option(
            help=both(
                "Nơi cất bản chép, để người cần có thể tìm thấy.",
                "Where the copy is stored, for whoever must find it.",
            )
        ),
    ],
    home: Home = HOME,
    *,
    same_disk: SameDisk = False,
) -> None:
    """
    Record that a backup or the keys are stored elsewhere.

    The folder is checked against its manifest. It must not be on the log's own disk; where you then store it is your statement.
    An encrypted copy of the keys is decrypted, which proves that you know its passphrase.
    """
    _refuse_placeholder(folder)
    place = parse_place(place)
    with exit_on_error():
        GenesisRecord.read(home)
        if not exists(folder):
            raise CopyRejectedError(
                folder,
                both(
                    "không có thư mục này; nếu đã chuyển đi, hãy chép lại vào đây để ghi nhận",
                    "there is no such folder; if you have moved it, copy it back to record it",
                ),
            )
        with open_keys_copy(folder) as plain:
            _print_copies(record_copy(plain, home, place, shown_as=folder, same_disk=same_disk))


def _print_copies(copies: Copies) -> None:
    echo(both("ĐÃ GHI NHẬN", "RECORDED"))
    if copies.backup is not None:
        echo(
            labelled(
                both("sao lưu", "backup"),
                18,
                f"{copies.backup.made:%Y-%m-%d}: {copies.backup.place}",
            )
        )
    if copies.keys is not None:
        echo(labelled(both("khóa", "keys"), 18, f"{copies.keys.place}"))
    if copies.vault is not None:
        label = both("kho cá nhân", "vault")
        echo(labelled(label, 18, f"{copies.vault.made:%Y-%m-%d}: {copies.vault.place}"))


app.command("by-hand")(by_hand)
app.command("confirm-folder")(confirm_folder)
app.command("withdraw-folder")(withdraw_folder)
app.command("try-folder")(try_as_caretaker)


def _refuse_placeholder(folder: Path) -> None:
    if folder.name == FOLDER:
        raise typer.BadParameter(
            both(
                f"hãy thay chữ mẫu {FOLDER} bằng thư mục của bản chép",
                f"replace the placeholder {FOLDER} with the folder of the copy",
            )
        )


async def _run_when_free(scheduler: BackupScheduler, task: Task) -> Failure | None:
    """Run a task, after the one that another process may be running."""
    is_reported = False
    while True:
        try:
            return await scheduler.run(task)
        except BackupRunningError as error:
            if not is_reported:
                note(concat(error, "; ", both("đang chờ", "waiting")))
            is_reported = True
            await asyncio.sleep(1)


def _is_superseded(bucket: BackupBucket, old: list[BackupName], newer: list[BackupName]) -> bool:
    """Return whether, for each readable backup in *old*, one in *newer* is of the same log and reaches as far."""

    def extents(names: list[BackupName]) -> list[tuple[str, int]]:
        rows = (_describe("bucket", name, bucket) for name in names)
        return [(row["origin"], row["position"]) for row in rows if row["origin"]]

    successors = extents(newer)
    return bool(successors) and all(
        any(other == origin and reached >= position for other, reached in successors)
        for origin, position in extents(old)
    )


def _latest_backup(bucket: BackupBucket) -> BackupName | None:
    """Return the newest backup in the bucket, unless the bucket has backups of several logs."""
    now = WallClock().now()
    names = oldest_first(bucket.names(), now)
    newest_by_series = {name.series: name for name in names}
    origins = {bucket.read_manifest(name).origin for name in newest_by_series.values()}
    if len(origins) > 1:
        listed = ", ".join(sorted(origins))
        raise BackupChoiceError(
            concat(
                f"{listed}: ",
                both(
                    "kho có bản sao lưu của nhiều sổ, hãy nêu tên",
                    "the bucket has backups of several logs; give a name",
                ),
            )
        )
    if not names:
        return None
    future = [name for name in names if name.is_future(now)]
    if future == names:
        raise BackupChoiceError(
            both(
                "mọi bản sao lưu đều ghi ngày trong tương lai; hãy kiểm tra đồng hồ máy này, hoặc nêu tên",
                "every backup is dated in the future; check this machine's clock, or give a name",
            )
        )
    reached = bucket.read_manifest(names[-1]).log.position
    for name in future:
        if (position := _describe("bucket", name, bucket)["position"] or 0) > reached:
            raise BackupChoiceError(
                both(
                    f"{name} ghi ngày trong tương lai nhưng có đến mục {position}, còn {names[-1]} dừng ở mục {reached}; hãy kiểm tra đồng hồ máy này, hoặc nêu tên",
                    f"{name} is dated in the future but reaches entry {position}, while {names[-1]} ends at entry {reached}; check this machine's clock, or give a name",
                )
            )
    return names[-1]


def _format_row(row: dict[str, Any]) -> str:
    start = f"{row['place']}\t{row['name']}\t"
    if not row["origin"]:
        return concat(start, both("HỎNG", "DAMAGED"))
    cells = [
        concat(f"{start}{row['origin']}\t", both("vị trí", "position"), f" {row['position']}"),
        f"{row['bytes'] / MIB:.1f} MiB",
    ]
    if row["damaged"]:
        cells.append(both("HỎNG", "DAMAGED"))
    if row["extra"]:
        cells.append(both("bổ sung", "extra"))
    if not row["replayed"]:
        cells.append(both("chưa xét lại", "not replayed"))
    if row["future"]:
        cells.append(both("GHI NGÀY TRONG TƯƠNG LAI", "DATED IN THE FUTURE"))
    return join("\t", cells)


def _describe_local(home: Path, folder: Path) -> list[dict[str, Any]]:
    try:
        check_folder(home, folder)
    except WrongFolderError as error:
        note(message_of(error))
    return _describe_all("local", BackupFolder(folder))


def _mark_damaged(rows: list[dict[str, Any]], folder: Path) -> None:
    """Mark the local backups that have failed a check, or whose files have changed."""
    inspector = FileInspector()
    for row in rows:
        backup = folder / row["name"]
        marker = read_backup_marker(backup)
        with suppress(OSError):
            has_failed = marker is not None and marker.proof == "fails"
            row["damaged"] = has_failed or inspector.is_damaged(backup)


def _describe_all(place: str, backups: BackupPlace) -> list[dict[str, Any]]:
    now = WallClock().now()
    extras = backups.extra_names()
    rows = []
    for name in oldest_first(backups.names(), now):
        is_replayed = name not in extras
        if name in extras:
            with suppress(ArchiveFaultError, ArchiveUnreadableError, BackupNotInBucketError):
                is_replayed = backups.summarise_extra(name).is_replayed
        marks = {"extra": name in extras, "replayed": is_replayed, "future": name.is_future(now)}
        rows.append(_describe(place, name, backups) | marks)
    return rows


def _describe(place: str, name: BackupName, backups: BackupPlace) -> dict[str, Any]:
    row = {"place": place, "name": str(name), "origin": None, "position": None, "bytes": None}
    try:
        manifest = backups.read_manifest(name)
    except ArchiveFaultError, ArchiveUnreadableError, BackupNotInBucketError:
        return row | {"damaged": True}
    return {
        **row,
        "damaged": False,
        "origin": manifest.origin,
        "position": manifest.log.position,
        "bytes": manifest.total_bytes,
    }
