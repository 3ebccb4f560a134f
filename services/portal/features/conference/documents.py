"""The documents that prepare a conference: the invitation and the ballot papers."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.portal.core.documents.blocks import (
    Column,
    Paragraph,
    Signature,
    Signatures,
    Table,
    Title,
)
from services.portal.core.documents.body import assemble_document, list_with_introduction
from services.portal.core.documents.dates import format_date
from services.portal.core.documents.meetings import conference_place, conference_start
from services.portal.core.documents.openings import cluster_document_opening
from services.portal.core.documents.signatures import chair_signature_blocks
from services.portal.core.documents.subjects import without_duplicates
from services.reporting.projections.conference.conferences import conferences, list_conferences

if TYPE_CHECKING:
    from services.portal.core.documents.blocks import OfficialDocument
    from services.portal.core.documents.document_data import DocumentData
    from services.reporting.projections.conference.conferences import Conference


def find_conference(data: DocumentData) -> Conference | None:
    """Return the conference that a document is about."""
    conferences = list_conferences(data.read, data.cycle)
    return next((each for each in conferences if each.conference == data.about), None)


def build_conference_invitation(data: DocumentData) -> OfficialDocument | None:
    """Build the chair's invitation to a conference."""
    conference = find_conference(data)
    if conference is None or conference.starts is None:
        return None
    data = data.as_of_date(conference.starts)
    ask, chair = data.details.line, data.officers.chair
    return assemble_document(
        data,
        "Giấy mời hội nghị",
        *cluster_document_opening(data, "GM", "GIẤY MỜI", f"Dự hội nghị của {data.cluster_name}")[
            :3
        ],
        Paragraph(f"{data.cluster_name} trân trọng kính mời: {ask('kinh-moi', 'Kính mời')}."),
        Paragraph(
            f"Tới dự: Hội nghị công tác thi đua năm {data.year_label} của {data.cluster_name}."
        ),
        *([Paragraph(f"Chủ trì: {data.unit_full_name(chair)}.")] if chair else []),
        Paragraph(f"Thời gian: {conference_start(data, conference.starts)}."),
        Paragraph(f"Địa điểm: {conference_place(data, conference)}."),
        *list_with_introduction(Paragraph("Nội dung:"), conference.agenda),
        Paragraph(f"Liên hệ: {ask('lien-he', 'Người liên hệ, số điện thoại')}./."),
        *chair_signature_blocks(data, "Như trên"),
    )


def _latest_conference_start(data: DocumentData) -> str | None:
    conferences = list_conferences(data.read, data.cycle)
    return conferences[-1].starts if conferences else None


def build_ballot_paper(data: DocumentData) -> OfficialDocument | None:
    """Build a printable ballot paper from the nominations for one title or office."""
    data = data.as_of_date(start := _latest_conference_start(data))
    rules = data.rulebook or data.as_of_date(None).rulebook
    nominations = [
        nomination for nomination in data.nominations if nomination["about"] == data.about
    ]
    if rules is None or not nominations:
        return None
    question = next((q for q in rules.rules.voting.questions if q.about == data.about), None)
    year = data.formatter.year(nominations[-1]["for_year"] or data.year)
    nominees = data.sort_as_listed({nomination["nominee"] for nomination in nominations if nomination["for_year"] == nominations[-1]["for_year"]})  # fmt: skip
    answered = question is None or question.form == "agree"
    if answered:
        columns: tuple[Column, ...] = (
            Column("TT", 12, figures=True),
            Column("Đơn vị", 84),
            Column("Tán thành", 32, figures=True),
            Column("Không tán thành", 32, figures=True),
        )
        how = "Đánh dấu × vào một trong hai ô của mỗi đơn vị."
    else:
        columns = (
            Column("TT", 12, figures=True),
            Column("Đơn vị", 108),
            Column("Chọn", 40, figures=True),
        )
        places = question.places if question is not None else None
        most = f"nhiều nhất {places} đơn vị" if places else "các đơn vị mình chọn"
        how = f"Đánh dấu × vào ô của {most}."
    boxes = ("☐",) * (len(columns) - 2)
    rows = tuple(
        (f"{at}", data.unit_full_name(code), *boxes) for at, code in enumerate(nominees, 1)
    )
    return assemble_document(
        data,
        f"Phiếu bầu {data.about}",
        Title("PHIẾU BẦU", f"{data.formatter.title_or_office_name(data.about)} năm {year}"),
        Paragraph(f"{data.cluster_name}{f', hội nghị {format_date(start)}' if start else ''}."),
        Table("Danh sách đề cử", columns, rows),
        Paragraph(f"Cách ghi phiếu: {how} Không ký tên, không viết gì khác lên phiếu."),
        Signatures((Signature(("Ban kiểm phiếu",), 0, "(đóng dấu)"),)),
    )


def convened_conferences(data: DocumentData) -> list[str]:
    """Return the conferences that have a start date."""
    rows = data.read.rows(conferences, cycle=data.cycle)
    return [row["conference"] for row in rows if row["starts"]]


def nominated_titles(data: DocumentData) -> list[str]:
    """Return the titles and offices that have a nominee."""
    return without_duplicates(row["about"] for row in data.nominations) if data.rulebook else []
