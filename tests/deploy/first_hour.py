"""The commands of ``docs/start/first-hour.md`` show what the page says, and leave a real installation unchanged."""

import json
import re
import sys
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final

lazy import httpx

from tests.deploy.checkout import FOLDER_SETTINGS, Checkout
from tests.deploy.manual import BLOCK, ROOT
from tests.deploy.proof import require
from tests.deploy.stack import Stack, containers_of, get, run
from tests.support.waiting import wait_until
from thidua_server.service.embedded_redis import LOOPBACK, free_port
lazy from tests.deploy.steps import Steps

PAGE: Final = ROOT / "docs" / "start/first-hour.md"
LINK: Final = re.compile(r"http://\S+/tham-gia#\S+")
EVENTS_PAGE: Final = "/en/su-kien"
CYCLE: Final = "BVHTTDL/BGPB/2020"


def page_sections() -> dict[str, str]:
    """Return the text of each of the page's sections, by title."""
    _, *sections = re.split(r"^## ", PAGE.read_text(encoding="utf-8"), flags=re.MULTILINE)
    return {section.partition("\n")[0]: section for section in sections}


def page_blocks() -> dict[str, list[str]]:
    """Return the blocks of commands of each section, by title."""
    return {
        title: [block["text"] for block in BLOCK.finditer(text)]
        for title, text in page_sections().items()
    }


@dataclass(slots=True)
class Reader:
    """Somebody who types the page's blocks in order, in a shell that has the real installation's settings."""

    checkout: Checkout
    port: int = field(default_factory=free_port)
    section: str = ""
    untyped: list[str] = field(default_factory=list)
    link: str = ""
    functions: str = ""
    printed: str = ""

    def turn_to(self, title: str) -> None:
        """Begin a section, after every block of the previous one has been typed."""
        require(not self.untyped, f"not typed: {self.untyped}")
        self.section = page_sections()[title]
        self.untyped = page_blocks()[title]

    def type_next(self, code: int = 0) -> str:
        """Run the section's next block, check its exit code, and return its output."""
        block = self.untyped.pop(0)
        self.printed = self.run(block.replace("LINK", self.link), code)
        if re.match(r"\w+\(\) \{", block):
            self.functions += block
        return self.printed

    def run(self, text: str, code: int = 0) -> str:
        """Run commands on the example's port, check their exit code, and return both of their outputs."""
        folders = " ".join(f"{name}=$PWD/deploy/secrets" for name in FOLDER_SETTINGS)
        exported = f"set -a; . deploy/.env; {folders} THIDUA_ENV_FILE=.env THIDUA_LANGUAGE=en"
        text = f"{self.functions}{text}".replace(
            "deploy/example", f"deploy/example --port {self.port}"
        )
        output = self.checkout.run(f'{exported}; set +ae\n(set -e\n{text}\n) 2>&1\necho "exit $?"')
        require(output.endswith(f"exit {code}\n"), output)
        return output.removesuffix(f"exit {code}\n")

    def sees(self, words: str, shown: str | None = None) -> None:
        """Check that the section quotes *words*, and that *shown*, or else the last block's output, has them."""
        if shown is None:
            shown = self.printed
        require(f"`{words}`" in self.section, f"the page does not quote {words}")
        require(words in shown, shown)

    def sees_recorded_at(self, position: int) -> None:
        """Check that the last block's report was recorded at *position*."""
        self.sees("recorded")
        require(f"recorded\tposition {position}\t" in self.printed, self.printed)

    def open(self, path: str) -> httpx.Response:
        """Request a path of the example's site."""
        return get(f"http://{LOOPBACK}:{self.port}{path}")

    def status(self) -> Any:
        """Return the figures from which the events page draws its diagram."""
        return self.open("/v1/status").raise_for_status().json()

    def wait_for_report_row(self, position: int) -> None:
        """Wait until the events page lists *position*, and check that it is a report that ``units`` decided."""
        pattern = re.compile(rf'<tr data-position="{position}".*?</tr>', re.DOTALL)
        [row] = wait_until(lambda: pattern.findall(self.open(EVENTS_PAGE).text), f"row {position}")
        require(">report-submitted<" in row and ">units<" in row, row)


def prove_first_hour(stack: Stack, steps: Steps) -> None:
    """Run the steps beside *stack*, which has no containers yet."""
    stack.setup = stack.setup.model_copy(update={"origin": "thidua.test/p0"})
    real = Checkout.clone(stack, "real")
    with steps.step("a real log"):
        real.run("make up")
        real.register_unit("DVA")
        # The example would publish a proxy if it took this setting.
        real.run("echo COMPOSE_PROFILES=tls >> deploy/.env")
    before = _describe_installation(real)
    reader = Reader(real)
    sections = {
        "Start the example": _start,
        "Get a key": _get_key,
        "Follow an event": _follow_event,
        "Stop a service": _stop_service,
        "Restart Redis": _restart_redis,
        "Add a replica": _add_replica,
        "Read an event in Redis": _read_in_redis,
        "Discard the read models": _discard_read_models,
        "Remove everything": _remove,
    }
    require(list(sections) == list(page_sections()), "the page has other sections")
    try:
        for title, follow in sections.items():
            with steps.step(title):
                reader.turn_to(title)
                follow(reader)
        require(not reader.untyped, reader.untyped)
    finally:
        if (real.folder / "deploy" / "example-data" / str(reader.port)).exists():
            reader.run("deploy/example --remove")
    with steps.step("the real installation is unchanged"):
        require(_describe_installation(real) == before, "the real installation has changed")
        real.register_unit("DVB")


