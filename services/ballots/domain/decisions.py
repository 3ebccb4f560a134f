"""State of the award process outside the conference: nominations, dossiers, council votes and decisions."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import Literal

from thidua.clock import local_day
from thidua.contracts import Event
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.deciding.frozen import replace

UnitTitle = tuple[str, str]
"""A pair of unit code and title code."""


@dataclass(frozen=True)
class Dossier:
    """
    A unit's award dossier (*hồ sơ*) and the status of its review by the authority.

    ``sent_on`` is the submission date and ``kinds`` lists the kinds of document included. ``returned_on`` is
    set while the authority waits for missing documents. Both the postmark and the receipt date are kept,
    because the year's deadline specifies which of them counts.
    """

    titles: tuple[str, ...]
    sent_on: date
    postmark: date | None = None
    received_on: date | None = None
    returned_on: date | None = None
    result: Literal["qualified", "not-qualified"] | None = None
    kinds: frozenset[str] = frozenset()


@dataclass(frozen=True)
class CouncilVote:
    """The council's latest vote on awarding a title to a unit; the regulation determines whether it passed."""

    held_on: date
    votes: int
    chair_agrees: bool


@dataclass(frozen=True)
class Commendation:
    """
    A commendation proposed outside the yearly awards, with the authority's answer.

    ``since`` is the date of the proposal or, once the commendation is granted, of the decision.
    """

    proposed: c.CommendationProposed
    since: date
    answer: Literal["decided", "refused", "revoked"] | None = None

    @property
    def was_granted(self) -> bool:
        """Whether the commendation was ever granted, after which it cannot be proposed or granted again."""
        return self.answer in {"decided", "revoked"}


@dataclass(frozen=True)
class Decisions:
    """
    The state of one cycle's award process, from nominations to awards.

    ``awards`` maps each award in force to its decision date. ``reported`` is the ranking version in the
    latest cluster report. ``decided`` lists every unit that the authority has made a decision about, and
    ``notified`` those notified since their latest decision.
    """

    nominations: frozenset[tuple[str, str, int]] = frozenset()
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

    def held(self, unit: str) -> tuple[str, ...]:
        """Return the titles awarded to *unit* and the State-level titles for which it is proposed."""
        pairs = sorted({*self.awards, *self.state_titles})
        return tuple(title for code, title in pairs if code == unit)


def evolve_decisions(  # noqa: C901, PLR0911, PLR0912 - a flat dispatch
    decisions: Decisions, event: Event, year: int
) -> Decisions:
    """Return *decisions* updated with *event* in the cycle of *year*; unrelated events change nothing."""
    match event.data:
        case b.NominationSubmitted(about=about, nominee=nominee, for_year=for_year):
            nomination = (about, nominee, year if for_year is None else for_year)
            return replace(decisions, nominations=decisions.nominations | {nomination})
        case b.QuotaSet(title=title, quota=quota):
            return replace(decisions, quotas={**decisions.quotas, title: quota})
        case b.StateTitleProposed(unit=unit, title=title):
            return replace(decisions, state_titles=decisions.state_titles | {(unit, title)})
        case b.DossierSubmitted(unit=unit, titles=titles, documents=documents):
            kinds = frozenset(document.kind for document in documents)
            dossier = Dossier(titles, local_day(event.rx), kinds=kinds)
            return _with_dossier(decisions, unit, dossier)
        case b.DossierReceived(unit=unit, postmark=postmark, received_on=received_on):
            dossier = replace(decisions.dossiers[unit], postmark=postmark, received_on=received_on)
            return _with_dossier(decisions, unit, dossier)
        case b.DossierReturned(unit=unit):
            dossier = replace(decisions.dossiers[unit], returned_on=local_day(event.rx))
            return _with_dossier(decisions, unit, dossier)
        case b.DossierCompleted(unit=unit, documents=documents):
            dossier = decisions.dossiers[unit]
            kinds = dossier.kinds | {document.kind for document in documents}
            dossier = replace(dossier, returned_on=None, kinds=kinds)
            return _with_dossier(decisions, unit, dossier)
        case b.DossierAppraised(unit=unit, result=result):
            return _with_dossier(decisions, unit, replace(decisions.dossiers[unit], result=result))
        case b.ClusterReportSubmitted(ranking=ranking):
            return replace(decisions, reported=ranking)
        case b.CouncilVoted():
            return _with_council_votes(decisions, event.data)
        case b.AwardDecided(unit=unit, award=award, decided_on=day):
            return _with_award(decisions, (unit, award), day)
        case b.AwardRefused(unit=unit, title=title):
            refused = decisions.refused | {(unit, title)}
            return _mark_decided(replace(decisions, refused=refused), unit)
        case b.AwardRevoked(unit=unit, award=award):
            return _without_award(decisions, (unit, award))
        case b.AwardDowngraded(unit=unit, award=award, to=to, decided_on=day):
            return _with_award(_without_award(decisions, (unit, award)), (unit, to), day)
        case b.ResultNotified(units=units):
            return replace(decisions, notified=decisions.notified | {*units})
        case c.CommendationProposed(commendation=name):
            proposed = Commendation(event.data, local_day(event.rx))
            return _with_commendation(decisions, name, proposed)
        case c.CommendationDecided(commendation=name, decided_on=day) if (
            name in decisions.commendations
        ):
            decided = replace(decisions.commendations[name], answer="decided", since=day)
            return _with_commendation(decisions, name, decided)
        case c.CommendationRevoked(commendation=name) if name in decisions.commendations:
            revoked = replace(decisions.commendations[name], answer="revoked")
            return _with_commendation(decisions, name, revoked)
        case c.CommendationRefused(commendation=name) if name in decisions.commendations:
            refused_ = replace(decisions.commendations[name], answer="refused")
            return _with_commendation(decisions, name, refused_)
        case _:
            return decisions


def _with_dossier(decisions: Decisions, unit: str, dossier: Dossier) -> Decisions:
    return replace(decisions, dossiers={**decisions.dossiers, unit: dossier})


def _with_commendation(decisions: Decisions, name: str, commendation: Commendation) -> Decisions:
    return replace(decisions, commendations={**decisions.commendations, name: commendation})


def _with_council_votes(decisions: Decisions, data: b.CouncilVoted) -> Decisions:
    voted = {
        (unit, data.title): CouncilVote(data.held_on, votes, unit in data.chair_agrees)
        for unit, votes in data.votes.items()
    }
    return replace(decisions, council={**decisions.council, **voted})


def _with_award(decisions: Decisions, award: UnitTitle, day: date) -> Decisions:
    awards, refused = {**decisions.awards, award: day}, decisions.refused - {award}
    return _mark_decided(replace(decisions, awards=awards, refused=refused), award[0])


def _mark_decided(decisions: Decisions, unit: str) -> Decisions:
    """Mark *unit* as having a new decision of which it has not been notified."""
    decided, notified = decisions.decided | {unit}, decisions.notified - {unit}
    return replace(decisions, decided=decided, notified=notified)


def _without_award(decisions: Decisions, award: UnitTitle) -> Decisions:
    awards = {
        unit_title: day for unit_title, day in decisions.awards.items() if unit_title != award
    }
    return replace(decisions, awards=awards)
