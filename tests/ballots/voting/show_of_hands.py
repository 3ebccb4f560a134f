"""A roll call in which the presiding unit records hands."""

from services.ballots.domain import Cycle
from tests.ballots import conference_2020 as conf
from tests.ballots.conference_2020 import (
    call,
)
from tests.ballots.year_2020 import CHAIR, UNITS, accept
from tests.support.story import Story
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.rulebook import Question

AT = "2020-11-21 09:30"
SLA = "/units/SLA"
FIVE = ("CBG", "DBN", "LCA", "LCH", "SLA")
NOMINEES = ("LCA", "LCH", "LSN", "SLA")
WHY = "Ghi nhầm"


def allowed(*about: Question, present: tuple[str, ...] = UNITS, **voting: object) -> Story[Cycle]:
    """The conference may vote, and on the flags by hand."""
    book = u.RulebookAdoptedV2.from_former(conf.book(*about, **voting))
    return conf.ready(present, book.model_copy(update={"by_hands": ("co-bo",)}))


def calling(*about: Question, present: tuple[str, ...] = UNITS, **voting: object) -> Story[Cycle]:
    """A roll call on the flags is open."""
    story = allowed(*about, present=present, **voting)
    accept(story, AT, call("co-bo", *NOMINEES), CHAIR)
    return story


def hands(voters: tuple[str, ...] = FIVE, **changed: object) -> b.HandsRecorded:
    """All *voters* are for Lạng Sơn; with parts *changed*."""
    usual = {"ballot": "co-bo", "voters": voters, "yes": {"LSN": voters}}
    return b.HandsRecorded.model_validate({**usual, **changed})
