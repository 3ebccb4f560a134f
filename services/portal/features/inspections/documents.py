"""The documents of an inspection: its plan, and the minutes signed by the team and the inspected units."""

from services.portal.papers.blocks import (
    Block,
    BulletList,
    Column,
    Heading,
    OfficialDocument,
    Paragraph,
    Signature,
    Table,
)
from services.portal.papers.body import (
    assemble_document,
    split_paragraphs,
    typed_paragraphs,
)
from services.portal.papers.dates import format_date
from services.portal.papers.openings import cluster_document_opening
from services.portal.papers.signatures import (
    chair_signature_blocks,
    person_with_signature,
    signature_block,
    unit_head_name,
)
from services.reporting.read_models.inspections import Inspection, list_inspections
lazy from services.portal.papers.document_data import DocumentData


def inspection_codes(data: DocumentData) -> list[str]:
    """Return the codes of the cycle's inspections, whether or not they have taken place."""
    return [inspection.inspection for inspection in list_inspections(data.read, data.cycle)]


def build_inspection_plan(data: DocumentData) -> OfficialDocument:
    """Build an inspection plan: team, inspected units, date and scope."""
    inspection = _find_inspection(data)
    data = data.as_of_date(inspection.starts).as_issued_at(inspection.planned_at)
    return assemble_document(
        data,
        "Kế hoạch kiểm tra phong trào",
        *cluster_document_opening(
            data, "KH", "KẾ HOẠCH", f"Kiểm tra phong trào thi đua năm {data.year_label}"
        ),
        *_details_and_scope_blocks(data, inspection, f"từ {format_date(inspection.starts)}"),
        Heading("III. Tổ chức thực hiện"),
        Paragraph(
            data.apply_cluster_terms(
                "Đơn vị được kiểm tra chuẩn bị báo cáo, tài liệu theo các nội dung trên. Đoàn kiểm tra lập biên bản và gửi Cụm trưởng để tổng hợp./."
            )
        ),
        *chair_signature_blocks(data, data.all_members_phrase),
        source=f"kế hoạch ở mục {inspection.planned_at}",
    )


def build_inspection_minutes(data: DocumentData) -> OfficialDocument:
    """Build the minutes with the team's findings and recommendations, or a blank form if none are recorded."""
    inspection = _find_inspection(data)
    data = data.as_of_date(inspection.held_on)
    visited = (
        Signature(("Đại diện", data.unit_full_name(unit)), name=unit_head_name(data, unit))
        for unit in inspection.inspected
    )
    held_on = inspection.held_on or data.details.day("ngay", "Ngày ký")
    return assemble_document(
        data,
        "Biên bản kiểm tra phong trào",
        *cluster_document_opening(
            data, "BB", "BIÊN BẢN", f"Kiểm tra phong trào thi đua năm {data.year_label}", dated=True
        ),
        *_details_and_scope_blocks(data, inspection, format_date(held_on)),
        Heading("III. Kết quả kiểm tra"),
        *split_paragraphs(inspection.result or data.details.text("ket-qua", "Kết quả kiểm tra")),
        Heading("IV. Tồn tại, hạn chế và kiến nghị"),
        _shortcomings_block(data, inspection),
        Heading("V. Ý kiến của đơn vị được kiểm tra"),
        *typed_paragraphs(data, "y-kien", "Ý kiến của đơn vị được kiểm tra"),
        Paragraph("Biên bản đã được đọc lại cho các bên cùng nghe và ký, mỗi bên giữ một bản./."),
        *signature_block(
            *visited, _team_member(data, inspection.lead)[1], recipients=(data.cluster_name,)
        ),
        source=f"cuộc kiểm tra ở mục {inspection.recorded_at or inspection.planned_at}",
    )


def _team_member(data: DocumentData, unit: str) -> tuple[str, Signature]:
    key = f"doan-kiem-tra/{data.cluster}-{data.about}-{unit}"
    label = f"Người của {data.unit_full_name(unit)} trong đoàn kiểm tra {format_date(_find_inspection(data).starts)}"
    return person_with_signature(data, key, label, "Trưởng đoàn kiểm tra")


def _find_inspection(data: DocumentData) -> Inspection:
    every = list_inspections(data.read, data.cycle)
    return next(inspection for inspection in every if inspection.inspection == data.about)


def _details_and_scope_blocks(
    data: DocumentData, inspection: Inspection, when: str
) -> tuple[Block, ...]:
    others = (
        f"{_team_member(data, unit)[0]}, {data.unit_full_name(unit)}, thành viên"
        for unit in inspection.members
        if unit != inspection.lead
    )
    return (
        Heading("I. Thời gian, địa điểm, thành phần"),
        Paragraph(f"1. Thời gian: {when}. Địa điểm: {inspection.place}."),
        Paragraph("2. Đoàn kiểm tra:"),
        BulletList(
            (
                f"{_team_member(data, inspection.lead)[0]}, {data.unit_full_name(inspection.lead)}, Trưởng đoàn",
                *others,
            )
        ),
        Paragraph(
            f"3. Đơn vị được kiểm tra: {'; '.join(map(data.unit_full_name, inspection.inspected))}."
        ),
        Heading("II. Nội dung kiểm tra"),
        BulletList(
            tuple(
                inspection.contents
                or data.details.text(
                    f"noi-dung-kiem-tra/{data.cluster}-{data.about}",
                    "Nội dung kiểm tra phong trào",
                ).splitlines()
            )
        ),
    )


def _shortcomings_block(data: DocumentData, inspection: Inspection) -> Block:
    if not inspection.shortcomings:
        return Paragraph(
            "Đoàn kiểm tra không ghi nhận tồn tại, hạn chế."
            if inspection.held_on
            else data.details.text("ton-tai", "Tồn tại, hạn chế và kiến nghị")
        )
    columns = (
        Column("Đơn vị", 32),
        Column("Tồn tại, hạn chế", 51),
        Column("Kiến nghị", 51),
        Column("Hạn khắc phục", 26),
    )
    rows = tuple(
        (
            data.unit_full_name(shortcoming.of),
            shortcoming.found,
            shortcoming.recommended,
            data.formatter.format_date(shortcoming.until),
        )
        for shortcoming in inspection.shortcomings
    )
    return Table("Hạn chế và kiến nghị", columns, rows)
