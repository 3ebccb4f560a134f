"""The manual's programs pass a type checker, and the usual mistakes in them do not."""

import ast
import asyncio
import re
import subprocess
import sys

import pytest

import thidua
from tests.docs.markdown_pages import ROOT, python_blocks

PAGES = (
    "docs/integrate/python.md",
    "docs/vi/ket-noi/lap-trinh.md",
    "README.md",
    "docs/integrate/first-event.md",
    "docs/integrate/files.md",
    "docs/integrate/authority.md",
)
MISTAKES = {
    "event_name": ("events.VoteCast", "events.VoteCasted"),
    "field": ("summary=", "sumary="),
    "vote": ('"yes"', '"agree"'),
    "argument": ("event_id=", "eventid="),
    "state": ("thidua.Recorded", "thidua.Accepted"),
    "state_text": ("isinstance(result, thidua.Recorded)", 'result.state == "accepted"'),
    "result_field": ("result.position", "result.place"),
    "followed_field": ("event.data.unit", "event.data.office"),
    "not_awaited": ("cited = await client", "cited = client"),
    "waiting_as_recorded": ("return result.reason", "return str(result.position)"),
}


def write_programs(folder):
    programs = {f"right_{n}": "\n".join(python_blocks(page)) for n, page in enumerate(PAGES)}
    for name, (right, wrong) in MISTAKES.items():
        programs[name] = programs["right_0"].replace(right, wrong, 1)
    for name, program in programs.items():
        (folder / f"{name}.py").write_text(program, encoding="utf-8")


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_mypy_accepts_the_manual_and_finds_each_mistake(tmp_path, monkeypatch):
    write_programs(tmp_path)
    monkeypatch.setenv("MYPYPATH", str(ROOT / "shared"))
    command = [sys.executable, "-m", "mypy", "--strict", "--follow-imports=silent", "."]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    faulty = set(re.findall(r"^(\w+)\.py:\d+: error", done.stdout, re.MULTILINE))
    assert faulty == MISTAKES.keys(), done.stdout + done.stderr


def test_the_first_program_has_ten_statements_and_the_others_run(tmp_path):
    first, *others = python_blocks(PAGES[0])
    assert sum(isinstance(node, ast.stmt) for node in ast.walk(ast.parse(first))) <= 10
    assert set(python_blocks(PAGES[1])) <= {first, *others}
    names = {"thidua": thidua}
    exec("\n".join(others), names)
    client = thidua.testing.FakeClient()
    assert names["sign_pledge"](client, "BO/CUM/2026") == "Recorded at position 1"
    pdf = tmp_path / "bao-cao.pdf"
    pdf.write_bytes(b"%PDF-1.7")
    submitted = names["submit"](thidua.AsyncClient(client), "BO/CUM/2026", 1, pdf)
    assert asyncio.run(submitted).position == 2
    names["test_a_report_survives_an_outage_and_a_refusal_is_noticed"]()
