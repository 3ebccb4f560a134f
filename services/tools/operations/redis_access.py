"""``thidua access``: commands that create and delete the Redis users of units that may publish directly to Redis."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Annotated, Any, Final

import typer
from redis.exceptions import ResponseError

from services.door.recent_events import RecentEvents
from services.tools.operations.provision import (
    PUBLISHER,
    new_password,
    parse_acl_publishers,
    password_digest,
    publisher_acl_rule,
    write_private_file,
)
from services.tools.operations.redis_connection import open_full_log_reader, run_with_redis
from thidua.errors import RejectError, StopError
from thidua.log import Names

PAGE: Final = 1000
LAST_ID: Final = b"18446744073709551615-18446744073709551615"
"""The highest possible stream id; a stream that has reached it accepts no more entries."""


class AccessNotGrantedError(RejectError):
    """The log does not grant the unit direct access to Redis."""

    remedy = "Cơ quan chủ trì gửi thidua.units.access-granted.v1 trước. / The authority publishes it first."

    def __init__(self, publisher: str) -> None:
        super().__init__(
            f"{publisher}: trong sổ không có quyền gửi thẳng đang hiệu lực (access-granted) / "
            "the log grants it no access now; nothing was changed"
        )


class AclNotSavedError(StopError):
    """The ACL change took effect but could not be saved, so a Redis restart will undo it."""

    remedy = "Chạy lại với --access-list TỆP. / Run it again with --access-list FILE, the file Redis reads at startup."

    def __init__(self, reason: str) -> None:
        super().__init__(
            f"Redis không lưu được danh sách quyền, khởi động lại sẽ mất / not kept over a restart: {reason}"
        )


@dataclass(frozen=True, slots=True)
class RedisAccessManager:
    """
    A manager of the publishers' users and permissions in one Redis server.

    The field ``kept`` is the path of the ACL file, which this class updates if Redis cannot write the file
    itself.
    """

    client: Any
    kept: Path | None = None
    names: Names = field(default_factory=Names)

    async def granted_publishers(self) -> frozenset[str]:
        """Return the units that the log currently grants direct access to Redis."""
        event_log, receipts = await open_full_log_reader(self.client), RecentEvents()
        while page := await event_log.read(receipts.position, PAGE):
            for entry in page:
                receipts.apply_entry(entry)
        return receipts.publishers_with_redis_access()

    async def grant(self, publisher: str, digest: str) -> None:
        """
        Create the Redis user for *publisher* with the given password digest.

        If the publisher's stream has reached the highest possible entry id, the stream is reset. Raises
        :class:`AccessNotGrantedError` if the log does not grant access, and :class:`AclNotSavedError` if the change
        could not be saved.
        """
        if publisher not in await self.granted_publishers():
            raise AccessNotGrantedError(publisher)
        rule = publisher_acl_rule(publisher, digest)
        await self.client.execute_command(
            "ACL", "SETUSER", PUBLISHER + publisher, "reset", *rule.split()
        )
        if await self._is_stream_exhausted(publisher):
            await self._delete_stream(publisher)
        await self._save_acl(publisher, digest)

    async def revoke(self, publisher: str) -> bool:
        """
        Delete a publisher's Redis user and the unread events in its stream.

        This takes effect at once, without an event in the log. The publisher's receipts are kept. Return
        whether the log still lists the publisher as having direct access to Redis.
        """
        await self.client.execute_command("ACL", "DELUSER", PUBLISHER + publisher)
        await self._delete_stream(publisher)
        await self._save_acl(publisher, None)
        return publisher in await self.granted_publishers()

    async def publishers_with_redis_user(self) -> frozenset[str]:
        """Return the publishers that currently have a Redis user."""
        users = [name.decode() for name in await self.client.execute_command("ACL", "USERS")]
        publishers = (name.removeprefix(PUBLISHER) for name in users if name.startswith(PUBLISHER))
        return frozenset(publishers)

    async def _is_stream_exhausted(self, publisher: str) -> bool:
        stream = self.names.incoming(publisher)
        if not await self.client.exists(stream):
            return False
        info = await self.client.xinfo_stream(stream)
        return bool(info["last-generated-id"] == LAST_ID)

    async def _delete_stream(self, publisher: str) -> None:
        """Delete a publisher's stream and its read offset, so that the ids of a new stream start again."""
        async with self.client.pipeline(transaction=True) as pipe:
            pipe.delete(self.names.incoming(publisher))
            pipe.hdel(self.names.offsets, f"in:{publisher}")
            await pipe.execute()

    async def _save_acl(self, publisher: str, digest: str | None) -> None:
        if self.kept is not None:
            self._update_acl_file(self.kept, publisher, digest)
            return
        try:
            await self.client.execute_command("ACL", "SAVE")
        except ResponseError as error:
            raise AclNotSavedError(str(error)) from None

    @staticmethod
    def _update_acl_file(path: Path, publisher: str, digest: str | None) -> None:
        try:
            text = path.read_text(encoding="utf-8")
            others = {name for name in parse_acl_publishers(text) if name != publisher}
            lines = [
                line
                for line in text.splitlines()
                if not line.startswith(f"user {PUBLISHER}")
                or _publisher_in_acl_line(line) in others
            ]
            if digest is not None:
                lines.append(f"user {PUBLISHER}{publisher} {publisher_acl_rule(publisher, digest)}")
            write_private_file(path, "\n".join(lines) + "\n")
        except OSError as error:
            raise AclNotSavedError(f"{path}: {error.strerror}") from None


