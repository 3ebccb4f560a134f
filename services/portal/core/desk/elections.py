"""Whether last year's conference has yet to elect a year's officers. Naming an officer cancels that election."""

from services.reporting.read_models.conference.standing import list_year_end_conferences
from services.reporting.read_models.voting.ballot_queries import awaited_repeats
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.reporting.engine.snapshot import ReadSnapshot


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
