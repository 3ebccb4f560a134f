"""Running a command's work against the log in Redis, and printing its result."""

import json
import sys
from collections.abc import Awaitable, Callable
from typing import Any

import typer

from services.common.installation.redis_connection import ANSWER_SECONDS
from thidua.cli.terminal import echo
from thidua.log import Names
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.settings import Settings
from thidua_server.service.stream_reader import new_client, wait_for_redis


def print_result(result: dict[str, Any], sentence: str) -> None:
    """Print a sentence for the operator and, unless the output is a terminal, the JSON that programs read."""
    if not sys.stdout.isatty():
        typer.echo(json.dumps(result, ensure_ascii=False))
    echo(sentence, err=True)


async def run_with_log[T](
    redis_url: str | None, origin: str, run: Callable[[RedisLog], Awaitable[T]]
) -> T:
    overrides = {"origin": origin} | ({"redis_url": redis_url} if redis_url else {})
    settings = Settings.model_validate(overrides)
    client = new_client(settings.redis_url.get_secret_value())
    try:
        await wait_for_redis(client, seconds=ANSWER_SECONDS)
        return await run(RedisLog(client, Names(settings.partition)))
    finally:
        await client.aclose()
