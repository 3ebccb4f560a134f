"""Every output that the manual shows is what its example prints, on a fresh demo or a new installation."""

import json
import re
import shlex
import subprocess
from contextlib import contextmanager
from pathlib import Path

import httpx
import pytest

from tests.docs.markdown_pages import ROOT, blocks, text
from tests.docs.transcripts import examples, is_shown
from tests.support.waiting import PATIENCE, wait_until
from tests.system.running_demo import ENVIRONMENT, running_demo
from tests.tools.running.running import AUTHORITY, IDENTITY, ORIGIN, Served, succeeded, thidua

SITE = "http://127.0.0.1:8080"
"""The address in the manual, which stands for that of the test's own site."""
README = "README.md"
FOUR_EVENTS = "docs/start/four-events.md"
FIRST_CHANGE = "docs/develop/first-change.md"
AUTHORITYS_PROGRAM = "docs/integrate/authority.md"
ATTACHING = "docs/integrate/files.md"
FIRST_EVENTS = ("docs/integrate/first-event.md", "docs/vi/ket-noi/gui-su-kien.md")
ONE_MACHINE = ("docs/operate/one-machine.md", "docs/vi/van-hanh/mot-may.md")
ONLY_READING = (
    "docs/audit/first-audit.md",
    "docs/vi/kiem-tra/kiem-tra-so.md",
    "docs/integrate/http.md",
    "docs/integrate/receive.md",
    "docs/rules/overview.md",
)


def language_of(page):
    return "vi" if "/vi/" in page else "en"


def printed_by(command, folder, exit_code=0, **variables):
    """Return both outputs of a shell command, in the order in which a terminal shows them."""
    done = subprocess.run(
        command,
        shell=True,
        cwd=folder,
        env=ENVIRONMENT | {"PYTHONUNBUFFERED": "1"} | variables,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
        timeout=PATIENCE,
    )
    assert done.returncode == exit_code, (command, done.stdout)
    return done.stdout


def assert_shown(example, printed):
    assert is_shown(example.output, printed), f"{example.code}\nprinted:\n{printed}"


def check_programs(programs, folder, **variables):
    """Run Python examples in one session, and compare what each prints."""
    session = "\nprint(end='\\f')\n".join(one.code for one in programs)
    printed = printed_by(shlex.join(["python", "-c", session]), folder, **variables)
    for program, output in zip(programs, printed.split("\f"), strict=True):
        assert_shown(program, output)


def check_example(example, demo, folder, language="en"):
    if example.language == "python":
        check_programs([example], folder)
        return
    script = example.code.replace(SITE, demo.after("for programs"))
    script = script.replace("FINGERPRINT", demo.after("key fingerprint"))
    lines = (line.partition("  # exit code ") for line in script.splitlines())
    variables = {"THIDUA_LANGUAGE": language, "NO_PROXY": "127.0.0.1"}
    printed = (
        printed_by(command, folder, int(code or 0), **variables) for command, _, code in lines
    )
    assert_shown(example, "".join(printed))


def units_folder(demo):
    return Path(shlex.split(demo.after("try one event"))[1])


def wait_until_sealed(demo, position):
    checkpoint = f"{demo.after('for programs')}/archive/checkpoint"
    wait_until(
        lambda: httpx.get(checkpoint, trust_env=False).text.splitlines()[1] == str(position),
        "the checkpoint",
    )


@contextmanager
def following(command, output):
    """Run a command that does not end by itself, with its output in a file."""
    with (
        output.open("w") as file,
        subprocess.Popen(["env", *shlex.split(command)], env=ENVIRONMENT, stdout=file) as process,
    ):
        try:
            yield
        finally:
            process.terminate()


@pytest.fixture(scope="module")
def unchanged_demo(tmp_path_factory):
    with running_demo(tmp_path_factory.mktemp("demo")) as demo:
        wait_until_sealed(demo, demo.feed("access-granted")[0]["position"])
        yield demo


