"""A released judge version is frozen: it must give every recorded answer again, byte for byte."""

from dataclasses import replace
from pathlib import Path

import pytest

from services.tools.demo.format import read_scenario
from services.tools.demo.sandbox import JUDGES
from tests.released.opened import JUDGE_VERSIONS, releases_with, unpacked
from tests.support.played import played
from thidua.audit.rejudging import NotFollowingError, Rejudging
from thidua.deciding import Recorded, Refused
from thidua.log.entry import read_entry
from thidua.tlog.policy import read_policy
from thidua.tlog.tiles import CHECKPOINT, TileFolder

SCENARIOS = ("border-2020", "cum-so", "cum-tinh", "khoi-so", "khoi-xa", "truong-hoc")


def rejudge(folder: Path, judges=JUDGES):
    """Judge the archive in *folder* again; raise ``NotFollowingError`` at the first difference."""
    origin = read_policy((folder / "policy.txt").read_text(encoding="utf-8")).log.name
    size = int((folder / "archive" / CHECKPOINT).read_text(encoding="utf-8").splitlines()[1])
    entries = (read_entry(*entry) for entry in TileFolder(folder / "archive", size).entries())
    return Rejudging(judges, origin=origin, signatures=False).run(entries)


@pytest.fixture(scope="module", params=releases_with("scenarios"))
def scenarios(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Path:
    return unpacked("scenarios", tmp_path_factory.mktemp("scenarios"), request.param)


def test_the_seed_year_is_judged_as_it_was(release: str, tmp_path: Path) -> None:
    rejudged = rejudge(unpacked("seed-year", tmp_path, release))
    assert set(rejudged.versions) == {JUDGE_VERSIONS[release]}


@pytest.mark.parametrize("name", SCENARIOS)
def test_a_shipped_year_with_mistakes_is_judged_as_it_was(scenarios: Path, name: str) -> None:
    rejudged = rejudge(scenarios / name)
    assert min(rejudged.recorded, rejudged.refused, rejudged.own) > 0


@pytest.mark.parametrize("name", SCENARIOS)
def test_a_released_scenario_file_still_plays(scenarios: Path, name: str, tmp_path: Path) -> None:
    path = scenarios / name / "scenario.jsonl"
    _, log = played(path, tmp_path)
    assert len(log) > len(read_scenario(path).lines)


def other_facts(judgement):
    if isinstance(judgement, Refused):
        return Refused(judgement.code, {**judgement.facts, "given": "something else"})
    return judgement


def accepts_everything(judgement):
    return Recorded() if isinstance(judgement, Refused) else judgement


def derives_nothing(judgement):
    return Recorded() if isinstance(judgement, Recorded) else judgement


@pytest.mark.parametrize("change", [other_facts, accepts_everything, derives_nothing])
@pytest.mark.parametrize("changed", JUDGES, ids=lambda judge: judge.service)
def test_a_different_answer_from_a_frozen_version_is_detected(changed, change, scenarios) -> None:
    def answer(event, view, arrival):
        return change(changed.judge(event, view, arrival))

    judges = [replace(judge, judge=answer) if judge is changed else judge for judge in JUDGES]
    with pytest.raises(NotFollowingError):
        rejudge(scenarios / "border-2020", judges)
