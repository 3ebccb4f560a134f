"""
The read model of multi-year pledges: the year in which each was signed and the last year that it covers.

It is separate from the pledges read model because the hashes (fingerprints) of the pledge tables are
published, and adding data to those tables would change them.
"""

from dataclasses import dataclass

from services.reporting.engine.columns import (
    code_column,
    define_table,
    integer_column,
    position_column,
)
from services.reporting.engine.projection import Projection
from thidua.contracts import pledges as p
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

terms = define_table(
    "pledge_terms",
    "Giao ước nhiều năm",
    "Multi-year pledges",
    code_column("cycle", key=True),
    integer_column("version", key=True),
    integer_column("first", "năm ký", "year in which it was signed"),
    integer_column("until", "đến hết năm", "last year"),
    position_column(),
)

PLEDGE_TERMS = Projection("pledge-terms", "Giao ước nhiều năm", "Multi-year pledges", 2, terms)


@dataclass(frozen=True, slots=True)
class Term:
    """The first and the last year of a pledge."""

    first: int
    until: int


@PLEDGE_TERMS.on(p.PledgeDraftedV3)
def _on_pledge_drafted(entry: ProjectedEntry, data: p.PledgeDraftedV3, rows: BufferedRows) -> None:
    if data.until is None:
        rows.delete(terms, entry.subject, data.version)
    else:
        _put_year_range(entry, data.version, entry.year, data.until, rows)


@PLEDGE_TERMS.on(p.PledgeContinued)
def _on_pledge_carried_over(
    entry: ProjectedEntry, data: p.PledgeContinued, rows: BufferedRows
) -> None:
    _put_year_range(entry, data.version, data.first, data.until, rows)


def _put_year_range(
    entry: ProjectedEntry, version: int, first: int, until: int, rows: BufferedRows
) -> None:
    rows.put(
        terms,
        cycle=entry.subject,
        version=version,
        first=first,
        until=until,
        position=entry.position,
    )


def find_pledge_year_range(read: ReadSnapshot, cycle: str, version: int) -> Term | None:
    """Return the years that a cycle's pledge covers, or ``None`` for a single-year pledge."""
    row = read.first(terms, cycle=cycle, version=version)
    return None if row is None else Term(row["first"], row["until"])
