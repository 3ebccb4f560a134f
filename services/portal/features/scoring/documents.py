"""The scoring documents: self-score sheet, cross-check plan and minutes, and consolidated ranking."""

import sys
from collections.abc import Iterator
from dataclasses import replace
from decimal import Decimal
from itertools import groupby
from typing import Final

from services.portal.core.field_names import with_fields
from services.portal.core.rendering.formatting import NOTHING
from services.portal.features.scoring.exemptions import exemptions_of_ranking
from services.portal.papers.blocks import (
    Column,
    Heading,
    OfficialDocument,
    Paragraph,
    Signature,
    Table,
)
from services.portal.papers.body import assemble_document, typed_paragraphs
from services.portal.papers.dates import format_date, format_period
from services.portal.papers.names import join_names
from services.portal.papers.openings import cluster_document_opening, unit_document_opening
from services.portal.papers.signatures import (
    chair_signature_blocks,
    person_with_signature,
    signature_block,
    unit_head_signature,
)
from services.portal.papers.subjects import year_subject_if
from services.reporting.read_models.classes import read_performance_classes
from services.reporting.read_models.scoring.ranking import (
    RankedUnit,
    Ranking,
    find_ranking,
    ranking_history,
    ranking_versions,
)
from services.reporting.read_models.scoring.score_queries import (
    Scores,
    find_self_score_sheet,
    has_agreed_scores,
    list_adjustments,
    list_cross_check_teams,
    list_cross_checked_units,
    list_self_scored_units,
    read_scoring_version,
    read_unit_scores,
)
from services.reporting.read_models.scoring.self_scores import read_self_scores
from services.reporting.read_models.scoring.total_parts import parts_beside_reasons
from thidua.contracts.rulebook import CriterionV3, ScoringTableV5, parents
from thidua.deciding.rule_versions import PARTLY_SCORED_LEAVER_LEFT_OUT_SINCE
from thidua_server.rules.exemption_text import describe_exemption
lazy from services.portal.papers.document_data import DocumentData
lazy from services.reporting.engine.rows import Row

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
"""What is recorded as the reason if none is typed. Up to release 0.6.0, the English desk recorded its own words."""
_UNBROKEN_TIES: Final = (None, "conference", "lots", "equal")


def self_score_sheet(data: DocumentData) -> OfficialDocument | None:
    """Build a unit's self-score sheet, which is blank until the unit submits its scores."""
    sheet = find_self_score_sheet(data.read, data.cycle, data.about)
    data = data.as_of_date(sheet["rx"], sheet["rulebook"]) if sheet else data
    rules = data.rulebook
    if rules is None:
        return None
    own = read_unit_scores(data.read, data.cycle, data.about)
    by_criterion = {line.criterion: line for line in own.criteria}
    rows: list[tuple[str, ...]] = []
    for criterion in rules.rules.scoring.criteria:
        if criterion.section:
            rows.append(("", criterion.section, "", "", ""))
        most = data.formatter.points(str(criterion.maximum))
        line = by_criterion.get(criterion.code)
        exempt = criterion.code in own.exempt
        parts = {
            code: Decimal(each.self_points)
            for code, each in by_criterion.items()
            if each.self_points and criterion.code in (code, *parents(code))
        }
        points = (
            data.formatter.points(str(_subtotal(rules.rules.scoring, criterion, parts)))
            if parts
            else ""
        )
        note = "Không áp dụng" if exempt else (line and line.note) or ""
        if criterion.code in rules.rules.scoring.capped:
            note = f"Tổng điểm các dòng không quá {most}"
        rows.append((criterion.code, _describe_criterion(data, criterion), most, points, note))
    rows += _self_score_totals(data, rules.rules.scoring, own)
    columns = (
        Column("Mục", 14),
        Column("Tiêu chí", 66),
        Column("Điểm chuẩn", 20, figures=True),
        Column("Tự chấm", 20, figures=True),
        Column("Ghi chú, minh chứng", 40),
    )
    return assemble_document(data,
        f"Bảng tự chấm điểm của {data.about}",
        *unit_document_opening(data, "BC", "BẢNG TỰ CHẤM ĐIỂM", f"Thi đua năm {data.year_label}"),
        Table("Điểm từng tiêu chí", columns, tuple(rows), has_total=True),
        *_score_scaling_note(data, rules.rules.scoring, data.about),
        Paragraph("Trên đây là kết quả tự chấm điểm của đơn vị./."),
        *signature_block(Signature(("Người lập biểu",), name=data.details.signer("nguoi-lap", "Người lập biểu")), unit_head_signature(data), recipients=(data.cluster_name,)),
    )  # fmt: skip


