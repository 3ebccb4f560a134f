"""The commands that the demo prints, and those of the manual, run against the demo itself."""

import json
import re
import shlex
import socket
import subprocess
import textwrap
from pathlib import Path
from urllib.parse import urlsplit

import httpx
import pytest
import redis

from tests.docs.markdown_pages import ROOT, section, text
from tests.support.waiting import wait_until
from tests.system.running_demo import ENVIRONMENT, run, running_demo
from thidua.client.feed import Feed
from thidua.log import Names

pytestmark = pytest.mark.system

PYTHON_PAGE = ROOT / "docs/integrate/python.md"
LIBRARY = text(ROOT / "docs/reference/library.md")
STEPS = ("thidua event ", "sed ", "thidua key rotate ")
"""The beginnings of the manual's commands that need nothing but a key and a running site."""


@pytest.fixture(scope="module")
def demo(tmp_path_factory):
    with running_demo(tmp_path_factory.mktemp("demo")) as running:
        yield running


def test_the_demos_grant_does_not_move_the_clock(demo):
    [grant] = demo.feed("access-granted")
    assert grant["data"]["unit"] == "LCA"
    assert grant["position"] == int(re.search(r"replay of all (\d+) entries", demo.printed)[1]) + 1
    with Feed(demo.after("for programs")) as feed:
        times = {event.position: event.recordedtime for event in feed.follow("0", wait=False)}
    earlier = [time for position, time in times.items() if position < grant["position"]]
    assert times[grant["position"]] == max(earlier)


def test_the_demo_gives_the_events_page_before_it_tells_the_year_in_a_few_lines(demo):
    progress = re.findall(r"^\[ *\d+ s\] (.+)", demo.printed.partition("Ranking:")[0], re.MULTILINE)
    year = [line for line in progress if re.match(r"\d{4}-", line)]
    address = f"watch the year's events at {demo.after('for programs')}/en/su-kien"
    assert progress.index(address) < progress.index(year[0])
    assert "ballots derived 1 × chair elected" in "".join(year)
    assert len([line for line in progress if "machine is slow" not in line]) <= 25


def test_the_demo_prints_each_new_entry_as_it_arrives(tmp_path):
    with running_demo(tmp_path, "--until", "2020-03-10") as demo:
        command = demo.after("try one event")
        report = Path(shlex.split(command)[1], "report.json")
        event = json.loads(report.read_text(encoding="utf-8"))
        run(command)
        unopened = event | {"id": "report-2", "subject": "BVHTTDL/BGPB/2019"}
        report.write_text(json.dumps(unopened), encoding="utf-8")
        run(command, fails=True)
        wait_until(lambda: "/2019)" in demo.output.read_text(), demo.output.read_text)
        last = httpx.get(f"{demo.after('for programs')}/v1/status", trust_env=False).json()
    entries = re.findall(r"\] entry (\d+): (.+)", demo.output.read_text())
    assert [int(position) - last["position"] for position, _ in entries] == [-1, 0]
    assert entries[0][1] == "units recorded report submitted (/units/LCA, BVHTTDL/BGPB/2020)"
    assert entries[1][1].startswith(
        "units refused report submitted (/units/LCA, BVHTTDL/BGPB/2019): "
    )


def test_the_demo_offers_the_keys_of_its_offices_and_of_no_service(demo):
    script = httpx.get(f"{demo.after('for programs')}/ban-lam-viec/tep/demo_keys.js").text
    offices = re.findall(r'"office": "(\w+)", "pem": "-----BEGIN', script)
    assert sorted(offices) == ["BVHTTDL", "CBG", "DBN", "HGI", "LCA", "LCH", "LSN", "SLA"]


def test_the_subscriber_prints_the_year_and_then_a_report_that_is_recorded_once(demo, tmp_path):
    output = tmp_path / "output"
    kinds = ("report submitted", "vote cast", "chair elected", "pledge signed")
    year = sorted(
        (event["position"], kind) for kind in kinds for event in demo.feed(kind.replace(" ", "-"))
    )
    assert {kind for _, kind in year} == set(kinds)

    def received():
        lines = re.findall(r"^(\d+) ([a-z ]+):", output.read_text(), re.MULTILINE)
        return [(int(position), kind) for position, kind in lines]

    command = ["env", *shlex.split(demo.after("subscribe to events"))]
    with (
        output.open("w") as file,
        subprocess.Popen(command, env=ENVIRONMENT, stdout=file, stderr=file) as subscriber,
    ):
        try:
            wait_until(lambda: len(received()) >= len(year), output.read_text)
            printed = run(demo.after("submit a report"))
            wait_until(lambda: len(received()) > len(year), output.read_text)
            # Checked before it stops, because FastStream may log the read that its shutdown interrupts.
            assert "ERROR" not in output.read_text()
        finally:
            subscriber.terminate()
    state, _, receipt = printed.partition("\n")
    assert state == "recorded"
    assert received() == [*year, (json.loads(receipt)["position"], "report submitted")]
    assert "chair elected: LCA for 2021" in output.read_text()
    assert run(demo.after("submit a report")) == printed


