"""Asking the processes about their health, for the status and the alerts."""

import json
import os
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Any, Final

import httpx
import typer
from prometheus_client.parser import text_string_to_metric_families
from pydantic import TypeAdapter
from pydantic_settings import BaseSettings, SettingsConfigDict

from services.backups.backup_marker import BackupMarker, as_checked, read_marker
from services.caretaker.health.assessment import (
    CARETAKER,
    COMBINED_REPORTING,
    DECIDING,
    NOTIFICATIONS,
    PROCESSES,
    Backup,
    CaretakerStatus,
    Figures,
    HealthSnapshot,
)
from services.caretaker.health.entry_points import (
    DEFAULT_DOMAIN,
    SITE_NAME,
    entry_point_urls,
    probe_entry_point,
)
from services.common.installation.reaching import FolderSilentError, reach
from services.common.installation.suggestions import DIRECT, Installation
from thidua.clock import WallClock, parse_instant, to_ms
from thidua.language import Language, both, concat
from thidua_server.service.embedded_redis import LOOPBACK

PORTS: Final = {
    "door": 8081,
    "units": 8082,
    "ballots": 8083,
    "pledges": 8084,
    "web": 8080,
    "projector": 8085,
    "archive": 8086,
    "notifications": 8087,
    "caretaker": 8088,
}
PUBLISHED: Final = frozenset({"door", "web"})
"""The processes whose ports Compose publishes on the host."""
PAGES: Final = "web"
TIMEOUT: Final = 5.0
HOUR: Final = 3600.0
CARETAKER_STATUS_PATH: Final = "/health/status"
CARETAKER_STATUS: Final = TypeAdapter(CaretakerStatus)


class _ComposeHosts(BaseSettings):
    """The hosts of a Compose deployment and this host's address; both are empty on one machine."""

    model_config = SettingsConfigDict(env_prefix="THIDUA_")

    hosts: str = ""
    host_address: str = ""

    @property
    def processes_elsewhere(self) -> tuple[str, ...]:
        """The processes that ``deploy/up`` starts on the first host only."""
        is_first = not self.hosts or self.hosts.partition(",")[0] == self.host_address
        return () if is_first else (NOTIFICATIONS,)


@dataclass(frozen=True, slots=True)
class HealthPoller:
    """
    A client that polls the system's processes and public URLs for their health.

    The field ``addresses`` gives the processes' URLs, and ``ways`` gives the public URLs. The field
    ``marker`` is the file that records the latest backup. If ``transport`` is set, it replaces the default
    HTTP transport.
    """

    addresses: Mapping[str, str]
    marker: Path | None = None
    transport: httpx.BaseTransport | None = None
    ways: Mapping[str, str] = field(default_factory=dict)
    installation: Installation = DIRECT
    language: Language | None = None
    """The language in which to ask for the caretaker's messages; by default they have both."""
    domain: str = DEFAULT_DOMAIN

    def take_snapshot(self, *, count_entries: bool = True) -> HealthSnapshot:
        """Query every process and return a snapshot of the responses. Counting the entries is slow on a large log."""
        # An explicit transport ignores the proxy variables: an office's proxy cannot reach our processes.
        transport = self.transport or httpx.HTTPTransport()
        # Query concurrently, so that the timeouts of unresponsive processes overlap.
        with (
            httpx.Client(timeout=TIMEOUT, transport=transport) as http,
            ThreadPoolExecutor(2 * len(PROCESSES)) as pool,
        ):
            probe = partial(probe_entry_point, domain=self.domain)
            ways = pool.map(probe, self.ways.keys(), self.ways.values())
            urls = self._discover_processes(http, pool)
            metrics = {
                process: pool.submit(_get_if_reachable, http, f"{url}/metrics")
                for process, (url, _) in urls.items()
            }
            pages = next(
                (urls[process][0] for process in (PAGES, COMBINED_REPORTING) if process in urls),
                None,
            )
            door = urls["door"][0] if "door" in urls else None
            caretaker_url = urls[CARETAKER][0] if CARETAKER in urls else None
            entries = (
                pool.submit(_get_if_reachable, http, f"{pages}/v1/entries")
                if pages and count_entries
                else None
            )
            query = f"?language={self.language}" if self.language else ""
            status, archive, parked, caretaker = (
                pool.submit(_get_json, http, url, path)
                for url, path in (
                    (door, "/v1/status"),
                    (pages, "/v1/archive"),
                    (pages, "/v1/parked"),
                    (caretaker_url, CARETAKER_STATUS_PATH + query),
                )
            )
        now = WallClock().now_ms() / 1000
        last, backup_hours = _read_last_backup(self.marker, now)
        figures = {
            process: parse_metrics(page.text)
            for process, answer in metrics.items()
            if (page := answer.result()) is not None and page.is_success
        }
        parked_page, caretaker_page = parked.result(), caretaker.result()
        counts = None if entries is None else entries.result()
        return HealthSnapshot(
            ready={process: readiness for process, (_, readiness) in urls.items()},
            figures=figures,
            door=status.result(),
            archive=archive.result(),
            entries=counts.json().get("data") if counts is not None and counts.is_success else None,
            counts_need_sign_in=counts is not None
            and counts.status_code == httpx.codes.UNAUTHORIZED,
            parked=_count_skipped_entries(figures)
            if parked_page is None
            else len(parked_page["data"]),
            now=now,
            backup_hours=backup_hours,
            backup_asked=self.marker is not None,
            backup=Backup.from_marker(last),
            ways=tuple(ways),
            installation=replace(self.installation, pages_url=pages),
            caretaker=CARETAKER_STATUS.validate_json(json.dumps(caretaker_page))
            if caretaker_page
            else None,
        )

    def _discover_processes(
        self, http: httpx.Client, pool: ThreadPoolExecutor
    ) -> dict[str, tuple[str, tuple[bool, str]]]:
        """Return the URL, readiness and status text of each responding process, keyed by the name it reports."""
        urls = [f"{url}/health/ready" for url in self.addresses.values()]
        answers = pool.map(partial(_get_if_reachable, http), urls)
        processes = {}
        for (name, url), response in zip(self.addresses.items(), answers, strict=True):
            process, _, status_text = ("" if response is None else response.text).partition(" ")
            # Another program may be listening on the port, and the web port may belong to the combined
            # reporting process.
            known = process == name or (name == PAGES and process == COMBINED_REPORTING)
            if response is not None and known and status_text.startswith("position="):
                processes[process] = url, (response.is_success, status_text.strip())
        return processes


