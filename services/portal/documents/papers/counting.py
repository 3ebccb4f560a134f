"""The counting minutes of one ballot: its figures stand in the log, dots stand for what people must write."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.portal.documents.blocks import (
    DOTS,
    FEW,
    PERSON,
    Block,
    Column,
    Heading,
    Items,
    Line,
    Paper,
    Signature,
    Signs,
    Table,
)
from services.portal.documents.counting_minutes import counting_minutes
from services.portal.documents.papers.facts import absentees, at_hour, in_full, signed
from services.portal.rendering.conclusion import conclusion
from thidua.clock import parse_instant

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

    from services.portal.documents.counting_minutes import (
        CountingMinutes,
        KeyHolder,
        NomineeLine,
        SecretBox,
    )
    from services.portal.documents.papers.facts import Facts
    from services.portal.rendering.speech import Speech

_ROOM: Final = 160
"""Millimetres between the margins."""


def counting_minutes_paper(facts: Facts) -> Paper | None:
    """The minutes of the ballot in question, once it was counted or voided."""
    minutes = counting_minutes(facts.read, facts.boxes, facts.cycle, facts.about)
    if minutes is None:
        return None
    one = minutes.ballot
    source = f"mở bỏ phiếu ở mục {one.position}"
    if one.decided_at:
        source += f", kết quả ở mục {one.decided_at}"
    return Paper(
        f"Biên bản kiểm phiếu {one.ballot}, {minutes.cycle}",
        parse_instant(one.decided or one.closed or one.opened),
        (*_opening(facts, minutes), *_Body(minutes, facts.say).blocks),
        source,
    )


def _opening(facts: Facts, minutes: CountingMinutes) -> tuple[Block, ...]:
    one = minutes.ballot
    about = f"{_counted(minutes)}: {facts.say.title(one.about)} năm {facts.say.year(one.for_year or facts.year)}"
    if one.round and one.round > 1:
        about += f", vòng {one.round}"
    return facts.by_cluster("BB", "BIÊN BẢN", about)


def _counted(minutes: CountingMinutes) -> str:
    return "Biểu quyết" if minutes.ballot.mode == "roll-call" else "Kiểm phiếu"


class _Body:
    """The text of the minutes, part after part."""

    def __init__(self, minutes: CountingMinutes, say: Speech) -> None:
        self.minutes, self.one, self.say = minutes, minutes.ballot, say
        self.board = minutes.conference.board if minutes.conference else []
        self.blocks: list[Block] = []
        self._held()
        self._asked()
        self._counted()
        self._concluded()
        if minutes.secret is not None:
            self._boxed(minutes.secret)
        self._signed()

    def _add(self, *blocks: Block) -> None:
        self.blocks += blocks

    def _unit(self, code: str) -> str:
        return self.minutes.names.get(code, code)

    def _units(self, codes: Iterable[str]) -> str:
        return ", ".join(self._unit(code) for code in codes)

    def _held(self) -> None:
        one, say, held = self.one, self.say, self.minutes.conference
        self._add(Heading("I. Thời gian, địa điểm, thành phần"))
        closed = ""
        if one.closed:
            why = f" ({say.word('closed by', one.closed_by)})" if one.closed_by else ""
            closed = f" Kết thúc: {at_hour(one.closed)}{why}."
        self._add(Line(f"1. Bắt đầu bỏ phiếu: {at_hour(one.opened)}.{closed}"))
        if held is None:
            self._add(Line(f"2. Lấy ý kiến các thành viên, không họp. Chủ trì: {PERSON}."))
        else:
            presiding = self._unit(held.presiding) if held.presiding else DOTS
            told = f"2. Hội nghị tại {held.place or DOTS}, chủ trì: {PERSON}, {presiding}"
            if held.chair_absent:
                told += f" ({self.say.terms.say('Cụm trưởng vắng')}: {held.chair_absent})"
            there = [("Có mặt", held.present), ("Trực tuyến", held.remote)]
            counted = [
                f"{what} {len(codes)} đơn vị: {self._units(codes)}."
                for what, codes in there
                if codes
            ]
            counted.append(f"{absentees(held.absent, self._units(held.absent))}.")
            known = held.present or held.remote or held.absent
            self._add(Line(" ".join([f"{told}.", *(counted if known else [])])))
        self._counters()

    def _counters(self) -> None:
        secret = self.minutes.secret
        if self.one.mode == "paper":
            blank = (f"{PERSON}, {DOTS}, Trưởng ban", f"{PERSON}, {DOTS}")
            named = tuple(f"{PERSON}, {self._member(each['member'])}" for each in self.board)
            self._add(Line(f"3. Ban kiểm phiếu gồm {len(self.board) or FEW} người:"))
            self._add(Items(named or blank))
        elif secret is not None:
            self._add(Line("3. Người giữ khóa kiểm phiếu (phiếu kín không qua ban kiểm phiếu):"))
            self._add(Items(tuple(self._holder(holder) for holder in secret.holders)))
        else:
            self._add(Line(f"3. Thư ký: {PERSON}."))

    def _member(self, code: str, called: Callable[[str], str] | None = None) -> str:
        """A member of the board by office and unit, numbered where a unit sent several; never by the code."""
        found = next((each for each in self.board if each["member"] == code), None)
        if found is None:
            return code
        alike = [
            each["member"]
            for each in self.board
            if (each["unit"], each["head"]) == (found["unit"], found["head"])
        ]
        number = f" {alike.index(code) + 1}" if len(alike) > 1 else ""
        office = "Trưởng ban" if found["head"] else "Ủy viên"
        return f"{office}{number}, {(called or self._unit)(found['unit'])}"

    def _members(self, codes: Iterable[str] | None) -> str:
        return "; ".join(self._member(code, self.say.name) for code in codes or ()) or "–"

    def _holder(self, holder: KeyHolder) -> str:
        part = "đã tham gia mở tổng" if holder.took_part else "không tham gia"
        return f"{holder.owner}. {self.say.who(holder.source)}, {PERSON}: {part}"

    def _asked(self) -> None:
        one, say = self.one, self.say
        after = f"; tiếp theo vòng {one.round - 1}" if one.previous and one.round > 1 else ""
        told = [f"Danh sách có quyền bỏ phiếu ({len(one.roll)}): {self._units(one.roll)}."]
        told = told if one.roll else []
        if one.quorum is not None:
            took = f"; đã tham gia: {one.participants}" if one.participants is not None else ""
            told.append(f"Tối thiểu phải tham gia: {one.quorum}{took}.")
        self._add(
            Heading("II. Nội dung bỏ phiếu"),
            Line(
                f"1. {say.title(one.about)}, hình thức: {say.word('mode', one.mode)}{after}. "
                f"Danh sách: {self._units(one.nominees)}."
            ),
            Line(f"2. {' '.join(told) or f'Danh sách có quyền bỏ phiếu: {DOTS}.'}"),
        )
        if one.needed is not None:
            rules = self.minutes.rulebook
            by = f" ({self.say.terms.say('quy chế của Cụm')}, bản {rules})" if rules else ""
            self._add(Line(f"3. {say.threshold(one)}{by}."))

    def _counted(self) -> None:
        one = self.one
        self._add(Heading(f"III. Kết quả {_counted(self.minutes).lower()}"))
        if one.valid is None:
            self._add(Line("Không có kết quả."))
        else:
            self._add(Items(self._figures(one.valid)), self._nominees(self.minutes.lines))
        if self.minutes.counts:
            self._add(self._counts())
        if by_hand := self.minutes.by_hand:
            units = f"{len(by_hand)} đơn vị: {self._units(by_hand)}"
            self._add(Line(f"Biểu quyết bằng hình thức giơ tay, do thư ký ghi, có {units}."))
        if self.minutes.written:
            told = [
                self._unit(each.unit) + ("" if each.counted else " (đến muộn, không tính)")
                for each in self.minutes.written
            ]
            self._add(Line(f"Ý kiến bằng văn bản (có ký tên, nên không kín): {'; '.join(told)}."))

    def _figures(self, valid: int) -> tuple[str, ...]:
        one, slips = self.one, self.one.slips
        if one.mode == "roll-call":
            written = f", trong đó bằng văn bản: {one.written}" if one.written else ""
            return (
                f"Số đơn vị được biểu quyết: {one.issued}",
                f"Số đơn vị đã biểu quyết: {one.returned}{written}",
            )
        told = []
        if slips:
            unused = f"còn lại, đã hủy: {slips['unused']}"
            told.append(f"Số phiếu chuẩn bị: {slips['prepared']}, {unused}")
        written = f", trong đó ý kiến bằng văn bản: {one.written}" if one.written else ""
        whys = [f"{self.say.word('invalid', w)}: {n}" for w, n in one.invalid.items() if n]
        if self.minutes.secret is not None:
            whys.append("phiếu sai mẫu bị từ chối ngay khi bỏ")
        why = f" ({'; '.join(whys)})" if whys else ""
        return (
            *told,
            f"Số phiếu phát ra: {one.issued}",
            f"Số phiếu thu về: {one.returned}{written}",
            f"Số phiếu hợp lệ: {valid}",
            f"Số phiếu không hợp lệ: {sum(one.invalid.values())}{why}",
        )

    def _nominees(self, lines: list[NomineeLine]) -> Table:
        one, say = self.one, self.say
        answered = any(line.no is not None for line in lines)
        answers = ("yes", "no", "none") if answered else ("yes",)
        columns = [Column("TT", 10, figures=True), Column("Đơn vị", 50)]
        columns += [Column(say.word("answer", each), 20, figures=True) for each in answers]
        if one.base:
            columns.append(Column(f"Tỷ lệ trên {one.base}", 20, figures=True))
        columns.append(Column("Kết quả", _ROOM - sum(each.width for each in columns)))
        rows = []
        for place, line in enumerate(lines, 1):
            row = [str(place), self._unit(line.unit), str(line.yes)]
            if answered:
                row += [say.number(line.no), say.number(line.none)]
            if one.base:
                row.append(f"{say.points(line.percent)}%")
            rows.append((*row, say.word("nominee outcome", line.outcome)))
        return Table("Kết quả từng đơn vị", tuple(columns), tuple(rows))

    def _counts(self) -> Table:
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
                f"{self._member(each['member'], self.say.name)}: {each['reason']}"
                for each in count["disputed_by"] or ()
            ]
            rows.append(
                (
                    f"{count['count']}{again}",
                    self._members(count["counters"]),
                    self.say.number(count["returned"]),
                    self.say.number(count["valid"]),
                    self._members(count["signed_by"]),
                    "; ".join(unsigned) or "–",
                )
            )
        return Table("Các lần kiểm của ban kiểm phiếu", columns, tuple(rows))

    def _concluded(self) -> None:
        one = self.one
        self._add(Heading("IV. Kết luận"))
        if one.state == "void":
            why = one.void_reason or DOTS
            self._add(Line(f"Cuộc bỏ phiếu không có kết quả (đã hủy): {why}."))
            return
        self._add(Line(conclusion(one, self.say, self._unit)))
        if one.tie is not None and one.tie.reason:
            self._add(Line(f"Cách quyết định: {one.tie.reason}."))

    def _boxed(self, secret: SecretBox) -> None:
        self._add(
            Heading("V. Hòm phiếu kín"), Signs("Mã băm nội dung phiếu:", (secret.fingerprint,))
        )
        if secret.bel_sha256:
            size = self.say.number(secret.bel_bytes)
            self._add(Signs(f"Tệp hòm phiếu (.bel, {size} byte), SHA-256:", (secret.bel_sha256,)))
        replaced = f"; đã thay bằng phiếu sau: {secret.replaced}" if secret.replaced else ""
        counted = f"({len(secret.trackers)}{replaced})"
        label = f"Mã tra cứu của các phiếu được tính, xếp theo chữ {counted}:"
        self._add(Signs(label, tuple(secret.trackers)))
        if secret.checked and secret.checked.of:
            self._add(
                Line(
                    "Phiếu được tính mà chính đơn vị bỏ phiếu đã ký xác nhận là tìm thấy trong hòm: "
                    f"{secret.checked.checked}/{secret.checked.of}."
                )
            )

    def _signed(self) -> None:
        self._add(
            Line(
                f"Biên bản được lập xong lúc {FEW} giờ {FEW} phút, {in_full(None)}, "
                f"thành {FEW} bản, đã đọc lại cho những người có tên trên cùng nghe và ký."
            )
        )
        if self.one.mode == "paper":
            others = sum(not member["head"] for member in self.board)
            left = Signature(("Thành viên ban kiểm phiếu",), others or 1)
            right = Signature(("TM. Ban kiểm phiếu", "Trưởng ban"))
        else:
            secret = self.minutes.secret is not None
            left = Signature(("Đại diện người giữ khóa" if secret else "Thư ký",))
            right = Signature(("Chủ trì",))
        self._add(*signed(left, right))
