"""The sentences with which pages and mail tell of a vacated seat."""

from collections.abc import Iterable
from typing import NamedTuple, assert_never

from services.reporting.read_models.voting.ballots import ballots
from thidua.deciding.registry import Frame
from thidua.language import Bilingual
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua_server.rules.seats import Seat


class Vacancy(NamedTuple):
    """A vacated seat, with the words for its cause and for its next step."""

    seat: Seat
    cause: Bilingual
    duty: Bilingual | None

    @property
    def is_awaited(self) -> bool:
        """Whether somebody has to take the seat's next step."""
        return self.seat.next_step is not None and self.seat.next_step.is_required


def vacancies(read: ReadSnapshot, cycle: str, seats: Iterable[Seat]) -> list[Vacancy]:
    return [
        Vacancy(seat, cause, _describe_progress(read, cycle, seat) or describe_duty(seat))
        for seat in seats
        if (cause := describe_cause(seat))
    ]


def _describe_progress(read: ReadSnapshot, cycle: str, seat: Seat) -> Bilingual | None:
    """Return the words for a by-election that is under way, so that nobody is asked to hold it again."""
    year = Frame(cycle).year
    running = read.rows(ballots, cycle=cycle, about=seat.office, state="open")
    if seat.awaits("election") and any(row["for_year"] in {None, year} for row in running):
        return Bilingual("đang tổ chức bầu bổ sung", "is holding a by-election")
    return None


def describe_cause(seat: Seat) -> Bilingual | None:
    """Return why a seat is vacant, as the words that follow the name of the unit that left it."""
    match seat.state:
        case "unfilled" | "elected" | "held":
            return None
        case "refused":
            return Bilingual("không được công nhận", "was not recognised")
        case "ended":
            return Bilingual("đã thôi giữ chức danh", "has had its term ended")
        case "promoted":
            return Bilingual("đã lên làm Cụm trưởng", "has become the chair")
        case "departed":
            return Bilingual("không còn là thành viên", "is no longer a member")
        case "undone":
            return Bilingual("bị hủy việc bầu hoặc cử", "had its election or appointment undone")
        case _:
            assert_never(seat.state)


def describe_duty(seat: Seat) -> Bilingual | None:
    """Return what a seat needs, as the words that follow the name of whoever owes it."""
    step = seat.next_step
    if step is None:
        return None
    match step.kind:
        case "recognition":
            duty = Bilingual("xem xét công nhận kết quả bầu", "decide on its recognition")
        case "election":
            duty = Bilingual("tổ chức bầu bổ sung", "hold a by-election")
        case "appointment":
            duty = Bilingual("cử một đơn vị thành viên thay", "appoint a member")
        case _:
            assert_never(step.kind)
    if step.is_required:
        return Bilingual(f"cần {duty.vi}", f"has to {duty.en}")
    return Bilingual(f"có thể {duty.vi}", f"may {duty.en}")
