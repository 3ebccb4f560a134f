"""Readers of the entries that the read models had to leave out, for ``thidua parked list``."""

from dataclasses import asdict
from typing import Any

import httpx
from pydantic import SecretStr
lazy from sqlalchemy.exc import SQLAlchemyError  # slow imports that the status does not need

from thidua.cli.answers import identity
from thidua.errors import RetryError
from thidua.language import both, concat
from thidua_server.service.settings import Settings
lazy from services.reporting.engine.database import open_engine
lazy from services.reporting.engine.snapshot import read_snapshot
lazy from services.reporting.read_models.log.parked import parked_entries


class ReportingUnavailableError(RetryError):
    """The reporting service did not return a valid response."""

    def __init__(self, url: str, reason: str) -> None:
        super().__init__(concat(f"{url} ", both("không trả lời", "does not answer"), ": ", reason))


def fetch_parked_entries(reporting: str, timeout: float) -> list[dict[str, Any]]:
    """Ask the pages at the URL *reporting*, without a proxy."""
    url = f"{reporting.rstrip('/')}/v1/parked"
    try:
        with httpx.Client(timeout=timeout, transport=httpx.HTTPTransport()) as http:
            answer = http.get(url, auth=identity().proof().auth).raise_for_status()
        return list(answer.json()["data"])
    except (httpx.HTTPError, ValueError, KeyError, TypeError) as error:
        raise ReportingUnavailableError(url, type(error).__name__) from None


class _DatabaseSettings(Settings):
    origin: str = "unknown"
    database_url: SecretStr


def read_parked_entries() -> list[dict[str, Any]]:
    """Query the database that the environment names."""
    engine = open_engine(_DatabaseSettings.from_environment().database_url.get_secret_value())
    try:
        with read_snapshot(engine) as read:
            return [asdict(entry) for entry in parked_entries(read)]
    except SQLAlchemyError as error:
        raise ReportingUnavailableError("THIDUA_DATABASE_URL", type(error).__name__) from None
    finally:
        engine.dispose()
