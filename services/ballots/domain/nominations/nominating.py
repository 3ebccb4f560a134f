"""Nominating (*đề cử*) a unit for a title or an office, and proposing it for a State-level title."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from services.ballots.domain.awards.conferring import check_exclusive_titles
from services.ballots.domain.conference.meeting import conference_presided_by_unit
from services.ballots.domain.conference.standing import meetings_of_kind
from services.ballots.domain.event_context import (
    EventContext,
    UnitTitle,
    check_candidate,
    check_membership,
    check_recipient_kind,
    check_responsible_publisher,
    find_title,
)
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.topic import Topic
from thidua.contracts import Event, EventData, Role
from thidua.contracts import ballots as b
from thidua.deciding import Judgement, Recorded, Refused
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.ballots.domain.state import Cycle

Events = b.NominationSubmitted | b.StateTitleProposed


@dataclass(frozen=True, kw_only=True)
class State:
    """
    The nominations of a cycle.

    ``nominations`` maps (title or office, nominee, year) to the nominating unit.
    """

    nominations: Mapping[tuple[str, str, int], str] = field(default_factory=dict)
    state_titles: frozenset[UnitTitle] = frozenset()


def decide_nomination_submitted(data: b.NominationSubmitted, context: EventContext) -> Judgement:
    """Validate a nomination: any member may nominate any member, including itself, but duplicates are refused."""
    if refusal := check_candidate(context, data.nominee, data.about, data.for_year):
        return refusal
    if nomination_key(data, context.frame.year) in context.decisions.nominations:
        return Refused(
            Code.ALREADY_DONE, {"what": Phrase.NOMINATION_FOR_OFFICE(data.about, data.nominee)}
        )
    refusal = (
        _check_office_nomination(data, context)
        if data.about in OFFICES
        else _check_title_nomination(data, context)
    )
    return refusal or Recorded()


def decide_state_title_proposed(data: b.StateTitleProposed, context: EventContext) -> Judgement:
    """
    Validate the proposal of a unit for a national (State-level) title.

    Once proposed, the unit cannot receive any title that is incompatible with that one.
    """
    title = find_title(context, data.title, state_level=True)
    if isinstance(title, Refused):
        return title
    may_propose_any_unit = context.roles & {Role.CHAIR, Role.DEPUTY, Role.AUTHORITY}
    if not may_propose_any_unit and context.event.unit != data.unit:
        facts = {"required": [f"{Role.MEMBER} {data.unit}"], "held": sorted(context.roles)}
        return Refused(Code.ROLE_REQUIRED, facts)
    if refusal := check_membership(context, data.unit):
        return refusal
    if (data.unit, data.title) in context.decisions.state_titles:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.STATE_TITLE(data.title, data.unit)})
    return (
        check_exclusive_titles(
            context, data.unit, title, context.decisions.titles_held_by(data.unit)
        )
        or Recorded()
    )


def check_eligibility(nominee: str, title: str, context: EventContext) -> Refused | None:
    """Refuse a nominee that is ineligible for *title*, citing the failed rule and the reason."""
    obstacle = context.eligibility_facts.first_failed_rule(nominee, title)
    if obstacle is None:
        return None
    rule, fact = obstacle
    return Refused(Code.NOT_ELIGIBLE, {"nominee": nominee, "rule": rule, "fact": fact})


def _check_title_nomination(data: b.NominationSubmitted, context: EventContext) -> Refused | None:
    title = find_title(context, data.about)
    if isinstance(title, Refused):
        return title
    year = context.frame.year
    if data.for_year not in {None, year}:
        return Refused(Code.DATE_INVALID, {"given": str(data.for_year), "expected": str(year)})
    return check_recipient_kind(title, "unit") or check_eligibility(
        data.nominee, data.about, context
    )


def _check_office_nomination(data: b.NominationSubmitted, context: EventContext) -> Refused | None:
    """
    Check the nomination of a unit as chair or deputy.

    The term of office must be this year or next year. The nominee must not be on a board that counts ballots.
    """
    year = context.frame.year
    if data.for_year not in {year, year + 1}:
        given = "" if data.for_year is None else str(data.for_year)
        return Refused(
            Code.DATE_INVALID, {"given": given, "expected": Phrase.YEAR_OR_NEXT(year, year + 1)}
        )
    if data.nominee in context.cycle.counting_board_units:
        facts = {"needed": Phrase.NOMINEES_OFF_THE_BOARD, "given": data.nominee}
        return Refused(Code.BOARD_INVALID, facts)
    return None


def nomination_key(data: b.NominationSubmitted, year: int) -> tuple[str, str, int]:
    """Return the title or office, the nominee and the year of a nomination made in the cycle of *year*."""
    return data.about, data.nominee, year if data.for_year is None else data.for_year


def nominated_or_all(
    context: EventContext, about: str, for_year: int | None, eligible: Sequence[str]
) -> tuple[str, ...]:
    """Return the *eligible* units that are nominated for a title or office, or all of them if none is."""
    year = for_year or context.frame.year
    nominated = [unit for unit in eligible if (about, unit, year) in context.decisions.nominations]
    return tuple(nominated or eligible)


def evolve(cycle: Cycle, event: Event) -> Cycle:
    decisions, year = cycle.decisions, cycle.frame.year
    match event.data:
        case b.NominationSubmitted():
            nomination = {nomination_key(event.data, year): event.unit or ""}
            decisions = replace(decisions, nominations={**nomination, **decisions.nominations})
        case b.StateTitleProposed(unit=unit, title=title):
            decisions = replace(decisions, state_titles=decisions.state_titles | {(unit, title)})
        case _:
            return cycle
    return replace(cycle, decisions=decisions)


def undo(cycle: Cycle, item: EventData) -> Cycle | None:
    decisions, year = cycle.decisions, cycle.frame.year
    match item:
        case b.NominationSubmitted() if nomination_key(item, year) in decisions.nominations:
            nominations = omit(decisions.nominations, nomination_key(item, year))
            earlier = replace(decisions, nominations=nominations)
        case b.StateTitleProposed(unit=unit, title=title) if (
            unit,
            title,
        ) in decisions.state_titles:
            earlier = replace(decisions, state_titles=decisions.state_titles - {(unit, title)})
        case _:
            return None
    return replace(cycle, decisions=earlier)


def check_change(item: Events, context: EventContext) -> Refused | None:
    if not isinstance(item, b.NominationSubmitted) or context.is_officer:
        return None
    key = nomination_key(item, context.frame.year)
    return check_responsible_publisher({context.decisions.nominations[key]}, context)


def member_actions(context: EventContext, unit: str) -> Iterator[Offer]:
    yield from _available_nomination_actions(context, unit)
    for title in context.titles.values():
        if title.state_level:
            proposed = b.StateTitleProposed(unit=unit, title=title.code, basis=TEXT)
            yield Offer(proposed, context.frame.subject, frozenset({"basis"}))


def _available_nomination_actions(context: EventContext, unit: str) -> Iterator[Offer]:
    """
    Yield a nomination action for each title and each vacant office.

    The suggested nominee is *unit* itself if it qualifies, or else the first unit that does. The presiding
    unit is required to make the first nomination for an office, because nobody can be elected without one.
    """
    subject, input_fields = context.frame.subject, frozenset({"nominee", "reason"})
    members = context.members
    nominations = context.decisions.nominations
    units = sorted(members, key=lambda code: (code != unit, code))
    determined = context.eligibility_facts.determined
    rows = () if determined is None else determined.rows
    eligible = {(row.unit, row.title) for row in rows if row.eligible}
    year = context.frame.year
    for title in context.titles:
        candidates = (candidate for candidate in units if (candidate, title) in eligible)
        nominee = next(
            (candidate for candidate in candidates if (title, candidate, year) not in nominations),
            None,
        )
        if nominee is not None:
            yield Offer(b.NominationSubmitted(about=title, nominee=nominee), subject, input_fields)
    by_vote = context.cluster_organisation.leadership == "vote"
    presides = by_vote and conference_presided_by_unit(context) is not None
    presides = presides and context.event.unit not in context.former_officers
    for frame in context.election_years:
        for office in OFFICES:
            seat = context.occupancy(office, frame)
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
                is_required = presides and first and _awaits_nominee(context, office, frame.year)
                yield Offer(nominated, subject, input_fields, is_required=is_required)


def _awaits_nominee(context: EventContext, office: str, year: int) -> bool:
    """Return whether the attendance is taken, and no ballot on an office has named its own nominees."""
    cycle = context.cycle
    if not any(one.attending for one in meetings_of_kind("year-end", context)):
        return False
    return all(
        (one.about, one.for_year) != (office, year)
        for one in cycle.ballots.values()
        if one.state == "open"
    )


def authority_actions(context: EventContext) -> Iterator[Offer]:
    subject = context.frame.subject
    members = context.members
    for title in context.titles.values():
        if title.state_level:
            for unit in [unit for unit in members if not context.decisions.titles_held_by(unit)][
                :1
            ]:
                proposed = b.StateTitleProposed(unit=unit, title=title.code, basis=TEXT)
                yield Offer(proposed, subject, frozenset({"unit", "basis"}))


TOPIC: Final[Topic[Events]] = Topic[Events](
    rules={
        b.NominationSubmitted: decide_nomination_submitted,
        b.StateTitleProposed: decide_state_title_proposed,
    },
    evolve=evolve,
    undo=undo,
    check_change=check_change,
    member_actions=member_actions,
    authority_actions=authority_actions,
)