def parse_metrics(page: str) -> Figures:
    """Parse metrics in the Prometheus text format, joining the values of several labels with tabs, in the order of their names."""
    values: dict[tuple[str, str], float] = {}
    for family in text_string_to_metric_families(page):
        for sample in family.samples:
            label = "\t".join(value for _, value in sorted(sample.labels.items()))
            values[sample.name, label] = sample.value
    return values


def create_poller(
    at: Sequence[str], *, inside: bool, profiles: str, published: frozenset[str] = PUBLISHED
) -> tuple[HealthPoller, frozenset[str]]:
    """
    Return the poller for the ``NAME=URL`` options, and the processes that must respond.

    The status, the support bundle and the alerts all use it, so that they run the same checks.
    """
    urls, expected = select_processes(at, inside=inside, published=published)
    sites = {name: url for name, url in map(parse_process_url, at) if name == SITE_NAME}
    installation = Installation.from_environment(os.environ)  # noqa: TID251 - describes this process
    poller = HealthPoller(
        urls,
        ways={**(entry_point_urls(profiles) if inside else {}), **sites},
        installation=replace(installation, is_compose=inside),
        domain=os.environ.get("THIDUA_DOMAIN") or DEFAULT_DOMAIN,  # noqa: TID251 - as above
    )
    return poller, expected


def select_processes(
    at: Sequence[str], *, inside: bool, published: frozenset[str] = PUBLISHED
) -> tuple[dict[str, str], frozenset[str]]:
    """Return the URL of each process to query, and the processes that must respond, given the ``NAME=URL`` options."""
    overrides = dict(map(parse_process_url, at))
    # When a whole installation is named, as `thidua admin` does, the default ports belong to another one.
    is_complete = {option.partition("=")[0] for option in at} >= {
        "door",
        *DECIDING,
        COMBINED_REPORTING,
    }
    elsewhere = _ComposeHosts().processes_elsewhere if inside else ()
    urls = {
        name: url
        for name, url in process_urls(overrides, inside=inside).items()
        if name in overrides or not (is_complete or name in elsewhere)
    }
    return urls, frozenset(
        name for name in urls if inside or name in published or name in overrides
    )


def process_urls(overrides: Mapping[str, str], *, inside: bool) -> dict[str, str]:
    """Return each process's URL: the override if given, else its Compose host name or its local port."""
    return {
        name: (
            overrides.get(name)
            or (f"http://{name}:8000" if inside else f"http://{LOOPBACK}:{PORTS[name]}")
        ).rstrip("/")
        for name in PROCESSES
    }


def parse_process_url(text: str) -> tuple[str, str]:
    """Parse a ``NAME=URL`` option; raise ``typer.BadParameter`` if it is invalid."""
    name, _, url = text.partition("=")
    name = PAGES if name == COMBINED_REPORTING else name
    if name not in (*PROCESSES, SITE_NAME) or not url.startswith(("http://", "https://")):
        known = ", ".join((*PROCESSES, SITE_NAME))
        raise typer.BadParameter(
            concat(
                f"{text!r}: ",
                both("cần TÊN=địa chỉ, tên là một trong", "expected NAME=URL, NAME one of"),
                f": {known}",
            )
        )
    return name, url


def _count_skipped_entries(figures: Mapping[str, Figures]) -> int | None:
    """
    Return the number of log entries that the read models had to skip.

    It is read from the metrics, because the API of a members-only installation needs credentials.
    """
    counts = (values.get(("thidua_parked_entries", "")) for values in figures.values())
    return max((int(count) for count in counts if count is not None), default=None)


def _get_if_reachable(http: httpx.Client, url: str) -> httpx.Response | None:
    try:
        return http.get(url)
    except httpx.HTTPError:
        return None


def _get_json(http: httpx.Client, url: str | None, path: str) -> dict[str, Any] | None:
    answer = None if url is None else _get_if_reachable(http, url + path)
    return dict(answer.json()) if answer is not None and answer.is_success else None


def _read_last_backup(marker: Path | None, now: float) -> tuple[BackupMarker | None, float | None]:
    """Return the content of a marker file and its backup's age in hours, as far as they can be known."""
    if marker is None:
        return None, None

    def read() -> tuple[BackupMarker | None, float]:
        stored = read_marker(marker)
        return stored and as_checked(stored, marker.parent), marker.stat().st_mtime

    try:
        last, created = reach(marker.parent, read)
    except OSError, FolderSilentError:
        return None, None
    if last is not None:
        created = to_ms(parse_instant(last.made)) / 1000
    # A date in the future would pass for a fresh backup until it arrives.
    if created > now + HOUR:
        return last, None
    return last, max(0.0, now - created) / HOUR
