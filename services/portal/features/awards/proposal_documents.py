"""The documents of the award process, from the cluster's submission to the authority's notice of its decisions."""

from collections import Counter
from collections.abc import Iterator
from math import inf
from typing import Final

from services.portal.features.conference.minutes import proposing_conference
from services.portal.features.reports.documents import target_results
from services.portal.features.voting.counting_minutes import format_percentage
from services.portal.papers.blocks import (
    Annex,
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
    end_with_full_stop,
    list_with_introduction,
    split_paragraphs,
    typed_paragraphs,
)
from services.portal.papers.dates import format_date, to_day
from services.portal.papers.decisions import requested_action
from services.portal.papers.meetings import held_at, time_of
from services.portal.papers.openings import (
    authority_document_opening,
    cluster_document_opening,
    letter_opening,
    unit_document_opening,
)
from services.portal.papers.signatures import (
    chair_signature_blocks,
    letter_signature_blocks,
    person_with_signature,
    signature_block,
    unit_head_signature,
)
from services.portal.papers.subjects import year_subject_if
from services.reporting.read_models.awards.award_queries import Award, read_awards
from services.reporting.read_models.awards.statistics import awards_only_imported
from services.reporting.read_models.classes import read_performance_classes
from services.reporting.read_models.dossier_queries import list_dossiers
from services.reporting.read_models.voting.ballot_queries import Ballot, list_ballots
from thidua.contracts.subject import parse_subject
from thidua_server.rules.body_names import (
    DOTS,
    SHORT_BLANK,
    submission_addressee,
)
lazy from services.portal.papers.document_data import DocumentData
lazy from thidua_server.rules.award_progress import State

_YEARS_BACK: Final = 5
_PROFILE: Final = {
    "tru-so": "Địa điểm trụ sở",
    "to-chuc": "Quá trình thành lập, tổ chức bộ máy",
    "nhiem-vu": "Chức năng, nhiệm vụ",
}
_BY_BALLOT: Final = "bỏ phiếu kín"
_METHODS: Final = {"roll-call": "biểu quyết", "paper": _BY_BALLOT, "secret": _BY_BALLOT}


def build_award_proposal_letter(data: DocumentData) -> OfficialDocument | None:
    """Build the cluster's submission of its award proposals to the authority, with the list as an annex."""
    proposed = _submitted_awards(data)
    if not proposed:
        return None
    data = _document_data_on_proposal_date(data)
    counted = Counter(item.award for item in proposed)
    issuers = {title: data.other_awarding_body(title) for title in counted}
    asked = tuple(
        f"{action[0].upper()}{action[1:]} {data.formatter.title_or_office_name(title)} cho {counted[title]:02} đơn vị"
        for title in sorted(counted, key=lambda title: issuers[title] is not None)
        for action in [requested_action(issuers[title])]
    )
    steps = ["quyết định"] * (None in issuers.values())
    steps += ["trình cấp có thẩm quyền khen thưởng"] * any(issuers.values())
    authority = submission_addressee(data.authority_name)
    ballots = {ballot.ballot: ballot for ballot in list_ballots(data.read, data.cycle)}
    is_counted = any(
        _METHODS[ballots[item.ballot].mode] == _BY_BALLOT for item in proposed if item.ballot
    )
    held = filter(None, (proposing_conference(data, item) for item in proposed))
    days = " và ".join(map(format_date, sorted({to_day(at) for at in map(held_at, held) if at})))
    enclosed = [
        "danh sách đề nghị khen thưởng",
        *["biên bản hội nghị"] * bool(days),
        *["biên bản kiểm phiếu"] * is_counted,
    ]
    return assemble_document(
        data,
        "Tờ trình đề nghị khen thưởng",
        *cluster_document_opening(
            data,
            "TTr",
            "TỜ TRÌNH",
            f"Về việc đề nghị khen thưởng năm {data.year_label}",
            to=authority,
        ),
        *data.unknown_issuer_notices(counted),
        Paragraph(
            f"{data.cluster_name} đã {f'họp {days} để ' if days else ''}bình xét thi đua năm {data.year_label} "
            f"và thống nhất đề nghị khen thưởng {len({item.unit for item in proposed}):02} đơn vị, cụ thể:"
        ),
        BulletList(tuple(_describe_selection(data, title, proposed, ballots) for title in counted)),
        Paragraph(f"{data.cluster_name} trân trọng đề nghị {authority} xem xét:"),
        BulletList(asked),
        Paragraph(
            f"Hồ sơ kèm theo gồm: {', '.join(enclosed)} và báo cáo thành tích của đơn vị được đề nghị."
        ),
        Paragraph(f"Kính trình {authority} xem xét, {' và '.join(steps)}./."),
        *chair_signature_blocks(data, "Như trên", data.all_members_phrase),
        Annex("DANH SÁCH", f"Các đơn vị đề nghị khen thưởng năm {data.year_label}", "Tờ trình"),
        _proposal_table(data, proposed),
    )


