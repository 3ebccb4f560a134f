"""Whether last year's conference has yet to elect a year's officers. Naming an officer cancels that election."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, get_args

from services.portal.core.field_names import dumped_event_field
from services.reporting.projections.conference.standing import list_year_end_conferences
from services.reporting.projections.voting.ballot_queries import awaited_repeats
from thidua.clock import local_day
from thidua.contracts import ballots as b

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping

    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.ledger.ledger import Ledger
    from services.reporting.snapshot import ReadSnapshot


def is_election_ahead(ledger: Ledger, read: ReadSnapshot, cycle: str, office: str) -> bool:
    """Return whether last year's conference can still elect to an *office* of the year *cycle*."""
    frame = ledger.frame(cycle)
    before = ledger.frame(frame.before)
    organised = ledger.registry(frame.authority).organised(frame.cluster, frame.year)
    if organised.leadership != "vote" or not before.opened or before.closed:
        return False
    if before.rulebook and all(one.about != office for one in before.rulebook.voting.questions):
        return False
    states = {conference.state for conference in list_year_end_conferences(read, before.subject)}
    is_annulled = any(row["about"] == office for row in awaited_repeats(read, before.subject))
    return states != {"closed"} or is_annulled


def awaits_election(request: DeskRequest, cycle: str) -> bool:
    """Return whether a year is open, and its chair is still to be elected by last year's conference."""
    frame = request.ledger.frame(cycle)
    if not frame.opened or frame.closed or frame.chair is not None:
        return False
    return is_election_ahead(request.ledger, request.read, cycle, "chair")


def election_warnings(
    request: DeskRequest, after: Ledger, envelopes: Iterable[Mapping[str, Any]]
) -> Iterator[str]:
    """Yield a warning for each seat that *envelopes* fill, or put to a vote, in the place of last year's election."""
    for one in envelopes:
        if one["type"] == b.OfficerCarriedOver.TYPE:
            yield from _naming_warning(request, after, one["subject"], one["data"])
        elif dumped_event_field(one["data"], "about") in get_args(b.Office):
            yield from _voting_warning(request, after, one["subject"], one["data"])


def _voting_warning(
    request: DeskRequest, after: Ledger, cycle: str, data: Mapping[str, Any]
) -> Iterator[str]:
    office = data["about"]
    if dumped_event_field(data, "for_year") != after.frame(cycle).year:
        return
    # A seat whose holder was refused, or has left, is this year's to fill.
    seats = request.ledger.seats(cycle, local_day(request.now))
    if any(seat.office == office and seat.term and seat.is_vacated for seat in seats):
        return
    if is_election_ahead(after, request.read, cycle, office):
        words = request.formatter.for_cycle(cycle)
        warning = words.t(
            "Việc bầu ở đây thay cho cuộc bầu tại hội nghị tổng kết năm trước. Nếu hội nghị đó sẽ bầu, đừng ký.",
            "A vote here replaces the election at last year's conference. Do not sign if that conference will elect.",
        )
        yield f"{words.label('office', office)}: {warning}"


def _naming_warning(
    request: DeskRequest, after: Ledger, cycle: str, data: Mapping[str, Any]
) -> Iterator[str]:
    seats = request.ledger.seats(cycle, local_day(request.now))
    if any(seat.office == data["office"] and seat.term and seat.is_vacated for seat in seats):
        return
    if is_election_ahead(after, request.read, cycle, data["office"]):
        words = request.formatter.for_cycle(cycle)
        office = words.label("office", data["office"])
        warning = words.t(
            "Việc ghi tên này thay cho cuộc bầu: hội nghị tổng kết năm trước sẽ không bầu vị trí này nữa. "
            "Chỉ ký nếu đơn vị đã được bầu hoặc được cử; nếu còn chờ bầu, hãy để trống.",
            "Naming this unit replaces the election: last year's conference will no longer elect to this seat. "
            "Sign only if the unit has already been elected or appointed; otherwise leave the seat empty.",
        )
        yield f"{office}: {words.name(data['unit'])}. {warning}"
