"""
Actions available to a member unit apart from voting.

A member can nominate units, be proposed for State-level titles, submit its award dossier and propose
commendations.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.ballots.domain.conference_offers import conference_presided_by_unit
from services.ballots.domain.dossiers import dossier_completion_deadline
from services.ballots.domain.event_context import office_occupancy
from services.ballots.domain.nominations.eligibility import OFFICES
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts.base import Deadline
from thidua.deciding.offers import HASH, TEXT, Offer, free_name
from thidua.deciding.registry import heirs

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.ballots.domain.event_context import EventContext
    from services.ballots.domain.state import Cycle
    from thidua.deciding.registry import Frame

_PLACEHOLDER_DOCUMENTS: Final = (b.Document(kind="to-trinh", name=TEXT, sha256=HASH),)


def available_member_actions(
    context: EventContext, cycle: Cycle, unit: str, years: tuple[Frame, ...]
) -> Iterator[Offer]:
    """
    Yield the actions, apart from voting, that the member *unit* might take.

    The argument *years* lists the years for which officers may be elected.
    """
    yield from _available_nomination_actions(context, cycle, unit, years)
    for title in context.titles.values():
        if title.state_level:
            proposed = b.StateTitleProposed(unit=unit, title=title.code, basis=TEXT)
            yield Offer(proposed, context.shared_cycle_state.subject, frozenset({"basis"}))
    yield from _available_dossier_actions(context, unit)
    yield from _available_commendation_actions(context, unit)


def _available_nomination_actions(
    context: EventContext, cycle: Cycle, unit: str, years: tuple[Frame, ...]
) -> Iterator[Offer]:
    """
    Yield a nomination action for each title and each vacant office.

    The suggested nominee is *unit* itself if it qualifies, or else the first unit that does. The presiding
    unit is required to make the first nomination for an office, because nobody can be elected without one.
    """
    subject, input_fields = context.shared_cycle_state.subject, frozenset({"nominee", "reason"})
    members = context.members
    nominations = context.decisions.nominations
    units = sorted(members, key=lambda code: (code != unit, code))
    determined = context.eligibility_facts.determined
    rows = () if determined is None else determined.rows
    eligible = {(row.unit, row.title) for row in rows if row.eligible}
    year = context.shared_cycle_state.year
    for title in context.titles:
        candidates = (candidate for candidate in units if (candidate, title) in eligible)
        nominee = next(
            (candidate for candidate in candidates if (title, candidate, year) not in nominations),
            None,
        )
        if nominee is not None:
            yield Offer(b.NominationSubmitted(about=title, nominee=nominee), subject, input_fields)
    by_vote = context.cluster_organisation.leadership == "vote"
    presides = by_vote and conference_presided_by_unit(context, cycle) is not None
    for frame in years:
        for office in OFFICES:
            seat = office_occupancy(office, frame, context.registry, context.day, context.version)
            if seat.blocking_holder() is not None:
                continue
            # A unit cannot be elected to both offices.
            nominated_elsewhere = {
                candidate
                for about, candidate, for_year in nominations
                if about != office and for_year == frame.year
            }
            possible = sorted(
                context.members_in_year(frame.year), key=lambda code: (code != unit, code)
            )
            candidates = (
                candidate
                for candidate in sorted(possible, key=nominated_elsewhere.__contains__)
                if candidate not in context.cycle.counting_board_units
                and candidate not in seat.barred | {*seat.held}
            )
            nominee = next(
                (
                    candidate
                    for candidate in candidates
                    if (office, candidate, frame.year) not in nominations
                ),
                None,
            )
            if nominee is not None:
                nominated = b.NominationSubmitted(
                    about=office, nominee=nominee, for_year=frame.year
                )
                first = not any(
                    (office, candidate, frame.year) in nominations for candidate in members
                )
                yield Offer(nominated, subject, input_fields, owed=presides and first)


def _available_commendation_actions(context: EventContext, unit: str) -> Iterator[Offer]:
    """Yield the actions with which a unit proposes a new ad hoc commendation or resubmits one of its earlier proposals."""
    subject, commendations = context.shared_cycle_state.subject, context.decisions.commendations
    input_fields = frozenset(c.CommendationProposed.model_fields) - {"unit", "commendation"}
    # Suggest a commendation rather than a title, because titles are won by competing throughout the year.
    preferred_titles = sorted(
        context.titles.values(), key=lambda title: title.kind != "commendation"
    )
    # These candidates differ only in input fields, so the first one that the judge accepts is offered.
    for title in (item for item in preferred_titles if not item.state_level):
        who = "division" if title.may_be_held_by("division") else title.holders[0]
        new = c.CommendationProposed(
            unit=unit, commendation=free_name(f"kt-{unit.lower()}", commendations), kind="sudden",
            award=title.code, who=who, name_vi=TEXT, reason=TEXT,
        )  # fmt: skip
        yield Offer(new, subject, input_fields)
    for item in commendations.values():
        if item.proposed.unit == unit:
            yield Offer(item.proposed, subject, input_fields)


def _available_dossier_actions(context: EventContext, unit: str) -> Iterator[Offer]:
    """
    Yield the actions with which *unit* submits or completes an award dossier.

    The dossier is its own, or that of a proposed unit that has merged into it.
    """
    subject, regulation = context.shared_cycle_state.subject, context.regulation
    until = None if regulation is None else regulation.deadlines.dossier
    titles: dict[str, list[str]] = {}
    for proposed_unit, title in context.active_proposals:
        titles.setdefault(proposed_unit, []).append(title)
    for proposed_unit, proposed in titles.items():
        if unit != proposed_unit and unit not in heirs(
            context.registry, proposed_unit, context.day
        ):
            continue
        papers = tuple(
            b.Document(kind=paper.kind, name=paper.name_vi, sha256=HASH)
            for paper in context.required_documents(proposed)
        )
        sent = b.DossierSubmitted(
            unit=proposed_unit, titles=tuple(proposed), documents=papers or _PLACEHOLDER_DOCUMENTS
        )
        yield Offer(sent, subject, frozenset({"documents"}), until, owed=True)
        dossier = context.decisions.dossiers.get(proposed_unit)
        if dossier is not None and dossier.returned_on is not None:
            limit = dossier_completion_deadline(dossier.returned_on, context)
            last = None if limit is None else Deadline(date=limit, kind="at-latest")
            missing = tuple(paper for paper in papers if paper.kind not in dossier.kinds)
            completed = b.DossierCompleted(
                unit=proposed_unit, documents=missing or papers or _PLACEHOLDER_DOCUMENTS
            )
            yield Offer(completed, subject, frozenset({"documents"}), last, owed=True)
