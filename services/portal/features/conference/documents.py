"""The documents that prepare a conference: the invitation and the ballot papers."""

from dataclasses import replace
from datetime import timedelta

from services.portal.features.conference.slips import read_slips
from services.portal.papers.blocks import (
    Column,
    OfficialDocument,
    Paragraph,
    Signature,
    Signatures,
    Table,
    Title,
)
from services.portal.papers.body import assemble_document, list_with_introduction
from services.portal.papers.dates import format_date
from services.portal.papers.meetings import conference_place, conference_start
from services.portal.papers.openings import cluster_document_opening
from services.portal.papers.signatures import chair_signature_blocks
from services.portal.papers.subjects import without_duplicates
from services.reporting.read_models.conference.conferences import (
    Conference,
    conferences,
    list_conferences,
)
from services.reporting.read_models.conference.standing import read_meeting_kinds
from services.reporting.read_models.voting.ballot_queries import ballot_summaries, list_ballots
lazy from services.portal.papers.document_data import DocumentData


def find_conference(data: DocumentData) -> Conference | None:
    """Return the conference that a document is about."""
    conferences = list_conferences(data.read, data.cycle)
    return next((each for each in conferences if each.conference == data.about), None)


def build_conference_invitation(data: DocumentData) -> OfficialDocument | None:
    """Build the chair's invitation to a conference."""
    conference = find_conference(data)
    if conference is None or conference.starts is None:
        return None
    data = data.as_of_date(conference.starts).as_issued_at(conference.position or 0)
    if data.issued_on == data.document_date and _elected_chair(data, conference):
        # The day's officers include a chair whom this meeting elected, and who did not convene it.
        eve = replace(data, issued_on=data.document_date - timedelta(days=1))
        if eve.officers.is_deputising:
            data = eve
    occasion = {
        "year-end": "Hội nghị công tác thi đua",
        "by-election": data.apply_cluster_terms("Hội nghị bầu bổ sung lãnh đạo Cụm"),
    }[read_meeting_kinds(data.read, data.cycle)[conference.conference]]
    ask, chair = data.details.line, data.officers.chair
    return assemble_document(
        data,
        "Giấy mời hội nghị",
        *cluster_document_opening(data, "GM", "GIẤY MỜI", f"Dự hội nghị của {data.cluster_name}")[
            :3
        ],
        Paragraph(f"{data.cluster_name} trân trọng kính mời: {ask('kinh-moi', 'Kính mời')}."),
        Paragraph(f"Tới dự: {occasion} năm {data.year_label} của {data.cluster_name}."),
        *([Paragraph(f"Chủ trì: {data.unit_full_name(chair)}.")] if chair else []),
        Paragraph(f"Thời gian: {conference_start(data, conference.starts)}."),
        *_adjournment(data, conference),
        Paragraph(f"Địa điểm: {conference_place(data, conference)}."),
        *list_with_introduction(Paragraph("Nội dung:"), conference.agenda),
        Paragraph(
            "Đại biểu biểu quyết trên điện thoại hoặc máy tính cần mang theo mã đăng nhập, "
            "hoặc đặt trước câu mật khẩu trên máy sẽ dùng."
        ),
        Paragraph(f"Liên hệ: {ask('lien-he', 'Người liên hệ, số điện thoại')}./."),
        *chair_signature_blocks(data, "Như trên"),
    )


def _elected_chair(data: DocumentData, conference: Conference) -> bool:
    return any(
        (one.conference, one.about, one.for_year) == (conference.conference, "chair", data.year)
        for one in list_ballots(data.read, data.cycle)
    )


def _adjournment(data: DocumentData, conference: Conference) -> list[Paragraph]:
    if conference.adjourned_reason is None:
        return []
    if conference.state == "adjourned" and conference.resumes is None:
        return [Paragraph("Hội nghị đã tạm hoãn; thời gian họp lại sẽ được thông báo sau.")]
    resumes = conference_start(data, conference.resumes or conference.resumed)
    return [Paragraph(f"Hội nghị đã tạm hoãn; thời gian họp lại: {resumes}.")]


def _conference_start(data: DocumentData, name: str | None) -> str | None:
    """Return the start of the conference *name*, or of the latest one."""
    for conference in reversed(list_conferences(data.read, data.cycle)):
        if name in {None, conference.conference}:
            return conference.sitting_starts
    return None


def build_ballot_paper(data: DocumentData) -> OfficialDocument:
    """Build a printable ballot paper for the current vote on one title or office."""
    slip = read_slips(data)[data.about]
    start = _conference_start(data, slip.conference)
    data = data.as_of_date(start)
    year = data.formatter.year(slip.for_year or data.year)
    subject = f"{data.formatter.title_or_office_name(data.about)} năm {year}"
    if slip.round > 1:
        subject += f", vòng {slip.round}"
    nominees = data.sort_as_listed(slip.nominees)
    if slip.question.form == "agree":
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
        how = f"Đánh dấu × vào ô của nhiều nhất {slip.places} đơn vị."
    boxes = ("☐",) * (len(columns) - 2)
    rows = tuple(
        (f"{at}", data.unit_full_name(code), *boxes) for at, code in enumerate(nominees, 1)
    )
    return assemble_document(
        data,
        f"Phiếu bầu {data.about}",
        Title("PHIẾU BẦU", subject),
        Paragraph(f"{data.cluster_name}{f', hội nghị {format_date(start)}' if start else ''}."),
        Table("Danh sách đề cử", columns, rows),
        Paragraph(f"Cách ghi phiếu: {how} Không ký tên, không viết gì khác lên phiếu."),
        Signatures((Signature(("Ban kiểm phiếu",), 0, "(đóng dấu)"),)),
    )


def convened_conferences(data: DocumentData) -> list[str]:
    """Return the conferences that have a start date."""
    rows = data.read.rows(conferences, cycle=data.cycle)
    return [row["conference"] for row in rows if row["starts"]]


def questions_with_slip(data: DocumentData) -> list[str]:
    """Return the titles and offices that have a vote, and either a nomination or a ballot on paper."""
    on_paper = [row for row in ballot_summaries(data.read, data.cycle) if row["mode"] == "paper"]
    named = without_duplicates(row["about"] for row in (*data.nominations, *on_paper))
    if not named:
        return []
    slips = read_slips(data)
    return [about for about in named if about in slips]
