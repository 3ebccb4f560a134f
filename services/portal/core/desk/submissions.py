"""Logged events formatted for reading: a title, labelled fields and the attached files."""

from collections.abc import Iterable
from typing import NamedTuple

from services.portal.core.forms.event_fields import (
    CitedFile,
    EventField,
    cited_files,
    describe_event,
    document_kind,
)
from services.reporting.engine.name_order import name_key
from services.reporting.read_models.log.timeline import TimelineEntry, timeline_entries_at_positions
from services.reporting.read_models.reports.report_queries import (
    reports_of_all_periods,
)
from thidua.contracts import CONTRACTS, EventData
from thidua.contracts.remedies import REMEDIES, Remedy
from thidua.contracts.subject import parse_subject
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.formatting import Formatter
lazy from services.reporting.engine.snapshot import ReadSnapshot


class Submission(NamedTuple):
    """A logged event formatted for reading; ``kind`` is the document's type, and ``title`` is that type with the unit and year."""

    entry: TimelineEntry
    data: EventData
    kind: str
    title: str
    fields: tuple[EventField, ...]
    submitted: str = ""
    """The time at which a report in force counts as submitted, which need not be that of its entry."""
    is_empty: bool = False

    @property
    def files(self) -> tuple[CitedFile, ...]:
        """The files that the event cites."""
        return tuple(cited_files(self.fields))


def submissions_at_positions(
    live: LiveLedger, read: ReadSnapshot, formatter: Formatter, positions: Iterable[int]
) -> list[Submission]:
    """Return the submissions at the given log positions, leaving out entries that are refused or not archived yet."""
    submissions = []
    for position, entry in timeline_entries_at_positions(read, positions).items():
        event = live.recorded_event(position)
        if event is None:
            continue
        local = formatter.for_cycle(entry.subject)
        data = event.data.model_dump(mode="json", exclude_none=True)
        kind = document_kind(entry.type, data, local)
        unit = local.name(entry.unit) if entry.unit else ""
        year = local.year_span(entry.subject) if parse_subject(entry.subject).is_cycle else ""
        title = " - ".join(filter(None, (unit, kind, year)))
        fields = describe_event(entry.type, entry.subject, data, read, local)
        submissions.append(Submission(entry, event.data, kind, title, fields))
    return submissions


def current_reports(
    live: LiveLedger, read: ReadSnapshot, formatter: Formatter, cycle: str, unit: str | None = None
) -> list[Submission]:
    """Return the reports in force of a cycle or of one *unit* in it, sorted by the unit's name and then by arrival."""
    rows = reports_of_all_periods(read, cycle, unit)
    rows.sort(key=lambda row: (name_key(formatter.name(row["unit"])), row["rx"]))
    by_position = {row["position"]: row for row in rows}
    found = []
    for one in submissions_at_positions(live, read, formatter, by_position):
        row = by_position[one.entry.position]
        found.append(one._replace(submitted=row["rx"], is_empty=bool(row.get("empty"))))
    return found


def publishers_that_can_correct(entry: TimelineEntry) -> list[str]:
    """
    Return the codes of those who can correct or withdraw a log entry.

    They are its publisher, the unit on whose behalf it was entered (if any) and the authority. The list is
    empty if the entry was refused or replaced, or if entries of its type cannot be changed.
    """
    if entry.outcome != "recorded" or entry.replaced is not None:
        return []
    published = CONTRACTS[entry.type].data
    if not any(
        issubclass(kind, published) and isinstance(remedy, Remedy)
        for kind, remedy in REMEDIES.items()
    ):
        return []
    represented = entry.record.unit if entry.record else None
    # A service opens the ballot of a recorded count, and has no desk.
    publisher = None if entry.source.startswith("/services/") else entry.source.rpartition("/")[2]
    codes = (publisher, represented, parse_subject(entry.subject).authority)
    return [code for code in dict.fromkeys(codes) if code]
