"""The chores of a superior for which nobody waits, because a cluster's own office entered the step before them itself."""

from collections.abc import Iterator

from services.reporting.read_models.authority_work import Chore
from services.reporting.read_models.dossier_queries import count_dossiers, unreceived_dossiers
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.officers.officers import list_elected_units
from services.reporting.read_models.recording.records import paper_records
from services.reporting.read_models.year.cycles import cycles
from thidua.clock import local_day
from thidua.contracts import ballots as b
from thidua.deciding.registry import regulation_in_force
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.desk.tasks import Task


def idle_chores(request: DeskRequest) -> set[Chore]:
    """
    Return the chores that an authority with one cluster is not asked to do. They stay available to it.

    It need not receive a dossier that it entered itself, or recognise the officers of such a conference. Each chore
    depends only on its own record, so whatever another office signed is always a task. So is a recognition that
    changes who holds a seat or who acts.
    """
    if not _has_one_cluster(request):
        return set()
    years = _running_years(request)
    return {*_own_dossiers(request, years), *_own_elections(request, years)}


def chore_of(task: Task) -> Chore | None:
    """Return the chore that a task does, if it is of a kind that can be idle."""
    match task.offer.data:
        case b.DossierReceived(unit=unit):
            return Chore(task.scope, "receive", unit)
        case b.OfficerRecognised(unit=unit):
            return Chore(task.scope, "recognise", unit)
        case _:
            return None


def needs_holidays(request: DeskRequest) -> bool:
    """Return whether to ask for the holidays, which count only in the time limits that begin when a dossier is received."""
    if not _has_one_cluster(request):
        return True
    years = _running_years(request)
    return count_dossiers(request.read, years) > len(list(_own_dossiers(request, years)))


def _has_one_cluster(request: DeskRequest) -> bool:
    is_authority = request.source.startswith("/authorities/")
    return is_authority and len(request.ledger.registry(request.code).clusters) == 1


def _running_years(request: DeskRequest) -> set[str]:
    rows = request.read.values(cycles, "cycle", "closed", authority=request.code)
    return {cycle for cycle, closed in rows if not closed}


def _own_dossiers(request: DeskRequest, years: set[str]) -> Iterator[Chore]:
    rows = unreceived_dossiers(request.read, years)
    own = _signed_by_user(request, {position for _, _, position in rows})
    for cycle, unit, position in rows:
        if position in own:
            yield Chore(cycle, "receive", unit)


def _own_elections(request: DeskRequest, years: set[str]) -> Iterator[Chore]:
    read = request.read
    registry = request.ledger.registry(request.code)
    elected = ((year, unit) for year in years for unit in list_elected_units(read, year))
    for cycle, unit in elected:
        frame = request.ledger.frame(cycle)
        rules = regulation_in_force(registry, frame) or regulation_in_force(
            registry, request.ledger.frame(frame.before)
        )
        # Under this rule an elected chair cannot act until it is recognised.
        if rules and rules.acting == "outgoing":
            continue
        if not _is_first_holder(request, cycle, unit):
            continue
        openings = read.values(
            timeline,
            "position",
            subject=frame.before,
            type=b.ConferenceOpened.TYPE,
            outcome="recorded",
        )
        positions = {position for (position,) in openings}
        if positions and positions == _signed_by_user(request, positions):
            yield Chore(cycle, "recognise", unit)


def _is_first_holder(request: DeskRequest, cycle: str, unit: str) -> bool:
    """Return whether a unit has one seat, which nobody held before it. A deputy that wins the chair has two until it is recognised."""
    seats = request.ledger.seats(cycle, local_day(request.now))
    return [len(seat.terms) for seat in seats if seat.holder == unit] == [1]


def _signed_by_user(request: DeskRequest, positions: set[int]) -> set[int]:
    rows = request.read.values(paper_records, "position", position=positions, recorder=request.code)
    return {position for (position,) in rows}
