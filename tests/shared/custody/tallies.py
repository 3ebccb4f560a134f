"""An election with several tallies for a trustee to decrypt."""

from tests.shared.custody.desks import opened
from thidua.voting.tally import add_up, last_of_each

HELD = opened()
BALLOTS = [HELD.cast(voter, choice) for voter, choice in enumerate([(1, 0), (1, 1), (0, 0)])]
TALLIES = [add_up(HELD.election, last_of_each(BALLOTS[:count])) for count in (3, 2, 1)]
