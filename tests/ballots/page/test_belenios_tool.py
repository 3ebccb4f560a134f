"""A ballot of the page's script in an archive that INRIA's belenios-tool 2.0 judges."""

from pathlib import Path

import pytest

from tests.ballots.page.modules import page_modules
from tests.shared.voting.belenios_tool import accepted
from tests.shared.voting.making import VOTES, found
from thidua.voting.ballots import read_ballot

pytestmark = pytest.mark.ballots


def test_an_election_held_with_ballots_of_the_script_is_accepted(tmp_path: Path) -> None:
    held = found(3, shape=((2, 1), (3, 2)))
    with page_modules() as script:
        for voter, votes in enumerate(VOTES[:3]):
            code = held.texts[voter]
            told = script.ask("ballot", text=held.election.text, code=code, choices=votes)
            held.ballots.append(read_ballot(held.election, told["text"]))
            held.writer.ballot(told["text"])
    accepted(held, tmp_path / "open")
    held.close()
    for owner in (2, 3, 5):
        held.decrypt(owner)
    held.publish()
    accepted(held, tmp_path / "counted")
