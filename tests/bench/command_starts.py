"""What a publisher and an auditor wait for when they run one short command, beside release 0.14.0."""

import json
import os
import sys
import threading
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Final

import httpx

from services.archive.store import SealedLog
from services.tools.testing.local_sandbox import ORIGIN, LocalSandbox
from tests.bench import long_history
from tests.bench.auditing import timed
from tests.bench.baseline import Baseline
from tests.bench.figures import Report
from tests.bench.starting import THIDUA
from tests.reporting.entries import CYCLE
from tests.support.paths import ROOT

RELEASE: Final = "0.14.0"
PROGRAM: Final = """
import sys, thidua
with thidua.connect() as client:
    report = thidua.events.ReportSubmitted(unit="AA", kind="yearly", summary=sys.argv[2])
    result = client.publish(report, sys.argv[1], event_id=sys.argv[2])
assert isinstance(result, thidua.Recorded), result
"""
_SEAL_EXAMPLE: Final = """
import runpy, sys
from pathlib import Path
from services.tools.demo.format import read_scenario
from tests.bench.province import play_province
from tests.support.paths import SEED

folder, seal = Path(sys.argv[1]), runpy.run_path(sys.argv[2])["seal"]
folder.mkdir(parents=True)
seal(folder / "sealed", play_province(read_scenario(SEED), folder)[1])
"""
"""A script for the older release, whose log both releases can read."""
# Without -P, the current folder's services would come before the release's.
PYTHON: Final = (sys.executable, "-P")


def release_variables(folder: Path) -> dict[str, dict[str, str]]:
    """Return the environment that selects each release's code: first that of 0.14.0, which is put in *folder*."""
    sources = {RELEASE: Baseline(folder, RELEASE).folder, "now": ROOT}
    return {
        name: {"PYTHONPATH": os.pathsep.join(map(str, (source, source / "shared")))}
        for name, source in sources.items()
    }


@contextmanager
def publisher_settings(folder: Path) -> Iterator[dict[str, str]]:
    """Serve a sandbox on loopback, and provide the environment in which its unit AA publishes."""
    with closing(LocalSandbox(folder)) as sandbox:
        sandbox.client("AA")

        class Door(BaseHTTPRequestHandler):
            def answer(self) -> None:
                body = self.rfile.read(int(self.headers.get("content-length", 0)))
                url, headers = f"http://site{self.path}", dict(self.headers)
                request = httpx.Request(self.command, url, headers=headers, content=body)
                response = sandbox._site.handle_request(request)
                content = response.read()
                self.send_response_only(response.status_code)
                for name, value in response.headers.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(content)

            do_GET = do_POST = answer  # noqa: N815 - the names that the server calls

        with HTTPServer(("127.0.0.1", 0), Door) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            try:
                yield {
                    "THIDUA_URL": f"http://127.0.0.1:{server.server_port}",
                    "THIDUA_ORIGIN": ORIGIN,
                    "THIDUA_SOURCE": "/units/AA",
                    "THIDUA_KID": "AA/test",
                    "THIDUA_KEY_FILE": str(folder / "clients/AA/key.pem"),
                }
            finally:
                server.shutdown()


def _time_publishers(
    folder: Path, variables: dict[str, str], turn: int
) -> Iterator[tuple[str, float]]:
    variables = variables | {"THIDUA_OUTBOX": str(folder / "outbox")}
    program = [*PYTHON, "-c", PROGRAM, LocalSandbox.year, f"program-{turn}"]
    yield "a three-line program", timed(program, 0, **variables).cpu
    data = {"unit": "AA", "kind": "yearly", "summary": f"file-{turn}"}
    event = {"id": f"file-{turn}", "type": "report-submitted", "subject": LocalSandbox.year}
    (folder / "event.json").write_text(json.dumps({**event, "data": data}))
    send = [*PYTHON, *THIDUA[1:], "event", "send", str(folder / "event.json")]
    yield "thidua event send", timed(send, 0, **variables).cpu


def _time_auditors(
    example: Path, output: Path, variables: dict[str, str]
) -> Iterator[tuple[str, float]]:
    archive, fingerprint = str(example / "archive"), SealedLog(example).key_fingerprint()
    commands = {
        "explain": [archive, "ranking", CYCLE, "LCA"],
        "export": [archive, "--to", str(output)],
    }
    for name, arguments in commands.items():
        command = [*PYTHON, *THIDUA[1:], name, *arguments, "--fingerprint", str(fingerprint)]
        yield f"thidua {name}", timed(command, 0, **variables).cpu


def measure_command_starts(report: Report, folder: Path, turns: int) -> None:
    """Add the CPU time of each command to *report*. The releases take turns, and the first turn compiles their modules."""
    releases = release_variables(folder / "baseline")
    example = folder / "example"
    command = [*PYTHON, "-c", _SEAL_EXAMPLE, str(example), long_history.__file__]
    timed(command, 0, **releases[RELEASE])
    samples: dict[str, dict[str, list[float]]] = {}
    with ExitStack() as stack:
        settings = {}
        for release in releases:
            (folder / release).mkdir()
            settings[release] = stack.enter_context(publisher_settings(folder / release))
        for turn in range(turns + 1):
            for release, variables in releases.items():
                home = folder / release
                for name, seconds in (
                    *_time_publishers(home, variables | settings[release], turn),
                    *_time_auditors(example / "sealed", home / f"export-{turn}", variables),
                ):
                    samples.setdefault(name, {}).setdefault(release, []).append(seconds)
    for name, costs in samples.items():
        then, now = (one[1:] for one in costs.values())
        limit = 0.75 if name in {"thidua explain", "thidua export"} else 0.5
        report.add(name, "s CPU", now)
        # Other work on the machine only ever adds time.
        report.add(f"… to {RELEASE}", "×", [min(now) / min(then)], at_most=limit)
