"""The read model of ballot ties that the ranking did not break: the tied units, the open places and the decision."""

from dataclasses import dataclass

from services.reporting.engine.columns import (
    code_column,
    define_table,
    integer_column,
    json_column,
    position_column,
    text_column,
)
from services.reporting.engine.projection import Projection
from thidua.contracts import ballots as b
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

ties = define_table(
    "ties",
    "Đơn vị bằng phiếu và đồng hạng, và cách phân định",
    "Units equal in votes and rank, and how it was decided",
    code_column("cycle", key=True),
    code_column("ballot", key=True),
    json_column("among", "đơn vị bằng phiếu và đồng hạng", "units equal in votes and rank"),
    integer_column("places"),
    code_column(
        "left_to", "ai quyết định khi bằng phiếu, theo quy chế", "who decides a tie by the rulebook"
    ),
    json_column("chosen", "đơn vị được chọn khi bằng phiếu", "units chosen from a tie"),
    code_column("conference"),
    text_column("reason"),
    position_column(),
    position_column("decided_at"),
)

TIES = Projection("ties", "Trường hợp bằng phiếu", "Ties", 2, ties)
TIES.copy(b.TieLeftOpen, ties)
TIES.delete_when_withdrawn(b.BallotOpened, ties)


@TIES.on(b.TieDecided)
def _on_tie_decided(entry: ProjectedEntry, data: b.TieDecided, rows: BufferedRows) -> None:
    rows.upsert(
        ties,
        entry.subject,
        data.ballot,
        chosen=list(data.chosen),
        conference=data.conference,
        reason=data.reason,
        decided_at=entry.position,
    )


@TIES.on_withdrawn(b.TieDecided)
def _on_tie_decision_withdrawn(
    entry: ProjectedEntry, item: b.TieDecided, rows: BufferedRows
) -> None:
    undecided = dict.fromkeys(("chosen", "conference", "reason", "decided_at"))
    rows.upsert(ties, entry.subject, item.ballot, **undecided)


@dataclass(frozen=True, slots=True)
class Tie:
    """
    A tie between units for the last *places* in a ballot.

    ``left_to`` is ``conference`` or ``lots``, or ``None`` if the rulebook names no tie-break. ``chosen`` is
    empty until the tie is resolved. A decision without ``conference`` was made by the chair and deputy.
    """

    among: list[str]
    places: int
    left_to: str | None
    chosen: list[str]
    conference: str | None
    reason: str | None
    position: int
    decided_at: int | None


def read_ties_by_ballot(read: ReadSnapshot, cycle: str) -> dict[str, Tie]:
    """Return a cycle's ties, by ballot code."""
    return {
        row["ballot"]: Tie(
            among=row["among"],
            places=row["places"],
            left_to=row["left_to"],
            chosen=row["chosen"] or [],
            conference=row["conference"],
            reason=row["reason"],
            position=row["position"],
            decided_at=row["decided_at"],
        )
        for row in read.rows(ties, cycle=cycle)
    }
