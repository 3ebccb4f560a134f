"""
The read model that records which events were corrected, withdrawn or superseded, and which are in force.

An *item* is one recorded fact, such as a unit's suspension, together with all the events that changed it. The
table is append-only. Queries reconstruct each item's history, so that applying an event needs no database
reads.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby, pairwise
from typing import Final, Literal

from sqlalchemy import Index, func, or_, select

from services.reporting.engine.columns import (
    boolean_column,
    code_column,
    define_table,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projection import Projection
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.reports.sent_reports import sent_reports
from thidua.contracts.ballots import VoteCorrected
from thidua.contracts.remedies import REMEDIES, Remedy, identifying_fields, withdrawn_event_data
from thidua.contracts.secret_ballots import CredentialRegistered
from thidua.contracts.units import KeyRotated, ReportSubmittedV3, ReportWithdrawn
from thidua.contracts.withdrawal import Withdrawal
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts import EventData

Action = Literal["published", "corrected", "withdrawn"]
Change = Literal["corrected", "withdrawn", "superseded"]

item_events = define_table(
    "item_events",
    "Các lần nộp, đính chính và rút lại của từng nội dung",
    "Publications, corrections and withdrawals of each item",
    position_column(key=True),
    code_column("subject"),
    code_column(
        "item",
        "nội dung: loại sự kiện và các trường xác định",
        "item: its event type and key fields",
    ),
    code_column("action", "nộp, đính chính hoặc rút lại", "published, corrected or withdrawn"),
    boolean_column(
        "supersedes",
        "bản sau có thay bản trước không",
        "whether a later publication replaces an earlier one",
    ),
    text_column("source"),
    text_column("reason"),
    timestamp_column("rx"),
    appended=True,
)
Index("ix_item_events_item", item_events.c.subject, item_events.c.item)

CORRECTIONS = Projection(
    "corrections", "Đính chính và rút lại", "Corrections and withdrawals", 2, item_events
)


def replaces_earlier_event_of_same_type(kind: type[EventData]) -> bool:
    """Return whether an event of the given type replaces any earlier event of that type about the same fact."""
    remedy = REMEDIES.get(kind)
    return isinstance(remedy, Remedy) and kind in remedy.superseded_by


TRACKED: Final = frozenset(
    kind
    for kind, remedy in REMEDIES.items()
    if isinstance(remedy, Remedy)
    and (remedy.correctable or remedy.withdrawn_by or replaces_earlier_event_of_same_type(kind))
)
"""The event types whose items can be replaced. Votes are not among them, so they add no rows."""
_ONE_PER_PUBLISHER: Final = frozenset(
    kind.word() for kind in (CredentialRegistered, VoteCorrected, KeyRotated)
)
"""The events that concern their publisher without naming it, so that different units' items have the same key."""
_REPORT: Final = f"{ReportSubmittedV3.word()} "
_REPORT_WITHDRAWAL: Final = f"{ReportWithdrawn.word()} "
_ENDED: Final = "superseded"
"""The action that ends the history of a withdrawn report. It is not stored."""
_REMOVALS: Final = frozenset({"withdrawn", _ENDED})


def recorded_item_key(data: EventData) -> str:
    """Return the key that identifies a recorded fact within its cycle or registry, such as ``unit-suspended unit=LCA``."""
    return " ".join(
        (data.word(), *(f"{name}={value}" for name, value in identifying_fields(data).items()))
    )


@CORRECTIONS.on(*TRACKED, *Withdrawal.__subclasses__())
def _on_correctable_event(entry: ProjectedEntry, data: EventData, rows: BufferedRows) -> None:
    item, reason = data, entry.correction
    action: Action = "published" if reason is None else "corrected"
    if isinstance(data, Withdrawal):
        item, action, reason = withdrawn_event_data(data) or data, "withdrawn", data.reason
    rows.put(
        item_events,
        position=entry.position,
        subject=entry.subject,
        item=recorded_item_key(item),
        action=action,
        supersedes=replaces_earlier_event_of_same_type(type(item)),
        source=entry.source,
        reason=reason,
        rx=entry.rx,
    )


