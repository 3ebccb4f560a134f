"""Functions that remove one recorded step, such as a nomination or a council vote, from the award process state."""

from __future__ import annotations

from services.ballots.domain.decisions import (
    AwardProcessState,
    Commendation,
    Dossier,
    nomination_key,
    with_council_sessions,
)
from thidua.contracts import EventData
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.deciding.frozen import omit, replace


def undo_event_in_award_process(
    decisions: AwardProcessState, item: EventData, year: int
) -> AwardProcessState | None:
    """
    Return the award process state with the recorded event *item* undone, or ``None`` if no such event is in force.

    Only the fields that identify *item* are read.
    """
    match item:
        case b.NominationSubmitted() if nomination_key(item, year) in decisions.nominations:
            nominations = omit(decisions.nominations, nomination_key(item, year))
            return replace(decisions, nominations=nominations)
        case b.QuotaSet(title=title) if title in decisions.quotas:
            return replace(decisions, quotas=omit(decisions.quotas, title))
        case b.StateTitleProposed(unit=unit, title=title) if (
            unit,
            title,
        ) in decisions.state_titles:
            return replace(decisions, state_titles=decisions.state_titles - {(unit, title)})
        case b.ClusterReportSubmitted() if decisions.reported is not None:
            return replace(decisions, reported=None)
        case b.CouncilVoted(title=title) if decisions.council_sessions.get(title):
            return with_council_sessions(decisions, title, decisions.council_sessions[title][:-1])
        case b.ResultNotified(notified_on=day) if day in decisions.notices:
            notified = decisions.notified - decisions.notices[day]
            return replace(decisions, notices=omit(decisions.notices, day), notified=notified)
        case b.AwardDecided() | b.AwardRefused() | b.AwardRevoked() | b.AwardDowngraded():
            return _undo_award_decision(decisions, item)
        case (
            c.CommendationProposed()
            | c.CommendationDecided()
            | c.CommendationRefused()
            | c.CommendationRevoked()
        ):
            return _undo_commendation_event(decisions, item)
        case _:
            return _undo_dossier_event(decisions, item)


def _undo_dossier_event(decisions: AwardProcessState, item: EventData) -> AwardProcessState | None:
    unit = getattr(item, "unit", "")
    match item, decisions.dossiers.get(unit):
        case b.DossierSubmitted(), Dossier():
            return replace(decisions, dossiers=omit(decisions.dossiers, unit))
        case b.DossierReceived(), Dossier() as dossier if dossier.received_on:
            earlier = replace(dossier, postmark=None, received_on=None)
        case b.DossierReturned(), Dossier() as dossier if dossier.returned_on or dossier.answered:
            earlier = replace(dossier, returned_on=None)
        case b.DossierCompleted(), Dossier() as dossier if dossier.answered:
            earlier = replace(
                dossier,
                returned_on=dossier.answered,
                answered=None,
                kinds=dossier.kinds - dossier.added,
                added=frozenset(),
            )
        case b.DossierAppraised(), Dossier() as dossier if dossier.result:
            earlier = replace(dossier, result=None)
        case _:
            return None
    return replace(decisions, dossiers={**decisions.dossiers, unit: earlier})


def _undo_award_decision(
    decisions: AwardProcessState,
    item: b.AwardDecided | b.AwardRefused | b.AwardRevoked | b.AwardDowngraded,
) -> AwardProcessState | None:
    unit = item.unit
    award = (unit, item.title if isinstance(item, b.AwardRefused) else item.award)
    ended = decisions.ended.get(award)
    lesser = item.to if isinstance(item, b.AwardDowngraded) else None
    match item:
        case b.AwardDecided() if ended or (
            award in decisions.awards and decisions.original_award(award)[0] == award
        ):
            earlier = replace(decisions, awards=omit(decisions.awards, award))
        case b.AwardRefused() if award in decisions.refused:
            earlier = replace(decisions, refused=decisions.refused - {award})
        case b.AwardRevoked() | b.AwardDowngraded() if ended and ended.replaced_by == lesser:
            awards = {**omit(decisions.awards, (unit, lesser or "")), award: ended.decided_on}
            earlier = replace(decisions, awards=awards, ended=omit(decisions.ended, award))
        case _:
            return None
    if any(code == unit for code, _ in (*earlier.awards, *earlier.refused, *earlier.ended)):
        return earlier
    return replace(earlier, decided=earlier.decided - {unit})


def _undo_commendation_event(
    decisions: AwardProcessState, item: c.CommendationsEvent
) -> AwardProcessState | None:
    commendation = decisions.commendations.get(item.commendation)
    if commendation is None or commendation.proposed.unit != item.unit:
        return None
    match item, commendation.answer:
        case c.CommendationProposed(), _:
            remaining = omit(decisions.commendations, item.commendation)
            return replace(decisions, commendations=remaining)
        case (c.CommendationDecided(), "decided" | "revoked") | (
            c.CommendationRefused(),
            "refused",
        ):
            earlier = Commendation(commendation.proposed, commendation.proposed_on)
        case c.CommendationRevoked(), "revoked":
            earlier = replace(commendation, answer="decided")
        case _:
            return None
    return replace(decisions, commendations={**decisions.commendations, item.commendation: earlier})