def _start(reader: Reader) -> None:
    printed = reader.type_next()
    require("Next year's chair: Sở VHTTDL Lào Cai" in printed, printed)
    require("Lai Châu" in reader.open("/en/").text, "the first page lacks the year")
    keys = reader.open("/ban-lam-viec/tep/demo_keys.js").raise_for_status()
    require("PRIVATE KEY" not in keys.text, "a private key is served")
    require(f"{EVENTS_PAGE}`" in reader.section, "the page names another address")
    require('data-part="units"' in reader.open(EVENTS_PAGE).text, "there is no diagram")
    [reader.link] = re.findall(rf"Lào Cai +({LINK.pattern})", printed)

    # Repeating the command prints new links, which need no confirmation.
    links = LINK.findall(reader.run("deploy/example"))
    require(len(set(links) - set(LINK.findall(printed))) == 8, links)
    _join(reader.checkout.stack.folder / "ministry", links[0])
    _join(reader.checkout.stack.folder / "province", links[-1])


def _get_key(reader: Reader) -> None:
    reader.type_next()
    reader.sees("The key LCA/phan-mem is valid")


def _follow_event(reader: Reader) -> None:
    position = reader.status()["position"] + 1
    reader.type_next()
    reader.type_next()
    reader.sees_recorded_at(position)
    reader.sees("event_admitted", _log_lines(reader, "door"))
    reader.sees("event_recorded", _log_lines(reader, "units"))
    reader.wait_for_report_row(position)


def _stop_service(reader: Reader) -> None:
    position = reader.status()["position"]
    reader.type_next(code=7)
    reader.sees("signed, awaiting the result")
    status = reader.status()
    require(status["inboxes"]["units"] == 1 and status["position"] == position, status)
    reader.open(EVENTS_PAGE).raise_for_status()

    others = _containers_except(reader, "units")
    reader.type_next()
    reader.sees_recorded_at(position + 1)
    reader.wait_for_report_row(position + 1)
    status = reader.status()
    require(status["inboxes"]["units"] == 0 and status["position"] == position + 1, status)
    require(_containers_except(reader, "units") == others, "another container was started")


def _restart_redis(reader: Reader) -> None:
    position = reader.status()["position"]
    entries = reader.run(f"deploy/example redis-cli XRANGE '{{p0}}:log' 1 {position}")
    others = _containers_except(reader, "redis")
    reader.type_next()
    reader.sees_recorded_at(position + 1)
    kept = reader.run(f"deploy/example redis-cli XRANGE '{{p0}}:log' 1 {position}")
    require(kept == entries and kept.count('"jws"') == position, "entries were lost")
    require(_containers_except(reader, "redis") == others, "a service was restarted")


def _add_replica(reader: Reader) -> None:
    position = reader.status()["position"] + 1
    printed = reader.type_next()
    reader.sees_recorded_at(position)
    reader.sees("event_recorded")
    require(printed.count("event_recorded") == 1, printed)
    replicas = reader.run("deploy/example compose ps units")
    require(replicas.count("(healthy)") == 2, replicas)


def _read_in_redis(reader: Reader) -> None:
    name, _, text = reader.type_next().splitlines()
    require(name == f"{reader.status()['position']}-0", name)
    require(re.fullmatch(r"units/\d+", json.loads(text)["by"]) is not None, text)
    event = json.loads(reader.type_next())
    reader.sees('"id":"report-4"')
    require(event["source"] == "/units/LCA", event)


def _discard_read_models(reader: Reader) -> None:
    position = reader.status()["position"] + 1
    results = _fetch_results(reader)
    reader.type_next()
    reader.sees_recorded_at(position)
    reader.sees("The figures cannot be read just now", reader.open(EVENTS_PAGE).text)
    reader.type_next()
    for report in range(position - 4, position + 1):
        reader.wait_for_report_row(report)
    require(_fetch_results(reader) == results, "the results have changed")


def _remove(reader: Reader) -> None:
    reader.type_next()
    left = reader.checkout.run(
        "docker ps --all; docker volume ls; docker network ls; docker images"
    )
    require(f"thidua-example-{reader.port}" not in left, left)
    require(not reader.checkout.run("ls deploy/example-data"), "the example's files are left")


def _fetch_results(reader: Reader) -> Any:
    outcome = reader.open(f"/v1/outcome?cycle={CYCLE}").raise_for_status().json()
    return {name: outcome[name] for name in ("ranking", "ballots", "awards", "chair")}


def _log_lines(reader: Reader, service: str) -> str:
    return "\n".join(line for line in reader.printed.splitlines() if f"{service}-1 " in line)


def _containers_except(reader: Reader, service: str) -> set[str]:
    containers = containers_of(f"thidua-example-{reader.port}")
    return {container for container in containers if f"-{service}-" not in container}


def _join(folder: Path, link: str) -> None:
    folder.mkdir()
    program = str(Path(sys.executable).with_name("thidua"))
    run("env", f"--chdir={folder}", program, "key", "join", link, "--patience", "30")


def _describe_installation(checkout: Checkout) -> list[object]:
    stack = checkout.stack
    return [
        containers_of(stack.project),
        checkout.entries(),
        run("docker", "image", "inspect", "--format={{.Id}}", stack.image, f"{stack.image}-proxy"),
        checkout.run("sudo find deploy/.env deploy/secrets/ -type f -exec sha256sum {} + | sort"),
    ]
