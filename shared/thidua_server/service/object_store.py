"""What the commit point needs from the place that stores it, which is a bucket or a folder on other hardware."""

from collections.abc import Iterator
from pathlib import Path
from typing import Protocol

from thidua_server.service.bucket import READ_SECONDS, Bucket, BucketAddress
from thidua_server.service.shared_folder import FolderAddress, SharedFolder

type StoreAddress = BucketAddress | FolderAddress


class ObjectStore(Protocol):
    """
    Named objects, each of which appears whole or not at all, and is on disk when its writer is told so.

    The methods block for a bounded time, may be called from any thread, and raise ``PlaceUnavailableError`` on failure.
    """

    @property
    def address(self) -> StoreAddress: ...

    def create(self, name: str, content: bytes) -> bool:
        """Create an object unless it exists. The result may be ``False`` although a repeated request created it."""

    def create_from_file(self, name: str, path: Path) -> bool:
        """Create an object from a file of any size, as :meth:`create` does."""

    def write(self, name: str, content: bytes) -> None:
        """Create or replace a small object."""

    def read(self, name: str) -> bytes | None:
        """Return an object's content, or ``None`` if there is no such object."""

    def read_chunks(self, name: str) -> Iterator[bytes]:
        """Yield an object's content in chunks. Raise ``FileNotFoundError`` if there is no such object."""

    def size(self, name: str) -> int | None:
        """Return an object's size in bytes, or ``None`` if there is no such object."""

    def names(self, prefix: str = "", *, after: str = "") -> Iterator[str]:
        """Yield, in order, the names that start with *prefix* and sort after the name *after*."""

    def delete(self, name: str) -> None:
        """Delete an object if it exists."""

    def close(self) -> None:
        """Close the idle connections."""


def open_store(address: StoreAddress, *, read_seconds: float = READ_SECONDS) -> ObjectStore:
    """Return the store at *address*. A bucket's server may take *read_seconds* to answer."""
    match address:
        case BucketAddress():
            return Bucket(address, read_seconds=read_seconds)
        case FolderAddress():
            return SharedFolder(address)
