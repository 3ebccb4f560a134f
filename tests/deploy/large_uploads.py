"""Large and excessive uploads to a members-only stack: each gets a result or a clear error, and nothing runs out of memory."""

import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import replace
from threading import Event
from typing import Final

import httpx

from services.common.parser_runner import MEBIBYTE
from services.tools.demo.format import read_scenario
from services.tools.demo.player import ScenarioPlayer
from tests.deploy.proof import require
from tests.deploy.stack import OURS, STORES, Stack
from tests.door.evidence.files import pdf
from tests.support.clock import unix_time
from tests.support.large_files import large_forms, large_pdfs, large_tables
from tests.support.paths import SEED
from thidua.client.client_proof import ClientProof
from thidua.client.door_client import DoorClient, Publisher
from thidua.client.evidence import DownloadStatement, say
from thidua.client.uploads import EvidenceClient, NotTakenError
from thidua.clock import format_instant
from thidua.excel.container import MAX_FILE
from thidua.signing import SigningKey
lazy from tests.deploy.steps import Steps

AUTHORITY: Final = "BVHTTDL"
CYCLE: Final = f"{AUTHORITY}/BGPB/2020"
FORM_PAGE: Final = "/en/nop-excel"
IMPORT_PAGE: Final = f"/en/ban-lam-viec/{AUTHORITY}/nhap/don-vi"
WRONG_SCORE: Final = "Điểm tự chấm"
PREVIEW: Final = 'id="tom-tat"'
TOO_LARGE: Final = "is too large"
TOO_COMPLEX: Final = "needs too much memory or time"
BUSY: Final = "busy reading other files"
SIMULTANEOUS_UPLOADS: Final = 6
ANSWER_SECONDS: Final = 300
# The first two files belong to cgroup version 2, the others to version 1.
READ_MEMORY: Final = (
    "cd /sys/fs/cgroup; grep -hs '' memory.peak memory.events "
    "memory/memory.max_usage_in_bytes memory/memory.oom_control; true"
)


def prove_large_uploads(stack: Stack, steps: Steps) -> None:
    """Run the steps on *stack*, which has no containers yet."""
    with steps.step("a members-only stack with an open year"):
        root = start_year(stack, access="members")
        status = httpx.get(stack.pages_url + FORM_PAGE).status_code
        require(status == 401, f"an anonymous visitor gets {status}")
    send_large_uploads(stack, steps, root)


def start_year(stack: Stack, *, access: str) -> Publisher:
    """Start the stack, play the seed year up to its first report, and return the authority as a publisher."""
    stack.access = access
    stack.founded_at = founding_time()
    stack.up()
    return play_until_first_report(stack, stack.root_key())


def founding_time() -> str:
    """Return the time at which a log for the seed year must be founded."""
    return format_instant(read_scenario(SEED).lines[0].arrival_time)


def play_until_first_report(stack: Stack, root_key: SigningKey) -> Publisher:
    """Play the start of the seed year on a running stack, and return the authority as a publisher."""
    year = read_scenario(SEED)
    end = next(at for at, line in enumerate(year.lines) if "report-submitted" in line.type)
    kid, source = f"{AUTHORITY}/root", f"/authorities/{AUTHORITY}"
    root = Publisher(year.setup.origin, source, kid, root_key)
    with closing(DoorClient(stack.door_url)) as door:
        door.sign_in(root)
        start = replace(year, lines=year.lines[:end], numbers=year.numbers[:end])
        ScenarioPlayer(start, door, root.key, kid).play()
    return root


def send_large_uploads(stack: Stack, steps: Steps, root: Publisher) -> None:
    """Send the files through the proxy while a member keeps reading, then check the containers."""
    auth = ClientProof(access=root.session).auth
    with (
        httpx.Client(base_url=stack.pages_url, auth=auth, timeout=ANSWER_SECONDS) as site,
        _reading(site, steps),
    ):
        _send_to_portal(site, steps)
        _send_to_door(site, stack, steps, root)
    with steps.step("no process was killed, and no container restarted") as notes:
        for service in (*OURS, *STORES, "site"):
            peak = _check_memory(stack, service)
            if service in ("web", "door"):
                notes.append(f"{service} peaked at {peak} MiB")


