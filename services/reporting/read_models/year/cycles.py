"""The cycles read model: the steps that each unit has completed in a year, and the cluster's milestones."""

from dataclasses import dataclass
from typing import Any, Final, cast

from services.reporting.engine.columns import (
    code_column,
    date_column,
    define_table,
    event_hash_column,
    integer_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from services.reporting.read_models.officers.officers import officer_steps
from services.reporting.read_models.pledge.pledges import is_continued, pledges
from services.reporting.read_models.registry.cluster_order import sort_by_cluster
from services.reporting.read_models.reports.sent_reports import current_report
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.base import next_year
from thidua.contracts.remedies import identifying_fields
from thidua.contracts.scoring import ScoresAgreed
from thidua.deciding.registry import Frame
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts import EventData

cycles = define_table(
    "cycles",
    "Năm thi đua của từng cụm",
    "A cluster's years",
    code_column("cycle", key=True),
    code_column("authority"),
    code_column("cluster"),
    integer_column("year"),
    timestamp_column("opened"),
    position_column("opened_at"),
    timestamp_column("closed"),
    position_column("closed_at"),
    text_column("closed_reason", "lý do kết thúc", "reason for closing"),
)
steps = define_table(
    "steps",
    "Việc đã làm của từng đơn vị",
    "Steps completed by each unit",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    code_column("step", "việc phải làm", "step", key=True),
    timestamp_column("rx"),
    date_column("sent_on", "ngày gửi", "day sent"),
    json_column("said", "nội dung kèm theo", "details of the step"),
    event_hash_column(),
    position_column(),
)
suspensions = define_table(
    "suspensions",
    "Đơn vị tạm dừng xét",
    "Suspended units",
    code_column("cycle", key=True),
    code_column("unit", key=True),
    code_column("state"),
    text_column("reason"),
    text_column("basis"),
    timestamp_column("rx"),
    position_column(),
)
milestones = define_table(
    "milestones",
    "Mốc cụm đã qua",
    "Milestones the cluster has passed",
    code_column("cycle", key=True),
    code_column("milestone", "mốc", "milestone", key=True),
    timestamp_column("first", "lần đầu", "first time"),
    timestamp_column("last", "lần cuối", "last time"),
    integer_column("times"),
    position_column("first_at", "mục lần đầu", "log position of the first occurrence"),
    position_column("last_at"),
)

CYCLES = Projection(
    "cycles", "Các bước trong năm", "Cycles", 3, cycles, steps, suspensions, milestones
)
CYCLES.delete_when_withdrawn(u.UnitSuspended, suspensions)

MILESTONES: Final[dict[type[EventData], str]] = {
    u.RulebookAdoptedV5: "rulebook",
    p.PledgeOpened: "pledge-opened",
    p.PledgeContinued: "pledge-continued",
    p.PledgeConcluded: "pledge-concluded",
    p.PledgeSent: "pledge-sent",
    p.MovementLaunched: "movement-launched",
    u.MidYearReviewHeld: "mid-year-review",
    u.CrossCheckPlanned: "cross-check-planned",
    u.ScoringClosed: "scoring-closed",
    u.RankingConsolidatedV3: "ranking",
    b.EligibilityDeterminedV2: "eligibility",
    b.ConferenceConvened: "conference-convened",
    b.ConferenceOpened: "conference-opened",
    b.RankingApproved: "ranking-approved",
    b.MinutesIssued: "minutes",
    b.ConferenceClosed: "conference-closed",
    b.ClusterReportSubmitted: "cluster-report",
    b.CouncilVoted: "council",
    b.AwardDecidedV2: "award",
    b.ResultNotified: "notified",
    b.OfficerRecognised: "officer-recognised",
}
"""The cluster milestone that each event type marks, in the usual order of a year."""


@CYCLES.on(u.CycleOpened)
def _on_cycle_opened(entry: ProjectedEntry, _: u.CycleOpened, rows: BufferedRows) -> None:
    if entry.correction:
        rows.upsert(cycles, entry.subject, **entry.dated("opened"))
        return
    rows.upsert(
        cycles,
        entry.subject,
        authority=entry.authority,
        cluster=entry.cluster,
        year=entry.year,
        opened=entry.effective_time,
        opened_at=entry.position,
    )


@CYCLES.on(u.CycleClosed)
def _on_cycle_closed(entry: ProjectedEntry, data: u.CycleClosed, rows: BufferedRows) -> None:
    rows.upsert(
        cycles,
        entry.subject,
        closed=entry.effective_time,
        closed_at=entry.position,
        closed_reason=data.reason,
    )


@CYCLES.on_withdrawn(u.CycleOpened)
def _on_cycle_opening_withdrawn(
    entry: ProjectedEntry, _: u.CycleOpened, rows: BufferedRows
) -> None:
    if rows.where(officer_steps, cycle=entry.subject):
        rows.upsert(cycles, entry.subject, opened=None, opened_at=None)
    else:
        rows.delete(cycles, entry.subject)


@CYCLES.on_withdrawn(u.CycleClosed)
def _on_cycle_reopened(entry: ProjectedEntry, _: u.CycleClosed, rows: BufferedRows) -> None:
    rows.upsert(cycles, entry.subject, closed=None, closed_at=None, closed_reason=None)


@CYCLES.on_withdrawn(u.MidYearReviewHeld, u.CrossCheckPlanned, u.ScoringClosed)
def _on_scoring_milestone_withdrawn(
    entry: ProjectedEntry, item: EventData, rows: BufferedRows
) -> None:
    rows.delete(milestones, entry.subject, MILESTONES[type(item)])


@CYCLES.on_withdrawn(u.ParticipationRegistered)
def _on_registration_withdrawn(
    entry: ProjectedEntry, item: u.ParticipationRegistered, rows: BufferedRows
) -> None:
    rows.delete(steps, entry.subject, item.unit, "registration")


@CYCLES.on_withdrawn(u.ScoreSheetSubmittedV3)
def _on_score_sheet_withdrawn(
    entry: ProjectedEntry, item: u.ScoreSheetSubmittedV3, rows: BufferedRows
) -> None:
    rows.delete(steps, entry.subject, item.unit, "self-score")


@CYCLES.on_withdrawn(u.CrossCheckRecordedV3)
def _on_cross_check_withdrawn(
    entry: ProjectedEntry, item: u.CrossCheckRecordedV3, rows: BufferedRows
) -> None:
    rows.delete(steps, entry.subject, item.unit, "cross-check")


@CYCLES.on_withdrawn(u.SuspensionLifted)
def _on_lifting_of_suspension_withdrawn(
    entry: ProjectedEntry, item: u.SuspensionLifted, rows: BufferedRows
) -> None:
    reason = cast("u.CycleEventWithdrawn", entry.data).reason
    columns = {
        "reason": reason,
        "basis": None,
        "rx": entry.effective_time,
        "position": entry.position,
    }
    rows.upsert(suspensions, entry.subject, item.unit, state="suspended", **columns)


@CYCLES.on(*(kind for kind in MILESTONES if kind is not p.PledgeContinued))
def _on_milestone_event(entry: ProjectedEntry, data: EventData, rows: BufferedRows) -> None:
    if entry.correction is None:
        _record_milestone(entry, MILESTONES[type(data)], rows)
    elif row := rows.get(milestones, entry.subject, MILESTONES[type(data)]):
        first = entry.dated("first") if row["times"] == 1 else {}
        rows.put(milestones, **{**row, **first, **entry.dated("last")})


@CYCLES.on_withdrawn(*MILESTONES)
def _on_milestone_withdrawn(entry: ProjectedEntry, item: EventData, rows: BufferedRows) -> None:
    key = (entry.subject, MILESTONES[type(item)])
    row = rows.get(milestones, *key)
    if row is not None and row["times"] > 1:
        rows.upsert(milestones, *key, times=row["times"] - 1)
    else:
        rows.delete(milestones, *key)


@CYCLES.on(p.PledgeContinued)
def _on_pledge_carried_over(
    entry: ProjectedEntry, data: p.PledgeContinued, rows: BufferedRows
) -> None:
    """Mark units as having signed this year's pledge if they signed it in its first year as a multi-year pledge."""
    _record_milestone(entry, MILESTONES[p.PledgeContinued], rows)
    for unit in data.signed:
        _record_step(entry, rows, unit, "pledge", {"version": data.version, "signed": True})


def _record_milestone(entry: ProjectedEntry, milestone: str, rows: BufferedRows) -> None:
    before = rows.get(milestones, entry.subject, milestone)
    rows.put(
        milestones,
        cycle=entry.subject,
        milestone=milestone,
        first=before["first"] if before else entry.effective_time,
        first_at=before["first_at"] if before else entry.position,
        last=entry.effective_time,
        last_at=entry.position,
        times=1 + (before["times"] if before else 0),
    )


@CYCLES.on(u.ParticipationRegistered)
def _on_participation_registered(
    entry: ProjectedEntry, data: u.ParticipationRegistered, rows: BufferedRows
) -> None:
    aims = [{"title": aim.title, "who": aim.who, "number": aim.number} for aim in data.aims]
    women = None if data.women_percent is None else str(data.women_percent)
    details = {"aims": aims, "goals": list(data.goals), "women_percent": women}
    _record_step(entry, rows, data.unit, "registration", details)


@CYCLES.on(p.PledgeSigned)
def _on_pledge_signed(entry: ProjectedEntry, data: p.PledgeSigned, rows: BufferedRows) -> None:
    _record_step(entry, rows, data.unit, "pledge", {"version": data.version, "signed": True})


@CYCLES.on(p.PledgeDeclined)
def _on_pledge_declined(entry: ProjectedEntry, data: p.PledgeDeclined, rows: BufferedRows) -> None:
    _record_step(entry, rows, data.unit, "pledge", {"version": data.version, "signed": False})


@CYCLES.on(p.PledgeDraftedV3, p.PledgeDiscontinued)
def _on_pledge_drafted(entry: ProjectedEntry, _: EventData, rows: BufferedRows) -> None:
    """Handle a new draft of a pledge. If the previous draft was open for signing, clear its signatures and milestones."""
    for row in rows.where(steps, cycle=entry.subject, step="pledge"):
        rows.delete(steps, entry.subject, row["unit"], "pledge")
    for kind in (p.PledgeOpened, p.PledgeContinued, p.PledgeConcluded):
        rows.delete(milestones, entry.subject, MILESTONES[kind])


@CYCLES.on_withdrawn(p.PledgeSigned, p.PledgeDeclined)
def _on_pledge_signature_or_decline_withdrawn(
    entry: ProjectedEntry, item: EventData, rows: BufferedRows
) -> None:
    rows.delete(steps, entry.subject, identifying_fields(item)["unit"], "pledge")


@CYCLES.on_withdrawn(p.PledgeSent, p.MovementLaunched)
def _on_pledge_milestone_withdrawn(
    entry: ProjectedEntry, item: EventData, rows: BufferedRows
) -> None:
    rows.delete(milestones, entry.subject, MILESTONES[type(item)])


@CYCLES.on(u.ReportSubmittedV3)
def _on_report_submitted(
    entry: ProjectedEntry, data: u.ReportSubmittedV3, rows: BufferedRows
) -> None:
    _record_step(entry, rows, data.unit, report_step_name(data.kind))


@CYCLES.on(u.ReportDateKept)
def _on_report_date_kept(entry: ProjectedEntry, data: u.ReportDateKept, rows: BufferedRows) -> None:
    if report := current_report(entry, rows, data.unit, data.kind):
        rows.upsert(steps, entry.subject, data.unit, report_step_name(data.kind), rx=report["rx"])


@CYCLES.on(u.ReportWithdrawn)
def _on_report_withdrawn(
    entry: ProjectedEntry, data: u.ReportWithdrawn, rows: BufferedRows
) -> None:
    report = current_report(entry, rows, data.unit, data.kind)
    if report is None:
        rows.delete(steps, entry.subject, data.unit, report_step_name(data.kind))
    else:
        columns = {name: report[name] for name in ("rx", "hash", "position")}
        rows.upsert(steps, entry.subject, data.unit, report_step_name(data.kind), **columns)


@CYCLES.on_withdrawn(u.ReportWithdrawn)
def _on_report_restored(entry: ProjectedEntry, item: u.ReportWithdrawn, rows: BufferedRows) -> None:
    if report := current_report(entry, rows, item.unit, item.kind):
        columns = {name: report[name] for name in ("rx", "hash", "position")}
        rows.upsert(steps, entry.subject, item.unit, report_step_name(item.kind), **columns)


@CYCLES.on(u.ScoreSheetSubmittedV3)
def _on_score_sheet_submitted(
    entry: ProjectedEntry, data: u.ScoreSheetSubmittedV3, rows: BufferedRows
) -> None:
    _record_step(entry, rows, data.unit, "self-score")


@CYCLES.on(u.CrossCheckRecordedV3)
def _on_cross_check_recorded(
    entry: ProjectedEntry, data: u.CrossCheckRecordedV3, rows: BufferedRows
) -> None:
    _record_step(entry, rows, data.unit, "cross-check", {"team": data.team})


@CYCLES.on(ScoresAgreed)
def _on_scores_agreed(entry: ProjectedEntry, data: ScoresAgreed, rows: BufferedRows) -> None:
    _record_step(entry, rows, data.unit, "agreed-scores")


@CYCLES.on_withdrawn(ScoresAgreed)
def _on_agreed_scores_withdrawn(
    entry: ProjectedEntry, item: ScoresAgreed, rows: BufferedRows
) -> None:
    rows.delete(steps, entry.subject, item.unit, "agreed-scores")


@CYCLES.on(b.DossierSubmitted)
def _on_dossier_submitted(
    entry: ProjectedEntry, data: b.DossierSubmitted, rows: BufferedRows
) -> None:
    if entry.correction is None:
        _record_step(entry, rows, data.unit, "dossier")
    else:
        rows.upsert(steps, entry.subject, data.unit, "dossier", **entry.dated("rx"))


@CYCLES.on_withdrawn(b.DossierSubmitted)
def _on_dossier_withdrawn(
    entry: ProjectedEntry, item: b.DossierSubmitted, rows: BufferedRows
) -> None:
    rows.delete(steps, entry.subject, item.unit, "dossier")


@CYCLES.on_withdrawn(b.DossierReceived)
def _on_dossier_receipt_withdrawn(
    entry: ProjectedEntry, item: b.DossierReceived, rows: BufferedRows
) -> None:
    rows.upsert(steps, entry.subject, item.unit, "dossier", sent_on=None)


@CYCLES.on(b.DossierReceived)
def _on_dossier_received(
    entry: ProjectedEntry, data: b.DossierReceived, rows: BufferedRows
) -> None:
    row = rows.get(steps, entry.subject, data.unit, "dossier")
    if row is None:
        _record_step(entry, rows, data.unit, "dossier")
    rows.upsert(steps, entry.subject, data.unit, "dossier", sent_on=format_log_time(data.postmark))


@CYCLES.on(u.UnitSuspended)
def _on_unit_suspended(entry: ProjectedEntry, data: u.UnitSuspended, rows: BufferedRows) -> None:
    _put_suspension(entry, rows, data, "suspended")


@CYCLES.on(u.SuspensionLifted)
def _on_suspension_lifted(
    entry: ProjectedEntry, data: u.SuspensionLifted, rows: BufferedRows
) -> None:
    _put_suspension(entry, rows, data, "lifted")


@CYCLES.on(b.ChairElected, b.DeputyElected)
def _on_officer_elected(entry: ProjectedEntry, data: b.Elected, rows: BufferedRows) -> None:
    cycle = next_year(entry.subject, data.for_year)
    if rows.get(cycles, cycle) is None:
        authority, cluster, year = cycle.split("/")
        rows.put(cycles, cycle=cycle, authority=authority, cluster=cluster, year=int(year))


def report_step_name(kind: str) -> str:
    return "report" if kind == "yearly" else "half-year-report"


def _record_step(
    entry: ProjectedEntry,
    rows: BufferedRows,
    unit: str,
    step: str,
    details: dict[str, Any] | None = None,
) -> None:
    # A correction is not late if the original was on time.
    original = rows.get(steps, entry.subject, unit, step) if entry.keeps_date else None
    rows.put(
        steps,
        cycle=entry.subject,
        unit=unit,
        step=step,
        rx=original["rx"] if original else entry.effective_time,
        sent_on=None,
        said=details,
        hash=entry.hash,
        position=entry.position,
    )


def _put_suspension(
    entry: ProjectedEntry,
    rows: BufferedRows,
    data: u.UnitSuspended | u.SuspensionLifted,
    state: str,
) -> None:
    rows.put(
        suspensions,
        cycle=entry.subject,
        unit=data.unit,
        state=state,
        reason=data.reason,
        basis=data.basis,
        rx=entry.effective_time,
        position=entry.position,
    )


@dataclass(frozen=True, slots=True)
class Cycle:
    """One cluster in one year. ``opened`` is ``None`` if officers are elected but the cycle is not open yet."""

    cycle: str
    authority: str
    cluster: str
    year: int
    opened: str | None
    closed: str | None
    closed_reason: str | None


def all_cycles(read: ReadSnapshot, **equals: str) -> list[Cycle]:
    """Return all cycles, or those with the given column values, newest first and then by the cluster's name."""
    found = {row["cycle"]: _build_cycle(row) for row in read.rows(cycles, **equals)}
    results = (found[cycle] for cycle in sort_by_cluster(read, found))
    return sorted(results, key=lambda cycle: -cycle.year)


def find_cycle(read: ReadSnapshot, cycle: str) -> Cycle | None:
    """
    Return a cycle (a cluster's year), or ``None`` if it is unknown.

    A cycle is known once it has been opened or an officer has been elected for it.
    """
    row = read.first(cycles, cycle=cycle)
    return None if row is None else _build_cycle(row)


def was_opened_by(read: ReadSnapshot, cycle: str, position: int) -> bool:
    """Return whether the cycle is known, and no entry after *position* opened it."""
    row = read.first(cycles, cycle=cycle)
    return row is not None and (row["opened_at"] or 0) <= position


def has_registered(read: ReadSnapshot, cycle: str, unit: str) -> bool:
    """Return whether *unit* has registered its participation in a cycle."""
    return read.first(steps, cycle=cycle, unit=unit, step="registration") is not None


def conclusion_time(read: ReadSnapshot, cycle: str) -> str | None:
    """Return when a pledge was concluded. Papers are entered in any order, so the last answer entered may not be the latest."""
    row = read.first(pledges, cycle=cycle)
    if row is None or row["concluded"] is None:
        return None
    answers = pledge_answer_times(read, cycle)
    times = [answers[unit] for unit in row["members"] or () if unit in answers]
    # A continued pledge that all have signed is concluded again as soon as its year opens.
    if not times or not is_continued(row) or row["concluded"] != row["opened"]:
        times.append(row["concluded"])
    elif first_conclusion := conclusion_time(read, Frame(cycle).before):
        return first_conclusion
    return max(times)


def pledge_answer_times(read: ReadSnapshot, cycle: str) -> dict[str, str]:
    """Return when each unit signed or declined. Neither a correction nor the pledge's continuation changes that time."""
    answers = [row for row in read.rows(steps, cycle=cycle) if row["step"] == "pledge"]
    times = {row["unit"]: row["rx"] for row in answers}
    pledge = read.first(pledges, cycle=cycle)
    if pledge is not None and is_continued(pledge):
        earlier = pledge_answer_times(read, Frame(cycle).before)
        for row in answers:
            if row["position"] == pledge["opened_at"]:
                times[row["unit"]] = earlier.get(row["unit"], row["rx"])
    return times


def _build_cycle(row: Any) -> Cycle:
    columns = ("cycle", "authority", "cluster", "year", "opened", "closed", "closed_reason")
    return Cycle(*(row[column] for column in columns))
