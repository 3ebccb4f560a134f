"""A replay of a scenario's log that exposes the actions available to each publisher before each of its events."""

from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import Any, Final

from services.tools.demo.sandbox import JUDGES
from tests.support.played import played
from thidua.contracts import Event, service_of, upcast
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.deciding import Recorded
from thidua.deciding.log_index import datetime_from_ms, open_jws
from thidua.deciding.offers import Offer, offers
from thidua.deciding.state import Folded
from thidua.log import Entry, read_entry
from thidua.signing import parse_jws

NAMES: Final = {
    u.ScoreProtestedV3: "protest",
    u.PointsAdjusted: "adjustment",
    b.ConferenceConvened: "conference",
    b.BallotOpened: "ballot",
    c.CommendationProposed: "commendation",
    p.ExampleReported: "example",
    p.InspectionPlanned: "inspection",
}
"""The identifier field of each event that creates something; the publisher may choose its value."""


class Year:
    """The services' states during the replay of a scenario's log."""

    def __init__(self, scenario: Path, folder: Path) -> None:
        self.folds: dict[str, Folded[Any]] = {one.service: Folded(one) for one in JUDGES}
        self.entries = [read_entry(*one) for one in played(scenario, folder)[1]]

    def user_events(self) -> Iterator[tuple[Entry, Event]]:
        """Yield each entry signed by a user, with its event, before applying it to the states."""
        for entry in self.entries:
            event = open_jws(parse_jws(entry.jws or b""), datetime_from_ms(entry.rx_ms)).event
            service, _, _ = entry.by.partition("/")
            if service in self.folds and not event.source.startswith("/services/"):
                yield entry, event
            if entry.is_recorded:
                for fold in self.folds.values():
                    fold.apply(event)

    def offered(self, event: Event) -> tuple[Offer, ...]:
        """Return the actions that the event's service offers its publisher, for the event's subject and the registry."""
        fold = self.folds[service_of(event.data.TYPE) or ""]
        return tuple(
            offer
            for subject in {event.subject, event.authority}
            for offer in offers(fold.judge, fold.view(), subject, event.source, event.rx)
        )

    def owed(self, source: str, at: datetime) -> list[Offer]:
        """Return all required tasks of *source* at time *at*, from every service."""
        fold = self.folds["units"]
        return [
            offer
            for one in self.folds.values()
            for subject in (fold.root_authority, *fold.subjects())
            for offer in offers(one.judge, one.view(), subject, source, at)
            if offer.is_required
        ]

    def accepts(self, event: Event) -> bool:
        fold = self.folds[service_of(event.data.TYPE) or ""]
        return isinstance(fold.judge.judge(event, fold.view(), event.rx), Recorded)


def is_it(offer: Offer, event: Event) -> bool:
    """Return whether *event* matches an available action, ignoring the fields that a user supplies."""
    data = upcast(offer.data)
    if type(data) is not type(event.data) or offer.subject != event.subject:
        return False
    free = {*offer.asked, NAMES.get(type(data))}
    return all(same(value, getattr(event.data, name)) for name, value in data if name not in free)


def same(one: object, other: object) -> bool:
    """Return whether two values are equal, ignoring the order of tuples."""
    if isinstance(one, tuple) and isinstance(other, tuple):
        return sorted(map(str, one)) == sorted(map(str, other))
    return one == other
