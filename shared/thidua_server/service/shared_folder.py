"""
An object store in a folder on other hardware, such as a NAS over SMB or NFS.

An object is synced under a temporary name and then given its own with a hard link. Unlike a rename, a link never
replaces a file, and unlike an exclusive creation, it never shows half of one.

An unmounted share looks like an empty folder. So nothing is written, and nothing is called absent, unless the folder
has the marker that :meth:`SharedFolder.prepare` put there.
"""

import errno
import os
import secrets
from collections.abc import Callable, Iterable, Iterator
from concurrent import futures
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any, BinaryIO, Final, Self

from thidua.file_presence import exists, is_dir
from thidua.language import both, concat
from thidua.operating_system import open_private, sync_folder
from thidua.os_errors import os_reason
from thidua.ownership import copy_owner
from thidua_server.service.daemon_threads import start_thread
from thidua_server.service.place_errors import PlaceUnavailableError

ANSWER_SECONDS: Final = 10.0
SLOWEST_BYTES_PER_SECOND: Final = 500_000
CHUNK_BYTES: Final = 1 << 20
MARKER: Final = "thidua.txt"
_MARKER_TEXT: Final = (
    "Điểm chốt của một sổ thi đua. Không sửa hay xóa gì trong thư mục này.\n"
    "The commit point of a thidua log. Change and delete nothing in this folder.\n"
)
_DRAFTS: Final = ".writing"
_NO_LINKS: Final = frozenset({errno.EPERM, errno.EOPNOTSUPP, errno.ENOSYS})
_SILENT: Final = both("không trả lời", "it does not answer")
_NOT_MOUNTED: Final = both(
    f"không có tệp {MARKER}, nên có lẽ ổ chưa được gắn",
    f"it lacks {MARKER}, so the share is probably not mounted",
)
_CANNOT_LINK: Final = both(
    "ổ này không có liên kết cứng, nên không thể ghi mà chắc chắn không ghi đè",
    "the share has no hard links, so it cannot publish a file without replacing one",
)


@dataclass(frozen=True, slots=True)
class FolderAddress:
    """The folder *path*, which has the marker, or its subfolder *inner*."""

    path: Path
    inner: str = ""

    def subfolder(self, name: str) -> Self:
        """Return the address of a folder inside this one."""
        return replace(self, inner=f"{self.inner}/{name}".strip("/"))

    def __str__(self) -> str:
        return str(self.path / self.inner)


class FolderUnavailableError(PlaceUnavailableError):
    """The folder is silent or not mounted, or it refused a call."""

    remedy = both(
        "Kiểm tra NAS, đường mạng và việc gắn ổ.",
        "Check the NAS, the network and the mount.",
    )

    def __init__(self, address: FolderAddress, reason: str) -> None:
        fault = both("không dùng được thư mục", "cannot use the folder")
        super().__init__(concat(fault, f" {address}: ", reason), address, reason)


