"""The sample publishers in other languages, and a running log with a unit that has a key for each sample."""

import json
import os
import re
import shutil
import subprocess
import sys
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, NamedTuple

import pytest

from tests.system.one_unit import AUTHORITY, OneUnit

ROOT: Final = Path(__file__).parents[2]
PAGE: Final = (ROOT / "docs" / "integrate/other-languages.md").read_text(encoding="utf-8")
CSHARP: Final = ROOT / "shared" / "samples" / "csharp" / "Publish.cs"
APPOINTED: Final = "thidua.units.delegate-appointed.v1"
PROGRAMS: Final = {"curl": ["curl", "openssl"]}
"""The programs that a sample needs besides the one that its command starts."""


class Sample(NamedTuple):
    """A row of the table in ``docs/integrate/other-languages.md``: the command to run and the Debian packages that it needs."""

    command: list[str]
    packages: list[str]

    @property
    def name(self) -> str:
        return Path(self.command[-1]).parent.name


SAMPLES: Final = [
    Sample(command.split(), re.findall(r"`([a-z0-9-]+)`", packages))
    for packages, command in re.findall(
        r"^\|[^|]+\|([^|]+)\| `((?:go run|[a-z0-9]+) shared/samples/\S+)` \|$", PAGE, re.MULTILINE
    )
]
"""The samples that the tests run directly; test_csharp.py covers the C# sample."""


def appointed(delegate: str) -> str:
    """Return the JSON event data with which unit LCA appoints *delegate*."""
    data = {"unit": "LCA", "delegate": delegate, "role_vi": "Phó Giám đốc Sở"}
    data |= {"commitment": "ab" * 32, "valid_from": "2026-01-01"}
    return json.dumps(data, ensure_ascii=False)


@dataclass
class Running(OneUnit):
    """A running log in which unit LCA has a key for each sample."""

    environment: dict[str, str] = field(default_factory=dict)

    def run(
        self,
        sample: Sample,
        delegate: str,
        data_at: str | None = None,
        event_id: str = "",
        **changed: str,
    ) -> subprocess.CompletedProcess[str]:
        """Run a sample to publish LCA's appointment of *delegate*, or the data in the file *data_at*; return the process."""
        for program in (sample.command[0], *PROGRAMS.get(sample.name, ())):
            if shutil.which(program) is None:
                pytest.fail(f"{program} is not here: apt-get install {' '.join(sample.packages)}")
        data = self.folder / f"{delegate}.json"
        data.write_text(appointed(delegate), encoding="utf-8")
        environment = {
            **os.environ,
            # Use the Python that runs the tests, because it has `cryptography`.
            "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
            **self.environment,
            "THIDUA_KEY": str(self.folder / f"{sample.name}.pem"),
            "THIDUA_KID": f"LCA/{sample.name}",
            "THIDUA_HEADS": str(self.folder / f"{sample.name}.heads"),
            **changed,
        }
        return subprocess.run(
            [
                *self._command_for(sample),
                APPOINTED,
                AUTHORITY,
                data_at or str(data),
                *filter(None, [event_id]),
            ],
            cwd=ROOT,
            env=environment,
            capture_output=True,
            text=True,
            check=False,
            timeout=300,
        )

    def _command_for(self, sample: Sample) -> list[str]:
        """Return the documented command. Go is built first, because ``go run`` turns every failure into exit status 1."""
        if sample.command[0] != "go":
            return sample.command
        program = self.folder / "publish-go"
        if not program.exists():
            source = sample.command[-1]
            subprocess.run(["go", "build", "-o", str(program), source], cwd=ROOT, check=True)
        return [str(program)]

    def position(self, process: subprocess.CompletedProcess[str]) -> int:
        """Return the log position that the sample printed, after checking it against the server's receipt."""
        printed = re.search(r"vị trí (\d+)", process.stdout)
        name = re.search(r"Biên nhận đúng.*: (\S{43})$", process.stdout, re.MULTILINE)
        assert printed is not None, process.stdout + process.stderr
        assert name is not None, process.stdout + process.stderr
        receipt = self.door.receipt(name[1]).document
        assert receipt["position"] == int(printed[1])
        return int(printed[1])
