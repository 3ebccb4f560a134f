"""The documents and certificates of an office's yearly titles."""

from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence, Sized
from datetime import date
from functools import partial
from typing import Final

from services.portal.core.field_names import with_fields
from services.portal.papers import blocks as a
from services.portal.papers.amounts import amount_in_words, amount_with_words
from services.portal.papers.body import end_with_full_stop
from services.portal.papers.certificates import Certificate
from services.portal.papers.dates import format_date
from services.portal.papers.details import Blank, Details
from services.portal.papers.legal_bases import emulation_law, expand_legal_reference
from services.portal.papers.letterheads import complete_number
from services.portal.papers.signatures import signature_block
from services.portal.papers.signers import (
    Signer,
    head_for_position,
    roles_for_body,
    signer_for,
)
from services.portal.staff_honours.reasons import describe_condition, outcome_words
from services.portal.staff_honours.year_decisions import certified_titles
from thidua.deciding.same_name import is_same_name, name_identity
from thidua.honours.eligibility import Check, Verdict
from thidua.honours.evaluation import Row, paid_titles, votes_needed
from thidua.text import display_number, document_date
from thidua.words.codes import WORDS, Word
from thidua_server.rules.body_names import (
    DOTS,
    SHORT_BLANK,
    SignerTitle,
    issuing_body,
    signer_title_for_organisation,
    submission_addressee,
)
lazy from services.portal.staff_honours.sitting import Sitting
lazy from thidua.contracts.units import Honour
lazy from thidua.honours.records import Record

_COUNCIL: Final = "Hội đồng Thi đua - Khen thưởng"
_CLASSES: Final = list(WORDS["staff appraisal"])
_NUMBER: Final = a.Column("TT", 12, figures=True)
_HEIGHT_TO_SIGN: Final = 11
_DIVISION_KINDS: Final = ("ban", "phòng", "tổ", "trung tâm")
_RECIPIENTS: Final = {"individual": "cá nhân", "division": "tập thể"}
_ERASED: Final = "(đã xóa thông tin)"
_ROMAN: Final = [tens + ones for tens in ("", "X", "XX") for ones in ("", "I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX")][1:]  # fmt: skip


def _numerals(sections: Sized) -> list[str]:
    """Return what precedes each section's heading. A single section has no numeral."""
    return [f"{numeral}. " for numeral in _ROMAN] if len(sections) > 1 else [""]


def _addressed(record: Record) -> str:
    return f"{ {'male': 'Ông ', 'female': 'Bà '}.get(record.sex, '') }{record.name}"


def _division(name: str, kind: str) -> str:
    """Return a division's name after the word for its *kind*, unless it has such a word: "Toán" becomes "Tổ Toán"."""
    words = (kind.casefold(), *_DIVISION_KINDS)
    is_whole = not (name and kind) or any(name.casefold().startswith(f"{x} ") for x in words)
    return name if is_whole else f"{kind} {name}"


def _position(record: Record, kind: str = "") -> str:
    """Return the post and the division, without repeating the words that they share, as in "Chánh Văn phòng"."""
    name = _division(record.division, kind)
    post, division = record.post.split(), name.split()
    for count in range(min(len(post), len(division)), 0, -1):
        if " ".join(post[-count:]).casefold() == " ".join(division[:count]).casefold():
            return " ".join(post + division[count:])
    return ", ".join(filter(None, (record.post, name)))


def _achievement(check: Check, record: Record, sitting: Sitting, names: Mapping[str, str]) -> str:
    """Return what a record has that meets a condition, or nothing if that goes without saying."""
    condition = check.condition
    if condition is None or condition.kind in {"undisciplined", "attested"}:
        return ""
    met = [each for each, verdict in check.found if verdict >= Verdict.IF_GRANTED]
    if condition.kind == "service" and condition.members is None:
        return f"{sitting.year - (record.since or sitting.year)} năm công tác"
    if condition.kind == "holds":
        what = f"đạt danh hiệu {names[condition.held or '']}"
    elif condition.kind == "class" and condition.members is None:
        lowest = min(
            (record.classes[when] for when in met if isinstance(when, int)), key=_CLASSES.index
        )
        what = f"{WORDS['staff appraisal'][lowest].vi.lower()} nhiệm vụ"
    elif condition.kind == "initiative":
        what = f"có sáng kiến {WORDS['reach'][condition.reach].vi.lower().partition(',')[0]}"
    else:
        what = describe_condition(with_fields(condition, {"members": None})).vi.lower()
    if condition.members is not None:
        return f"{len(met)}/{len(check.found)} thành viên {what}"
    kind, years = sitting.year_kind, [when for when in met if isinstance(when, int)]
    return f"{what} năm {', '.join([*map(kind.name, years[:1]), *map(kind.span, years[1:])])}"


