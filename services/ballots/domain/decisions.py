"""State of the award process outside the conference: nominations, dossiers, council votes and decisions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import Literal

from thidua.contracts import Event
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.deciding.frozen import omit, replace

UnitTitle = tuple[str, str]
"""A pair of unit code and title code."""


@dataclass(frozen=True)
class Dossier:
    """
    A unit's award dossier (*hồ sơ*) and the status of its review by the authority.

    ``sent_on`` is the submission date and ``kinds`` lists the kinds of document included. ``returned_on`` is
    set while the authority waits for missing documents. Both the postmark and the receipt date are kept,
    because the year's deadline specifies which of them counts. Once the unit has completed the dossier,
    ``answered`` is the date of the return and ``added`` lists the kinds of document that were new.
    """

    titles: tuple[str, ...]
    sent_on: date
    postmark: date | None = None
    received_on: date | None = None
    returned_on: date | None = None
    result: Literal["qualified", "not-qualified"] | None = None
    kinds: frozenset[str] = frozenset()
    answered: date | None = None
    added: frozenset[str] = frozenset()


@dataclass(frozen=True)
class CouncilVote:
    """The council's latest vote on awarding a title to a unit; the regulation determines whether it passed."""

    held_on: date
    votes: int
    chair_agrees: bool


@dataclass(frozen=True)
class EndedAward:
    """A revoked or downgraded award: the date on which it was conferred, and the lesser title that replaced it."""

    decided_on: date
    replaced_by: str | None = None


@dataclass(frozen=True)
class Commendation:
    """
    A commendation proposed outside the yearly awards, with the authority's answer.

    ``award`` is the title that was granted, which may differ from the proposed one.
    """

    proposed: c.CommendationProposed
    proposed_on: date
    answer: Literal["decided", "refused", "revoked"] | None = None
    decided_on: date | None = None
    award: str | None = None

    @property
    def status_date(self) -> date:
        """The date of the proposal or, once the commendation is granted, of the decision."""
        return self.decided_on or self.proposed_on

    @property
    def was_granted(self) -> bool:
        """Whether the commendation was ever granted, after which it cannot be proposed or granted again."""
        return self.answer in {"decided", "revoked"}


@dataclass(frozen=True)
class AwardProcessState:
    """
    The state of one cycle's award process, from nominations to awards.

    ``awards`` maps each award in force to its decision date. ``reported`` is the ranking version in the
    latest cluster report. ``decided`` lists every unit that the authority has made a decision about, and
    ``notified`` those notified since their latest decision. ``nominations`` maps (title or office, nominee,
    year) to the nominating unit. ``revisions`` counts, by title, the authority's decisions that may free a
    place or change the number of places; after each one, the cluster may vote on the title again.
    """

    nominations: Mapping[tuple[str, str, int], str] = field(default_factory=dict)
    quotas: Mapping[str, int] = field(default_factory=dict)
    state_titles: frozenset[UnitTitle] = frozenset()
    dossiers: Mapping[str, Dossier] = field(default_factory=dict)
    reported: int | None = None
    council: Mapping[UnitTitle, CouncilVote] = field(default_factory=dict)
    awards: Mapping[UnitTitle, date] = field(default_factory=dict)
    refused: frozenset[UnitTitle] = frozenset()
    decided: frozenset[str] = frozenset()
    notified: frozenset[str] = frozenset()
    commendations: Mapping[str, Commendation] = field(default_factory=dict)
    council_sessions: Mapping[str, tuple[b.CouncilVoted, ...]] = field(default_factory=dict)
    ended: Mapping[UnitTitle, EndedAward] = field(default_factory=dict)
    notices: Mapping[date, frozenset[str]] = field(default_factory=dict)
    revisions: Mapping[str, int] = field(default_factory=dict)

    def original_award(self, award: UnitTitle) -> tuple[UnitTitle, date]:
        """Return an award as it was first conferred, before any downgrades, and the date of that decision."""
        decided_on, seen = self.awards[award], {award}
        while replaced := [
            pair
            for pair, ended in self.ended.items()
            if (pair[0], ended.replaced_by) == award and pair not in seen
        ]:
            award = replaced[0]
            decided_on = self.ended[award].decided_on
            seen.add(award)
        return award, decided_on

    def titles_held_by(self, unit: str) -> tuple[str, ...]:
        """Return the titles that *unit* has been awarded, plus the national (State-level) titles it is proposed for."""
        pairs = sorted({*self.awards, *self.state_titles})
        return tuple(title for code, title in pairs if code == unit)


