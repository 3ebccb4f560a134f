"""The scoring documents: self-score sheet, cross-check plan and minutes, and consolidated ranking."""

from __future__ import annotations

import sys
from decimal import Decimal
from itertools import groupby
from typing import TYPE_CHECKING, Final

from services.portal.core.documents.blocks import (
    Column,
    Heading,
    Paragraph,
    Signature,
    Table,
)
from services.portal.core.documents.facts import (
    format_date,
    format_period,
    join_names,
    signature_block,
)
from services.portal.core.documents.subjects import current_and_former_members, year_subject_if
from services.portal.core.rendering.formatting import NOTHING
from services.reporting.projections.classes import read_performance_classes
from services.reporting.projections.scoring.ranking import find_ranking, rankings, self_scores
from services.reporting.projections.scoring.score_queries import has_agreed_scores, read_unit_scores
from services.reporting.projections.scoring.scores import adjustments, assessments, sheets, teams
from services.reporting.projections.scoring.self_scores import read_self_scores
from thidua.contracts.rulebook import parents

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.portal.core.documents.blocks import OfficialDocument
    from services.portal.core.documents.facts import DocumentData
    from services.reporting.projections.scoring.ranking import RankedUnit, Ranking
    from services.reporting.projections.scoring.score_queries import Scores
    from services.reporting.rows import Row
    from thidua.contracts.rulebook import CriterionV3, ScoringTableV5

_POINT_COLUMNS: Final = {
    "self_score": Column("Tự chấm", 17, figures=True),
    "base": Column("Chấm chéo", 17, figures=True),
    "bonus": Column("Điểm thưởng", 19, figures=True),
    "minus": Column("Điểm trừ", 15, figures=True),
    "total": Column("Tổng điểm", 17, figures=True),
}
_AGREED_COLUMN: Final = {"base": Column("Điểm chấm", 17, figures=True)}
_COMPUTED: Final = "Tính theo ngày nộp báo cáo hoặc số liệu"
_NO_REASON: Final = ("Điểm thưởng", "Điểm trừ", "Bonus points", "Minus points")
"""The labels of the grid's rows, which are recorded as the reason if none is typed."""
_UNBROKEN_TIES: Final = (None, "conference", "lots", "equal")


def self_score_sheet(facts: DocumentData) -> OfficialDocument | None:
    """Build a unit's self-score sheet, which is blank until the unit submits its scores."""
    sheet = facts.read.first(sheets, cycle=facts.cycle, unit=facts.about)
    facts = facts.as_of_date(sheet["rx"], sheet["rulebook"]) if sheet else facts
    rules = facts.rulebook
    if rules is None:
        return None
    own = read_unit_scores(facts.read, facts.cycle, facts.about)
    by_criterion = {line.criterion: line for line in own.criteria}
    rows: list[tuple[str, ...]] = []
    for criterion in rules.rules.scoring.criteria:
        if criterion.section:
            rows.append(("", criterion.section, "", "", ""))
        most = facts.formatter.points(str(criterion.maximum))
        line = by_criterion.get(criterion.code)
        exempt = criterion.code in own.exempt
        parts = {
            code: Decimal(each.self_points)
            for code, each in by_criterion.items()
            if each.self_points and criterion.code in (code, *parents(code))
        }
        points = (
            facts.formatter.points(str(_subtotal(rules.rules.scoring, criterion, parts)))
            if parts
            else ""
        )
        note = "Không áp dụng" if exempt else (line and line.note) or ""
        if criterion.code in rules.rules.scoring.capped:
            note = f"Tổng điểm các dòng không quá {most}"
        rows.append((criterion.code, _describe_criterion(facts, criterion), most, points, note))
    rows += _self_score_totals(facts, rules.rules.scoring, own)
    columns = (
        Column("Mục", 14),
        Column("Tiêu chí", 66),
        Column("Điểm chuẩn", 20, figures=True),
        Column("Tự chấm", 20, figures=True),
        Column("Ghi chú, minh chứng", 40),
    )
    return facts.assemble_document(
        f"Bảng tự chấm điểm của {facts.about}",
        *facts.unit_document_opening("BC", "BẢNG TỰ CHẤM ĐIỂM", f"Thi đua năm {facts.year_label}"),
        Table("Điểm từng tiêu chí", columns, tuple(rows), has_total=True),
        *_score_scaling_note(facts, rules.rules.scoring, facts.about),
        Paragraph("Trên đây là kết quả tự chấm điểm của đơn vị./."),
        *signature_block(Signature(("Người lập biểu",), name=facts.details.signer("nguoi-lap", "Người lập biểu")), facts.unit_head_signature(), recipients=(facts.cluster_name,)),
    )  # fmt: skip


