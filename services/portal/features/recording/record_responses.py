"""The tasks with which a unit confirms or disputes events that someone else entered on its behalf."""

from typing import Final

from services.portal.core.desk.tasks import Task
from services.reporting.read_models.recording.records import Record, paper_records_at_positions
from thidua.contracts.recording import RecordConfirmed, RecordDisputed
from thidua.deciding.offers import TEXT, Offer
lazy from services.portal.core.desk.request_context import DeskRequest

_CONFIRM: Final = "xac-nhan"
_DISPUTE: Final = "kien-nghi"


def response_tasks(request: DeskRequest, record: Record) -> list[Task]:
    """Return the tasks with which the user's unit can still confirm or dispute an event that was entered on its behalf."""
    unit, subject = record.unit, record.subject
    if unit is None or request.source != f"/units/{unit}":
        return []
    offers = {}
    if record.state in {"recorded", "disputed"}:
        offers[_CONFIRM] = Offer(RecordConfirmed(unit=unit, record=record.hash), subject)
    if record.state in {"recorded", "confirmed"}:
        dispute = RecordDisputed(unit=unit, record=record.hash, reason=TEXT)
        offers[_DISPUTE] = Offer(dispute, subject, frozenset({"reason", "evidence"}))
    return [
        Task(f"{action}.{record.position:08}", request.source, offer, None)
        for action, offer in offers.items()
    ]


def find_response_task(request: DeskRequest, name: str) -> Task | None:
    """Return the named task that confirms or disputes an event entered on the unit's behalf, or ``None`` if it is unavailable."""
    action, _, number = name.partition(".")
    if action not in {_CONFIRM, _DISPUTE} or not number.isdecimal():
        return None
    records = paper_records_at_positions(request.read, [int(number)]).values()
    found = (task for record in records for task in response_tasks(request, record))
    return next((task for task in found if task.name == name), None)
