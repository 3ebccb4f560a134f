"""The manual's async program, against the demo."""

import asyncio
import hashlib
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

import thidua
from tests.docs.markdown_pages import ROOT, blocks
from tests.shared.publishing.either_client import KINDS
from tests.system.running_demo import running_demo
from thidua.client.feed import _WAIT_SECONDS

pytestmark = pytest.mark.system

[EXAMPLE] = [
    block.text
    for block in blocks(ROOT / "docs" / "integrate/python.md")
    if "AsyncClient" in block.text
]
YEAR = "BVHTTDL/BGPB/2021"
START = f"""
import signal

class Printed(dict):
    def __setitem__(self, position, unit):
        print("seen", position, unit)

collect = collect_reports
collect_reports = lambda client, _: collect(client, Printed())

async def run():
    stop = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)
    await main(stop, {YEAR!r})

asyncio.run(run())
"""
RECORDED_AND_SEEN = re.compile(
    r"\A(?=.*Recorded\(event_id='report-1'[^\n]*position=(\d+))(?=.*seen \1 LCA)", re.DOTALL
)
PDF = b"%PDF-1.7\nbao cao nam"


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    """Return Lào Cai's folder in the demo, before the year 2021 has any report."""
    with running_demo(tmp_path_factory.mktemp("demo"), "--until", "136") as demo:
        yield Path(shlex.split(demo.after("try one event"))[1])


@pytest.mark.timeout(300)
def test_the_program_cites_its_upload_sees_its_report_and_stops_during_a_long_poll(folder):
    (folder / "bao-cao.pdf").write_bytes(PDF)
    command = [sys.executable, "-u", "-c", f"import thidua\n{EXAMPLE}{START}"]
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, text=True) as program:
        try:
            output = ""
            # The receipt and the feed race each other.
            while not RECORDED_AND_SEEN.search(output):
                output += (line := program.stdout.readline())
                assert line, output
            program.terminate()
            # A program that waited for the feed's long poll would need all of that time.
            assert program.wait(_WAIT_SECONDS / 2) == 0
        finally:
            program.kill()
    reports = thidua.connect(folder).follow(thidua.events.ReportSubmitted, wait=False)
    [report] = (event for event in reports if event.id == "report-1")
    assert [cited.sha256 for cited in report.data.evidence] == [hashlib.sha256(PDF).hexdigest()]


@pytest.mark.parametrize("kind", KINDS)
def test_the_store_takes_bytes_of_several_parts_and_refuses_a_wrong_type(folder, kind):
    client = KINDS[kind](thidua.connect(folder, timeout=60))
    content = PDF + kind.encode() + bytes(9 << 20)
    cited = asyncio.run(client.upload(content, YEAR, name="phu-luc.pdf"))
    assert cited.bytes == len(content)
    assert asyncio.run(client.upload(content, YEAR, name="phu-luc.pdf")) == cited
    with pytest.raises(thidua.RejectError, match="EVIDENCE_TYPE"):
        asyncio.run(client.upload(b"MZ not a document", YEAR, name="phu-luc.pdf"))
