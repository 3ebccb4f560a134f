"""What the page on publishing tells a province to do, done line by line against a running log."""

import asyncio
import os
import re
import shlex
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Final

import pytest

from services.tools.demo.format import read_scenario
from services.tools.demo.log_reading import read_entries
from tests.docs.markdown_pages import section
from tests.publishers.running import running_log
from tests.support.paths import ROOT, SEED
from thidua.client.door_client import DoorClient, Publisher
from thidua.deciding.log_index import recorded_event
from thidua_server.service.embedded_redis import free_port
lazy from services.tools.installation.runtime.processes import System

ORIGIN: Final = "so.example.vn/p0"
AUTHORITY: Final = "BVHTTDL"
CYCLE: Final = f"{AUTHORITY}/BGPB/2021"
FOUNDING: Final = ("cluster-formed", "unit-registered", "membership-started", "regulation-issued")
STEPS: Final = (
    ("keys.md", "Without an invitation"),
    ("first-event.md", "Write the event"),
    ("first-event.md", "Try it, then send it"),
    ("outbox.md", "If the server is unreachable"),
    ("outbox.md", "If the server stays unreachable"),
    ("keys.md", "Rotating the key"),
    ("python.md", "A complete program"),
)
"""The sections of the integrator's pages, in the order in which a province follows them."""


class Province:
    """A folder at a province, the log it publishes to, and the authority that registers its key."""

    def __init__(self, folder: Path, system: System, authority: Publisher) -> None:
        self.folder = folder
        self.system = system
        self.door = DoorClient(system.url("door"))
        self.authority = authority
        self.authority.heads["units"] = self.door.head(authority.kid, "units")
        self.line_is_down = False

    def authority_says(self, wire_type: str, subject: str, data: dict[str, Any]) -> None:
        jws = self.authority.sign(wire_type, subject, data)
        reply = self.door.send(jws)
        assert reply.outcome == "recorded", reply.document
        self.authority.entered(wire_type, jws)

    def authority_registers(self, command: str) -> None:
        """Let the authority run what the page tells it to, once it has compared the check code."""
        root = self.authority
        who = ("--source", root.source, "--kid", root.kid, "--origin", ORIGIN)
        key, outbox = self.system.folder / "keys" / "root.pem", self.folder / "authority"
        files = ("--key-file", str(key), "--outbox", str(outbox))
        self.run([*shlex.split(command), "--compared", *who, *files], 0)

    def run(self, words: list[str], code: int) -> str:
        if words[0] in ("thidua", "python"):
            words[0] = str(Path(sys.executable).with_name(words[0]))
        url = f"http://127.0.0.1:{free_port()}" if self.line_is_down else self.door.url
        settings = self.folder / "thidua.toml"
        if settings.exists():
            text = re.sub(r"(?m)^url = .*$", f'url = "{url}"', settings.read_text(encoding="utf-8"))
            settings.write_text(text, encoding="utf-8")
        places = {"HOME": str(self.folder), "XDG_STATE_HOME": str(self.folder / "state")}
        done = subprocess.run(
            words,
            cwd=self.folder,
            env={**os.environ, **places, "THIDUA_URL": url},
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == code, f"{words}\n{done.stdout}\n{done.stderr}"
        assert "Traceback" not in done.stderr
        return done.stdout


@pytest.fixture
def province(tmp_path: Path) -> Iterator[Province]:
    home, folder = tmp_path / "log", tmp_path / "lca"
    home.mkdir()
    folder.mkdir()
    with running_log(home, origin=ORIGIN, authority=AUTHORITY) as (system, founding):
        speaker = Publisher(ORIGIN, f"/authorities/{AUTHORITY}", founding.root_kid, founding.root)
        province = Province(folder, system, speaker)
        yield province
        province.door.close()


def blocks() -> Iterator[tuple[str, str, str]]:
    """The steps' blocks: the words before each, with the heading for a section's first, its language, its text."""
    for page, heading in STEPS:
        text = heading + "\n" + section(ROOT / "docs/integrate" / page, heading)
        yield from re.findall(r"(.*?)^```(\w+)\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)


def commands(body: str) -> Iterator[tuple[list[str], str | None, int]]:
    """Each line as words, the file its output goes to, and its exit code."""
    for line in body.strip().splitlines():
        command, _, code = line.partition("  # exit code ")
        command, _, target = command.partition(" > ")
        yield shlex.split(command), target or None, int(code or 0)


@pytest.mark.long
@pytest.mark.timeout(900)
def test_what_the_page_tells_a_province_to_do_works_as_it_stands(province: Province) -> None:
    for line in read_scenario(SEED).lines:
        name = line.type.split(".")[2]
        if name in FOUNDING or (name, line.subject) == ("cycle-opened", CYCLE):
            province.authority_says(line.type, line.subject, line.data)
    (province.folder / "examples").symlink_to(ROOT / "examples")
    for before, language, body in blocks():
        province.line_is_down = "is unreachable" in before or "stays unreachable" in before
        settings = province.folder / "thidua.toml"
        if language == "toml" and settings.exists():
            settings.write_text(settings.read_text(encoding="utf-8") + body, encoding="utf-8")
        elif language == "toml":
            settings.write_text(body, encoding="utf-8")
            [command] = re.findall("`(thidua key register [^`]+)`", before)
            province.authority_registers(command)
        if language == "json":
            (province.folder / "report.json").write_text(body, encoding="utf-8")
        if language == "sh":
            for words, target, code in commands(body):
                out = province.run(words, code)
                if target is not None:
                    (province.folder / target).write_text(out, encoding="utf-8")
    events = [recorded_event(one) for one in asyncio.run(read_entries(province.system.redis_url))]
    said = [(event.id, event.kid) for event in events if event.source == "/units/LCA"]
    assert said == [
        ("report-1", "LCA/2026-1"),
        ("report-2", "LCA/2026-1"),
        ("rotate:LCA/2026-2", "LCA/2026-1"),
        (f"half-year-report:{CYCLE}", "LCA/2026-2"),
    ]
