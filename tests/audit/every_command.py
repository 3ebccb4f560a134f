"""An audit of an honest log with every command that reads one, at its end and at an earlier position."""

import asyncio
from contextlib import contextmanager
from functools import partial
from itertools import count

import httpx
from fastapi import FastAPI
from typer.testing import CliRunner

import thidua
from services.archive.store import SealedLog
from services.portal.site import add_site
from services.reporting.engine.database import open_engine
from tests.audit.commands import APP
from tests.audit.exported import compare_sums
from tests.support.command_tree import commands, options
from tests.support.empty_read_models import start_projector
from thidua.audit.verified_archive import hold
from thidua.audit.verifying import policy_in
from thidua.cli.app import OWN, app
from thidua.tlog.key_fingerprint import key_fingerprint


def reading_commands():
    """Return the names of the commands that take a site's log and the keys to trust."""
    return {
        name.removeprefix("thidua ")
        for name, command in commands().items()
        if {"--fingerprint", "--read-token-file"} <= options(command)
    }


def audit_with_every_command(url, policy_file, folder, read_token_file=None):
    """Return what went wrong. The commands read the copy that ``audit_log`` makes, which has only the newest partial tiles."""
    fingerprint = key_fingerprint(policy_in(policy_file, folder / "archive"))
    report = thidua.audit_log(
        url, fingerprint, folder, policy=policy_file, read_token_file=read_token_file
    )
    assert report, report.conclusion
    audit = _Audit(folder, policy_file, fingerprint)
    token = ["--read-token-file", read_token_file] if read_token_file else []
    audit.run("archive copy", url, audit.copy, *token)
    with _site_on(folder, policy_file) as get:
        papers = audit.read_at(get, report.verified.size)
        earlier_papers = audit.read_at(get, _earlier_position(get, report.verified.size))
    audit.run("verify", audit.copy, *(f"--paper={paper}" for paper in papers))
    evidence = (f"--evidence={paper}" for paper in earlier_papers)
    # A later ranking, class, name or typing error outdates the first ranking's papers.
    audit.run("report", audit.copy, "--into", audit.new_folder(), *evidence, may_be_old=True)
    if (audit.copy / "log-key").exists():
        audit.run("archive policy", audit.copy)
    untried = reading_commands() - audit.tried
    return [*audit.faults, *(f"{name} was not tried" for name in untried)]


class _Audit:
    def __init__(self, folder, policy_file, fingerprint):
        self.copy = folder / "archive"
        self.faults = []
        self.tried = set()
        self._policy_file = policy_file
        self._fingerprint = fingerprint
        self._folders = (folder / f"out-{number}" for number in count())

    def new_folder(self):
        return next(self._folders)

    def run(self, name, *arguments, expected=0, may_be_old=False):
        self.tried.add(name)
        words = [*name.split(), *map(str, arguments), "--fingerprint", self._fingerprint]
        if name != "archive policy":
            words += ["--policy", str(self._policy_file)]
        result = CliRunner().invoke(app if words[0] in OWN else APP, words, catch_exceptions=False)
        if may_be_old and result.output.startswith("CÓ VĂN BẢN KHÔNG CÒN ĐÚNG VỚI SỔ"):
            expected = 9
        if result.exit_code != expected:
            self.faults.append(f"{words[:-4]} exits with {result.exit_code}: {result.output[:900]}")

    def read_at(self, get, position):
        """Ask for one result of each kind that the site has at *position*, and return the ranking's papers."""
        api, at = partial(get, as_of=position), ("--at", position)
        self.run("replay", self.copy, *at)
        self.run("diff", self.copy, "--between", position - 1, position)
        out = self.new_folder()
        self.run("export", self.copy, "--to", out, "--format", "csv,jsonl", *at)
        self.faults += [
            f"at {position}, {what} is {exported}, but the site has {shown}"
            for what, exported, shown in compare_sums(out, api)
            if exported != shown
        ]
        cycle = _fullest_cycle(api)
        year = f"/v1/cycles/{cycle}"
        unit = api(f"{year}/board")["rows"][0]["unit"]
        self.run("duties", unit, self.copy, *at)
        for result in _results(api, cycle, unit):
            self.run("explain", self.copy, *result, *at)
        if ballots := _decided_ballots(api, cycle):
            self.run("minutes", self.copy, cycle, ballots[-1], *at)
        else:
            self.run("minutes", self.copy, cycle, "none", *at, expected=2)
        papers = self.new_folder()
        self.run("paper", self.copy, cycle, "--into", papers, *at)
        return sorted(papers.glob("*xep-hang*"))


def _results(api, cycle, unit):
    year = f"/v1/cycles/{cycle}"
    yield "unit", cycle.partition("/")[0], unit
    if api(f"{year}/ranking"):
        yield "ranking", cycle
    if (api(f"{year}/pledge") or {}).get("concluded"):
        yield "pledge", cycle
    for ballot in _decided_ballots(api, cycle)[-1:]:
        yield "ballot", cycle, ballot
    for row in [row for row in api(f"{year}/awards")["rows"] if row["paid"]][:1]:
        yield "award", cycle, row["unit"], row["award"]


def _decided_ballots(api, cycle):
    ballots = api(f"/v1/cycles/{cycle}/ballots")
    return [one["ballot"] for one in ballots if one["state"] == "decided"]


def _fullest_cycle(api):
    cycles = [one["cycle"] for one in api("/v1/cycles") if one["opened"]]
    return max(cycles, key=lambda cycle: len(api(f"/v1/cycles/{cycle}/milestones")))


def _earlier_position(get, size):
    """Return the position of the first ranking, which a troubled year later replaces."""
    year = f"/v1/cycles/{_fullest_cycle(get)}"
    if get(f"{year}/ranking") is None:
        return size - 1
    return get(f"{year}/ranking", version=1)["position"]


@contextmanager
def _site_on(folder, policy_file):
    """Yield a function that returns the data of an API address, from a site on the archive in *folder*."""
    archive = hold(folder / "archive", policy_in(policy_file, folder / "archive"))
    engine = open_engine(f"sqlite:///{folder}/read.sqlite3")
    start_projector(engine).apply(list(archive.entries()))
    site = FastAPI(docs_url=None, redoc_url=None)
    add_site(site, engine, SealedLog(folder), sandbox=True)

    client = httpx.AsyncClient(transport=httpx.ASGITransport(site), base_url="http://site")

    def get(address, **parameters):
        if parameters.get("as_of") == archive.size:
            del parameters["as_of"]
        return runner.run(client.get(address, params=parameters)).raise_for_status().json()["data"]

    try:
        with asyncio.Runner(loop_factory=asyncio.new_event_loop) as runner:
            yield get
    finally:
        site.state.read_models.dispose()
        engine.dispose()
