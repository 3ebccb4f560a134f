"""A year in play: its troubles, its log, the record of what was entered, and the comparisons so far."""

import json
from contextlib import contextmanager
from copy import deepcopy
from datetime import date, datetime, time, timedelta
from random import Random
from typing import NamedTuple

from tests.rules.troubled.outlets import Outlets
from tests.rules.troubled.record import CYCLE, YEAR, Record
from tests.rules.troubled.statements import UnreadableError
from tests.snapshots.log import Log
from thidua.clock import LOCAL
from thidua.deciding.judge_versions import NEWEST

_STEP = timedelta(seconds=10)
TROUBLES = (
    "school year",
    "several deputies",
    "refused deputy",
    "newcomer",
    "departure",
    "merger",
    "new name",
    "continued pledge",
    "revised target",
    "extended deadline",
    "empty report",
    "changed quota",
    "failed appraisal",
    "lost council vote",
    "annulment",
    "corrections",
    "records on behalf",
    "summed target",
    "deduction",
    "written opinion",
    "another body's award",
)


class StoryRefusedError(Exception):
    """A judge disagrees with the generator's record."""


class Comparison(NamedTuple):
    fact: str
    outlet: str
    when: str
    shown: object
    expected: object

    def __str__(self):
        return (
            f"{self.outlet} ({self.fact}) {self.when}: shown {self.shown}, expected {self.expected}"
        )


class Year:
    """The year of one seed. ``reached`` has the troubles, event types and kinds of paper that have been played."""

    def __init__(self, seed, folder, troubles=None, judge_version=NEWEST):
        self.rng = Random(seed)
        self._troubles = {trouble for trouble in TROUBLES if self.rng.random() < 0.85}
        if troubles is not None:
            self._troubles = troubles
        self.reached = set()
        self.comparisons = []
        first_day = date(YEAR, 1, 1)
        if self.meets("school year"):
            first_day = date(YEAR, 9, 1)
        self.record = Record(first_day, today=first_day)
        self.go_to(-350)
        self.log = Log(folder, self.now, judge_version)
        self.outlets = Outlets(self.log, folder, lambda: self.now)

    @property
    def leader(self):
        """The unit that acts as chair."""
        return self.record.officers()[0]

    def meets(self, trouble):
        """Return whether the year has this trouble, which the caller must then play."""
        if trouble in self._troubles:
            self.reached.add(trouble)
        return trouble in self._troubles

    def go_to(self, number):
        """Move to the morning of a day, counted from the year's first."""
        self.record.today = self.record.day(number)
        self.now = datetime.combine(self.record.today, time(8), LOCAL)

    def recent_day(self):
        """Draw the date of a paper that is entered today."""
        return self.record.today - timedelta(days=self.rng.randint(1, 3))

    def send(self, signer, word, fields, cycle=CYCLE, **attributes):
        """Return the judge's answer: ``recorded``, or the code of the refusal."""
        self.now += _STEP
        heading = f"{signer} {word}"
        refusal = self.log.send(self.now, cycle, heading, self.as_text(fields), **attributes)
        return refusal or "recorded"

    @staticmethod
    def as_text(fields):
        """The log takes numbers and dates as text, as a YAML file gives them."""
        return json.loads(json.dumps(fields, default=str), parse_int=str)

    def enter(self, signer, word, attributes=None, **fields):
        """Send an event that the story needs."""
        answer = self.send(signer, word, fields, **(attributes or {}))
        if answer != "recorded":
            raise StoryRefusedError(f"{answer} for {signer} {word} {fields}")

    def advance_clock(self):
        """Make today the site's day, which in a sandbox is that of the last entry."""
        self.enter("SYT", "clock-advanced", to=(self.now + _STEP).isoformat())

    def check(self, *checks):
        for check in checks:
            with self.reading(check.__name__):
                self.compare_all(check.__name__, check(self.outlets, self.record))

    def compare_all(self, outlet, statements):
        for fact, place, shown, expected in statements:
            self.compare(fact, f"{outlet}: {place}", shown, expected)

    def compare(self, fact, outlet, shown, expected):
        when = f"on {self.record.today}"
        if self.outlets.as_of:
            when = f"as of {self.record.today}"
        self.comparisons.append(Comparison(fact, outlet, when, shown, deepcopy(expected)))

    @contextmanager
    def reading(self, outlet):
        """Count an unreadable outlet as a mismatch, so that the year goes on."""
        try:
            yield
        except UnreadableError as error:
            self.compare("unreadable", outlet, str(error), "an answer")