def test_every_page_that_shows_an_output_is_checked_here():
    pages = [*ROOT.glob("*.md"), *(ROOT / "docs").rglob("*.md")]
    showing = {page.relative_to(ROOT).as_posix() for page in pages if "```output" in text(page)}
    single = (README, FOUR_EVENTS, FIRST_CHANGE, AUTHORITYS_PROGRAM, ATTACHING)
    assert showing == {*single, *FIRST_EVENTS, *ONE_MACHINE, *ONLY_READING}


def test_a_rule_is_tried_without_a_server():
    check_programs(examples(ROOT / FIRST_CHANGE), ROOT)


@pytest.mark.system
@pytest.mark.parametrize("page", ONLY_READING)
def test_a_page_that_only_reads_the_demo(page, unchanged_demo, tmp_path):
    folder = units_folder(unchanged_demo) if "/rules/" in page else tmp_path
    for example in examples(ROOT / page):
        check_example(example, unchanged_demo, folder, language_of(page))


@pytest.mark.system
@pytest.mark.parametrize("page", FIRST_EVENTS)
def test_a_first_event_is_recorded_and_a_file_is_attached(page, tmp_path):
    [event] = [block.text for block in blocks(ROOT / page) if block.language == "json"]
    with running_demo(tmp_path) as demo:
        folder = units_folder(demo)
        assert json.loads(text(folder / "report.json")) == json.loads(event)
        (folder / "bao-cao.pdf").write_bytes(b"%PDF-1.7\nbao cao")
        for example in (*examples(ROOT / page), *examples(ROOT / ATTACHING)):
            check_example(example, demo, folder, language_of(page))


@pytest.mark.system
def test_the_four_events_reach_their_read_models(tmp_path):
    options = re.search(r'make demo ARGS="(.+)"', text(ROOT / FOUR_EVENTS))[1].split()
    with running_demo(tmp_path, *options) as demo:
        check_programs(examples(ROOT / FOUR_EVENTS), units_folder(demo))


@pytest.mark.system
def test_the_readme_plays_publishes_subscribes_and_audits(tmp_path):
    playing, publishing, subscribing, *auditing = examples(ROOT / README)
    received = tmp_path / "received"
    with running_demo(tmp_path) as demo:
        assert_shown(playing, demo.printed.replace(demo.after("for programs"), SITE))
        check_example(publishing, demo, units_folder(demo))
        with following(demo.after("subscribe to events"), received):
            wait_until(
                lambda: is_shown(subscribing.output, received.read_text()), received.read_text
            )
        wait_until_sealed(demo, demo.feed("report-submitted")[-1]["position"])
        for example in auditing:
            check_example(example, demo, tmp_path)


@pytest.mark.system
@pytest.mark.parametrize("page", ONE_MACHINE)
def test_a_new_installation_prints_its_link(page, tmp_path):
    serving, _ = examples(ROOT / page)
    with Served(tmp_path) as served:
        printed = served.start(THIDUA_LANGUAGE=language_of(page))
        assert_shown(serving, printed.replace(served.url, SITE))


@pytest.mark.system
def test_a_new_log_reports_its_status_and_accepts_the_programs_read_token(tmp_path):
    with Served(tmp_path) as served:
        served.start(*IDENTITY)
        for page in ONE_MACHINE:
            _, status = examples(ROOT / page)
            arguments = ("admin", "--data", served.data, *status.code.split()[2:])
            assert_shown(status, succeeded(thidua(*arguments, THIDUA_LANGUAGE=language_of(page))))

        check_programs(
            examples(ROOT / AUTHORITYS_PROGRAM),
            tmp_path,
            THIDUA_URL=served.url,
            THIDUA_ORIGIN=ORIGIN,
            THIDUA_SOURCE=f"/authorities/{AUTHORITY}",
            THIDUA_KID=f"{AUTHORITY}/root",
            THIDUA_KEY_FILE=str(served.data / "secrets/founding/keys/root.pem"),
            THIDUA_OUTBOX=str(tmp_path / "outbox"),
        )
        with httpx.Client(base_url=served.url, trust_env=False) as site:
            token = {"Thidua-Access": text(tmp_path / "ma-xem.txt")}
            wait_until(lambda: site.get("/v1/units", headers=token).is_success, "the token")
            assert site.get("/v1/units").status_code == httpx.codes.UNAUTHORIZED
