"""The documents that start a year: the movement plan, a unit's registration and the pledge."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.portal.documents.blocks import (
    DOTS,
    SHORT_BLANK,
    Column,
    Heading,
    Items,
    Line,
    Signature,
    Signatures,
    Table,
)
from services.portal.documents.papers.facts import (
    format_date,
    list_with_lead,
    paragraphs,
    signature_block,
)
from services.reporting.projections.board import last_valid_day
from services.reporting.projections.pledge_queries import movement_launch, pledge

if TYPE_CHECKING:
    from services.portal.documents.blocks import Block, Paper
    from services.portal.documents.papers.facts import DocumentData
    from services.reporting.projections.pledge_queries import Pledge


def movement_plan(facts: DocumentData) -> Paper | None:
    """Build the plan of the emulation movement that the chair launched, with its targets and deadlines."""
    launched = movement_launch(facts.read, facts.cycle)
    if launched is None:
        return None
    agreed = pledge(facts.read, facts.cycle)
    return facts.paper(
        "Kế hoạch phát động phong trào thi đua",
        *facts.by_cluster("KH", "KẾ HOẠCH", f"Phát động phong trào thi đua năm {facts.year_named}"),
        Heading("I. Mục đích, yêu cầu"),
        Line(DOTS),
        Heading("II. Chủ đề và nội dung thi đua"),
        Line(f"1. Chủ đề: “{launched['theme']}”."),
        Line("2. Nội dung:"),
        Items(tuple(launched["contents"])),
        *list_with_lead(Line("3. Các đợt thi đua:"), launched["waves"]),
        Heading("III. Chỉ tiêu thi đua"),
        targets(facts, agreed) if agreed else Line(DOTS),
        Heading("IV. Thời hạn"),
        *_deadline_blocks(facts),
        Heading("V. Tổ chức thực hiện"),
        Line(
            f"1. {facts.formatter.full_name(facts.leading.chair) if facts.leading.chair else facts.own('Cụm trưởng')} "
            "chủ trì, theo dõi, đôn đốc các đơn vị thực hiện Kế hoạch này."
        ),
        Line(f"2. {facts.members} phát động phong trào tại đơn vị mình và báo cáo theo thời hạn trên."),
        *facts.signed_by_chair(facts.formatter.full_name(facts.authority), facts.members),
    )  # fmt: skip


def _deadline_blocks(facts: DocumentData) -> list[Block]:
    rules = facts.regulation
    if rules is None:
        return [Line(DOTS)]
    limits = rules.deadlines
    deadlines = (
        ("Đăng ký thi đua", limits.registration),
        ("Gửi giao ước thi đua", limits.pledge_sent),
        ("Báo cáo sơ kết 6 tháng", limits.half_year_report),
        ("Báo cáo tổng kết năm", limits.yearly_report),
        (facts.own("Báo cáo của Cụm"), limits.cluster_report),
        ("Hồ sơ đề nghị khen thưởng", limits.dossier),
    )
    lines = tuple(
        f"{what}: chậm nhất {format_date(last_valid_day(limit))}"
        for what, limit in deadlines
        if limit is not None
    )
    return [Items(lines)] if lines else [Line(DOTS)]


def targets(facts: DocumentData, agreed: Pledge) -> Table:
    """Build the table of the pledge's current targets."""
    rows = []
    for place, target in enumerate(agreed.targets, 1):
        asked = facts.formatter.target(target.sense, target.value, target.measure)
        whose = facts.list(target.of) if target.of else "Các đơn vị"
        rows.append((f"{place}", target.name_vi, asked, whose))
    columns = (
        Column("TT", 10, figures=True),
        Column("Chỉ tiêu", 70),
        Column("Mức phấn đấu", 40),
        Column("Thực hiện", 40),
    )
    return Table("Chỉ tiêu thi đua", columns, tuple(rows))


def registration(facts: DocumentData) -> Paper | None:
    """Build the document in which a unit registers the award titles and goals that it aims for this year."""
    step = facts.step(facts.about, "registration")
    if step is None:
        return None
    data = step["said"]
    who = {"unit": "tập thể đơn vị", "division": "tập thể nhỏ", "individual": "cá nhân"}
    rows = tuple(
        (f"{place}", facts.formatter.title(aim["title"]), who[aim["who"]], f"{aim['number']}")
        for place, aim in enumerate(data["aims"], 1)
    )
    columns = (
        Column("TT", 10, figures=True),
        Column("Danh hiệu, hình thức khen thưởng", 80),
        Column("Đối tượng", 45),
        Column("Số lượng", 25, figures=True),
    )
    goals = tuple(data["goals"])
    return facts.paper(
        f"Đăng ký thi đua của {facts.about}",
        *facts.by_unit("ĐK", "BẢN ĐĂNG KÝ", f"Thi đua năm {facts.year_named}", to=facts.cluster),
        Line(
            f"{facts.unit(facts.about)} đăng ký các nội dung thi đua năm {facts.year_named} như sau:"
        ),
        Heading("I. Mục tiêu phấn đấu"),
        Items(goals) if goals else Line(DOTS),
        Heading("II. Danh hiệu thi đua, hình thức khen thưởng đăng ký"),
        Table("Danh hiệu, hình thức đăng ký", columns, rows),
        Line(f"Đã gửi đăng ký vào sổ thi đua {format_date(step['rx'])}."),
        *signature_block(
            Signature((facts.head,)),
            recipients=("Như trên", facts.formatter.full_name(facts.authority)),
        ),
    )


def pledge_paper(facts: DocumentData) -> Paper | None:
    """Build the pledge document, with its targets and a signature field for each member."""
    agreed = pledge(facts.read, facts.cycle)
    if agreed is None:
        return None
    signed_at = {
        signature.unit: signature.rx
        for signature in agreed.signatures
        if signature.answer == "signed"
    }
    members = agreed.members or facts.units
    already = tuple(
        f"{facts.unit(unit)}: ký số {format_date(signed_at[unit])}"
        for unit in members
        if unit in signed_at
    )
    head, draft, title, *_ = facts.by_cluster(
        SHORT_BLANK, "GIAO ƯỚC THI ĐUA", f"Năm {facts.year_named}, {facts.cluster}"
    )
    places = tuple(Signature((facts.unit(unit), facts.head)) for unit in members)
    lasting = (
        f"Giao ước có hiệu lực từ năm {facts.formatter.year(agreed.term.first)} đến hết năm "
        f"{facts.formatter.year(agreed.term.until)}; kết quả được báo cáo từng năm."
        if agreed.term
        else ""
    )
    return facts.paper(
        "Giao ước thi đua",
        head,
        draft,
        title,
        Line(f"Chủ đề: “{agreed.theme}”." if agreed.theme else f"Chủ đề: {DOTS}."),
        *paragraphs(agreed.text),
        Heading("Các chỉ tiêu thi đua"),
        targets(facts, agreed),
        *((Line(lasting),) if lasting else ()),
        *list_with_lead(Heading("Đã ký trong sổ thi đua"), already),
        Line(
            "Các đơn vị ký tên dưới đây cam kết thực hiện giao ước này. Giao ước được lập thành "
            f"{SHORT_BLANK} bản, mỗi đơn vị giữ một bản."
        ),
        Signatures(places),
    )
