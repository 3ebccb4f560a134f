"""A released judge version and a release's read models never change, even before the release is recorded."""

from __future__ import annotations

import json
import re

import pytest

from services.reporting.projector import releases as listing
from tests.released.frozen import REPOSITORY, as_of_today, current_version, listed_name
from tests.released.judge_version import COMMAND
from tests.released.opened import FROZEN
from thidua.deciding.judge_versions import CHANGES, NEWEST
from thidua.tlog.prints import releases


def changelog() -> str:
    pages = ("CHANGELOG.md", "OLDER-RELEASES.md")
    return "\n".join((REPOSITORY / name).read_text(encoding="utf-8") for name in pages)


@pytest.mark.parametrize("name", FROZEN)
def test_a_release_keeps_its_event_types_its_changes_and_its_read_models(name: str) -> None:
    assert as_of_today(name, FROZEN[name]["judge"]) == FROZEN[name], (
        f"{name} is released: put the change into the open judge version, which {COMMAND} opens"
    )


def test_every_release_is_frozen() -> None:
    dated = re.findall(r"^## (\S+) \(\d{4}-\d\d-\d\d\)$", changelog(), re.MULTILINE)
    assert dated
    named = {*dated, *releases(), current_version()}
    assert {name for name in named if ".dev" not in name} == FROZEN.keys(), "run make golden"


def test_only_a_development_version_has_an_open_judge_version() -> None:
    last_released = max(release["judge"] for release in FROZEN.values())
    is_development = ".dev" in current_version()
    assert last_released <= NEWEST <= last_released + is_development, f"run {COMMAND}"
    assert CHANGES[last_released]


def test_the_changelog_states_each_releases_judge_version() -> None:
    stated = re.findall(r"^## (\S+) .*\n\nJudge version (\d+)\.", changelog(), re.MULTILINE)
    expected = {name: release["judge"] for name, release in FROZEN.items()}
    expected[current_version().partition(".dev")[0]] = NEWEST
    assert {name: int(judge) for name, judge in stated} == expected, (
        f'begin each entry with "Judge version N."; {COMMAND} writes that of a new version'
    )


def test_the_table_of_releases_agrees_with_their_entries() -> None:
    entry = r"^## (\S+) \(([\d-]+)\)\n\nJudge version (\d+)\.(?: Commit (`\w+`))?"
    row = r"^\| \[([\d.]+)\]\S+ \| (\S+) \| (\S*) ?\| (\d+) \|$"
    entries = re.findall(entry, changelog(), re.MULTILINE)
    rows = re.findall(row, changelog(), re.MULTILINE)

    assert rows == [(name, day, commit, judge) for name, day, judge, commit in entries]
    assert len(rows) == len(FROZEN)


def test_make_golden_never_rewrites_the_read_models_of_a_release(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(listing, "projection_versions", lambda: {"ranking": "changed"})
    last = listed_name([*FROZEN][-1])
    assert json.loads(listing.release_versions_json(last))[last] == releases()[last]


def test_a_release_replaces_the_read_models_of_its_development_version(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    today = listing.projection_versions()
    monkeypatch.setattr(listing.prints, "releases", lambda: {"9.0.dev0": today})
    assert json.loads(listing.release_versions_json("9.0")) == {"9.0": today}
