"""Redis connections for operator commands, with the URL read from a file."""

import asyncio
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any, Final

from redis.exceptions import RedisError

from services.common.installation.partition import configured_names
from thidua.errors import RejectError, RetryError
from thidua.language import both, concat
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.settings import Settings
from thidua_server.service.store_faults import StoreFault, fault_of
from thidua_server.service.stream_reader import new_client
from thidua_server.service.whole_log import WholeLog, whole_log

ANSWER_SECONDS: Final = 5.0
"""The timeout for a server that does not respond."""


class RedisUnavailableError(RetryError):
    """Redis did not respond or rejected the user."""

    def __init__(self, fault: StoreFault, reason: str) -> None:
        super().__init__(concat("Redis: ", fault.says, " (", reason, ")"))
        self.fault = fault

    def diagnostics(self) -> str:
        """Return advice on how to fix the connection."""
        return self.fault.remedy


class UrlFileUnreadableError(RejectError):
    """The file with the operator's URL cannot be read."""

    remedy = both(
        "Kiểm tra đường dẫn và quyền đọc tệp.", "Check the file's path and that it may be read."
    )

    def __init__(self, path: Path, reason: str) -> None:
        super().__init__(
            concat(both(f"không đọc được {path}", f"cannot read {path}"), ": ", reason)
        )


def describe_store_error(store: str, reason: BaseException) -> str:
    """Return the error message and advice for a Redis or database server that did not respond or denied access."""
    fault = fault_of(reason)
    detail = str(getattr(reason, "orig", reason)).partition("\n")[0] or type(reason).__name__
    return concat(store, ": ", fault.says, " (", detail, ")\n", fault.remedy)


async def open_full_log_reader(client: Any) -> WholeLog:
    """Return a reader for the whole log, which reads trimmed entries from the archive named in the settings."""
    origin = (await RedisLog(client, configured_names()).meta()).get("origin", "unknown")
    return whole_log(client, Settings.model_validate({"origin": origin}))


def run_with_redis[Answer](url_file: Path, work: Callable[[Any], Awaitable[Answer]]) -> Answer:
    """
    Run *work* with a temporary Redis client and return its result.

    Raises :class:`UrlFileUnreadableError` if the file cannot be read, and :class:`RedisUnavailableError` if Redis does not
    respond or the URL is invalid.
    """

    async def run_with_client(url: str) -> Answer:
        client = new_client(url)
        try:
            return await work(client)
        finally:
            await client.aclose()

    try:
        url = url_file.read_text(encoding="utf-8").strip()
    except (OSError, UnicodeDecodeError) as error:
        raise UrlFileUnreadableError(url_file, str(error)) from None
    try:
        return asyncio.run(run_with_client(url))
    except (RedisError, OSError, ValueError) as error:
        # The error message for an invalid URL may contain the password.
        raise RedisUnavailableError(fault_of(error), type(error).__name__) from None
