"""Unpacks the data that an earlier release wrote."""

import json
import tarfile
from pathlib import Path

RELEASES = Path(__file__).parent
FIRST = "0.1.0"
FROZEN_FILE = RELEASES / "frozen.json"
FROZEN = json.loads(FROZEN_FILE.read_text(encoding="utf-8"))
JUDGE_VERSIONS = {name: one["judge"] for name, one in FROZEN.items() if (RELEASES / name).is_dir()}
"""The judge version with which each recorded release initialised its logs."""
RELEASED = tuple(JUDGE_VERSIONS)


def releases_with(name: str) -> list[str]:
    """Return the releases that recorded ``NAME.tar.xz``."""
    found = [release for release in RELEASED if (RELEASES / release / f"{name}.tar.xz").exists()]
    assert found, name
    return found


def unpacked(name: str, folder: Path, release: str = FIRST) -> Path:
    """Extract a release's ``NAME.tar.xz`` into *folder* and return the folder."""
    with tarfile.open(RELEASES / release / f"{name}.tar.xz") as packed:
        packed.extractall(folder)
    return folder
