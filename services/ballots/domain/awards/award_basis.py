"""
The check that correcting or withdrawing an event does not invalidate an award.

Every award must still have its prerequisites and fit within its quota.
"""

from collections.abc import Iterator

from services.ballots.domain.awards.conferring import check_exclusive_titles, check_prerequisites
from services.ballots.domain.awards.council import quota_exceeded_refusal
from services.ballots.domain.dossiers import check_submitted_in_time
from services.ballots.domain.event_context import EventContext, dependent_event_refusal
from thidua.contracts import ballots as b
from thidua.deciding import Refused


def check_existing_awards_remain_valid(before: EventContext, after: EventContext) -> Refused | None:
    """
    Refuse a correction or withdrawal that would newly violate a rule of the award process.

    *before* and *after* are the states without and with the change. Annulling a proposal is allowed even if
    it led to an award: the award stays, and the read models flag it as outdated.
    """
    if before.decisions is after.decisions:
        return None
    known = dict(_find_award_rule_violations(before))
    with_proposals = after.with_proposals(before.cycle.proposals)
    return next(
        (
            refusal
            for key, refusal in _find_award_rule_violations(with_proposals)
            if key not in known
        ),
        None,
    )


def _find_award_rule_violations(context: EventContext) -> Iterator[tuple[tuple[str, ...], Refused]]:
    """Yield each rule violation among the current dossiers, proposals and awards, as an identifying key and a refusal."""
    decisions = context.decisions
    for unit, dossier in decisions.dossiers.items():
        if dossier.result == "qualified" and check_submitted_in_time(dossier, context):
            yield ("late", unit), dependent_event_refusal(b.DossierAppraised)
    for unit, code in decisions.awards:
        original, decided_on = decisions.original_award((unit, code))
        if check_prerequisites(
            context, original, decided_on, from_file=original in decisions.from_file
        ):
            yield ("unfounded", *original), dependent_event_refusal(b.AwardDecidedV2)
        others = tuple(held for held in decisions.titles_held_by(unit) if held != code)
        title = context.titles.get(code)
        if title and (refusal := check_exclusive_titles(context, unit, title, others)):
            yield ("exclusive", unit), refusal
    for code in context.titles:
        quota, awarded = context.quota(code), context.count_awards(code)
        if quota is not None and awarded > quota:
            yield ("quota", code), quota_exceeded_refusal(code, quota, awarded)
