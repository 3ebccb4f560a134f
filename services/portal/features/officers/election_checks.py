"""The checks for events that fill or end an officer's seat."""

from collections.abc import Iterator
from typing import get_args

from services.portal.core.desk.elections import is_election_ahead
from services.portal.core.field_names import event_field
from services.portal.core.signing.findings import Question
from thidua.clock import local_day
from thidua.contracts import EventData
from thidua.contracts import ballots as b
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.portal.core.signing.review_checks import Rehearsed


def check_elections(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask about each seat that is filled, or put to a vote, in the place of last year's election."""
    request = rehearsed.request
    after = rehearsed.after
    for event, named in rehearsed.new(b.OfficerCarriedOver):
        yield from _check_naming(request, after, event.subject, named)
    for event, data in rehearsed.new(EventData):
        if event_field(data, "about") in get_args(b.Office):
            yield from _check_voting(request, after, event.subject, data)


def check_kept_grants(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask before a term is ended whose holder goes on recording for other units."""
    for event, data in rehearsed.new(b.OfficerTermEnded):
        unit = data.unit
        if rehearsed.after.frame(event.subject).recording.units_granted_to(unit):
            words = rehearsed.request.formatter.for_cycle(event.subject)
            text = words.t(
                "vẫn được nhập thay các đơn vị khác sau khi thôi chức danh. Ký xong, có thể chấm dứt quyền này ở bàn làm việc.",
                "keeps its right to record for other units after its term. Once you have signed, your desk offers to end that right.",
            )
            yield Question(f"{words.name(unit)} {text}")


def _replaces_election(request: DeskRequest, after: Ledger, cycle: str, office: str) -> bool:
    # A seat whose holder was refused, or has left, is this year's to fill.
    seats = request.ledger.seats(cycle, local_day(request.now))
    if any(seat.office == office and seat.term and seat.is_vacated for seat in seats):
        return False
    return is_election_ahead(after, request.read, cycle, office)


def _check_voting(
    request: DeskRequest, after: Ledger, cycle: str, data: EventData
) -> Iterator[Question]:
    office = event_field(data, "about")
    is_this_year = event_field(data, "for_year") == after.frame(cycle).year
    if is_this_year and _replaces_election(request, after, cycle, office):
        words = request.formatter.for_cycle(cycle)
        text = words.t(
            "Việc bầu ở đây thay cho cuộc bầu tại hội nghị tổng kết năm trước.",
            "A vote here replaces the election at last year's conference.",
        )
        answer = words.t(
            "Hội nghị đó không bầu vị trí này", "That conference does not elect to this seat"
        )
        yield Question(f"{words.label('office', office)}: {text}", answer)


def _check_naming(
    request: DeskRequest, after: Ledger, cycle: str, data: b.OfficerCarriedOver
) -> Iterator[Question]:
    if _replaces_election(request, after, cycle, data.office):
        words = request.formatter.for_cycle(cycle)
        office = words.label("office", data.office)
        text = words.t(
            "Việc ghi tên này thay cho cuộc bầu: hội nghị tổng kết năm trước sẽ không bầu vị trí này nữa. Nếu còn chờ bầu, hãy để trống.",
            "Naming this unit replaces the election: last year's conference will no longer elect to this seat. If the election is still to come, leave the seat empty.",
        )
        answer = words.t(
            "Đơn vị này đã được bầu hoặc được cử", "This unit has been elected or appointed"
        )
        yield Question(f"{office}: {words.name(data.unit)}. {text}", answer)
