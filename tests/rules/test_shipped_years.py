"""The year of every kind of cluster that is shipped, played by its name as people do; `make test-system` plays one of them."""

import json
import os
import subprocess
import sys
from typing import Final

import pytest

from thidua_server.law.in_force import templates

THIDUA: Final = (sys.executable, "-c", "from thidua.cli.app import main; main()")
KINDS: Final = sorted(templates()) if "THIDUA_RULES" in os.environ else ["khoi-xa"]


@pytest.mark.system
@pytest.mark.parametrize("kind", KINDS)
def test_the_demo_plays_a_shipped_year_by_its_name(kind: str) -> None:
    command = [*THIDUA, "demo", "--once", "--json", "--scenario", kind]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr[-2000:]
    outcome = json.loads(done.stdout)
    assert outcome["verified"]
    assert outcome["fingerprints_equal"]
    assert {one["state"] for one in outcome["awards"]} == {"decided"}
