"""The two kinds of second place: what the operator names, how it is tried, and the settings that lead to it."""

import os
import sys
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final, Protocol
from urllib.parse import quote, urlsplit

import typer

from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.backup_schedule.off_machine import check_other_disk, confirm_mount
from services.backups.destination import check_owner
from services.backups.mounts import find_mount
from services.common.installation.reaching import reach
from services.tools.backing_up.folder_trial import TRIAL_SECONDS, try_folder
from services.tools.backing_up.recorded_copies import carry_copies
from services.tools.installation.place_layout import (
    BUCKET_BACKUPS,
    COMMIT_POINTS,
    SCHEDULED,
    VAULT_BACKUPS,
)
from services.tools.installation.protocol import Installation, PlaceSettings
from thidua.cli.terminal import localised
from thidua.errors import RejectError
from thidua.file_presence import glob, is_dir
from thidua.language import both, concat
from thidua_server.service.bucket import Bucket, BucketAddress
from thidua_server.service.commit_point import IDENTITY
from thidua_server.service.object_store import StoreAddress
from thidua_server.service.shared_folder import FolderAddress, SharedFolder

_UNSAFE: Final = frozenset(":$'\"\\#\n\r\t")
"""Compose would take these in a path for its own syntax."""


class PlaceRefusedError(RejectError):
    """The place cannot serve this installation."""

    remedy = both("Chưa đổi gì.", "Nothing was changed.")

    def __init__(self, place: object, fault: str) -> None:
        super().__init__(concat(f"{place}: ", fault))


class Place(Protocol):
    """A folder or a bucket. A *subfolder* is the path of one of its commit points."""

    @property
    def address(self) -> StoreAddress: ...

    def check(self, installation: Installation) -> None:
        """Raise an error unless the installation's backups can be kept here."""

    def prepare(self, subfolder: str) -> StoreAddress:
        """Make room for a new commit point, and return its address."""

    def commit_points(self) -> list[StoreAddress]:
        """Return the commit points that were set up here, for any log."""

    def adopt(self, installation: Installation, subfolder: str) -> None:
        """Change the paused installation's settings, so that it uses this place."""

    def warnings(self) -> Iterator[str]: ...


@dataclass(frozen=True, slots=True)
class FolderPlace:
    """The folder ``path``, on the device that the operator calls ``name``."""

    path: Path
    name: str
    same_disk: bool

    @property
    def address(self) -> FolderAddress:
        return FolderAddress(self.path)

    def check(self, installation: Installation) -> None:
        if installation.has_several_hosts:
            fault = both(
                "ba máy cần một kho S3, không dùng được thư mục",
                "three hosts need a bucket, and cannot use a folder",
            )
            raise PlaceRefusedError(self.path, fault)
        if _UNSAFE & set(str(self.path)):
            fault = both("đường dẫn không được có các ký tự", "the path must not contain any of")
            raise PlaceRefusedError(self.path, concat(fault, " : $ ' \" \\ #"))
        reach(self.path, lambda: self._try(installation), TRIAL_SECONDS)
        installation.try_as_services(self.path / SCHEDULED)

    def _try(self, installation: Installation) -> None:
        if not is_dir(self.path.parent):
            fault = both(
                "không có thư mục này; hãy gắn ổ trước",
                "there is no such folder; mount the share first",
            )
            raise PlaceRefusedError(self.path.parent, fault)
        own = (installation.home, installation.archive)
        check_other_disk(self.path, own, same_disk=self.same_disk)
        check_owner(installation.home, self.path / SCHEDULED)
        self.path.mkdir(exist_ok=True)
        for name in (SCHEDULED, VAULT_BACKUPS, COMMIT_POINTS):
            installation.make_services_folder(self.path / name)
        try_folder(self.path / SCHEDULED, BackupScheduleSettings.from_environment().backup_reserve)

    def prepare(self, subfolder: str) -> FolderAddress:
        address = FolderAddress(self.path / subfolder)
        SharedFolder(address).prepare()
        return address

    def commit_points(self) -> list[StoreAddress]:
        found = reach(self.path, lambda: glob(self.path / COMMIT_POINTS, f"*/{IDENTITY}"))
        return [FolderAddress(path.parent) for path in found]

    def adopt(self, installation: Installation, subfolder: str) -> None:
        home = installation.home
        scheduled = self.path / SCHEDULED
        carry_copies(
            home, BackupScheduleSettings.from_environment().require_backup_dir(), scheduled
        )
        reach(scheduled, lambda: confirm_mount(home, scheduled, self.name))
        installation.keep_backups_in(self.path)
        installation.use_commit_point(PlaceSettings(folder=self.path / subfolder))

    def warnings(self) -> Iterator[str]:
        mount = find_mount(self.path)
        if mount is None or not mount.is_network_share:
            found = "?" if mount is None else f"{mount.source}, {mount.kind}"
            yield both(
                f"Ổ này ({found}) không được nhận là ổ mạng, nên có thể mất cùng máy này. Nếu bạn định dùng NAS, hãy gắn NAS rồi chạy lại lệnh.",
                f"This mount ({found}) is not recognised as a network share, so it may be lost with this machine. If you meant a NAS, mount it and run this again.",
            )


