"""The data and text helpers shared by all document builders: read models, names and standard openings."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date
from functools import cached_property
from typing import TYPE_CHECKING, Any, Final

from services.portal.documents.blocks import (
    DOTS,
    SHORT_BLANK,
    Addressees,
    Block,
    Heading,
    Items,
    LegalBases,
    Letterhead,
    Line,
    Notice,
    Paper,
    Signature,
    Signatures,
    Title,
    place_and_date,
)
from services.reporting.projections.awards import awards_of
from services.reporting.projections.ballot_queries import nominations_of
from services.reporting.projections.cycles import steps
from services.reporting.projections.leadership import ActingOfficers, acting_officers
from services.reporting.projections.letterheads import letterhead
from services.reporting.projections.rules import cycle_regulation, rulebook
from services.reporting.projections.timeline import last_arrival_time
from services.reporting.projections.unit_queries import members, names
from thidua.clock import LOCAL, local_day, parse_instant, start_of_local_day

if TYPE_CHECKING:
    from collections.abc import Iterable
    from datetime import datetime

    from services.portal.documents.ballot_archives import BallotArchiveCache
    from services.portal.rendering.formatting import Formatter
    from services.reporting.projections.awards import Award
    from services.reporting.projections.rules import Rulebook
    from services.reporting.projections.unit_queries import Names
    from services.reporting.rows import Row
    from services.reporting.snapshot import ReadSnapshot
    from thidua.contracts import units as u

_DRAFT_NOTICE: Final = Notice("BẢN NHÁP, chưa có giá trị: điền các chỗ chấm, ký, rồi xóa dòng này.")
_TWO_DIGITS: Final = 2
_LEGAL_DOCUMENT_TYPES: Final = {
    "CT": "Chỉ thị",
    "HD": "Hướng dẫn",
    "KH": "Kế hoạch",
    "NĐ": "Nghị định",
    "NQ": "Nghị quyết",
    "QĐ": "Quyết định",
    "TT": "Thông tư",
}
"""The full names of legal document types, by the abbreviation written before a document number."""


@dataclass(frozen=True)
class DocumentData:
    """
    The data source for building one official document of a cycle (a cluster's year).

    The field ``about`` names the document's subject: a unit, a ballot, a title or the whole year. The field
    ``formatter`` formats values in Vietnamese.
    """

    read: ReadSnapshot
    cycle: str
    about: str
    formatter: Formatter
    boxes: BallotArchiveCache

    @cached_property
    def authority(self) -> str:
        """The code of the authority."""
        return self.cycle.split("/")[0]

    @cached_property
    def cluster(self) -> str:
        """The cluster's name."""
        return self.formatter.full_name(self.cycle.rpartition("/")[0])

    @cached_property
    def year(self) -> int:
        """The cycle's year."""
        return int(self.cycle.split("/")[2])

    @cached_property
    def year_named(self) -> str:
        """The cycle's year as printed after the word *năm* (year): a calendar year or a school year."""
        return self.formatter.year(self.year)

    def own(self, ours: str) -> str:
        """
        Replace the standard terms in built-in Vietnamese text with the cluster's own terms.

        Never pass text that a user entered.
        """
        return self.formatter.terms.say(ours)

    @cached_property
    def members(self) -> str:
        """The phrase that stands for all member units in a document's list of recipients."""
        return self.own("Các đơn vị trong Cụm")

    @cached_property
    def head(self) -> str:
        """The job title of the person who signs for a member unit."""
        return self.formatter.terms.head

    @cached_property
    def now(self) -> datetime:
        """The time at which the latest log entry was received."""
        return last_arrival_time(self.read) or start_of_local_day(date(self.year, 1, 1))

    @cached_property
    def regulation(self) -> u.RegulationIssuedV3 | None:
        """The authority's regulation for the year."""
        return cycle_regulation(self.read, self.cycle)

    @cached_property
    def rulebook(self) -> Rulebook | None:
        """The cluster's rulebook for the year."""
        return rulebook(self.read, self.cycle)

    @cached_property
    def leading(self) -> ActingOfficers:
        """The cluster's current chair and deputy."""
        return acting_officers(self.read, self.cycle)

    @cached_property
    def units(self) -> list[str]:
        """
        The cluster's member units on the date of the latest log entry.

        If that date is outside the cycle's year, the nearest day of that year is used.
        """
        terms = self.formatter.terms
        first, last = date(self.year, terms.first_month, 1), terms.last_day(self.year)
        day = min(max(local_day(self.now), first), last)
        return members(self.read, self.authority, self.cycle.split("/")[1], day)

    @cached_property
    def awards(self) -> list[Award]:
        """The cycle's award proposals and decisions."""
        return awards_of(self.read, self.cycle).rows

    @cached_property
    def proposed(self) -> list[Award]:
        """The awards that the cluster itself proposed."""
        return [award for award in self.awards if award.order is not None]

    @cached_property
    def nominations(self) -> list[dict[str, Any]]:
        """The cycle's nominations for titles and offices."""
        return nominations_of(self.read, self.cycle)

    @cached_property
    def _display_names(self) -> Names:
        return names(self.read)

    def unit(self, code: str, on: date | None = None) -> str:
        """Return a unit's full name, optionally as of a given date."""
        return self._display_names.full(code, on)

    def list(self, codes: Iterable[str]) -> str:
        """Return the short names of units, separated by commas."""
        return ", ".join(self._display_names.short(code) for code in codes)

    def step(self, unit: str, step: str) -> Row | None:
        """Return the record that a unit completed a step of the year, such as its registration, or ``None``."""
        return self.read.first(steps, cycle=self.cycle, unit=unit, step=step)

    def paper(self, title: str, *blocks: Block, source: str = "") -> Paper:
        """
        Assemble a document from its parts, such as headings, paragraphs and tables.

        The document's creation time is the time of the latest log entry.
        """
        return Paper(f"{title}, {self.cycle}", self.now, blocks, source)

    def by_cluster(
        self, sign: str, kind: str, subject: str, *, to: str | None = None
    ) -> tuple[Block, ...]:
        """Return the opening of a document issued by the cluster: letterhead, title and legal bases."""
        number = f"Số: {SHORT_BLANK}/{sign}-{SHORT_BLANK}"
        place = place_and_date(letterhead(self.read, self.leading.chair).place)
        head = Letterhead(
            self.formatter.full_name(self.authority), self.cluster, number, place=place
        )
        return self._opening_blocks(head, kind, subject, to)

    def by_unit(
        self, sign: str, kind: str, subject: str, *, to: str | None = None
    ) -> tuple[Block, ...]:
        """
        Return the letterhead, title and legal bases that start a document issued by a unit.

        If the unit has not set its letterhead details, they are left blank.
        """
        details = letterhead(self.read, self.about)
        parent, number = (
            details.parent or SHORT_BLANK * 5,
            f"Số: {SHORT_BLANK}/{sign}-{details.symbol or SHORT_BLANK}",
        )
        head = Letterhead(
            parent, self.unit(self.about), number, place=place_and_date(details.place)
        )
        return self._opening_blocks(head, kind, subject, to)

    def by_authority(
        self, sign: str, kind: str, subject: str, *, issuer: str | None = None
    ) -> tuple[Block, ...]:
        """
        Return the letterhead, title and legal bases that start a document issued by the authority.

        The argument *issuer* replaces the authority's name in the letterhead.
        """
        head = Letterhead(
            "",
            issuer or self.formatter.full_name(self.authority),
            f"Số: {SHORT_BLANK}/{sign}-{SHORT_BLANK}",
        )
        bases = (expand_reference(self.regulation.basis), DOTS) if self.regulation else (DOTS,)
        return head, _DRAFT_NOTICE, Title(kind, subject), LegalBases(bases)

    def letter(self, about: str, to: str) -> tuple[Block, ...]:
        """Return the letterhead and addressee that start a letter from the authority."""
        number = f"Số: {SHORT_BLANK}/{SHORT_BLANK}-{SHORT_BLANK}"
        return (
            Letterhead("", self.formatter.full_name(self.authority), number, about),
            _DRAFT_NOTICE,
            Addressees((to,)),
        )

    def _opening_blocks(
        self, head: Letterhead, kind: str, subject: str, to: str | None
    ) -> tuple[Block, ...]:
        blocks: list[Block] = [head, _DRAFT_NOTICE, Title(kind, subject)]
        if to is not None:
            blocks.append(Addressees((to,)))
        if self.bases:
            blocks.append(LegalBases(self.bases))
        return tuple(blocks)

    @cached_property
    def bases(self) -> tuple[str, ...]:
        """The legal bases of the year: the regulation and the rulebook."""
        sources = (self.regulation, self.rulebook and self.rulebook.rules)
        return tuple(expand_reference(each.basis) for each in sources if each)

    def signed_by_chair(self, *recipients: str) -> tuple[Block, ...]:
        """Return the signature area of a document that the chair signs for the cluster."""
        chair = self.leading.chair
        ours = map(self.own, ("TM. Cụm thi đua", "Cụm trưởng"))
        roles = (*ours, *([self.unit(chair)] if chair else []))
        return signature_block(Signature(roles), recipients=recipients)


def signature_block(*places: Signature, recipients: Iterable[str] = ()) -> tuple[Block, ...]:
    """Return the signature area at the end of a document, with the list of those who receive a copy."""
    lines = [f"- {name};" for name in recipients or (DOTS,)]
    return (Signatures(places, (*lines, f"- Lưu: VT, {SHORT_BLANK}.")),)


def list_with_lead(lead: Line | Heading, texts: Iterable[str]) -> tuple[Block, ...]:
    """Return an introductory line and a list of items for a document, or nothing if there are no items."""
    items = tuple(texts)
    return (lead, Items(items)) if items else ()


def paragraphs(written: str | None) -> tuple[Line, ...]:
    """Split user-entered text into paragraphs. If there is no text, return a blank to fill in by hand."""
    lines = (line.strip() for line in (written or "").splitlines())
    return tuple(Line(line) for line in lines if line) or (Line(DOTS),)


def expand_reference(basis: str) -> str:
    """Expand the document type in a legal reference, such as ``TT 07/2019`` to ``Thông tư số 07/2019``."""
    kind, _, number = basis.partition(" ")
    return (
        f"{_LEGAL_DOCUMENT_TYPES[kind]} số {number}"
        if kind in _LEGAL_DOCUMENT_TYPES and number[:1].isdigit()
        else basis
    )


def absentees(units: Iterable[str], named: str) -> str:
    """Return the line that lists the absent units, given their names, or states that none were absent."""
    count = len(tuple(units))
    return f"Vắng {count} đơn vị: {named}" if count else "Vắng: không"


def format_date(day: date | str | None) -> str:
    """Format a date or timestamp as ``ngày 05 tháng 02 năm 2021``, with blanks for ``None``."""
    if day is None:
        return f"ngày {SHORT_BLANK} tháng {SHORT_BLANK} năm {SHORT_BLANK}"
    if isinstance(day, str):
        day = local_day(parse_instant(day)) if "T" in day else date.fromisoformat(day)
    month = f"{day.month:02}" if day.month <= _TWO_DIGITS else f"{day.month}"
    return f"ngày {day.day:02} tháng {month} năm {day.year}"


def format_time(moment: str | None) -> str:
    """Format a timestamp as official documents do: ``08 giờ 00, ngày 21 tháng 11 năm 2020``."""
    if moment is None:
        return f"{SHORT_BLANK} giờ {SHORT_BLANK}, {format_date(None)}"
    local = parse_instant(moment).astimezone(LOCAL)
    return f"{local:%H} giờ {local:%M}, {format_date(local.date())}"
