"""The half-year and yearly reports of each unit."""

from collections.abc import Callable
from datetime import date
from functools import partial
from typing import Final

from services.portal.core.rendering.formatting import NOTHING
from services.portal.features.movement.report_sentences import (
    describe_commendations,
    describe_good_practices,
    describe_shortcomings,
    recorded_or_typed,
)
from services.portal.features.reports.earlier_results import values_until
from services.portal.features.reports.figures import (
    PAPER_REPORT_SUMMARY,
    figure_name,
)
from services.portal.papers.blocks import Block, Column, OfficialDocument, Paragraph, Table
from services.portal.papers.body import (
    assemble_document,
    list_with_introduction,
    numbered_sections,
    split_paragraphs,
    typed_paragraphs,
)
from services.portal.papers.openings import unit_document_opening
from services.portal.papers.signatures import signature_block, unit_head_signature
from services.reporting.read_models.pledge.pledge_queries import find_pledge
from services.reporting.read_models.pledge.target_results import carried_over, declining_units
from services.reporting.read_models.reports.report_queries import find_report, submitted_reports
from services.reporting.read_models.seasons import half_year_end
from thidua_server.rules.body_names import DOTS
from thidua_server.rules.pledge import target_applies
lazy from services.portal.papers.document_data import DocumentData

_HEADINGS_BY_KIND: Final = {
    "half-year": ("Sơ kết công tác thi đua 6 tháng đầu năm", "Phương hướng 6 tháng cuối năm"),
    "yearly": ("Tổng kết công tác thi đua, khen thưởng năm", "Phương hướng năm sau"),
}


def half_year_report(data: DocumentData) -> OfficialDocument:
    """Build a unit's half-year report."""
    return _unit_report(data, "half-year")


def yearly_report(data: DocumentData) -> OfficialDocument:
    """Build a unit's yearly report."""
    return _unit_report(data, "yearly")


def _unit_report(data: DocumentData, kind: str) -> OfficialDocument:
    """Build a report prefilled with the summary, figures and target results; the unit writes the rest."""
    sent = find_report(data.read, data.cycle, data.about, kind)
    data = data.as_of_date(sent["rx"] if sent else None)
    about, ahead = _HEADINGS_BY_KIND[kind]
    # These items are not tracked per half-year, so only the yearly report lists them.
    examples, commended, lacking = (
        (
            describe_good_practices(data, data.about),
            describe_commendations(data, data.about),
            describe_shortcomings(data, data.about),
        )
        if kind == "yearly"
        else ((), (), ())
    )
    summary = sent["summary"] if sent and sent["summary"] != PAPER_REPORT_SUMMARY else None
    typed = partial(typed_paragraphs, data)
    blocks: list[Block] = [
        *split_paragraphs(summary or data.details.text("ket-qua", "Kết quả thực hiện nhiệm vụ"))
    ]
    period_end = date.max
    if kind == "half-year":
        period_end = half_year_end(data.year, data.formatter.terms.first_month)
    until = data.signed_on or period_end
    if sent and sent["figures"]:
        columns = (Column("Số liệu", 110), Column("Giá trị", 50, figures=True))
        agreed = find_pledge(data.read, data.cycle)
        targets = {target.target: target for target in agreed.targets} if agreed else {}
        rows = tuple(
            (figure_name(code, targets.get(code)), data.formatter.number(value))
            for code, value in sent["figures"].items()
        )
        blocks.append(Table("Số liệu đã báo cáo", columns, rows))
    return assemble_document(data,
        f"Báo cáo của {data.about}",
        *unit_document_opening(data,
            "BC", "BÁO CÁO", f"{about} {data.year_label}", to=data.cluster_name
        ),
        *numbered_sections(
            ("Đặc điểm tình hình", typed("dac-diem", "Đặc điểm tình hình")),
            ("Kết quả thực hiện nhiệm vụ", blocks),
            ("Kết quả thực hiện giao ước thi đua", target_results(data, until, kind)),
            ("Công tác thi đua, khen thưởng", [
                *recorded_or_typed(data, "phong-trao", "Tổ chức phong trào thi đua", ()),
                *recorded_or_typed(data, "dien-hinh", "Phát hiện, bồi dưỡng, nhân rộng điển hình tiên tiến", examples, ""),
                *recorded_or_typed(data, "khen-thuong", "Công tác khen thưởng", commended, ""),
            ]),
            ("Tồn tại, hạn chế và nguyên nhân", [
                *list_with_introduction(Paragraph("Qua kiểm tra phong trào thi đua:"), lacking),
                *typed("ton-tai", "Tồn tại, hạn chế và nguyên nhân", "" if lacking else DOTS),
            ]),
            (ahead, typed("phuong-huong", ahead)),
            ("Kiến nghị, đề xuất", typed("kien-nghi", "Kiến nghị, đề xuất", "")),
        ),
        Paragraph(f"{data.unit_full_name(data.about)} trân trọng báo cáo./."),
        *signature_block(
            unit_head_signature(data),
            recipients=("Như trên", data.authority_name),
        ),
    )  # fmt: skip


def units_with_report_content(kind: str) -> Callable[[DocumentData], list[str]]:
    """Return a function that lists the units whose report of a *kind* has a summary or figures, and so is more than an outline."""
    return lambda data: [
        report["unit"]
        for report in submitted_reports(data.read, data.cycle, kind=kind)
        if report["figures"] or report["summary"] not in {PAPER_REPORT_SUMMARY, None, ""}
    ]


def target_results(data: DocumentData, until: date, report_kind: str = "yearly") -> list[Block]:
    """Return the table of the unit's targets and its results up to a day, or nothing if it has no targets."""
    agreed = find_pledge(data.read, data.cycle)
    if agreed is None or not agreed.targets or data.about in declining_units(data.read, data.cycle):
        return []
    values = values_until(data, until, report_kind)
    rows = []
    for place, target in enumerate(agreed.targets, 1):
        if not target_applies(target.of, data.about):
            continue
        asked = data.format_target(target)
        own = values.get((data.about, target.target))
        if own is None:
            rows.append((f"{place}", target.name_vi, asked, NOTHING, "chưa có số liệu"))
            continue
        earlier = carried_over(data.read, data.cycle, target.target).get(data.about, 0)
        result = target.count(own.value, earlier, data.target_value(target))
        reached = data.target_wording.result(target, result, measure=True)
        verdict = data.formatter.label("target verdict", result.verdict)
        rows.append((f"{place}", target.name_vi, asked, reached, verdict))
    columns = (
        Column("TT", 10, figures=True),
        Column("Chỉ tiêu", 60),
        Column("Mức phấn đấu", 35),
        Column("Kết quả", 30),
        Column("Đánh giá", 25),
    )
    return [Table("Kết quả từng chỉ tiêu", columns, tuple(rows))] if rows else []
