"""An open roll call, and the correction of a vote in it."""

from services.ballots.domain import Cycle
from tests.ballots.conference_2020 import book, call, ready
from tests.ballots.year_2020 import CHAIR, UNITS, accept
from tests.support.story import Story
from thidua.contracts import ballots as b
from thidua.contracts.rulebook import Question

OPENED = "2020-11-21 09:00"
AT = "2020-11-21 09:30"
LATER = "2020-11-21 10:00"
FIVE = UNITS[:5]


def calling(*about: Question, present: tuple[str, ...] = UNITS, **voting: object) -> Story[Cycle]:
    """A roll call on the flags among four is open, under the given questions and rules."""
    story = ready(present, book(*about, **voting))
    accept(story, OPENED, call("co-bo", "LCA", "LCH", "LSN", "SLA"), CHAIR)
    return story


def corrected(*yes: str) -> b.VoteCorrected:
    marks: b.Marks = dict.fromkeys(yes, "yes")
    return b.VoteCorrected(ballot="co-bo", marks=marks, reason="Bấm nhầm")
