"""The year's events in force, as plain JSON. Like the record, it imports nothing of the product."""

from collections import defaultdict
from typing import NamedTuple

from tests.rules.troubled.record import CYCLE


class _Event(NamedTuple):
    word: str
    data: dict
    cause: int


class History:
    """``played`` has the events of each type, corrected and withdrawn ones too."""

    def __init__(self):
        self.played = defaultdict(list)
        self.publishers = defaultdict(set)
        self._events = []
        self._acts = 0

    def add(self, envelope, item):
        """Add a recorded CloudEvent. If it is a correction, it replaces the last one with the fields of *item*."""
        word = envelope["type"].split(".")[2]
        data = envelope["data"]
        self.played[word].append(data)
        self.publishers[word].add(envelope["source"].rpartition("/")[2])
        if envelope["subject"] != CYCLE:
            return
        if not envelope["source"].startswith("/services/"):
            self._acts += 1
        if word.endswith("-event-withdrawn"):
            self._withdraw(data["event"], data.get("item", {}))
        if envelope.get("correction"):
            self._events.remove(self._matching(word, item)[-1])
        self._events.append(_Event(word, data, self._acts))

    def end_act(self):
        """Keep what a deadline causes next from being withdrawn with the last act."""
        self._acts += 1

    def all(self, word, **fields):
        return [event.data for event in self._matching(word, fields)]

    def last(self, word, **fields):
        return next(reversed(self.all(word, **fields)), None)

    def before(self, word, **fields):
        """Return the history before an event, or all of it if there is no such event."""
        end = min((event.cause for event in self._matching(word, fields)), default=self._acts + 1)
        earlier = History()
        earlier._events = [event for event in self._events if event.cause < end]
        return earlier

    def proposals(self):
        return {(one["unit"], one["title"]) for one in self.all("proposal-recorded")}

    def suspended_units(self):
        words = ("unit-suspended", "suspension-lifted")
        last = {event.data["unit"]: event.word for event in self._events if event.word in words}
        return {unit for unit in last if last[unit] == "unit-suspended"}

    def council_votes(self):
        """Return the last count for each unit and title."""
        return {
            (unit, session["title"]): count
            for session in self.all("council-voted")
            for unit, count in session["votes"].items()
        }

    def outcomes(self):
        """Return the authority's last word on each unit and title, with the event that conferred the award."""
        outcomes = {}
        for word, data, _ in self._events:
            if word == "award-refused":
                outcomes[data["unit"], data["title"]] = ("refused", None)
            elif word == "award-decided":
                outcomes[data["unit"], data["award"]] = ("decided", data)
            elif word in {"award-revoked", "award-downgraded"}:
                award = (data["unit"], data["award"])
                outcomes[award] = ("ended", outcomes[award][1])
            elif word == "ballot-event-withdrawn" and data["event"] == "award-decided":
                # The proposal is open again, even if the withdrawn award had reversed a refusal.
                outcomes.pop((data["item"]["unit"], data["item"]["award"]), None)
            if word == "award-downgraded":
                outcomes[data["unit"], data["to"]] = ("decided", data)
        return outcomes

    def awards(self):
        """Return the events that conferred the awards in force, by unit and title."""
        outcomes = self.outcomes().items()
        return {award: data for award, (state, data) in outcomes if state == "decided"}

    def _matching(self, word, fields):
        return [
            event
            for event in self._events
            if event.word == word
            and all(str(event.data.get(name)) == str(value) for name, value in fields.items())
        ]

    def _withdraw(self, word, item):
        """Drop an event with those derived from it, and a ballot with all that happened in it."""
        cause = self._matching(word, item)[-1].cause
        self._events = [event for event in self._events if event.cause != cause]
        if word == "ballot-opened":
            self._events = [one for one in self._events if one.data.get("ballot") != item["ballot"]]
