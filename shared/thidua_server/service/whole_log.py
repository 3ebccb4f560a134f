"""Access to the complete log for a cold start: trimmed entries come from the archive and the rest from Redis."""

import asyncio
from collections.abc import Sequence
from pathlib import Path
from typing import Protocol

lazy import httpx
lazy from redis.asyncio import Redis

from thidua.client.access import ACCESS_HEADER
from thidua.errors import LogTrimmedError
from thidua.file_presence import may_exist
from thidua.log.entry import Entry, read_entry
from thidua.log.names import Names
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.notes import MOST_NOTE_BYTES, read_checkpoint
from thidua.tlog.tiles import CHECKPOINT, WIDTH, TileFolder, bundle_path, read_bundle, read_inside
from thidua_server.redis_log.redis_log import RedisLog
lazy from thidua_server.service.settings import Settings

SECONDS = 10.0


class Sealed(Protocol):
    """A source of archived log entries. Read failures raise ``ArchiveUnreadableError`` or ``ArchiveFaultError``."""

    async def bundle(self, index: int) -> list[bytes]:
        """Return the log entries in one bundle, which is a numbered archive file. The last bundle may be incomplete."""


class SealedFolder:
    """A log archive in a local folder."""

    def __init__(self, folder: Path, origin: str) -> None:
        self._base_folder = folder
        self.origin = origin

    @property
    def folder(self) -> Path:
        """The archive's folder: the ``archive`` subfolder once the writer has created it, otherwise the configured folder."""
        subfolder = self._base_folder / "archive"
        return subfolder if may_exist(subfolder) else self._base_folder

    async def bundle(self, index: int) -> list[bytes]:
        """Return the log entries in one bundle, which is a numbered archive file. The last bundle may be incomplete."""
        return await asyncio.to_thread(self._read_entry_bundle, index)

    def _read_entry_bundle(self, index: int) -> list[bytes]:
        size = _checkpoint_size(read_inside(self.folder, CHECKPOINT, MOST_NOTE_BYTES), self.origin)
        return TileFolder(self.folder, size).bundle(index) if index * WIDTH < size else []


class SealedSite:
    """A log archive served over HTTP by the reporting service or a mirror."""

    def __init__(
        self,
        url: str,
        origin: str,
        transport: httpx.AsyncBaseTransport | None = None,
        *,
        read_token: str = "",
    ) -> None:
        self._headers = {ACCESS_HEADER: read_token} if read_token else {}
        self.url = url.rstrip("/")
        self.origin = origin
        self._transport = transport

    async def bundle(self, index: int) -> list[bytes]:
        """Return the log entries in one bundle, which is a numbered archive file. The last bundle may be incomplete."""
        # The archive is one of our processes, and a client with its own transport uses no proxy.
        transport = self._transport or httpx.AsyncHTTPTransport()
        try:
            async with httpx.AsyncClient(timeout=SECONDS, transport=transport) as client:
                size = _checkpoint_size(
                    await self._download_archive_file(client, CHECKPOINT), self.origin
                )
                width = min(WIDTH, size - index * WIDTH)
                if width <= 0:
                    return []
                path = bundle_path(index, width)
                return read_bundle(await self._download_archive_file(client, path), width, path)
        except httpx.HTTPError as error:
            raise ArchiveUnreadableError(str(error.request.url), str(error)) from None

    async def _download_archive_file(self, client: httpx.AsyncClient, path: str) -> bytes:
        response = await client.get(f"{self.url}/{path}", headers=self._headers)
        return response.raise_for_status().content


class WholeLog(RedisLog):
    """
    A Redis log that falls back on the archive for old entries that were removed from Redis.

    The argument *sealed* is the archive. The ``read`` method raises :class:`LogTrimmedError` if it needs the
    archive and the archive is missing or unreadable.
    """

    def __init__(self, client: Redis, names: Names, sealed: Sealed | None) -> None:
        super().__init__(client, names)
        self.sealed = sealed
        self._held: tuple[int, list[bytes]] = (-1, [])

    async def read(self, after: int, most: int) -> list[Entry]:
        """Return up to *most* entries after position *after*, in order. Fewer are returned only at the end of the log."""
        page = await super().read(after, most)
        if not page or page[0].position == after + 1:
            return page
        begins = page[0].position
        first = await super().read(0, 1)
        if first[0].position < begins:
            # This is a gap in the log, not a trimmed prefix. The caller detects and reports it.
            return page
        entries: list[Entry] = []
        while after + 1 < begins and len(entries) < most:
            fresh = (await self._read_archived_entries(after, begins))[: most - len(entries)]
            entries += fresh
            after = fresh[-1].position
        return [*entries, *page[: most - len(entries)]]

    async def read_at(self, positions: Sequence[int]) -> list[Entry]:
        """Return the entries at the given positions in the same order, skipping any beyond the end of the log."""
        found = {entry.position: entry for entry in await super().read_at(positions)}
        missing = [position for position in positions if position not in found]
        if missing and (first := await super().read(0, 1)):
            begins = first[0].position
            for position in missing:
                if position < begins:
                    raw = (await self._bundle_containing(position, begins))[(position - 1) % WIDTH]
                    found[position] = read_entry(position, raw)
        return [found[position] for position in positions if position in found]

    async def _read_archived_entries(self, after: int, begins: int) -> list[Entry]:
        """Return the archived entries that follow the given log position: at least one, and all from the same archive file."""
        entries = (await self._bundle_containing(after + 1, begins))[after % WIDTH :]
        return [
            read_entry(position, raw)
            for position, raw in enumerate(entries, after + 1)
            if position < begins
        ]

    async def _bundle_containing(self, position: int, begins: int) -> list[bytes]:
        """
        Return the bundle (archive file) that contains a log position.

        The bundle is fetched again if the cached copy ends before that position.
        """
        index, offset = divmod(position - 1, WIDTH)
        if self._held[0] != index or len(self._held[1]) <= offset:
            self._held = (index, await self._read_entry_bundle(index, begins))
        if len(self._held[1]) <= offset:
            raise LogTrimmedError(begins, f"the archive ends before position {position}")
        return self._held[1]

    async def _read_entry_bundle(self, index: int, begins: int) -> list[bytes]:
        if self.sealed is None:
            raise LogTrimmedError(begins)
        try:
            return await self.sealed.bundle(index)
        except (ArchiveFaultError, ArchiveUnreadableError) as error:
            raise LogTrimmedError(begins, str(error)) from None


def whole_log(client: Redis, settings: Settings) -> WholeLog:
    """Create the log that *settings* describe, reading trimmed entries from the configured archive."""
    sealed: Sealed | None = None
    if settings.archive_dir is not None:
        sealed = SealedFolder(settings.archive_dir, settings.origin)
    elif settings.archive_url:
        token = settings.read_token.get_secret_value() if settings.read_token else ""
        sealed = SealedSite(settings.archive_url, settings.origin, read_token=token)
    return WholeLog(client, Names(settings.partition), sealed)


def _checkpoint_size(note: bytes, origin: str) -> int:
    checkpoint = read_checkpoint(note)
    if checkpoint.origin != origin:
        raise ArchiveFaultError(CHECKPOINT, f"origin {origin}", checkpoint.origin)
    return checkpoint.size
