"""
A year without a storyline. Required offers move it on, and optional ones are taken in between.

A party takes each required offer on a day that it draws near the deadline, and sometimes after it.
"""

import json
from collections import Counter, deque
from datetime import datetime, timedelta
from typing import override

from pydantic import ValidationError

from tests.rules.troubled import founding
from tests.rules.troubled.changes import change_registry, draw_changes
from tests.rules.troubled.offered import answers, terms
from tests.rules.troubled.offered.history import History
from tests.rules.troubled.offered.judges import Offers
from tests.rules.troubled.record import NAMES, YEAR
from tests.rules.troubled.year import StoryRefusedError, Year
from tests.snapshots.log import AUTHORITY, FIRST_JUDGE_VERSION
from tests.units.any_events import withdrawal_of
from thidua.contracts import CONTRACTS
from thidua.contracts.remedies import REMEDIES, identifying_fields
from thidua.deciding.judge_versions import NEWEST
from thidua.log.entry import read_entry
from thidua.signing import parse_jws

FIXED_YEARS = 3
"""The first seeds, which have most setbacks. They keep their judge version, because a new offer redraws a year."""
_LAST_DAY = 420
_MOST_ROUNDS = 120
_ATTEMPTS = 4
_SHORTCUTS = ("scoring-closed", "conference-convened", "conference-closed", "cycle-closed")
"""Taken after the other required offers, or if none is left, because they would cut most years short."""
_NEVER = ("election-drafted",)
"""A secret ballot goes on only with the trustees' proofs, which no offer has."""


