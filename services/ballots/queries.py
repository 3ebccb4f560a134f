"""The typed interface through which other services read the ballots service's state."""

from collections.abc import Collection, Iterator, Mapping
from datetime import date, datetime
from functools import cached_property
from typing import NamedTuple, TypeAlias

from services.ballots.domain import JUDGE, Cycle
from services.ballots.domain.awards.conferring import (
    current_reward_amount,
    is_conferred_by_authority,
    rejection_of,
)
from services.ballots.domain.commendations import available_titles
from services.ballots.domain.conference.meeting import (
    Conference,
    find_proposals_that_skip_ranking_order,
)
from services.ballots.domain.conference.standing import (
    kind_of,
    may_review_year,
    meetings_of_kind,
    seats_of,
)
from services.ballots.domain.event_context import build_event_context
from services.ballots.domain.judge import available_actions
from services.ballots.domain.recheck.comparison import published_results, results_by_facts
from services.ballots.domain.secret_ballots.drafting import (
    build_opening_event_from_draft,
    possible_trustees,
    record_keepers,
    trustee_groups,
)
from services.ballots.domain.secret_ballots.progress import (
    Duty,
    SecretProgress,
    absent_from_last_decryption,
    reusable_keys,
    unfinished_ballots,
)
from services.ballots.domain.voting.agenda import (
    AgendaItem,
    Candidate,
    NextVote,
    agenda_item,
    candidates_for_award_title,
    suggested_nominees,
)
from services.ballots.domain.voting.attendance import end_of_wait, units_awaited
from services.ballots.domain.voting.ballot import Ballot
from services.ballots.domain.voting.early_closing import earliest_closing
from services.ballots.domain.voting.opening import voter_roll
from services.ballots.domain.voting.slips import Slip, current_slips
from thidua.clock import start_of_local_day
from thidua.contracts.ballots import ConferenceClosed, ConferenceOpened, Divergence
from thidua.contracts.base import next_year
from thidua.contracts.secret_ballots import ElectionDrafted, KeyShareDestroyed
from thidua.deciding import Recorded
from thidua.deciding.frozen import replace
from thidua.deciding.offers import NOTHING, TEXT, free_name, hypothetical_event
from thidua.deciding.officers import officers_on
from thidua.deciding.steps import step_key
from thidua_server.rules.awards import Rejection
from thidua_server.rules.meetings import MeetingKind, is_by_election, is_put_to_meeting
from thidua_server.rules.opaque_state import OpaqueState, unwrap
from thidua_server.rules.seats import Seat
lazy from services.ballots.domain.nominations.eligibility import Ranking
lazy from thidua.contracts.rulebook import Question
lazy from thidua.contracts.units import RequiredPaper

__all__ = [
    "JUDGE",
    "AgendaItem",
    "Ballot",
    "Candidate",
    "Conference",
    "DifferingResult",
    "Duty",
    "NextVote",
    "SecretProgress",
    "Slip",
    "State",
    "YearEndState",
    "available_actions",
    "build_opening_event_from_draft",
    "commendation_titles",
    "earliest_closing",
    "end_of_wait",
    "has_results",
    "has_stated_typing_error",
    "is_year_end_under_way",
    "results_that_differ",
    "seats",
    "trustee_groups",
    "units_awaited",
]

State: TypeAlias = OpaqueState["Cycle"]


class DifferingResult(NamedTuple):
    """
    A vote, proposal or award that the facts now give differently. ``name`` is its ballot or title.

    Without a ``cause``, the result is the same and only its printed ``figures`` differ.
    """

    kind: str
    name: str
    unit: str | None
    cause: str | None
    figures: str

    @property
    def needs_activation(self) -> bool:
        """Whether only judge version 5 shows the difference."""
        if self.cause is None:
            return self.kind == "ballot" and bool(self.figures)
        return self.cause not in {"ranking", "eligibility"}