def apply_event_to_award_process(  # noqa: C901, PLR0911, PLR0912 - a flat dispatch
    decisions: AwardProcessState, event: Event, year: int
) -> AwardProcessState:
    """Return *decisions* updated with *event* in the cycle of *year*; unrelated events change nothing."""
    match event.data:
        case b.NominationSubmitted():
            nomination = {nomination_key(event.data, year): event.unit or ""}
            return replace(decisions, nominations={**nomination, **decisions.nominations})
        case b.QuotaSet(title=title, quota=quota):
            quotas = {**decisions.quotas, title: quota}
            return increment_title_revision(replace(decisions, quotas=quotas), title)
        case b.StateTitleProposed(unit=unit, title=title):
            return replace(decisions, state_titles=decisions.state_titles | {(unit, title)})
        case b.DossierSubmitted(unit=unit, titles=titles, documents=documents):
            kinds = frozenset(document.kind for document in documents)
            dossier = decisions.dossiers.get(unit) or Dossier(titles, event.day)
            dossier = replace(dossier, titles=titles, kinds=kinds | dossier.added)
            return _with_dossier(decisions, unit, dossier)
        case b.DossierReceived(unit=unit, postmark=postmark, received_on=received_on):
            dossier = replace(decisions.dossiers[unit], postmark=postmark, received_on=received_on)
            return _with_dossier(decisions, unit, dossier)
        case b.DossierReturned(unit=unit):
            dossier = decisions.dossiers[unit]
            returned_on = dossier.returned_on or event.day
            dossier = replace(dossier, returned_on=returned_on, answered=None, added=frozenset())
            return _with_dossier(decisions, unit, dossier)
        case b.DossierCompleted(unit=unit, documents=documents):
            dossier = decisions.dossiers[unit]
            added = frozenset(document.kind for document in documents) - dossier.kinds
            dossier = replace(
                dossier,
                returned_on=None,
                answered=dossier.returned_on,
                kinds=dossier.kinds | added,
                added=added,
            )
            return _with_dossier(decisions, unit, dossier)
        case b.DossierAppraised(unit=unit, result=result):
            return _with_dossier(decisions, unit, replace(decisions.dossiers[unit], result=result))
        case b.ClusterReportSubmitted(ranking=ranking):
            return replace(decisions, reported=ranking)
        case b.CouncilVoted(title=title):
            sessions = (*decisions.council_sessions.get(title, ()), event.data)
            return with_council_sessions(decisions, title, sessions)
        case b.AwardDecided(unit=unit, award=award, decided_on=day):
            return _with_award(decisions, (unit, award), day)
        case b.AwardRefused(unit=unit, title=title):
            refused = decisions.refused | {(unit, title)}
            return increment_title_revision(
                _mark_unit_awaiting_notification(replace(decisions, refused=refused), unit), title
            )
        case b.AwardRevoked(unit=unit, award=award):
            return _revoke_or_downgrade_award(decisions, (unit, award), None)
        case b.AwardDowngraded(unit=unit, award=award, to=to, decided_on=day):
            return _with_award(
                _revoke_or_downgrade_award(decisions, (unit, award), to), (unit, to), day
            )
        case b.ResultNotified(units=units, notified_on=day):
            notices = {**decisions.notices, day: decisions.notices.get(day, frozenset()) | {*units}}
            return replace(decisions, notified=decisions.notified | {*units}, notices=notices)
        case c.CommendationProposed(commendation=name):
            proposed = Commendation(event.data, event.day)
            if event.correction is not None and name in decisions.commendations:
                proposed = replace(decisions.commendations[name], proposed=event.data)
            return _with_commendation(decisions, name, proposed)
        case c.CommendationDecided(commendation=name, decided_on=day, award=award) if (
            name in decisions.commendations
        ):
            decided = replace(
                decisions.commendations[name], answer="decided", decided_on=day, award=award
            )
            return _with_commendation(decisions, name, decided)
        case c.CommendationRevoked(commendation=name) if name in decisions.commendations:
            revoked = replace(decisions.commendations[name], answer="revoked")
            return _with_commendation(decisions, name, revoked)
        case c.CommendationRefused(commendation=name) if name in decisions.commendations:
            refused_ = replace(decisions.commendations[name], answer="refused")
            return _with_commendation(decisions, name, refused_)
        case _:
            return decisions


