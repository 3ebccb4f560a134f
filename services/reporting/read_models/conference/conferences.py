"""The conferences read model: status, attendance, counting board, accepted ranking and minutes."""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, Final, Literal

from services.reporting.engine.columns import (
    code_column,
    date_column,
    define_table,
    digest_column,
    integer_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from services.reporting.read_models.conference.attendance import presider_before_late_takeover
from services.reporting.read_models.conference.conference_records import proceedings
from services.reporting.read_models.officers.leadership import presiding_units
from thidua.clock import local_day, parse_instant, start_of_local_day
from thidua.contracts import ballots as b
from thidua.contracts import units as u
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts import EventData

conferences = define_table(
    "conferences",
    "Hội nghị của cụm",
    "Conferences",
    code_column("cycle", key=True),
    code_column("conference", key=True),
    code_column("state"),
    text_column("starts"),
    text_column("place"),
    json_column("agenda", "chương trình", "agenda"),
    code_column("presiding", "đơn vị chủ trì", "presiding unit"),
    text_column("chair_absent", "lý do Cụm trưởng vắng", "why the chair is absent"),
    json_column("present", "đơn vị có mặt", "units present"),
    json_column("remote", "đơn vị dự từ xa", "units taking part remotely"),
    json_column("absent", "đơn vị vắng", "units absent"),
    json_column("board", "ban kiểm phiếu", "counting board"),
    integer_column("ranking_accepted", "bản xếp hạng được chấp nhận", "ranking accepted"),
    integer_column("ranking_approved", "bản xếp hạng được thông qua", "ranking approved"),
    digest_column("minutes", "mã băm biên bản", "hash of the minutes"),
    json_column("divergences", "đề nghị khác thứ tự xếp hạng", "proposals against the ranking"),
    text_column("adjourned_reason", "lý do tạm hoãn", "reason for adjourning"),
    timestamp_column("resumes", "lúc họp lại", "when it resumes"),
    timestamp_column("convened", "lúc triệu tập", "when convened"),
    timestamp_column("opened"),
    timestamp_column("closed"),
    timestamp_column("minutes_issued", "lúc có biên bản", "when minutes were issued"),
    position_column(),
    position_column("opened_at"),
    position_column("closed_at"),
    position_column("minutes_at", "mục biên bản", "log position of the minutes"),
)
reviews = define_table(
    "reviews",
    "Hội nghị sơ kết",
    "Half-year reviews",
    code_column("cycle", key=True),
    date_column("held_on", key=True),
    text_column("place"),
    json_column("present", "đơn vị có mặt", "units present"),
    integer_column("reports", "số báo cáo", "number of reports"),
    digest_column("document"),
    timestamp_column("rx"),
    position_column(),
)
cluster_reports = define_table(
    "cluster_reports",
    "Báo cáo của cụm",
    "The cluster's reports",
    code_column("cycle", key=True),
    integer_column("ranking"),
    digest_column("document"),
    text_column("by", "bên gửi", "publisher"),
    timestamp_column("rx"),
    position_column(),
)

CONFERENCES = Projection(
    "conferences", "Hội nghị", "Conferences", 3, conferences, reviews, cluster_reports
)
CONFERENCES.delete_when_withdrawn(b.ConferenceConvened, conferences)
CONFERENCES.delete_when_withdrawn(b.ClusterReportSubmitted, cluster_reports)


@CONFERENCES.on(b.ConferenceConvened)
def _on_conference_convened(
    entry: ProjectedEntry, data: b.ConferenceConvened, rows: BufferedRows
) -> None:
    first = {"state": "convened", "position": entry.position}
    rows.upsert(
        conferences,
        entry.subject,
        data.conference,
        starts=format_log_time(data.starts),
        place=data.place,
        agenda=list(data.agenda),
        **entry.dated("convened"),
        **(first if entry.correction is None else {}),
    )


@CONFERENCES.on(b.ConferenceOpened)
def _on_conference_opened(
    entry: ProjectedEntry, data: b.ConferenceOpened, rows: BufferedRows
) -> None:
    first = {"state": "opened", "opened": entry.effective_time, "opened_at": entry.position}
    rows.upsert(
        conferences,
        entry.subject,
        data.conference,
        presiding=entry.unit,
        chair_absent=data.chair_absent,
        **(first if entry.correction is None else {}),
    )


@CONFERENCES.on(b.ConferenceAdjourned)
def _on_conference_adjourned(
    entry: ProjectedEntry, data: b.ConferenceAdjourned, rows: BufferedRows
) -> None:
    rows.upsert(
        conferences,
        entry.subject,
        data.conference,
        state="adjourned",
        adjourned_reason=data.reason,
        resumes=format_log_time(data.resumes),
    )


@CONFERENCES.on(b.AttendanceRecorded)
def _on_attendance_recorded(
    entry: ProjectedEntry, data: b.AttendanceRecorded, rows: BufferedRows
) -> None:
    rows.upsert(
        conferences,
        entry.subject,
        data.conference,
        present=list(data.present),
        remote=list(data.remote),
        absent=list(data.absent),
    )


@CONFERENCES.on(b.CountingBoardElected)
def _on_counting_board_elected(
    entry: ProjectedEntry, data: b.CountingBoardElected, rows: BufferedRows
) -> None:
    board = [{"member": m.member, "unit": m.unit, "head": m.head} for m in data.members]
    rows.upsert(conferences, entry.subject, data.conference, board=board)


@CONFERENCES.on(b.ScoresAccepted)
def _on_scores_accepted(entry: ProjectedEntry, data: b.ScoresAccepted, rows: BufferedRows) -> None:
    rows.upsert(conferences, entry.subject, data.conference, ranking_accepted=data.ranking)


@CONFERENCES.on(b.RankingApproved)
def _on_ranking_approved(
    entry: ProjectedEntry, data: b.RankingApproved, rows: BufferedRows
) -> None:
    if data.conference is not None:
        rows.upsert(conferences, entry.subject, data.conference, ranking_approved=data.ranking)


@CONFERENCES.on(b.MinutesIssued)
def _on_minutes_issued(entry: ProjectedEntry, data: b.MinutesIssued, rows: BufferedRows) -> None:
    rows.upsert(
        conferences,
        entry.subject,
        data.conference,
        minutes=data.document,
        divergences=[divergence.model_dump() for divergence in data.divergences],
        minutes_issued=entry.effective_time,
        minutes_at=entry.position,
    )


@CONFERENCES.on(b.ConferenceClosed)
def _on_conference_closed(
    entry: ProjectedEntry, data: b.ConferenceClosed, rows: BufferedRows
) -> None:
    rows.upsert(
        conferences,
        entry.subject,
        data.conference,
        state="closed",
        closed=entry.effective_time,
        closed_at=entry.position,
    )


@CONFERENCES.on(u.MidYearReviewHeld)
def _on_mid_year_review_held(
    entry: ProjectedEntry, data: u.MidYearReviewHeld, rows: BufferedRows
) -> None:
    if entry.correction:
        _delete_review(entry, rows)
    rows.put(
        reviews,
        cycle=entry.subject,
        held_on=format_log_time(data.held_on),
        place=data.place,
        present=list(data.present),
        reports=data.reports,
        document=data.document,
        rx=entry.effective_time,
        position=entry.position,
    )


@CONFERENCES.on_withdrawn(u.MidYearReviewHeld)
def _on_mid_year_review_withdrawn(
    entry: ProjectedEntry, _: u.MidYearReviewHeld, rows: BufferedRows
) -> None:
    _delete_review(entry, rows)


def _delete_review(entry: ProjectedEntry, rows: BufferedRows) -> None:
    for review in rows.where(reviews, cycle=entry.subject):
        rows.delete(reviews, entry.subject, review["held_on"])


@CONFERENCES.on(b.ClusterReportSubmitted)
def _on_cluster_report_submitted(
    entry: ProjectedEntry, data: b.ClusterReportSubmitted, rows: BufferedRows
) -> None:
    original = rows.get(cluster_reports, entry.subject) if entry.keeps_date else None
    rows.put(
        cluster_reports,
        cycle=entry.subject,
        ranking=data.ranking,
        document=data.document,
        by=entry.unit,
        rx=entry.effective_time if original is None else original["rx"],
        position=entry.position,
    )


_BEFORE_STEP: Final[Mapping[type[EventData], Mapping[str, str | None]]] = {
    b.ConferenceOpened: {
        "state": "convened",
        **dict.fromkeys(("presiding", "chair_absent", "opened", "opened_at")),
        **dict.fromkeys(("present", "remote", "absent")),
    },
    b.ConferenceAdjourned: {"state": "opened", "adjourned_reason": None, "resumes": None},
    b.CountingBoardElected: {"board": None},
    b.ScoresAccepted: {"ranking_accepted": None},
    b.MinutesIssued: dict.fromkeys(("minutes", "divergences", "minutes_issued", "minutes_at")),
    b.ConferenceClosed: {"state": "opened", "closed": None, "closed_at": None},
}
"""The column values that withdrawing each step of a conference restores."""


@CONFERENCES.on_withdrawn(*_BEFORE_STEP)
def _on_conference_step_withdrawn(entry: ProjectedEntry, item: Any, rows: BufferedRows) -> None:
    rows.upsert(conferences, entry.subject, item.conference, **_BEFORE_STEP[type(item)])


@CONFERENCES.on_withdrawn(b.RankingApproved)
def _on_ranking_approval_withdrawn(
    entry: ProjectedEntry, item: b.RankingApproved, rows: BufferedRows
) -> None:
    for row in rows.where(conferences, cycle=entry.subject, ranking_approved=item.ranking):
        rows.upsert(conferences, entry.subject, row["conference"], ranking_approved=None)


@dataclass(frozen=True, slots=True)
class Conference:
    """
    The current state of a conference.

    ``minutes`` is the hash of the minutes document. If ``recorded_afterwards`` is true, the conference was
    entered after it began: only ``starts`` is then a time of the conference itself, and the other times say
    when the data was entered.
    """

    conference: str
    state: Literal["convened", "opened", "adjourned", "closed"]
    starts: str | None
    place: str | None
    agenda: list[str]
    presiding: str | None
    chair_absent: str | None
    present: list[str]
    remote: list[str]
    absent: list[str]
    board: list[dict[str, Any]]
    ranking_accepted: int | None
    ranking_approved: int | None
    minutes: str | None
    minutes_issued: str | None
    divergences: list[dict[str, str]]
    adjourned_reason: str | None
    resumes: str | None
    opened: str | None
    closed: str | None
    position: int | None
    discussion: str | None = None
    conclusions: str | None = None
    recorded_afterwards: bool = False

    @property
    def resumed(self) -> str | None:
        """When the conference met again after an adjournment, or ``None`` if it has not."""
        if self.adjourned_reason is None or self.state == "adjourned":
            return None
        return self.opened

    @property
    def sitting_starts(self) -> str | None:
        """The start of the latest or the next sitting."""
        if self.state == "adjourned":
            return self.resumes
        return self.resumed or self.starts


_OPENING_TIME = timedelta(hours=1)
"""The conference's screen convenes a conference together with its opening, just after the time at which it starts."""
_LIST_FIELDS = frozenset({"agenda", "present", "remote", "absent", "board", "divergences"})


def list_conferences(read: ReadSnapshot, cycle: str) -> list[Conference]:
    """Return the conferences of a cycle."""
    results = []
    presides = presiding_units(read, cycle)
    for row in read.rows(conferences, cycle=cycle):
        fields: dict[str, Any] = {name: row[name] for name in Conference.__slots__ if name in row}
        fields["recorded_afterwards"] = _was_entered_after_conference(row)
        if notes := read.first(proceedings, cycle=cycle, conference=row["conference"]):
            fields["discussion"], fields["conclusions"] = notes["discussion"], notes["conclusions"]
        if row["conference"] in presides:
            fields["presiding"], fields["chair_absent"] = presides[row["conference"]]
        if former := presider_before_late_takeover(read, row):
            fields["presiding"], fields["chair_absent"] = former["unit"], former["chair_absent"]
        for name in _LIST_FIELDS:
            fields[name] = fields[name] or []
        results.append(Conference(**fields))
    return results


def _was_entered_after_conference(row: Row) -> bool:
    if row["convened"] and parse_instant(row["starts"]) + _OPENING_TIME < parse_instant(
        row["convened"]
    ):
        return True
    # An opening that was recorded on the chair's behalf has only a date, which is stored as its first moment.
    opened = parse_instant(row["opened"]) if row["opened"] else None
    return opened is not None and opened == start_of_local_day(local_day(opened))


def cluster_report(read: ReadSnapshot, cycle: str) -> dict[str, Any] | None:
    """Return the cluster's report to the authority (sender, time and ranking version), or ``None``."""
    row = read.first(cluster_reports, cycle=cycle)
    return None if row is None else dict(row)
