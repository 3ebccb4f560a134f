"""What every paper of a year draws on: the read models at one position, names as people write them, the usual openings."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date
from functools import cached_property
from typing import TYPE_CHECKING, Any, Final

from services.portal.documents.blocks import (
    DOTS,
    FEW,
    Bases,
    Block,
    Head,
    Heading,
    Items,
    Line,
    Notice,
    Paper,
    Signature,
    Signatures,
    Title,
    To,
    dated,
)
from services.reporting.projections.awards import awards_of
from services.reporting.projections.ballot_queries import nominations_of
from services.reporting.projections.cycles import steps
from services.reporting.projections.leading import Leading, leading
from services.reporting.projections.letterheads import letterhead
from services.reporting.projections.rules import regulation, rulebook
from services.reporting.projections.timeline import newest_moment
from services.reporting.projections.unit_queries import members, names
from thidua.clock import LOCAL, local_day, parse_instant, start_of_local_day

if TYPE_CHECKING:
    from collections.abc import Iterable
    from datetime import datetime

    from services.portal.documents.boxes import Boxes
    from services.portal.rendering.speech import Speech
    from services.reporting.projections.awards import Award
    from services.reporting.projections.rules import Rulebook
    from services.reporting.projections.unit_queries import Names
    from services.reporting.reading import Reading
    from services.reporting.rows import Row
    from thidua.contracts import units as u

_DRAFT: Final = Notice("BẢN NHÁP, chưa có giá trị: điền các chỗ chấm, ký, rồi xóa dòng này.")
_TWO_DIGITS: Final = 2
_KINDS: Final = {
    "CT": "Chỉ thị",
    "HD": "Hướng dẫn",
    "KH": "Kế hoạch",
    "NĐ": "Nghị định",
    "NQ": "Nghị quyết",
    "QĐ": "Quyết định",
    "TT": "Thông tư",
}
"""Kinds of documents that people write short before a number, and papers name in full."""


@dataclass(frozen=True)
class Facts:
    """
    The facts of one paper: the year *cycle*, and *about* what in it: a unit, a ballot, a title; empty for the whole year.

    *say* is the Vietnamese speech of the same reading and year.
    """

    read: Reading
    cycle: str
    about: str
    say: Speech
    boxes: Boxes

    @cached_property
    def authority(self) -> str:
        """The code of the authority."""
        return self.cycle.split("/")[0]

    @cached_property
    def cluster(self) -> str:
        """The cluster's name."""
        return self.say.full(self.cycle.split("/")[1])

    @cached_property
    def year(self) -> int:
        """The year."""
        return int(self.cycle.split("/")[2])

    @cached_property
    def year_named(self) -> str:
        """What stands after the word *năm*: the year, or that it is a school year."""
        return self.say.year(self.year)

    def own(self, ours: str) -> str:
        """Our own words in the cluster's terms; nothing that somebody else wrote."""
        return self.say.terms.say(ours)

    @cached_property
    def members(self) -> str:
        """Who gets the cluster's own papers."""
        return self.own("Các đơn vị trong Cụm")

    @cached_property
    def head(self) -> str:
        """What the head of a member is called, who signs for it."""
        return self.say.terms.head

    @cached_property
    def now(self) -> datetime:
        """The arrival of the last entry."""
        return newest_moment(self.read) or start_of_local_day(date(self.year, 1, 1))

    @cached_property
    def regulation(self) -> u.RegulationIssuedV2 | None:
        """The authority's rules for the year."""
        return regulation(self.read, self.authority, self.year)

    @cached_property
    def rulebook(self) -> Rulebook | None:
        """The cluster's rules."""
        return rulebook(self.read, self.cycle)

    @cached_property
    def leading(self) -> Leading:
        """Who leads the cluster."""
        return leading(self.read, self.cycle)

    @cached_property
    def units(self) -> list[str]:
        """The members on the day of the last entry, or at the end of the year when that is over."""
        last = local_day(self.now)
        last = min(last, self.say.terms.last_day(self.year))
        return members(self.read, self.authority, self.cycle.split("/")[1], last)

    @cached_property
    def awards(self) -> list[Award]:
        """Proposals and decisions of the year."""
        return awards_of(self.read, self.cycle).rows

    @cached_property
    def proposed(self) -> list[Award]:
        """What the cluster itself proposed."""
        return [one for one in self.awards if one.order is not None]

    @cached_property
    def nominations(self) -> list[dict[str, Any]]:
        """Who was named for what."""
        return nominations_of(self.read, self.cycle)

    @cached_property
    def _names(self) -> Names:
        return names(self.read)

    def unit(self, code: str, on: date | None = None) -> str:
        """A unit's full name, on a day if that is given."""
        return self._names.full(code, on)

    def list(self, codes: Iterable[str]) -> str:
        """Units by their short names."""
        return ", ".join(self._names.short(code) for code in codes)

    def step(self, unit: str, step: str) -> Row | None:
        """What a unit said when it took a step of the year."""
        return self.read.one(steps, cycle=self.cycle, unit=unit, step=step)

    def paper(self, title: str, *blocks: Block, source: str = "") -> Paper:
        """A paper of these blocks, made at the last entry."""
        return Paper(f"{title}, {self.cycle}", self.now, blocks, source)

    def by_cluster(
        self, sign: str, kind: str, subject: str, *, to: str | None = None
    ) -> tuple[Block, ...]:
        """The opening of a paper that the cluster issues: head, title, grounds."""
        number = f"Số: {FEW}/{sign}-{FEW}"
        place = dated(letterhead(self.read, self.leading.chair).place)
        head = Head(self.say.full(self.authority), self.cluster, number, place=place)
        return self._opening(head, kind, subject, to)

    def by_unit(
        self, sign: str, kind: str, subject: str, *, to: str | None = None
    ) -> tuple[Block, ...]:
        """The opening of a paper that the unit in question issues, under its letterhead; blanks where it has set none."""
        known = letterhead(self.read, self.about)
        parent, number = (
            known.parent or FEW * 5,
            f"Số: {FEW}/{sign}-{known.symbol or FEW}",
        )
        head = Head(parent, self.unit(self.about), number, place=dated(known.place))
        return self._opening(head, kind, subject, to)

    def by_authority(
        self, sign: str, kind: str, subject: str, *, issuer: str | None = None
    ) -> tuple[Block, ...]:
        """The opening of a paper that the authority issues, or another *issuer* under its regulation."""
        head = Head("", issuer or self.say.full(self.authority), f"Số: {FEW}/{sign}-{FEW}")
        bases = (in_words(self.regulation.basis), DOTS) if self.regulation else (DOTS,)
        return head, _DRAFT, Title(kind, subject), Bases(bases)

    def letter(self, about: str, to: str) -> tuple[Block, ...]:
        """The opening of a letter of the authority: it has no title and no grounds."""
        number = f"Số: {FEW}/{FEW}-{FEW}"
        return Head("", self.say.full(self.authority), number, about), _DRAFT, To((to,))

    def _opening(self, head: Head, kind: str, subject: str, to: str | None) -> tuple[Block, ...]:
        told: list[Block] = [head, _DRAFT, Title(kind, subject)]
        if to is not None:
            told.append(To((to,)))
        if self.bases:
            told.append(Bases(self.bases))
        return tuple(told)

    @cached_property
    def bases(self) -> tuple[str, ...]:
        """What the year rests on: regulation and rulebook."""
        known = (self.regulation, self.rulebook and self.rulebook.rules)
        return tuple(in_words(each.basis) for each in known if each)

    def signed_by_chair(self, *recipients: str) -> tuple[Block, ...]:
        """Where the chair signs for the cluster."""
        chair = self.leading.chair
        ours = map(self.own, ("TM. Cụm thi đua", "Cụm trưởng"))
        roles = (*ours, *([self.unit(chair)] if chair else []))
        return signed(Signature(roles), recipients=recipients)