class SharedFolder:
    """An :class:`~thidua_server.service.object_store.ObjectStore` whose objects are the files below *address*."""

    def __init__(self, address: FolderAddress) -> None:
        self.address = address
        self._root = address.path / address.inner
        self._overdue: futures.Future[Any] | None = None

    def prepare(self) -> None:
        """Create the folder with its marker. The caller has checked that the share is mounted."""

        def write_marker() -> None:
            path = self.address.path
            for folder in (*reversed(path.parents), path):
                _make_folder(folder)
            with self._draft([_MARKER_TEXT.encode()]) as (draft, _):
                draft.replace(path / MARKER)
            sync_folder(path)

        self._call(write_marker)

    def create(self, name: str, content: bytes) -> bool:
        """Create an object unless it exists, and return whether it was created."""
        return self._call(lambda: self._publish(name, [content]), len(content))

    def create_from_file(self, name: str, path: Path) -> bool:
        """Create an object from a local file of any size, as :meth:`create` does."""
        with path.open("rb") as file:
            chunks = iter(partial(file.read, CHUNK_BYTES), b"")
            return self._call(lambda: self._publish(name, chunks), path.stat().st_size)

    def write(self, name: str, content: bytes) -> None:
        """Create or replace a small object."""

        def replace_whole() -> None:
            path = self._make_room(name)
            with self._draft([content]) as (draft, _):
                draft.replace(path)
            sync_folder(path.parent)

        self._call(replace_whole)

    def read(self, name: str) -> bytes | None:
        """Return a small object's content, or ``None`` if there is no such object."""
        return self._find((self._root / name).read_bytes)

    def read_chunks(self, name: str) -> Iterator[bytes]:
        """Yield an object's content in chunks. Raise ``FileNotFoundError`` if there is no such object."""

        # The file is not kept open, because closing it could hang too.
        def read_at(offset: int) -> bytes:
            with (self._root / name).open("rb") as file:
                file.seek(offset)
                return file.read(CHUNK_BYTES)

        offset = 0
        while chunk := self._find(partial(read_at, offset)):
            yield chunk
            offset += len(chunk)
        if chunk is None:
            raise FileNotFoundError(name)

    def size(self, name: str) -> int | None:
        """Return an object's size in bytes, or ``None`` if there is no such object."""
        return self._find(lambda: (self._root / name).stat().st_size)

    def names(self, prefix: str = "", *, after: str = "") -> Iterator[str]:
        """Yield, in order, the names that start with *prefix* and sort after the name *after*."""
        self._call(self._check_mounted)
        folder = prefix[: prefix.rfind("/") + 1]
        return (name for name in self._walk(folder, after) if name.startswith(prefix))

    def delete(self, name: str) -> None:
        """Delete an object if it exists."""
        path = self._root / name

        def unlink() -> None:
            path.unlink()
            sync_folder(path.parent)

        self._find(unlink)

    def close(self) -> None:
        """Do nothing, because no file stays open."""

    def _walk(self, folder: str, after: str) -> Iterator[str]:
        """Yield the names below *folder* that follow *after*, without listing the subfolders that precede it."""

        def list_folder() -> list[str]:
            with os.scandir(self._root / folder) as entries:
                # A NAS adds hidden files and folders of its own, such as @eaDir.
                own = (entry for entry in entries if not entry.name.startswith((".", "@", "#")))
                return sorted(folder + entry.name + "/" * entry.is_dir() for entry in own)

        for name in self._find(list_folder) or ():
            if not name.endswith("/"):
                if name > after and self._root / name != self.address.path / MARKER:
                    yield name
            elif name > after or after.startswith(name):
                yield from self._walk(name, after)

    def _publish(self, name: str, chunks: Iterable[bytes]) -> bool:
        path = self._make_room(name)
        with self._draft(chunks) as (draft, file):
            try:
                path.hardlink_to(draft)
            except FileExistsError:
                return False
            except OSError as error:
                if error.errno in _NO_LINKS:
                    raise FolderUnavailableError(self.address, _CANNOT_LINK) from error
                raise
            # SMB cannot sync a folder. Syncing the file again makes its server commit the new link.
            os.fsync(file.fileno())
        sync_folder(path.parent)
        return True

    def _make_room(self, name: str) -> Path:
        """Return the path of an object, after creating its folders."""
        self._check_marker()
        path = self._root / name
        for folder in reversed(path.relative_to(self.address.path).parents[:-1]):
            _make_folder(self.address.path / folder)
        return path

    @contextmanager
    def _draft(self, chunks: Iterable[bytes]) -> Iterator[tuple[Path, BinaryIO]]:
        """Provide a synced temporary file with the content *chunks*, which is still open."""
        draft = self.address.path / _DRAFTS / secrets.token_hex(8)
        _make_folder(draft.parent)
        try:
            with os.fdopen(open_private(draft, new=True), "wb") as file:
                copy_owner(self.address.path, draft)
                file.writelines(chunks)
                file.flush()
                os.fsync(file.fileno())
                yield draft, file
        finally:
            draft.unlink(missing_ok=True)

    def _find[T](self, work: Callable[[], T]) -> T | None:
        """Return the result of *work*, or ``None`` if its file is absent from the mounted folder."""

        def attempt() -> T | None:
            with suppress(FileNotFoundError):
                return work()
            self._check_mounted()
            return None

        return self._call(attempt)

    def _check_mounted(self) -> None:
        self._check_marker()
        # Unlike a file's presence, the free space is never taken from a cache, so a silent server is noticed.
        os.statvfs(self.address.path)

    def _check_marker(self) -> None:
        if not exists(self.address.path / MARKER):
            raise FolderUnavailableError(self.address, _NOT_MOUNTED)

    def _call[T](self, work: Callable[[], T], size: int = 0) -> T:
        """
        Return the result of *work*, which moves *size* bytes, or raise an error if it takes too long.

        A call into a silent share cannot be interrupted, so its thread is left behind. No other begins until it ends.
        """
        if self._overdue is not None and not self._overdue.done():
            raise FolderUnavailableError(self.address, _SILENT)
        call: futures.Future[T] = start_thread(work)
        if not futures.wait([call], ANSWER_SECONDS + size / SLOWEST_BYTES_PER_SECOND).done:
            self._overdue = call
            raise FolderUnavailableError(self.address, _SILENT)
        try:
            return call.result()
        except OSError as error:
            raise FolderUnavailableError(self.address, os_reason(error)) from error


def _make_folder(folder: Path) -> None:
    if not is_dir(folder):
        with suppress(FileExistsError):
            folder.mkdir(mode=0o700)
            copy_owner(folder.parent, folder)
        sync_folder(folder.parent)
