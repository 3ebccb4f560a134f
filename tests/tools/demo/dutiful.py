"""A simulated cluster in which every party performs exactly its required tasks, as the available actions propose them."""

from collections.abc import Iterator, Sequence
from datetime import date, timedelta
from typing import Any, Final

from tests.support.story import local
from tests.system.together import SERVICES, Together
from tests.units import year_2020 as year
from thidua.contracts import EventData, upcast
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.offers import Offer, offers

SINCE: Final = date(2009, 2, 13)
MINUTE: Final = timedelta(minutes=1)
MOST: Final = 60
"""The maximum number of days until no required task remains."""


class Dutiful:
    """A year of *units* that starts from an empty registry; ``done`` lists each publisher and event in order."""

    def __init__(self, units: Sequence[str], **regulation: Any) -> None:
        self.together, self.units = Together(), tuple(units)
        self.now = local("2020-03-02 08:00")
        self.done: list[tuple[str, EventData]] = []
        self.answers: dict[type[EventData], dict[str, Any]] = {
            u.RegulationIssuedV4: dict(upcast(year.regulation(**regulation))),
            u.RulebookAdoptedV5: {**dict(upcast(year.rulebook())), "adopted_on": date(2020, 3, 1)},
        }
        self._initialise()

    def run(self) -> None:
        """Perform all required tasks, day by day, until none remains."""
        for _ in range(MOST):
            busy = False
            while self.work():
                busy = True
            if not busy and not self._open_ballots():
                return
            self.now += timedelta(days=1)
            self.together.settle(self.now)
        msg = f"something is still owed: {[offer.data for _, offer in self.owed()]}"
        raise AssertionError(msg)

    def work(self) -> bool:
        """Have each party perform one required task, and return whether any did."""
        before = len(self.done)
        for source in self.sources:
            for offer in self.owed_by(source):
                data = self._fill_in(offer.data)
                self.together.accepts(self.now, source, data, offer.subject)
                self.done.append((source, data))
                self.now += MINUTE
                break
        return len(self.done) > before

    @property
    def sources(self) -> tuple[str, ...]:
        return (year.MINISTRY, *(f"/units/{unit}" for unit in self.units))

    def owed(self) -> Iterator[tuple[str, Offer]]:
        for source in self.sources:
            for offer in self.owed_by(source):
                yield source, offer

    def owed_by(self, source: str) -> Iterator[Offer]:
        """Yield the current required tasks of *source*, except key registrations, whose proofs cannot be made here."""
        for offer in self.offered(source):
            if offer.is_required and not isinstance(offer.data, u.KeyRegistered):
                yield offer

    def offered(self, source: str) -> Iterator[Offer]:
        for story in self.together.stories.values():
            for subject in (year.AUTHORITY, year.CYCLE):
                yield from offers(story.judge, story.fold.view(), subject, source, self.now)

    def _fill_in(self, data: EventData) -> EventData:
        """Return *data* with the fields filled in that a user would have to supply."""
        values = dict(self.answers.get(type(data), {}))
        match data:
            case b.VoteCast(marks=marks):
                values["marks"] = dict.fromkeys(marks, "yes")
            case b.CouncilVoted(present=present, votes=votes):
                values["votes"] = dict.fromkeys(votes, present)
            case b.BallotOpened(previous=None, nominees=nominees):
                # A unit nominated for one title is barred from another.
                values["nominees"] = nominees[:1]
            case _:
                pass
        return data.model_copy(update=values)

    def _open_ballots(self) -> bool:
        state = self.together.stories["ballots"].fold.cycle(year.CYCLE)
        return any(ballot.state == "open" for ballot in state.ballots.values())

    def _initialise(self) -> None:
        opened = u.LogOpened(
            origin="sandbox/dutiful",
            format=1,
            partition="p0",
            sandbox=True,
            root_kid="BVHTTDL/root",
            root_alg="EdDSA",
            root_spki="A" * 60,
        )
        self.together.add_unvalidated(self.now, year.MINISTRY, opened)
        ministry = u.AuthorityEstablished(authority=year.AUTHORITY, name_vi="Bộ")
        self.together.add_unvalidated(self.now, year.MINISTRY, ministry)
        for service in SERVICES:
            newest = u.JudgeActivatedV2(service=service, version=NEWEST, at_once=True)
            self.together.add_unvalidated(self.now, year.MINISTRY, newest)
        cluster = {"cluster": year.CLUSTER, "valid_from": SINCE, "basis": "QĐ 486"}
        formed = u.ClusterFormed.model_validate({"name_vi": "Cụm", **cluster})
        self.together.accepts(self.now, year.MINISTRY, formed)
        for unit in self.units:
            self.together.accepts(self.now, year.MINISTRY, year.unit(unit, unit, SINCE))
            joined = u.MembershipStarted.model_validate({"unit": unit, **cluster})
            self.together.accepts(self.now, year.MINISTRY, joined)
