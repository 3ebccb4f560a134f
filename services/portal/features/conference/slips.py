"""The judge's terms for each vote at a document's log position. The read models have a vote only once it is opened."""

from services.ballots.queries import JUDGE, Slip, YearEndState
from services.portal.core.ledger.ledger import replay_subjects
from services.portal.papers.history import source_positions
from services.reporting.read_models.registry.units import authorities
from thidua.clock import local_day
lazy from services.portal.papers.document_data import DocumentData


def read_slips(data: DocumentData) -> dict[str, Slip]:
    """Return the slips by title or office. Like the conference's screen, they follow the archived entries."""
    positions = source_positions(data)
    if not positions:
        return {}
    now = data.latest_entry_time

    def replay() -> dict[str, Slip]:
        subjects = {data.authority, data.cycle, data.cycle_at_year_offset(1)}
        subjects.update(row["authority"] for row in data.read.rows(authorities))
        state = replay_subjects(JUDGE, data.boxes.entries_at(positions), subjects)
        return YearEndState(state, data.cycle, now).slips()

    return data.boxes.remember(("slips", data.cycle, positions[-1], local_day(now)), replay)
