"""The commands of publishers and auditors do on Windows what they do elsewhere; ``imitated.py`` says how Windows differs."""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

import pytest

from tests.released.opened import unpacked
from thidua.signing import parse_jws
from thidua.tlog.key_fingerprint import key_fingerprint
from thidua.tlog.policy import read_policy

pytestmark = pytest.mark.system

ROOT = Path(__file__).parents[3]
EVENT = {
    "id": "e-1",
    "type": "thidua.units.delegate-appointed.v1",
    "subject": "BVHTTDL",
    "data": {
        "unit": "LCA",
        "delegate": "van-phong",
        "role_vi": "Trưởng phòng Tổ chức cán bộ",
        "commitment": "5f2c9d0e7b1a4c3386e0a1d4f79b25c85f2c9d0e7b1a4c3386e0a1d4f79b25c8",
        "valid_from": "2026-01-05",
    },
}
SETTINGS = """
origin = "so.example.vn/p0"
source = "/units/LCA"
kid = "LCA/1"
key_file = "lca.pem"
outbox = "box"
url = "http://127.0.0.1:9"
"""


class Ended(NamedTuple):
    code: int
    out: str
    err: str


class Desk:
    """A folder in which somebody works on Windows; what is printed goes into a file, in the code page of the machine."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def run(self, *words: str | Path, given: bytes = b"") -> Ended:
        kept = {name: value for name, value in os.environ.items() if not name.startswith("THIDUA_")}
        settings = {"PYTHONPATH": f"{ROOT}{os.pathsep}{ROOT / 'shared'}", "PYTHONUTF8": "0"}
        done = subprocess.run(
            [sys.executable, "-m", "tests.shared.windows.imitated", *words],
            check=False,
            cwd=self.folder,
            env={**kept, **settings, "PYTHONIOENCODING": "cp1258", "COLUMNS": "200"},
            input=given,
            capture_output=True,
            timeout=120,
        )
        return Ended(done.returncode, done.stdout.decode(), done.stderr.decode())


@pytest.fixture
def desk(tmp_path: Path) -> Desk:
    desk = Desk(tmp_path)
    (tmp_path / "thidua.toml").write_text(SETTINGS, encoding="utf-8")
    assert desk.run("keygen", "lca.pem", "--kid", "LCA/1", "--origin", "so.example.vn/p0").code == 0
    return desk


def test_an_event_outlives_the_process_that_queued_it(desk: Desk) -> None:
    for event_id in ("e-1", "e-2"):
        event = json.dumps({**EVENT, "id": event_id}, ensure_ascii=False)
        # As PowerShell's Out-File and ">" write it.
        (desk.folder / "event.json").write_bytes(b"\xff\xfe" + event.encode("utf-16-le"))
        sent = desk.run("event", "send", "event.json")
        assert sent.code == 7, sent.err
        assert "chờ gửi / queued" in sent.out

    listed = desk.run("outbox", "list", "--json")

    assert [item["id"] for item in json.loads(listed.out)["events"]] == ["e-1", "e-2"]


def test_an_event_is_signed_as_it_was_written(desk: Desk) -> None:
    (desk.folder / "event.json").write_text(json.dumps(EVENT), encoding="utf-8-sig")
    signed = desk.run("event", "sign", "event.json")
    assert signed.code == 0, signed.err
    assert json.loads(parse_jws(signed.out.strip()).payload)["data"] == EVENT["data"]


def test_letters_lost_in_a_pipe_are_named_and_nothing_is_sent(desk: Desk) -> None:
    event = json.dumps(EVENT, ensure_ascii=False)
    for lost in (event.encode("ascii", "replace"), event.encode("cp1252", "replace")):
        told = desk.run("event", "send", "-", given=lost)
        assert told.code == 3
        assert "UTF-8" in told.err
    assert not (desk.folder / "box").exists()


@pytest.mark.parametrize("words", [["verify"], ["explain", "ranking", "BVHTTDL/BGPB/2020"]])
def test_an_archive_is_verified(desk: Desk, words) -> None:
    folder = unpacked("seed-year", desk.folder / "year")
    verified = desk.run(words[0], folder / "archive", *words[1:], "--policy", folder / "policy.txt")
    assert verified.code == 0, verified.err + verified.out


def test_a_report_is_written(desk: Desk) -> None:
    folder = unpacked("seed-year", desk.folder / "year")
    policy = folder / "policy.txt"
    trust = ["--policy", policy, "--fingerprint", key_fingerprint(read_policy(policy.read_text()))]
    done = desk.run("report", folder / "archive", *trust, "--into", folder / "out")
    assert done.code == 0, done.err + done.out
    assert "Xếp hạng" in next(folder.glob("out/*.html")).read_text(encoding="utf-8")