def _subtotal(table: ScoringTableV5, criterion: CriterionV3, parts: dict[str, Decimal]) -> Decimal:
    """Return the points of a criterion or heading. The caps of the headings above it do not apply."""
    capped = tuple(code for code in table.capped if code not in parents(criterion.code))
    return with_fields(table, {"capped": capped}).sum_points(parts)


def _self_score_totals(
    data: DocumentData, table: ScoringTableV5, own: Scores
) -> list[tuple[str, ...]]:
    """Return the last rows of a self-score sheet: the sum, its scaling, the bonus claims and the total."""
    points, score = data.formatter.points, read_self_scores(data.read, data.cycle).get(own.unit)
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


def _describe_criterion(data: DocumentData, criterion: CriterionV3) -> str:
    """Return a criterion's name, followed by its guidance and target."""
    target = criterion.target and data.formatter.points(str(criterion.target))
    notes = (criterion.guidance, target and f"theo tỷ lệ so với chỉ tiêu {target}")
    details = "; ".join(note for note in notes if note)
    return f"{criterion.name_vi} ({details})" if details else criterion.name_vi


def _score_scaling_note(data: DocumentData, table: ScoringTableV5, unit: str) -> list[Paragraph]:
    """Return a note on how the unit's total is scaled when some scoring criteria do not apply to it."""
    applying = table.criteria_for_unit(unit)
    exempt = ", ".join(code for code in table.lines if code not in applying)
    own, total = (
        data.formatter.points(str(each))
        for each in (table.maximum_points_for_unit(unit), table.total)
    )
    text = f"{data.unit_full_name(unit)} không áp dụng tiêu chí {exempt}; khi xếp hạng, điểm được quy đổi từ thang {own} sang thang {total}."
    return [Paragraph(text)] if exempt else []


def cross_check_plan(data: DocumentData) -> OfficialDocument | None:
    """Build the cross-check plan: the teams, the units that they check, the place and the dates."""
    planned = list_cross_check_teams(data.read, data.cycle)
    if not planned:
        return None
    first = planned[0]
    data = data.as_of_date(first["starts"])
    rows = tuple(
        (
            f"{place}",
            data.unit_full_name(team["lead"]),
            data.join_unit_names(unit for unit in team["members"] if unit != team["lead"]),
            data.join_unit_names(team["checks"]),
        )
        for place, team in enumerate(planned, 1)
    )
    columns = (
        Column("Đoàn", 14, figures=True),
        Column("Trưởng đoàn", 42),
        Column("Thành viên", 52),
        Column("Đơn vị được kiểm tra", 52),
    )
    return assemble_document(data,
        "Kế hoạch kiểm tra chéo",
        *cluster_document_opening(data, "KH", "KẾ HOẠCH", f"Kiểm tra chéo công tác thi đua năm {data.year_label}"),
        Heading("I. Mục đích, yêu cầu"),
        Paragraph(data.apply_cluster_terms("Đối chiếu điểm tự chấm của các đơn vị theo bảng điểm của Cụm, công khai, đúng minh chứng.")),
        Heading("II. Thời gian, địa điểm"),
        Paragraph(_time_and_place(data, first)),
        Heading("III. Các đoàn kiểm tra"),
        Table("Các đoàn kiểm tra", columns, rows),
        Heading("IV. Tổ chức thực hiện"),
        Paragraph(data.apply_cluster_terms("Đơn vị được kiểm tra chuẩn bị bảng tự chấm điểm và minh chứng. Trưởng đoàn lập biên bản, ghi rõ lý do từng điểm thay đổi và gửi Cụm trưởng để tổng hợp./.")),
        *chair_signature_blocks(data, data.all_members_phrase),
    )  # fmt: skip


