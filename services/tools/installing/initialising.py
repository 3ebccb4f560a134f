"""Initialising a log from values that the operator has given."""

import asyncio
from pathlib import Path

import typer
from pydantic import ValidationError

from services.common.installation.home_folder import RECORD
from services.common.installation.redis_connection import describe_store_error
from services.tools.installation.new_log import (
    check_commit_point_unused,
    existing_log_name,
    genesis_time_ms,
    is_log_initialised,
    plan_new_log,
    recreate_genesis_record,
    write_genesis_entries,
    write_genesis_record,
)
from thidua.cli.terminal import echo
from thidua.errors import ThiduaError
from thidua.file_presence import exists
from thidua.language import both, concat
from thidua_server.service.settings import Settings
from thidua_server.service.store_faults import StoreRefusedError


def initialise(
    origin: str,
    authority: str,
    name: str,
    home: Path,
    *,
    redis_url: str | None = None,
    name_en: str | None,
    founded_at: str | None,
    once: bool,
) -> None:
    """Create the log's keys and first entries, and print its genesis record. Exit with a message if that fails."""
    try:
        options = {"origin": origin, "redis_url": redis_url}
        settings = Settings.model_validate({key: value for key, value in options.items() if value})
        rx_ms = genesis_time_ms(founded_at, settings)
        url = settings.redis_url.get_secret_value()
        if once and is_log_initialised(origin, url, home / RECORD):
            if not exists(home / RECORD):
                asyncio.run(recreate_genesis_record(home, url))
            echo(
                concat(
                    f"{origin}: ",
                    both("đã khởi tạo từ trước", "already initialised, nothing was written"),
                )
            )
            return
        if settings.commit_point_address and not asyncio.run(existing_log_name(url)):
            check_commit_point_unused(settings.commit_point_address)
        founding = plan_new_log(
            home, origin=origin, authority=authority, name_vi=name, name_en=name_en, rx_ms=rx_ms
        )
        count = asyncio.run(write_genesis_entries(founding, url))
    except ValidationError as error:
        details = "; ".join(
            f"{'.'.join(map(str, detail['loc']))}: {detail['msg']}" for detail in error.errors()
        )
        echo(concat(both("không dùng được", "not usable"), f": {details}"), err=True)
        raise typer.Exit(1) from None
    except TimeoutError as error:
        echo(describe_store_error("Redis", error), err=True)
        raise typer.Exit(1) from None
    except StoreRefusedError as error:
        echo(concat(error, "\n", error.printed_advice()), err=True)
        raise typer.Exit(1) from None
    except (ThiduaError, ValueError) as error:
        echo(error, err=True)
        raise typer.Exit(1) from None
    root = founding.root.verifying_key.spki
    echo(write_genesis_record(home, origin, count, founding.root_kid, root))