def _subtotal(table: ScoringTableV5, criterion: CriterionV3, parts: dict[str, Decimal]) -> Decimal:
    """Return the points of a criterion or heading. The caps of the headings above it do not apply."""
    capped = tuple(code for code in table.capped if code not in parents(criterion.code))
    return table.model_copy(update={"capped": capped}).sum_points(parts)


def _self_score_totals(
    facts: DocumentData, table: ScoringTableV5, own: Scores
) -> list[tuple[str, ...]]:
    """Return the last rows of a self-score sheet: the sum, its scaling, the bonus claims and the total."""
    points, score = facts.formatter.points, read_self_scores(facts.read, facts.cycle).get(own.unit)
    total = "" if score is None or score.total is None else points(str(score.total))
    rows: list[tuple[str, ...]] = []
    if own.claims or own.exempt:
        summed = points(own.self_total) if own.self_total else ""
        rows.append(("", "Cộng các tiêu chí", points(own.maximum), summed, ""))
    if score and own.claims:
        cap = "" if table.bonus_cap is None else points(str(table.bonus_cap))
        rows.append(("", "Điểm thưởng đề nghị", cap, points(str(score.bonus)), ""))
    items = table.adjustments
    for claim in own.claims:
        item, reason = items.get(claim["adjustment"]), claim["reason"]
        name = item.name_vi if item else "Thành tích khác" if reason in _NO_REASON else reason
        most = points(str(item.maximum)) if item and item.maximum else ""
        note = "" if reason in {name, *_NO_REASON} else reason
        rows.append(("–", name, most, points(claim["points"]), note))
    note = "Đã quy đổi" if own.exempt else ""
    # With bonus points, the table's total is no longer the most that a unit can have.
    return [*rows, ("", "Tổng cộng", "" if own.claims else points(str(table.total)), total, note)]


def _describe_criterion(facts: DocumentData, criterion: CriterionV3) -> str:
    """Return a criterion's name, followed by its guidance and target."""
    target = criterion.target and facts.formatter.points(str(criterion.target))
    notes = (criterion.guidance, target and f"theo tỷ lệ so với chỉ tiêu {target}")
    details = "; ".join(note for note in notes if note)
    return f"{criterion.name_vi} ({details})" if details else criterion.name_vi


def _score_scaling_note(facts: DocumentData, table: ScoringTableV5, unit: str) -> list[Paragraph]:
    """Return a note on how the unit's total is scaled when some scoring criteria do not apply to it."""
    exempt = ", ".join(code for code in table.lines if code not in table.criteria_for_unit(unit))
    own, total = (
        facts.formatter.points(str(each))
        for each in (table.maximum_points_for_unit(unit), table.total)
    )
    text = f"{facts.unit_full_name(unit)} không áp dụng tiêu chí {exempt}; khi xếp hạng, điểm được quy đổi từ thang {own} sang thang {total}."
    return [Paragraph(text)] if exempt else []


