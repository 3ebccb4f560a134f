"""The documents that start a year: the movement plan, a unit's registration and the pledge."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.portal.documents.blocks import (
    DOTS,
    SHORT_BLANK,
    Annex,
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
from services.reporting.projections.records import records_at

if TYPE_CHECKING:
    from services.portal.documents.blocks import Block, Paper
    from services.portal.documents.papers.facts import DocumentData
    from services.reporting.projections.pledge_queries import Pledge
    from services.reporting.projections.pledge_queries import Signature as PledgeSignature


def movement_plan(facts: DocumentData) -> Paper | None:
    """Build the plan of the emulation movement that the chair launched, with its targets and deadlines."""
    launched = movement_launch(facts.read, facts.cycle)
    if launched is None:
        return None
    facts, agreed = facts.as_on(launched["rx"]), pledge(facts.read, facts.cycle)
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
        signed_targets(facts, agreed) if agreed else Line(DOTS),
        Heading("IV. Thời hạn"),
        *_deadline_blocks(facts),
        Heading("V. Tổ chức thực hiện"),
        Line(
            f"1. {facts.unit(facts.officers.chair) if facts.officers.chair else facts.own('Cụm trưởng')} "
            "chủ trì, theo dõi, đôn đốc các đơn vị thực hiện Kế hoạch này."
        ),
        Line(f"2. {facts.members} phát động phong trào tại đơn vị mình và báo cáo theo thời hạn trên."),
        *facts.signed_by_chair(facts.authority_name, facts.members),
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


def signed_targets(facts: DocumentData, agreed: Pledge) -> Table:
    """Build the table of the targets as they were signed, without later revisions."""
    rows = []
    for place, target in enumerate(agreed.targets, 1):
        asked = facts.formatter.target(target.sense, target.first_value, target.measure)
        whose = facts.names(target.of) if target.of else "Các đơn vị"
        rows.append((f"{place}", target.name_vi, asked, whose))
    columns = (
        Column("TT", 10, figures=True),
        Column("Chỉ tiêu", 70),
        Column("Mức phấn đấu", 40),
        Column("Thực hiện", 40),
    )
    return Table("Chỉ tiêu thi đua", columns, tuple(rows), is_introduced=True)


def registration(facts: DocumentData) -> Paper | None:
    """Build the document in which a unit registers the award titles and goals that it aims for this year."""
    step = facts.step(facts.about, "registration")
    if step is None:
        return None
    facts, data = facts.as_on(step["rx"]), step["said"]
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
        Line(f"Trên đây là nội dung đơn vị đăng ký {format_date(step['rx'])}./."),
        *signature_block(
            Signature((facts.head,)),
            recipients=("Như trên", facts.authority_name),
        ),
    )


def pledge_paper(facts: DocumentData) -> Paper | None:
    """Build the pledge document, with its targets and a signature field for each member."""
    agreed = pledge(facts.read, facts.cycle)
    if agreed is None:
        return None
    signed = {item.unit: item for item in agreed.signatures if item.answer == "signed"}
    declined = {item.unit: item for item in agreed.signatures if item.answer == "declined"}
    first_signature = min((item.rx for item in signed.values() if item.rx), default=None)
    facts = facts.as_on(first_signature or agreed.opened)
    members = facts.in_order(agreed.members or facts.units)
    head, draft, title, *_ = facts.by_cluster(
        "GƯ", "GIAO ƯỚC THI ĐUA", f"Năm {facts.year_named}, {facts.cluster}"
    )
    places = tuple(
        _signature_field(facts, unit, signed.get(unit)) for unit in members if unit not in declined
    )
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
        signed_targets(facts, agreed),
        *((Line(lasting),) if lasting else ()),
        *list_with_lead(
            Line("Đơn vị không ký giao ước:"),
            (f"{facts.unit(unit)}, lý do: {answer.reason}" for unit, answer in declined.items()),
        ),
        Line(
            "Các đơn vị ký tên dưới đây cam kết thực hiện giao ước này. Giao ước được lập thành "
            f"{SHORT_BLANK} bản, mỗi đơn vị giữ một bản./."
        ),
        Signatures(places),
        *_revisions_annex(facts, agreed),
    )


def _signature_field(
    facts: DocumentData, unit: str, signature: PledgeSignature | None
) -> Signature:
    if signature is None:
        return Signature((facts.unit(unit), facts.head))
    roles = (facts.unit(unit), signature.signer_role or facts.head)
    # The signatures of a pledge for several years were made in its first year.
    position = signature.position or 0
    if record := records_at(facts.read, [position]).get(position):
        return Signature(
            roles,
            hand=f"(ký, ghi rõ họ tên; {facts.short_name(record.recorder)} nhập thay từ bản giấy)",
        )
    return Signature(roles, hand=f"(đã ký số {format_date(signature.rx)})")


def _revisions_annex(facts: DocumentData, agreed: Pledge) -> list[Block]:
    """Return the annex that lists the targets revised after signing, or nothing if none was."""
    revisions = [(revision, target) for target in agreed.targets for revision in target.revisions]
    rows = tuple(
        (
            facts.formatter.day(revision["rx"]),
            target.name_vi,
            facts.formatter.target(target.sense, target.first_value, target.measure),
            facts.formatter.target(target.sense, revision["value"], target.measure),
            revision["reason"],
        )
        for revision, target in sorted(revisions, key=lambda pair: pair[0]["position"])
    )
    columns = (
        Column("Ngày", 25),
        Column("Chỉ tiêu", 42),
        Column("Mức đã ký", 25),
        Column("Mức điều chỉnh", 28),
        Column("Lý do", 40),
    )
    title = "Các chỉ tiêu được điều chỉnh sau khi ký"
    table = Table(title, columns, rows, is_introduced=True)
    return [Annex("PHỤ LỤC", title, "Giao ước"), table] if rows else []