@dataclass(frozen=True, slots=True)
class Replacement:
    """
    A record that the log entry at ``position`` corrected, withdrew or superseded the entry ``original``.

    ``source`` and ``rx`` are the publisher and arrival time of the replacing entry. ``reason`` is given only
    for corrections and withdrawals.
    """

    change: Change
    original: int
    position: int
    source: str
    rx: str
    reason: str | None


def replacements_at_positions(read: ReadSnapshot, positions: Collection[int]) -> list[Replacement]:
    """
    Return the changes made to the facts that the log entries at the given positions record.

    A change is a correction, a withdrawal, or a replacement by a newer event.
    """
    items = set(read.values(item_events, "subject", "item", position=set(positions)))
    histories = _read_item_histories(
        read, subject={subject for subject, _ in items}, item={item for _, item in items}
    )
    return [
        replacement
        for history in histories
        if (history[0]["subject"], history[0]["item"]) in items
        for replacement in _find_replacements(history)
    ]


def earlier_publications(read: ReadSnapshot, position: int) -> list[int]:
    """Return the positions of an item's publications before the one at *position*, as corrected, since its last withdrawal."""
    own = read.first(item_events, position=position)
    if own is None:
        return []
    found: list[int] = []
    for row in read.rows(item_events, subject=own["subject"], item=own["item"]):
        if row["action"] == "withdrawn":
            found.clear()
        elif row["action"] == "corrected":
            found[-1:] = [row["position"]]
        else:
            found.append(row["position"])
    return [earlier for earlier in found if earlier < position]


def list_replacements(read: ReadSnapshot, subject: str) -> list[Replacement]:
    """Return the corrections, withdrawals and replacements by newer events in a cycle or registry, in log order."""
    # A generation built by an older release lacks the table.
    if not read.has_table(item_events):
        return []
    # A registry has thousands of items, and nearly all have a single event.
    columns = read.table(item_events).c
    items = select(columns.item).where(columns.subject == subject).group_by(columns.item)
    changed = set(read.connection.scalars(items.having(func.count() > 1)))
    rows = _read_item_histories(read, subject=subject, item=changed)
    found = (replacement for history in rows for replacement in _find_replacements(history))
    return sorted(found, key=lambda item: item.position)


def list_corrections(read: ReadSnapshot, subject: str) -> list[Replacement]:
    """Return the corrections and withdrawals in a cycle or registry, in log order."""
    return [item for item in list_replacements(read, subject) if item.change != "superseded"]


def latest_event_per_item(read: ReadSnapshot, subject: str) -> list[Row]:
    """
    Return the latest event about each recorded fact of a cycle or registry, newest first.

    Withdrawn facts are omitted.
    """
    latest = (history[-1] for history in _read_item_histories(read, subject=subject))
    return sorted(
        (row for row in latest if row["action"] not in _REMOVALS), key=lambda row: -row["position"]
    )


def repeated_items(
    read: ReadSnapshot, subject: str, kinds: Iterable[type[EventData]]
) -> Iterator[list[int]]:
    """Yield the positions of the versions of each item that has several since its last withdrawal. The last is in force."""
    words = tuple(f"{kind.word()} " for kind in kinds)
    counts = Counter(item for (item,) in read.values(item_events, "item", subject=subject))
    items = {item for item, count in counts.items() if count > 1 and item.startswith(words)}
    if not items:
        return
    for history in _read_item_histories(read, subject=subject, item=items):
        positions: list[int] = []
        for row in history:
            positions.append(row["position"])
            if row["action"] in _REMOVALS:
                positions.clear()
        if len(positions) > 1:
            yield positions


@dataclass(frozen=True, slots=True)
class Removal:
    """The positions of a withdrawal, of the version that it removed, and of the item's version in force, if any."""

    withdrawal: int
    removed: int
    in_force: int | None


def list_removals(
    read: ReadSnapshot, subject: str, kinds: Iterable[type[EventData]]
) -> list[Removal]:
    """Return the withdrawals of items of the given *kinds*, except those that were undone."""
    words = tuple(f"{kind.word()} " for kind in kinds)
    withdrawn = {
        item.replace(_REPORT_WITHDRAWAL, _REPORT, 1)
        for item, action in read.values(item_events, "item", "action", subject=subject)
        if action == "withdrawn" or item.startswith(_REPORT_WITHDRAWAL)
    }
    items = {item for item in withdrawn if item.startswith(words)}
    if not items:
        return []
    histories = list(_read_item_histories(read, subject=subject, item=items))
    latest = (history[-1] for history in histories)
    in_force = {row["item"]: row["position"] for row in latest if row["action"] not in _REMOVALS}
    return [
        Removal(row["position"], version["position"], in_force.get(version["item"]))
        for history in histories
        for version, row in pairwise(history)
        if row["action"] in _REMOVALS
    ]


