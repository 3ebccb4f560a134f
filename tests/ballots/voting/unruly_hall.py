"""A roll call during which the chair and the deputy send any of their events, and a model of what must hold in it."""

import json
from datetime import timedelta
from functools import cache
from pathlib import Path
lazy from random import Random

from tests.ballots import conference_2020 as conf
from tests.ballots.year_2020 import CHAIR, UNITS, accept
from tests.support.story import local
from thidua.contracts import CONTRACTS, Role, service_of
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.remedies import identifying_fields
from thidua.deciding import Recorded

BALLOT = "bang-khen-bo"
NOMINEE = "LSN"
OFFICERS = (CHAIR, "/units/LCA")
WAIT = timedelta(seconds=30)
WHY = "Ghi nhầm"
OFFICER_TYPES = [
    contract.data
    for contract in CONTRACTS.values()
    if service_of(contract.data.TYPE) == "ballots"
    and {Role.PRESIDING, Role.CHAIR, Role.DEPUTY} & set(contract.data.ROLES)
]
_CLOSELY_RELATED = [
    *[b.AttendanceRecorded] * 3,
    *[b.RollCallClosed] * 3,
    b.HandsRecorded,
    b.WrittenOpinionReceived,
    b.ConferenceTakenOver,
    b.BallotEventWithdrawn,
]


@cache
def _example(kind):
    """Return the type's golden example, made to concern this conference and ballot."""
    golden = Path(__file__).parents[2] / "shared/contracts/golden" / f"{kind.TYPE}.json"
    data = json.loads(golden.read_text("utf-8"))["data"]
    ours = {"conference": conf.CONFERENCE, "ballot": BALLOT}
    return kind.model_validate_json(json.dumps(data | {k: v for k, v in ours.items() if k in data}))


class UnrulyHall:
    """
    The roll call's story, and what an observer in the hall has noted about it.

    ``answers`` holds each unit's counted mark and how it was given: ``own``, ``hand`` or ``relayed``.
    """

    def __init__(self, random: Random, repeat: str, base: str) -> None:
        self.random, self.repeat = random, repeat
        book = conf.book(conf.question(BALLOT, repeat=repeat, base=base))
        book = u.RulebookAdoptedV2.from_former(book).model_copy(update={"by_hands": (BALLOT,)})
        self.story = conf.ready(UNITS, book)
        self.now = local("2020-11-21 09:30")
        first = self._attendance(at_least=5)
        accept(self.story, self.now, first, CHAIR)
        accept(self.story, self.now, conf.call(BALLOT, NOMINEE), CHAIR)
        self.attending, self.attended, self.were_remote = set(), set(), set()
        self.answers, self.changed_at, self.recorded = {}, None, [first]
        self._note_attendance(first)

    @property
    def ballot(self):
        return self.story.state.ballots[BALLOT]

    def given_as(self, *ways):
        return {unit for unit, (_, way) in self.answers.items() if way in ways}

    def let_time_pass(self):
        self.now += timedelta(seconds=self.random.choice((0, 0, 1, 5, 29, 30, 31)))
        self.story.due(at=self.now)

    def vote(self):
        """Let a member vote or correct its vote. Return the unit, the event and whether it was recorded."""
        undecided = sorted(self.attended - self.given_as("own"))
        unit = self.random.choice(self.random.choice((undecided or UNITS,) * 3 + (UNITS,)))
        mark = self.random.choice(("yes", "no"))
        data = b.VoteCast(ballot=BALLOT, marks={NOMINEE: mark})
        if self.random.random() < 0.2:
            data = b.VoteCorrected(ballot=BALLOT, marks=data.marks, reason=WHY)
        is_recorded = isinstance(self.story.when(self.now, f"/units/{unit}", data), Recorded)
        if is_recorded:
            self.answers[unit] = mark, "own"
        return unit, data, is_recorded

    def interfere(self):
        """Let an officer send, correct or withdraw an event. Return it if it was recorded."""
        random = self.random
        data = self._officers_event(random.choice(random.choice((OFFICER_TYPES, _CLOSELY_RELATED))))
        source, correction = random.choice(OFFICERS), random.choice((None, None, None, WHY))
        if not isinstance(self.story.when(self.now, source, data, correction=correction), Recorded):
            return None
        self.recorded.append(data)
        withdrawn = data.event if isinstance(data, b.BallotEventWithdrawn) else None
        if isinstance(data, b.AttendanceRecorded):
            self._note_attendance(data)
        elif withdrawn == b.AttendanceRecorded.word():
            self.attending = set()
        elif isinstance(data, b.HandsRecorded):
            kept = {unit: one for unit, one in self.answers.items() if one[1] != "hand"}
            self.answers = kept | {k: (v[NOMINEE], "hand") for k, v in data.votes().items()}
        elif isinstance(data, b.WrittenOpinionReceived):
            way = "own" if source == f"/units/{data.member}" else "relayed"
            self.answers[data.member] = data.marks[NOMINEE], way
        elif withdrawn == b.WrittenOpinionReceived.word() and (
            data.item["member"] not in self.ballot.votes
        ):
            self.answers.pop(data.item["member"], None)
        changes = b.AttendanceRecorded | b.ConferenceTakenOver | b.ConferenceOpened
        if isinstance(data, changes) or withdrawn == b.AttendanceRecorded.word():
            self.changed_at = self.now
        return data

    def _note_attendance(self, data):
        self.attending = {*data.present, *data.remote}
        self.attended |= self.attending
        self.were_remote |= {*data.remote}

    def _attendance(self, at_least):
        units = self.random.sample(UNITS, self.random.randint(at_least, len(UNITS)))
        remote = self.random.choice((0, 0, 1, 2))
        return conf.attendance(units[remote:], units[:remote])

    def _officers_event(self, kind):
        random = self.random
        if kind is b.AttendanceRecorded:
            return self._attendance(at_least=3)
        if kind is b.HandsRecorded:
            open_to_hands = sorted(self.attended - self.given_as("own", "relayed")) or UNITS
            voters = tuple(random.sample(open_to_hands, random.randint(1, len(open_to_hands))))
            split = random.randint(0, len(voters))
            hands = {"yes": {NOMINEE: voters[:split]}, "no": {NOMINEE: voters[split:]}}
            return b.HandsRecorded(ballot=BALLOT, voters=voters, reason=WHY, **hands)
        if kind is b.WrittenOpinionReceived:
            absent = sorted({*UNITS} - self.attending) or UNITS
            return conf.opinion(BALLOT, random.choice(absent), NOMINEE)
        if kind is b.ConferenceTakenOver:
            return kind(conference=conf.CONFERENCE, chair_absent="Đi công tác")
        if kind is b.BallotEventWithdrawn:
            item = random.choice([one for one in self.recorded if not isinstance(one, kind)])
            return kind(event=item.word(), item=identifying_fields(item), reason=WHY)
        return _example(kind)
