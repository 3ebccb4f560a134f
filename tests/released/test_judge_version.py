"""One command opens a judge version, whether the checkout is a release or follows one."""

import json
import re
import runpy
import shutil

import pytest

from tests.released.frozen import current_version
from tests.released.judge_version import (
    CHANGES_FILE,
    REPOSITORY,
    SCENARIOS,
    VERSIONED_FILES,
    open_judge_version,
)
from thidua.deciding.judge_versions import CHANGES, NEWEST


@pytest.fixture
def release(tmp_path):
    """The files of a release 3.9.1, in which today's newest judge version is frozen."""
    scenarios = [path.relative_to(REPOSITORY) for path in REPOSITORY.glob(SCENARIOS)]
    for name in (CHANGES_FILE, *VERSIONED_FILES, *scenarios):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(REPOSITORY / name, tmp_path / name)
    set_version(tmp_path, current_version(), "3.9.1")
    (tmp_path / "tests/released").mkdir(parents=True)
    (tmp_path / "tests/released/frozen.json").write_text(json.dumps({"3.9.1": {"judge": NEWEST}}))
    (tmp_path / "CHANGELOG.md").write_text(f"# Changelog\n\n{RELEASED_ENTRY}")
    return tmp_path


RELEASED_ENTRY = f"## 3.9.1 (2030-01-02)\n\nJudge version {NEWEST}.\n"
OPENED_CHANGELOG = (
    f"# Changelog\n\n## 3.10.0 (not released)\n\nJudge version {NEWEST + 1}.\n\n{RELEASED_ENTRY}"
)


def set_version(root, old, new):
    for name in VERSIONED_FILES:
        (root / name).write_text((root / name).read_text("utf-8").replace(old, new), "utf-8")


def contents(root):
    return {path: path.read_bytes() for path in root.rglob("*") if path.is_file()}


def test_a_release_gets_the_next_judge_version_and_a_development_version(release):
    assert open_judge_version(release) == NEWEST + 1

    assert runpy.run_path(release / CHANGES_FILE)["CHANGES"] == {**CHANGES, NEWEST + 1: ()}
    setups = [path.read_text("utf-8").partition("\n")[0] for path in release.glob(SCENARIOS)]
    assert {json.loads(line)["setup"]["judge_version"] for line in setups} == {NEWEST + 1}
    texts = "".join((release / name).read_text("utf-8") for name in VERSIONED_FILES)
    assert re.findall(r"3\.9\.1|3\.10\.0\.dev0", texts) == ["3.10.0.dev0"] * 4
    assert (release / "CHANGELOG.md").read_text() == OPENED_CHANGELOG


def test_a_development_version_keeps_its_number(release):
    set_version(release, "3.9.1", "3.10.0.dev0")
    begun = OPENED_CHANGELOG.replace(f"version {NEWEST + 1}", f"version {NEWEST}")
    (release / "CHANGELOG.md").write_text(begun)

    open_judge_version(release)

    assert 'version = "3.10.0.dev0"' in (release / "pyproject.toml").read_text("utf-8")
    assert (release / "CHANGELOG.md").read_text() == OPENED_CHANGELOG


def test_the_command_changes_nothing_while_a_version_is_open(release):
    open_judge_version(release)
    opened = contents(release)

    assert open_judge_version(release) == NEWEST + 1
    assert contents(release) == opened
