"""``thidua second-place``: the command that sets up the commit point and the scheduled backups on other hardware."""

import asyncio
import io
from collections.abc import Iterator
from contextlib import closing, redirect_stdout, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Annotated, Any

import typer

from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.backup_schedule.off_machine import withdraw_confirmation
from services.backups.settings import BackupSettings
from services.common.installation.exits import exit_on_error
from services.common.installation.founding_record import GenesisRecord
from services.tools.installation.choosing import enter_installation
from services.tools.installation.place_layout import BUCKET_BACKUPS, new_subfolder, place_of
from services.tools.installation.protocol import Installation
from services.tools.installation.served.children import interrupt_on_signals
from services.tools.installing.second_place.moving import (
    CopiedEvidence,
    close_all,
    copy_evidence,
    find_former,
)
from services.tools.installing.second_place.places import Place, parse_place_argument
from services.tools.log_access import run_with_log
from services.tools.options import DEFAULT_DATA, Data, SameDisk, parse_place
from services.tools.restoring.leaving import (
    COUNTS_AS_RESTORE,
    Departure,
    ask_whether_compared,
    leave_commit_point,
)
from services.tools.restoring.steps.committed_log import configured_commit_point, fill_redis
from thidua.cli.answers import note
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.clock import WallClock
from thidua.language import both, concat, join, labelled
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.bucket import BucketAddress
from thidua_server.service.commit_point import CommitPoint
from thidua_server.service.object_store import open_store
from thidua_server.service.place_errors import PlaceUnavailableError
from thidua_server.service.shared_folder import FolderAddress
from thidua_server.service.whole_log import SealedFolder, WholeLog


@command_help(
    """
    Đặt nơi lưu thứ hai: thư mục trên NAS, hoặc kho S3.

    Từ đó, mỗi mục và tệp được lưu ở đấy trước khi có biên nhận, và các bản sao lưu tự động cũng đến đấy. Lệnh thử
    nơi đó, tạm dừng hệ thống nếu đang chạy, chép sổ sang, rồi sao lưu. Chạy lại lệnh để đổi nơi hoặc dùng lại.
    """,
    examples=[
        "thidua second-place /mnt/nas/thidua",
        "thidua second-place https://s3.example.vn/bucket/folder",
    ],
)
def second_place(
    address: Annotated[
        str,
        typer.Argument(
            metavar="FOLDER|BUCKET-URL",
            help=both(
                "Thư mục trên ổ đã gắn, hoặc địa chỉ kho S3. Nếu địa chỉ không kèm khóa, lệnh sẽ hỏi.",
                "A folder on a mounted share, or a bucket's address. If that has no keys, the command asks for them.",
            ),
            show_default=False,
        ),
    ],
    *,
    place: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Thiết bị chứa thư mục, để người cần có thể tìm thấy. Mặc định: đường dẫn.",
                "The device that holds the folder, for whoever must find it. Default: the path.",
            )
        ),
    ] = None,
    same_disk: SameDisk = False,
    data: Data = DEFAULT_DATA,
    exchange: Annotated[Path | None, typer.Option(hidden=True)] = None,
) -> None:
    """
    Set up the second place: a folder on a NAS, or a bucket.

    Every entry and file is then stored there before its receipt, and the scheduled backups go there too. The command
    tries the place, pauses a running system, copies the log, and makes a backup. Run it again to change the place or
    to return to it.
    """
    interrupt_on_signals()
    name = None if place is None else parse_place(place)
    with exit_on_error():
        installation = enter_installation(data, exchange)
        target = parse_place_argument(address, name, same_disk=same_disk)
        note(concat(both("Đang thử", "Trying"), f" {target.address}…"))
        target.check(installation)
        origin = GenesisRecord.read(installation.home).origin
        subfolder = new_subfolder(WallClock().now())
        with closing(open_store(target.prepare(subfolder))) as store:
            settings = BackupSettings.with_overrides(origin=origin)
            _Move(installation, target, subfolder, CommitPoint(store, origin), settings).run()


