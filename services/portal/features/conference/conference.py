"""The view model of a conference: the current ballot, the progress of each step and the related tasks."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, Final, NamedTuple

from services.portal.core.field_names import event_field
from services.portal.features.secret_ballots.secret_drafts import ELECTION_DRAFTED
from services.reporting.read_models.awards.award_queries import read_awards
from services.reporting.read_models.conference.conferences import Conference, list_conferences
from services.reporting.read_models.conference.standing import list_year_end_conferences
from services.reporting.read_models.nominations import EligibilityResult, list_eligibility_results
from services.reporting.read_models.officers.leadership import acting_officers
from services.reporting.read_models.pledge.pledge_queries import Pledge, find_pledge
from services.reporting.read_models.registry.organisations import find_cluster_organisation
from services.reporting.read_models.rulebook.rules import find_rulebook, title_names
from services.reporting.read_models.scoring.ranking import ranking_versions
from services.reporting.read_models.voting.ballot_queries import (
    Ballot,
    BallotDetails,
    ballot_details,
    list_ballots,
    list_nominations,
)
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts.base import next_year
from thidua.contracts.subject import parse_subject
from thidua.deciding.officers import ActingOfficers
from thidua.deciding.registry import Registry, heirs
from thidua_server.rules.meetings import is_by_election
lazy from services.ballots.queries import YearEndState
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts import EventData
lazy from thidua.deciding.offers import Offer

OFFICES: Final = ("chair", "deputy")
_STEPS: Final = {
    b.ConferenceConvened.word(): "opening",
    b.ConferenceOpened.word(): "opening",
    b.ConferenceTakenOver.word(): "opening",
    b.ConferenceAdjourned.word(): "opening",
    b.AttendanceRecorded.word(): "attendance",
    b.ScoresAccepted.word(): "scores",
    b.RankingApproved.word(): "scores",
    b.CountingBoardElected.word(): "board",
    b.TitleAgreed.word(): "consent",
    p.MovementLaunched.word(): "pledge",
    p.PledgeDraftedV3.word(): "pledge",
    p.PledgeSigned.word(): "pledge",
    p.PledgeDeclined.word(): "pledge",
    b.MinutesIssued.word(): "closing",
    b.ConferenceClosed.word(): "closing",
    b.ClusterReportSubmitted.word(): "closing",
}
"""The conference step of each event type, in agenda order. Ballot events belong to their agenda item instead."""
_BEFORE_VOTING: Final = frozenset({b.NominationSubmitted.word(), ELECTION_DRAFTED})
_NEXT_YEAR: Final = "pledge"
_FIGURES: Final = ("returned", "valid", "invalid", "marks")


def item_key(about: str, for_year: int | None, year: int) -> str:
    """Return the key of a vote on the agenda of *year*. A title's code has no capital letter, so a by-election's key is free."""
    return about.capitalize() if is_by_election(about, for_year, year) else about


class Nominee(NamedTuple):
    """A nominated unit, the units that nominated it, and whether it is eligible (``None`` if it runs for an office)."""

    unit: str
    by: tuple[str, ...]
    verdict: EligibilityResult | None


class AgendaItem(NamedTuple):
    """An agenda item that is put to a vote: a title or an office, with its nominees and ballots."""

    about: str
    for_year: int | None
    nominees: tuple[Nominee, ...]
    barred: tuple[EligibilityResult, ...]
    ballots: tuple[BallotDetails, ...]
    key: str

    @property
    def is_settled(self) -> bool:
        """Whether the last ballot is decided, with no revote or tie-break pending."""
        last = self.ballots[-1].ballot if self.ballots else None
        return (
            last is not None
            and last.state == "decided"
            and last.revote is None
            and (last.tie is None or bool(last.tie.chosen) or last.tie.left_to is None)
        )


@dataclass(frozen=True, slots=True)
class ConferenceView:
    """
    A cycle's conference and everything that is decided at it.

    ``quorum`` is the number of members that must attend. ``consent`` maps each title awarded by consensus to
    the units proposed for it. ``ahead`` is the next year's pledge.
    """

    conference: Conference | None
    led: ActingOfficers
    members: tuple[str, ...]
    quorum: int
    ranking: int | None
    matters: tuple[AgendaItem, ...]
    consent: Mapping[str, list[str]]
    ahead: Pledge | None
    year: int
    reviews_year: bool = True
    """False for a meeting that only holds a by-election."""

    @property
    def attendee_count(self) -> int:
        """The number of members attending in person or remotely."""
        conference = self.conference
        return 0 if conference is None else len(conference.present) + len(conference.remote)

    @property
    def ballots(self) -> list[Ballot]:
        """The ballots that are not void."""
        return [full.ballot for matter in self.matters for full in matter.ballots]

    @property
    def current_ballot(self) -> BallotDetails | None:
        """The current ballot: the open one, or else the most recent."""
        ballots = [full for matter in self.matters for full in matter.ballots]
        ballots.sort(key=lambda full: (full.ballot.state == "open", full.ballot.position))
        return ballots[-1] if ballots else None

    @property
    def running_ballot(self) -> BallotDetails | None:
        """The current ballot, if it is open."""
        current = self.current_ballot
        if current and current.ballot.state == "open":
            return current
        return None

    @property
    def decided_ballots(self) -> list[Ballot]:
        """The decided ballots in log order, without those that chose nobody and were followed by another result."""
        shown: list[Ballot] = []
        for matter in self.matters:
            decided = [full.ballot for full in matter.ballots if full.ballot.state == "decided"]
            last = max(decided, key=lambda ballot: ballot.position, default=None)
            shown += (
                ballot
                for ballot in decided
                if ballot is last or "passed" in map(ballot.nominee_outcome, ballot.nominees)
            )
        return sorted(shown, key=lambda ballot: ballot.position)

    def units_available_to_count(self, full: BallotDetails) -> list[str]:
        """
        Return the units that can supply someone to do the next count of a paper ballot.

        The counters are members of the counting board. Someone who took part in the first count may not take
        part in the second.
        """
        board = [] if self.conference is None else self.conference.board
        counted = {member for record in full.counts for member in record["counters"]}
        excluded = counted if len(full.counts) == 1 else frozenset()
        return list(
            dict.fromkeys(record["unit"] for record in board if record["member"] not in excluded)
        )


def conference_view(
    read: ReadSnapshot, cycle: str, members: tuple[str, ...], state: YearEndState
) -> ConferenceView:
    """Return the view of a cycle's current meeting; *members* are the cluster's current units."""
    year = parse_subject(cycle).year
    meeting = state.meeting_or_next
    reviews_year = state.reviews_year(meeting)
    conferences = [one for one in list_conferences(read, cycle) if one.conference == meeting.name]
    if not conferences and reviews_year:
        conferences = list_year_end_conferences(read, cycle)
    rules = find_rulebook(read, cycle)
    voting = None if rules is None else rules.rules.voting
    full = [ballot_details(read, cycle, item.ballot) for item in list_ballots(read, cycle)]
    ballots = [
        item
        for item in full
        if item is not None and item.ballot.state != "void"
        if _belongs_on_screen(item.ballot, meeting.name, year)
    ]
    known = {*OFFICES, *title_names(read, cycle), *(item.ballot.about for item in ballots)}
    asked = [(item.question.about, item.for_year) for item in state.by_elections(meeting)]
    if voting is not None and reviews_year:
        listed = (one.about for one in voting.questions if one.about in known)
        asked += ((about, year + 1 if about in OFFICES else None) for about in listed)
    return ConferenceView(
        conferences[-1] if conferences else None,
        acting_officers(read, cycle),
        members,
        0 if voting is None else voting.quorum.needed(len(members)),
        max(ranking_versions(read, cycle), default=None),
        tuple(_agenda_items(read, cycle, asked, ballots)),
        titles_awarded_by_consensus(read, cycle) if reviews_year else {},
        find_pledge(read, next_year(cycle, year + 1)),
        year,
        reviews_year,
    )


def _belongs_on_screen(ballot: Ballot, meeting: str, year: int) -> bool:
    """Return whether a ballot concerns a *meeting*. A by-election that was decided elsewhere is no news to it."""
    is_over = is_by_election(ballot.about, ballot.for_year, year) and ballot.state == "decided"
    return ballot.conference == meeting or not is_over


def _agenda_items(
    read: ReadSnapshot,
    cycle: str,
    asked: Iterable[tuple[str, int | None]],
    ballots: Sequence[BallotDetails],
) -> Iterator[AgendaItem]:
    """Yield the item of each title, or office and year, that is *asked*."""
    year = parse_subject(cycle).year
    verdicts = list_eligibility_results(read, cycle)
    nominations = list_nominations(read, cycle)
    for about, for_year in asked:
        key = item_key(about, for_year, year)
        verdict_by_unit = {item.unit: item for item in verdicts if item.title == about}
        by: dict[str, list[str]] = {}
        for item in nominations:
            if item["about"] == about and item["for_year"] == (for_year or year):
                by.setdefault(item["nominee"], []).append(item["by"])
        yield AgendaItem(
            about,
            for_year,
            tuple(
                Nominee(unit, tuple(nominators), verdict_by_unit.get(unit))
                for unit, nominators in by.items()
            ),
            tuple(item for item in verdict_by_unit.values() if not item.eligible),
            tuple(
                item
                for item in ballots
                if item.ballot.about == about and item.ballot.for_year in {None, for_year}
            ),
            key,
        )


def titles_awarded_by_consensus(read: ReadSnapshot, cycle: str) -> dict[str, list[str]]:
    subject = parse_subject(cycle)
    organised = find_cluster_organisation(read, subject.cluster, subject.year, subject.authority)
    if organised is None:
        return {}
    proposed = read_awards(read, cycle).rows
    titles = title_names(read, cycle)
    return {
        title: [
            award.unit for award in proposed if award.award == title and award.order is not None
        ]
        for title in organised.by_consent
        if title in titles
    }


def is_conference_task(task: Task) -> bool:
    """Return whether a task is one that must be done during a cluster's conference."""
    return _is_conference_event(task.offer.data)


