"""The CPU time and compressed size of every HTML page, in provinces of 10 and of 100 clusters."""

import asyncio
import gc
import gzip
import html
import os
import re
import sys
import time
from collections import deque
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from http import HTTPStatus
from pathlib import Path
from typing import Any, Final
from urllib.parse import urljoin

import httpx
from fastapi import FastAPI
from starlette.routing import compile_path

from services.archive.store import SealedLog
from services.portal.core.desk.request_context import ROOT
from services.portal.features.secret_ballots.trustee_page import trustee_path
from services.portal.site import add_site
from tests.bench.province import AUTHORITY, build_province, unit_code
from tests.bench.signatures import sample_signatures, verification_us
from thidua.garbage_collection import collect_seldom
lazy from tests.bench.figures import Report

MOST_MS: Final = 100
REFERENCE_SIGNATURE_US: Final = 135
"""The speed of the machine to which the limit applies, as the time that it takes to verify a signature."""
MOST_RATIO: Final = 2
MOST_KB: Final = 100
_RUNS: Final = 5
_CYCLE: Final = f"{AUTHORITY}/C000/2024"
_ROLES: Final = {AUTHORITY: "authority", unit_code(0, 1): "chair", unit_code(0, 3): "member"}
_START_PAGES: Final = (
    "/",
    f"/nam/{_CYCLE}",
    *(f"{ROOT}/{code}" for code in _ROLES),
    f"{ROOT}/{AUTHORITY}/nam/{_CYCLE}",
    f"{ROOT}/{AUTHORITY}?loc=qua-han",
    "/tim?q=báo cáo",
)
"""The pages from which links are followed. A start page with a query is measured separately from its route."""
_UNLINKED_PAGES: Final = (
    f"{ROOT}/{AUTHORITY}/phien-ban",
    f"{ROOT}/{AUTHORITY}/khoa-bi-lo",
    f"{ROOT}/{AUTHORITY}/khoi-phuc",
    f"{ROOT}/{unit_code(0, 3)}/tep-thieu",
    f"{ROOT}/{unit_code(0, 1)}/hoi-nghi/{_CYCLE}",
    f"{ROOT}/hoi-nghi/{_CYCLE}",
    f"{ROOT}/{unit_code(0, 3)}/den-viec/{_CYCLE}/report",
    f"{ROOT}/{AUTHORITY}/cung-luc/cycle-opened.2026",
    f"{ROOT}/{AUTHORITY}/cung-luc/officer-recognised.2024",
    # The first link to this page covers only one cluster.
    f"{ROOT}/{AUTHORITY}/cung-luc/award-decided.2024",
    f"/nam/{_CYCLE}/nhap-thay",
    f"{ROOT}/{AUTHORITY}/nhap-thay/{_CYCLE}/xac-nhan",
    *(
        f"{ROOT}/{AUTHORITY}/{name}/{_CYCLE}"
        for name in ("dieu-hanh", "ghi-hoi-nghi", "nop-ho-so", "nhap/chi-tieu")
    ),
    *(f"{ROOT}/{AUTHORITY}/nhap-thay/{_CYCLE}/{step}" for step in ("tu-cham", "chot-diem")),
    *(f"{ROOT}/{AUTHORITY}/{path}" for path in ("thiet-lap", "thiet-lap/nam")),
    "/cai-dat",
    "/dang-nhap",
    "/in-thu",
    "/ket-qua",
    "/tham-gia",
    f"{ROOT}/mo-tep/{'0' * 64}",
)
"""Pages to which nothing links in the state of the test data."""
_TRUSTEE_PAGE: Final = trustee_path("{code}", "{authority}/{cluster}/{year}", "{ballot}")
"""The province has no secret ballot, so the part ``votes`` measures this page instead."""
_VARIANT_PARAMETERS: Final = ("task", "kind", "section", "group", "tab")
"""The path parameters that select a different page, rather than the same page about something else."""
_LINK: Final = re.compile(r'<a [^>]*?href="([^"#]+)')
_OTHER_CLUSTER: Final = re.compile(r"/[CT](?!000)\d{3}\b")


class UncoveredPagesError(Exception):
    """Some page routes were not reached, so their cost is unknown."""

    def __init__(self, routes: Iterable[str]) -> None:
        super().__init__(f"link these pages or add them to _UNLINKED_PAGES: {sorted(routes)}")


@dataclass(frozen=True, slots=True)
class FoundPage:
    """A page and its size with gzip."""

    url: str
    kilobytes: float


def _get_routes(routes: Iterable[Any], prefix: str = "") -> Iterator[str]:
    for route in routes:
        if (router := getattr(route, "original_router", None)) is not None:
            yield from _get_routes(router.routes, prefix + route.include_context.prefix)
        elif "GET" in (getattr(route, "methods", None) or ()):
            yield prefix + route.path


def _is_page(route: str) -> bool:
    """Return whether a route serves Vietnamese HTML; the English pages have the same handlers."""
    is_other = re.match(
        rf"/(en|v1|static|truc-tiep)(/|$)|{ROOT}/tep/|/dang-nhap/|/tro-giup/pictures/", route
    )
    return not is_other and "." not in route.rpartition("/")[2]


