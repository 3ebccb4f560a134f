"""The counting minutes of a ballot as a document, with figures from the log and blanks to fill in by hand."""

import re
from collections.abc import Iterable
from typing import Final

from services.portal.features.voting.counting_minutes import (
    CountingMinutes,
    KeyHolder,
    NomineeLine,
    SecretBox,
    WrittenOpinion,
    ballot_time,
    build_counting_minutes,
    describe_slips_issued,
    remark_on_blank_votes,
)
from services.portal.papers.blocks import (
    Block,
    BulletList,
    CodeList,
    Column,
    Heading,
    OfficialDocument,
    Paragraph,
    Signature,
    Table,
    Title,
)
from services.portal.papers.body import end_with_full_stop, list_with_introduction
from services.portal.papers.dates import format_date, format_time
from services.portal.papers.meetings import (
    conference_place,
    conference_role,
    conference_start,
    describe_absentees,
    describe_attendance_change,
)
from services.portal.papers.names import join_names
from services.portal.papers.openings import cluster_document_opening
from services.portal.papers.signatures import person_with_signature, signature_block
from services.reporting.read_models.secret_ballots.secret_queries import registered_units
from services.reporting.read_models.secret_ballots.share_keepers import share_keepers
from services.reporting.read_models.voting.ballot_queries import ballot_summaries
from services.reporting.read_models.voting.conclusion import describe_ballot_outcome
from thidua.clock import parse_instant
lazy from services.portal.papers.document_data import DocumentData
lazy from services.reporting.read_models.conference.conferences import Conference
lazy from services.reporting.read_models.voting.slips import SlipCount

_TEXT_WIDTH_MM: Final = 160
"""The text width between the margins, in millimetres."""
_RECORD_NUMBER: Final = re.compile(
    r"(?:^|\b(?:số|BB):?\s*)(\d+(?:/[\w/-]*[^\W\d][\w-]*)?)(?![\w/])", re.IGNORECASE
)


def build_counting_minutes_document(data: DocumentData) -> OfficialDocument | None:
    """Build the counting minutes of a counted or voided ballot."""
    minutes = build_counting_minutes(data.read, data.boxes, data.cycle, data.about)
    if minutes is None:
        return None
    ballot = minutes.ballot
    source = f"mở bỏ phiếu ở mục {ballot.position}"
    if ballot.decided_at:
        source += f", kết quả ở mục {ballot.decided_at}"
    return OfficialDocument(
        f"Biên bản kiểm phiếu {ballot.ballot}, {minutes.cycle}",
        parse_instant(ballot_time(ballot, minutes.conference)),
        (*_opening_blocks(data, minutes), *_MinutesBodyBuilder(minutes, data).blocks),
        source,
    )


def _opening_blocks(data: DocumentData, minutes: CountingMinutes) -> tuple[Block, ...]:
    ballot = minutes.ballot
    about = f"{_voting_procedure_name(minutes)}: {data.formatter.title_or_office_name(ballot.about)} năm {data.formatter.year(ballot.for_year or data.year)}"
    if ballot.round and ballot.round > 1:
        about += f", vòng {ballot.round}"
    counted = data.as_of_date(ballot_time(ballot, minutes.conference), minutes.rulebook)
    number = record_number((ballot.recorded and ballot.recorded.record) or "")
    blocks: list[Block] = []
    for block in cluster_document_opening(
        counted, "BB", "BIÊN BẢN", about, dated=True, number=number
    ):
        blocks.append(block)
        if isinstance(block, Title) and ballot.state == "void":
            blocks.append(_void_notice(minutes))
    return tuple(blocks)


def _void_notice(minutes: CountingMinutes) -> Paragraph:
    ballot = minutes.ballot
    text = "Cuộc bỏ phiếu này không có kết quả."
    if ballot.annulled:
        text = f"Cơ quan chủ trì đã hủy cuộc bỏ phiếu này {format_date(ballot.annulled)}."
    text += " Biên bản chỉ lưu để đối chiếu, không dùng làm căn cứ."
    if ballot.annulled and ballot.void_reason:
        text += end_with_full_stop(f" Lý do: {ballot.void_reason}")
    return Paragraph(text, "ĐÃ HỦY:")


