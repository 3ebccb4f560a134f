"""What is kept about each vote, agreement and award, so that it can be computed again."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Final

from thidua.contracts import Event
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding.frozen import omit, replace
from thidua.deciding.registry import Frame
lazy from services.ballots.domain.event_context import UnitTitle
lazy from services.ballots.domain.state import Cycle

ResultKey = tuple[str, str, str | None]
"""A result's kind, its ballot or title, and its unit."""
FOLLOWED: Final = (
    b.BallotOpened,
    b.TitleAgreed,
    b.VoteRecorded,
    b.TallyPublished,
    b.ProposalRecorded,
    b.ConferenceOpened,
    b.AttendanceRecorded,
    b.QuotaSet,
    b.AwardDecidedV2,
    b.AwardDowngraded,
    u.RankingRechecked,
    u.CycleClosed,
)


@dataclass(frozen=True)
class Occasion:
    """
    The circumstances of a vote or an agreement. A correction changes them, but a later fact does not.

    - ``then`` is the cycle just before the question was put, and ``attending`` who attended at the count.
    - ``final_attendance`` is set once a later record replaces that attendance, which can then not be corrected.
    - ``final_quotas`` is set once the authority has set a later quota for the title.
    """

    opening: b.BallotOpened | b.TitleAgreed
    rx: datetime
    day: date
    rulebook: int
    then: Cycle
    attending: frozenset[str]
    tally: b.TallyPublished | None = None
    final_attendance: frozenset[str] | None = None
    final_quotas: Mapping[str, int] | None = None
    counted_on: date | None = None
    """The day of the outcome. A written or secret ballot may close days after it was opened."""

    @property
    def about(self) -> str:
        opening = self.opening
        return opening.title if isinstance(opening, b.TitleAgreed) else opening.about

    @property
    def is_decided(self) -> bool:
        return self.tally is not None or isinstance(self.opening, b.TitleAgreed)


@dataclass(frozen=True)
class Rechecks:
    """
    The occasions in log order, the published figures, and the latest comparison of each result.

    ``cause`` is the hash of the event that the next comparison names as its cause. ``noticed_at`` is the arrival
    time of the latest event that this topic followed.
    """

    occasions: Mapping[str, Occasion] = field(default_factory=dict)
    counts: Mapping[str, b.VoteRecorded] = field(default_factory=dict)
    proposals: Mapping[UnitTitle, b.ProposalRecorded] = field(default_factory=dict)
    rewards: Mapping[UnitTitle, int] = field(default_factory=dict)
    found: Mapping[ResultKey, b.ResultRechecked] = field(default_factory=dict)
    cause: str = ""
    noticed_at: datetime | None = None
    verified_inputs: list[object] = field(default_factory=list, init=False, repr=False)
    """The other facts for which ``found`` was verified as current; empty in a copy."""


@dataclass(frozen=True, kw_only=True)
class State:
    rechecks: Rechecks = field(default_factory=Rechecks, repr=False, compare=False)


def evolve(cycle: Cycle, event: Event) -> Cycle:
    """Note *event*. This must run before the event's own topic, because it keeps what that topic replaces."""
    rechecks = _noted(cycle.rechecks, cycle, event)
    return replace(cycle, rechecks=replace(rechecks, cause=event.hash, noticed_at=event.rx))


def _noted(rechecks: Rechecks, cycle: Cycle, event: Event) -> Rechecks:  # noqa: PLR0911 - a flat dispatch
    match data := event.data:
        case b.BallotOpened() | b.TitleAgreed():
            occasion = _occasion(data, cycle, event)
            return replace(rechecks, occasions={**rechecks.occasions, data.ballot: occasion})
        case b.VoteRecorded():
            return replace(rechecks, counts={**rechecks.counts, data.ballot: data})
        case b.TallyPublished():
            # A retyped count is published under the original rules, so its figures must be restated again.
            restated = rechecks.found.get(("ballot", data.ballot, None))
            if restated is not None and restated.cause is None:
                rechecks = replace(
                    rechecks, found=omit(rechecks.found, ("ballot", data.ballot, None))
                )
            return _with_changed(
                rechecks,
                lambda one: one.opening.ballot == data.ballot,
                lambda one: replace(
                    one,
                    tally=data,
                    attending=attending(one.opening, cycle),
                    counted_on=one.counted_on or event.day,
                ),
            )
        case b.ProposalRecorded(unit=unit, title=title):
            proposals = {**rechecks.proposals, (unit, title): data}
            found = omit(rechecks.found, ("proposal", title, unit))
            return replace(rechecks, proposals=proposals, found=found)
        case b.AwardDecidedV2(unit=unit, award=title) | b.AwardDowngraded(unit=unit, to=title):
            return replace(rechecks, rewards={**rechecks.rewards, (unit, title): data.reward})
        case b.ConferenceOpened() if event.correction is not None:
            return _with_changed(
                rechecks,
                lambda one: one.opening.conference == data.conference,
                lambda one: replace(
                    one,
                    day=event.stated or one.day,
                    counted_on=one.counted_on and (event.stated or one.counted_on),
                ),
            )
        case b.AttendanceRecorded() if event.stated is not None:
            # A list that is entered afterwards from paper describes the whole sitting.
            return rechecks
        case b.AttendanceRecorded() | b.ConferenceOpened() if event.correction is None:
            earlier = cycle.conferences[data.conference].attending
            # After a withdrawal, the new record takes the place of the old one.
            return _with_changed(
                rechecks,
                lambda one: (
                    one.opening.conference == data.conference
                    and one.is_decided
                    and one.final_attendance is None
                ),
                lambda one: replace(one, final_attendance=earlier or None),
            )
        case b.QuotaSet() if event.correction is None:
            return _with_changed(
                rechecks,
                lambda one: one.about == data.title and one.final_quotas is None,
                lambda one: replace(one, final_quotas=cycle.decisions.quotas),
            )
        case b.ResultRechecked():
            key = (data.kind, data.name, data.unit)
            return replace(rechecks, found={**rechecks.found, key: data})
        case _:
            return rechecks


def attending(opening: b.BallotOpened | b.TitleAgreed, cycle: Cycle) -> frozenset[str]:
    """Return the units that attend the conference of a vote or an agreement, if it has one."""
    conference = cycle.conferences.get(opening.conference or "")
    return frozenset() if conference is None else conference.attending


def _occasion(opening: b.BallotOpened | b.TitleAgreed, cycle: Cycle, event: Event) -> Occasion:
    frame = cycle.frame
    # Without the parts that no recount reads, so that their old versions do not stay in memory.
    then = replace(cycle, frame=Frame(frame.subject), rechecks=Rechecks(), elections={})
    rulebook = 0 if frame.rulebook is None else frame.rulebook.version
    return Occasion(opening, event.rx, event.day, rulebook, then, attending(opening, cycle))


def _with_changed(
    rechecks: Rechecks, test: Callable[[Occasion], bool], change: Callable[[Occasion], Occasion]
) -> Rechecks:
    occasions = {
        name: change(one) if test(one) else one for name, one in rechecks.occasions.items()
    }
    return replace(rechecks, occasions=occasions)
