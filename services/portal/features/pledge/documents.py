"""The documents that start a year: the movement plan, a unit's registration and the pledge."""

from services.portal.features.pledge.text_cells import TEXT_ON_PAPER
from services.portal.papers.blocks import (
    Annex,
    Block,
    BulletList,
    Column,
    Heading,
    OfficialDocument,
    Paragraph,
    Signature,
    Signatures,
    Table,
)
from services.portal.papers.body import (
    assemble_document,
    list_with_introduction,
    numbered_sections,
    split_paragraphs,
    typed_paragraphs,
)
from services.portal.papers.dates import format_date
from services.portal.papers.openings import cluster_document_opening, unit_document_opening
from services.portal.papers.signatures import (
    chair_signature_blocks,
    signature_block,
    unit_head_name,
    unit_head_signature,
    unit_signer,
)
from services.portal.papers.signers import roles_for_position
from services.portal.papers.subjects import year_subject_if
from services.reporting.read_models.pledge.pledge_queries import (
    Pledge,
    find_campaign_launch,
    find_pledge,
)
from services.reporting.read_models.pledge.pledge_queries import Signature as PledgeSignature
from services.reporting.read_models.pledge.pledges import launches, pledges
from services.reporting.read_models.recording.records import paper_records_at_positions
from services.reporting.read_models.year.board import last_valid_day
from services.reporting.read_models.year.cycles import steps
from thidua_server.rules.body_names import DOTS
lazy from services.portal.papers.document_data import DocumentData


def build_campaign_plan(data: DocumentData) -> OfficialDocument | None:
    """Build the plan of the emulation movement that the chair launched, with its targets and deadlines."""
    launched = find_campaign_launch(data.read, data.cycle)
    if launched is None:
        return None
    data, agreed = data.as_of_date(launched["rx"]), find_pledge(data.read, data.cycle)
    return assemble_document(data,
        "Kế hoạch phát động phong trào thi đua",
        *cluster_document_opening(data, "KH", "KẾ HOẠCH", f"Phát động phong trào thi đua năm {data.year_label}"),
        Heading("I. Mục đích, yêu cầu"),
        *typed_paragraphs(data, "muc-dich", "Mục đích, yêu cầu"),
        Heading("II. Chủ đề và nội dung thi đua"),
        Paragraph(f"1. Chủ đề: “{launched['theme']}”."),
        Paragraph("2. Nội dung:"),
        BulletList(tuple(launched["contents"])),
        *list_with_introduction(Paragraph("3. Các đợt thi đua:"), launched["waves"]),
        Heading("III. Chỉ tiêu thi đua"),
        *([signed_targets_table(data, agreed)] if agreed and agreed.targets else typed_paragraphs(data, "chi-tieu", "Chỉ tiêu thi đua")),
        Heading("IV. Thời hạn"),
        *(_deadline_blocks(data) or typed_paragraphs(data, "thoi-han", "Thời hạn")),
        Heading("V. Tổ chức thực hiện"),
        Paragraph(
            f"1. {data.unit_full_name(data.officers.chair) if data.officers.chair else data.apply_cluster_terms('Cụm trưởng')} "
            "chủ trì, theo dõi, đôn đốc các đơn vị thực hiện Kế hoạch này."
        ),
        Paragraph(f"2. {data.all_members_phrase} phát động phong trào tại đơn vị mình và báo cáo theo thời hạn trên./."),
        *chair_signature_blocks(data, data.authority_name, data.all_members_phrase),
    )  # fmt: skip


def _deadline_blocks(data: DocumentData) -> list[Block]:
    rules = data.regulation
    if rules is None:
        return []
    limits = rules.deadlines
    deadlines = (
        ("Đăng ký thi đua", limits.registration),
        ("Gửi giao ước thi đua", limits.pledge_sent),
        ("Báo cáo sơ kết 6 tháng", limits.half_year_report),
        ("Báo cáo tổng kết năm", limits.yearly_report),
        (data.apply_cluster_terms("Báo cáo của Cụm"), limits.cluster_report),
        ("Hồ sơ đề nghị khen thưởng", limits.dossier),
    )
    lines = tuple(
        f"{what}: chậm nhất {format_date(last_valid_day(limit))}"
        for what, limit in deadlines
        if limit is not None
    )
    return [BulletList(lines)] if lines else []