def results_that_differ(state: State, subject: str, at: datetime) -> frozenset[DifferingResult]:
    """Return the published results of a cycle that the facts now give differently, under any judge version."""
    fold = unwrap(state)
    published = published_results(fold.cycle(subject))
    # These only list the nominees in the order of the ranking.
    by_rank = {"outcome": {"reached", "passed", "tie_by"}}
    differing = set()
    for key, now in results_by_facts(fold.view(), subject, at).items():
        if now != published[key]:
            old, new = (
                one.figures.model_dump_json(exclude=by_rank) if one.figures else ""
                for one in (published[key], now)
            )
            differing.add(DifferingResult(*key, now.cause, "" if new == old else new))
    return frozenset(differing)


def commendation_titles(
    state: State, subject: str, commendation: str, now: datetime
) -> frozenset[str]:
    """Return the codes of the award titles that can still be proposed or granted for an ad hoc *commendation*."""
    context = build_event_context(
        hypothetical_event("", subject, now, NOTHING), unwrap(state).view(), now
    )
    return available_titles(context, commendation)


def quota(state: State, subject: str, title: str, now: datetime) -> int | None:
    """Return how many awards of *title* the cluster may receive, or ``None`` if there is no limit."""
    context = build_event_context(
        hypothetical_event("", subject, now, NOTHING), unwrap(state).view(), now
    )
    return context.quota(title)


def seats(state: State, subject: str, day: date) -> list[Seat]:
    """Return the standing of a cycle's seats on *day*: the chair's, then the deputies'."""
    return YearEndState(state, subject, start_of_local_day(day)).seats


def is_year_end_under_way(state: State, subject: str, now: datetime) -> bool:
    """Return whether the year-end conference is convened, and has not closed."""
    return any(one.state != "closed" for one in YearEndState(state, subject, now).year_end_meetings)


def has_results(state: State, subject: str) -> bool:
    """Return whether a cycle has a ranking or a ballot."""
    cycle = unwrap(state).cycle(subject)
    return cycle.considered.ranking is not None or bool(cycle.ballots)


def has_stated_typing_error(state: State, subject: str, source: str, at: datetime) -> bool:
    """Return whether *source* has stated a typing error that it can still confirm."""
    return bool(unwrap(state).cycle(subject).typing_errors.statement_of(source, at))


