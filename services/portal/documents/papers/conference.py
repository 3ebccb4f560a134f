"""The documents of a conference: invitation, ballot papers and minutes."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, get_args

from services.portal.documents.blocks import (
    DOTS,
    PERSON,
    SHORT_BLANK,
    Column,
    Heading,
    Items,
    Line,
    Signature,
    Signatures,
    Table,
    Title,
)
from services.portal.documents.papers.facts import (
    absentees,
    format_date,
    format_time,
    list_with_lead,
    signature_block,
)
from services.reporting.projections.conferences import conferences_of
from services.reporting.projections.corrections import corrections_of
from services.reporting.projections.outdated import outdated_results
from services.reporting.projections.timeline import timeline_entries, timeline_entries_at
from thidua.clock import LOCAL, parse_instant
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as sb
from thidua.contracts import wire_names

if TYPE_CHECKING:
    from services.portal.documents.blocks import Paper
    from services.portal.documents.papers.facts import DocumentData
    from services.reporting.projections.conferences import Conference

_MAX_ENTRIES: Final = 2000
_OMITTED_EVENT_TYPES: Final = wire_names(
    b.VoteCast,
    b.RollFrozen,
    b.SlipsIssued,
    b.BoxSealed,
    b.BoxOpened,
    b.CountRecorded,
    b.CountSigned,
    b.BallotClosed,
    b.TallyPublished,
    b.AttendanceRecorded,
    b.MinutesIssued,
    *get_args(sb.SecretBallotsEvent),
)
"""The event types omitted from the proceedings, because the counting minutes or the attendance section cover them."""
_APPROVED: Final = wire_names(b.RankingApproved)


def _find_conference(facts: DocumentData) -> Conference | None:
    conferences = conferences_of(facts.read, facts.cycle)
    return next((each for each in conferences if each.conference == facts.about), None)


def invitation(facts: DocumentData) -> Paper | None:
    """Build the chair's invitation to a conference."""
    conference = _find_conference(facts)
    if conference is None or conference.starts is None:
        return None
    return facts.paper(
        "Giấy mời hội nghị",
        *facts.by_cluster("GM", "GIẤY MỜI", f"Dự hội nghị của {facts.cluster}", to=DOTS)[:4],
        Line(f"{facts.cluster} trân trọng kính mời: {DOTS}"),
        Line(f"Tới dự: hội nghị của {facts.cluster}, năm {facts.year_named}."),
        Line(f"Chủ trì: {facts.unit(facts.leading.chair) if facts.leading.chair else DOTS}."),
        Line(f"Thời gian: {format_time(conference.starts)}."),
        Line(f"Địa điểm: {conference.place or DOTS}."),
        *list_with_lead(Line("Nội dung:"), conference.agenda),
        Line(f"Liên hệ: {DOTS}"),
        *facts.signed_by_chair("Như trên"),
    )


def conference_minutes(facts: DocumentData) -> Paper | None:
    """Build the conference minutes in chronological order, leaving the discussion for the secretary to fill in."""
    conference = _find_conference(facts)
    if conference is None or conference.opened is None:
        return None
    presiding = facts.unit(conference.presiding) if conference.presiding else DOTS
    absent = (
        f" ({facts.own('Cụm trưởng vắng')}: {conference.chair_absent})"
        if conference.chair_absent
        else ""
    )
    there = [("Có mặt", conference.present), ("Trực tuyến", conference.remote)]
    counted = (
        *(f"{what} {len(units)} đơn vị: {facts.list(units)}" for what, units in there if units),
        absentees(conference.absent, facts.list(conference.absent)),
    )
    return facts.paper(
        "Biên bản hội nghị",
        *facts.by_cluster("BB", "BIÊN BẢN", f"Hội nghị của {facts.cluster} năm {facts.year_named}"),
        Heading("I. Thời gian, địa điểm, thành phần"),
        Line(f"1. Thời gian bắt đầu: {format_time(conference.opened)}."),
        Line(f"2. Địa điểm: {conference.place or DOTS}."),
        Line(f"3. Chủ trì: {PERSON}, {presiding}{absent}."),
        Line(f"4. Thư ký: {PERSON}."),
        Line("5. Thành phần tham dự:"),
        Items((*counted, f"Đại biểu mời: {DOTS}")),
        Heading("II. Nội dung, diễn biến hội nghị"),
        Items(_list_proceedings(facts, conference)),
        *list_with_lead(
            Line("Các nội dung đã đính chính, rút lại trong năm:"), _list_corrections(facts)
        ),
        *list_with_lead(
            Line("Kết quả cần xem lại vì căn cứ đã thay đổi:"), _list_outdated_results(facts)
        ),
        Line(f"Ý kiến thảo luận: {DOTS}"),
        Heading("III. Kết luận"),
        Line(DOTS),
        Line(
            f"Hội nghị kết thúc vào {format_time(conference.closed)}. Biên bản được lập thành {SHORT_BLANK} bản, "
            "đã đọc lại cho hội nghị nghe và thông qua."
        ),
        *signature_block(
            Signature(("Thư ký",)),
            Signature(("Chủ trì",)),
            recipients=(facts.formatter.full_name(facts.authority), facts.members),
        ),
        source=f"hội nghị triệu tập ở mục {conference.position}",
    )


