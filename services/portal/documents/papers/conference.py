"""The papers of a conference: invitation, ballot slips, minutes in the order of what happened."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, get_args

from services.portal.documents.blocks import (
    DOTS,
    FEW,
    PERSON,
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
    at_hour,
    in_full,
    listed,
    signed,
)
from services.reporting.projections.conferences import conferences_of
from services.reporting.projections.timeline import happenings
from thidua.clock import LOCAL, parse_instant
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as sb
from thidua.contracts import wire_names

if TYPE_CHECKING:
    from services.portal.documents.blocks import Paper
    from services.portal.documents.papers.facts import Facts
    from services.reporting.projections.conferences import Conference

_MOST: Final = 2000
_ONE_OF_MANY: Final = wire_names(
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
"""What the counting minutes tell, or the head of these."""
_APPROVED: Final = wire_names(b.RankingApproved)


def _conference(facts: Facts) -> Conference | None:
    held = conferences_of(facts.read, facts.cycle)
    return next((each for each in held if each.conference == facts.about), None)


def invitation(facts: Facts) -> Paper | None:
    """The chair invites to the conference."""
    held = _conference(facts)
    if held is None or held.starts is None:
        return None
    return facts.paper(
        "Giấy mời hội nghị",
        *facts.by_cluster("GM", "GIẤY MỜI", f"Dự hội nghị của {facts.cluster}", to=DOTS)[:4],
        Line(f"{facts.cluster} trân trọng kính mời: {DOTS}"),
        Line(f"Tới dự: hội nghị của {facts.cluster}, năm {facts.year_named}."),
        Line(f"Chủ trì: {facts.unit(facts.leading.chair) if facts.leading.chair else DOTS}."),
        Line(f"Thời gian: {at_hour(held.starts)}."),
        Line(f"Địa điểm: {held.place or DOTS}."),
        *listed(Line("Nội dung:"), held.agenda),
        Line(f"Liên hệ: {DOTS}"),
        *facts.signed_by_chair("Như trên"),
    )


def conference_minutes(facts: Facts) -> Paper | None:
    """What happened at the conference, in its order; debate is for the secretary to write."""
    held = _conference(facts)
    if held is None or held.opened is None:
        return None
    presiding = facts.unit(held.presiding) if held.presiding else DOTS
    absent = f" ({facts.own('Cụm trưởng vắng')}: {held.chair_absent})" if held.chair_absent else ""
    there = [("Có mặt", held.present), ("Trực tuyến", held.remote)]
    counted = (
        *(f"{what} {len(units)} đơn vị: {facts.list(units)}" for what, units in there if units),
        absentees(held.absent, facts.list(held.absent)),
    )
    return facts.paper(
        "Biên bản hội nghị",
        *facts.by_cluster("BB", "BIÊN BẢN", f"Hội nghị của {facts.cluster} năm {facts.year_named}"),
        Heading("I. Thời gian, địa điểm, thành phần"),
        Line(f"1. Thời gian bắt đầu: {at_hour(held.opened)}."),
        Line(f"2. Địa điểm: {held.place or DOTS}."),
        Line(f"3. Chủ trì: {PERSON}, {presiding}{absent}."),
        Line(f"4. Thư ký: {PERSON}."),
        Line("5. Thành phần tham dự:"),
        Items((*counted, f"Đại biểu mời: {DOTS}")),
        Heading("II. Nội dung, diễn biến hội nghị"),
        Items(_course(facts, held)),
        Line(f"Ý kiến thảo luận: {DOTS}"),
        Heading("III. Kết luận"),
        Line(DOTS),
        Line(
            f"Hội nghị kết thúc vào {at_hour(held.closed)}. Biên bản được lập thành {FEW} bản, "
            "đã đọc lại cho hội nghị nghe và thông qua."
        ),
        *signed(
            Signature(("Thư ký",)),
            Signature(("Chủ trì",)),
            recipients=(facts.say.full(facts.authority), facts.members),
        ),
        source=f"hội nghị triệu tập ở mục {held.position}",
    )


def _course(facts: Facts, held: Conference) -> tuple[str, ...]:
    """What was recorded between opening and closing, with its hour."""
    told = []
    for one in reversed(happenings(facts.read, subject=facts.cycle, most=_MOST)):
        within = (held.opened or "") <= one.rx <= (held.closed or one.rx)
        if within and one.outcome == "recorded" and one.type not in _ONE_OF_MANY:
            local = parse_instant(one.rx).astimezone(LOCAL)
            # The chair says it, for the conference.
            approved = f"Hội nghị thông qua bảng xếp hạng phiên bản {one.facts.get('ranking')}"
            said = approved if one.type in _APPROVED else one.vi
            told.append(f"{local:%H} giờ {local:%M}: {said}")
    return tuple(told)


def _starts(facts: Facts) -> str | None:
    held = conferences_of(facts.read, facts.cycle)
    return held[-1].starts if held else None


def ballot_slip(facts: Facts) -> Paper | None:
    """A slip to print and stamp, from the nominations for one title or office."""
    rules = facts.rulebook
    named = [one for one in facts.nominations if one["about"] == facts.about]
    if rules is None or not named:
        return None
    question = next((q for q in rules.rules.voting.questions if q.about == facts.about), None)
    year = facts.say.year(named[-1]["for_year"] or facts.year)
    nominees = list(dict.fromkeys(one["nominee"] for one in named if one["for_year"] == named[-1]["for_year"]))  # fmt: skip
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
        Title("PHIẾU BẦU", f"{facts.say.title(facts.about)} năm {year}"),
        Line(f"{facts.cluster}, hội nghị {in_full(_starts(facts))}."),
        Table("Danh sách đề cử", columns, rows),
        Line(f"Cách ghi phiếu: {how} Không ký tên, không viết gì khác lên phiếu."),
        Signatures((Signature(("Ban kiểm phiếu",), 0, "(đóng dấu)"),)),
    )
