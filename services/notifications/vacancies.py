"""
The requests to fill a vacated seat.

They follow from the seat's standing and not from an event, so a departure that takes effect on a later day is
mailed too.
"""

from collections.abc import Iterator
from datetime import date
from typing import Final

lazy from sqlalchemy import Connection

from services.notifications.letters import HEADINGS, Item
from services.notifications.rules import linked_action, task_link
from services.notifications.store import get_variable, set_variable
from services.reporting.read_models.conference.standing import is_meeting_awaited
from services.reporting.read_models.log.entries import snapshot_day
from services.reporting.read_models.officers.seat_sentences import describe_cause, describe_duty
from services.reporting.read_models.officers.seats import read_seats
from services.reporting.read_models.registry.members import read_year_dates
from services.reporting.read_models.registry.organisations import read_cluster_terminology
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.voting.ballot_queries import ballot_summaries
from thidua.contracts import ballots as b
from thidua.contracts.subject import parse_subject
from thidua.words.codes import WORDS
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua_server.rules.seats import Seat

_ASKED: Final = "asked_seats"
"""The variable that holds the keys of the requests that were mailed and still stand, by cycle."""


def take_new_requests(
    connection: Connection, read: ReadSnapshot, cycle: str, today: date
) -> list[tuple[str, str, Item]]:
    """Return the recipient, key and line of each request that has not been mailed, and note it as mailed."""
    asked = get_variable(connection, _ASKED) or {}
    earlier = asked.pop(cycle, [])
    # This machine's clock may be behind the log's, and would hide its latest steps.
    requests = list(_requests(read, cycle, max(today, snapshot_day(read))))
    keys = [key for _, key, _ in requests]
    if keys != earlier:
        set_variable(connection, _ASKED, {**asked, cycle: keys} if keys else asked)
    return [request for request in requests if request[1] not in earlier]


def _requests(read: ReadSnapshot, cycle: str, today: date) -> Iterator[tuple[str, str, Item]]:
    # A year that is over is being entered from paper, or has nothing left to lead.
    if today > read_year_dates(read, cycle)[1]:
        return
    year = parse_subject(cycle).year
    for seat in read_seats(read, cycle, today):
        step = seat.next_step
        if step is None or not (seat.is_vacated and step.is_required):
            continue
        states = [
            row["state"]
            for row in ballot_summaries(read, cycle)
            if (row["about"], row["for_year"]) == (seat.office, year)
        ]
        event: type[b.OfficerCarriedOver | b.BallotOpened] = b.OfficerCarriedOver
        if seat.awaits("election"):
            event = b.BallotOpened
            is_counting = not {"decided", "void"}.issuperset(states)
            if is_counting or is_meeting_awaited(read, cycle, "by-election"):
                continue
        link = task_link(cycle, event.word())
        action = read_cluster_terminology(read, cycle).say(linked_action(link) or "")
        text = _describe_vacancy(read, cycle, seat)
        item = Item(heading=HEADINGS["waiting"], text=text, link=link, action=action)
        # A ballot that fails makes the request a new one.
        key = f"{seat.office} {seat.leaver} {step.kind} {step.owed_by} {len(states)}"
        yield step.owed_by, key, item


def _describe_vacancy(read: ReadSnapshot, cycle: str, seat: Seat) -> str:
    """Say why a vacated seat is vacant, and who has to fill it."""
    say = read_cluster_terminology(read, cycle).say
    names = get_name_lookup(read)
    cause = describe_cause(seat)
    text = f"Đang khuyết {say(WORDS['office'][seat.office].vi)}"
    if cause and seat.leaver:
        text += f", vì {names.short_name(seat.leaver)} {say(cause.vi)}"
    if seat.next_step and (duty := describe_duty(seat)):
        text += f". {names.full_name(seat.next_step.owed_by)} {duty.vi}"
    return text
