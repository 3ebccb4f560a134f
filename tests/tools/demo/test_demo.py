"""The demo says what it is doing, wherever its words go, and a year can be stopped in its middle."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

from services.tools.demo.format import (
    InvalidUntilOptionError,
    read_scenario,
    split_scenario_at_day_or_line,
)
from services.tools.installation.runtime import processes
from services.tools.installation.runtime.processes import System
from tests.support.paths import SEED
from thidua_server.service.embedded_redis import NotStartedError, RedisServer

YEAR = read_scenario(SEED)
HEAVY = ("fastapi", "faststream", "pydantic_settings", "redis", "sqlalchemy", "thidua.contracts")


def test_the_first_word_comes_before_what_takes_seconds_to_import() -> None:
    look = f"import sys, services.tools.demo.command; print(set(sys.modules) & set({HEAVY}))"
    told = subprocess.run([sys.executable, "-c", look], capture_output=True, text=True, check=True)
    assert told.stdout == "set()\n"


def test_who_is_slow_is_named_and_the_machine_is_blamed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(processes, "SLOW_SECONDS", 0.0)
    monkeypatch.setattr(processes, "START_SECONDS", 0.15)
    told: list[str] = []
    system = System(tmp_path, {}, RedisServer(tmp_path), say=told.append)
    with subprocess.Popen([sys.executable, "-c", "input()"], stdin=subprocess.PIPE) as asleep:
        system.running["door"] = asleep
        with pytest.raises(NotStartedError):
            system.wait_ready("door")
        asleep.kill()
    assert "the machine is slow, still waiting for: door" in told[0]


def test_a_year_is_stopped_before_a_day_with_the_clock_at_its_midnight() -> None:
    year, left = split_scenario_at_day_or_line(YEAR, "2020-03-10")
    *told, last = year.lines
    assert (*told, *left) == YEAR.lines
    assert told[-1].arrival_time < last.arrival_time <= left[0].arrival_time
    assert last.data == {"to": "2020-03-10T00:00:00+07:00"}


def test_a_year_is_stopped_before_a_line_of_its_file() -> None:
    number = YEAR.numbers[len(YEAR.numbers) // 4]
    year, left = split_scenario_at_day_or_line(YEAR, str(number))
    assert (*year.lines, *left) == YEAR.lines
    assert year.numbers[-1] < number == YEAR.numbers[len(year.lines)]


@pytest.mark.parametrize("until", ["2019-12-31", "2031-01-01", "1", "9999", "10/3", "²", ""])
def test_where_a_year_cannot_be_stopped_its_days_and_lines_are_named(until: str) -> None:
    with pytest.raises(InvalidUntilOptionError, match="2020-01-02"):
        split_scenario_at_day_or_line(YEAR, until)


def test_the_manual_stops_the_demo_before_the_last_vote() -> None:
    page = (SEED.parents[3] / "docs" / "start/four-events.md").read_text(encoding="utf-8")
    [until] = re.findall(r"--until (\d+)(?![\d-])", page)
    vote = split_scenario_at_day_or_line(YEAR, until)
    voters = [line.publisher for line in vote[0].lines if ".vote-cast." in line.type]
    assert voters == ["CBG", "DBN", "HGI", "LCA", "LCH", "LSN"]
