"""The cluster's yearly report, assembled from its members' reports and figures."""

from collections.abc import Callable
from functools import partial

from services.portal.features.movement.report_sentences import (
    describe_commendations,
    describe_good_practices,
    describe_shortcomings,
    recorded_or_typed,
)
from services.portal.features.reports.figures import (
    PAPER_REPORT_SUMMARY,
    ReportedFigure,
    collect_reported_figures,
    describe_missed_targets,
    describe_units_on_target,
    detail_table,
    summary_table,
)
from services.portal.features.scoring.documents import (
    left_out_notes,
    ranking_notes,
    ranking_table,
    units_with_scoring_table,
)
from services.portal.papers.blocks import (
    Annex,
    Block,
    OfficialDocument,
    Paragraph,
    Subheading,
)
from services.portal.papers.body import (
    assemble_document,
    end_with_full_stop,
    list_with_introduction,
    numbered_sections,
    typed_paragraphs,
)
from services.portal.papers.dates import format_date
from services.portal.papers.openings import cluster_document_opening
from services.portal.papers.signatures import chair_signature_blocks
from services.portal.papers.subjects import current_and_former_members, year_subject_if
from services.reporting.read_models.conference import conferences
from services.reporting.read_models.inspections import list_inspections
from services.reporting.read_models.pledge.pledge_queries import (
    Pledge,
    find_campaign_launch,
    find_pledge,
)
from services.reporting.read_models.reports.report_queries import submitted_reports
from services.reporting.read_models.scoring.ranking import find_ranking
from services.reporting.read_models.year.board import read_progress_board
from thidua_server.rules.body_names import DOTS
lazy from services.portal.papers.document_data import DocumentData


def build_cluster_report(data: DocumentData) -> OfficialDocument:
    """Build the cluster's yearly report. The chair writes its own assessment, and an empty section is left out."""
    submitted = conferences.cluster_report(data.read, data.cycle)
    data = data.as_of_date(submitted["rx"] if submitted else None)
    figures = collect_reported_figures(data)
    details = [detail_table(data, figure) for figure in figures if figure.values]
    annex: list[Block] = [
        Annex("PHỤ LỤC", f"Số liệu của từng đơn vị năm {data.year_label}", "Báo cáo"),
        *details,
    ]
    typed, lacking = (
        partial(typed_paragraphs, data),
        _describe_all_units(data, describe_shortcomings),
    )
    results: list[Block] = [
        *([Subheading("Các chỉ tiêu thi đua"), *summary_table(data, figures)] if figures else []),
        *([Paragraph("Số liệu của từng đơn vị có trong Phụ lục kèm theo.")] if details else []),
        *_member_summaries(data, figures),
    ]
    subject = f"Tổng kết công tác thi đua, khen thưởng năm {data.year_label}"
    return assemble_document(data,
        data.apply_cluster_terms("Báo cáo tổng kết của Cụm"),
        *cluster_document_opening(data, "BC", "BÁO CÁO", subject, to=data.authority_name),
        Paragraph(f"{data.cluster_name} báo cáo kết quả công tác thi đua, khen thưởng năm {data.year_label} như sau:"),
        *numbered_sections(
            ("Đặc điểm tình hình", [*_membership_lines(data), *recorded_or_typed(data, "thuan-loi", "Thuận lợi, khó khăn", (), "")]),
            ("Kết quả thực hiện nhiệm vụ", [*typed("ket-qua", "Đánh giá chung về kết quả", "" if results else DOTS), *results]),
            ("Công tác thi đua, khen thưởng", [
                *recorded_or_typed(data, "phong-trao", "Tổ chức phong trào thi đua", _activity_sentences(data), ""),
                *recorded_or_typed(data, "dien-hinh", "Phát hiện, bồi dưỡng, nhân rộng điển hình tiên tiến", _describe_all_units(data, describe_good_practices), ""),
                *list_with_introduction(Paragraph("Khen thưởng đột xuất, theo chuyên đề:"), _describe_all_units(data, describe_commendations)),
            ]),
            ("Kết quả chấm điểm, bình xét", _result_blocks(data)),
            ("Tồn tại, hạn chế và nguyên nhân", [
                *list_with_introduction(Paragraph("Qua kiểm tra phong trào thi đua:"), lacking),
                *typed("ton-tai", "Tồn tại, hạn chế và nguyên nhân", ""),
            ]),
            (f"Phương hướng năm {data.formatter.year(data.year + 1)}", _next_year_section(data)),
            ("Kiến nghị, đề xuất", typed("kien-nghi", "Kiến nghị, đề xuất", "")),
        ),
        Paragraph(f"{data.cluster_name} trân trọng báo cáo {data.authority_name}./."),
        *chair_signature_blocks(data, "Như trên", data.all_members_phrase),
        *(annex if details else []),
    )  # fmt: skip


def _membership_lines(data: DocumentData) -> list[Paragraph]:
    chairs = [data.officers.chair] if data.officers.chair else []
    first = "Cụm trưởng"
    if data.officers.is_deputising:
        first = "Cụm phó điều hành thay Cụm trưởng"
    offices = ((first, chairs), ("Cụm phó", data.officers.deputies))
    officers = "; ".join(
        f"{data.apply_cluster_terms(office)} là {' và '.join(map(data.unit_full_name, units))}"
        for office, units in offices
        if units
    )
    members = (
        f"{data.cluster_name} gồm {len(data.units):02} đơn vị: {data.join_unit_names(data.units)}."
    )
    return [Paragraph(members), *([Paragraph(f"{officers}.")] if officers else [])]


