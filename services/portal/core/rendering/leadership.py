"""What the public pages show of a year's seats."""

from typing import Any

from services.reporting.read_models.officers.leadership import acting_officers
from services.reporting.read_models.officers.seat_sentences import vacancies
from services.reporting.read_models.officers.seats import read_seats
lazy from services.reporting.engine.snapshot import ReadSnapshot


def leadership_context(read: ReadSnapshot, cycle: str) -> dict[str, Any]:
    """Return the year's seats, its acting officers and its vacancies."""
    seats = read_seats(read, cycle)
    return {
        "seats": seats,
        "led": acting_officers(read, cycle),
        "vacancies": vacancies(read, cycle, seats),
    }