class _Crawler:
    """A reader who follows links and finds the first page of each kind."""

    def __init__(self, site: FastAPI) -> None:
        self._patterns = {route: compile_path(route)[0] for route in _get_routes(site.routes)}
        self._client = httpx.AsyncClient(
            transport=httpx.ASGITransport(site), base_url="http://site"
        )
        self.uncovered = {route for route in self._patterns if _is_page(route)} - {_TRUSTEE_PAGE}

    def _kind_of(self, url: str) -> tuple[str, str] | None:
        """Return a URL's route and the name of its kind of page, or ``None`` if it is not to be measured."""
        path, _, query = url.partition("?")
        matches = ((route, pattern.match(path)) for route, pattern in self._patterns.items())
        route, match = next((pair for pair in matches if pair[1]), ("", None))
        if match is None or not _is_page(route) or _OTHER_CLUSTER.search(path) or "bang=" in query:
            return None
        name = route.replace("{authority}/{cluster}/{year}", "…")
        for parameter, value in match.groupdict().items():
            if parameter in _VARIANT_PARAMETERS:
                name = name.replace(f"{{{parameter}}}", value.partition(".")[0])
            elif parameter == "code" and route.startswith(ROOT):
                if value not in _ROLES:
                    return None
                name = name.replace("{code}", _ROLES[value])
        return route, f"{name}?{query}" if query and url in _START_PAGES else name

    async def crawl(self) -> dict[str, FoundPage]:
        """Return the first page of each kind."""
        pages: dict[str, FoundPage] = {}
        waiting, seen = deque((*_START_PAGES, *_UNLINKED_PAGES)), set()
        while waiting:
            url = waiting.popleft()
            kind = None if url in seen else self._kind_of(url)
            seen.add(url)
            if kind is None or kind[1] in pages:
                continue
            # The first request compiles the templates and is not measured.
            response = await self._client.get(url)
            if (
                response.status_code not in {HTTPStatus.OK, HTTPStatus.NOT_FOUND}
                and not response.is_redirect
            ):
                response.raise_for_status()
            if response.status_code == HTTPStatus.NOT_FOUND:
                print(f"· dead link: {url}", file=sys.stderr)
                continue
            self.uncovered.discard(kind[0])
            if (
                "text/html" not in response.headers.get("content-type", "")
                and not response.is_redirect
            ):
                continue
            pages[kind[1]] = FoundPage(url, len(gzip.compress(response.content, 6)) / 1000)
            waiting += (urljoin(url, html.unescape(link)) for link in _LINK.findall(response.text))
        return pages

    async def cpu_ms(self, url: str) -> float:
        """Return the CPU time of one request."""
        before = time.process_time()
        await self._client.get(url)
        return 1000 * (time.process_time() - before)


def _open_province(folder: Path, clusters: int) -> _Crawler:
    engine, archive = build_province(folder / str(clusters), clusters)
    site = FastAPI(docs_url=None, redoc_url=None, openapi_url=None)
    add_site(site, engine, SealedLog(archive), sandbox=True)
    site.state.ledger.latest_snapshot()
    return _Crawler(site)


async def _compare(report: Report, folder: Path, few: int, many: int) -> set[str]:
    """Add each page's cost to *report*, and return the page routes that were not reached."""
    small, large = _open_province(folder, few), _open_province(folder, many)
    small_pages, large_pages = await small.crawl(), await large.crawl()
    gc.collect()
    # The web process does the same once it is ready.
    collect_seldom()
    signatures, signature_times = sample_signatures(), []
    for name, page in sorted(large_pages.items()):
        small_times, large_times, scaled_times = [], [], []
        # The machine's speed drifts within seconds, so the two sizes and the signatures take turns.
        for _ in range(_RUNS):
            before = verification_us(signatures)
            large_times.append(await large.cpu_ms(page.url))
            signature_times.append((before + verification_us(signatures)) / 2)
            scaled_times.append(large_times[-1] * REFERENCE_SIGNATURE_US / signature_times[-1])
            if name in small_pages:
                small_times.append(await small.cpu_ms(small_pages[name].url))
        report.add(f"{name}, {many} clusters", "ms CPU", large_times)
        report.add("… on the reference machine", "ms CPU", scaled_times, at_most=MOST_MS)
        if small_times:
            ratio = min(large_times) / min(small_times)
            report.add(f"… compared with {few} clusters", "times", [ratio], at_most=MOST_RATIO)
        report.add("… compressed", "kB", [page.kilobytes], at_most=MOST_KB)
    report.add("the signature alone, around each request", "µs/event", signature_times)
    return large.uncovered


def pages_measured(report: Report, folder: Path, few: int, many: int) -> None:
    """Add each page's cost to *report*; raise :class:`UncoveredPagesError` if a page route was not reached."""
    # Shared cores differ in speed, so the threads that render pages must use the one that verifies the signatures.
    cores = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {min(cores)})
    try:
        uncovered = asyncio.run(_compare(report, folder, few, many))
    finally:
        os.sched_setaffinity(0, cores)
    if uncovered:
        print(report.table())
        raise UncoveredPagesError(uncovered)