def _award(title: Honour) -> str:
    return f"danh hiệu “{title.name_vi}”" if title.kind == "title" else title.name_vi


def _lacks_data(row: Row, title: Honour) -> bool:
    result = row.results.get(title.short)
    return result is not None and (result.verdict, result.outcome) == (
        Verdict.UNKNOWN,
        "ineligible",
    )


def _counted(title: Honour, count: int) -> str:
    return f"{_award(title)} cho {count:02} {_RECIPIENTS[title.recipient]}"


def _recipients(awards: Sequence[tuple[Honour, list[Row]]]) -> str:
    """Return the words for the kinds of recipient that *awards* have, collectives first."""
    kinds = {title.recipient for title, _ in awards} or _RECIPIENTS.keys()
    return ", ".join(_RECIPIENTS[kind] for kind in ("division", "individual") if kind in kinds)


class Papers:
    """The documents of a sitting, filled with the *details* that the clerk typed for them."""

    def __init__(self, sitting: Sitting, details: Details) -> None:
        self._sitting, self._texts, self._year = sitting, sitting.details.texts, sitting.year_name
        self._office, self._details = self._texts["office"], details
        self._namesakes = Counter((r.name, _position(r)) for r in sitting.records.values())
        awards = [(title, sitting.recipients(title)) for title in sitting.rules.titles]
        # Documents name the collectives first.
        awards.sort(key=lambda award: award[0].recipient != "division")
        awards = [award for award in awards if sitting.recipient_count(award[0])]
        self._own = [(title, rows) for title, rows in awards if not title.upward]
        self._upward = [(title, rows) for title, rows in awards if title.upward]

    @property
    def names(self) -> list[str]:
        """The documents that the sitting has. There is no proposal while nobody is proposed."""
        return [name for name in DOCUMENTS if name != "to-trinh" or self._upward]

    def build(self, name: str) -> a.OfficialDocument:
        """Return the document of a name in ``DOCUMENTS``."""
        label, blocks = DOCUMENTS[name]
        self._begin(name)
        paper = a.OfficialDocument(
            f"{label.vi} {self._sitting.year_span}", self._sitting.request.now, tuple(blocks(self))
        )
        return a.without_needless_notice(paper) if not self._sitting.open_results else paper

    def blanks(self) -> dict[str, list[Blank]]:
        """Return the details that each document asks for; the shared ones have no name, and the certificates' are ``in``."""
        papers, found = Papers(self._sitting, Details()), defaultdict[str, list[Blank]](list)
        for name in self.names:
            papers.build(name)
        papers.certificates()
        for blank in papers._details.blanks.values():
            found["" if blank.is_shared else blank.key.split("/")[1]].append(blank)
        return found

    def _begin(self, name: str) -> None:
        sitting = self._sitting
        # A correction does not change when the council met.
        version = 0 if name == "bien-ban" else sitting.corrections
        document = f"ca-nhan-{sitting.office}-{sitting.part}/{name}"
        self._details = self._details.of_document(document, version)

    def _line(self, key: str, label: str, usual: str | None = None, empty: str = DOTS) -> str:
        """Return a typed detail, or else its *usual* text, which the field shows as assumed. A key that ends in a slash is the office's."""
        key += self._sitting.office * key.endswith("/")
        return self._details.line(key, label, empty, assumed=usual or "")

    def _office_key(self, key: str) -> str:
        return f"{key}/{self._sitting.office}"

    def _signs(self, role: str, key: str, label: str) -> a.Signature:
        return a.Signature((role,), name=self._details.signer(self._office_key(key), label))

    @property
    def _head_name(self) -> str:
        return self._details.signer(
            self._office_key("thu-truong"), "Họ tên người ký", assumed=self._texts["signer"]
        )

    @property
    def _place(self) -> str:
        usual = self._texts["place"] or self._sitting.letterhead.place
        return self._line("dia-danh/", "Nơi ban hành văn bản", usual, SHORT_BLANK * 3)

    @property
    def _head(self) -> SignerTitle:
        return head_for_position(self._office, self._signer_position(self._office))

    def _signer_position(self, office: str) -> str:
        usual = self._texts["post"] or signer_title_for_organisation(office).title
        return self._line("chuc-vu/", "Chức vụ người ký", usual)

    def _signer(self, office: str) -> Signer:
        return signer_for(office, self._signer_position(office), self._head_name)

    @property
    def _roles(self) -> tuple[str, ...]:
        return self._signer(self._office).roles

    @property
    def has_certificates(self) -> bool:
        """Whether anybody gets a title that comes with a certificate."""
        return any(title.certificate for title, _ in self._own)

    @property
    def awarded_signers(self) -> list[str]:
        """The names of those who get one of the office's own awards and seem to be the head who signs it."""
        head, signer = self._head, name_identity(self._head_name)
        short, full = name_identity(head.title), name_identity(head.in_full)
        return list(
            dict.fromkeys(
                row.record.name
                for _, rows in self._own
                for row in rows
                for post in [name_identity(row.record.post)]
                if name_identity(row.record.name) == signer
                or post == short
                or (len(post) > len(short) and post == full[: len(post)])
            )
        )

    def _conferred(self, title: Honour) -> tuple[str, str]:
        """Return the name of a title that is proposed, and who confers it. The rules give that only as part of the name."""
        name, _, named = title.name_vi.partition(" của ")
        key = f"{self._sitting.office}-{title.short}"
        if title.kind != "title":
            name = self._line(f"ten-khen-thuong/{key}", f"Tên đầy đủ của {name}", name)
        issuer = self._line(f"cap-tang/{key}", f"Cấp tặng {title.name_vi}", named)
        if issuer != DOTS:
            parent = self._texts["parent"] or self._sitting.letterhead.parent or ""
            body = issuing_body(issuer, self._superior, parent)
            issuer = signer_title_for_organisation(body).in_full
        return name, issuer

    def _full_name(self, title: Honour) -> str:
        """Return a title's name, which for a superior's commendation says whose it is."""
        is_theirs = title.upward and title.kind != "title"
        return " của ".join(self._conferred(title)) if is_theirs else title.name_vi

    @property
    def _superior(self) -> str:
        usual = self._texts["superior"] or self._sitting.letterhead.parent
        return self._line("cap-tren/", "Cấp trên nhận tờ trình", usual)

    @property
    def _division_kind(self) -> str:
        """The word that the staff list has only in its heading, such as "Tổ"."""
        return self._line("bo-phan/", "Từ ghi trước tên bộ phận, ví dụ Tổ", empty="")

    def _recipient(self, record: Record) -> str:
        is_division = record.recipient == "division"
        return _division(record.name, self._division_kind) if is_division else _addressed(record)

    def _named(self, record: Record) -> str:
        """Return a person's name, with the birth date or the office's staff code if a colleague has the same name and position."""
        is_shared = self._namesakes[record.name, _position(record)] > 1
        detail = (
            f"sinh {record.birth}" if record.birth else record.code and f"mã cán bộ {record.code}"
        ) * is_shared
        return self._recipient(record) + f" ({detail})" * bool(detail)

    def _list(
        self, title: Honour, rows: Sequence[Row], *more: tuple[a.Column, Callable[[Row], str]]
    ) -> a.Table:
        """Return a numbered table of recipients, with *more* columns. Those who were erased share its last line."""
        room = 148 - sum(column.width for column, _ in more)
        cells: list[tuple[a.Column, Callable[[Row], str]]] = [
            (a.Column("Tập thể", room), lambda row: self._recipient(row.record))
        ]
        if title.recipient == "individual":
            cells = [
                (a.Column("Họ và tên", room // 2), lambda row: self._named(row.record)),
                (
                    a.Column("Chức vụ, đơn vị", room - room // 2),
                    lambda row: _position(row.record, self._division_kind),
                ),
            ]
        cells += more
        lines = tuple(
            (str(number), *(cell(row) for _, cell in cells)) for number, row in enumerate(rows, 1)
        )
        if erased := self._sitting.erased[title.short]:
            who = f"{erased:02} {_RECIPIENTS[title.recipient]} {_ERASED}"
            lines += (("", who, *[""] * (len(cells) - 1)),)
        return a.Table(
            title.name_vi, (_NUMBER, *(column for column, _ in cells)), lines, is_introduced=True
        )

    def _number_and_day(self, sign: str, symbol: str) -> tuple[str, date | None]:
        """Return a paper's typed number, completed with its type and symbol, and its date."""
        number = self._details.line("so", "Số", SHORT_BLANK)
        return complete_number(number, f"{sign}-{symbol}"), self._details.day("ngay", "Ngày")

    @property
    def _symbol(self) -> str:
        return self._line(
            "ky-hieu/", "Chữ viết tắt tên cơ quan", self._sitting.usual_symbol, SHORT_BLANK
        )

    @property
    def _council_symbol(self) -> str:
        return self._line(
            f"ky-hieu/{self._sitting.office}-hoi-dong", "Chữ viết tắt tên Hội đồng", "HĐTĐKT"
        )

    @property
    def _decision_number(self) -> str:
        return complete_number(self._texts["number"] or SHORT_BLANK, f"QĐ-{self._symbol}")

    @property
    def _other_decisions(self) -> str:
        others = self._sitting.decisions.others(self._sitting.part)
        return ", ".join(each.decision.decision for each in others)

    def _letterhead(self, number: str, day: date | None) -> a.Letterhead:
        usual = self._texts["parent"] or self._sitting.letterhead.parent
        parent = self._line("chu-quan/", "Cơ quan chủ quản", usual, "")
        place = a.place_and_date(self._place, day)
        return a.Letterhead(parent, self._office, number and f"Số: {number}", place=place)

    def _council_letterhead(self, number: str, day: date | None) -> a.Letterhead:
        return a.Letterhead(
            self._office,
            "Hội đồng Thi\u00a0đua\u00a0-\u00a0Khen\u00a0thưởng",
            number and f"Số: {number}",
            place=a.place_and_date(self._place, day),
        )

    def _bases(self) -> tuple[str, ...]:
        basis = self._sitting.rules.basis
        laws = emulation_law(self._sitting.details.day or self._sitting.today)
        return (*laws, *([] if laws[0].startswith(basis) else [expand_legal_reference(basis)]))

    def _head_signs(self, roles: tuple[str, ...], recipient: str) -> tuple[a.Block, ...]:
        return signature_block(a.Signature(roles, name=self._head_name), recipients=(recipient,))

    def _candidates(self, title: Honour) -> list[Row]:
        return [
            row
            for row in self._sitting.rows.values()
            if (result := row.results.get(title.short))
            and (result.verdict >= Verdict.IF_GRANTED or result.is_granted)
            and result.outcome not in {"decided", "left-out", "unchosen"}
            and not (title.upward and result.outcome == "declined")
        ]

    def _quota(self, title: Honour) -> Iterator[a.Block]:
        if places := self._sitting.places.get(title.short):
            yield a.Paragraph(
                f"Các trường hợp có dấu (*) được xét trong chỉ tiêu: nhiều nhất {places.free} {_RECIPIENTS[title.recipient]}, "
                f"lấy theo số phiếu{'; bằng phiếu thì ưu tiên nữ' * places.quota.women_first}."
            )

    def _grounds(self, title: Honour) -> Callable[[Row], str]:
        def grounds(row: Row) -> str:
            result, places = row.results[title.short], self._sitting.places.get(title.short)
            if result.outcome == "exception":
                return row.record.entry(title.short).reason
            route = next(route for route in result.routes if route.number == result.route)
            names = {each.short: each.name_vi for each in self._sitting.rules.titles}
            text = "; ".join(
                filter(
                    None, (_achievement(c, row.record, self._sitting, names) for c in route.checks)
                )
            )
            is_limited = places is not None and result.route >= places.quota.first_route
            return text[:1].upper() + text[1:] + " (*)" * is_limited

        return grounds

    def slip(self) -> Iterator[a.Block]:
        # The slip is for the meeting that the minutes record.
        self._begin("bien-ban")
        yield self._council_letterhead("", self._details.day("ngay", "Ngày"))
        yield a.Title("PHIẾU BẦU", f"Xét danh hiệu thi đua, khen thưởng năm {self._year}")
        yield a.Paragraph("Đánh dấu X vào một trong hai ô của mỗi dòng.")
        voted = [
            (t, rows)
            for t in self._sitting.rules.titles
            if t.votes is not None and (rows := self._candidates(t))
        ]
        for numeral, (title, rows) in zip(_numerals(voted), voted, strict=False):
            yield a.Heading(f"{numeral}{self._full_name(title)}")
            yield from self._quota(title)
            boxes = [
                (a.Column(heading, 19), lambda _: "") for heading in ("Đồng ý", "Không đồng ý")
            ]
            yield self._list(
                title, rows, (a.Column("Thành tích", 40), self._grounds(title)), *boxes
            )

    def minutes(self) -> Iterator[a.Block]:
        sitting, size = self._sitting, self._sitting.council_size or SHORT_BLANK
        details, (number, day) = self._details, self._number_and_day("BB", self._council_symbol)
        chair = self._office_key("chu-tich-hoi-dong"), "Chủ tịch Hội đồng"
        secretary = self._office_key("thu-ky-hoi-dong"), "Thư ký Hội đồng"
        yield self._council_letterhead(number, day)
        yield a.DRAFT_NOTICE
        yield a.Title("BIÊN BẢN", f"Họp xét danh hiệu thi đua, khen thưởng năm {self._year}")
        start = details.line("gio", "Giờ bắt đầu, ví dụ 8 giờ 30", f"{SHORT_BLANK} giờ")
        yield a.Paragraph(f"Thời gian: {start}, {format_date(day)}.")
        yield a.Paragraph(end_with_full_stop(f"Địa điểm: {details.line('dia-diem', 'Địa điểm')}"))
        present = details.line("co-mat", "Số thành viên có mặt", SHORT_BLANK)
        yield a.Paragraph(
            f"{_COUNCIL} {self._office} có {size} thành viên; có mặt {present} thành viên."
        )
        yield a.Paragraph(f"Chủ trì: {details.person(*chair)}")
        yield a.Paragraph(f"Thư ký: {details.person(*secretary)}")
        considered = [
            (title, rows)
            for title in sitting.rules.titles
            if (rows := self._candidates(title)) or sitting.erased[title.short]
        ]
        for numeral, (title, rows) in zip(_numerals(considered), considered, strict=False):
            yield a.Heading(
                f"{numeral}{self._full_name(title)}{' (trình cấp trên)' * title.upward}"
            )
            more: list[tuple[a.Column, Callable[[Row], str]]] = []
            if title.votes is not None:
                needed = votes_needed(title, sitting.council_size) or SHORT_BLANK
                yield a.Paragraph(
                    f"Hội đồng bỏ phiếu; cần ít nhất {needed} phiếu đồng ý ({title.votes}% số thành viên)."
                )
                more.append((a.Column("Số phiếu", 16, figures=True), partial(self._votes, title)))
            yield from self._quota(title)
            more.append((a.Column("Kết luận", 44), partial(self._conclusion, title)))
            yield self._list(title, rows, *more)
        for title in sitting.rules.titles:
            if unknown := [
                self._named(row.record) for row in sitting.unknown_rows if _lacks_data(row, title)
            ]:
                award = _award(with_fields(title, {"name_vi": self._full_name(title)}))
                yield a.Paragraph(f"Chưa đủ số liệu để xét {award} đối với: {'; '.join(unknown)}.")
        if held := [self._named(row.record) for row in sitting.rows.values() if row.record.on_hold]:
            yield a.Paragraph(f"Chưa xét trong đợt này: {'; '.join(held)}.")
        end = details.line("gio-ket-thuc", "Giờ kết thúc", f"{SHORT_BLANK} giờ")
        yield a.Paragraph(
            f"Hội đồng trình {self._head.in_full} xem xét, quyết định. Cuộc họp kết thúc lúc {end} cùng ngày./."
        )
        yield a.Signatures(
            (
                a.Signature(("Thư ký",), name=details.signer(*secretary)),
                a.Signature(("Chủ tịch Hội đồng",), name=details.signer(*chair)),
            )
        )

    def _votes(self, title: Honour, row: Row) -> str:
        votes = row.record.entry(title.short).votes
        return SHORT_BLANK if votes is None else f"{votes}/{self._sitting.council_size}"

    def _conclusion(self, title: Honour, row: Row) -> str:
        result = row.results[title.short]
        if result.is_open:
            return SHORT_BLANK
        mark = " (*)" * self._grounds(title)(row).endswith("(*)")
        if result.outcome == "exception":
            return f"Ngoại lệ theo ý kiến thủ trưởng: {row.record.entry(title.short).reason}"
        return ("Đề nghị tặng" if result.is_granted else outcome_words(title, result)[0].vi) + mark

    def _annex(
        self,
        of: str,
        about: str,
        awards: Sequence[tuple[Honour, list[Row]]],
        issued: tuple[str, date | None],
        *,
        has_grounds: bool,
    ) -> Iterator[a.Block]:
        issuer = self._head.in_full if of == "Quyết định" else self._office
        yield a.Annex(
            "DANH SÁCH", about, of, f"số {issued[0]} {format_date(issued[1])} của {issuer}"
        )
        for numeral, (title, rows) in zip(_numerals(awards), awards, strict=False):
            count = self._sitting.recipient_count(title)
            yield a.Heading(
                f"{numeral}{self._full_name(title)} ({count:02} {_RECIPIENTS[title.recipient]})"
            )
            yield self._list(
                title, rows, *([(a.Column("Thành tích", 62), self._grounds(title))] * has_grounds)
            )

    def _correction_note(self) -> Iterator[a.Block]:
        sitting = self._sitting
        if sitting.signed and not sitting.is_signed:
            yield a.Note(
                f"Bản này khác Quyết định số {sitting.signed.decision} đã ghi sổ; nội dung đính chính chưa được ký."
            )
        elif day := sitting.corrected_on:
            yield a.Note(
                f"Quyết định đã được đính chính {document_date(day)}; bản này in theo nội dung sau đính chính."
            )

    def decision(self) -> Iterator[a.Block]:
        sitting = self._sitting
        text = self._line(
            "chuc-nang/",
            "Văn bản quy định chức năng, nhiệm vụ (loại, số, ngày, cơ quan ban hành)",
            self._texts["powers"],
        )
        powers = f"{expand_legal_reference(text)} quy định chức năng, nhiệm vụ, quyền hạn của {self._office}"
        number = self._decision_number
        yield self._letterhead(number, sitting.details.day)
        yield a.DRAFT_NOTICE
        who, is_single = _recipients(self._own), len(self._own) == 1
        what = _award(self._own[0][0]) if is_single else "danh hiệu thi đua và khen thưởng"
        yield a.Title("QUYẾT ĐỊNH", f"Về việc tặng {what} năm {self._year}")
        yield from self._correction_note()
        yield a.Heading(self._head.in_full.upper(), centred=True)
        yield a.LegalBases((*self._bases(), powers), f"{_COUNCIL} {self._office}")
        yield a.Heading("QUYẾT ĐỊNH:", centred=True)
        merit = f"đã có thành tích trong năm {self._year} (có danh sách kèm theo)"
        conferred = tuple(
            f"Tặng {_counted(title, sitting.recipient_count(title))}" for title, _ in self._own
        )
        if is_single:
            yield a.Paragraph(f"{conferred[0]} {merit}.", "Điều 1.")
        else:
            yield a.Paragraph(f"Khen thưởng các {who} {merit}:", "Điều 1.")
            yield a.BulletList(conferred)
        yield a.Paragraph(
            f"Tiền thưởng tính theo mức lương cơ sở {self._money(sitting.salary)} đồng, chi từ quỹ thi đua, khen thưởng của cơ quan:",
            "Điều 2.",
        )
        yield a.BulletList(
            tuple(
                f"{title.name_vi}: {self._money(sitting.rules.reward(title, sitting.salary))} đồng/{_RECIPIENTS[title.recipient]}"
                for title, _ in self._own
                if title.multiple != 0
            )
        )
        is_whole = all(title.multiple is not None for title, _ in self._own)
        deducted = sitting.deducted
        less = f", trừ số tiền đã chi theo Quyết định số {self._other_decisions} ({display_number(deducted)} đồng)"
        is_known = is_whole and sitting.salary
        total = amount_with_words(sitting.total) if is_known else f"{self._money(0)} đồng"
        highest = f"{who.capitalize()} đạt nhiều danh hiệu thi đua được nhận tiền thưởng của danh hiệu cao nhất{less * bool(deducted)}. "
        yield a.Paragraph(
            f"{highest if deducted or not is_single else ''}Tổng số tiền thưởng là {total}."
        )
        yield a.Paragraph(
            f"Quyết định này có hiệu lực kể từ ngày ký. Người đứng đầu các bộ phận có liên quan và các {who} có tên tại Điều 1 chịu trách nhiệm thi hành Quyết định này./.",
            "Điều 3.",
        )
        yield from self._head_signs(self._roles, "Như Điều 3")
        yield from self._annex(
            "Quyết định",
            f"{who.capitalize()} được khen thưởng năm {self._year}",
            self._own,
            (number, sitting.details.day),
            has_grounds=False,
        )

    @staticmethod
    def _money(amount: int) -> str:
        return display_number(amount) if amount else SHORT_BLANK * 3

    def proposal(self) -> Iterator[a.Block]:
        superior, issued = (
            submission_addressee(self._superior),
            self._number_and_day("TTr", self._symbol),
        )
        self._begin("bien-ban")
        minutes, met_on = self._number_and_day("BB", self._council_symbol)
        yield self._letterhead(*issued)
        yield a.DRAFT_NOTICE
        yield a.Title("TỜ TRÌNH", f"Về việc đề nghị khen thưởng năm {self._year}")
        yield a.Addressees((superior,))
        yield a.LegalBases(self._bases())
        yield a.Paragraph(
            f"Trên cơ sở kết quả họp {_COUNCIL} {format_date(met_on)} (Biên bản số {minutes}), {self._office} kính trình {superior} xem xét:"
        )
        own, lines, steps = signer_title_for_organisation(issuing_body(superior)).in_full, [], {}
        for title, rows in self._upward:
            name, issuer = self._conferred(title)
            award = _counted(with_fields(title, {"name_vi": name}), len(rows))
            is_own = is_same_name(issuer, own)
            lines.append(f"Quyết định tặng {award}" if is_own else f"Trình {issuer} tặng {award}")
            steps[is_own] = "quyết định" if is_own else "trình cấp có thẩm quyền khen thưởng"
        yield a.BulletList(tuple(lines))
        yield a.Paragraph(
            "Hồ sơ kèm theo gồm: danh sách đề nghị khen thưởng, biên bản họp Hội đồng và báo cáo thành tích của các trường hợp được đề nghị."
        )
        asked = " và ".join(steps[key] for key in sorted(steps, reverse=True))
        yield a.Paragraph(f"Kính trình {superior} xem xét, {asked}./.")
        yield from self._head_signs(roles_for_body(self._office, self._roles), "Như trên")
        yield from self._annex(
            "Tờ trình",
            f"{_recipients(self._upward).capitalize()} đề nghị khen thưởng năm {self._year}",
            self._upward,
            issued,
            has_grounds=True,
        )

    def payments(self) -> Iterator[a.Block]:
        sitting, day = self._sitting, self._sitting.details.day
        paid = sorted(
            ((key, row) for key, row in sitting.rows.items() if sitting.rewards[key]),
            key=lambda pair: pair[1].record.recipient != "division",
        )
        lines = [
            (
                str(number),
                self._named(row.record),
                _division(row.record.division, self._division_kind),
                "; ".join(t.name_vi for t in paid_titles(sitting.rules, row.granted))
                + f" (đã trừ {display_number(sitting.deductions[key])} đồng chi theo Quyết định số {self._other_decisions})"
                * bool(sitting.deductions[key]),
                display_number(sitting.rewards[key]),
                "",
            )
            for number, (key, row) in enumerate(paid, 1)
        ]
        if rest := sitting.total - sum(sitting.rewards.values()):
            erased = [(title, rows) for title, rows in self._own if sitting.erased[title.short]]
            who = f"{_recipients(erased).capitalize()} {_ERASED}"
            titles = "; ".join(f"{t.name_vi} ({sitting.erased[t.short]:02})" for t, _ in erased)
            lines.append(("", who, "", titles, display_number(rest), ""))
        widths = {"Tập thể, cá nhân": 38, "Đơn vị": 26, "Danh hiệu, khen thưởng": 28}
        columns = (
            _NUMBER,
            *map(a.Column, widths, widths.values(), strict=False),
            a.Column("Số tiền (đồng)", 26, figures=True),
            a.Column("Ký nhận", 30),
        )
        yield self._letterhead("", self._details.day("ngay", "Ngày lập"))
        yield a.DRAFT_NOTICE
        yield a.Title("DANH SÁCH", f"Chi tiền thưởng năm {self._year}")
        yield from self._correction_note()
        yield a.Table(
            "",
            columns,
            (*lines, ("", "Tổng cộng", "", "", display_number(sitting.total), "")),
            has_total=True,
            row_height=_HEIGHT_TO_SIGN,
            is_introduced=True,
        )
        yield a.Paragraph(f"Bằng chữ: {amount_in_words(sitting.total)}.")
        yield a.Paragraph(
            f"Chi theo Quyết định số {self._decision_number} {document_date(day) if day else DOTS} của {self._head.in_full}./."
        )
        yield a.Signatures(
            (
                self._signs("Người lập", "nguoi-lap", "Người lập danh sách chi"),
                self._signs("Kế toán", "ke-toan", "Kế toán"),
                a.Signature(self._roles, name=self._head_name),
            )
        )

    def certificates(self) -> dict[str, Certificate]:
        """Return the certificates of the decision as it was signed, by row and title. An erased row has none."""
        signed = self._sitting.signed_sheet
        if signed is None:
            return {}
        decision, serials = signed.decision, self._sitting.decisions.serials[signed.sheet.root]
        self._begin("in")
        usual = (
            self._texts["achievement"]
            or f"Đã có thành tích trong phong trào thi đua năm {self._year}"
        )
        achievement = self._line("thanh-tich", "Thành tích ghi trên bằng, giấy", usual)
        signer, place = self._signer(decision.name_vi), self._place
        return {
            f"{row}-{index}": Certificate(
                issuer=signer.issuer,
                award=title.name_vi,
                is_title=title.kind == "title",
                recipient=self._recipient(record),
                belongs_to=", ".join(
                    filter(None, (_position(record, self._division_kind), decision.name_vi))
                ),
                achievement=achievement,
                decision_number=decision.decision,
                decided_on=decision.decided_on,
                place=place,
                signer_title="\n".join(signer.roles),
                signer_name=signer.name,
                serial=serials[row, title.short],
            )
            for index, title in enumerate(certified_titles(signed.rules))
            for row, record in signed.records.items()
            if (row, title.short) in serials
        }


DOCUMENTS: Final[Mapping[str, tuple[Word, Callable[[Papers], Iterator[a.Block]]]]] = {
    "phieu-bau": (Word("Phiếu bầu", "Voting slip"), Papers.slip),
    "bien-ban": (Word("Biên bản họp Hội đồng", "Council's minutes"), Papers.minutes),
    "quyet-dinh": (Word("Quyết định", "Decision"), Papers.decision),
    "to-trinh": (Word("Tờ trình cấp trên", "Proposal to the superior"), Papers.proposal),
    "chi-thuong": (Word("Danh sách chi thưởng", "Payment list"), Papers.payments),
}
