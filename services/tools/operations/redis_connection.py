"""What an operator's command asks of Redis, by the URL that stands in a file."""

from __future__ import annotations

import asyncio
from typing import TYPE_CHECKING, Any, Final, TypeVar

from redis.exceptions import RedisError

from thidua.errors import RejectError, RetryError
from thidua.log import Names
from thidua.log.redis_log import RedisLog
from thidua.service.settings import Settings
from thidua.service.store_faults import StoreFault, fault_of
from thidua.service.stream_reader import new_client
from thidua.service.whole_log import WholeLog, whole_log

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable
    from pathlib import Path

Answer = TypeVar("Answer")


ANSWER_SECONDS: Final = 5.0
"""So long a command waits for a server that says nothing."""


class RedisAwayError(RetryError):
    """Redis did not answer, or not to this user."""

    def __init__(self, fault: StoreFault, reason: str) -> None:
        super().__init__(f"Redis: {fault.says} ({reason})")
        self.fault = fault

    def diagnostics(self) -> str:
        """Where to look."""
        return self.fault.remedy


class NoUrlError(RejectError):
    """The file with the operator's URL cannot be read."""

    remedy = "Kiểm tra đường dẫn và quyền đọc tệp. / Check the file's path and that it may be read."

    def __init__(self, path: Path, reason: str) -> None:
        super().__init__(f"không đọc được {path} / cannot read {path}: {reason}")


def store_is_away(store: str, reason: BaseException) -> str:
    """What a person is told when *store* did not answer a command or let it not in, and what to look at."""
    fault = fault_of(reason)
    said = str(getattr(reason, "orig", reason)).partition("\n")[0] or type(reason).__name__
    return f"{store}: {fault.says} ({said})\n{fault.remedy}"


async def log_from_start(client: Any) -> WholeLog:
    """The log as a command reads it from its first entry: what was trimmed where the settings name the archive."""
    origin = (await RedisLog(client, Names()).meta()).get("origin", "unknown")
    return whole_log(client, Settings.model_validate({"origin": origin}))


def ask_redis(url_file: Path, work: Callable[[Any], Awaitable[Answer]]) -> Answer:
    """
    The answer of *work*, done with a client that is closed afterwards.

    Raises :class:`NoUrlError` for a file that cannot be read, :class:`RedisAwayError` when Redis does not answer or the
    URL is none.
    """

    async def connected(url: str) -> Answer:
        client = new_client(url)
        try:
            return await work(client)
        finally:
            await client.aclose()

    try:
        url = url_file.read_text(encoding="utf-8").strip()
    except (OSError, UnicodeDecodeError) as error:
        raise NoUrlError(url_file, str(error)) from None
    try:
        return asyncio.run(connected(url))
    except (RedisError, OSError, ValueError) as error:
        # The message of a URL that cannot be parsed may hold the password.
        raise RedisAwayError(fault_of(error), type(error).__name__) from None
