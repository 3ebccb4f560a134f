"""Whoever tries the demo publishes from the folder that it leaves, by the command that it prints."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Final

import pytest

from services.tools.scenarios.demo import SEED
from services.tools.scenarios.format import read_scenario, split_scenario_at_day_or_line
from services.tools.scenarios.results import describe_next_steps
from services.tools.scenarios.sandbox import sandbox
from tests.publishers.test_readme import PAGE

pytestmark = pytest.mark.system


STEPS: Final = ("thidua event ", "sed ", "thidua key rotate ")
"""How the commands of the manual begin that need nothing but a key and an open door."""


def documented() -> list[str]:
    """Those commands, in their order."""
    steps = PAGE.read_text(encoding="utf-8").partition("## Step by step")[2].partition("\n## ")[0]
    return [line for line in steps.splitlines() if line.startswith(STEPS)]


def test_the_printed_command_and_the_documented_steps_work_in_the_folder_that_is_left(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PATH", f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}")
    begun, _ = split_scenario_at_day_or_line(read_scenario(SEED), "2020-01-10")
    with sandbox(begun, tmp_path, port=0) as box:
        box.play()
        printed = re.search(r"try one event: +(.+)", describe_next_steps(box, tmp_path))
        assert printed is not None
        here = box.system.folder / "LCA"
        assert len(documented()) == 5
        for command in (printed[1], *documented()):
            done = subprocess.run(
                command, shell=True, cwd=here, capture_output=True, text=True, check=False
            )
            assert done.returncode == 0, (command, done.stdout, done.stderr)
        assert box.entries()[-1].is_recorded
