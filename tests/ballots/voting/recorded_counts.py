"""Votes that are recorded from their finished count."""

from tests.ballots import conference_2020 as conf
from tests.ballots.year_2020 import CHAIR, UNITS, accept
from thidua.contracts import ballots as b

AT = "2020-11-21 09:30"
FLAGS = {"LSN": 7, "LCA": 6, "LCH": 5, "SLA": 3}


def counted(yes=None, about="co-bo", voters=7, **changed):
    marks = {
        unit: b.Answers(yes=votes, none=max(0, changed.get("valid", voters) - votes))
        for unit, votes in (yes or FLAGS).items()
    }
    fields = {"ballot": about, "conference": conf.CONFERENCE, "about": about, "marks": marks}
    figures = dict.fromkeys(("issued", "returned", "valid"), voters)
    return b.VoteRecorded(**{"method": "paper", "record": "BB 01", **fields, **figures, **changed})


def without_board(present=UNITS, rulebook=None):
    story = conf.attended(present, rulebook)
    accept(story, AT, b.ScoresAccepted(conference=conf.CONFERENCE, ranking=1), CHAIR)
    return story
