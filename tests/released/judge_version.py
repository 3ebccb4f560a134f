"""
``make judge-version``: open the next judge version, and write its number wherever it is repeated.

``CHANGES`` is the source of the judge version, and the root's ``pyproject.toml`` that of the release's number.
"""

import json
import re
import tomllib
from pathlib import Path

REPOSITORY = Path(__file__).parents[2]
COMMAND = "make judge-version"
CHANGES_FILE = "shared/thidua/deciding/judge_versions.py"
VERSIONED_FILES = ("pyproject.toml", "shared/pyproject.toml", "deploy/Dockerfile")
SCENARIOS = "services/tools/demo/*.jsonl"


def open_judge_version(root: Path) -> int:
    """Return the open judge version of the checkout at *root*, after opening one if there is none."""
    frozen = json.loads(_read(root / "tests/released/frozen.json"))
    judge = max(release["judge"] for release in frozen.values()) + 1
    _begin_next_release(root)
    if f"\n    {judge}: (" not in _read(root / CHANGES_FILE):
        _replace(root / CHANGES_FILE, r'^(?=}\n"""The rule changes)', f"    {judge}: (),\n")
    for scenario in root.glob(SCENARIOS):
        _replace(scenario, r'"judge_version": \d+', f'"judge_version": {judge}')
    _replace(
        root / "CHANGELOG.md",
        r"(?<=\(not released\)\n\n)(Judge version \d+\.\n\n)?",
        f"Judge version {judge}.\n\n",
    )
    return judge


def _begin_next_release(root: Path) -> None:
    """Give a release's checkout the next development version, because a release has no open judge version."""
    released = tomllib.loads(_read(root / "pyproject.toml"))["project"]["version"]
    if ".dev" in released:
        return
    major, minor, _ = released.split(".")
    following = f"{major}.{int(minor) + 1}.0"
    own_version = rf'(^version = "|^  "thidua\[.*\]==|^ARG VERSION=){re.escape(released)}'
    for name in VERSIONED_FILES:
        _replace(root / name, own_version, rf"\g<1>{following}.dev0", count=0)
    _replace(root / "CHANGELOG.md", r"^(?=## )", f"## {following} (not released)\n\n")


def _read(path: Path) -> str:
    return path.read_text(encoding="utf-8")


def _replace(path: Path, pattern: str, replacement: str, count: int = 1) -> None:
    before = _read(path)
    after, found = re.subn(pattern, replacement, before, count=count, flags=re.MULTILINE)
    if not found:
        raise SystemExit(f"{path}: nothing matches {pattern}")
    if after != before:
        path.write_text(after, encoding="utf-8", newline="\n")


if __name__ == "__main__":
    print(f"Judge version {open_judge_version(REPOSITORY)} is open. Describe it in {CHANGES_FILE}.")