def cross_check_minutes(data: DocumentData) -> OfficialDocument | None:
    """Build the minutes of a unit's cross-check, with points per criterion and both sides' signature fields."""
    planned = list_cross_check_teams(data.read, data.cycle)
    team = next((each for each in planned if data.about in each["checks"]), None)
    sheet = find_self_score_sheet(data.read, data.cycle, data.about)
    if team is None or not (sheet or _is_cross_checked(data, data.about)):
        return None
    data = data.as_of_date(team["ends"], sheet["rulebook"] if sheet else None)
    # Protests and reviews come after the team has signed, so only its own findings count here.
    own = read_unit_scores(data.read, data.cycle, data.about, grounds={"cross-check"})
    rules, points = data.rulebook, data.formatter.points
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
    others = data.join_unit_names(each for each in team["members"] if each != team["lead"])
    lead, lead_signs = person_with_signature(
        data,
        f"truong-doan/{data.cluster}-{team['lead']}",
        f"Trưởng đoàn kiểm tra chéo của {data.unit_full_name(team['lead'])}",
        "Trưởng đoàn kiểm tra",
    )
    host, host_signs = person_with_signature(
        data, "dai-dien", "Đại diện đơn vị được kiểm tra", "Đại diện đơn vị", "được kiểm tra"
    )
    columns = (
        Column("Mục", 14),
        Column("Tiêu chí", 56),
        Column("Tự chấm", 20, figures=True),
        Column("Chấm chéo", 22, figures=True),
        Column("Lý do thay đổi", 48),
    )
    return assemble_document(data,
        f"Biên bản kiểm tra chéo {data.about}",
        *cluster_document_opening(data, "BB", "BIÊN BẢN", f"Kiểm tra chéo tại {data.unit_full_name(data.about)}"),
        Heading("I. Thời gian, địa điểm, thành phần"),
        Paragraph(f"1. {_time_and_place(data, team)}"),
        Paragraph(f"2. Đoàn kiểm tra: {lead}, {data.unit_full_name(team['lead'])}, Trưởng đoàn{others and f'; thành viên: {others}'}."),
        Paragraph(f"3. Đơn vị được kiểm tra: {data.unit_full_name(data.about)}; đại diện: {host}."),
        Heading("II. Kết quả chấm chéo"),
        Table("Điểm tự chấm và điểm chấm chéo", columns, tuple(rows), has_total=True),
        *_score_scaling_note(data, rules.rules.scoring, data.about),
        Heading("III. Ý kiến của đơn vị được kiểm tra"),
        *typed_paragraphs(data, "y-kien", "Ý kiến của đơn vị được kiểm tra"),
        Paragraph("Biên bản đã được đọc lại cho các bên cùng nghe và ký, mỗi bên giữ một bản./."),
        *signature_block(host_signs, lead_signs, recipients=(data.cluster_name,)),
    )  # fmt: skip


def _is_cross_checked(data: DocumentData, unit: str) -> bool:
    return unit in list_cross_checked_units(data.read, data.cycle)


def _place(data: DocumentData, team: Row) -> str:
    key = f"dia-diem-cham-cheo/{data.cluster}"
    return str(team["place"] or data.details.line(key, "Địa điểm kiểm tra chéo"))


def _time_and_place(data: DocumentData, team: Row) -> str:
    days = format_period(team["starts"], team["ends"])
    return f"Thời gian: {days}. Địa điểm: {_place(data, team)}."