def _publisher_in_acl_line(line: str) -> str:
    return line.split()[1].removeprefix(PUBLISHER)


app = typer.Typer(
    no_args_is_help=True,
    help="Quyền gửi thẳng vào Redis. / Manage direct publishing to Redis.",
)

_Publisher = Annotated[
    str,
    typer.Argument(help="Code of the unit, such as LCA.", metavar="PUBLISHER"),
]
_UrlFile = Annotated[
    Path,
    typer.Option(
        "--redis-url-file",
        help="File with the operator's URL, redis://operator:…@host:6379/0.",
        envvar="THIDUA_OPERATOR_URL_FILE",
    ),
]
_AccessListFile = Annotated[
    Path | None,
    typer.Option(
        "--access-list",
        help="The ACL file that Redis reads at startup, if Redis cannot write it.",
        envvar="THIDUA_ACCESS_LIST",
    ),
]


@app.command()
def grant(
    publisher: _Publisher,
    redis_url_file: _UrlFile,
    password_file: Annotated[
        Path | None,
        typer.Option(
            help="Owner-only file for the password; an existing file is reused. "
            "Default: redis_password_<PUBLISHER>."
        ),
    ] = None,
    access_list: _AccessListFile = None,
) -> None:
    """
    Mở quyền gửi thẳng sau khi sổ đã ghi access-granted. / Give Redis access to a unit that the log has granted it.

    The password is written to a file and never printed.
    """
    path = password_file or Path(f"redis_password_{publisher}")

    async def grant_access(access: RedisAccessManager) -> None:
        if publisher not in await access.granted_publishers():
            raise AccessNotGrantedError(publisher)
        if not path.exists():
            write_private_file(path, new_password())
        await access.grant(publisher, password_digest(path.read_text(encoding="utf-8").strip()))

    _run_with_access(redis_url_file, access_list, grant_access)
    names = Names()
    typer.echo(
        f"{publisher}: được ghi vào {names.incoming(publisher)}, đọc {names.receipts(publisher)} / may append to the "
        f"first stream and read the second. Người dùng / user: {PUBLISHER}{publisher}; mật khẩu / password: {path}"
    )


@app.command()
def revoke(
    publisher: _Publisher, redis_url_file: _UrlFile, access_list: _AccessListFile = None
) -> None:
    """Cắt quyền gửi thẳng ngay lập tức. / Revoke a unit's Redis access immediately, regardless of the log."""

    async def revoke_access(access: RedisAccessManager) -> None:
        if await access.revoke(publisher):
            typer.echo(
                f"{publisher}: trong sổ quyền vẫn còn; cơ quan chủ trì cần gửi access-revoked / "
                "the log still grants it access: the authority must publish access-revoked",
                err=True,
            )

    _run_with_access(redis_url_file, access_list, revoke_access)
    typer.echo(f"{publisher}: đã cắt quyền / access revoked")


@app.command("list")
def list_access(redis_url_file: _UrlFile) -> None:
    """Ai có quyền trong sổ, ai vào được Redis. / List the units that have access according to the log and in Redis."""

    async def print_access(access: RedisAccessManager) -> None:
        granted, let_in = (
            await access.granted_publishers(),
            await access.publishers_with_redis_user(),
        )
        for publisher in sorted(granted | let_in):
            by_log = "có / yes" if publisher in granted else "không / no"
            in_redis = "có / yes" if publisher in let_in else "không / no"
            typer.echo(f"{publisher}: sổ / log {by_log}; Redis {in_redis}")

    _run_with_access(redis_url_file, None, print_access)


def _run_with_access(
    url_file: Path, access_list: Path | None, work: Callable[[RedisAccessManager], Awaitable[None]]
) -> None:
    run_with_redis(url_file, lambda client: work(RedisAccessManager(client, access_list)))