def _describe_selection(
    data: DocumentData, title: str, proposed: list[Award], ballots: dict[str, Ballot]
) -> str:
    """Say how many units were voted on for a title, and how many are proposed."""
    awards = [item for item in proposed if item.award == title]
    voted = [ballots[item.ballot] for item in awards if item.ballot]
    steps = []
    if voted:
        rounds = (b for b in ballots.values() if b.about == title and b.state == "decided")
        nominees = {unit for ballot in (*voted, *rounds) for unit in ballot.nominees}
        methods = " và ".join(dict.fromkeys(_METHODS[ballot.mode] for ballot in voted))
        steps.append(
            f"{methods} đối với {len(nominees):02} đơn vị, đề nghị tặng cho {len(voted):02} đơn vị"
        )
    if agreed := len(awards) - len(voted):
        steps.append(f"thống nhất đề nghị tặng cho {agreed:02} đơn vị, không bỏ phiếu")
    return f"{data.formatter.title_or_office_name(title)}: {'; '.join(steps)}"


def _describe_votes(data: DocumentData, award: Award) -> str:
    ballots = (b for b in list_ballots(data.read, data.cycle) if b.ballot == award.ballot)
    base = next((ballot.base or ballot.valid for ballot in ballots), None)
    if award.votes is None or not base:
        return ""
    share = data.formatter.number(format_percentage(award.votes, base))
    return f" với {award.votes}/{base} phiếu tán thành ({share}%)"


def _submitted_awards(data: DocumentData) -> list[Award]:
    """Return the proposed awards, except those that the cluster confers itself and so does not ask for."""
    return [
        item
        for item in data.proposed_awards
        if data.other_awarding_body(item.award) != data.cluster_name
    ]


def _document_data_on_proposal_date(data: DocumentData) -> DocumentData:
    """Return the document data as of the day of the cluster's last award proposal, with the rulebook that its ranking used."""
    last = max(award.proposed or "" for award in data.proposed_awards)
    return data.as_of_date(last, data.ranking)


def _proposal_table(data: DocumentData, proposed: list[Award]) -> Table:
    ranked = data.ranking
    ranks = {line.unit: line for line in ranked.rows} if ranked else {}
    ballots = {ballot.ballot: ballot for ballot in list_ballots(data.read, data.cycle)}
    places = {unit: line.rank for unit, line in ranks.items()}
    rows = []
    for place, item in enumerate(sorted(proposed, key=lambda one: places.get(one.unit, inf)), 1):
        line = ranks.get(item.unit)
        votes = "–" if item.votes is None else f"{item.votes}"
        if ballot := ballots.get(item.ballot or ""):
            votes += f"/{ballot.base or ballot.valid}"
            votes += f" (vòng {ballot.round})" if ballot.round > 1 else ""
        score = (data.formatter.points(line.total), f"{line.rank}") if line else ("–", "–")
        rows.append(
            (
                f"{place}",
                data.unit_full_name(item.unit),
                data.formatter.title_or_office_name(item.award),
                *score,
                votes,
            )
        )
    columns = (
        Column("TT", 10, figures=True),
        Column("Đơn vị", 56),
        Column("Danh hiệu, hình thức", 42),
        Column("Điểm", 18, figures=True),
        Column("Hạng", 16, figures=True),
        Column("Số phiếu", 18, figures=True),
    )
    return Table("Danh sách đề nghị", columns, tuple(rows), is_introduced=True)


