"""What the public pages show of a year's seats."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from services.reporting.projections.officers.leadership import acting_officers
from services.reporting.projections.officers.seat_sentences import describe_cause, describe_duty
from services.reporting.projections.officers.seats import read_seats

if TYPE_CHECKING:
    from services.reporting.snapshot import ReadSnapshot


def leadership_context(read: ReadSnapshot, cycle: str) -> dict[str, Any]:
    """Return the year's ``seats``, who is ``led`` by whom, and each of its ``vacancies`` with its cause and duty."""
    seats = read_seats(read, cycle)
    vacated = (seat for seat in seats if seat.is_vacated)
    return {
        "seats": seats,
        "led": acting_officers(read, cycle),
        "vacancies": [(seat, describe_cause(seat), describe_duty(seat)) for seat in vacated],
    }
