"""An explanation names each tie with its step and figures, and the other versions of its result."""

import json
from dataclasses import replace
from typing import get_args

import pytest
import typer
from typer.testing import CliRunner

from services.tools.auditing.chain import Explanation
from services.tools.auditing.commands import explain_result
from services.tools.auditing.explaining import explain
from services.tools.auditing.facts import collect_cycle_events
from services.tools.auditing.output import format_explanation
from services.tools.auditing.scoring import explain_ranking
from tests.audit.changed_years import (
    CYCLE,
    YEAR,
    archive_of,
    changed,
    first,
    until,
)
from tests.support.played import played, with_lines
from thidua.contracts import ballots as b
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.rulebook import TieStepV2
from thidua.language import Language
from thidua.tlog.key_fingerprint import key_fingerprint

TIE = "LCA and LCH both have 98.5 points; LCA is ahead by points before bonus and minus: LCA 97.0, LCH 96.5"
STEPS = {
    "base": "LCA is ahead by points before bonus and minus: LCA 97.0, LCH 96.5",
    "bonus": "LCH is ahead by bonus points: LCH 2.0, LCA 1.5",
    "group": "LCH is ahead by points of a group IV: LCH 9.5, LCA 9.0",
    "criterion": "LCA is ahead by points of one criterion I.4: LCA 11.5, LCH 10.5",
    "minus": "not separated by fewer minus points (LCA 0.0, LCH 0.0)",
    "examples": "LCA is ahead by good examples adopted by other units: LCA 2, LCH 0",
    "women-share": "LCH is ahead by share of women: LCH 70.0% ≥ 70%, LCA not declared",
    "report-date": "LCA is ahead by date of the report: LCA 2020-10-26, LCH 2020-10-27",
    "led-longest-ago": "LCA is ahead by longest since it was chair: LCA never, LCH 2020",
    "conference": "they share a rank",
    "lots": "they share a rank",
}


def notes(chain, kind):
    return [note.words.en for note in chain.notes if note.kind == kind]


def ranked_by(step, folder):
    """Return the events of the seed year up to its ranking, with *step* as the only tie-break."""
    rule = {"by": step} | {"group": {"group": "IV"}, "criterion": {"group": "I.4"}}.get(step, {})
    lines = [
        changed(line, type=u.RulebookAdoptedV5.TYPE, data=line.data | {"ties": [rule]})
        if "rulebook-adopted" in line.type
        else changed(line, data=line.data | {"women_percent": "70"})
        if (line.type, line.publisher) == (u.ParticipationRegistered.TYPE, "LCH")
        else line
        for line in (*until(u.ScoringClosed), first(u.ScoringClosed))
    ]
    return collect_cycle_events(played(with_lines(YEAR, lines), folder)[1], CYCLE)


@pytest.mark.parametrize("step", get_args(TieStepV2))
def test_each_tie_break_is_named_with_both_figures(step, tmp_path):
    chain = Explanation("")
    explain_ranking(ranked_by(step, tmp_path), chain, unit="LCH")
    assert chain.findings == []
    [note] = notes(chain, "tie")
    assert STEPS[step] in note


def test_ranks_that_contradict_the_tie_break_are_a_finding(tmp_path):
    facts, chain = ranked_by("base", tmp_path), Explanation("")
    ranking = facts.last_of_type(u.RankingConsolidatedV3)
    one, two, *rest = ranking.data.rows
    rows = (two.model_copy(update={"rank": 1}), one.model_copy(update={"rank": 2}), *rest)
    forged = ranking._replace(data=ranking.data.model_copy(update={"rows": rows}))
    history = [forged if event is ranking else event for event in facts.history]
    explain_ranking(replace(facts, history=history), chain, unit="LCH")
    assert ["tie-breaks" in finding.words.en for finding in chain.findings] == [True]


def test_one_command_with_the_fingerprint_says_why_a_unit_came_second(sealed_year):
    trust = ["--fingerprint", key_fingerprint(sealed_year.policy)]
    words = [str(sealed_year.folder), "ranking", CYCLE, "LCH", "--json"]
    app = typer.Typer()
    app.command()(explain_result)
    told = CliRunner().invoke(app, [*words, *trust])
    assert told.exit_code == 0, told.output
    tie, version = json.loads(told.stdout)["notes"]
    assert tie["en"] == TIE
    assert version["en"].startswith("ranking version 1: 2. LCH 98.5; approved (entry ")
    assert CliRunner().invoke(app, words).exit_code == 2
    mistyped = CliRunner().invoke(app, [*words[:3], "LHC", "--json", *trust])
    assert (mistyped.exit_code, json.loads(mistyped.stdout)["complete"]) == (5, False)


@pytest.fixture(scope="module")
def revised(tmp_path_factory):
    """The seed year up to the dossiers. The authority then lowers a score of LCA."""
    lines = until(b.DossierSubmitted)
    data = {"unit": "LCA", "criterion": "I.4", "points": "10", "reason": "Số liệu chưa có xác nhận", "basis": "TB 12"}  # fmt: skip
    review = changed(first(u.ScoringClosed), publisher="BVHTTDL", time=lines[-1].time, type=s.ScoreReviewedV2.TYPE, data=data)  # fmt: skip
    return archive_of(tmp_path_factory.mktemp("revised"), [*lines, review])


@pytest.mark.parametrize("words", [["ranking", CYCLE, "LCH"], ["award", CYCLE, "LCH", "co-bo"]])
def test_the_replaced_ranking_its_approval_and_the_change_are_listed(revised, words):
    chain = explain(revised, words)
    assert chain.findings == []
    old, new = (note for note in notes(chain, "version") if note.startswith("ranking"))
    assert old.startswith("ranking version 1: 2. LCH 98.5; approved (entry ")
    assert new == "ranking version 2: 1. LCH 98.5; not approved"
    [change] = (chain.links[note.position] for note in chain.notes if note.kind == "change")
    assert change.signer == "BVHTTDL/root"
    assert "Lào Cai" in change.sentence.vi
    assert f"{change.signer} · {change.sentence.vi}" in format_explanation(
        chain, revised.checkpoint, Language.VI
    )


def test_a_change_that_did_not_move_a_unit_is_not_in_its_history(revised):
    chain = explain(revised, ["ranking", CYCLE, "CBG"])
    assert (len(notes(chain, "version")), notes(chain, "change"), notes(chain, "tie")) == (
        2,
        [],
        [],
    )


def test_an_unknown_year_or_unit_is_answered_with_the_known_ones(revised):
    for words, known in ((["2020"], CYCLE), ([CYCLE, "Lai Châu"], "LCH (Sở VHTTDL Lai Châu)")):
        assert known in explain(revised, ["ranking", *words]).findings[-1].words.en