def _unit_proposals(data: DocumentData) -> list[Award]:
    return [item for item in data.proposed_awards if item.unit == data.about]


def achievement_report(data: DocumentData) -> OfficialDocument | None:
    """Build a unit's achievement report, prefilled with figures from the log."""
    proposed = _unit_proposals(data)
    if not proposed:
        return None
    data = _document_data_on_proposal_date(data)
    titles = ", ".join(data.formatter.title_or_office_name(item.award) for item in proposed)
    ranked = data.ranking
    line = next((item for item in ranked.rows if item.unit == data.about), None) if ranked else None
    achievements = [
        f"{data.apply_cluster_terms('Được hội nghị Cụm suy tôn đề nghị tặng')} {data.formatter.title_or_office_name(item.award)}"
        + _describe_votes(data, item)
        for item in proposed
    ]
    classes = read_performance_classes(data.read, data.cycle, ranked.version if ranked else None)
    if classes and (classed := classes.class_for_unit(data.about)):
        achievements.insert(0, f"Xếp loại năm {data.year_label}: {classed.unit_class}")
    if line is not None:
        achievements.insert(0, f"Điểm thi đua năm {data.year_label}: {data.formatter.points(line.total)}, xếp hạng {line.rank} {data.apply_cluster_terms('trong Cụm')}")  # fmt: skip
    return assemble_document(data,
        f"Báo cáo thành tích của {data.about}",
        *unit_document_opening(data, "BC", "BÁO CÁO THÀNH TÍCH", f"Đề nghị tặng {titles}", to=submission_addressee(data.authority_name)),
        Heading("I. Sơ lược đặc điểm, tình hình"),
        BulletList((f"Tên đơn vị: {data.unit_full_name(data.about)}", *(f"{label}: {data.details.text(key, label)}" for key, label in _PROFILE.items()))),
        Heading("II. Thành tích đạt được"),
        BulletList(tuple(achievements)),
        *target_results(data, data.document_date),
        *split_paragraphs(f"Kết quả thực hiện nhiệm vụ, giải pháp, hiệu quả: {data.details.text('ket-qua', 'Kết quả, giải pháp, hiệu quả')}"),
        Heading("III. Các hình thức đã được khen thưởng"),
        *_earlier_awards(data),
        Paragraph(f"Trên đây là báo cáo thành tích của {data.unit_full_name(data.about)}./."),
        *signature_block(Signature(("Xác nhận", "của cấp trên trực tiếp"), name=data.details.signer("xac-nhan", "Người xác nhận của cấp trên")), unit_head_signature(data), recipients=("Như trên",)),
    )  # fmt: skip


def _earlier_awards(data: DocumentData) -> tuple[Block, ...]:
    """Return the unit's awards in earlier years, and those that the user adds to the log's."""
    cluster = parse_subject(data.cycle).cluster_path
    rows = [
        (
            data.formatter.span(year),
            data.formatter.for_cycle(f"{cluster}/{year}").title_or_office_name(item.award),
            data.formatter.format_decision(item.decision, item.decided_on).striptags(),
        )
        for year in range(data.year - _YEARS_BACK, data.year)
        for item in read_awards(data.read, f"{cluster}/{year}").rows
        if item.unit == data.about and item.paid
    ]
    rows += [
        (
            item.year_name,
            item.title_vi,
            data.formatter.format_decision(item.decision, item.decided_on).striptags(),
        )
        for item in awards_only_imported(data.read, data.about)
        if data.year - _YEARS_BACK <= item.start < data.year
    ]
    rows.sort(key=lambda row: row[0])
    columns = (Column("Năm", 20, figures=True), Column("Hình thức", 70), Column("Số, ngày quyết định", 70))  # fmt: skip
    table = [Table("Khen thưởng các năm trước", columns, tuple(rows))] if rows else []
    label = "Các hình thức đã được khen thưởng mà sổ chưa ghi"
    return (*table, *typed_paragraphs(data, "da-khen", label, "" if rows else DOTS))


