"""Reporting in its three parts, each an OS process: one writer of the archive, and each goes on without the others."""

import asyncio
from collections.abc import Iterator
from pathlib import Path

import httpx
import pytest

from services.reporting.projector.temporary_rebuilds import fingerprints_of_log
from services.tools.demo.format import read_scenario
from services.tools.demo.sandbox import Sandbox, plan_sandbox_log
from services.tools.installation.new_log import write_genesis_entries
from services.tools.installation.runtime.processes import APART, System
from tests.support.paths import THREE
from tests.support.waiting import wait_until
from thidua_server.service.embedded_redis import RedisServer

pytestmark = pytest.mark.system


@pytest.fixture(scope="module")
def apart(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Sandbox]:
    """A year played with seven processes; the parts share a database and the archive's folder alone."""
    folder: Path = tmp_path_factory.mktemp("apart")
    scenario = read_scenario(THREE)
    founding = plan_sandbox_log(scenario, folder)
    valkey = RedisServer(folder / "valkey")
    valkey.start()
    environment = {
        "THIDUA_ACCESS": "public",
        "THIDUA_ORIGIN": founding.origin,
        "THIDUA_REDIS_URL": valkey.url,
        "THIDUA_ROOT_SPKI": founding.root.verifying_key.spki,
        "THIDUA_DATABASE_URL": f"sqlite:///{folder / 'read.sqlite3'}",
    }
    with System(folder, environment, valkey) as system:
        asyncio.run(write_genesis_entries(founding, valkey.url))
        system.start(*APART)
        box = Sandbox(scenario, system, founding)
        box.play()
        yield box


def told(box: Sandbox, part: str, path: str = "/health/ready") -> httpx.Response:
    return httpx.get(f"{box.system.url(part)}{path}", timeout=60)


def reaches(box: Sandbox, part: str, position: int) -> None:
    """Return when a part says that it has come to a position."""
    wait_until(
        lambda: f"position={position}" in told(box, part).text,
        lambda: f"{part} at {position}: {told(box, part).text}",
    )


def test_the_pages_show_what_the_log_says_and_what_is_sealed(apart: Sandbox) -> None:
    entries = apart.entries()
    reaches(apart, "archive", len(entries))
    reaches(apart, "web", len(entries))
    shown = told(apart, "web", "/v1/fingerprints").json()
    assert shown["fingerprints"] == fingerprints_of_log(entries)
    sealed = told(apart, "web", "/v1/archive").json()
    assert (sealed["position"], sealed["is_open"]) == (len(entries), True)


def test_the_figures_of_a_log_at_rest_are_published_by_the_archive_alone(apart: Sandbox) -> None:
    end = len(apart.entries())
    published = apart.system.folder / "archive" / "archive" / "fingerprints" / f"{end:012d}"
    wait_until(published.exists, f"figures published at {end}")


def test_the_pages_go_on_without_projector_and_archive_and_both_take_up_where_they_were(
    apart: Sandbox,
) -> None:
    for part in ("projector", "archive"):
        apart.system.kill(part)
    assert told(apart, "web").is_success
    assert told(apart, "web", "/en/").is_success
    for part in ("projector", "archive"):
        apart.system.launch(part)
    for part in ("projector", "archive"):
        apart.system.wait_ready(part)
    reaches(apart, "projector", len(apart.entries()))


def test_a_second_archive_stands_by_and_takes_over_when_the_first_is_gone(apart: Sandbox) -> None:
    apart.system.start("archive@2")
    assert told(apart, "archive@2").is_success
    apart.system.kill("archive")
    log = apart.system.folder / "archive@2.log"
    wait_until(
        lambda: '"sealing_started"' in log.read_text(encoding="utf-8"), "the second archive seals"
    )
    apart.system.kill("archive@2")
    apart.system.start("archive")


def test_each_part_shows_its_own_figures_and_no_other_parts(apart: Sandbox) -> None:
    own = {"projector": "thidua_project_seconds", "archive": "thidua_sealed_position"}
    for part in ("projector", "archive", "web"):
        page = told(apart, part, "/metrics").text
        assert "thidua_ready 1.0" in page
        assert {name for name, figure in own.items() if figure in page} == {part} & own.keys()
    assert "thidua_redis_up" not in told(apart, "web", "/metrics").text