def signed_targets_table(data: DocumentData, agreed: Pledge) -> Table:
    """Build the table of the targets as they were signed, without later revisions."""
    rows = []
    for place, target in enumerate(agreed.targets, 1):
        asked = data.target_wording.target(target, target.first_value)
        whose = data.join_unit_names(target.of) if target.of else "Các đơn vị"
        rows.append((f"{place}", target.name_vi, asked, whose))
    columns = (
        Column("TT", 10, figures=True),
        Column("Chỉ tiêu", 70),
        Column("Mức phấn đấu", 40),
        Column("Đơn vị thực hiện", 40),
    )
    return Table("Chỉ tiêu thi đua", columns, tuple(rows), is_introduced=True)


def build_registration_document(data: DocumentData) -> OfficialDocument | None:
    """Build the document in which a unit registers the award titles and goals that it aims for this year."""
    step = data.find_completed_step(data.about, "registration")
    if step is None:
        return None
    data, registration = data.as_of_date(step["rx"]), step["said"]
    who = {"unit": "tập thể đơn vị", "division": "tập thể nhỏ", "individual": "cá nhân"}
    rows = tuple(
        (
            f"{place}",
            data.formatter.title_or_office_name(aim["title"]),
            who[aim["who"]],
            f"{aim['number']}",
        )
        for place, aim in enumerate(registration["aims"], 1)
    )
    columns = (
        Column("TT", 10, figures=True),
        Column("Danh hiệu, hình thức khen thưởng", 80),
        Column("Đối tượng", 45),
        Column("Số lượng", 25, figures=True),
    )
    goals = tuple(registration["goals"])
    typed = (
        ()
        if goals
        else typed_paragraphs(data, "muc-tieu", "Mục tiêu phấn đấu", "" if rows else DOTS)
    )
    return assemble_document(
        data,
        f"Đăng ký thi đua của {data.about}",
        *unit_document_opening(
            data, "ĐK", "BẢN ĐĂNG KÝ", f"Thi đua năm {data.year_label}", to=data.cluster_name
        ),
        Paragraph(
            f"{data.unit_full_name(data.about)} đăng ký các nội dung thi đua năm {data.year_label} như sau:"
        ),
        *numbered_sections(
            ("Mục tiêu phấn đấu", [BulletList(goals)] if goals else typed),
            (
                "Danh hiệu thi đua, hình thức khen thưởng đăng ký",
                [Table("Danh hiệu, hình thức đăng ký", columns, rows)] if rows else [],
            ),
        ),
        Paragraph(f"Trên đây là nội dung đơn vị đăng ký {format_date(step['rx'])}./."),
        *signature_block(
            unit_head_signature(data),
            recipients=("Như trên", data.authority_name),
        ),
    )


def build_pledge_document(data: DocumentData) -> OfficialDocument | None:
    """Build the pledge document, with its targets and a signature field for each member."""
    agreed = find_pledge(data.read, data.cycle)
    if agreed is None:
        return None
    # A pledge of several years is one paper, with the parties of the year in which it was signed.
    years = [*_earlier_years(data, agreed), agreed]
    original = years[0]
    answers = [item for pledge in years for item in pledge.signatures]
    signed = {item.unit: item for item in answers if item.answer == "signed"}
    declined = {item.unit: item for item in original.signatures if item.answer == "declined"}
    first_signature = min((item.rx for item in signed.values() if item.rx), default=None)
    data = data.as_of_date(first_signature or agreed.opened)
    members = data.sort_as_listed(original.members or data.units)
    head, draft, title, *_ = cluster_document_opening(
        data,
        "GƯ",
        "GIAO ƯỚC THI ĐUA",
        f"Năm {data.year_label}, {data.cluster_name}",
        dated=bool(first_signature),
    )
    places = tuple(
        _signature_field(data, unit, signed.get(unit)) for unit in members if unit not in declined
    )
    awaited = (item.unit for item in agreed.signatures if item.answer == "open")
    later = {*signed, *awaited}.difference(members) | (signed.keys() & declined.keys())
    refusal = "Đơn vị không ký giao ước:"
    if signed.keys() & declined.keys() and agreed.term:
        refusal = f"Đơn vị không ký giao ước năm {data.formatter.year(agreed.term.first)}:"
    has_theme = agreed.theme and agreed.theme != f"Giao ước thi đua năm {data.year_label}"
    lasting = (
        f"Giao ước có hiệu lực từ năm {data.formatter.year(agreed.term.first)} đến hết năm "
        f"{data.formatter.year(agreed.term.until)}; kết quả được báo cáo từng năm."
        if agreed.term
        else ""
    )
    return assemble_document(
        data,
        "Giao ước thi đua",
        head,
        draft,
        title,
        *([Paragraph(f"Chủ đề: “{agreed.theme}”.")] if has_theme else []),
        *(
            _unrecorded_text(data, len(places))
            if agreed.text == TEXT_ON_PAPER
            else split_paragraphs(agreed.text)
        ),
        *(
            (Heading("Các chỉ tiêu thi đua"), signed_targets_table(data, agreed))
            if agreed.targets
            else ()
        ),
        *((Paragraph(lasting),) if lasting else ()),
        *list_with_introduction(
            Paragraph(refusal),
            (
                f"{data.unit_full_name(unit)}, lý do: {answer.reason}"
                for unit, answer in declined.items()
            ),
        ),
        Paragraph(
            "Các đơn vị ký tên dưới đây cam kết thực hiện giao ước này. Giao ước được lập thành "
            f"{len(places):02} bản, mỗi đơn vị giữ một bản./."
        ),
        Signatures(places),
        *_later_signatures(data, later, signed),
        *_revisions_annex(data, agreed),
    )


