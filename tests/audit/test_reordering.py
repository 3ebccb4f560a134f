"""A few seeds of the search for restores that change a result, and the search's own ability to see a change."""

import pytest

from tests.audit.both_verifiers import NO_DIFFERENCE, both_verifiers
from tests.audit.dishonest import at
from tests.audit.losses.acts import Act
from tests.audit.losses.play import Play
from tests.audit.losses.plots import KINDS
from tests.audit.losses.trial import Trial
from tests.audit.losses.truth import differences
from tests.audit.losses.years import Years
from tests.audit.reordering import main
from tests.support.seeds import seeds


@pytest.fixture(scope="module")
def years(tmp_path_factory):
    return Years(tmp_path_factory.mktemp("keys"))


@pytest.mark.search
def test_no_repair_passes_and_the_replay_finds_each_kinds_change(years, tmp_path):
    alarms = []
    with both_verifiers(tmp_path, alone=False) as verify:
        for seed in seeds(len(KINDS)):
            trial = Trial(years, seed)
            trial.play.kept = trial.receipts()
            python, javascript = verify(trial.play)["with receipts"]
            repeat = f"python -m tests.audit.reordering 1 --first {seed} --explain"
            assert (python.exit_code, javascript.exit_code) == (9, 9), repeat
            kind = python.document["loss"][0]["kind"]
            if trial.differences:
                assert kind != NO_DIFFERENCE, repeat
            elif kind != NO_DIFFERENCE:
                alarms.append(repeat)
    # Up to 1 in 50 harmless repairs may give an alarm, so other seeds can meet one.
    assert len(alarms) <= 1, alarms


@pytest.mark.parametrize(
    ("time", "summary", "is_changed"),
    [
        pytest.param("10-26 10:00", "Bản đầu", False, id="another hour"),
        pytest.param("10-27 10:00", "Bản đầu", False, id="another day"),
        pytest.param("10-26 10:00", "Bản khác", True, id="another text"),
    ],
)
def test_the_truth_tells_a_replaced_text_from_a_moved_date(years, time, summary, is_changed):
    size = years.ordinary.last("report-submitted", "LCA").size

    def play_report(arrival, text):
        play = Play(years.ordinary, size, {})
        report.data = {"unit": "LCA", "kind": "yearly", "summary": text}
        assert play.enter(report, at(arrival))
        return play

    report = Act("LCA", "thidua.units.report-submitted.v1", {}, at("10-26 09:00"))
    truth = play_report("10-26 09:00", "Bản đầu")
    assert bool(differences(truth, play_report(time, summary))) == is_changed


def test_one_seed_is_explained_with_its_difference_and_the_verifiers_finding(capsys):
    assert main(["1", "--first", "19", "--explain"]) == 0
    printed = capsys.readouterr().out
    assert "only with the loss: withheld_entries" in printed
    assert "exit code 9, changed, found" in printed
    assert "repair-differs: " in printed