def cross_check_plan(facts: DocumentData) -> OfficialDocument | None:
    """Build the cross-check plan: the teams, the units that they check, the place and the dates."""
    planned = facts.read.rows(teams, cycle=facts.cycle)
    if not planned:
        return None
    first = planned[0]
    facts = facts.as_of_date(first["starts"])
    rows = tuple(
        (
            f"{place}",
            facts.unit_full_name(team["lead"]),
            facts.join_unit_names(unit for unit in team["members"] if unit != team["lead"]),
            facts.join_unit_names(team["checks"]),
        )
        for place, team in enumerate(planned, 1)
    )
    columns = (
        Column("Đoàn", 14, figures=True),
        Column("Trưởng đoàn", 42),
        Column("Thành viên", 52),
        Column("Đơn vị được kiểm tra", 52),
    )
    return facts.assemble_document(
        "Kế hoạch kiểm tra chéo",
        *facts.cluster_document_opening("KH", "KẾ HOẠCH", f"Kiểm tra chéo công tác thi đua năm {facts.year_label}"),
        Heading("I. Mục đích, yêu cầu"),
        Paragraph(facts.apply_cluster_terms("Đối chiếu điểm tự chấm của các đơn vị theo bảng điểm của Cụm, công khai, đúng minh chứng.")),
        Heading("II. Thời gian, địa điểm"),
        Paragraph(_time_and_place(facts, first)),
        Heading("III. Các đoàn kiểm tra"),
        Table("Các đoàn kiểm tra", columns, rows),
        Heading("IV. Tổ chức thực hiện"),
        Paragraph(facts.apply_cluster_terms("Đơn vị được kiểm tra chuẩn bị bảng tự chấm điểm và minh chứng. Trưởng đoàn lập biên bản, ghi rõ lý do từng điểm thay đổi và gửi Cụm trưởng để tổng hợp./.")),
        *facts.chair_signature_blocks(facts.all_members_phrase),
    )  # fmt: skip


def cross_check_minutes(facts: DocumentData) -> OfficialDocument | None:
    """Build the minutes of a unit's cross-check, with points per criterion and both sides' signature fields."""
    planned = facts.read.rows(teams, cycle=facts.cycle)
    team = next((each for each in planned if facts.about in each["checks"]), None)
    sheet = facts.read.first(sheets, cycle=facts.cycle, unit=facts.about)
    if team is None or not (sheet or _is_cross_checked(facts, facts.about)):
        return None
    facts = facts.as_of_date(team["ends"], sheet["rulebook"] if sheet else None)
    # Protests and reviews come after the team has signed, so only its own findings count here.
    own = read_unit_scores(facts.read, facts.cycle, facts.about, grounds={"cross-check"})
    rules, points = facts.rulebook, facts.formatter.points
    if rules is None:
        return None
    names = {each.code: each.name_vi for each in rules.rules.scoring.criteria}
    rows = [
        (
            line.criterion,
            names.get(line.criterion, line.criterion),
            points(line.self_points),
            points(line.points),
            line.reason
            or (_COMPUTED if line.ground == "computed" and line.points != line.self_points else ""),
        )
        for line in own.criteria
    ]
    totals = (points(own.self_total), points(own.total))
    rows.append(("", "Tổng cộng", *totals, ""))
    others = facts.join_unit_names(each for each in team["members"] if each != team["lead"])
    lead, lead_signs = facts.person_with_signature(
        f"truong-doan/{facts.cluster}-{team['lead']}",
        f"Trưởng đoàn kiểm tra chéo của {facts.unit_full_name(team['lead'])}",
        "Trưởng đoàn kiểm tra",
    )
    host, host_signs = facts.person_with_signature(
        "dai-dien", "Đại diện đơn vị được kiểm tra", "Đại diện đơn vị", "được kiểm tra"
    )
    columns = (
        Column("Mục", 14),
        Column("Tiêu chí", 56),
        Column("Tự chấm", 20, figures=True),
        Column("Chấm chéo", 22, figures=True),
        Column("Lý do thay đổi", 48),
    )
    return facts.assemble_document(
        f"Biên bản kiểm tra chéo {facts.about}",
        *facts.cluster_document_opening("BB", "BIÊN BẢN", f"Kiểm tra chéo tại {facts.unit_full_name(facts.about)}"),
        Heading("I. Thời gian, địa điểm, thành phần"),
        Paragraph(f"1. {_time_and_place(facts, team)}"),
        Paragraph(f"2. Đoàn kiểm tra: {lead}, {facts.unit_full_name(team['lead'])}, Trưởng đoàn{others and f'; thành viên: {others}'}."),
        Paragraph(f"3. Đơn vị được kiểm tra: {facts.unit_full_name(facts.about)}; đại diện: {host}."),
        Heading("II. Kết quả chấm chéo"),
        Table("Điểm tự chấm và điểm chấm chéo", columns, tuple(rows), has_total=True),
        *_score_scaling_note(facts, rules.rules.scoring, facts.about),
        Heading("III. Ý kiến của đơn vị được kiểm tra"),
        *facts.typed_paragraphs("y-kien", "Ý kiến của đơn vị được kiểm tra"),
        Paragraph("Biên bản đã được đọc lại cho các bên cùng nghe và ký, mỗi bên giữ một bản./."),
        *signature_block(host_signs, lead_signs, recipients=(facts.cluster_name,)),
    )  # fmt: skip