def ranking_table(
    data: DocumentData,
    ranked: Ranking,
    *,
    previous: Ranking | None = None,
    before: int = sys.maxsize,
) -> Table:
    """
    Build the table of points and ranks, optionally with the ranks of the *previous* year.

    The table includes the performance grades that were assigned before the log position *before*.
    """
    classes = read_performance_classes(data.read, data.cycle, ranked.version, before)
    classed = (
        {c.unit: c.unit_class for c in classes.units if c.position < before} if classes else {}
    )
    old_ranks = {line.unit: f"{line.rank}" for line in previous.rows} if previous else {}
    columns = _POINT_COLUMNS | (_AGREED_COLUMN if has_agreed_scores(data.read, data.cycle) else {})
    scored = {line.unit for line in ranked.rows if line.has_self_score}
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
            data.unit_full_name(line.unit),
            *(
                NOTHING
                if field == "self_score" and line.unit not in scored
                else data.formatter.points(getattr(line, field))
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


def ranking_notes(data: DocumentData, ranked: Ranking) -> list[Paragraph]:
    """Explain what the self-scores leave out, who is exempt from a deadline, and why units with equal points have different ranks."""
    notes, own = [], read_self_scores(data.read, data.cycle)
    if any(own[one.unit].bonus for one in ranked.rows if one.has_self_score and one.unit in own):
        notes.append(Paragraph("Điểm tự chấm chưa gồm điểm thưởng do đơn vị đề nghị."))
    for line in ranked.rows:
        if any(part.reason == "floor" for part in parts_beside_reasons(line, None)):
            name = data.unit_full_name(line.unit)
            notes.append(
                Paragraph(f"{name} có điểm trừ lớn hơn số điểm đạt được, nên tổng điểm là 0.")
            )
    for exemption in exemptions_of_ranking(data.read, ranked):
        sentence = describe_exemption(exemption, data.join_unit_names([exemption.unit]))
        notes.append(Paragraph(f"{sentence.vi}."))
    for _, group in groupby(ranked.rows, key=lambda line: line.total):
        tied = list(group)
        rules = dict.fromkeys(line.tie for line in tied if line.tie not in _UNBROKEN_TIES)
        if rules:
            grounds = ", ".join(data.formatter.label("tie", rule) for rule in rules)
            notes.append(
                Paragraph(
                    f"{data.join_unit_names(line.unit for line in tied)} bằng điểm; thứ hạng phân định theo {grounds}."
                )
            )
    return notes


def left_out_notes(data: DocumentData, ranked: Ranking) -> list[Paragraph]:
    """List the members that are not ranked, each with its reason."""
    words = {one: data.formatter.label("left out", one) for one in ranked.left_out_reasons.values()}
    if read_scoring_version(data.read, data.cycle) < PARTLY_SCORED_LEAVER_LEFT_OUT_SINCE:
        # An audit compares the papers that were signed under those versions with this text.
        words["left"] = "không còn là thành viên trước khi được chấm điểm"
    reasons = {unit: f" ({words[reason]})" for unit, reason in ranked.left_out_reasons.items()}
    names = join_names(
        data.unit_full_name(unit) + reasons.get(unit, "") for unit in ranked.left_out
    )
    return [Paragraph(f"Không xếp hạng: {names}.")] if names else []


def _adjustment_details(data: DocumentData, ranked: Ranking) -> list[Heading | Table]:
    """List all bonus and minus points, so that they add up to the ranking's. Without any reason, the list would only repeat it."""
    rows, points = [], data.formatter.points
    for line in ranked.rows:
        for kind, what, value in _adjustment_entries(data, ranked, line):
            figures = (points(str(value)) if kind == one else "" for one in ("bonus", "minus"))
            rows.append((data.unit_full_name(line.unit), what, *figures))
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
    data: DocumentData, ranked: Ranking, line: RankedUnit
) -> Iterator[tuple[str, str, Decimal]]:
    """Yield the kind, the reason and the points of a unit's adjustments, and of what the cap or a later decision changed."""
    formatter, table = data.formatter, data.rulebook.rules.scoring if data.rulebook else None
    names = {item.code: item.name_vi for item in table.adjustments.values()} if table else {}
    items = {
        row["position"]: names.get(row["adjustment"])
        for row in list_adjustments(data.read, data.cycle, line.unit)
    }
    if ranked.outdated:
        earlier = [one for one in line.reasons if (one["position"] or 0) < ranked.position]
        line = replace(line, reasons=earlier)
    parts = parts_beside_reasons(line, table)
    for kind, grounds in (("bonus", {"bonus"}), ("minus", {"minus", "deduction"})):
        for each in line.reasons:
            if each["kind"] not in grounds or not Decimal(each["points"]):
                continue
            reason, item = each["reason"], items.get(each["position"])
            if reason in _NO_REASON:
                what = f"{data.unit_full_name(line.unit)}: {formatter.label('ground', each['kind'])} {formatter.points(each['points'])}"
                reason = item or data.details.line(
                    f"ly-do-{line.unit}-{each['kind']}", f"Lý do: {what}", ""
                )
            texts = dict.fromkeys(filter(None, (item, reason)))
            is_deduction = each["kind"] == "deduction"
            giver = f" ({formatter.label('ground', 'deduction')})" if is_deduction else ""
            yield kind, ": ".join(texts) + giver, Decimal(each["points"])
        for part in parts:
            if part.column == kind:
                yield kind, formatter.name_total_part(part, table), part.points


