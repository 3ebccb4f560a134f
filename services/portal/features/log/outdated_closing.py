"""First closings of scores whose ranking the newest judge version would compute differently."""

from collections.abc import Iterator
from decimal import Decimal

from services.portal.core.desk.request_context import ROOT, DeskRequest
from services.portal.core.ledger.activation import pending_activations
from services.portal.core.ledger.dry_run import run_event
from services.portal.core.rendering.fragments import element, join
from services.portal.core.signing.activation_question import running_years
from services.portal.core.signing.findings import Obstacle
from services.reporting.read_models.year.board import list_cycles_awaiting_ranking
from services.units import queries as units
from thidua.clock import local_day
from thidua.contracts.units import ScoringClosed
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.offers import hypothetical_event
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.portal.core.signing.review_checks import Rehearsed
lazy from thidua.contracts import Event


def check_first_closing(rehearsed: Rehearsed) -> Iterator[Obstacle]:
    """Refuse a year's first ranking if only the log's older version gives it."""
    if not any(rehearsed.all_of(ScoringClosed)) or not pending_activations(rehearsed.after):
        return
    ledger = rehearsed.request.ledger
    for event in rehearsed.events:
        if isinstance(event.data, ScoringClosed) and _would_differ(ledger, event):
            yield Obstacle(_explain(rehearsed.request, event.subject))
        ledger = run_event(ledger, event).ledger


def years_awaiting_activation(request: DeskRequest) -> list[str]:
    """Return the cycles whose chair could close the scores now, if the desk did not refuse that."""
    ledger = request.ledger
    if not pending_activations(ledger):
        return []
    waiting = []
    # The read models choose the years, so that the judges need not load those of every cluster.
    for cycle in list_cycles_awaiting_ranking(request.read, running_years(request)):
        chair = ledger.officers(cycle, local_day(request.now)).chair
        closing = hypothetical_event(f"/units/{chair}", cycle, request.now, ScoringClosed())
        if chair and _would_differ(ledger, closing):
            waiting.append(cycle)
    return waiting


def _would_differ(ledger: Ledger, closing: Event) -> bool:
    cycle = closing.subject
    if units.published_ranking(ledger.units, cycle) is not None:
        return False
    places = _places(run_event(ledger, closing).ledger, cycle)
    if places is None:
        return False
    root = ledger.root_authority
    activated = ledger.with_events_applied(
        hypothetical_event(f"/authorities/{root}", root, closing.rx, data)
        for data in pending_activations(ledger)
    )
    return places != _places(run_event(activated, closing).ledger, cycle)


def _places(ledger: Ledger, cycle: str) -> dict[str, tuple[int, Decimal]] | None:
    """Return each ranked unit's rank and total, or ``None`` without a ranking."""
    ranking = units.published_ranking(ledger.units, cycle)
    if ranking is None:
        return None
    return {row.unit: (row.rank, row.total) for row in ranking.rows}


def _explain(request: DeskRequest, cycle: str) -> str:
    formatter, ledger = request.formatter.for_cycle(cycle), request.ledger
    name, founder = formatter.cycle_name(cycle), formatter.name(ledger.root_authority)
    text = formatter.t(
        f"Chưa chốt điểm được: theo phiên bản quy tắc {ledger.judge_version} mà sổ đang dùng, bảng xếp hạng khác với phiên bản {NEWEST} đã sửa lỗi. "
        "Cơ quan lập sổ cần áp dụng quy tắc mới trước; điểm thì ký riêng được ngay.",
        f"The scores cannot be closed yet: the log's judge version {ledger.judge_version} gives another ranking than the corrected version {NEWEST}. "
        "The founding authority has to activate the new rules first. The scores alone can be signed now.",
    )
    link = element(
        "a",
        f"{formatter.t('Áp dụng quy tắc mới', 'Activate the new rules')} ({founder})",
        href=f"{formatter.root}{ROOT}/{request.code}/phien-ban",
    )
    return join(name, ". ", text, " ", link)
