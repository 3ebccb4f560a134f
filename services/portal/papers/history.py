"""The data of a year's documents as they stood at earlier log positions."""

from collections.abc import Generator, Iterable, Sequence
from contextlib import closing

from services.portal.core.rendering.formatting import Formatter
from services.portal.papers.document_data import DocumentData
from services.reporting.projector.as_of import replay_excerpt
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.registry.units import authorities
lazy from services.reporting.engine.projected_entry import ProjectedEntry


def source_positions(data: DocumentData) -> list[int]:
    """Return the positions of the archived entries from which the year's documents are built."""
    # The officers come from the year before, and a conference may sign the next year's pledge.
    subjects = {data.cycle_at_year_offset(n) for n in (-1, 0, 1)}
    # A member may be in the registry of another authority.
    subjects |= {data.authority, *(row["authority"] for row in data.read.rows(authorities))}
    rows = data.read.values(timeline, "position", subject=subjects, outcome="recorded")
    archived = data.boxes.size()
    return sorted(position for (position,) in rows if position <= archived)


def data_at_positions(
    data: DocumentData, stops: Iterable[int], planned: Sequence[ProjectedEntry] = ()
) -> Generator[tuple[int, DocumentData]]:
    """
    Yield each position in *stops*, in log order, with the data as of that position. *planned* entries follow the log.

    The data are valid until the next are asked for.
    """
    stops = sorted({*stops})
    entries = data.boxes.entries_at([at for at in source_positions(data) if at <= stops[-1]])
    with closing(replay_excerpt(entries, stops, planned)) as snapshots:
        for stop, read in zip(stops, snapshots, strict=True):
            read.mask = data.read.mask
            # What follows from them is cached, so they hold nothing that the user typed for this request.
            formatter = Formatter("vi", read, data.cycle)
            yield stop, DocumentData(read, data.cycle, data.about, formatter, data.boxes)
