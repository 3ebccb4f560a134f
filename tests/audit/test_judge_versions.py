"""A log that moved to a newer judge version within the year verifies, and the report counts both."""

import json
from dataclasses import replace
from pathlib import Path
from typing import Any

from typer.testing import CliRunner

from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.rehearsal import PureDoor
from services.tools.demo.sandbox import plan_sandbox_log
from tests.audit.sealed import sealed
from tests.system.activation import SCENARIO, activated_at
from thidua.cli.app import app
from thidua.tlog.policy import write_policy


def test_verify_says_how_many_entries_each_judge_version_judged(tmp_path: Path) -> None:
    founding = replace(plan_sandbox_log(SCENARIO, tmp_path), judges=1)
    door: Any = PureDoor(founding)
    ScenarioPlayer(
        activated_at(len(SCENARIO.lines) // 2), door, founding.root, founding.root_kid
    ).play()
    archive, policy, _ = sealed(founding, list(enumerate(door.raw, 1)), tmp_path, tmp_path)
    on_paper = tmp_path / "policy"
    on_paper.write_text(write_policy(policy))

    told = CliRunner().invoke(app, ["verify", str(archive), "--policy", str(on_paper)])
    assert told.exit_code == 0, told.output
    found = CliRunner().invoke(app, ["verify", str(archive), "--policy", str(on_paper), "--json"])
    counts = json.loads(found.stdout)["counts"]
    first, second = counts["judge-1"], counts["judge-2"]
    assert first > 50 < second
    founded_with = sum(b'"by":"genesis/1"' in raw for raw in door.raw)
    assert first + second == counts["reached"] - founded_with - counts["said"]
    assert f"phiên bản / entries by judge version  1: {first}, 2: {second}" in told.output