@dataclass(frozen=True, slots=True, repr=False)
class BucketPlace:
    """The folder of a bucket whose ``url`` includes the keys."""

    url: str

    @property
    def address(self) -> BucketAddress:
        return BucketAddress.parse(self.url, "second-place")

    def check(self, installation: Installation) -> None:
        """Do nothing, because the commit point's own trial needs all that backups need of a bucket."""

    def prepare(self, subfolder: str) -> BucketAddress:
        return self.address.subfolder(subfolder)

    def commit_points(self) -> list[StoreAddress]:
        found: list[StoreAddress] = []
        bucket = Bucket(self.address.subfolder(COMMIT_POINTS))
        after = ""
        try:
            while (name := next(bucket.names(after=after), None)) is not None:
                subfolder = name.partition("/")[0]
                found.append(bucket.address.subfolder(subfolder))
                # This skips the subfolder's other objects, because "0" follows "/".
                after = f"{subfolder}0"
        finally:
            bucket.close()
        return found

    def adopt(self, installation: Installation, subfolder: str) -> None:
        installation.copy_backups_to(self._url_of(BUCKET_BACKUPS))
        installation.use_commit_point(PlaceSettings(url=self._url_of(subfolder)))

    def warnings(self) -> Iterator[str]:
        yield both(
            "Các bản sao lưu của kho dữ liệu cá nhân không được gửi lên kho S3; hãy tự chép chúng ra ổ khác.",
            "The vault's backups are not sent to the bucket; copy them to another disk yourself.",
        )

    def _url_of(self, subfolder: str) -> str:
        parts = urlsplit(self.url)
        return parts._replace(path=f"{parts.path.rstrip('/')}/{subfolder}").geturl()


def parse_place_argument(given: str, name: str | None, *, same_disk: bool) -> Place:
    """Return the place that the operator has *given*. A bucket's keys are asked for if its address lacks them."""
    if "://" not in given:
        path = Path(os.path.abspath(Path(given).expanduser()))  # noqa: PTH100 - unlike resolve, it reads nothing
        return FolderPlace(path, name or str(path), same_disk)
    place = BucketPlace(_add_keys(given.strip()))
    BucketAddress.parse(place.url, "second-place")
    return place


def _add_keys(url: str) -> str:
    # The parser of addresses explains an invalid one.
    with suppress(ValueError):
        parts = urlsplit(url)
        if parts.scheme in {"http", "https"} and parts.hostname and not parts.password:
            key = parts.username or _ask(both("Khóa truy cập", "Access key"))
            secret = _ask(both("Khóa bí mật", "Secret key"))
            return parts._replace(
                netloc=f"{key}:{secret}@{parts.netloc.rpartition('@')[2]}"
            ).geturl()
    return url


def _ask(question: str) -> str:
    """Return an answer as a part of a URL. Without a terminal, it is the next line of the input."""
    if sys.stdin.isatty():
        answer = typer.prompt(localised(question), hide_input=True, err=True)
    else:
        answer = sys.stdin.readline()
    return quote(answer.strip(), safe="")