def build_council_minutes(data: DocumentData) -> OfficialDocument | None:
    """Build the blank minutes of a meeting of the unit's own emulation council."""
    proposed = _unit_proposals(data)
    if not proposed:
        return None
    data = _document_data_on_proposal_date(data)
    ask = data.details.line
    chair, chair_signs = person_with_signature(
        data, "chu-tri", "Chủ tịch Hội đồng", "Chủ tịch Hội đồng"
    )
    secretary, secretary_signs = person_with_signature(data, "thu-ky", "Thư ký", "Thư ký")
    rows = tuple(
        (
            f"{place}",
            name := data.formatter.title_or_office_name(item.award),
            ask(f"phieu-{item.award}", f"Số phiếu tán thành: {name}", SHORT_BLANK),
            ask(f"ty-le-{item.award}", f"Tỷ lệ: {name}", SHORT_BLANK),
        )
        for place, item in enumerate(proposed, 1)
    )
    columns = (
        Column("TT", 10, figures=True),
        Column("Danh hiệu, hình thức khen thưởng", 86),
        Column("Số phiếu tán thành", 32, figures=True),
        Column("Tỷ lệ", 32, figures=True),
    )
    return assemble_document(
        data,
        f"Biên bản họp Hội đồng của {data.about}",
        *unit_document_opening(
            data, "BB", "BIÊN BẢN", f"Họp Hội đồng Thi đua - Khen thưởng năm {data.year_label}"
        ),
        Paragraph(
            f"Thời gian: {time_of(data, 'gio', 'Giờ họp')}, {format_date(data.details.day('ngay', 'Ngày ký'))}. Địa điểm: {ask('dia-diem', 'Địa điểm')}."
        ),
        Paragraph(f"Chủ trì: {chair}, Chủ tịch Hội đồng. Thư ký: {secretary}."),
        Paragraph(
            f"Có mặt: {ask('co-mat', 'Có mặt (ví dụ: 8/9)', SHORT_BLANK)} thành viên. Vắng: {ask('vang', 'Vắng')}."
        ),
        Paragraph(
            f"Hội đồng đã nghe báo cáo thành tích, thảo luận và bỏ phiếu đề nghị khen thưởng tập thể {data.unit_full_name(data.about)}:"
        ),
        Table("Kết quả bỏ phiếu của Hội đồng", columns, rows, is_introduced=True),
        Paragraph(f"Hội đồng kết luận: {data.details.text('ket-luan', 'Kết luận')}"),
        Paragraph(
            f"Cuộc họp kết thúc lúc {time_of(data, 'ket-thuc', 'Giờ kết thúc')} cùng ngày./."
        ),
        *signature_block(secretary_signs, chair_signs),
    )


def build_dossier_return_letter(data: DocumentData) -> OfficialDocument | None:
    """Build the authority's letter that returns a dossier and lists the missing documents."""
    dossier = next((candidate for candidate in list_dossiers(data.read, data.cycle) if candidate.unit == data.about), None)  # fmt: skip
    if dossier is None or dossier.returned is None:
        return None
    data, rules = data.as_of_date(dossier.returned), data.regulation
    within = (
        f"{rules.working_days.complete_within} ngày làm việc" if rules else f"{SHORT_BLANK} ngày"
    )
    unit = data.unit_full_name(data.about)
    about = f"bổ sung hồ sơ đề nghị khen thưởng năm {data.year_label}"
    blocks: list[Block] = [
        *letter_opening(data, about, unit),
        Paragraph(f"{data.authority_name} đã nhận hồ sơ đề nghị khen thưởng của {unit}. Hồ sơ còn thiếu:"),
        BulletList(tuple(dossier.missing or data.details.text("con-thieu", "Văn bản còn thiếu").splitlines())),
    ]  # fmt: skip
    if dossier.return_reason:
        blocks.append(Paragraph(end_with_full_stop(f"Lý do: {dossier.return_reason}")))
    return assemble_document(
        data,
        f"Công văn đề nghị bổ sung hồ sơ {data.about}",
        *blocks,
        Paragraph(
            f"Đề nghị {unit} bổ sung và gửi lại trong {within}, kể từ {format_date(dossier.returned)}./."
        ),
        *letter_signature_blocks(data, "Như trên"),
    )


