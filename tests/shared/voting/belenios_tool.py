"""Running ``belenios-tool`` on an election."""

import os
import subprocess
from pathlib import Path

from tests.shared.voting.making import Held
from thidua.voting.verifying import verify_archive


def tool(folder: Path, *words: str, said: str = "") -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        ["belenios-tool", *words],
        cwd=folder,
        env={"BELENIOS_USE_URANDOM": "1", "PATH": os.environ["PATH"]},
        input=said,
        capture_output=True,
        text=True,
        check=False,
        timeout=120,
    )


def keep(held: Held, folder: Path) -> Path:
    folder.mkdir(exist_ok=True)
    path = folder / f"{held.election.uuid}.bel"
    path.write_bytes(bytes(held.writer))
    return path


def accepted(held: Held, folder: Path) -> None:
    keep(held, folder)
    done = tool(folder, "election", "verify", "--dir", ".")
    assert done.returncode == 0, done.stderr
    assert "all checks passed" in done.stderr
    verify_archive(bytes(held.writer))
