"""Whether last year's conference has yet to elect a year's officers. Naming an officer cancels that election."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from services.reporting.projections.conference.conferences import list_conferences
from services.reporting.projections.voting.ballot_queries import awaited_repeats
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
    states = {conference.state for conference in list_conferences(read, before.subject)}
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
    """Yield a warning for each officer whom *envelopes* name in the place of an election."""
    for one in envelopes:
        if one["type"] != b.OfficerCarriedOver.TYPE or one.get("correction"):
            continue
        cycle = one["subject"]
        if not is_election_ahead(after, request.read, cycle, one["data"]["office"]):
            continue
        words = request.formatter.for_cycle(cycle)
        office = words.label("office", one["data"]["office"])
        warning = words.t(
            "Việc ghi tên này thay cho cuộc bầu: hội nghị tổng kết năm trước sẽ không bầu vị trí này nữa. "
            "Chỉ ký nếu đơn vị đã được bầu hoặc được cử; nếu còn chờ bầu, hãy để trống.",
            "Naming this unit replaces the election: last year's conference will no longer elect to this seat. "
            "Sign only if the unit has already been elected or appointed; otherwise leave the seat empty.",
        )
        yield f"{office}: {words.name(one['data']['unit'])}. {warning}"