class YearEndState:
    """A read-only view of a cluster's year-end conference and award proposals at one moment."""

    def __init__(self, state: State, subject: str, at: datetime) -> None:
        fold = unwrap(state)
        self._context = build_event_context(
            hypothetical_event("", subject, at, NOTHING), fold.view(), at
        )
        self._cycle, self._state, self._at = self._context.cycle, fold, at
        self._next = fold.cycle(next_year(subject, self._cycle.frame.year + 1)).frame
        self._agenda: dict[tuple[Question, bool], AgendaItem] = {}

    @property
    def members(self) -> tuple[str, ...]:
        """The member units that can attend the year-end conference."""
        return self._context.members

    @property
    def voters(self) -> frozenset[str]:
        """The members that may vote."""
        return voter_roll(self._context, self._cycle)

    @property
    def chair(self) -> str | None:
        """The unit that acts as the cluster's chair."""
        return self._context.acting

    @property
    def officers(self) -> tuple[str, ...]:
        """The unit that acts as the cluster's chair, followed by the deputy units."""
        context = self._context
        return officers_on(
            context.registry, context.frame, context.previous_year, context.day, context.version
        ).units

    @property
    def former_officers(self) -> frozenset[str]:
        """The units whose term was ended. The acting chair takes over a conference from such a unit."""
        return self._context.former_officers

    @cached_property
    def seats(self) -> list[Seat]:
        """The standing of this year's seats."""
        return seats_of(self._context)

    @property
    def meetings(self) -> Collection[Conference]:
        """The year's meetings of every kind, in the order of their convening."""
        return self._cycle.conferences.values()

    @cached_property
    def year_end_meetings(self) -> list[Conference]:
        """The meetings that are, or are presumed to be, the year-end conference."""
        return meetings_of_kind("year-end", self._context)

    def kind_of(self, conference: Conference) -> MeetingKind:
        """Return the kind of a meeting, or the kind that it would have if it were convened now."""
        if conference.name in self._cycle.conferences:
            return kind_of(conference, self._context)
        is_ranked = self._cycle.considered.ranking is not None
        is_for_vacancy = not is_ranked and any(map(is_put_to_meeting, self.seats))
        return "by-election" if is_for_vacancy else "year-end"

    def reviews_year(self, conference: Conference) -> bool:
        """Return whether a meeting's agenda has the ranking, the titles and next year's business."""
        return self.kind_of(conference) == "year-end" or may_review_year(conference, self._context)

    @cached_property
    def conference(self) -> Conference | None:
        """
        The latest year-end conference, or else a meeting that has not closed and can still become it.

        It is ``None`` if that conference closed without accepting the ranking or holding a vote.
        """
        unclosed = [one for one in self._cycle.conferences.values() if one.state != "closed"]
        return self._latest(self.year_end_meetings or unclosed)

    @cached_property
    def meeting(self) -> Conference | None:
        """
        The meeting of any kind that is in session, or else the latest.

        One for a by-election is gone the day after it closes, or as soon as a ranking awaits the year-end conference.
        """
        held = self._cycle.conferences.values()
        in_session = [one for one in held if one.state == "open"]
        current = [
            one
            for one in held
            if one.state != "closed"
            or one in self.year_end_meetings
            or (
                self.ranking is None
                and self._day_of(ConferenceClosed(conference=one.name)) == self._context.day
            )
        ]
        return self._latest(in_session or current)

    @property
    def meeting_or_next(self) -> Conference:
        """The current meeting, or else the one that would be convened now."""
        return self.meeting or Conference(self.unused_name("hoi-nghi"))

    def _latest(self, meetings: list[Conference]) -> Conference | None:
        if not meetings:
            return None
        latest = meetings[-1]
        is_empty = latest.state == "closed" and not (latest.accepted or self.ballots_at(latest))
        return None if is_empty else latest

    def by_elections(self, conference: Conference) -> list[AgendaItem]:
        """Return the elections to this year's own seats that a meeting has held, or can hold."""
        year = self._cycle.frame.year
        offices: set[str] = set()
        if conference.state != "closed":
            offices = {seat.office for seat in self.seats if is_put_to_meeting(seat)}
        offices.update(
            one.about
            for one in self.ballots_at(conference)
            if is_by_election(one.about, one.for_year, year)
        )
        asked = (one for one in self.questions if one.about in offices)
        return [self.agenda_item(one, is_by_election=True) for one in asked]

    @property
    def ranking(self) -> Ranking | None:
        """The current ranking, or ``None`` if there is none or scoring is reopened."""
        facts = self._cycle.considered
        return None if facts.reopened else facts.ranking

    @property
    def last_ranks(self) -> Mapping[str, int]:
        """Each unit's rank in the last published ranking, even while scoring is reopened."""
        ranking = self._cycle.considered.ranking
        return {} if ranking is None else ranking.ranks

    @property
    def approved_ranking_version(self) -> int | None:
        """The version of the ranking that was approved."""
        return self._cycle.approved

    @property
    def consensus_titles(self) -> tuple[str, ...]:
        """The award titles for which the conference agrees on the candidates without a vote."""
        # The organisation outlasts a year's regulation, so it can name a title that was removed.
        listed = self._context.cluster_organisation.by_consent
        return tuple(title for title in listed if title in self._context.titles)

    @property
    def proposals(self) -> Mapping[str, tuple[str, ...]]:
        """The award titles for which each unit is proposed."""
        titles: dict[str, tuple[str, ...]] = {}
        for unit, title in self._context.active_proposals:
            titles[unit] = (*titles.get(unit, ()), title)
        return titles

    def current_proposals(self) -> set[tuple[str, str]]:
        """Return the unit and title of each proposal that the facts still give."""
        results = results_by_facts(self._state.view(), self._cycle.frame.subject, self._at)
        outdated = {key for key, result in results.items() if result.cause}
        return {
            (unit, title)
            for unit, title in self._context.active_proposals
            if ("proposal", title, unit) not in outdated
        }

    @property
    def awards(self) -> Collection[tuple[str, str]]:
        """The unit and title of each award in force."""
        return self._cycle.decisions.awards.keys()

    def rejection(self, unit: str, title: str) -> Rejection | None:
        """Return the step that rejected an award of *title* to *unit*, if one did."""
        return rejection_of(self._context, unit, title)

    def is_conferred_by_authority(self, title: str) -> bool:
        """Return whether the authority confers *title* itself, as opposed to a superior or the cluster."""
        return is_conferred_by_authority(self._context, title)

    def dossier_receipt(self, unit: str) -> date | None:
        """Return the day on which the authority received the unit's dossier, if it has."""
        dossier = self._cycle.decisions.dossiers.get(unit)
        return dossier.received_on if dossier else None

    def is_turned_down(self, unit: str, title: str) -> bool:
        """Return whether the authority has refused, revoked or downgraded this award."""
        decisions = self._cycle.decisions
        return (unit, title) in decisions.refused or (unit, title) in decisions.ended

    def reward(self, title: str, day: date) -> int | None:
        """Return the reward in đồng for an award of *title* that is decided on *day*, if the rules give one."""
        definition = self._context.titles.get(title)
        if definition is None:
            return None
        return current_reward_amount(replace(self._context, day=day), definition)

    @property
    def units_with_dossier(self) -> Collection[str]:
        """The units that have submitted their award application (dossier)."""
        return self._cycle.decisions.dossiers.keys()

    @property
    def units_with_appraised_dossier(self) -> Collection[str]:
        return [unit for unit, dossier in self._cycle.decisions.dossiers.items() if dossier.result]

    @property
    def questions_in_force(self) -> tuple[Question, ...]:
        """The rulebook's questions, except those about a title that the authority has removed since."""
        rulebook = self._cycle.frame.rulebook
        if rulebook is None:
            return ()
        known = {"chair", "deputy", *self._context.titles}
        return tuple(one for one in rulebook.voting.questions if one.about in known)

    @property
    def questions(self) -> tuple[Question, ...]:
        """The questions in force, and those that were voted on before they were dropped."""
        listed = {one.about: one for one in self.questions_in_force}
        held = (one for one in self._cycle.ballots.values() if one.state != "voided")
        return (
            *listed.values(),
            *{x.about: x.question for x in held if x.about not in listed}.values(),
        )

    def opened_on(self, conference: Conference) -> date | None:
        """Return the date on which *conference* opened, if it has."""
        return self._day_of(ConferenceOpened(conference=conference.name))

    def _day_of(self, act: ConferenceOpened | ConferenceClosed) -> date | None:
        step = self._cycle.frame.recording.steps.get(step_key(act))
        return step and step.day

    @property
    def proposals_that_skip_ranking_order(self) -> tuple[Divergence, ...]:
        """The award proposals that passed over a better-ranked unit. The conference's minutes must list them."""
        return tuple(
            Divergence(title=title, proposed=unit, passed_over=other)
            for title, unit, other in sorted(find_proposals_that_skip_ranking_order(self._cycle))
        )

    def agenda_item(self, question: Question, *, is_by_election: bool = False) -> AgendaItem:
        """Return the ballots held so far on an award title or office (*question*), and the vote or tie decision that may follow."""
        key = (question, is_by_election)
        if key not in self._agenda:
            year = self._cycle.frame if is_by_election else self._next
            self._agenda[key] = agenda_item(self._context, question, year)
        return self._agenda[key]

    @property
    def ballots(self) -> Collection[Ballot]:
        """The year's ballots, in the order of their opening."""
        return self._cycle.ballots.values()

    def ballots_at(self, conference: Conference) -> list[Ballot]:
        """Return the ballots of a conference, in the order of their opening."""
        return [one for one in self._cycle.ballots.values() if one.conference == conference.name]

    def nominees(self, about: str, for_year: int | None = None) -> set[str]:
        """Return the units that are nominated for a title, or for an office in *for_year*."""
        wanted = (about, for_year or self._cycle.frame.year)
        return {
            unit for what, unit, year in self._cycle.decisions.nominations if (what, year) == wanted
        }

    def suggested_nominees(self, item: AgendaItem, vote: NextVote) -> tuple[str, ...]:
        """Return the units to put to a vote that has not been opened."""
        return suggested_nominees(self._context, item, vote)

    def slips(self) -> dict[str, Slip]:
        """Return the nominees and places of the current vote on each title or office."""
        return current_slips(self._context, self.questions_in_force)

    def units_competing_for(self, about: str) -> frozenset[str]:
        """Return the units that still stand for a title or office, in a running ballot, a further round or a tie."""
        return self._cycle.units_competing_for(about)

    @cached_property
    def secret_ballots(self) -> list[SecretProgress]:
        """The secret ballots that are neither counted nor void."""
        agenda = [
            self.agenda_item(question, is_by_election=is_own_year)
            for question in self.questions
            if self.latest_secret_draft(question.about)
            for is_own_year in (False, True)
        ]
        return [*unfinished_ballots(self._context, agenda, self.officers)]

    def latest_secret_draft(self, about: str) -> ElectionDrafted | None:
        """Return the latest draft on a title or office, even if it is void or counted."""
        drafts = {one.draft.about: one.draft for one in self._cycle.elections.values()}
        return drafts.get(about)

    def secret_duties(self, source: str) -> Iterator[tuple[Duty, ElectionDrafted]]:
        """Yield what the secret ballots ask of *source*. A share is destroyed under the ballot that it was made for."""
        for secret in self.secret_ballots:
            for duty in secret.duties(source.rpartition("/")[2]):
                yield duty, secret.draft
        for name, election in self._cycle.elections.items():
            owners = [seat.owner for seat in election.keys.seats if seat.source == source]
            if not election.draft.keys_of and any(
                self._may_destroy(source, name, owner) for owner in owners
            ):
                yield "destroying", election.draft

    def _may_destroy(self, source: str, ballot: str, owner: int) -> bool:
        data = KeyShareDestroyed(ballot=ballot, owner=owner, statement=TEXT)
        event = hypothetical_event(source, self._cycle.frame.subject, self._at, data)
        return isinstance(JUDGE.judge(event, self._state.view(), self._at), Recorded)

    def reusable_keys(self, conference: str | None) -> ElectionDrafted | None:
        """Return the draft whose keys to offer for a new secret ballot."""
        return reusable_keys(self._context, conference)

    def absent_from_last_decryption(self, kept: ElectionDrafted) -> list[str]:
        """Return the offices that gave no share to the latest result under the keys of *kept*."""
        return absent_from_last_decryption(self._context, kept)

    @property
    def record_keepers(self) -> frozenset[str]:
        """The members that can take the authority's shares of a ballot's key."""
        return record_keepers(self._context)

    def possible_trustees(self, conference: str | None, nominees: Collection[str]) -> list[str]:
        """Return the members, starting with those to suggest as trustees."""
        return possible_trustees(self._context, conference, nominees)

    def candidates(self, title: str) -> tuple[Candidate, ...]:
        """Return the candidates for the award *title*, in the order of the ranking."""
        return candidates_for_award_title(self._context, title)

    def required_documents(self, titles: Collection[str]) -> tuple[RequiredPaper, ...]:
        """Return the documents that the authority requires in an application (dossier) for the given award titles."""
        return self._context.required_documents(titles)

    def count_signer(self, ballot: str) -> str | None:
        """Return the source that first signed a ballot's finished count."""
        return self._cycle.typing_errors.count_signers.get(ballot)

    def unused_name(self, stem: str) -> str:
        """Return an unused name for a conference or a ballot."""
        cycle = self._cycle
        return free_name(
            stem, {*cycle.conferences, *cycle.ballots, *cycle.elections, *cycle.consents}
        )
