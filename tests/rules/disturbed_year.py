"""A simulated cluster that completes its year while units randomly merge, leave, are suspended or are absent."""

from collections import Counter
from collections.abc import Callable
from datetime import date, datetime, timedelta
from typing import Any, Final, Literal
lazy from random import Random

from tests.rules.short_year import initial_cluster
from tests.support.story import local
from tests.units import year_2020 as year
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.base import Deadline
from thidua.contracts.rulebook import Deadlines
from thidua.deciding import Recorded, Refused
from thidua.deciding.registry import Registry, local_day
from thidua.refusals import Code
lazy from services.ballots.domain import Cycle
lazy from thidua.contracts import EventData

UNITS: Final = ("AAA", "BBB", "CCC", "DDD", "EEE", "FFF", "GGG")
OFFICERS: Final = ("AAA", "BBB")
CONFERENCE: Final = "tong-ket"
AWAY: Final = "Đại diện Cụm trưởng vắng mặt"
Disturbance = Literal["merge", "merge into a new unit", "leave", "suspend", "stay away"]
DISTURBANCES: Final[tuple[Disturbance, ...]] = (
    "merge",
    "merge",
    "merge into a new unit",
    "leave",
    "suspend",
    "stay away",
    "stay away",
    "stay away",
)
_FEWEST: Final = 4
"""The cluster size at which units stop merging or leaving, since a conference of two cannot decide anything."""


class Cluster:
    """
    The units of a cluster on one log; *often* is the probability of a disturbance before each event.

    A unit in ``away`` publishes nothing until it returns, either when the others cannot continue without it
    or at a later stage.
    """

    def __init__(self, chance: Random, often: float) -> None:
        sent = Deadline(date=date(2020, 3, 30), kind="before")
        self.chance, self.often = chance, often
        self.together = initial_cluster(UNITS, OFFICERS, Deadlines(pledge_sent=sent))
        self.now: datetime = local("2020-03-20 08:00")
        self.away: set[str] = set()
        self.happened: Counter[str] = Counter()
        self.units = list(UNITS)

    @property
    def day(self) -> date:
        """The current local date."""
        return local_day(self.now)

    @property
    def registry(self) -> Registry:
        """The registry of units and memberships according to the log."""
        return self.together.stories["units"].fold.registry(year.AUTHORITY)

    @property
    def members(self) -> tuple[str, ...]:
        """The cluster's current members."""
        return self.registry.members(year.CLUSTER, self.day)

    @property
    def here(self) -> tuple[str, ...]:
        """The members that are not absent."""
        return tuple(unit for unit in self.members if unit not in self.away)

    @property
    def voting(self) -> Cycle:
        """The cycle's state in the ballots service."""
        state: Cycle = self.together.stories["ballots"].state
        return state

    def until(self, day: str) -> None:
        """Advance the clock to *day*; absent units may return."""
        self.now = max(self.now, local(f"{day} 08:00"))
        self.together.settle(self.now)
        if self.chance.random() < 0.5:
            self.away.clear()

    def publish(self, source: str, data: EventData) -> Refused | None:
        """Publish *data* and return its refusal, or ``None`` if it is recorded."""
        self.now += timedelta(seconds=10)
        judgement = self.together.publish_event(self.now, source, data)
        return None if isinstance(judgement, Recorded) else judgement

    def authority(self, data: EventData) -> None:
        """Publish *data* as the authority and assert that it is recorded."""
        refused = self.publish(year.MINISTRY, data)
        assert refused is None, (data, refused)

    def each(self, data: type[EventData], **given: Any) -> None:
        """Have every member that is present publish an event of type *data* about itself."""
        for unit in self.members:
            self.disturb()
            if unit in self.here:
                refused = self.publish(f"/units/{unit}", data(unit=unit, **given))
                assert refused is None, (unit, data, refused)

    def led(self, made: Callable[[], EventData]) -> None:
        """Apply a possible disturbance, then have any entitled unit publish the event that *made* builds."""
        self.disturb()
        refused = self.tried(made)
        assert refused is None, (made(), refused, self.away, self.members)

    def tried(self, made: Callable[[], EventData]) -> Refused | None:
        """
        Try to have some unit publish the event that *made* builds; return the refusal, or ``None`` on success.

        The attempts are, in order: the units as they are, a take-over of the conference, officers appointed
        by the authority, and waiting for absent units.
        """
        refused = None
        for way in (self._as_it_is, self._take_over, self._name_officers, self.wait):
            way()
            data = made()
            for unit in self.units:
                if unit in self.away:
                    continue
                refused = self.publish(f"/units/{unit}", data)
                if refused is None:
                    return None
                if refused.code not in _OTHERS_MAY:
                    return refused
        return refused

    def _as_it_is(self) -> None:
        """Change nothing before the first attempt."""

    def _take_over(self) -> None:
        """Have the deputy or acting chair take over the open conference."""
        taken = b.ConferenceTakenOver(conference=CONFERENCE, chair_absent=AWAY)
        if CONFERENCE in self.voting.conferences:
            any(self.publish(f"/units/{unit}", taken) is None for unit in self.here)

    def _name_officers(self) -> None:
        """Have the authority fill any vacant offices."""
        for office in ("chair", "deputy"):
            for unit in self.here:
                named = {"office": office, "unit": unit, "elected_on": self.day, "basis": "QĐ 12"}
                if self.publish(year.MINISTRY, b.OfficerCarriedOver.model_validate(named)) is None:
                    self.happened["office filled by the authority"] += 1
                    break
        self._take_over()

    def wait(self) -> None:
        """Bring all absent units back."""
        if self.away:
            self.happened["wait for who was away"] += 1
        self.away.clear()
        self._take_over()

    def disturb(self) -> None:
        """Apply a random disturbance to a unit, with probability ``often``."""
        if self.chance.random() >= self.often:
            return
        what = self.chance.choice(DISTURBANCES)
        unit, other = self.chance.sample(self.members, 2)
        if what not in {"suspend", "stay away"} and len(self.members) <= _FEWEST:
            return
        if what == "stay away":
            self.away.add(unit)
        elif self._registered(what, unit, other) is not None:
            return
        self.happened[what] += 1

    def _registered(self, what: Disturbance, unit: str, other: str) -> Refused | None:
        """Publish a suspension, departure or merger of *unit*; it is refused if it is a repeat or the unit was created today."""
        if what == "suspend":
            stopped = u.UnitSuspended(unit=unit, reason="Đang được thanh tra", basis="QĐ 7")
            return self.publish(year.MINISTRY, stopped)
        if what == "leave":
            ended = {
                "cluster": year.CLUSTER,
                "unit": unit,
                "last_day": self.day - timedelta(days=1),
            }
            return self.publish(year.MINISTRY, u.MembershipEnded(**ended, basis="QĐ 8"))
        if what == "merge":
            into, units = other, (unit,)
        else:
            into, units = f"N{len(self.units)}", (unit, other)
            self.authority(year.unit(into, into, self.day))
            self.units.append(into)
        merged = u.UnitMerged(units=units, into=into, on=self.day, basis="NQ sắp xếp")
        refused = self.publish(year.MINISTRY, merged)
        if refused is None and into not in self.members:
            since = {"cluster": year.CLUSTER, "unit": into, "valid_from": self.day}
            self.authority(u.MembershipStarted(**since, basis="QĐ 9"))
        return refused


_OTHERS_MAY: Final = frozenset(
    {Code.ROLE_REQUIRED, Code.NOT_MEMBER, Code.UNIT_MERGED, Code.SELF_SCORING}
)
"""The refusal codes that concern the publisher rather than the event, so another unit may succeed."""