def signed(*places: Signature, recipients: Iterable[str] = ()) -> tuple[Block, ...]:
    """Places to sign, and to whom the paper goes."""
    lines = [f"- {name};" for name in recipients or (DOTS,)]
    return (Signatures(places, (*lines, f"- Lưu: VT, {FEW}.")),)


def listed(lead: Line | Heading, texts: Iterable[str]) -> tuple[Block, ...]:
    """A list under its first line; nothing where it is empty."""
    items = tuple(texts)
    return (lead, Items(items)) if items else ()


def paragraphs(written: str | None) -> tuple[Line, ...]:
    """What somebody wrote, with its breaks; a blank where nobody did."""
    lines = (line.strip() for line in (written or "").splitlines())
    return tuple(Line(line) for line in lines if line) or (Line(DOTS),)


def in_words(basis: str) -> str:
    """A ground with its kind in full: ``Thông tư số 07/2019/TT-BVHTTDL`` where somebody wrote ``TT 07/2019/TT-BVHTTDL``."""
    kind, _, number = basis.partition(" ")
    return f"{_KINDS[kind]} số {number}" if kind in _KINDS and number[:1].isdigit() else basis


def absentees(units: Iterable[str], named: str) -> str:
    """Who was absent, by the names in *named*; nobody is said in words."""
    many = len(tuple(units))
    return f"Vắng {many} đơn vị: {named}" if many else "Vắng: không"


def in_full(day: date | str | None) -> str:
    """A day or the local day of a moment as papers write it: ``ngày 05 tháng 02 năm 2021``; a blank when there is none."""
    if day is None:
        return f"ngày {FEW} tháng {FEW} năm {FEW}"
    if isinstance(day, str):
        day = local_day(parse_instant(day)) if "T" in day else date.fromisoformat(day)
    month = f"{day.month:02}" if day.month <= _TWO_DIGITS else f"{day.month}"
    return f"ngày {day.day:02} tháng {month} năm {day.year}"


def at_hour(moment: str | None) -> str:
    """A moment as papers write it: ``08 giờ 00, ngày 21 tháng 11 năm 2020``."""
    if moment is None:
        return f"{FEW} giờ {FEW}, {in_full(None)}"
    local = parse_instant(moment).astimezone(LOCAL)
    return f"{local:%H} giờ {local:%M}, {in_full(local.date())}"