def is_on_screen(offer: Offer) -> bool:
    """Return whether the conference's screen may lead to an action."""
    return _is_conference_event(offer.data) or event_field(offer.data, "about") is not None


def _is_conference_event(data: EventData) -> bool:
    return (
        data.word() in _STEPS
        or event_field(data, "ballot") is not None
        or isinstance(data, b.NominationSubmitted)
    )


def group_by_step(
    tasks: Iterable[Task], cycle: str, view: ConferenceView
) -> Mapping[str, list[Task]]:
    """Group the conference's tasks by step or agenda item, in agenda order."""
    ahead = next_year(cycle, view.year + 1)
    about = {item.ballot.ballot: matter.key for matter in view.matters for item in matter.ballots}
    grouped: dict[str, list[Task]] = {}
    settled = {matter.key for matter in view.matters if matter.is_settled}
    is_convened = view.conference is not None and view.conference.state != "closed"
    order = list(_STEPS)
    for task in sorted(
        tasks, key=lambda item: order.index(item.event_name) if item.event_name in order else 0
    ):
        data = task.offer.data
        key = item_key(event_field(data, "about", ""), event_field(data, "for_year"), view.year)
        over = task.event_name in _BEFORE_VOTING and key in settled
        if over or (is_convened and task.event_name == b.ConferenceConvened.word()):
            continue
        step = _STEPS.get(task.event_name) or about.get(event_field(data, "ballot", ""))
        step = step or key or None
        wanted = ahead if step == _NEXT_YEAR else cycle
        if step is not None and task.offer.subject == wanted:
            grouped.setdefault(step, []).append(task)
    return grouped


