"""The 2020 cycle of the seven border provinces, judged in this process; `test_life_after_loss` has it on real services."""

from typing import Any

import pytest

from services.reporting.engine.database import open_engine
from services.reporting.read_models.outcome import read_cycle_outcome
from services.tools.demo.format import read_scenario
from services.tools.demo.results import describe_outcome
from services.tools.demo.sandbox import JUDGES, Sandbox
from tests.support.empty_read_models import start_projector
from tests.support.paths import SEED
from tests.support.played import played
from tests.system.seed_outcome import ends_as_the_worked_example_says
from thidua.audit.authentic import NotAuthenticError
from thidua.audit.rejudging import NotFollowingError, Rejudging
from thidua.language import Language
from thidua.log import Entry, read_entry
from thidua.signing import Algorithm, SigningKey
lazy from thidua.deciding.genesis import Founding

Log = tuple["Founding", list[tuple[int, bytes]]]


@pytest.fixture(scope="module")
def log(tmp_path_factory: pytest.TempPathFactory) -> Log:
    return played(SEED, tmp_path_factory.mktemp("keys"))


@pytest.fixture(scope="module")
def outcome(log: Log, tmp_path_factory: pytest.TempPathFactory) -> dict[str, Any]:
    engine = open_engine(f"sqlite:///{tmp_path_factory.mktemp('outcome')}/read.sqlite3")
    projector = start_projector(engine)
    projector.apply(log[1])
    found = read_cycle_outcome(engine, read_scenario(SEED).first_cycle)
    engine.dispose()
    return found


def test_the_seed_year_ends_as_the_worked_example_says(outcome: dict[str, Any]) -> None:
    ends_as_the_worked_example_says(outcome)


def test_the_demo_tells_its_outcome_in_a_few_lines_of_one_language(outcome: dict[str, Any]) -> None:
    vi, en = (
        describe_outcome({**outcome, "fingerprints_equal": True}, read_scenario(SEED), language)
        for language in Language
    )
    for words in ("Lào Cai 98,5", "Cờ thi đua của Bộ (đã tặng)", "Đứng đầu năm tới"):
        assert (words in vi, words in en) == (True, False)
    assert ("Lào Cai 98.5" in en, "chair" in en, "chair" in vi) == (True, True, False)
    assert "“Sở VHTTDL” is a province's department of culture, sports and tourism." in en
    assert len(en.splitlines()) < 12
    differing = {**outcome, "fingerprints_equal": True, "verified": False}
    assert "DIFFERENT" in describe_outcome(differing, read_scenario(SEED), Language.EN)


# Not marked "system", so that make test plays one whole year through Redis and the real services.
def test_a_year_with_other_units_rules_and_dates_plays_too(three_year: Sandbox) -> None:
    outcome = three_year.outcome()
    assert (outcome["chair"], outcome["deputy"], outcome["signatures"]) == ("SOB", "SOC", 3)
    flags = [one for one in outcome["ballots"] if one["subject"] == "co"]
    assert [(one["threshold"], one["passed"]) for one in flags] == [(3, ["SOB"]), (3, ["SOC"])]
    assert outcome["reward_total"] == 2 * 14_400_000 + 3_600_000
    assert outcome["fingerprints_equal"]
    assert outcome["verified"]


def rejudge(log: Log, raws: list[bytes], root: str | None = None) -> Any:
    """Judge *raws* again as a log of that founding."""
    entries: list[Entry] = [read_entry(position, raw) for position, raw in enumerate(raws, 1)]
    return Rejudging(JUDGES, origin=log[0].origin, root_spki=root).run(entries)


def test_every_entry_follows_by_the_judges_from_what_stands_before_it(log: Log) -> None:
    counts = rejudge(log, [raw for _, raw in log[1]], log[0].root.verifying_key.spki)
    assert counts.recorded + counts.refused + counts.own + counts.said == len(log[1])
    assert counts.signatures == len(log[1]) - counts.said
    assert counts.own > 20


def test_a_left_out_vote_a_left_out_closing_and_an_altered_refusal_are_found(log: Log) -> None:
    raws = [raw for _, raw in log[1]]
    opened = [read_entry(1, raw) for raw in raws]
    own = next(n for n, entry in enumerate(opened) if entry.by.startswith("ballots/") and n > 150)
    for tampered in (
        raws[:own] + raws[own + 1 :],
        raws[:100] + raws[101:],
        [*raws[:50], raws[51], raws[50], *raws[52:]],
        [raw.replace(b"SELF_SCORING", b"NOT_ELIGIBLE") for raw in raws],
        [raw.replace(b'"by":"pledges/', b'"by":"units/') for raw in raws],
    ):
        with pytest.raises((NotFollowingError, NotAuthenticError)):
            rejudge(log, tampered)


def test_a_log_founded_by_another_root_key_is_found(log: Log) -> None:
    other = SigningKey.generate(Algorithm.EDDSA).verifying_key.spki
    with pytest.raises(NotAuthenticError, match="root key"):
        rejudge(log, [raw for _, raw in log[1]], other)