def consolidated_ranking(data: DocumentData) -> OfficialDocument | None:
    """Build the table of all units' points and ranks."""
    ranked = find_ranking(data.read, data.cycle)
    if ranked is None:
        return None
    data = data.as_of_date(ranked.rx, ranked)
    rules = data.rulebook
    notes = [
        note
        for line in ranked.rows
        if rules
        for note in _score_scaling_note(data, rules.rules.scoring, line.unit)
    ]
    # A version that no conference saw was only a draft. The log and the ranking page keep every reason.
    earlier = ranking_history(data.read, data.cycle)
    seen = [row["accepted"] for row in earlier if row["version"] < ranked.version]
    if day := max(filter(None, seen), default=None):
        notes.append(Paragraph(f"Bảng này thay cho bảng đã trình Hội nghị {format_date(day)}."))
    return assemble_document(
        data,
        "Bảng tổng hợp điểm, xếp hạng",
        *cluster_document_opening(
            data, "BC", "BẢNG TỔNG HỢP", f"Điểm thi đua và xếp hạng năm {data.year_label}"
        ),
        ranking_table(
            data, ranked, previous=find_ranking(data.read, data.cycle_at_year_offset(-1))
        ),
        *ranking_notes(data, ranked),
        *notes,
        *left_out_notes(data, ranked),
        *_adjustment_details(data, ranked),
        Paragraph(f"Trên đây là kết quả chấm điểm, xếp hạng của {len(ranked.rows):02} đơn vị./."),
        *chair_signature_blocks(data, data.authority_name, data.all_members_phrase),
        source=f"bảng xếp hạng ở mục {ranked.position}",
    )


def units_with_scoring_table(data: DocumentData) -> list[str]:
    """Return the members, and the former ones that scored themselves, if the cycle has a scoring table."""
    if data.rulebook is None:
        return []
    return data.sort_as_listed({*data.units, *read_self_scores(data.read, data.cycle)})


def year_if_cross_checks_planned(data: DocumentData) -> list[str]:
    """
    List what the plan for units to check each other's scores can be printed for.

    The result is the whole year once that plan exists, and is empty before that.
    """
    return year_subject_if(list_cross_check_teams(data.read, data.cycle))


def cross_checked_units(data: DocumentData) -> list[str]:
    """Return the units that have a cross-check team and have submitted their self-score or been checked without one."""
    checked = list_cross_checked_units(data.read, data.cycle)
    scored = {*list_self_scored_units(data.read, data.cycle), *checked}
    checks = (team["checks"] for team in list_cross_check_teams(data.read, data.cycle))
    return data.sort_as_listed({unit for units in checks for unit in units} & scored)


def year_if_ranking_exists(data: DocumentData) -> list[str]:
    """
    List what a document about the ranking of units can be generated for.

    The result is the whole year once there is a ranking, and is empty before that.
    """
    return year_subject_if(ranking_versions(data.read, data.cycle))
