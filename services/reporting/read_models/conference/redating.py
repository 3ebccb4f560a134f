"""The effect of a corrected opening on the dates of what the conference did that day."""

from typing import Final

lazy from sqlalchemy import Table

from services.reporting.engine.projection import Projection
from services.reporting.read_models.awards.awards import proposals
from services.reporting.read_models.conference.conferences import conferences
from services.reporting.read_models.officers.officers import officer_steps
from services.reporting.read_models.scoring.ranking import rankings
from services.reporting.read_models.voting.ballots import ballots
from services.reporting.read_models.year.cycles import MILESTONES, milestones
from thidua.contracts import ballots as b
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows

REDATING = Projection("redating", "Ngày hội nghị đã sửa", "Corrected dates of conferences", 1)
"""This projection has no tables of its own."""
_ACTS: Final = (b.RankingApproved, b.ConferenceClosed)


@REDATING.on(b.ConferenceOpened)
def _on_opening_corrected(
    entry: ProjectedEntry, data: b.ConferenceOpened, rows: BufferedRows
) -> None:
    """Move the acts that were recorded for the opening's date. Such an act has the first moment of its day."""
    conference = rows.get(conferences, entry.subject, data.conference)
    if entry.correction is None or entry.onbehalfof is None or conference is None:
        return
    old, new, cycle = conference["opened"], entry.effective_time, entry.subject

    def move(table: Table, *columns: str, also: dict[str, str] | None = None, **where: str) -> None:
        for row in rows.where(table, **where):
            if moved := {column: new for column in columns if row[column] == old}:
                rows.put(table, **{**row, **moved, **(also or {})})

    move(conferences, "opened", "closed", cycle=cycle, conference=data.conference)
    move(ballots, "opened", "closed", "decided", cycle=cycle, conference=data.conference)
    move(rankings, "accepted", cycle=cycle, accepted_by=data.conference)
    move(rankings, "approved", cycle=cycle, approved_by=data.conference)
    move(proposals, "rx", cycle=cycle)
    move(officer_steps, "rx", also={"on": entry.effective_date.isoformat()}, elected_in=cycle)
    for kind in _ACTS:
        move(milestones, "first", "last", cycle=cycle, milestone=MILESTONES[kind])