def items_in_order(
    read: ReadSnapshot, subjects: Collection[str], kinds: Iterable[type[EventData]]
) -> list[tuple[str, str]]:
    """Return the subject and item key of each event of the given *kinds*, in log order. The kinds must have key fields."""
    if not read.has_table(item_events):
        return []
    columns = read.table(item_events).c
    is_wanted = or_(*(columns.item.startswith(f"{kind.word()} ") for kind in kinds))
    query = select(columns.subject, columns.item).where(columns.subject.in_(subjects), is_wanted)
    return [
        (row.subject, row.item) for row in read.connection.execute(query.order_by(columns.position))
    ]


def _read_item_histories(read: ReadSnapshot, **equals: object) -> Iterator[Sequence[Row]]:
    """Yield the matching rows, grouped by the recorded fact that they concern and sorted in log order."""
    names = item_events.columns.keys()
    rows = sorted(
        (dict(zip(names, row, strict=True)) for row in read.values(item_events, *names, **equals)),
        key=lambda row: (_fact_key(row), row["position"]),
    )
    with_withdrawals: set[str] = set()
    if cycles := {row["subject"] for row in rows if row["item"].startswith(_REPORT)}:
        found = read.values(timeline, "subject", subject=cycles, type=ReportWithdrawn.TYPE)
        with_withdrawals.update(subject for (subject,) in found)
    for (subject, item, _), history in groupby(rows, key=_fact_key):
        if subject in with_withdrawals and item.startswith(_REPORT):
            yield from _split_at_withdrawals(read, list(history))
        else:
            yield list(history)


def _split_at_withdrawals(read: ReadSnapshot, history: list[Row]) -> list[list[Row]]:
    """
    Return a separate history for each withdrawn report, and one for the reports that remain.

    A report is withdrawn by an event of its own type, after which the report before it is in force again.
    """
    subject = history[0]["subject"]
    item = history[0]["item"]
    withdrawing = item.replace(_REPORT, _REPORT_WITHDRAWAL, 1)
    withdrawals = read.rows(item_events, subject=subject, item=withdrawing)
    remaining: list[list[Row]] = []
    withdrawn: list[list[Row]] = []
    for row in sorted((*history, *withdrawals), key=lambda row: row["position"]):
        if row["item"] == item and row["action"] == "corrected" and remaining:
            remaining[-1].append(row)
        elif row["item"] == item:
            remaining.append([row])
        elif row["action"] == "published" and remaining:
            withdrawn.append([*remaining.pop(), {**row, "action": _ENDED}])
        elif row["action"] == "withdrawn" and withdrawn:
            remaining.append(withdrawn.pop()[:-1])
    kept = [row for versions in remaining for row in versions]
    if not kept:
        return withdrawn
    if not read.first(sent_reports, cycle=subject, position=kept[-1]["position"]):
        # Under judge version 1, a withdrawal restored no report.
        return [history]
    return [*withdrawn, kept]


def _fact_key(row: Row) -> tuple[str, str, str]:
    event = row["item"].partition(" ")[0]
    owner = row["source"] if event in _ONE_PER_PUBLISHER else ""
    return row["subject"], row["item"], owner


def _find_replacements(history: Iterable[Row]) -> Iterator[Replacement]:
    """
    Yield each change in the history of one recorded fact: a correction, a withdrawal or a replacement.

    Each change applies to the latest event that was still in force at that point.
    """
    in_force: list[int] = []
    for row in history:
        action = row["action"]
        if in_force and (action != "published" or row["supersedes"]):
            change: Change = "superseded" if action == "published" else action
            yield Replacement(
                change, in_force.pop(), row["position"], row["source"], row["rx"], row["reason"]
            )
        if action != "withdrawn":
            in_force.append(row["position"])