def test_a_faststream_publisher_that_fails_says_why(demo):
    command = demo.after("publish with faststream")
    password = urlsplit(command.split()[0].removeprefix("REDIS_URL=")).password
    [line] = run(command.replace(password, "mistyped"), fails=True).splitlines()
    assert "check REDIS_URL" in line
    refused = run(f"{command.replace('/2021', '/2039')} >&2", fails=True)
    assert json.loads(refused)["outcome"] == "refused"


def test_redis_needs_a_password_and_the_subscriber_reads_only_its_own_stream(demo):
    url = demo.after("subscribe to events").split()[0].removeprefix("REDIS_URL=")
    address = urlsplit(url)
    with (
        redis.Redis.from_url(f"redis://{address.hostname}:{address.port}") as anonymous,
        pytest.raises(redis.AuthenticationError),
    ):
        anonymous.ping()
    with redis.Redis.from_url(url) as client:
        assert client.xrange(Names().events("demo"), count=1)
        for forbidden in (
            ("XRANGE", Names().log, "-", "+"),
            ("XADD", Names().events("demo"), "*", "__data__", "{}"),
        ):
            with pytest.raises(redis.exceptions.NoPermissionError):
                client.execute_command(*forbidden)


def test_a_subscriber_that_cannot_connect_says_so_in_one_line(demo):
    command = demo.after("subscribe to events")
    address = urlsplit(command.split()[0].removeprefix("REDIS_URL="))
    with socket.socket() as not_listening:
        not_listening.bind((address.hostname, 0))
        for right, wrong in (
            (address.password, "mistyped"),
            (f":{address.port}", f":{not_listening.getsockname()[1]}"),
        ):
            [line] = run(f"exec env {command.replace(right, wrong)}", fails=True).splitlines()
            assert "check REDIS_URL" in line


def test_the_demo_names_the_address_for_programs_and_the_folder_that_it_deletes(demo, tmp_path):
    python, script, folder, cycle = shlex.split(demo.after("submit a report"))
    assert f"url = '{demo.after('for programs')}'" in Path(folder, "thidua.toml").read_text()
    assert (
        Path(demo.after("stopping deletes this folder, with its log and keys"))
        == Path(folder).parent
    )
    told = run(
        shlex.join(
            ["env", f"XDG_CONFIG_HOME={tmp_path}", python, script, str(tmp_path / "gone"), cycle]
        ),
        fails=True,
    )
    assert f"{tmp_path / 'gone' / 'thidua.toml'} is missing." in told


def test_the_demo_leads_an_auditor_to_the_explanation_of_second_place(demo):
    audit = demo.after("copy, verify and replay the log")
    _, _, site, fingerprint, copy = shlex.split(audit)
    assert (site, fingerprint) == (demo.after("for programs"), demo.after("key fingerprint"))
    printed = run(audit)
    assert printed.startswith("Passed: all ")
    report = Path(printed.partition("The report to print: ")[2].strip())
    assert "2. LCH (Sở VHTTDL Lai Châu) 98.5" in report.read_text(encoding="utf-8")
    explain = demo.after("why second")
    assert "2. LCH (Sở VHTTDL Lai Châu) 98.5" in run(explain)
    _, _, archive, *_, policy = shlex.split(explain)
    assert (Path(archive) / "checkpoint").exists()
    assert Path(policy).read_text() == Path(copy, "policy.txt").read_text()


def test_the_program_of_the_library_page_verifies_a_copy_and_reads_its_events(demo):
    audit = demo.after("copy, verify and replay the log")
    copy = Path(shlex.split(audit)[-1])
    if not (copy / "policy.txt").exists():
        run(audit)
    [_, program] = re.findall(r"```python\n(.*?)```", LIBRARY, re.DOTALL)
    printed = run(shlex.join(["python", "-c", program]), copy)
    assert "V15 holds" in printed
    assert printed.endswith(f"{len(demo.feed('chair-elected'))} chairs were elected\n")