def _is_cross_checked(facts: DocumentData, unit: str) -> bool:
    return bool(facts.read.first(assessments, cycle=facts.cycle, unit=unit, ground="cross-check"))


def _place(facts: DocumentData, team: Row) -> str:
    key = f"dia-diem-cham-cheo/{facts.cluster}"
    return str(team["place"] or facts.details.line(key, "Địa điểm kiểm tra chéo"))


def _time_and_place(facts: DocumentData, team: Row) -> str:
    days = format_period(team["starts"], team["ends"])
    return f"Thời gian: {days}. Địa điểm: {_place(facts, team)}."


def ranking_table(
    facts: DocumentData,
    ranked: Ranking,
    *,
    previous: Ranking | None = None,
    before: int = sys.maxsize,
) -> Table:
    """
    Build the table of points and ranks, optionally with the ranks of the *previous* year.

    The table includes the performance grades that were assigned before the log position *before*.
    """
    classes = read_performance_classes(facts.read, facts.cycle, ranked.version)
    classed = (
        {c.unit: c.unit_class for c in classes.units if c.position < before} if classes else {}
    )
    old_ranks = {line.unit: f"{line.rank}" for line in previous.rows} if previous else {}
    columns = _POINT_COLUMNS | (
        _AGREED_COLUMN if has_agreed_scores(facts.read, facts.cycle) else {}
    )
    scored = self_scores(facts.read, ranked)
    # The extra columns need the room of those that contain only zeros.
    points = {
        field: column
        for field, column in columns.items()
        if (scored or field != "self_score")
        and (
            not (classed or old_ranks) or any(Decimal(getattr(line, field)) for line in ranked.rows)
        )
    }
    rows = tuple(
        (
            f"{line.rank}",
            facts.unit_full_name(line.unit),
            *(
                NOTHING
                if field == "self_score" and line.unit not in scored
                else facts.formatter.points(getattr(line, field))
                for field in points
            ),
            *([old_ranks.get(line.unit, NOTHING)] if old_ranks else []),
            *([classed.get(line.unit, "")] if classed else []),
        )
        for line in ranked.rows
    )
    figures = [*points.values()]
    figures += [Column("Hạng năm trước", 15, figures=True)] if old_ranks else []
    figures += [Column("Xếp loại", 24)] if classed else []
    rank = Column("Hạng", 15, figures=True)
    unit = Column("Đơn vị", 160 - sum(column.width for column in (rank, *figures)))
    caption = "Điểm và xếp hạng"
    if not ranked.newest:
        caption += f" (bản số {ranked.version}, đã có bản mới thay thế)"
    return Table(caption, (rank, unit, *figures), rows, is_introduced=ranked.newest)


