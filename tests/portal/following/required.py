"""The steps that the judges require, found without the portal's choice of what to show."""

from services.portal.core.desk.tasks import available_tasks, publisher_source_uri
from thidua.deciding.offers import hypothetical_event


def _required(ledger, cycle, offices, now):
    return {
        (office, task.name): task
        for office in offices
        for task in available_tasks(
            ledger,
            publisher_source_uri(ledger, office),
            now,
            cycle,
            only=lambda offer: offer.is_required,
        )
    }


def awaited_tasks(ledger, cycle, offices, now, excused):
    """Yield each required task that makes others possible, with its office and their kinds. The *excused* kinds do not count."""
    required = _required(ledger, cycle, offices, now)
    for (office, _), task in required.items():
        if task.event_name in excused:
            continue
        event = hypothetical_event(task.source, task.offer.subject, now, task.offer.data)
        event = event._replace(hash="A" * 43)
        after = _required(ledger.with_events_applied([event]), cycle, offices, now)
        waiting = {after[key].event_name for key in after.keys() - required.keys()} - excused
        if waiting:
            yield office, task, waiting