def test_the_publishing_steps_work_in_the_units_folder(demo):
    steps = "".join(
        section(ROOT / "docs/integrate" / page, heading)
        for page, heading in (
            ("first-event.md", "Write the event"),
            ("first-event.md", "Try it, then send it"),
            ("outbox.md", "If the server is unreachable"),
            ("keys.md", "Rotating the key"),
        )
    )
    commands = [line for line in steps.splitlines() if line.startswith(STEPS)]
    assert len(commands) == 6
    send = demo.after("try one event")
    _, folder, _, _, *arguments = shlex.split(send.strip("()"))
    assert shlex.join(["thidua", *arguments]) in commands
    for command in commands:
        run(command, folder)
    [shown] = re.findall(r"```json\n(.*?)```", steps, re.DOTALL)
    assert json.loads(Path(folder, "report.json").read_text(encoding="utf-8")) == json.loads(shown)


def test_the_demo_links_to_pages_in_its_language_and_says_why_it_refused(demo):
    for label in ("open in a browser", "the desk", "staff titles"):
        assert '<html lang="en"' in httpx.get(demo.after(label), follow_redirects=True).text
    assert demo.after("refused as the scenario intends").count(";") == 1


def test_the_faststream_publisher_and_the_outbox_take_turns_with_one_key(tmp_path):
    with running_demo(tmp_path) as demo:
        before = len(demo.feed("report-submitted"))
        publish = demo.after("publish with faststream")
        first = json.loads(run(publish))
        submitted = run(demo.after("submit a report"))
        second = json.loads(run(publish))
        assert run(demo.after("submit a report")) == submitted
        run(demo.after("try one event"))

        assert first["outcome"] == second["outcome"] == "recorded"
        wait_until(lambda: len(demo.feed("report-submitted")) == before + 4, "the four reports")
        positions = [event["position"] for event in demo.feed("report-submitted")[before:]]
        assert [int(first["position"]), int(second["position"])] == positions[::2]

        manual = section(PYTHON_PAGE, "With FastStream")
        url, _, _, folder, _ = shlex.split(publish)
        sample = re.search(r"```py\n(.*?)```", manual, re.DOTALL)[1]
        sample = re.sub(r'redis://[^"]+', url.removeprefix("REDIS_URL="), sample)
        program = (
            "import asyncio, os; from pathlib import Path; from faststream.redis import RedisBroker\n"
            "from thidua.client.identity import find_identity\n"
            f"async def main():\n{textwrap.indent(sample, '    ')}asyncio.run(main())"
        )
        run(shlex.join(["python", "-c", program]), folder)
        wait_until(lambda: len(demo.feed("report-submitted")) == before + 5, "the manual's report")


@pytest.mark.long
def test_the_manuals_program_publishes_and_reads_back(tmp_path):
    program = re.search(r"```python\n(.*?)```", text(PYTHON_PAGE), re.DOTALL)[1]
    as_son_la = "THIDUA_SOURCE=/units/SLA THIDUA_KID=SLA/1 THIDUA_KEY_FILE=../keys/SLA.pem THIDUA_OUTBOX=sla"
    command = shlex.join(["python", "-c", program.replace("2021", "2020")])
    with running_demo(tmp_path, "--until", "136") as demo:
        folder = shlex.split(demo.after("try one event"))[1]
        tried = run(f"{as_son_la} {command.replace('publish', 'dry_run')}", folder).splitlines()
        sent = run(f"{as_son_la} {command}", folder).splitlines()
    for trial, result in zip(tried[:3], sent[:3], strict=True):
        assert f"would-be-{result.partition('(')[0].lower()}" in trial
    assert sent[1].startswith("Recorded(")
    assert "SIGNED_ALREADY" in sent[2]
    for read in ("Report(unit='SLA'", "Ballot(ballot='phieu-3'", "Giao ước thi đua năm 2020"):
        assert read in sent[3]


def test_the_demos_output_ends_with_the_address_and_one_command(demo):
    address, command = demo.printed.splitlines()[-2:]
    assert address.endswith(f" {demo.after('for programs')}/en")
    assert command.endswith("event send report.json)")
