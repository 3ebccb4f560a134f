"""The independent verifier, run in Node.js."""

import json
import shutil
import subprocess
from pathlib import Path
from typing import Any

from tests.audit.copies import Copy
from thidua.tlog.policy import write_policy

PROGRAM = Path(__file__).parents[3] / "shared" / "verifiers" / "verify.mjs"


def second(copy: Copy, policy: Path, *options: str) -> tuple[int, dict[str, Any]]:
    node = shutil.which("node")
    assert node, "Node.js is not here: apt-get install nodejs"
    policy.write_text(write_policy(copy.policy), encoding="utf-8")
    told = subprocess.run(
        [node, str(PROGRAM), str(copy.folder), str(policy), "--json", *options],
        capture_output=True,
        text=True,
        check=False,
    )
    assert told.stderr == ""
    return told.returncode, json.loads(told.stdout)
