"""A conference as those who sit in it see it: what is being decided now, every step with how far it is, and the forms that say it."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.portal.desk.secret_drafts import DRAFTED
from services.portal.desk.secret_setup import set_ups
from services.reporting.projections.awards import awards_of
from services.reporting.projections.ballot_queries import (
    Ballot,
    BallotInFull,
    ballot_in_full,
    ballots_of,
    nominations_of,
)
from services.reporting.projections.conferences import Conference, conferences_of
from services.reporting.projections.eligibility import Verdict, eligibility
from services.reporting.projections.leading import Leading, leading
from services.reporting.projections.organisations import organisation
from services.reporting.projections.pledge_queries import Pledge, pledge
from services.reporting.projections.ranking import ranking
from services.reporting.projections.rules import rulebook
from thidua.contracts.base import next_year
from thidua.deciding.registry import heirs

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence
    from datetime import date

    from services.portal.desk.duties import Task
    from services.portal.desk.secret_setup import SetUp
    from services.reporting.reading import Reading
    from thidua.deciding.registry import Registry

OFFICES: Final = ("chair", "deputy")
_STEPS: Final = {
    "conference-convened": "opening",
    "conference-opened": "opening",
    "conference-taken-over": "opening",
    "conference-adjourned": "opening",
    "attendance-recorded": "attendance",
    "scores-accepted": "scores",
    "ranking-approved": "scores",
    "counting-board-elected": "board",
    "title-agreed": "consent",
    "movement-launched": "pledge",
    "pledge-drafted": "pledge",
    "pledge-signed": "pledge",
    "pledge-declined": "pledge",
    "minutes-issued": "closing",
    "conference-closed": "closing",
    "cluster-report-submitted": "closing",
}
"""The step of each event, in the order in which they are said; those of a ballot belong to what it is about."""
_BEFORE_VOTING: Final = frozenset({"nomination-submitted", DRAFTED})
_NEXT_YEAR: Final = "pledge"
_FIGURES: Final = ("returned", "valid", "invalid", "marks")


class Nominee(NamedTuple):
    """Who was named, by whom, and whether it may be considered; an office has no such rules."""

    unit: str
    by: tuple[str, ...]
    verdict: Verdict | None


class Matter(NamedTuple):
    """What the conference votes on: a title or an office of a year, who is named for it, and its ballots."""

    about: str
    for_year: int | None
    nominees: tuple[Nominee, ...]
    barred: tuple[Verdict, ...]
    ballots: tuple[BallotInFull, ...]
    prepared: SetUp | None = None
    """The secret ballot that is being prepared."""

    @property
    def is_settled(self) -> bool:
        """Whether its last ballot left nothing open."""
        last = self.ballots[-1].ballot if self.ballots else None
        return (
            last is not None
            and last.state == "decided"
            and last.revote is None
            and (last.tie is None or bool(last.tie.chosen) or last.tie.left_to is None)
        )


@dataclass(frozen=True, slots=True)
class Sitting:
    """
    The conference of a year with all that is decided at it.

    ``quorum`` is how many members must take part. ``consent`` are the titles that need no ballot, with whom the conference
    has proposed. ``ahead`` is the pledge of the year after.
    """

    conference: Conference | None
    led: Leading
    members: tuple[str, ...]
    quorum: int
    ranking: int | None
    matters: tuple[Matter, ...]
    consent: Mapping[str, list[str]]
    ahead: Pledge | None
    year: int

    @property
    def attending(self) -> int:
        """How many members are there, in the room or remote."""
        one = self.conference
        return 0 if one is None else len(one.present) + len(one.remote)

    @property
    def now(self) -> BallotInFull | None:
        """The ballot that everybody looks at: the one that is open, else the last."""
        known = [one for matter in self.matters for one in matter.ballots]
        known.sort(key=lambda one: (one.ballot.state == "open", one.ballot.position))
        return known[-1] if known else None

    @property
    def decided(self) -> list[Ballot]:
        """Every ballot that has an outcome, in the order in which they came."""
        known = (one.ballot for matter in self.matters for one in matter.ballots)
        return sorted(
            (one for one in known if one.state == "decided"), key=lambda one: one.position
        )

    def counting(self, full: BallotInFull) -> list[str]:
        """The units of the counting board whose turn it is: a second count is for who had no part in the first."""
        board = [] if self.conference is None else self.conference.board
        counted = {member for one in full.counts for member in one["counters"]}
        left = counted if len(full.counts) == 1 else frozenset()
        return list(dict.fromkeys(one["unit"] for one in board if one["member"] not in left))


def sitting(read: Reading, cycle: str, members: tuple[str, ...]) -> Sitting:
    """The newest conference of a cycle; *members* are the units that belong to it today."""
    year = int(cycle.rpartition("/")[2])
    held = conferences_of(read, cycle)
    rules, ranked = rulebook(read, cycle), ranking(read, cycle)
    voting = None if rules is None else rules.rules.voting
    verdicts = eligibility(read, cycle)
    named = nominations_of(read, cycle)
    full = [ballot_in_full(read, cycle, one.ballot) for one in ballots_of(read, cycle)]
    ballots = [one for one in full if one is not None and one.ballot.state != "void"]
    prepared = set_ups(read, cycle, members)
    matters = []
    for question in () if voting is None else voting.questions:
        about = question.about
        for_year = year + 1 if about in OFFICES else None
        own = [one for one in verdicts if one.title == about]
        by: dict[str, list[str]] = {}
        for one in named:
            if one["about"] == about and one["for_year"] == (for_year or year):
                by.setdefault(one["nominee"], []).append(one["by"])
        judged = {one.unit: one for one in own}
        matters.append(
            Matter(
                about,
                for_year,
                tuple(Nominee(unit, tuple(who), judged.get(unit)) for unit, who in by.items()),
                tuple(one for one in own if not one.eligible),
                tuple(
                    one
                    for one in ballots
                    if one.ballot.about == about and one.ballot.for_year in {None, for_year}
                ),
                prepared.get(about),
            )
        )
    return Sitting(
        held[-1] if held else None,
        leading(read, cycle),
        members,
        0 if voting is None else voting.quorum.needed(len(members)),
        None if ranked is None else ranked.version,
        tuple(matters),
        _agreed(read, cycle),
        pledge(read, next_year(cycle, year + 1)),
        year,
    )


def _agreed(read: Reading, cycle: str) -> dict[str, list[str]]:
    authority, cluster, year = cycle.split("/")
    organised = organisation(read, cluster, int(year), authority)
    proposed = awards_of(read, cycle).rows
    return {
        title: [one.unit for one in proposed if one.award == title and one.order is not None]
        for title in (organised.by_consent if organised else ())
    }


def said_at(task: Task) -> bool:
    """Whether it is something that is said at a conference."""
    data = task.offer.data
    return task.event in _STEPS or hasattr(data, "ballot") or task.event == "nomination-submitted"


def by_step(tasks: Iterable[Task], cycle: str, at: Sitting) -> Mapping[str, list[Task]]:
    """The tasks that belong to the conference, by the step or the matter that they are about, each in its order."""
    ahead = next_year(cycle, at.year + 1)
    about = {one.ballot.ballot: matter.about for matter in at.matters for one in matter.ballots}
    found: dict[str, list[Task]] = {}
    settled = {matter.about for matter in at.matters if matter.is_settled}
    is_called = at.conference is not None and at.conference.state != "closed"
    order = list(_STEPS)
    for task in sorted(tasks, key=lambda one: order.index(one.event) if one.event in order else 0):
        data = task.offer.data
        over = task.event in _BEFORE_VOTING and getattr(data, "about", "") in settled
        if over or (is_called and task.event == "conference-convened"):
            continue
        step = _STEPS.get(task.event) or about.get(getattr(data, "ballot", ""))
        step = step or getattr(data, "about", None)
        wanted = ahead if step == _NEXT_YEAR else cycle
        if step is not None and task.offer.subject == wanted:
            found.setdefault(step, []).append(task)
    return found


def keyless(registry: Registry, members: Iterable[str]) -> list[str]:
    """Members that no key can sign for: they vote on paper or by hand alone, unless one is registered in time."""
    signing = {
        one.owner for one in registry.keys.values() if one.status == "active" and one.use == "sign"
    }
    return [unit for unit in members if f"/units/{unit}" not in signing]


def took_over(registry: Registry, at: Sitting, day: date) -> dict[str, str]:
    """By unit of the counting board that has merged, the one that speaks in its place."""
    board = () if at.conference is None else at.conference.board
    found = {one["unit"]: heirs(registry, one["unit"], day) for one in board}
    return {unit: some[0] for unit, some in found.items() if len(some) == 1 and some[0] != unit}


def agree(counts: Sequence[Mapping[str, Any]]) -> bool:
    """Whether two counts of a box say the same."""
    told = [tuple(str(one[name]) for name in _FIGURES) for one in counts]
    return len(set(told)) < len(told)


def meeting_of(read: Reading, subject: str) -> str | None:
    """The year whose conference is called or open, of the year that *subject* is and the one before."""
    if "/" not in subject:
        return None
    year = int(subject.rpartition("/")[2])
    for cycle in (subject, next_year(subject, year - 1)):
        if any(one.state != "closed" or one.minutes is None for one in conferences_of(read, cycle)):
            return cycle
    return None


def brief(names: Mapping[str, str]) -> dict[str, str]:
    """Names without the words that all of them begin with, so that they can be written large."""
    words = [name.split() for name in names.values()]
    shared = 0
    while len(words) > 1 and all(len(one) > shared + 1 for one in words):
        if len({one[shared] for one in words}) > 1:
            break
        shared += 1
    return {code: " ".join(name.split()[shared:]) for code, name in names.items()}


def next_step(known: Mapping[str, list[Task]], at: Sitting) -> Task | None:
    """What somebody has to do first: for the ballot that is open, else in the order of a conference."""
    open_now = at.now.ballot.about if at.now and at.now.ballot.state == "open" else ""
    matters = (one.about for one in at.matters)
    order = ("opening", "attendance", "scores", *matters, "consent", "pledge", "closing")
    for step in (open_now, *order):
        owed = [one for one in known.get(step, ()) if one.offer.owed]
        if owed:
            return owed[0]
    return None
