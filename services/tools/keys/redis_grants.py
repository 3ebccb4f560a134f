"""Creating and deleting the Redis users of direct publishers and subscribers."""

from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final

from redis.exceptions import RedisError, ResponseError

from services.archive.subscribers import (
    SUBSCRIBER,
    subscribers_with_redis_user,
)
from services.common.installation.private_files import (
    write_private_file,
)
from services.common.installation.redis_connection import open_full_log_reader
from services.door.recent_events import RecentEventCache
from services.tools.installation.provisioning.redis_users import (
    PUBLISHER,
    publisher_acl_rule,
    subscriber_acl_rule,
)
from thidua.errors import RejectError, StopError
from thidua.language import both, concat
from thidua.log import Names
from thidua.log.names import parse_stream_id
from thidua_server.service.sentinel_client import PrimaryPool

PAGE: Final = 1000
LAST_ID: Final = b"18446744073709551615-18446744073709551615"
"""The highest possible stream id; a stream that has reached it accepts no more entries."""
_READING_COMMANDS: Final = frozenset({"xreadgroup", "xpending", "xack"})
_BETWEEN_READS_SECONDS: Final = 2


class AccessNotGrantedError(RejectError):
    """The log does not grant the unit direct access to Redis."""

    remedy = both(
        "Cơ quan chủ trì gửi thidua.units.access-granted.v1 trước.",
        "The authority publishes it first.",
        en_alone="The authority publishes thidua.units.access-granted.v1 first.",
    )

    def __init__(self, publisher: str) -> None:
        super().__init__(
            concat(
                f"{publisher}: ",
                both(
                    "trong sổ không có quyền gửi thẳng đang hiệu lực (access-granted)",
                    "the log grants it no access now; nothing was changed",
                ),
            )
        )


class UnknownSubscriberError(RejectError):
    """There is no such subscriber."""

    remedy = concat(both("Xem danh sách", "see the list"), ": thidua access list")

    def __init__(self, name: str) -> None:
        super().__init__(
            concat(f"{name}: ", both("không có hệ thống nhận này", "there is no such subscriber"))
        )


class AclNotSavedError(StopError):
    """The ACL change took effect but could not be saved, so a Redis restart will undo it."""

    remedy = both(
        "Chạy lại với --access-list TỆP.",
        "Run it again with --access-list FILE, the file Redis reads at startup.",
    )

    def __init__(self, reason: str) -> None:
        super().__init__(
            concat(
                both(
                    "Redis không lưu được danh sách quyền, khởi động lại sẽ mất",
                    "not kept over a restart",
                ),
                ": ",
                reason,
            )
        )


class ReplicasNotChangedError(StopError):
    """The ACL change is missing on some replicas, so a failover to one of them would undo it."""

    remedy = both(
        "Chạy lại lệnh này khi các máy đó hoạt động.",
        "Run this command again when those servers are up.",
    )

    def __init__(self, servers: list[str]) -> None:
        super().__init__(
            concat(
                both(
                    "đã đổi quyền trên máy chính, chưa đổi hoặc chưa lưu được trên",
                    "changed on the primary, but not changed or not saved on",
                ),
                f": {', '.join(servers)}",
            )
        )


