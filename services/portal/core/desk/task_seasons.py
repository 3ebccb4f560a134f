"""The season to which a task belongs, and what its form says before that season."""

from datetime import date
from typing import Final, NamedTuple

from services.portal.core.desk.elections import is_election_ahead
from services.reporting.read_models.seasons import Seasons, conference_season, read_seasons
from services.units import queries as units
from thidua.clock import local_day
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.subject import parse_subject
from thidua_server.rules.meetings import is_put_to_meeting
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.ledger.ledger import Ledger

CONFERENCE_OPENINGS: Final = (b.ConferenceConvened, b.ConferenceOpened)
_YEAR_END: Final = (
    u.ReportSubmittedV3,
    p.TargetResultReportedV2,
    u.ScoreSheetSubmittedV3,
    u.CrossCheckPlanned,
    s.ScoresAgreed,
    u.PointsAdjusted,
    u.ScoringClosed,
)


class EarlyNotice(NamedTuple):
    """A step of *cycle* whose season begins on *first_day*. *unfinished* is the year before, if that is still open."""

    cycle: str
    first_day: date
    unfinished: str | None = None
    is_ranked: bool = False
    """Whether that year's scoring is closed, so that it takes no report or score."""
    is_conference: bool = False


def first_day_of(task: Task, seasons: Seasons) -> date:
    """Return the day from which the desk asks for a task; the earliest date if the task has no season."""
    match task.offer.data:
        case u.ReportSubmittedV3(kind="half-year"):
            return seasons.half_year
        case u.PeriodReportedV2(period=period):
            return seasons.periods.get(period, date.min)
        case data if isinstance(data, _YEAR_END):
            return seasons.year_end
        case _:
            return date.min


def early_notice(request: DeskRequest, task: Task) -> EarlyNotice | None:
    """Return the notice for a task whose season has not begun."""
    cycle = task.offer.subject
    if task.original or not parse_subject(cycle).is_cycle:
        return None
    if isinstance(task.offer.data, CONFERENCE_OPENINGS):
        return early_conference_notice(request, request.ledger, cycle)
    return _notice(request, cycle, first_day_of(task, read_seasons(request.read, cycle)))


def early_notice_of_tab(
    request: DeskRequest, cycle: str, tab: str, page: str
) -> EarlyNotice | None:
    """Return the notice for a tab, or for its short *page*, if the season of nothing there has begun."""
    if tab == "hoi-nghi":
        return early_conference_notice(request, request.ledger, cycle)
    if tab not in {"bao-cao", "diem"} or not request.ledger.frame(cycle).opened:
        return None
    seasons = read_seasons(request.read, cycle)
    first_day = seasons.year_end
    if tab == "bao-cao":
        interim = {**seasons.periods, "half-year": seasons.half_year}
        first_day = interim.get(page.removeprefix("nop-"), first_day)
        if not page:
            first_day = min(first_day, *interim.values())
    return _notice(request, cycle, first_day)


def early_year_end_notice(request: DeskRequest, cycle: str) -> EarlyNotice | None:
    """Return the notice for a yearly report or a score before its season."""
    if not request.ledger.frame(cycle).opened:
        return None
    return _notice(request, cycle, read_seasons(request.read, cycle).year_end)


def early_conference_notice(request: DeskRequest, ledger: Ledger, cycle: str) -> EarlyNotice | None:
    """Return the notice for a closing conference before its season. *ledger* may include the events of a draft."""
    if not ledger.frame(cycle).opened or units.is_scoring_closed(ledger.units, cycle):
        return None
    notice = _notice(request, cycle, conference_season(request.read, cycle))
    if notice is None:
        return None
    seats = request.ledger.seats(cycle, local_day(request.now))
    for seat in filter(is_put_to_meeting, seats if request.ledger.frame(cycle).opened else ()):
        if seat.term or not is_election_ahead(ledger, request.read, cycle, seat.office):
            # Such a meeting is for a by-election.
            return None
    return notice._replace(is_conference=True)


def _notice(request: DeskRequest, cycle: str, first_day: date) -> EarlyNotice | None:
    if first_day <= local_day(request.now):
        return None
    before = request.ledger.frame(request.ledger.frame(cycle).before)
    if before.opened and not before.closed:
        is_ranked = units.is_scoring_closed(request.ledger.units, before.subject)
        return EarlyNotice(cycle, first_day, before.subject, is_ranked)
    return EarlyNotice(cycle, first_day)
