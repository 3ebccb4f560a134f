"""A scenario plays under the judge version that it states, or under the one that it needs."""

import json

import pytest

from services.tools.demo.format import ScenarioError, parse_scenario, read_scenario
from services.tools.demo.rehearsal import with_judge_version
from services.tools.demo.sandbox import plan_sandbox_log
from services.tools.demo.shipped import SEED
from thidua.deciding.judge_versions import NEWEST

pytestmark = pytest.mark.slow

SETUP, *LINES = map(json.loads, SEED.with_name("cum-so.jsonl").read_text("utf-8").splitlines())
CLOSING = next(n for n, line in enumerate(LINES) if "scoring-closed" in line["type"])
SCORE = {
    "unit": "SOB",
    "criterion": "I.1",
    "points": "9",
    "reason": "Cộng nhầm điểm",
    "reference": "BB 1",
}
LATE_CORRECTION = LINES[CLOSING] | {"type": "thidua.units.score-corrected.v1", "data": SCORE}


def scenario(*last_lines, version=None):
    setup = {"setup": SETUP["setup"] | {"judge_version": version}}
    return parse_scenario("\n".join(map(json.dumps, (setup, *LINES[: CLOSING + 1], *last_lines))))


@pytest.mark.parametrize(
    ("last_lines", "stated", "version", "has_notice"),
    [
        ([], None, NEWEST, False),
        ([LATE_CORRECTION], None, 2, True),
        (
            [LATE_CORRECTION | {"data": {}, "expect": "SCHEMA_INVALID"}, LATE_CORRECTION],
            None,
            2,
            True,
        ),
        ([LATE_CORRECTION], 3, 3, False),
        ([], 2, 2, False),
        ([LATE_CORRECTION | {"data": {}}], None, NEWEST, False),
        ([LATE_CORRECTION | {"type": "unknown"}], None, NEWEST, False),
    ],
)
def test_older_rules_apply_only_if_stated_or_needed(
    last_lines, stated, version, has_notice, tmp_path
):
    notices = []

    chosen = with_judge_version(scenario(*last_lines, version=stated), notices.append)

    assert plan_sandbox_log(chosen, tmp_path).judges == version
    assert [f'"judge_version": {version}' in notice for notice in notices] == [True] * has_notice


@pytest.mark.parametrize("version", [0, NEWEST + 1, "2", True])
def test_an_unknown_judge_version_is_refused(version):
    with pytest.raises(ScenarioError, match="judge_version"):
        scenario(version=version)


def test_the_shipped_scenarios_state_the_newest_version():
    stated = {read_scenario(path).setup.judge_version for path in SEED.parent.glob("*.jsonl")}
    assert stated == {NEWEST}, "run make judge-version"
