"""The three services' pure judges over one shared log, where each applies and reacts to what the others record."""

from collections.abc import Callable, Iterable
from copy import copy
from datetime import datetime, timedelta
from typing import Any, Final

from services.ballots.domain import JUDGE as BALLOTS
from services.pledges.domain import JUDGE as PLEDGES
from services.units.domain import JUDGE as UNITS
from tests.pledges.scenarios import draft, signed
from tests.support.story import Story, local
from tests.units import scenarios
from tests.units import year_2020 as year
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.contract import service_of
from thidua.deciding import Judge, Judgement, Recorded
lazy from thidua.contracts import Event, EventData
lazy from thidua.deciding.registry import Frame

NEXT: Final = "BVHTTDL/BGPB/2021"
CONFERENCE: Final = "tong-ket-2020"
SERVICES: Final = ("units", "ballots", "pledges")


class Together:
    """One log and its three judges; after every event, each service records the derived events that are due."""

    def __init__(self, authority: str = year.AUTHORITY, cycle: str = year.CYCLE) -> None:
        judges: tuple[Judge[Any], ...] = (UNITS, BALLOTS, PLEDGES)
        self.stories: dict[str, Story[Any]] = {
            judge.service: Story(judge, authority=authority, cycle=cycle) for judge in judges
        }
        self.events: list[Event] = []

    def branch(self) -> Together:
        """Return an independent copy, which can be continued without affecting this log."""
        other = copy(self)
        other.stories = {service: story.branch() for service, story in self.stories.items()}
        other.events = [*self.events]
        return other

    def add_unvalidated(self, at: str | datetime, source: str, data: EventData) -> None:
        """Add *data* to the log without judging it, as for genesis entries."""
        self._story(data).given(at, source, data)
        self._share()

    def publish_event(
        self,
        at: str | datetime,
        source: str,
        data: EventData,
        subject: str | None = None,
        **attributes: Any,
    ) -> Judgement:
        """Submit *data* and return the verdict, after every service has recorded the derived events that are due."""
        judgement = self._story(data).when(at, source, data, subject, **attributes)
        self._share()
        self.settle(local(at) if isinstance(at, str) else at)
        return judgement

    def accepts(
        self, at: str | datetime, source: str, data: EventData, subject: str | None = None
    ) -> None:
        """Submit *data* and assert that it is recorded."""
        judgement = self.publish_event(at, source, data, subject)
        assert isinstance(judgement, Recorded), (data, judgement)

    def settle(self, at: str | datetime) -> None:
        """Have every service record the derived events that are due at time *at*, for every cycle."""
        for _ in range(20):
            before = len(self.events)
            for story in self.stories.values():
                for subject in story.fold.subjects():
                    story.due(subject, at)
                    self._share()
            if len(self.events) == before:
                return
        msg = "the services never come to rest"
        raise AssertionError(msg)

    def told[Data: EventData](self, kind: type[Data], subject: str = year.CYCLE) -> list[Data]:
        """Return the data of the recorded events of one type and subject, in order."""
        return [
            event.data
            for event in self.events
            if isinstance(event.data, kind) and event.subject == subject
        ]

    def event(self, kind: type[EventData], number: int = -1) -> Event:
        """Return the recorded event of a type at index *number* (default: the last)."""
        return [event for event in self.events if isinstance(event.data, kind)][number]

    def frames(self, subject: str) -> list[Frame]:
        """Return each service's copy of a cycle's frame."""
        return [story.fold.cycle(subject).frame for story in self.stories.values()]

    def _story(self, data: EventData) -> Story[Any]:
        service = service_of(data.TYPE)
        assert service is not None
        return self.stories[service]

    def _share(self) -> None:
        """Apply one service's newly recorded events to the other services."""
        known = len(self.events)
        for story in self.stories.values():
            new = story.events[known:]
            if new:
                for other in self.stories.values():
                    if other is not story:
                        other.fold.apply_all(new)
                        other.events.extend(new)
                self.events.extend(new)
                return