def ranking_notes(facts: DocumentData, ranked: Ranking) -> list[Paragraph]:
    """Explain what the self-scores leave out, and why units with equal points have different ranks."""
    notes, own = [], read_self_scores(facts.read, facts.cycle)
    if any(own[unit].bonus for unit in self_scores(facts.read, ranked) if unit in own):
        notes.append(Paragraph("Điểm tự chấm chưa gồm điểm thưởng do đơn vị đề nghị."))
    for _, group in groupby(ranked.rows, key=lambda line: line.total):
        tied = list(group)
        rules = dict.fromkeys(line.tie for line in tied if line.tie not in _UNBROKEN_TIES)
        if rules:
            grounds = ", ".join(facts.formatter.label("tie", rule) for rule in rules)
            notes.append(
                Paragraph(
                    f"{facts.join_unit_names(line.unit for line in tied)} bằng điểm; thứ hạng phân định theo {grounds}."
                )
            )
    return notes


def left_out_notes(facts: DocumentData, ranked: Ranking) -> list[Paragraph]:
    """List the members that are not ranked, each with its reason."""
    reasons = {
        unit: f" ({facts.formatter.label('left out', reason)})"
        for unit, reason in ranked.left_out_reasons.items()
    }
    names = join_names(
        facts.unit_full_name(unit) + reasons.get(unit, "") for unit in ranked.left_out
    )
    return [Paragraph(f"Không xếp hạng: {names}.")] if names else []


def _adjustment_details(facts: DocumentData, ranked: Ranking) -> list[Heading | Table]:
    """List all bonus and minus points, so that they add up to the ranking's. Without any reason, the list would only repeat it."""
    rows, points = [], facts.formatter.points
    for line in ranked.rows:
        for kind, what, value in _adjustment_entries(facts, ranked, line):
            figures = (points(str(value)) if kind == one else "" for one in ("bonus", "minus"))
            rows.append((facts.unit_full_name(line.unit), what, *figures))
    if not any(row[1] for row in rows):
        return []
    totals = (
        points(str(sum(Decimal(getattr(line, kind)) for line in ranked.rows)))
        for kind in ("bonus", "minus")
    )
    columns = (
        Column("Đơn vị", 60),
        Column("Nội dung", 66),
        _POINT_COLUMNS["bonus"],
        _POINT_COLUMNS["minus"],
    )
    title = "Điểm thưởng, điểm trừ"
    return [
        Heading(title),
        Table(
            title, columns, (*rows, ("Tổng cộng", "", *totals)), has_total=True, is_introduced=True
        ),
    ]


def _adjustment_entries(
    facts: DocumentData, ranked: Ranking, line: RankedUnit
) -> Iterator[tuple[str, str, Decimal]]:
    """Yield the kind, the reason and the points of a unit's adjustments, and of what the cap or a later decision changed."""
    formatter, table = facts.formatter, facts.rulebook.rules.scoring if facts.rulebook else None
    names = {item.code: item.name_vi for item in table.adjustments.values()} if table else {}
    items = {
        row["position"]: names.get(row["adjustment"])
        for row in facts.read.rows(adjustments, cycle=facts.cycle, unit=line.unit)
    }
    for kind, grounds in (("bonus", {"bonus"}), ("minus", {"minus", "deduction"})):
        rest = counted = Decimal(getattr(line, kind))
        for each in line.reasons:
            is_later = ranked.outdated and each["position"] >= ranked.position
            if each["kind"] not in grounds or is_later or not Decimal(each["points"]):
                continue
            reason, item = each["reason"], items.get(each["position"])
            if reason in _NO_REASON:
                what = f"{facts.unit_full_name(line.unit)}: {formatter.label('ground', each['kind'])} {formatter.points(each['points'])}"
                reason = item or facts.details.line(
                    f"ly-do-{line.unit}-{each['kind']}", f"Lý do: {what}", ""
                )
            texts = dict.fromkeys(filter(None, (item, reason)))
            rest -= Decimal(each["points"])
            is_deduction = each["kind"] == "deduction"
            giver = f" ({formatter.label('ground', 'deduction')})" if is_deduction else ""
            yield kind, ": ".join(texts) + giver, Decimal(each["points"])
        if rest < 0 and kind == "bonus" and table and counted == table.bonus_cap:
            yield kind, f"Phần vượt mức tối đa {formatter.points(str(counted))} điểm", rest
        elif rest:
            yield kind, "Chênh lệch do giải quyết kiến nghị hoặc đính chính", rest


