"""The half-year and yearly reports of each unit."""

from __future__ import annotations

from datetime import date, timedelta
from typing import TYPE_CHECKING, Final

from services.portal.core.documents.blocks import (
    DOTS,
    SHORT_BLANK,
    Column,
    Heading,
    Paragraph,
    Signature,
    Table,
)
from services.portal.core.documents.facts import signature_block, split_paragraphs
from services.portal.features.movement.report_sentences import (
    bullet_list_or_placeholder,
    describe_commendations,
    describe_good_practices,
    describe_shortcomings,
)
from services.portal.features.reports.figures import ON_PAPER, figure_name
from services.reporting.projections.pledge.pledge_queries import find_pledge, meets_target
from services.reporting.projections.scoring.score_queries import list_reports

if TYPE_CHECKING:
    from services.portal.core.documents.blocks import Block, OfficialDocument
    from services.portal.core.documents.facts import DocumentData
    from services.reporting.projections.pledge.pledge_queries import PledgeTarget, TargetResult

_HEADINGS_BY_KIND: Final = {
    "half-year": ("Sơ kết công tác thi đua 6 tháng đầu năm", "Phương hướng 6 tháng cuối năm"),
    "yearly": ("Tổng kết công tác thi đua, khen thưởng năm", "Phương hướng năm sau"),
}


def half_year_report(facts: DocumentData) -> OfficialDocument:
    """Build a unit's half-year report."""
    return _unit_report(facts, "half-year")


def yearly_report(facts: DocumentData) -> OfficialDocument:
    """Build a unit's yearly report."""
    return _unit_report(facts, "yearly")


def _unit_report(facts: DocumentData, kind: str) -> OfficialDocument:
    """Build a report prefilled with the summary, figures and target results; the unit writes the rest."""
    sent = next(
        (
            each
            for each in list_reports(facts.read, facts.cycle, facts.about)
            if each["kind"] == kind and each["state"] == "submitted"
        ),
        None,
    )
    facts = facts.as_of_date(sent["rx"] if sent else None)
    about, ahead = _HEADINGS_BY_KIND[kind]
    # These items are not tracked per half-year, so only the yearly report lists them.
    examples, commended, lacking = (
        (
            describe_good_practices(facts, facts.about),
            describe_commendations(facts, facts.about),
            describe_shortcomings(facts, facts.about),
        )
        if kind == "yearly"
        else ((), (), ())
    )
    blocks: list[Block] = [
        *split_paragraphs(sent["summary"] if sent and sent["summary"] != ON_PAPER else None)
    ]
    if sent and sent["figures"]:
        columns = (Column("Số liệu", 110), Column("Giá trị", 50, figures=True))
        agreed = find_pledge(facts.read, facts.cycle)
        targets = {target.target: target for target in agreed.targets} if agreed else {}
        rows = tuple(
            (figure_name(code, targets.get(code)), facts.formatter.number(value))
            for code, value in sent["figures"].items()
        )
        blocks.append(Table("Số liệu đã báo cáo", columns, rows))
    return facts.assemble_document(
        f"Báo cáo của {facts.about}",
        *facts.unit_document_opening(
            "BC", "BÁO CÁO", f"{about} {facts.year_label}", to=facts.cluster_name
        ),
        Heading("I. Đặc điểm tình hình"),
        Paragraph(DOTS),
        Heading("II. Kết quả thực hiện nhiệm vụ"),
        *blocks,
        Heading("III. Kết quả thực hiện giao ước thi đua"),
        *_target_results(
            facts,
            facts.signed_on or (_half_year_end_date(facts) if kind == "half-year" else date.max),
        ),
        Heading("IV. Công tác thi đua, khen thưởng"),
        Paragraph(f"1. Tổ chức phong trào thi đua: {DOTS}"),
        *bullet_list_or_placeholder(
            "2. Phát hiện, bồi dưỡng, nhân rộng điển hình tiên tiến", examples
        ),
        *bullet_list_or_placeholder("3. Công tác khen thưởng", commended),
        Heading("V. Tồn tại, hạn chế và nguyên nhân"),
        *bullet_list_or_placeholder("Qua kiểm tra phong trào thi đua", lacking, empty=DOTS),
        Heading(f"VI. {ahead}"),
        Paragraph(DOTS),
        Heading("VII. Kiến nghị, đề xuất"),
        Paragraph(DOTS),
        *signature_block(
            Signature((facts.unit_head_title,)),
            recipients=("Như trên", facts.authority_name),
        ),
    )


def _half_year_end_date(facts: DocumentData) -> date:
    """Return the last day of the year's sixth month."""
    years, month = divmod(facts.formatter.terms.first_month + 5, 12)
    return date(facts.year + years, month + 1, 1) - timedelta(days=1)


def _format_result(facts: DocumentData, target: PledgeTarget, result: TargetResult) -> str:
    """Format a target's result with its unit of measure and, for a multi-year target, the cumulative total."""
    measure = target.measure if target.measure == "%" else f" {target.measure}"
    text = f"{facts.formatter.number(result.value)}{measure}"
    return (
        f"{text} (lũy kế {facts.formatter.number(result.counted)})"
        if target.years == "sum"
        else text
    )


def _target_results(facts: DocumentData, until: date) -> list[Block]:
    agreed = find_pledge(facts.read, facts.cycle)
    if agreed is None or not agreed.targets:
        return [Paragraph(DOTS)]
    rows = []
    for place, target in enumerate(agreed.targets, 1):
        if target.of and facts.about not in target.of:
            continue
        asked = facts.format_target(target)
        own = [
            item
            for item in target.results
            if item.unit == facts.about and item.as_of <= until.isoformat()
        ]
        reached = _format_result(facts, target, own[-1]) if own else SHORT_BLANK
        short = "đang thực hiện" if target.ahead else "chưa đạt"
        is_met = own and meets_target(own[-1].counted, facts.target_value(target), target.sense)
        met = ("đạt" if is_met else short) if own else SHORT_BLANK
        rows.append((f"{place}", target.name_vi, asked, reached, met))
    columns = (
        Column("TT", 10, figures=True),
        Column("Chỉ tiêu", 60),
        Column("Mức phấn đấu", 35),
        Column("Kết quả", 30),
        Column("Đánh giá", 25),
    )
    return [Table("Kết quả từng chỉ tiêu", columns, tuple(rows))]
