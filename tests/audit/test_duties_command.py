"""``thidua duties`` on a folder: what the judges would record now, what is owed first, in words and for programs."""

import json
from pathlib import Path

import pytest
import typer
from typer.testing import CliRunner
lazy from click.testing import Result

from services.tools.auditing import commands
from thidua.tlog.policy import write_policy
lazy from tests.audit.copies import Copy

APP = typer.Typer()
APP.command()(commands.duties)


def run(copy: Copy, paper: Path, code: str, *arguments: str) -> Result:
    policy = paper / "policy.txt"
    policy.write_text(write_policy(copy.policy))
    return CliRunner().invoke(APP, [code, str(copy.folder), *arguments, "--policy", str(policy)])


def test_a_unit_reads_what_is_overdue_what_comes_next_and_what_it_may_say(
    sealed_year: Copy, tmp_path: Path
) -> None:
    result = run(sealed_year, tmp_path, "SLA", "--at", "01/11/2020 12:00")

    assert result.exit_code == 0, result.output
    head, _, owed, first, second, _, free, *rest = result.stdout.splitlines()
    assert head == "/units/SLA · 12 giờ 00 ngày 01/11/2020"
    assert owed == "PHẢI LÀM / required: 2"
    for line in (first, second):
        assert line.endswith("QUÁ HẠN 2 ngày, hạn 30/10/2020 / 2 days overdue")
    assert "nộp báo cáo" in first
    assert free.startswith("CÓ THỂ LÀM / available: ")
    assert rest


def test_a_program_gets_what_is_known_of_each_event_and_what_a_person_has_still_to_give(
    sealed_year: Copy, tmp_path: Path
) -> None:
    result = run(sealed_year, tmp_path, "LSN", "--at", "2020-12-11T08:00+07:00", "--json")

    first = json.loads(result.stdout)["offers"][0]
    assert first == {
        "type": "thidua.ballots.dossier-completed.v1",
        "subject": "BVHTTDL/BGPB/2020",
        "owed": True,
        "over": "2020-12-17T17:00:00.000Z",
        "data": {"unit": "LSN"},
        "asked": ["documents"],
    }


@pytest.mark.parametrize("arguments", [(), ("--at", "120")])
def test_a_sandbox_and_a_position_are_asked_by_the_latest_arrival(
    sealed_year: Copy, tmp_path: Path, arguments: tuple[str, ...]
) -> None:
    result = run(sealed_year, tmp_path, "BVHTTDL", *arguments, "--json")

    assert json.loads(result.stdout)["at"][:4] in {"2020", "2021"}


def test_a_code_that_nobody_has_is_named(sealed_year: Copy, tmp_path: Path) -> None:
    result = run(sealed_year, tmp_path, "XYZ")

    assert result.exit_code == 2
    assert "XYZ" in result.output
