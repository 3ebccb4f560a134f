"""The search for the entry that has taken a recorded event out of force."""

from collections.abc import Iterator
from functools import cache
from typing import Final

from services.reporting.read_models.log.corrections import replacements_at_positions
from services.reporting.read_models.log.timeline import find_timeline_entry, positions_after
from thidua.contracts import Event, EventData, service_of
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.remedies import REMEDIES, Remedy, identifying_fields
from thidua.contracts.versions import all_wire_names
from thidua.deciding.late_deliveries import replaced_event
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import LiveLedger

_ALSO_ENDED_BY: Final[dict[type[EventData], type[EventData]]] = {
    u.ReportWithdrawn: u.ReportSubmittedV3,
    u.SuspensionLifted: u.UnitSuspended,
    p.PledgeSigned: p.PledgeDraftedV3,
    p.PledgeDeclined: p.PledgeDraftedV3,
}
"""The later events that end an event, although they are no remedy for a mistake in it."""
_NAMES_OF_ACCESS: Final = ("kid", "digest", "unit")
"""The fields that identify a key, a token or an access, whose types declare no key fields."""


def undoing_entry(
    request: DeskRequest, live: LiveLedger, position: int, event: Event
) -> int | None:
    """Return the position of an entry that has withdrawn, replaced or reopened the *event* at *position*."""
    for change in replacements_at_positions(request.read, [position]):
        if change.original == position:
            return change.position
    view = request.ledger.folds[service_of(event.type) or ""].view()
    if in_force := replaced_event(event, view):
        entry = find_timeline_entry(request.read, event=in_force)
        if entry is not None and entry.position > position:
            return entry.position
    return next(_ending_entries(request, live, position, event), None)


def _ending_entries(
    request: DeskRequest, live: LiveLedger, position: int, event: Event
) -> Iterator[int]:
    """Yield the later entries of other types that end *event*, as a revocation does an award, unless they were withdrawn."""
    wire_types = all_wire_names(*_ending_types(type(event.data)))
    for later in positions_after(request.read, event.subject, wire_types, position):
        other = live.recorded_event(later)
        if other is None or not _ends(other, event):
            continue
        changes = replacements_at_positions(request.read, [later])
        if not any((one.original, one.change) == (later, "withdrawn") for one in changes):
            yield later


@cache
def _ending_types(kind: type[EventData]) -> frozenset[type[EventData]]:
    remedy = REMEDIES.get(kind)
    remedies = remedy.superseded_by if isinstance(remedy, Remedy) else ()
    # An item's own history already has its later versions, and the withdrawals of a report.
    ending = {*remedies, _ALSO_ENDED_BY.get(kind, kind)} - {kind, u.ReportWithdrawn}
    return frozenset(ending | ({b.VoteCorrected} & {kind}))


def _ends(later: Event, event: Event) -> bool:
    old = dict(event.data)
    new = dict(later.data)
    if isinstance(later.data, p.PledgeDraftedV3):
        return bool(later.data.version > old["version"])
    if isinstance(later.data, b.VoteCorrected) and later.unit != event.unit:
        return False
    names = [*identifying_fields(event.data)] or [one for one in _NAMES_OF_ACCESS if one in old]
    return bool(names) and all(new.get(name) == old[name] for name in names)