def _list_proceedings(facts: DocumentData, conference: Conference) -> tuple[str, ...]:
    """Return the events recorded between the conference's opening and closing, each with its time."""
    lines = []
    for entry in reversed(timeline_entries(facts.read, subject=facts.cycle, most=_MAX_ENTRIES)):
        within = (conference.opened or "") <= entry.rx <= (conference.closed or entry.rx)
        if within and entry.outcome == "recorded" and entry.type not in _OMITTED_EVENT_TYPES:
            local = parse_instant(entry.rx).astimezone(LOCAL)
            # The chair submits this event on behalf of the conference.
            approved = f"Hội nghị thông qua bảng xếp hạng phiên bản {entry.facts.get('ranking')}"
            description = approved if entry.type in _APPROVED else entry.vi
            if entry.replaced is not None:
                description += f" ({facts.formatter.label('replaced', entry.replaced.change)} mục {entry.replaced.position})"
            lines.append(f"{local:%H} giờ {local:%M}: {description}")
    return tuple(lines)


def _list_corrections(facts: DocumentData) -> tuple[str, ...]:
    """Return the year's corrections and withdrawals, each with its author, original and reason."""
    found, formatter = corrections_of(facts.read, facts.cycle), facts.formatter
    originals = timeline_entries_at(facts.read, [item.original for item in found])
    return tuple(
        f"Ngày {formatter.day(item.rx)}, {formatter.source_name(item.source)} {formatter.label('replaces', item.change)} nội dung "
        f"“{originals[item.original].vi}” (mục {item.original}, sửa tại mục {item.position}). Lý do: {item.reason}"
        for item in found
    )


def _list_outdated_results(facts: DocumentData) -> tuple[str, ...]:
    formatter, lines = facts.formatter, []
    for result in outdated_results(facts.read, facts.cycle):
        what = formatter.label("outdated result", result.kind)
        if result.name is not None and result.unit is not None:
            what += f" {formatter.title(result.name)} cho {facts.unit(result.unit)}"
        elif result.name is not None and result.kind == "ballot":
            what += f" {formatter.ballot_name(facts.cycle, result.name)}"
        lines.append(
            f"{what} (mục {result.position}): {formatter.label('outdated cause', result.cause)} (mục {result.since})"
        )
    return tuple(lines)


def _latest_conference_start(facts: DocumentData) -> str | None:
    conferences = conferences_of(facts.read, facts.cycle)
    return conferences[-1].starts if conferences else None


def ballot_slip(facts: DocumentData) -> Paper | None:
    """Build a printable ballot paper from the nominations for one title or office."""
    rules = facts.rulebook
    nominations = [
        nomination for nomination in facts.nominations if nomination["about"] == facts.about
    ]
    if rules is None or not nominations:
        return None
    question = next((q for q in rules.rules.voting.questions if q.about == facts.about), None)
    year = facts.formatter.year(nominations[-1]["for_year"] or facts.year)
    nominees = list(dict.fromkeys(nomination["nominee"] for nomination in nominations if nomination["for_year"] == nominations[-1]["for_year"]))  # fmt: skip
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
    rows = tuple((f"{at}", facts.unit(code), *boxes) for at, code in enumerate(nominees, 1))
    return facts.paper(
        f"Phiếu bầu {facts.about}",
        Title("PHIẾU BẦU", f"{facts.formatter.title(facts.about)} năm {year}"),
        Line(f"{facts.cluster}, hội nghị {format_date(_latest_conference_start(facts))}."),
        Table("Danh sách đề cử", columns, rows),
        Line(f"Cách ghi phiếu: {how} Không ký tên, không viết gì khác lên phiếu."),
        Signatures((Signature(("Ban kiểm phiếu",), 0, "(đóng dấu)"),)),
    )