def members_without_keys(ledger: Ledger, authority: str, members: Sequence[str]) -> list[str]:
    """Return the members without an active signing key, which can vote only on paper or by show of hands."""
    homes = {ledger.registry(authority).home_authority(unit) for unit in members}
    signing = {
        key.owner
        for home in homes
        for key in ledger.registry(home).keys.values()
        if key.status == "active" and key.use == "sign"
    }
    return [unit for unit in members if f"/units/{unit}" not in signing]


def counting_board_successors(
    registry: Registry, view: ConferenceView, day: date
) -> dict[str, str]:
    """Map each unit that sat on the vote-counting board and has since merged to the unit that replaces it."""
    board = () if view.conference is None else view.conference.board
    successors = {member["unit"]: heirs(registry, member["unit"], day) for member in board}
    return {
        unit: units[0] for unit, units in successors.items() if len(units) == 1 and units[0] != unit
    }


def ballot_counts_match(counts: Sequence[Mapping[str, Any]]) -> bool:
    """Return whether two counts of a ballot box have the same figures."""
    figures = [tuple(str(count[name]) for name in _FIGURES) for count in counts]
    return len(set(figures)) < len(figures)


def cycle_with_open_conference(read: ReadSnapshot, subject: str) -> str | None:
    """
    Return the cycle (a cluster's year) that has an unfinished conference, or ``None`` if there is none.

    The cycle named by the argument *subject* is checked first, then the year before it. A conference is
    unfinished until it is closed and has minutes.
    """
    if not parse_subject(subject).is_cycle:
        return None
    year = parse_subject(subject).year
    for cycle in (subject, next_year(subject, year - 1)):
        if any(
            conference.state != "closed" or conference.minutes is None
            for conference in list_conferences(read, cycle)
        ):
            return cycle
    return None


def shorten_names(names: Mapping[str, str]) -> dict[str, str]:
    """Strip the leading words that all unit names share, so that the names fit on the screen in large type."""
    words = [name.split() for name in names.values()]
    shared = 0
    while len(words) > 1 and all(len(parts) > shared + 1 for parts in words):
        if len({parts[shared] for parts in words}) > 1:
            break
        shared += 1
    return {code: " ".join(name.split()[shared:]) for code, name in names.items()}
