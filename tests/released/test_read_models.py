"""An archive with the figures that a release published is verified by later ones, whatever became of their read models."""

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from services.reporting.projector.fingerprint import projection_versions
from services.reporting.projector.releases import (
    RELEASES_FILE,
    last_releases_json,
    release_versions_json,
)
from tests.released.frozen import listed_name
from tests.released.opened import FROZEN, unpacked
from thidua.tlog.policy import read_policy
from thidua.tlog.prints import FOLDER, read_prints, releases
from thidua.tlog.release_ranges import last_releases

pytestmark = pytest.mark.system

HOUSE = Path(__file__).parents[2]
CHANGED = "columns or meaning changed since release {}"


@pytest.fixture(scope="module")
def folder(release: str, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Unpack a release's archive of the seed year and its policy."""
    return unpacked("seed-year", tmp_path_factory.mktemp("released"), release)


def verified_by(change: str, folder: Path) -> tuple[int, dict[str, Any]]:
    """The exit and V15 of ``thidua verify`` over that archive, by a release with this *change*."""
    words = ["verify", str(folder / "archive"), "--policy", str(folder / "policy.txt"), "--json"]
    done = subprocess.run(
        [sys.executable, "-m", "tests.released.changed_release", change, *words],
        capture_output=True,
        text=True,
        cwd=HOUSE,
        check=False,
    )
    assert done.stdout, done.stderr
    [found] = [one for one in json.loads(done.stdout)["checks"] if one["check"] == "V15"]
    return done.returncode, found


def test_what_a_release_published_names_it(release: str, folder: Path) -> None:
    log = read_policy((folder / "policy.txt").read_text()).log
    notes = [*(folder / "archive" / FOLDER).iterdir()]
    assert notes
    assert {read_prints(note.read_bytes(), log).release for note in notes} == {listed_name(release)}


@pytest.mark.parametrize(
    ("change", "eligibility"),
    [
        ("column-added", CHANGED),
        ("column-removed", CHANGED),
        ("meaning-changed", CHANGED),
        ("model-gone", "gone since release {}"),
        ("model-added", None),
    ],
)
def test_an_archive_of_a_release_verifies_after_a_read_model_changed(
    release: str, change: str, eligibility: str | None, folder: Path
) -> None:
    listed = listed_name(release)
    published = releases()[listed]
    unlike = {
        name: CHANGED
        for name, version in published.items()
        if projection_versions()[name] != version
    }
    if eligibility is not None:
        unlike["eligibility"] = eligibility
    last = [name for name in FROZEN if listed_name(name) == listed][-1]
    told = "; ".join(f"{name}: {unlike[name].format(last)}" for name in sorted(unlike)) or "–"
    agree = len(published) - len(unlike)
    code, found = verified_by(change, folder)
    assert (code, found["verdict"], found["count"]) == (0, "holds", agree)
    named = " to ".join(dict.fromkeys((listed, last)))
    said = f"published by release {named}; {agree} read models agree; not compared: {told}"
    assert found["en"] == said


def test_a_meaning_that_changed_under_the_same_version_is_found(folder: Path) -> None:
    code, found = verified_by("meaning-changed-unsaid", folder)
    assert (code, found["verdict"]) == (4, "fails")
    assert found["en"].endswith("timeline")


def test_releases_with_equal_read_models_form_a_range() -> None:
    ranges = {listed_name(name): name for name in FROZEN}
    assert last_releases() == {first: last for first, last in ranges.items() if first != last}


def test_a_release_that_changes_no_read_model_extends_a_range(monkeypatch) -> None:
    monkeypatch.setattr("thidua.tlog.prints.releases", lambda: {"8.0.0": projection_versions()})
    assert json.loads(last_releases_json("9.0.0.dev0")) == last_releases()
    assert json.loads(last_releases_json("9.0.0")) == last_releases() | {"8.0.0": "9.0.0"}


def test_the_list_of_releases_has_todays_read_models() -> None:
    newest = [*releases()][-1]
    assert projection_versions() in releases().values(), (
        "raise the version after a release; make golden"
    )
    assert RELEASES_FILE.read_text(encoding="utf-8") == release_versions_json(newest)


def test_what_a_release_published_stays_comparable_unless_a_new_version_says_why_not(
    release: str,
) -> None:
    today = projection_versions()
    for name, published in releases()[listed_name(release)].items():
        number, was = (int(one.partition("-")[0]) for one in (today[name], published))
        assert today[name] == published or number > was, name