def build_award_notice(data: DocumentData) -> OfficialDocument | None:
    """Build the authority's notice of its award decisions."""
    decided = [item for item in data.awards if item.state != "proposed"]
    if not decided:
        return None
    data = data.as_of_date(max(item.notified_on or item.decided_on or "" for item in decided))
    rows = tuple(
        (
            f"{place}",
            data.unit_full_name(item.unit),
            data.formatter.title_or_office_name(item.award),
            data.formatter.label("award state", item.state),
            _cite_latest_decision(data, item),
        )
        for place, item in enumerate(decided, 1)
    )
    columns = (
        Column("TT", 10, figures=True),
        Column("Đơn vị", 52),
        Column("Danh hiệu, hình thức", 38),
        Column("Kết quả", 24),
        Column("Quyết định", 36),
    )
    return assemble_document(data,
        "Thông báo kết quả khen thưởng",
        *authority_document_opening(data, "TB", "THÔNG BÁO", f"Kết quả xét khen thưởng năm {data.year_label}"),
        Paragraph(f"{data.authority_name} thông báo kết quả xét khen thưởng năm {data.year_label} đối với các đơn vị thuộc {data.cluster_name} như sau:"),
        Table("Kết quả xét khen thưởng", columns, rows, is_introduced=True),
        *list_with_introduction(Paragraph("Các đề nghị được tặng hình thức khác:"), _proposal_lines(data, "answered")),
        *list_with_introduction(Paragraph("Các đề nghị chưa đủ điều kiện tặng:"), _proposal_lines(data, "rejected")),
        *list_with_introduction(Paragraph("Các đề nghị chưa có quyết định:"), _proposal_lines(data, "proposed", "approved", "postponed")),
        Paragraph(f"{data.authority_name} thông báo để các đơn vị biết và thực hiện./."),
        *letter_signature_blocks(data, data.all_members_phrase),
    )  # fmt: skip


def _proposal_lines(data: DocumentData, *states: State) -> Iterator[str]:
    for item in (*_submitted_awards(data), *read_awards(data.read, data.cycle).approved):
        if item.progress.state not in states:
            continue
        line = (
            f"{data.unit_full_name(item.unit)}: {data.formatter.title_or_office_name(item.award)}"
        )
        if obstacle := data.formatter.award_obstacle(item):
            line += f" ({obstacle})"
        yield line


def _cite_latest_decision(data: DocumentData, award: Award) -> str:
    """Cite the decision that gave an award its present state. A refusal has only a date."""
    cite = data.formatter.format_decision
    if award.ended_by:
        return cite(award.ended_by, award.ended_on).striptags()
    if award.decision is None:
        return data.formatter.format_date(award.decided_on)
    return cite(award.decision, award.decided_on).striptags()


def year_if_awards_proposed(data: DocumentData) -> list[str]:
    """
    List what a document about award proposals can be generated for.

    The result is the whole year once the cluster has proposed an award that it does not confer itself, and is empty before that.
    """
    return year_subject_if(_submitted_awards(data))


def proposed_units(data: DocumentData) -> list[str]:
    """Return the units that the cluster proposed for an award."""
    return data.sort_as_listed({award.unit for award in data.proposed_awards})


def units_with_returned_dossier(data: DocumentData) -> list[str]:
    """Return the units whose award dossier the authority sent back as incomplete."""
    return [one.unit for one in list_dossiers(data.read, data.cycle) if one.returned]


def year_if_awards_decided(data: DocumentData) -> list[str]:
    """
    List what a document about award decisions can be generated for.

    The result is the whole year once the authority has decided on an award, and is empty before that.
    """
    return year_subject_if([award for award in data.awards if award.state != "proposed"])