def consolidated_ranking(facts: DocumentData) -> OfficialDocument | None:
    """Build the table of all units' points and ranks."""
    ranked = find_ranking(facts.read, facts.cycle)
    if ranked is None:
        return None
    facts = facts.as_of_date(ranked.rx, ranked)
    rules = facts.rulebook
    notes = [
        note
        for line in ranked.rows
        if rules
        for note in _score_scaling_note(facts, rules.rules.scoring, line.unit)
    ]
    # A version that no conference saw was only a draft. The log and the ranking page keep every reason.
    earlier = facts.read.rows(rankings, cycle=facts.cycle)
    seen = [row["accepted"] for row in earlier if row["version"] < ranked.version]
    if day := max(filter(None, seen), default=None):
        notes.append(Paragraph(f"Bảng này thay cho bảng đã trình Hội nghị {format_date(day)}."))
    return facts.assemble_document(
        "Bảng tổng hợp điểm, xếp hạng",
        *facts.cluster_document_opening(
            "BC", "BẢNG TỔNG HỢP", f"Điểm thi đua và xếp hạng năm {facts.year_label}"
        ),
        ranking_table(
            facts, ranked, previous=find_ranking(facts.read, facts.cycle_at_year_offset(-1))
        ),
        *ranking_notes(facts, ranked),
        *notes,
        *left_out_notes(facts, ranked),
        *_adjustment_details(facts, ranked),
        Paragraph(f"Trên đây là kết quả chấm điểm, xếp hạng của {len(ranked.rows):02} đơn vị./."),
        *facts.chair_signature_blocks(facts.authority_name, facts.all_members_phrase),
        source=f"bảng xếp hạng ở mục {ranked.position}",
    )


def units_with_scoring_table(facts: DocumentData) -> list[str]:
    """Return all member units if the cycle has a scoring table."""
    return current_and_former_members(facts) if facts.rulebook else []


def year_if_cross_checks_planned(facts: DocumentData) -> list[str]:
    """
    List what the plan for units to check each other's scores can be printed for.

    The result is the whole year once that plan exists, and is empty before that.
    """
    return year_subject_if(facts.read.rows(teams, cycle=facts.cycle))


def cross_checked_units(facts: DocumentData) -> list[str]:
    """Return the units that have a cross-check team and have submitted their self-score or been checked without one."""
    checked = facts.read.rows(assessments, cycle=facts.cycle, ground="cross-check")
    scored = {row["unit"] for row in (*facts.read.rows(sheets, cycle=facts.cycle), *checked)}
    checks = (team["checks"] for team in facts.read.rows(teams, cycle=facts.cycle))
    return facts.sort_as_listed({unit for units in checks for unit in units} & scored)


def year_if_ranking_exists(facts: DocumentData) -> list[str]:
    """
    List what a document about the ranking of units can be generated for.

    The result is the whole year once there is a ranking, and is empty before that.
    """
    return year_subject_if(
        [row for row in facts.read.rows(rankings, cycle=facts.cycle) if row["rx"]]
    )