def nomination_key(data: b.NominationSubmitted, year: int) -> tuple[str, str, int]:
    """Return the title or office, the nominee and the year of a nomination made in the cycle of *year*."""
    return data.about, data.nominee, year if data.for_year is None else data.for_year


def increment_title_revision(decisions: AwardProcessState, title: str) -> AwardProcessState:
    """
    Return a copy of *decisions* in which the revision counter of *title* is increased by one.

    A revision is a decision of the authority that may change how many awards are available. After a revision,
    the cluster may vote on the title again.
    """
    revisions = {**decisions.revisions, title: decisions.revisions.get(title, 0) + 1}
    return replace(decisions, revisions=revisions)


def _with_dossier(decisions: AwardProcessState, unit: str, dossier: Dossier) -> AwardProcessState:
    return replace(decisions, dossiers={**decisions.dossiers, unit: dossier})


def _with_commendation(
    decisions: AwardProcessState, name: str, commendation: Commendation
) -> AwardProcessState:
    return replace(decisions, commendations={**decisions.commendations, name: commendation})


def with_council_sessions(
    decisions: AwardProcessState, title: str, sessions: tuple[b.CouncilVoted, ...]
) -> AwardProcessState:
    """
    Return the award process state with a new list of the council's voting sessions on *title*.

    If several sessions voted on the same unit, the latest vote counts.
    """
    others = {award: vote for award, vote in decisions.council.items() if award[1] != title}
    voted = {
        (unit, title): CouncilVote(session.held_on, votes, unit in session.chair_agrees)
        for session in sessions
        for unit, votes in session.votes.items()
    }
    return replace(
        decisions,
        council={**others, **voted},
        council_sessions={**decisions.council_sessions, title: sessions},
    )


def _with_award(decisions: AwardProcessState, award: UnitTitle, day: date) -> AwardProcessState:
    awards, refused = {**decisions.awards, award: day}, decisions.refused - {award}
    ended = omit(decisions.ended, award)
    return _mark_unit_awaiting_notification(
        replace(decisions, awards=awards, refused=refused, ended=ended), award[0]
    )


def _mark_unit_awaiting_notification(decisions: AwardProcessState, unit: str) -> AwardProcessState:
    """Record that the authority has made a decision about *unit* and has not yet notified the unit."""
    decided, notified = decisions.decided | {unit}, decisions.notified - {unit}
    return replace(decisions, decided=decided, notified=notified)


def _revoke_or_downgrade_award(
    decisions: AwardProcessState, award: UnitTitle, replaced_by: str | None
) -> AwardProcessState:
    if award not in decisions.awards:
        return decisions
    ended = {**decisions.ended, award: EndedAward(decisions.awards[award], replaced_by)}
    remaining = replace(decisions, awards=omit(decisions.awards, award), ended=ended)
    return increment_title_revision(remaining, award[1])