class OfferedYear(Year):
    """A year whose ``history`` has its recorded events, and whose ``offers`` are the current ones."""

    def __init__(self, seed, folder):
        judge_version = NEWEST
        if seed < FIXED_YEARS:
            judge_version = FIRST_JUDGE_VERSION
        super().__init__(seed, folder, judge_version=judge_version)
        self.history = History()
        self._read = len(self.log.raw)
        self._planned = {}
        self._chosen = Counter()
        self._recent = deque(maxlen=3)
        self.offers = Offers(self)

    @override
    def send(self, *arguments, **attributes):
        answer = super().send(*arguments, **attributes)
        self.offers = Offers(self, self.offers)
        for raw in self.log.raw[self._read :]:
            self._read += 1
            entry = read_entry(self._read, raw)
            if entry.is_recorded:
                envelope = json.loads(parse_jws(entry.jws).payload)
                self.reached.add(envelope["type"].split(".")[2])
                self.history.add(envelope, _corrected_item(envelope))
        self.history.end_act()
        return answer

    def mornings(self):
        """Play the year, and yield at the start of each day on which somebody acts."""
        changes = draw_changes(self)
        self._open()
        number = 5
        while not self.history.all("cycle-closed"):
            self._work()
            later = [day for day in changes.values() if day > number]
            number = min([self._next_day(number), *later])
            if number > _LAST_DAY:
                return
            change_registry(self, changes, number)
            self.advance_clock()
            yield

    def _open(self):
        founding.found_cluster(self, **terms.draw_organisation(self))
        self.go_to(5)
        for number in (YEAR, YEAR + 1):
            self.enter("SYT", "calendar-published", year=number, holidays=[f"{number}-09-02"])
        self.enter("SYT", "regulation-issued", **terms.draw_regulation(self))
        self.outlets.subscribe([*NAMES, AUTHORITY])
        self.enter("SYT", "cycle-opened")
        self.enter("SYT", "recording-granted", recorder="SYT", units=self.record.members())

    def _work(self):
        """Take all that is planned for today, and what follows from it at once."""
        for _ in range(_MOST_ROUNDS):
            self._take_optional()
            due = list(filter(self._is_due, self.offers.required))
            if not due:
                return
            # Each party takes one offer, so that optional ones can come between the others.
            self.rng.shuffle(due)
            due.sort(key=lambda action: action.word not in _SHORTCUTS)
            for action in {action.party: action for action in due}.values():
                if current := self.offers.renewed(action):
                    self._take(current)
        raise StoryRefusedError(f"the required offers never end: {self._recent[-1][0].word}")

    def _next_day(self, number):
        if self.offers.required:
            day = min(map(self._day_of, self.offers.required))
            return max(number + 1, (day - self.record.first_day).days)
        unplayed = [word for word in _SHORTCUTS if not self.history.all(word)]
        shortcuts = [action for word in unplayed for action in self.offers.of_type(word)]
        if shortcuts and number > 330:
            self._take(shortcuts[0])
        return number + 10

    def _is_due(self, action):
        return self._day_of(action) <= self.record.today

    def _day_of(self, action):
        if action.name not in self._planned:
            self._planned[action.name] = self._draw_day(action)
        return self._planned[action.name]

    def _draw_day(self, action):
        today = self.record.today
        is_in_hall = {"conference", "ballot", "nominee"} & action.fields.keys()
        if is_in_hall or isinstance(action.offer.due, datetime):
            return today
        if action.last_day is None:
            return today + timedelta(days=self.rng.choice((0, 2)))
        if self.rng.random() < 0.1:
            return action.last_day + timedelta(days=2)
        soon = today + timedelta(days=2)
        if action.word in {"rulebook-adopted", "pledge-drafted", "scoring-closed"}:
            # Their deadline is that of a later step, which needs time too.
            return soon
        return max(min(soon, action.last_day), action.last_day - timedelta(days=4))

    def _take_optional(self):
        """Perhaps take an optional offer. A type is much less likely each time that it was chosen."""
        words = [word for word in self.offers.optional_types() if word not in _SHORTCUTS + _NEVER]
        while True:
            weights = [0.04 ** self._chosen[word] for word in words]
            [word] = self.rng.choices([None, *words], [1.5, *weights])
            if word is None:
                return
            if optional := [one for one in self.offers.of_type(word) if not one.offer.is_required]:
                self._chosen[word] += 1
                self._take(self.rng.choice(optional))
                return
            words.remove(word)

    def _take(self, action):
        self._planned.pop(action.name, None)
        for _ in range(_ATTEMPTS):
            fields = answers.fill_in(self, action)
            if self._try(action, fields):
                break
        else:
            fields = answers.prefilled(self, action)
            answer = self.send(action.party, action.word, fields, action.offer.subject)
            if answer != "recorded":
                # A ballot's time can end between the offer and the event.
                return
        self._recent.append((action, fields))
        if self.rng.random() < 0.06:
            self._remedy(*self.rng.choice(self._recent))

    def _try(self, action, fields, **attributes):
        signer = action.party
        if signer != AUTHORITY and self.rng.random() < 0.05:
            stated = self.record.today.isoformat()
            attributes |= {"onbehalfof": signer, "document": "CV 23", "stated": stated}
            signer = AUTHORITY
        try:
            answer = self.send(signer, action.word, fields, action.offer.subject, **attributes)
        except ValidationError:
            return False
        return answer == "recorded"

    def _remedy(self, action, fields):
        """Correct or withdraw a recent act, if the judge allows it."""
        kind = type(action.offer.data)
        if self.rng.random() < 0.5:
            self._try(action, answers.fill_in(self, action), correction="Nhập nhầm")
        elif getattr(REMEDIES[kind], "withdrawn_by", ()):
            withdrawal = withdrawal_of(
                action.offer.data.model_copy(update=self.log.resolve(fields))
            )
            self.send(AUTHORITY, withdrawal.word(), withdrawal.model_dump(), action.offer.subject)


def _corrected_item(envelope):
    if not envelope.get("correction"):
        return None
    kind = CONTRACTS[envelope["type"]].data
    return identifying_fields(kind.model_validate_json(json.dumps(envelope["data"])))