def _units_owing_report(data: DocumentData) -> list[str]:
    """Return the members and the ranked former members, except those that were no members when it fell due."""
    units = set(data.units)
    if data.ranking is not None:
        units.update(row.unit for row in data.ranking.rows)
    board = read_progress_board(data.read, data.cycle)
    exempt = {row.unit for row in board.rows if row.cell("report").is_exempt}
    return data.sort_as_listed(units - exempt)


def _member_summaries(data: DocumentData, figures: list[ReportedFigure]) -> list[Block]:
    reports = {
        report["unit"]: report
        for report in submitted_reports(data.read, data.cycle, kind="yearly")
        if data.precedes_signing(report["rx"])
    }
    missing = [unit for unit in _units_owing_report(data) if unit not in reports]
    received = f"Có {len(reports)}/{len(reports) + len(missing)} đơn vị đã gửi báo cáo năm."
    for unit in data.sort_as_listed(unit for unit in reports if reports[unit]["empty"]):
        received += f" Báo cáo của {data.unit_full_name(unit)} gửi {format_date(reports[unit]['rx'])}, chưa có nội dung."
    if missing:
        received += f" Chưa gửi: {data.join_unit_names(missing)}."
    # A year that was entered without any report says nothing about who sent one.
    lines = [Paragraph(received)] if reports else []
    lines += describe_units_on_target(data, figures)
    for unit in data.sort_as_listed({*data.units, *reports}):
        summary = reports[unit]["summary"] if unit in reports else None
        texts = (
            describe_missed_targets(data, figures, unit),
            None if summary == PAPER_REPORT_SUMMARY else summary,
        )
        # A summary of several lines may be a numbered list, which starts on a line of its own.
        separator = "\n" if "\n" in (summary or "") else " "
        if text := separator.join(map(end_with_full_stop, filter(None, texts))):
            lines.append(Paragraph(text, f"{data.unit_full_name(unit)}:"))
    return [Subheading("Kết quả của từng đơn vị"), *lines] if lines else []


def _activity_sentences(data: DocumentData) -> tuple[str, ...]:
    lines = []
    if launch := find_campaign_launch(data.read, data.cycle):
        lines.append(f"Phát động phong trào thi đua với chủ đề “{launch['theme']}”")
    if (agreed := find_pledge(data.read, data.cycle)) and agreed.signed_units:
        lines.append(_pledge_sentence(data, agreed))
    lines += [
        f"Tổ chức hội nghị sơ kết {format_date(review['held_on'])} tại {review['place']}"
        for review in data.read.rows(conferences.reviews, cycle=data.cycle)
    ]
    lines += [
        f"Kiểm tra phong trào thi đua tại {data.join_unit_names(inspection.inspected)} {format_date(inspection.held_on)}"
        for inspection in list_inspections(data.read, data.cycle)
        if data.precedes_signing(inspection.held_on)
    ]
    return tuple(lines)


def _pledge_sentence(data: DocumentData, pledge: Pledge) -> str:
    if pledge.term is None or pledge.term.first == data.year:
        signed = f"{len(pledge.signed_units)}/{len(pledge.signatures)}"
        return f"Tổ chức ký kết giao ước thi đua, có {signed} đơn vị ký"
    first = data.formatter.year(pledge.term.first)
    bound = f"{len({*pledge.signed_units} & {*data.units})}/{len(data.units)}"
    return f"Tiếp tục thực hiện giao ước thi đua ký từ năm {first}, có {bound} đơn vị đã ký"


def _describe_all_units(
    data: DocumentData, describe: Callable[[DocumentData, str], tuple[str, ...]]
) -> tuple[str, ...]:
    return tuple(
        f"{data.unit_full_name(unit)}: {text}"
        for unit in current_and_former_members(data)
        for text in describe(data, unit)
    )


def _result_blocks(data: DocumentData) -> list[Block]:
    blocks: list[Block] = []
    if data.ranking is not None:
        previous = find_ranking(data.read, data.cycle_at_year_offset(-1))
        blocks = [
            Paragraph("Điểm và xếp hạng của các đơn vị:"),
            ranking_table(data, data.ranking, previous=previous),
            *ranking_notes(data, data.ranking),
            *left_out_notes(data, data.ranking),
        ]
    proposals = tuple(
        f"{data.formatter.title_or_office_name(title)}: {data.join_unit_names(award.unit for award in data.proposed_awards if award.award == title)}"
        for title in dict.fromkeys(award.award for award in data.proposed_awards)
    )
    return [*blocks, *list_with_introduction(Paragraph("Đề nghị khen thưởng:"), proposals)]


def _next_year_section(data: DocumentData) -> list[Block]:
    launch = find_campaign_launch(data.read, data.cycle_at_year_offset(1))
    if launch is None or not data.precedes_signing(launch["rx"]):
        return [*typed_paragraphs(data, "phuong-huong", "Phương hướng năm sau")]
    return [
        Paragraph(f"Tiếp tục tổ chức phong trào thi đua với chủ đề “{launch['theme']}”."),
        *list_with_introduction(Paragraph("Nội dung trọng tâm:"), launch["contents"]),
    ]


def year_if_scores_exist(data: DocumentData) -> list[str]:
    """
    List what a document about the units' scores can be generated for.

    The result is the whole year if the cluster has member units and a scoring table, and is empty otherwise.
    """
    return year_subject_if(units_with_scoring_table(data))
