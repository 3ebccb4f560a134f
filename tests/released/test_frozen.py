"""A released judge version and a release's read models never change, even before the release is recorded."""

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
    return (REPOSITORY / "CHANGELOG.md").read_text(encoding="utf-8")


def listed_releases() -> dict[str, tuple[str, int]]:
    """Return the date and the judge version of each release in the changelog's table."""
    rows = re.findall(r"^\| ([\d.]+) \| ([\d-]+) \|[^|]*\| (\d+) \|$", changelog(), re.MULTILINE)
    return {name: (day, int(judge)) for name, day, judge in rows}


@pytest.mark.parametrize("name", FROZEN)
def test_a_release_keeps_its_event_types_its_changes_and_its_read_models(name: str) -> None:
    assert as_of_today(name, FROZEN[name]["judge"]) == FROZEN[name], (
        f"{name} is released: put the change into the open judge version, which {COMMAND} opens"
    )


def test_every_release_is_frozen() -> None:
    assert listed_releases()
    named = {*listed_releases(), *releases(), current_version()}
    assert {name for name in named if ".dev" not in name} == FROZEN.keys(), "run make golden"


def test_only_a_development_version_has_an_open_judge_version() -> None:
    last_released = max(release["judge"] for release in FROZEN.values())
    is_development = ".dev" in current_version()
    assert last_released <= NEWEST <= last_released + is_development, f"run {COMMAND}"
    assert CHANGES[last_released]


def test_the_changelog_has_only_the_newest_entry_which_states_its_judge_version() -> None:
    stated = re.findall(r"^## (\d\S+) .*\n\n(?:Judge version (\d+)\.)?", changelog(), re.MULTILINE)
    assert stated == [(current_version().partition(".dev")[0], str(NEWEST))], (
        f'begin the entry with "Judge version N.", as {COMMAND} does, and move an earlier one to docs/operate/earlier-releases.md'
    )


def test_the_table_of_releases_has_each_releases_judge_version_and_date() -> None:
    listed = listed_releases()
    dated = re.findall(r"^## (\S+) \(([\d-]+)\)$", changelog(), re.MULTILINE)

    assert {name: judge for name, (_, judge) in listed.items()} == {
        name: release["judge"] for name, release in FROZEN.items()
    }
    assert dated == [(name, listed[name][0]) for name, _ in dated]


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