@dataclass(frozen=True, slots=True)
class RedisAccessManager:
    """
    A manager of the publishers' and subscribers' users and permissions in Redis.

    Redis does not replicate users, so with Sentinel each change is repeated on every replica.

    The field ``kept`` is the path of the ACL file, which this class updates if Redis cannot write the file
    itself.
    """

    client: Any
    kept: Path | None = None
    names: Names = field(default_factory=Names)

    async def granted_publishers(self) -> frozenset[str]:
        """Return the units that the log currently grants direct access to Redis."""
        event_log, recent = await open_full_log_reader(self.client), RecentEventCache()
        while page := await event_log.read(recent.position, PAGE):
            for entry in page:
                recent.apply_entry(entry)
        return recent.registries.publishers_with_redis_access()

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
        await self._save_acl(PUBLISHER + publisher, rule)

    async def revoke(self, publisher: str) -> bool:
        """
        Delete a publisher's Redis user and the unread events in its stream.

        This takes effect at once, without an event in the log. The publisher's receipts are kept. Return
        whether the log still lists the publisher as having direct access to Redis.
        """
        await self.client.execute_command("ACL", "DELUSER", PUBLISHER + publisher)
        await self._delete_stream(publisher)
        await self._save_acl(PUBLISHER + publisher, None)
        return publisher in await self.granted_publishers()

    async def subscribe(self, subscriber: str, digest: str) -> None:
        """Create a subscriber's Redis user, stream and consumer group. An existing group keeps its read position."""
        user, rule = SUBSCRIBER + subscriber, subscriber_acl_rule(subscriber, digest)
        try:
            stream = self.names.events(subscriber)
            await self.client.xgroup_create(stream, subscriber, "0", mkstream=True)
        except ResponseError as error:
            if "BUSYGROUP" not in str(error):
                raise
        # Redis before 7.2, which the demo may run on, refuses a rule that names a command that it lacks.
        version = (await self.client.info("server"))["redis_version"]
        if tuple(map(int, version.split(".")[:2])) < (7, 2):
            rule = rule.replace(" +client|setinfo", "")
        await self.client.execute_command("ACL", "SETUSER", user, "reset", *rule.split())
        await self._save_acl(user, rule)

    async def unsubscribe(self, subscriber: str) -> None:
        """Delete a subscriber's Redis user and stream. Raise :class:`UnknownSubscriberError` if it has neither."""
        had_user = await self.client.execute_command("ACL", "DELUSER", SUBSCRIBER + subscriber)
        had_stream = await self.client.delete(self.names.events(subscriber))
        had_line = self._is_in_acl_file(SUBSCRIBER + subscriber)
        await self._save_acl(SUBSCRIBER + subscriber, None)
        if not (had_user or had_stream or had_line):
            raise UnknownSubscriberError(subscriber)

    async def subscriber_positions(self) -> dict[str, tuple[int | None, int]]:
        """
        Return, for each subscriber, the last log position handled by its slowest consumer group and the last one in its stream.

        The first is ``None`` if a group is at the stream's end, but nobody reads there. A new group starts at the
        end, and stays there while its subscriber is working through the feed, or is stuck in it.
        """
        positions: dict[str, tuple[int | None, int]] = {}
        reading = await self._users_reading_streams()
        for subscriber in await subscribers_with_redis_user(self.client):
            stream, read, written = self.names.events(subscriber), [], 0
            if await self.client.exists(stream):
                groups = await self.client.xinfo_groups(stream)
                read = [await self._handled_position(stream, group) for group in groups]
                written = _log_position_from_stream_id(
                    (await self.client.xinfo_stream(stream))["last-generated-id"]
                )
            handled = min(read, default=0)
            if handled < written or SUBSCRIBER + subscriber in reading:
                positions[subscriber] = handled, written
            else:
                positions[subscriber] = None, written
        return positions

    async def _users_reading_streams(self) -> set[str]:
        """Return the Redis users that are waiting for a stream's next message, or have only just handled one."""
        return {
            connection["user"]
            for connection in await self.client.client_list()
            if connection["cmd"] in _READING_COMMANDS
            and ("b" in connection["flags"] or int(connection["idle"]) <= _BETWEEN_READS_SECONDS)
        }

    async def _handled_position(self, stream: str, group: dict[str, Any]) -> int:
        """Return the log position before a consumer group's first unacknowledged message, or else the last that it read."""
        pending = await self.client.xpending(stream, group["name"])
        if pending["pending"]:
            return _log_position_from_stream_id(pending["min"]) - 1
        return _log_position_from_stream_id(group["last-delivered-id"])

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

    async def _save_acl(self, user: str, rule: str | None) -> None:
        unchanged = await self._change_replicas(user, rule)
        if self.kept is not None:
            self._update_acl_file(self.kept, user, rule)
        else:
            await self._save_primary_acl()
        if unchanged:
            raise ReplicasNotChangedError(unchanged)

    async def _change_replicas(self, user: str, rule: str | None) -> list[str]:
        """Set or delete a user on every replica, and return the servers on which that failed."""
        pool, unchanged = self.client.connection_pool, []
        if not isinstance(pool, PrimaryPool):
            return []
        change = ("DELUSER", user) if rule is None else ("SETUSER", user, "reset", *rule.split())
        for host, port in await pool.replica_addresses():
            replica: Any = pool.replica_client((host, port))
            try:
                await replica.execute_command("ACL", *change)
                if self.kept is None:
                    await replica.execute_command("ACL", "SAVE")
            except RedisError, OSError:
                unchanged.append(f"{host}:{port}")
            finally:
                await replica.aclose()
        return unchanged

    def _is_in_acl_file(self, user: str) -> bool:
        with suppress(OSError):
            return self.kept is not None and f"user {user} " in self.kept.read_text(
                encoding="utf-8"
            )
        return False

    async def _save_primary_acl(self) -> None:
        try:
            await self.client.execute_command("ACL", "SAVE")
        except ResponseError as error:
            raise AclNotSavedError(str(error)) from None

    @staticmethod
    def _update_acl_file(path: Path, user: str, rule: str | None) -> None:
        try:
            text = path.read_text(encoding="utf-8")
            lines = [line for line in text.splitlines() if line.split()[:2] != ["user", user]]
            if rule is not None:
                lines.append(f"user {user} {rule}")
            write_private_file(path, "\n".join(lines) + "\n")
        except OSError as error:
            raise AclNotSavedError(f"{path}: {error.strerror}") from None


def _log_position_from_stream_id(stream_id: bytes) -> int:
    return parse_stream_id(stream_id.decode())[1]