@dataclass(slots=True)
class _Move:
    """The move of an installation to the commit point ``new``, which is the ``subfolder`` of ``place``."""

    installation: Installation
    place: Place
    subfolder: str
    new: CommitPoint
    settings: BackupSettings
    is_adopted: bool = False

    def run(self) -> None:
        installation = self.installation
        origin = self.new.origin
        try:
            self.new.probe()
            # Most of the copying is done while the system still runs.
            copy_evidence(self.settings, self.new.store.address)
            running = installation.running_redis_url()
            was_compared = running is not None and ask_whether_compared(running, origin)
            with installation.paused() as redis_url:
                # The judges' code logs its progress, and raises its faults too.
                with redirect_stdout(io.StringIO()):
                    result = asyncio.run(
                        run_with_log(
                            redis_url,
                            origin,
                            lambda log: self._move(log, was_compared=was_compared),
                        )
                    )
                echo(join("\n", self._describe(**result)))
        finally:
            if not self.is_adopted:
                self._empty_new()

    async def _move(self, log: RedisLog, *, was_compared: bool) -> dict[str, Any]:
        installation = self.installation
        origin = self.new.origin
        whole = WholeLog(log.client, log.names, SealedFolder(installation.archive, origin))
        former = await find_former(whole, origin, self.place.commit_points(), installation)
        with configured_commit_point(origin) as old:
            departure = await leave_commit_point(
                log, old, self.settings, installation.home, was_compared=was_compared
            )
        close_all(former, origin)
        evidence = copy_evidence(self.settings, self.new.store.address)
        self.is_adopted = True
        self._withdraw_backups()
        self.place.adopt(installation, self.subfolder)
        position = await fill_redis(log, self.new, archive=installation.archive)
        return {"position": position, "departure": departure, "evidence": evidence}

    def _withdraw_backups(self) -> None:
        """Stop sending backups to the former place if the new one is of the other kind, and so does not replace it."""
        former = place_of(self.settings.commit_point_address)
        if isinstance(former, FolderAddress) and isinstance(self.place.address, BucketAddress):
            self.installation.keep_backups_in(None)
            withdraw_confirmation(self.installation.home)
        copies = BackupScheduleSettings.from_environment().bucket_address
        if isinstance(former, BucketAddress) and copies == former.subfolder(BUCKET_BACKUPS):
            self.installation.copy_backups_to("")

    def _empty_new(self) -> None:
        """Delete the copied evidence files, which no erasure would reach."""
        with suppress(PlaceUnavailableError):
            for name in list(self.new.store.names()):
                self.new.store.delete(name)

    def _describe(
        self, position: int, departure: Departure, evidence: CopiedEvidence
    ) -> Iterator[str]:
        admin = self.installation.admin
        yield concat(
            both("ĐÃ ĐẶT NƠI LƯU THỨ HAI", "SECOND PLACE SET UP"), f"   {self.place.address}"
        )
        yield labelled(both("điểm chốt", "commit point"), 28, self.subfolder)
        yield labelled(both("số mục", "entries"), 28, f"{position}")
        yield labelled(both("tệp kiểm chứng", "evidence"), 28, f"{len(evidence.stored)}")
        for warning in self._warnings(departure, evidence):
            yield concat("  ! ", warning)
        yield both(
            f"Từ nay, có biên nhận nghĩa là mục đã được lưu ở cả hai nơi. Khi nơi này không trả lời, các trang vẫn xem được nhưng sổ không ghi thêm: sự kiện chờ và giữ nguyên thời điểm nhận, status báo lỗi, và sổ tự ghi tiếp khi nơi này trả lời. Nếu không chờ được, như đang họp hội nghị: {admin} commit-point disable",
            f"From now on, a receipt means that the entry is in both places. While this place is unreachable, the pages work but nothing is recorded: events wait with their arrival time, the status fails, and recording resumes by itself. If you cannot wait, as in a conference: {admin} commit-point disable",
        )

    def _warnings(self, departure: Departure, evidence: CopiedEvidence) -> Iterator[str]:
        for sha256 in sorted(evidence.unreadable.union(departure.missing_evidence)):
            yield concat(both("thiếu hoặc hỏng", "missing or damaged"), f": {sha256}")
        if departure.counts_as_restore:
            yield COUNTS_AS_RESTORE
        yield from self.place.warnings()
        old = self.settings.commit_point_address
        if isinstance(old, BucketAddress) or isinstance(self.place.address, BucketAddress):
            yield both(
                "Hãy sao lại khóa (backups copy-keys), vì địa chỉ kho S3 trong đó đã đổi.",
                "Copy the keys again (backups copy-keys), because the bucket's address in them has changed.",
            )
        else:
            yield both(
                "Nơi này không giữ khóa, mà muốn khôi phục thì phải có khóa. Nếu chưa sao khóa, hãy chạy backups copy-keys.",
                "This place gets no keys, and a recovery needs them. If you have not copied them yet, run backups copy-keys.",
            )
        if isinstance(self.place.address, FolderAddress) or old is not None:
            yield both(
                "Các bản sao lưu ở nơi trước đây và các điểm chốt đã đóng không tự hết hạn; hãy xóa sau 30 ngày.",
                "Backups in a former folder and closed commit points do not expire, so delete them after 30 days.",
            )
        if self.installation.has_several_hosts:
            yield both(
                "Hãy chép deploy/secrets/commit_point_url và backup_bucket_url sang các máy khác, rồi chạy make up trên mọi máy.",
                "Copy deploy/secrets/commit_point_url and backup_bucket_url to the other hosts, and run make up on every host.",
            )
