"""What a printed slip asks: the nominees and places of the current vote on a title or office."""

from typing import NamedTuple

from services.ballots.domain.voting.agenda import AgendaItem, agenda_item, suggested_nominees
lazy from services.ballots.domain.event_context import EventContext
lazy from thidua.contracts.rulebook import Question


class Slip(NamedTuple):
    """The terms of one vote. ``conference`` is known once the ballot is opened."""

    question: Question
    for_year: int | None
    nominees: tuple[str, ...]
    places: int
    round: int
    conference: str | None = None


def current_slips(context: EventContext, questions: tuple[Question, ...]) -> dict[str, Slip]:
    """Return, by title or office, the slip of the running ballot, or else of the awaited vote, or else of the last one."""
    held = [one for one in context.cycle.ballots.values() if one.state != "voided"]
    slips = {
        one.about: Slip(
            one.question, one.for_year, one.nominees, one.places, one.round, one.conference
        )
        for one in sorted(held, key=lambda one: one.is_in_progress)
    }
    running = {one.about for one in held if one.is_in_progress}
    # A vacancy that arises after the last conference needs no slip until another is convened.
    is_over = all(one.state == "closed" for one in context.cycle.conferences.values())
    for question in questions:
        if question.about in running or (is_over and question.about in slips):
            continue
        for frame in context.election_years:
            if slip := _awaited_slip(context, agenda_item(context, question, frame)):
                slips[question.about] = slip
                break
    return slips


def _awaited_slip(context: EventContext, item: AgendaItem) -> Slip | None:
    vote = item.awaited_vote
    wanted = (item.question.about, item.for_year or context.frame.year)
    is_nominated = any((about, year) == wanted for about, _, year in context.decisions.nominations)
    if vote is None or not (is_nominated or item.ballots):
        return None
    nominees = suggested_nominees(context, item, vote)
    places = min(vote.places, len(nominees))
    if not places:
        return None
    return Slip(item.question, item.for_year, nominees, places, vote.round)