def record_number(record: str) -> str:
    """Return the number in a reference to a counting record, or nothing. One count has one number."""
    found = _RECORD_NUMBER.search(record)
    return found[1] if found else ""


def _voting_procedure_name(minutes: CountingMinutes) -> str:
    return "Biểu quyết" if minutes.ballot.mode == "roll-call" else "Kiểm phiếu"


class _MinutesBodyBuilder:
    """A builder of the body of the counting minutes, section by section."""

    def __init__(self, minutes: CountingMinutes, data: DocumentData) -> None:
        self.minutes, self.ballot, self.data = minutes, minutes.ballot, data
        self.formatter = data.formatter
        self._dated = data.as_of_date(ballot_time(minutes.ballot, minutes.conference))
        self.signers: list[Signature] = []
        self.board = minutes.conference.board if minutes.conference else []
        self.blocks: list[Block] = []
        self._add_attendance()
        self._add_question()
        self._add_results()
        self._add_conclusion()
        if minutes.secret is not None:
            self._add_secret_ballot_summary(minutes.secret)
        self._add_signatures()

    def _add_blocks(self, *blocks: Block) -> None:
        self.blocks += blocks

    def _unit_name(self, code: str) -> str:
        return self.minutes.names.get(code, code)

    def _join_unit_names(self, codes: Iterable[str]) -> str:
        return join_names(map(self._unit_name, codes))

    def _add_attendance(self) -> None:
        ballot, formatter, conference = self.ballot, self.formatter, self.minutes.conference
        self._add_blocks(Heading("I. Thời gian, địa điểm, thành phần"))
        closed = ""
        if ballot.closed:
            why = f" ({formatter.label('closed by', ballot.closed_by)})" if ballot.closed_by else ""
            closed = f" Kết thúc: {format_time(ballot.closed)}{why}."
        if ballot.recorded is None:
            self._add_blocks(
                Paragraph(f"1. Thời gian bắt đầu bỏ phiếu: {format_time(ballot.opened)}.{closed}")
            )
        else:
            self._add_blocks(Paragraph(f"1. Thời gian: {self._describe_time_of_recorded_vote()}."))
        presider, presider_signs = conference_role(self.data, "chu-tri")
        if conference is None:
            self._add_blocks(
                Paragraph(f"2. Lấy ý kiến các thành viên, không họp. Chủ trì: {presider}.")
            )
        else:
            presiding = f", {self._unit_name(conference.presiding)}" if conference.presiding else ""
            sentence = f"2. Địa điểm: {conference_place(self.data, conference)}. Chủ trì: {presider}{presiding}"
            if conference.chair_absent:
                sentence += (
                    f" ({self.formatter.terms.say('thay Cụm trưởng')}: {conference.chair_absent})"
                )
            self._add_blocks(Paragraph(f"{sentence}."))
            if conference.present or conference.remote or conference.absent:
                self._add_attending_units(conference)
        if ballot.mode == "paper":
            self._add_counting_board()
        else:
            self.signers = [self._add_vote_counters(), presider_signs]

    def _describe_time_of_recorded_vote(self) -> str:
        """Name the sitting or the day, because a final count does not say at what time the units voted."""
        conference = self.minutes.conference
        moment = ballot_time(self.ballot, conference)
        if conference and conference.starts and not conference.resumes:
            return f"trong hội nghị khai mạc lúc {conference_start(self.data, moment)}"
        return format_date(moment)

    def _add_attending_units(self, conference: Conference) -> None:
        dated = self._dated
        there = [("Có mặt", conference.present), ("Trực tuyến", conference.remote)]
        sentences = [
            f"{what} {len(codes)} đơn vị: {self._join_unit_names(dated.sort_as_listed(codes))}."
            for what, codes in there
            if codes
        ]
        absent = dated.sort_as_listed(conference.absent)
        sentences.append(f"{describe_absentees(absent, self._join_unit_names(absent))}.")
        if voters := [unit for unit in absent if unit in self.minutes.voters]:
            sentences.append(
                "Danh sách điểm danh được đính chính sau khi biểu quyết; kết quả dưới đây vẫn "
                f"tính phiếu của: {dated.join_short_names(voters)}."
            )
        self._add_blocks(
            Paragraph(" ".join(sentences)),
            *list_with_introduction(
                Paragraph("Thành phần thay đổi trong thời gian bỏ phiếu:"),
                (describe_attendance_change(dated, x) for x in self.minutes.attendance_changes),
            ),
        )

    def _add_counting_board(self) -> None:
        """Name the board as the log has it, or else a head and the members that the user lists."""
        details, key = self.data.details, f"ban-kiem-phieu/{self.data.cluster}"
        places = {
            f"{key}-{each['member']}": (self._describe_board_member(each["member"]), each["head"])
            for each in self.board
        }
        if not places:
            places = {f"{key}-truong-ban": ("Trưởng ban", True), f"{key}-1": ("Ủy viên", False)}
            more = f"{key}-2"
            if details.line(more, "Ban kiểm phiếu: Ủy viên thứ hai", ""):
                places[more] = "Ủy viên", False
        people = [
            (role, is_head, *person_with_signature(self.data, key, f"Ban kiểm phiếu: {role}"))
            for key, (role, is_head) in places.items()
        ]
        self._add_blocks(
            Paragraph(
                "3. Ban kiểm phiếu gồm:"
                if not self.board
                else f"3. Ban kiểm phiếu gồm {len(people)} người:"
            ),
            BulletList(tuple(f"{person}, {role}" for role, _, person, _ in people)),
        )
        for roles, wanted in (
            (("Thành viên ban kiểm phiếu",), False),
            (("TM. Ban kiểm phiếu", "Trưởng ban"), True),
        ):
            if names := [signs.name for _, is_head, _, signs in people if is_head == wanted]:
                typed = "\n".join(filter(None, names))
                self.signers.append(Signature(roles, len(names), name=typed))

    def _add_vote_counters(self) -> Signature:
        """Name who counted a vote that had no counting board, and return their signature field."""
        if (secret := self.minutes.secret) is None:
            secretary, signs = conference_role(self.data, "thu-ky")
            self._add_blocks(Paragraph(f"3. Thư ký: {secretary}."))
            return signs
        self._add_blocks(
            Paragraph("3. Người giữ khóa kiểm phiếu (phiếu kín điện tử không qua ban kiểm phiếu):"),
            BulletList(tuple(self._describe_trustee(holder) for holder in secret.holders)),
        )
        role = "Đại diện người giữ khóa"
        return person_with_signature(self.data, "dai-dien", role, role)[1]

    def _describe_board_member(self, code: str) -> str:
        """Describe a counting board member by role and unit, numbered if the unit sent several."""
        member = next((each for each in self.board if each["member"] == code), None)
        if member is None:
            return code
        alike = [
            each["member"]
            for each in self.board
            if (each["unit"], each["head"]) == (member["unit"], member["head"])
        ]
        number = f" {alike.index(code) + 1}" if len(alike) > 1 else ""
        office = "Trưởng ban" if member["head"] else "Ủy viên"
        return f"{office}{number}, {self._unit_name(member['unit'])}"

    def _describe_board_members(self, codes: Iterable[str] | None) -> str:
        return "; ".join(self._describe_board_member(code) for code in codes or ()) or "–"

    def _describe_trustee(self, holder: KeyHolder) -> str:
        part = "đã tham gia mở tổng" if holder.took_part else "không tham gia mở tổng"
        source = self.formatter.source_name(holder.source)
        person = self.data.details.person(f"giu-khoa-{holder.owner}", f"Người giữ khóa: {source}")
        keepers = share_keepers(self.data.read, self.data.cycle, self.ballot.ballot)
        if keeper := keepers.get(holder.owner):
            source += f" (khóa do {keeper} giữ)"
        return f"{holder.owner}. {source}, {person}: {part}"

    def _add_question(self) -> None:
        ballot, formatter = self.ballot, self.formatter
        after = (
            f"; tiếp theo vòng {ballot.round - 1}" if ballot.previous and ballot.round > 1 else ""
        )
        # The attendance, if there is one, has named every member in full.
        join = self._dated.join_short_names if self.minutes.conference else self._join_unit_names
        roll = f"Danh sách có quyền bỏ phiếu ({len(ballot.roll)}): {join(ballot.roll)}."
        lines = [roll] if ballot.roll else []
        if ballot.quorum is not None:
            lines.append(f"Tối thiểu phải tham gia: {ballot.quorum}{self._describe_turnout()}.")
        if ballot.mode == "secret":
            registered = registered_units(self.data.read, self.data.cycle, ballot.ballot)
            if missing := [unit for unit in ballot.roll if unit not in registered]:
                lines.append(f"Không đăng ký nên không được bỏ phiếu: {join(missing)}.")
        method = formatter.label(*ballot.method_label)
        self._add_blocks(
            Heading("II. Nội dung bỏ phiếu"),
            Paragraph(
                f"1. {formatter.title_or_office_name(ballot.about)}, hình thức: {method}{after}. "
                f"Danh sách: {join(ballot.nominees)}."
            ),
            Paragraph(f"2. {' '.join(lines) or 'Sổ không ghi danh sách có quyền bỏ phiếu.'}"),
        )
        if ballot.needed is not None:
            self._add_blocks(Paragraph(f"3. {self._describe_rule()}."))

    def _describe_turnout(self) -> str:
        ballot = self.ballot
        if ballot.participants is None:
            return ""
        clause = f"; đã tham gia: {ballot.participants}"
        if ballot.mode == "paper" and ballot.written:
            clause += " (tính theo số phiếu phát ra và số ý kiến bằng văn bản)"
        elif ballot.mode == "paper":
            clause += " (tính theo số phiếu phát ra)"
        # The quorum counts the units that voted, but this base also counts those that only attended.
        silent = (ballot.base or 0) - ballot.participants
        if ballot.base_of == "present" and silent > 0:
            clause += f" (khi tính tỷ lệ, cộng thêm {silent} đơn vị không bỏ phiếu)"
        return clause

    def _describe_rule(self) -> str:
        """Cite the rulebook for the method alone: the places also depend on quotas, earlier rounds and the nominees."""
        ballot = self.ballot
        text = self.formatter.describe_vote_threshold(ballot)
        if ballot.places == len(ballot.nominees):
            text += " (bằng số đơn vị trong danh sách)"
        if edition := self.minutes.rulebook:
            text += f". Cách tính kết quả theo {self.formatter.terms.say('quy chế của Cụm')}"
            if edition != 1:
                text += f", bản {edition}"
        return text

    def _add_results(self) -> None:
        ballot = self.ballot
        self._add_blocks(Heading(f"III. Kết quả {_voting_procedure_name(self.minutes).lower()}"))
        if self.minutes.slips is None:
            self._add_blocks(Paragraph("Không có kết quả."))
        else:
            self._add_blocks(
                BulletList(self._ballot_figure_lines(self.minutes.slips)),
                self._nominee_table(self.minutes.lines),
            )
            if ballot.base:
                base = self.formatter.label("base", ballot.base_of)
                self._add_blocks(Paragraph(f"Tỷ lệ tính trên {base} ({ballot.base})."))
        if self.minutes.counts:
            self._add_blocks(self._count_table())
        if by_hand := self.minutes.by_hand:
            units = f"{len(by_hand)} đơn vị: {self._dated.join_short_names(by_hand)}"
            self._add_blocks(
                Paragraph(f"Biểu quyết bằng hình thức giơ tay, do thư ký ghi, có {units}.")
            )
        if self.minutes.written:
            lines = [self._describe_written_opinion(each) for each in self.minutes.written]
            self._add_blocks(
                Paragraph(f"Ý kiến bằng văn bản (có ký tên, nên không kín): {'; '.join(lines)}.")
            )

    def _describe_written_opinion(self, opinion: WrittenOpinion) -> str:
        name = self._unit_name(opinion.unit)
        if opinion.counted:
            return name
        if opinion.is_late:
            return f"{name} (đến muộn, không tính)"
        if opinion.unit in self.minutes.voters:
            return f"{name} (không tính, vì đơn vị đã biểu quyết tại hội nghị)"
        return f"{name} (không tính, theo quy chế)"

    def _ballot_figure_lines(self, count: SlipCount) -> tuple[str, ...]:
        ballot, slips = self.ballot, self.ballot.slips
        if ballot.mode == "roll-call":
            written = f", trong đó bằng văn bản: {ballot.written}" if ballot.written else ""
            return (
                f"Số đơn vị được biểu quyết: {count.issued}{self._remark_on_departed_units()}",
                f"Số đơn vị đã biểu quyết: {count.returned}{written}{remark_on_blank_votes(self.data, ballot)}",
            )
        lines = []
        if slips:
            unused = f"còn lại, đã hủy: {slips['unused']}"
            lines.append(f"Số phiếu chuẩn bị: {slips['prepared']}, {unused}")
        written = f", trong đó ý kiến bằng văn bản: {ballot.written}" if ballot.written else ""
        whys = [
            f"{self.formatter.label('invalid', w)}: {n}" for w, n in ballot.invalid.items() if n
        ]
        if self.minutes.secret is not None:
            whys.append("phiếu sai mẫu bị từ chối ngay khi bỏ")
        why = f" ({'; '.join(whys)})" if whys else ""
        lines.append(describe_slips_issued(ballot, count))
        lines.append(f"Số phiếu thu về: {count.returned}")
        if count.added:
            lines.append(f"Số ý kiến bằng văn bản được tính thêm: {count.added}")
        return (
            *lines,
            f"Số phiếu hợp lệ: {count.valid}{written}",
            f"Số phiếu không hợp lệ: {count.invalid}{why}",
        )

    def _remark_on_departed_units(self) -> str:
        """Explain a figure from before judge version 8, when a unit that left could no longer vote."""
        minutes = self.minutes
        if minutes.conference is None:
            return ""
        answered = {*minutes.voters, *(each.unit for each in minutes.written if each.counted)}
        left = {unit for change in minutes.attendance_changes for unit in change.left}
        attended = {*minutes.conference.present, *minutes.conference.remote} & {*self.ballot.roll}
        if left - answered and (self.ballot.issued or 0) < len(attended | answered):
            return " (không kể đơn vị đã rời hội nghị khi chưa biểu quyết)"
        return (
            " (không kể đơn vị vắng mặt)"
            if (self.ballot.issued or 0) < len(self.ballot.roll)
            else ""
        )

    def _nominee_table(self, lines: list[NomineeLine]) -> Table:
        ballot, formatter = self.ballot, self.formatter
        answered = any(line.no is not None for line in lines)
        answers = ("yes", "no", "none") if answered else ("yes",)
        columns = [Column("TT", 10, figures=True), Column("Đơn vị", 50)]
        columns += [Column(formatter.label("answer", each), 20, figures=True) for each in answers]
        if ballot.base:
            columns.append(Column("Tỷ lệ (%)", 20, figures=True))
        columns.append(Column("Kết quả", _TEXT_WIDTH_MM - sum(each.width for each in columns)))
        rows = []
        for place, line in enumerate(lines, 1):
            row = [str(place), self._unit_name(line.unit), str(line.yes)]
            if answered:
                row += [formatter.number(line.no), formatter.number(line.none)]
            if ballot.base:
                row.append(formatter.points(line.percent))
            rows.append((*row, formatter.label("nominee outcome", line.outcome)))
        return Table("Kết quả từng đơn vị", tuple(columns), tuple(rows))

    def _count_table(self) -> Table:
        columns = (
            Column("Lần", 18, figures=True),
            Column("Người kiểm", 36),
            Column("Thu về", 16, figures=True),
            Column("Hợp lệ", 16, figures=True),
            Column("Đã ký", 38),
            Column("Không ký, lý do", 36),
        )
        rows = []
        for count in self.minutes.counts:
            again = f" (thay lần {count['replaces']})" if count["replaces"] else ""
            unsigned = [
                f"{self._describe_board_member(each['member'])}: {each['reason']}"
                for each in count["disputed_by"] or ()
            ]
            rows.append(
                (
                    f"{count['count']}{again}",
                    self._describe_board_members(count["counters"]),
                    self.formatter.number(count["returned"]),
                    self.formatter.number(count["valid"]),
                    self._describe_board_members(count["signed_by"]),
                    "; ".join(unsigned) or "–",
                )
            )
        return Table("Các lần kiểm của ban kiểm phiếu", columns, tuple(rows))

    def _add_conclusion(self) -> None:
        ballot = self.ballot
        self._add_blocks(Heading("IV. Kết luận"))
        if ballot.state == "void":
            why = ballot.void_reason or self.data.details.line("ly-do", "Lý do hủy")
            how = "cơ quan chủ trì đã hủy" if ballot.annulled else "đã hủy"
            self._add_blocks(Paragraph(f"Cuộc bỏ phiếu không có kết quả ({how}): {why}."))
            return
        title = self.formatter.title_or_office_name(ballot.about)
        self._add_blocks(
            Paragraph(describe_ballot_outcome(ballot, self.formatter, self._unit_name, title))
        )
        if ballot.tie is not None and ballot.tie.reason:
            self._add_blocks(Paragraph(f"Cách quyết định: {ballot.tie.reason}."))

    def _add_secret_ballot_summary(self, secret: SecretBox) -> None:
        self._add_blocks(
            Heading("V. Hòm phiếu kín"), CodeList("Mã băm nội dung phiếu:", (secret.fingerprint,))
        )
        if secret.bel_sha256:
            size = self.formatter.number(secret.bel_bytes)
            self._add_blocks(
                CodeList(f"Tệp hòm phiếu (.bel, {size} byte), SHA-256:", (secret.bel_sha256,))
            )
        replaced = f"; đã thay bằng phiếu sau: {secret.replaced}" if secret.replaced else ""
        counted = f"({len(secret.trackers)}{replaced})"
        label = f"Mã tra cứu của các phiếu được tính, xếp theo chữ {counted}:"
        self._add_blocks(CodeList(label, tuple(secret.trackers)))
        if secret.checked and secret.checked.of:
            self._add_blocks(
                Paragraph(
                    "Phiếu được tính mà chính đơn vị bỏ phiếu đã ký xác nhận là tìm thấy trong hòm: "
                    f"{secret.checked.checked}/{secret.checked.of}."
                )
            )

    def _add_signatures(self) -> None:
        self._add_blocks(
            Paragraph("Biên bản đã được đọc lại cho những người có tên trên cùng nghe và ký./."),
            *signature_block(*self.signers),
        )


def finished_ballots(data: DocumentData) -> list[str]:
    """Return the decided ballots, and then the void ones."""
    rows = ballot_summaries(data.read, data.cycle)
    return [row["ballot"] for state in ("decided", "void") for row in rows if row["state"] == state]


def annulled_ballots(data: DocumentData) -> list[str]:
    return [row["ballot"] for row in ballot_summaries(data.read, data.cycle) if row["annulled"]]


def record_label(data: DocumentData, ballot: str) -> str:
    """Return the name under which a ballot's record is listed, which says if the ballot is void."""
    formatter = data.formatter
    name = formatter.ballot_name(data.cycle, ballot)
    [row] = (one for one in ballot_summaries(data.read, data.cycle) if one["ballot"] == ballot)
    if row["annulled"]:
        return f"{name} ({formatter.t('đã hủy', 'annulled')})"
    if row["state"] == "void":
        return f"{name} ({formatter.t('đã hủy', 'void')})"
    return name