def _earlier_years(data: DocumentData, agreed: Pledge) -> list[Pledge]:
    if agreed.term is None:
        return []
    cycles = (data.cycle_at_year_offset(n) for n in range(agreed.term.first - data.year, 0))
    return [pledge for cycle in cycles if (pledge := find_pledge(data.read, cycle))]


def _later_signatures(
    data: DocumentData, units: set[str], signed: dict[str, PledgeSignature]
) -> list[Block]:
    """Return the places of the units that were no parties on the paper's date."""
    if not units:
        return []
    places = (_signature_field(data, unit, signed.get(unit)) for unit in data.sort_as_listed(units))
    return [Paragraph("Đơn vị tham gia giao ước sau:"), Signatures(tuple(places))]


def _unrecorded_text(data: DocumentData, signers: int) -> tuple[Block, ...]:
    """Return the text of a pledge that was recorded without one: the usual preamble, and the commitments as typed."""
    return (
        Paragraph(
            f"Chúng tôi, đại diện {signers:02} đơn vị thành viên {data.cluster_name}, "
            f"thống nhất ký kết giao ước thi đua năm {data.year_label} với các nội dung sau:"
        ),
        *typed_paragraphs(data, "noi-dung", "Các nội dung giao ước (sổ chưa ghi)"),
    )


def _signature_field(data: DocumentData, unit: str, signature: PledgeSignature | None) -> Signature:
    body, name = data.unit_full_name(unit), unit_head_name(data, unit)
    recorded = signature.signer_role if signature else None
    roles = (body, *(roles_for_position(recorded) if recorded else unit_signer(data, unit).roles))
    if signature is None:
        return Signature(roles, name=name)
    # The signatures of a pledge for several years were made in its first year.
    position = signature.position or 0
    if paper_records_at_positions(data.read, [position]):
        return Signature(roles, name=name)
    # The unit's key is no official digital signature, and need not be held by its head.
    day = data.formatter.format_date(signature.rx)
    return Signature(roles, hand=f"(đã xác nhận trên Sổ thi đua {day})", name=name)


def _revisions_annex(data: DocumentData, agreed: Pledge) -> list[Block]:
    """Return the annex that lists the targets revised after signing, or nothing if none was."""
    revisions = [(revision, target) for target in agreed.targets for revision in target.revisions]
    rows = tuple(
        (
            data.formatter.format_date(revision["rx"]),
            target.name_vi,
            data.target_wording.target(target, target.first_value),
            data.target_wording.target(target, revision["value"]),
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


def year_if_campaign_launched(data: DocumentData) -> list[str]:
    """
    List what a document about the year's emulation campaign can be generated for.

    The result is the whole year once the campaign is launched, and is empty before that.
    """
    return year_subject_if(data.read.first(launches, cycle=data.cycle))


def registered_units(data: DocumentData) -> list[str]:
    """Return the units that have registered for the cycle."""
    rows = data.read.rows(steps, cycle=data.cycle, step="registration")
    return data.sort_as_listed(row["unit"] for row in rows)


def year_if_pledge_exists(data: DocumentData) -> list[str]:
    """
    List what a document about the cluster's pledge can be generated for.

    The result is the whole year once the pledge is drafted, and is empty before that.
    """
    return year_subject_if(data.read.first(pledges, cycle=data.cycle))
