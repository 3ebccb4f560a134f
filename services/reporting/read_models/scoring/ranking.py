"""The ranking read model: each version's self-assessed and verified points, bonuses, deductions and ranks."""

from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any, cast

from services.reporting.engine.columns import (
    code_column,
    decimal_column,
    define_table,
    event_hash_column,
    integer_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projection import Projection
from services.reporting.read_models.conference.conferences import list_conferences
from services.reporting.read_models.recording.records import open_disputes
from services.reporting.read_models.rulebook.rules import (
    Rulebook,
    find_rulebook,
    parse_rulebook,
    rulebooks,
)
from services.reporting.read_models.scoring.ranking_reasons import current_reasons, original_reasons
from services.reporting.read_models.scoring.scores import sheets
from thidua.clock import local_day, parse_instant
from thidua.contracts import ballots as b
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.base import format_points
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts import EventData

rankings = define_table(
    "rankings",
    "Các bản xếp hạng",
    "Versions of the ranking",
    code_column("cycle", key=True),
    integer_column("version", key=True),
    integer_column("rulebook"),
    json_column("left_out", "đơn vị không xếp hạng", "units not ranked"),
    json_column("left_out_reasons", "lý do không xếp hạng", "why each is not ranked"),
    timestamp_column("rx"),
    timestamp_column("accepted", "lúc hội nghị chấp nhận", "when accepted"),
    timestamp_column("approved", "lúc thông qua", "when approved"),
    timestamp_column("reopened", "lúc mở lại việc chấm điểm", "when scoring was reopened"),
    text_column(
        "change_reason", "lý do mở lại hoặc thay thế", "reason for reopening or replacing it"
    ),
    position_column("changed_at", "mục mở lại hoặc thay thế", "log position of that reason"),
    position_column(
        "outdated_at", "mục từ đó cần xem lại", "log position since which it is outdated"
    ),
    json_column(
        "outdated_units", "đơn vị có kết quả đã khác", "units whose line the facts have changed"
    ),
    event_hash_column(),
    position_column(),
    position_column("accepted_at", "mục ghi việc chấp nhận", "log position of the acceptance"),
    position_column("approved_at", "mục thông qua", "log position of the approval"),
    code_column("accepted_by", "hội nghị chấp nhận", "conference that accepted it"),
    code_column("approved_by", "hội nghị thông qua", "conference that approved it"),
)
standings = define_table(
    "standings",
    "Thứ hạng từng đơn vị",
    "Lines of the ranking",
    code_column("cycle", key=True),
    integer_column("version", key=True),
    code_column("unit", key=True),
    integer_column("rank", "hạng", "rank"),
    decimal_column("self_score", "điểm tự chấm", "self-score"),
    decimal_column("base", "điểm chấm chéo", "verified points"),
    decimal_column("bonus", "điểm thưởng", "bonus points"),
    decimal_column("minus", "điểm trừ", "minus points"),
    decimal_column("total"),
    code_column("tie", "phân định khi bằng điểm", "tie-break method"),
    json_column("groups", "điểm theo nhóm tiêu chí", "points by group"),
)
ranking_rulebooks = define_table(
    "ranking_rulebooks",
    "Quy chế tại lúc lập từng bản xếp hạng",
    "The rulebook of each ranking, as it was before any later correction",
    code_column("cycle", key=True),
    integer_column("ranking", key=True),
    integer_column("version"),
    text_column("body"),
    timestamp_column("rx"),
    event_hash_column(),
    position_column(),
)

RANKING = Projection("ranking", "Xếp hạng", "Ranking", 3, rankings, standings, ranking_rulebooks)
_ACCEPTANCE = ("accepted", "accepted_at", "accepted_by")
_APPROVAL = ("approved", "approved_at", "approved_by")
_Decision = u.ScoreCorrectedV4 | s.ScoreReviewedV2 | s.PointsDeducted
_DECISIONS: tuple[type[_Decision], ...] = (u.ScoreCorrectedV4, s.ScoreReviewedV2, s.PointsDeducted)


@RANKING.on(u.RankingConsolidatedV3)
def _on_ranking_consolidated(
    entry: ProjectedEntry, data: u.RankingConsolidatedV3, rows: BufferedRows
) -> None:
    published: dict[str, Any] = {"hash": entry.hash, "position": entry.position}
    latest = _latest_ranking_row(entry, rows)
    if latest is not None and latest["version"] == data.version:
        # Scoring closed again with the same result, so the results that rest on it keep their basis.
        kept = (*published, *_ACCEPTANCE, *_APPROVAL)
        published = {name: latest[name] for name in kept}
    rows.put(
        rankings,
        cycle=entry.subject,
        version=data.version,
        rulebook=data.rulebook,
        left_out=list(data.left_out),
        left_out_reasons=data.left_out_reasons,
        rx=entry.effective_time,
        **published,
    )
    if rulebook := rows.get(rulebooks, entry.subject, data.rulebook):
        rows.put(ranking_rulebooks, **rulebook, ranking=data.version)
    for line in data.rows:
        rows.put(
            standings,
            cycle=entry.subject,
            version=data.version,
            unit=line.unit,
            rank=line.rank,
            self_score=format_points(line.self_score),
            base=format_points(line.base),
            bonus=format_points(line.bonus),
            minus=format_points(line.minus),
            total=format_points(line.total),
            tie=line.tie,
            groups={group: format_points(points) for group, points in line.groups.items()},
        )


@RANKING.on_withdrawn(u.ScoringClosed)
def _on_scoring_reopened(entry: ProjectedEntry, _: u.ScoringClosed, rows: BufferedRows) -> None:
    _store_change_reason(
        entry, rows, cast("u.CycleEventWithdrawn", entry.data).reason, reopened=entry.effective_time
    )
    if latest := _latest_ranking_row(entry, rows):
        rows.put(rankings, **{**latest, "outdated_at": entry.position})


@RANKING.on(u.RankingRechecked)
def _on_ranking_rechecked(
    entry: ProjectedEntry, data: u.RankingRechecked, rows: BufferedRows
) -> None:
    rows.upsert(
        rankings,
        entry.subject,
        data.version,
        outdated_at=entry.position if data.units else None,
        outdated_units=list(data.units),
    )


def _latest_ranking_row(entry: ProjectedEntry, rows: BufferedRows) -> Row | None:
    """Return the row of the latest published ranking of the entry's cycle, or ``None``."""
    published = (row for row in rows.where(rankings, cycle=entry.subject) if row["rx"] is not None)
    return max(published, key=lambda row: row["version"], default=None)


@RANKING.on(*_DECISIONS)
def _on_points_changed(entry: ProjectedEntry, data: _Decision, rows: BufferedRows) -> None:
    _store_change_reason(entry, rows, entry.correction or data.reason)


@RANKING.on_withdrawn(s.ScoreReviewedV2, s.PointsDeducted)
def _on_score_review_withdrawn(entry: ProjectedEntry, _: EventData, rows: BufferedRows) -> None:
    _store_change_reason(entry, rows, cast("u.CycleEventWithdrawn", entry.data).reason)


def _store_change_reason(
    entry: ProjectedEntry, rows: BufferedRows, reason: str, reopened: str | None = None
) -> None:
    """Store the reason that the latest ranking is being replaced, unless an earlier log entry already gave one."""
    latest = _latest_ranking_row(entry, rows)
    if latest is not None and latest["changed_at"] is None:
        change = {"reopened": reopened, "change_reason": reason, "changed_at": entry.position}
        rows.put(rankings, **{**latest, **change})


@RANKING.on(b.ScoresAccepted)
def _on_scores_accepted(entry: ProjectedEntry, data: b.ScoresAccepted, rows: BufferedRows) -> None:
    rows.upsert(
        rankings,
        entry.subject,
        data.ranking,
        accepted=entry.effective_time,
        accepted_at=entry.position,
        accepted_by=data.conference,
    )


@RANKING.on_withdrawn(b.ScoresAccepted)
def _on_score_acceptance_withdrawn(
    entry: ProjectedEntry, item: b.ScoresAccepted, rows: BufferedRows
) -> None:
    rows.upsert(rankings, entry.subject, item.ranking, **dict.fromkeys(_ACCEPTANCE))


@RANKING.on_withdrawn(b.RankingApproved)
def _on_ranking_approval_withdrawn(
    entry: ProjectedEntry, item: b.RankingApproved, rows: BufferedRows
) -> None:
    rows.upsert(rankings, entry.subject, item.ranking, **dict.fromkeys(_APPROVAL))


@RANKING.on(b.RankingApproved)
def _on_ranking_approved(
    entry: ProjectedEntry, data: b.RankingApproved, rows: BufferedRows
) -> None:
    rows.upsert(
        rankings,
        entry.subject,
        data.ranking,
        approved=entry.effective_time,
        approved_at=entry.position,
        approved_by=data.conference,
    )


@dataclass(frozen=True, slots=True)
class RankedUnit:
    """
    One unit's row in the ranking. *reasons* lists the changes to its points (kind, points, reason, position).

    *has_self_score* is false if the unit had sent no score sheet; *self_score* is then zero.
    """

    unit: str
    rank: int
    self_score: str
    base: str
    bonus: str
    minus: str
    total: str
    tie: str | None
    groups: dict[str, str]
    reasons: list[dict[str, Any]]
    has_self_score: bool


@dataclass(frozen=True, slots=True)
class Ranking:
    """
    One version of a cycle's ranking. *newest* is false if a later version supersedes it.

    *reopened* is when the authority reopened scoring after this version. *change_reason* says why scoring was
    reopened or this version replaced, and *changed_at* is the log position of that entry. *approved_by* is the
    conference that approved it, or ``None`` if none did.
    """

    cycle: str
    version: int
    newest: bool
    rulebook: int
    rx: str
    accepted: str | None
    approved: str | None
    left_out: list[str]
    rows: list[RankedUnit]
    hash: str
    position: int
    reopened: str | None = None
    change_reason: str | None = None
    changed_at: int | None = None
    contested: bool = False
    """Whether a unit disputes something that was recorded on its behalf, and has no answer yet."""
    approved_by: str | None = field(default=None, kw_only=True)
    outdated: bool = False
    """Whether this version was replaced, scoring was reopened, or the facts now give a different ranking."""
    outdated_units: list[str] = field(default_factory=list)
    """The units whose points, rank or presence the facts have changed since."""
    left_out_reasons: dict[str, str] = field(default_factory=dict)
    """Why each unit of ``left_out`` is not ranked; empty before judge version 4."""


def find_ranking(read: ReadSnapshot, cycle: str, version: int | None = None) -> Ranking | None:
    """Return *version* of a cycle's ranking (default: the latest), or ``None`` if it does not exist."""
    all_versions = [row for row in read.rows(rankings, cycle=cycle) if row["rx"] is not None]
    matching = [row for row in all_versions if version is None or row["version"] == version]
    if not matching:
        return None
    head = matching[-1]
    lines = read.rows(standings, cycle=cycle, version=head["version"])
    is_outdated = head is not all_versions[-1] or head["outdated_at"] is not None
    if is_outdated or head["changed_at"]:
        reasons = original_reasons(read, cycle, head["version"], head["changed_at"])
    else:
        reasons = current_reasons(read, cycle, head["version"])
    sent = read.values(sheets, "unit", "position", cycle=cycle)
    scored = {unit for unit, position in sent if position < head["position"]}
    columns = ("unit", "rank", "self_score", "base", "bonus", "minus", "total", "tie", "groups")
    return Ranking(
        cycle=cycle,
        version=head["version"],
        newest=head is all_versions[-1],
        rulebook=head["rulebook"],
        rx=head["rx"],
        accepted=_time_of_act(read, cycle, head["accepted_by"], head["accepted"]),
        approved_by=head["approved_by"],
        approved=_time_of_act(read, cycle, head["approved_by"], head["approved"]),
        left_out=head["left_out"],
        left_out_reasons=head["left_out_reasons"] or {},
        rows=[
            RankedUnit(
                **{c: line[c] for c in columns},
                reasons=reasons.get(line["unit"], []),
                # A sheet that was replaced since has a later position.
                has_self_score=line["unit"] in scored or bool(Decimal(line["self_score"])),
            )
            for line in sorted(lines, key=lambda line: (line["rank"], line["unit"]))
        ],
        hash=head["hash"],
        position=head["position"],
        reopened=head["reopened"],
        change_reason=head["change_reason"],
        changed_at=head["changed_at"],
        contested=bool(open_disputes(read, cycle)),
        outdated=is_outdated,
        outdated_units=head["outdated_units"] or [],
    )


def _time_of_act(
    read: ReadSnapshot, cycle: str, conference: str | None, recorded: str | None
) -> str | None:
    """
    Return the time of an act of *conference* whose event took effect at *recorded*.

    As in the minutes, a conference that was entered afterwards has one date, which a correction can move. One
    that was adjourned sat on several days, so its acts keep their own.
    """
    if conference is None or recorded is None:
        return recorded
    held = {one.conference: one for one in list_conferences(read, cycle)}.get(conference)
    if held is None or not held.recorded_afterwards or held.resumes or held.starts is None:
        return recorded
    is_same_day = local_day(parse_instant(held.starts)) == local_day(parse_instant(recorded))
    return recorded if is_same_day else held.starts


def rulebook_of_ranking(read: ReadSnapshot, ranking: Ranking) -> Rulebook | None:
    """Return the rulebook under which *ranking* was made, with later corrections only while the ranking still holds."""
    holds = ranking.newest and not ranking.outdated
    row = (
        None
        if holds
        else read.first(ranking_rulebooks, cycle=ranking.cycle, ranking=ranking.version)
    )
    # An earlier release's read models, which are served during a rebuild, have no copy.
    return parse_rulebook(row) if row else find_rulebook(read, ranking.cycle, ranking.rulebook)


def ranking_versions(read: ReadSnapshot, cycle: str) -> list[int]:
    """Return the version numbers of a cycle's ranking."""
    return [row["version"] for row in read.rows(rankings, cycle=cycle) if row["rx"] is not None]


def ranking_history(read: ReadSnapshot, cycle: str) -> list[Row]:
    """Return a row for each version of a cycle's ranking, oldest first. ``rx`` is ``None`` until it is computed."""
    return read.rows(rankings, cycle=cycle)


def cycles_with_approved_ranking(read: ReadSnapshot) -> set[str]:
    """Return the cycles in which the authority has approved a ranking."""
    return {cycle for cycle, approved in read.values(rankings, "cycle", "approved") if approved}
