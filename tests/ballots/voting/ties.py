"""A vote that ends in a tie, and the conference's decision on it."""

from typing import Final

from services.ballots.domain import JUDGE, Cycle
from tests.ballots import conference_2020 as conf
from tests.ballots.conference_2020 import CONFERENCE, book, call, equal_in_rank, judged_by, question
from tests.ballots.year_2020 import CHAIR, UNITS, accept
from tests.support.story import Story, local
from thidua.contracts import ballots as b
from thidua.contracts.rulebook import TieRule

TIES: Final = (TieRule(by="base"), TieRule(by="conference"))


def voted(
    about: str = "co-bo",
    *nominees: str,
    ranked_equal: tuple[str, ...] = ("HGI", "SLA"),
    ties: tuple[TieRule, ...] = TIES,
    version: int = JUDGE.version,
    tie: str = "ranking",
) -> Story[Cycle]:
    """One place, one round, and every member for every one of *nominees*."""
    asked = question(about, form="agree", places=1, rounds=1, tie=tie)
    rules = book(asked).model_copy(update={"ties": ties})
    story = conf.ready(rulebook=rules)
    story = judged_by(story, version)
    equal_in_rank(story, *ranked_equal)
    names = nominees or ("HGI", "SLA")
    accept(story, "2020-11-21 08:40", call(about, *names, closes=local("2020-11-21 09:30")), CHAIR)
    conf.all_cast(story, "2020-11-21 09:00", about, dict.fromkeys(UNITS, names))
    story.due(at="2020-11-21 09:30")
    return story


def decision(*chosen: str, **changed: object) -> b.TieDecided:
    """The conference's decision on the flag."""
    given = {
        "ballot": "co-bo",
        "conference": CONFERENCE,
        "chosen": chosen,
        "reason": "Giơ tay: 5/7",
    }
    return b.TieDecided.model_validate({**given, **changed})
