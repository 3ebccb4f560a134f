"""
The read model of who attended a conference at which time, and of who attended and presided at each of its ballots.

A new list applies from then on. A correction, or a list that is entered afterwards from paper, takes the place
of the latest one, as it does when the judge rechecks a result.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from itertools import pairwise
from operator import itemgetter
from typing import NamedTuple

from services.reporting.engine.columns import (
    boolean_column,
    code_column,
    define_table,
    integer_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projection import Projection
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.officers.leadership import presiding
from services.reporting.read_models.voting.ballots import ballots
from thidua.clock import local_day, parse_instant
from thidua.contracts import ballots as b
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from services.reporting.read_models.conference.conferences import Conference

attendance_lists = define_table(
    "attendance_lists",
    "Các lần điểm danh của hội nghị",
    "Attendance lists of conferences",
    code_column("cycle", key=True),
    code_column("conference", key=True),
    integer_column("list", "lần điểm danh", "number of the list", key=True),
    json_column("present", "đơn vị có mặt", "units present"),
    json_column("remote", "đơn vị dự từ xa", "units taking part remotely"),
    json_column("absent", "đơn vị vắng", "units absent"),
    timestamp_column("since", "lúc thay danh sách trước", "when it replaced the previous list"),
    json_column("ballots", "các cuộc bỏ phiếu đã kết thúc", "ballots that ended under it"),
)
attendance_changes = define_table(
    "attendance_changes",
    "Đơn vị đến hoặc rời hội nghị trong lúc bỏ phiếu",
    "Arrivals and departures during ballots",
    code_column("cycle", key=True),
    code_column("ballot", key=True),
    integer_column("change", "lần thay đổi", "number of the change", key=True),
    json_column("arrived", "đơn vị đến", "units that arrived"),
    json_column("departed", "đơn vị rời đi", "units that left"),
    json_column("were_remote", "đơn vị dự từ xa trước đó", "units that were remote before"),
    boolean_column("is_correction", "do đính chính danh sách", "by a correction of the list"),
    timestamp_column("rx"),
    position_column(),
)
former_presiding = define_table(
    "former_presiding",
    "Đơn vị chủ trì các cuộc bỏ phiếu trước khi đổi chủ trì",
    "Who presided over ballots before another unit took over",
    code_column("cycle", key=True),
    code_column("ballot", key=True),
    code_column("unit"),
    text_column("chair_absent", "lý do Cụm trưởng vắng", "why the chair is absent"),
)

ATTENDANCE = Projection(
    "attendance",
    "Điểm danh",
    "Attendance",
    1,
    attendance_lists,
    attendance_changes,
    former_presiding,
)
"""This projection must run before the one that replaces the presiding unit."""


@ATTENDANCE.on(b.AttendanceRecorded)
def _on_attendance_recorded(
    entry: ProjectedEntry, data: b.AttendanceRecorded, rows: BufferedRows
) -> None:
    latest = _latest_list(entry, data.conference, rows)
    is_correction = entry.correction is not None or entry.stated is not None
    if latest is None or (_is_filled(latest) and not is_correction):
        number = _start_list(entry, data.conference, rows)
    else:
        number = latest["list"]
    lists = {"present": list(data.present), "remote": list(data.remote)}
    rows.upsert(
        attendance_lists, entry.subject, data.conference, number, **lists, absent=list(data.absent)
    )
    if latest is None or (before := _attending(latest)) == (after := _attending(lists)):
        return
    for ballot in rows.where(
        ballots, cycle=entry.subject, conference=data.conference, state="open"
    ):
        key = {"cycle": entry.subject, "ballot": ballot["ballot"]}
        rows.put(
            attendance_changes,
            **key,
            change=len(rows.where(attendance_changes, **key)) + 1,
            arrived=sorted(after - before),
            departed=sorted(before - after),
            were_remote=latest["remote"],
            is_correction=is_correction,
            rx=entry.rx,
            position=entry.position,
        )


@ATTENDANCE.on(b.ConferenceOpened)
def _on_conference_opened(
    entry: ProjectedEntry, data: b.ConferenceOpened, rows: BufferedRows
) -> None:
    if entry.correction is not None:
        return
    _keep_presiding_unit(entry, data.conference, rows)
    latest = _latest_list(entry, data.conference, rows)
    if latest and _is_filled(latest):
        # A resumed conference takes attendance anew.
        _start_list(entry, data.conference, rows)


@ATTENDANCE.on(b.ConferenceTakenOver)
def _on_conference_taken_over(
    entry: ProjectedEntry, data: b.ConferenceTakenOver, rows: BufferedRows
) -> None:
    _keep_presiding_unit(entry, data.conference, rows)


def _keep_presiding_unit(entry: ProjectedEntry, conference: str, rows: BufferedRows) -> None:
    """Note who presided over the ballots that have ended, before another unit may take its place."""
    former = rows.get(presiding, entry.subject, conference)
    if former is None:
        return
    for ballot in rows.where(ballots, cycle=entry.subject, conference=conference):
        key = entry.subject, ballot["ballot"]
        if ballot["state"] != "open" and rows.get(former_presiding, *key) is None:
            rows.upsert(
                former_presiding, *key, unit=former["unit"], chair_absent=former["chair_absent"]
            )


@ATTENDANCE.on(b.BallotClosed)
def _on_ballot_closed(entry: ProjectedEntry, data: b.BallotClosed, rows: BufferedRows) -> None:
    _keep_list_of(entry, data.ballot, rows)


@ATTENDANCE.on(b.BallotVoided)
def _on_ballot_voided(entry: ProjectedEntry, data: b.BallotVoided, rows: BufferedRows) -> None:
    _keep_list_of(entry, data.ballot, rows)


@ATTENDANCE.on_withdrawn(b.BallotOpened)
def _on_ballot_annulled(entry: ProjectedEntry, item: b.BallotOpened, rows: BufferedRows) -> None:
    _keep_list_of(entry, item.ballot, rows)


@ATTENDANCE.on_withdrawn(b.ConferenceOpened)
def _on_opening_withdrawn(
    entry: ProjectedEntry, item: b.ConferenceOpened, rows: BufferedRows
) -> None:
    for row in rows.where(attendance_lists, cycle=entry.subject, conference=item.conference):
        rows.delete(attendance_lists, entry.subject, item.conference, row["list"])


def _keep_list_of(entry: ProjectedEntry, ballot: str, rows: BufferedRows) -> None:
    """Tie a ballot to the list in force, unless it has ended before."""
    conference = (rows.get(ballots, entry.subject, ballot) or {}).get("conference")
    lists = rows.where(attendance_lists, cycle=entry.subject, conference=conference)
    if lists and not any(ballot in row["ballots"] for row in lists):
        latest = max(lists, key=itemgetter("list"))
        rows.put(attendance_lists, **{**latest, "ballots": sorted([*latest["ballots"], ballot])})


def _latest_list(entry: ProjectedEntry, conference: str, rows: BufferedRows) -> Row | None:
    lists = rows.where(attendance_lists, cycle=entry.subject, conference=conference)
    return max(lists, key=itemgetter("list"), default=None)


def _start_list(entry: ProjectedEntry, conference: str, rows: BufferedRows) -> int:
    """Add an empty list, and return its number."""
    number = len(rows.where(attendance_lists, cycle=entry.subject, conference=conference)) + 1
    rows.put(
        attendance_lists,
        cycle=entry.subject,
        conference=conference,
        list=number,
        since=entry.effective_time if number > 1 else None,
        **{name: [] for name in ("present", "remote", "absent", "ballots")},
    )
    return number


def _attending(row: Row) -> set[str]:
    return {*row["present"], *row["remote"]}


def _is_filled(row: Row) -> bool:
    return bool(_attending(row) or row["absent"])


@dataclass(frozen=True, slots=True)
class AttendanceChange:
    """The units that arrived and left at the time ``at``. ``position`` is known for a change during a ballot."""

    at: str
    arrived: list[str]
    left: list[str]
    is_correction: bool = False
    position: int | None = None


def changes_during_ballot(read: ReadSnapshot, cycle: str, ballot: str) -> list[AttendanceChange]:
    """Return each change of attendance while a ballot was open, in order."""
    rows = read.rows(attendance_changes, cycle=cycle, ballot=ballot)
    return [
        AttendanceChange(
            row["rx"], row["arrived"], row["departed"], row["is_correction"], row["position"]
        )
        for row in sorted(rows, key=itemgetter("change"))
    ]


def conference_at_ballot(
    read: ReadSnapshot, cycle: str, conference: Conference, ballot: str
) -> Conference:
    """Return *conference* with the unit that presided when a ballot ended, and those that attended at any time during it."""
    if former := read.first(former_presiding, cycle=cycle, ballot=ballot):
        conference = replace(
            conference, presiding=former["unit"], chair_absent=former["chair_absent"]
        )
    lists = _read_lists(read, cycle, conference)
    own = next((row for row in lists if ballot in row["ballots"]), None)
    if own is None:
        return conference
    changes = read.rows(attendance_changes, cycle=cycle, ballot=ballot)
    left = [unit for change in changes for unit in change["departed"]]
    were_remote = {unit for x in changes for unit in x["departed"] if unit in x["were_remote"]}
    remote = [*own["remote"], *sorted(were_remote - {*own["present"]})]
    return _with_attendance(conference, [*own["present"], *left], remote, own["absent"])


class Sitting(NamedTuple):
    """A conference with the units that attended any part of one sitting, and the changes between its lists."""

    conference: Conference
    changes: list[AttendanceChange]
    resumed: str | None
    """When the conference met again for this sitting, unless it is the first."""


def list_sittings(read: ReadSnapshot, cycle: str, conference: Conference) -> list[Sitting]:
    """Return the attendance of each sitting. A conference that was never adjourned has one."""
    groups: list[list[Row]] = [[]]
    for row in _read_lists(read, cycle, conference):
        if groups[-1] and _begins_sitting(conference, row, groups[-1][-1]):
            groups.append([])
        groups[-1].append(row)
    return [_sitting(conference, lists) for lists in groups]


def _begins_sitting(conference: Conference, row: Row, previous: Row) -> bool:
    if conference.adjourned_reason is None or not (conference.starts and conference.opened):
        return False
    since = parse_instant(row["since"])
    last_opening = parse_instant(conference.opened)
    if since >= last_opening:
        return since == last_opening
    # Only the last resumption has a recorded time, so an earlier one shows by its day.
    return local_day(since) != local_day(parse_instant(previous["since"] or conference.starts))


def _sitting(conference: Conference, lists: list[Row]) -> Sitting:
    present, remote, absent = (
        [unit for row in lists for unit in row[name]] for name in ("present", "remote", "absent")
    )
    changes = [
        AttendanceChange(
            after["since"],
            sorted(_attending(after) - _attending(before)),
            sorted(_attending(before) - _attending(after)),
        )
        for before, after in pairwise(lists)
        if _attending(before) != _attending(after)
    ]
    only_remote = [unit for unit in remote if unit not in present]
    attended = _with_attendance(conference, present, only_remote, absent)
    return Sitting(attended, changes, lists[0]["since"] if lists else None)


def _read_lists(read: ReadSnapshot, cycle: str, conference: Conference) -> list[Row]:
    """Return the conference's lists in order, without one that has yet to be filled in."""
    rows = read.rows(attendance_lists, cycle=cycle, conference=conference.conference)
    return sorted(filter(_is_filled, rows), key=itemgetter("list"))


def _with_attendance(
    conference: Conference, present: list[str], remote: list[str], absent: Iterable[str]
) -> Conference:
    return replace(
        conference,
        present=[unit for unit in dict.fromkeys(present) if unit not in remote],
        remote=list(dict.fromkeys(remote)),
        absent=[unit for unit in dict.fromkeys(absent) if unit not in {*present, *remote}],
    )


def presider_before_late_takeover(read: ReadSnapshot, meeting: Row) -> Row | None:
    """
    Return who presided over a closed *meeting*'s last vote, if another unit has taken the meeting over since.

    That unit only finishes the minutes, and never sat in the chair.
    """
    cycle, name = meeting["cycle"], meeting["conference"]
    latest = read.first(presiding, cycle=cycle, conference=name)
    if latest is None or not meeting["closed_at"] or latest["position"] < meeting["closed_at"]:
        return None
    if not read.first(timeline, position=latest["position"], type=b.ConferenceTakenOver.TYPE):
        return None
    held = sorted(read.rows(ballots, cycle=cycle, conference=name), key=itemgetter("position"))
    return read.first(former_presiding, cycle=cycle, ballot=held[-1]["ballot"]) if held else None
