"""A secret ballot explained from the log: every vote by its tracker, every key, and the sum added up again."""

import pytest

from services.tools.auditing.balloting import explain_ballot
from services.tools.auditing.chain import Explanation
from services.tools.auditing.facts import collect_cycle_events
from tests.ballots.secret_ballots.phieu_kin import NAME, Held, draft, is_open
from tests.ballots.year_2020 import UNITS
from tests.reporting.entries import CYCLE
from tests.reporting.secret_ballot import counted, entries
from thidua.contracts import ballots as b

pytestmark = pytest.mark.slow


def explained(held: Held) -> tuple[Explanation, bool]:
    chain = Explanation("phieu-kin")
    outcome = explain_ballot(collect_cycle_events(entries(held).raw, CYCLE), chain, NAME)
    return chain, outcome is not None


def test_a_counted_secret_ballot_is_explained_without_a_finding() -> None:
    chain, decided = explained(counted())
    assert decided
    assert chain.to_json_dict()["findings"] == []
    told = str(chain.to_json_dict())
    for vote in counted().story.state.elections[NAME].votes["CBG"]:
        assert vote.tracker in told


def test_a_secret_vote_is_marked_if_a_later_one_replaced_it() -> None:
    chain, _ = explained(counted())
    first, last = (
        link for link in chain.links.values() if link.why[0].en.startswith("CBG voted, ")
    )
    marked = [link for link in chain.links.values() if "does not count" in str(link.figures)]
    assert marked == [first]
    assert first.figures[0].en == f"does not count: replaced by entry {last.position}"


def test_a_secret_ballot_that_was_never_opened_for_want_of_votes_is_explained_as_void() -> None:
    held = is_open(draft(min_ballots=6)).all_vote(dict.fromkeys(UNITS[:5], ("LCA",))).closed()
    assert held.story.told(b.BallotVoided)
    chain, decided = explained(held)
    assert not decided
    assert chain.to_json_dict()["findings"] == []
