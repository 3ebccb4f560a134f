import fcntl
import os
import re
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import structlog

from services.tools.installation.servers.installer import InstallError, ensure_server
from tests.support.library_caches import install_caches
from tests.support.paths import SEED, THREE
from tests.support.seeds import configure_hypothesis
from tests.support.story import Story
from tests.support.trust_store import load_authorities_on_demand
from thidua.deciding import Judgement, RefusalFacts, Refused
from thidua.garbage_collection import collect_seldom
from thidua.refusals import CATALOGUE, Code
from thidua.refusals.fact_words import translate_fact
lazy from services.tools.demo.format import read_scenario  # few tests need a whole system
lazy from services.tools.demo.sandbox import (
    Sandbox,
    sandbox,  # few tests need a whole system
)

pytest_plugins = [
    "tests.support.server_fixtures",
    "tests.support.buckets",
    "tests.support.extended",
    "tests.support.fixed_date",
    "tests.support.tiers",
]

configure_hypothesis()
# A developer's shell may choose a language, as the manual advises.
os.environ.pop("THIDUA_LANGUAGE", None)

MAY_NEED_SERVER = {"slow", "servers", "system", "redis", "postgres", "ballots", "page", "desk"}
"""The markers of all tests but those of pure code."""


class AtOnce:
    """A plugin that prints each failure when it happens instead of at the end of the run."""

    def __init__(self, reporter: pytest.TerminalReporter) -> None:
        self._reporter = reporter

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self._show(report)

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        self._show(report)

    def _show(self, report: pytest.TestReport | pytest.CollectReport) -> None:
        if report.failed:
            self._reporter.write_line("")
            self._reporter.write_sep("_", report.nodeid, red=True)
            self._reporter.write_line(report.longreprtext)
            for name, text in report.sections:
                self._reporter.write_sep("-", name)
                self._reporter.write_line(text)

    @pytest.hookimpl(tryfirst=True)
    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        session.config.option.tbstyle = "no"


@pytest.hookimpl(trylast=True)
def pytest_configure(config: pytest.Config) -> None:
    collect_seldom()
    load_authorities_on_demand()
    install_caches()
    reporter = config.pluginmanager.get_plugin("terminalreporter")
    if reporter is not None:
        config.pluginmanager.register(AtOnce(reporter))


def pytest_collection_finish(session: pytest.Session) -> None:
    """Exclude the imported modules and the collected tests from garbage collection, as the services do."""
    collect_seldom()
    marks = {mark.name for item in session.items for mark in item.iter_markers()}
    if not marks.isdisjoint(MAY_NEED_SERVER):
        get_server()


def get_server() -> None:
    """Get a server first: without one, hundreds of tests would each fail with the same error."""
    if os.environ.keys() & {"THIDUA_TEST_REDIS_URL", "THIDUA_TEST_REDIS_BIN"}:
        return
    try:
        ensure_server(print)
    except InstallError as error:
        raise pytest.UsageError(f"{error}\n{error.diagnostics()}") from None


PHRASE = re.compile(r"(?!\S+ [A-Z0-9-]+$).*([a-z] | [a-z]|\{)")
"""A pattern for a multi-word phrase or an unfilled placeholder; it does not match a code, a date, or a title and a unit."""


@pytest.fixture(scope="session")
def made_once(
    tmp_path_factory: pytest.TempPathFactory,
) -> Callable[[str, Callable[[Path], object]], Path]:
    """Provide a function that builds a named folder once per run, across workers; tests must treat the folder as read-only."""
    worker_folder = tmp_path_factory.getbasetemp()
    common = worker_folder.parent if "PYTEST_XDIST_WORKER" in os.environ else worker_folder

    def build(name: str, make: Callable[[Path], object]) -> Path:
        folder = common / name
        with (common / f"{name}.lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not folder.exists():
                part = common / f"{name}.part"
                shutil.rmtree(part, ignore_errors=True)
                part.mkdir()
                make(part)
                part.rename(folder)
        return folder

    return build


# An idle system holds hundreds of megabytes, so these two do not run for the whole session.
@pytest.fixture(scope="module")
def seed_year(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Sandbox]:
    """Provide a running system in which the seed year has been played."""
    yield from _play_scenario(SEED, tmp_path_factory.mktemp("seed"))


@pytest.fixture(scope="module")
def three_year(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Sandbox]:
    """Provide a running system in which the three-member scenario has been played."""
    yield from _play_scenario(THREE, tmp_path_factory.mktemp("three"))


def _play_scenario(scenario: Path, folder: Path) -> Iterator[Sandbox]:
    with sandbox(read_scenario(scenario), folder) as box:
        box.play()
        yield box


@pytest.fixture(autouse=True)
def logging_stays_unconfigured():
    """``capture_logs`` leaves structlog marked as configured, and a later test's output would then have event lines."""
    was_configured = structlog.is_configured()
    yield
    if not was_configured and structlog.is_configured():
        structlog.reset_defaults()


@pytest.fixture(autouse=True)
def refusals_read_in_vietnamese(monkeypatch: pytest.MonkeyPatch) -> None:
    """Check that every refusal in a ``Story`` test can be fully translated, because its facts come from the phrase table."""
    judged = Story.when

    def when(self: Story[Any], *args: Any, **kwargs: Any) -> Judgement:
        judgement = judged(self, *args, **kwargs)
        if isinstance(judgement, Refused):
            assert untold(judgement.code, judgement.facts) == []
        return judgement

    monkeypatch.setattr(Story, "when", when)


def untold(code: Code, facts: RefusalFacts) -> list[str]:
    """Return the phrases in a refusal's displayed facts that the phrase table cannot translate."""
    detail = CATALOGUE[code].detail_vi
    return [
        text
        for name, fact in facts.items()
        if f"{{{name}}}" in detail and f"“{{{name}}}”" not in detail
        for text in (fact if isinstance(fact, (list, tuple)) else [fact])
        if isinstance(text, str) and PHRASE.search(text) and translate_fact(name, text) is None
    ]


@pytest.fixture
def install_version(tmp_path_factory, monkeypatch):
    """Return a function that puts package metadata with another version before the library's own."""

    def install(version):
        folder = tmp_path_factory.mktemp("packages") / f"thidua-{version}.dist-info"
        folder.mkdir()
        (folder / "METADATA").write_text(f"Name: thidua\nVersion: {version}\n")
        monkeypatch.syspath_prepend(folder.parent)

    return install
