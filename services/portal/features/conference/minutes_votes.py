"""The account of one ballot in a conference's minutes: method, numbers, shares and result."""

from services.portal.features.voting.counting_minutes import (
    describe_slips_issued,
    format_percentage,
    remark_on_blank_votes,
)
from services.portal.papers.blocks import Block, Column, Paragraph, Table
from services.portal.papers.body import end_with_full_stop
from services.portal.papers.meetings import describe_attendance_change
from services.reporting.read_models.conference.attendance import changes_during_ballot
from services.reporting.read_models.voting.ballot_queries import Ballot, ballot_details
from services.reporting.read_models.voting.conclusion import describe_ballot_outcome
from services.reporting.read_models.voting.slips import count_slips
lazy from services.portal.papers.document_data import DocumentData


def is_election(ballot: Ballot) -> bool:
    """Return whether a ballot elects an officer rather than proposing an award."""
    return ballot.about in {"chair", "deputy"}


def winners(ballot: Ballot) -> list[str]:
    """Return the units that a ballot chose, including those chosen to break a tie."""
    return [*ballot.passed, *(ballot.tie.chosen if ballot.tie else ())]


def question_name(data: DocumentData, ballot: Ballot) -> str:
    """Return the name of the award title or office that a ballot decides; for an office, the year is included."""
    year = f" năm {data.formatter.year(ballot.for_year)}" if ballot.for_year else ""
    return f"{data.formatter.title_or_office_name(ballot.about)}{year}"


def describe_ballot(data: DocumentData, ballot: Ballot) -> list[Block]:
    """Return the paragraphs and the table that record one ballot."""
    name = question_name(data, ballot) + (f", vòng {ballot.round}" if ballot.round > 1 else "")
    no_result = Paragraph(
        end_with_full_stop(f"Cuộc bỏ phiếu này đã bị hủy. Lý do: {ballot.void_reason}")
    )
    if ballot.valid is None and ballot.annulled and ballot.recorded:
        text = f"Cơ quan chủ trì đã hủy kết quả công bố trước đó. Lý do: {ballot.void_reason}"
        return [Paragraph(end_with_full_stop(text), f"{name} (kết quả đã hủy):")]
    if ballot.valid is None:
        text = no_result.text if ballot.state == "void" else "Chưa có kết quả."
        return [Paragraph(text, f"{name}:")]
    procedure = [_describe_voting_method(data, ballot), _describe_vote_counts(data, ballot)]
    procedure += [
        f"Trong thời gian bỏ phiếu, {describe_attendance_change(data, change, 'vào')}."
        for change in changes_during_ballot(data.read, data.cycle, ballot.ballot)
    ]
    if ballot.needed is not None:
        procedure.append(f"{data.formatter.describe_vote_threshold(ballot)}.")
    blocks: list[Block] = [
        Paragraph(f"{' '.join(procedure)} Kết quả:", f"{name}:"),
        _result_table(data, ballot, name),
    ]
    if ballot.state == "void":
        blocks.append(no_result)
    elif ballot.state == "decided" and (ballot.tie or ballot.tie_by or ballot.next != "done"):
        outcome = describe_ballot_outcome(
            ballot, data.formatter, data.unit_full_name, question_name(data, ballot)
        )
        blocks.append(Paragraph(outcome, concludes_table=True))
    if ballot.tie is not None and ballot.tie.reason:
        reason = end_with_full_stop(f"Cách quyết định: {ballot.tie.reason}")
        blocks.append(Paragraph(reason, concludes_table=True))
    return blocks


def _describe_voting_method(data: DocumentData, ballot: Ballot) -> str:
    if ballot.mode == "secret":
        return "Hội nghị bỏ phiếu kín điện tử."
    if ballot.mode == "paper":
        record = ballot.recorded and ballot.recorded.record
        return f"Hội nghị bỏ phiếu kín{f' (biên bản kiểm phiếu: {record})' if record else ''}."
    if ballot.recorded:
        return "Hội nghị biểu quyết bằng hình thức giơ tay."
    details = ballot_details(data.read, data.cycle, ballot.ballot)
    hands = details.hands if details else {}
    by_hand = (
        f" (biểu quyết giơ tay, do thư ký ghi: {data.join_short_names(hands)})" if hands else ""
    )
    return f"Hội nghị biểu quyết công khai{by_hand}."


def _describe_vote_counts(data: DocumentData, ballot: Ballot) -> str:
    slips = count_slips(data.read, data.cycle, ballot)
    if slips is None:
        return ""
    written = f", trong đó {ballot.written} ý kiến bằng văn bản" if ballot.written else ""
    if ballot.mode == "roll-call":
        return (
            f"Có {slips.returned} đơn vị biểu quyết{written}{remark_on_blank_votes(data, ballot)}."
        )
    added = f", cộng thêm {slips.added} ý kiến bằng văn bản" if slips.added else ""
    return (
        f"{describe_slips_issued(ballot, slips)}; thu về: {slips.returned}{added}; "
        f"hợp lệ: {slips.valid}; không hợp lệ: {slips.invalid}."
    )


def _result_table(data: DocumentData, ballot: Ballot, name: str) -> Table:
    base = ballot.base or ballot.valid or 0
    votes = {unit: ballot.marks.get(unit, {}).get("yes", 0) for unit in ballot.nominees}
    chosen = winners(ballot)
    order = [*chosen, *sorted((u for u in data.sort_as_listed(votes) if u not in chosen), key=lambda u: -votes[u])]  # fmt: skip
    rows = []
    for number, unit in enumerate(order, 1):
        share = f"{data.formatter.number(format_percentage(votes[unit], base))}%" if base else "–"
        outcome = data.formatter.label("nominee outcome", ballot.nominee_outcome(unit))
        if unit in chosen:
            outcome = "trúng cử" if is_election(ballot) else "đề nghị tặng"
        outcome = outcome[:1].upper() + outcome[1:]
        rows.append(
            (f"{number}", data.unit_full_name(unit), f"{votes[unit]}/{base}", share, outcome)
        )
    columns = (
        Column("TT", 11, figures=True),
        Column("Đơn vị", 62),
        Column("Số phiếu tán thành", 27, figures=True),
        Column("Tỷ lệ", 22, figures=True),
        Column("Kết quả", 38),
    )
    return Table(f"Kết quả: {name}", columns, tuple(rows), is_introduced=True)
