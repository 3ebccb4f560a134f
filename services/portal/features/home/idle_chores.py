"""The chores of a superior, which a cluster's own office does not have although it is the log's authority."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.reporting.projections.log.timeline import timeline
from services.reporting.projections.recording.records import read_paper_records
from services.reporting.projections.year.cycles import cycles
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding.registry import regulation_in_force

if TYPE_CHECKING:
    from services.portal.core.desk.request_context import DeskRequest
    from thidua.contracts import EventData

_CHORES: Final[dict[type[EventData], str]] = {
    b.DossierReceived: "receive",
    b.OfficerRecognised: "recognise",
}


def idle_chores(request: DeskRequest) -> dict[type[EventData], str]:
    """
    Return the chores that the user need not be asked to do, each with its kind of work.

    A cluster's own office is an authority that has one cluster and enters its papers itself. A chore stays
    available to it, and is asked for again once it has done it.
    """
    code, read, ledger = request.code, request.read, request.ledger
    if not request.source.startswith("/authorities/"):
        return {}
    registry = ledger.registry(code)
    if len(registry.clusters) != 1:
        return {}
    years = [cycle for (cycle,) in read.values(cycles, "cycle", authority=code)]
    records = (record for year in years for record in read_paper_records(read, year).values())
    if not any(record.recorder == code != record.unit for record in records):
        return {}
    regulations = (regulation_in_force(registry, ledger.frame(year)) for year in years)
    # Under this rule an elected chair cannot act until it is recognised.
    must_recognise = any(rules and rules.acting == "outgoing" for rules in regulations)
    idle = {
        kind: work
        for kind, work in _CHORES.items()
        if not (kind is b.OfficerRecognised and must_recognise)
        and not read.first(timeline, source=request.source, type=kind.TYPE, outcome="recorded")
    }
    # Holidays count only in the time limits that begin when a dossier is received.
    return idle | ({u.CalendarPublishedV2: "holidays"} if b.DossierReceived in idle else {})