def unchanged(data: EventData) -> EventData:
    """Return *data* unchanged."""
    return data


def opened(
    until: str = "2020-01-31 00:00", change: Callable[[EventData], EventData] = unchanged
) -> Together:
    """Play the year 2020 up to the local time *until*, passing each event through *change*."""
    together = Together()
    told = sorted(scenarios.closed().events, key=lambda event: event.rx)
    for event in told:
        if event.rx >= local(until):
            break
        if event.source.startswith("/services/"):
            continue
        data = change(event.data)
        if isinstance(data, u.LogOpened | u.JudgeActivatedV2 | u.AuthorityEstablished):
            together.add_unvalidated(event.rx, event.source, data)
        else:
            together.accepts(event.rx, event.source, data, event.subject)
        if isinstance(data, u.RulebookAdopted):
            together.accepts("2020-03-20 09:10", year.CHAIR, change(draft()))
            for code in year.UNITS:
                together.accepts("2020-03-20 09:30", f"/units/{code}", change(signed(code)))
    return together


def ranked(change: Callable[[EventData], EventData] = unchanged) -> Together:
    """Play the year 2020, with its pledge, up to the closing of scoring."""
    return opened("2020-11-14 00:00", change)


def meeting(together: Together, present: Iterable[str] = year.UNITS) -> Together:
    """Open next year's cycle and start the conference of 21 November."""
    here = tuple(present)
    together.accepts("2020-11-20 08:00", year.MINISTRY, u.CycleOpened(), NEXT)
    together.accepts(
        "2020-11-20 09:00",
        year.CHAIR,
        b.ConferenceConvened(
            conference=CONFERENCE, starts=local("2020-11-21 08:00"), place="Lai Châu"
        ),
    )
    together.accepts("2020-11-21 08:00", year.CHAIR, b.ConferenceOpened(conference=CONFERENCE))
    attending = b.AttendanceRecorded(
        conference=CONFERENCE,
        present=here,
        absent=tuple(code for code in year.UNITS if code not in here),
    )
    together.accepts("2020-11-21 08:05", year.CHAIR, attending)
    ranking = together.told(u.RankingConsolidated)[-1].version
    accepted = b.ScoresAccepted(conference=CONFERENCE, ranking=ranking)
    together.accepts("2020-11-21 08:30", year.CHAIR, accepted)
    return together


def call(
    about: str,
    *nominees: str,
    name: str | None = None,
    conference: str | None = CONFERENCE,
    closes: str | datetime = "2020-11-21 11:00",
) -> b.BallotOpened:
    """Return the opening of a roll-call vote on an office for 2021 or a title for 2020."""
    return b.BallotOpened.model_validate(
        {
            "ballot": name or about,
            "conference": conference,
            "about": about,
            "mode": "roll-call",
            "nominees": nominees,
            "for_year": 2021 if about in ("chair", "deputy") else None,
            "closes": local(closes) if isinstance(closes, str) else closes,
        }
    )


def elect(
    together: Together,
    office: str,
    unit: str,
    *,
    by: str = year.CHAIR,
    at: str = "2020-11-21 09:00",
    voters: Iterable[str] = year.UNITS,
    opening: b.BallotOpened | None = None,
) -> None:
    """Have all *voters* elect *unit* by roll call, and advance to the ballot's closing (by default 20 minutes later)."""
    ballot = opening or call(office, unit, closes=local(at) + timedelta(minutes=20))
    together.accepts(at, by, ballot)
    for code in voters:
        vote = b.VoteCast(ballot=ballot.ballot, marks={unit: "yes"})
        together.accepts(at, f"/units/{code}", vote)
    assert ballot.closes is not None
    together.settle(ballot.closes)


def elected() -> Together:
    """Play the year up to the election of Lào Cai and Hà Giang for 2021."""
    together = meeting(ranked())
    elect(together, "chair", "LCA")
    elect(together, "deputy", "HGI", at="2020-11-21 09:30")
    return together