def _send_to_portal(site: httpx.Client, steps: Steps) -> None:
    forms = dict(large_forms())
    require(WRONG_SCORE not in site.get(FORM_PAGE).text, "the empty page looks like a result")
    for name, content in forms.items():
        # Only these two may reach the parser's limits, depending on the machine's speed.
        limit = (TOO_COMPLEX,) if "00,000" in name else ()
        with steps.step(name) as notes:
            notes.append(_upload(site, FORM_PAGE, content, WRONG_SCORE, *limit))
    for name, content in large_tables():
        expected = (TOO_LARGE, TOO_COMPLEX) if "50,000" in name else (PREVIEW,)
        with steps.step(name) as notes:
            notes.append(_upload(site, IMPORT_PAGE, content, *expected))
    with steps.step("a form of twice the largest size") as notes:
        notes.append(_upload(site, FORM_PAGE, bytes(2 * MAX_FILE), TOO_LARGE))
    *_, worst = forms.values()
    with (
        steps.step(f"the most expensive form, {SIMULTANEOUS_UPLOADS} times at once") as notes,
        ThreadPoolExecutor(SIMULTANEOUS_UPLOADS) as pool,
    ):
        expected = (WRONG_SCORE, TOO_COMPLEX, BUSY)
        uploads = [worst] * SIMULTANEOUS_UPLOADS
        notes.extend(pool.map(lambda file: _upload(site, FORM_PAGE, file, *expected), uploads))
    with steps.step("the ordinary form afterwards") as notes:
        notes.append(_upload(site, FORM_PAGE, forms["form"], WRONG_SCORE))


def _upload(site: httpx.Client, path: str, content: bytes, *expected: str) -> str:
    """Upload a file to a page and return the one of the *expected* texts that the response shows."""
    # The proxy may close the connection after a refused body, and httpx does not retry on a stale one.
    response = site.post(path, files={"tep": ("tep", content)}, headers={"connection": "close"})
    main = response.text.partition("<main")[2] or response.text
    shown = [text for text in expected if text in main]
    require(bool(shown), f"{response.status_code}: {' '.join(main.split())[:3000]}")
    return shown[0]


def _send_to_door(site: httpx.Client, stack: Stack, steps: Steps, root: Publisher) -> None:
    client = EvidenceClient(stack.pages_url, root.origin, root.kid, root.key)
    path = stack.folder / "upload.pdf"

    def store(content: bytes) -> str:
        path.write_bytes(content)
        status = client.put(path, unit=AUTHORITY, subject=CYCLE, wait=ANSWER_SECONDS)
        require(status["state"] == "recorded", status)
        return str(status["hash"])

    def signatures(sha256: str) -> list[dict[str, str]]:
        statement = DownloadStatement(aud=root.origin, hash=sha256, exp=unix_time(600))
        headers = {"authorization": say(statement, root.key, root.kid)}
        response = site.get(f"/v1/evidence/{sha256}/signatures", headers=headers)
        require(response.is_success, f"{response.status_code}: {response.text}")
        return list(response.json()["signatures"])

    for name, content in large_pdfs():
        with steps.step(name) as notes:
            results = signatures(store(content))
            require([result["validity"] for result in results] == ["valid"] * 6, results)
            notes.append(f"{sum(result['changes'] != 'unchecked' for result in results)} compared")
    most = site.get("/v1/evidence").json()["max_file"]
    with steps.step("a PDF of one byte over the limit") as notes:
        try:
            store(pdf(most + 1))
        except NotTakenError as error:
            notes.append(error.document["code"])
        require(notes == ["EVIDENCE_TOO_LARGE"], notes)


@contextmanager
def _reading(site: httpx.Client, steps: Steps) -> Iterator[None]:
    """Request a page and the door's status every second during the block, and require that each succeeds."""
    finished, durations = Event(), []

    def read() -> None:
        while not finished.wait(1):
            for path in (f"/nam/{CYCLE}", "/v1/status"):
                response = site.get(path)
                require(response.is_success, f"{path}: {response.status_code}")
                durations.append(response.elapsed.total_seconds())

    with ThreadPoolExecutor(1) as pool:
        reader = pool.submit(read)
        try:
            yield
        finally:
            finished.set()
        reader.result()
    steps.add("pages answered meanwhile", 0, f"{len(durations)}, slowest {max(durations):.1f} s")


def _check_memory(stack: Stack, service: str) -> int:
    """Check that the kernel killed nothing in a container, and return its peak in MiB, including cached files."""
    details = stack.inspected(service)
    require(details["RestartCount"] == 0, f"{service} was restarted")
    # Docker may miss the death of a subprocess, such as the parser; the kernel counts it.
    counters = stack.compose("exec", "--no-TTY", service, "sh", "-c", READ_MEMORY)
    require(
        re.search(r"^oom_kill 0$", counters, re.MULTILINE) is not None, f"{service}: {counters}"
    )
    return int(counters.split()[0]) // MEBIBYTE
