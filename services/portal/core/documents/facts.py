"""The data and text helpers shared by all document builders: read models, names and standard openings."""

from __future__ import annotations

import re
from dataclasses import dataclass, field, replace
from datetime import date
from functools import cached_property
from typing import TYPE_CHECKING, Any, Final, Literal

from services.portal.core.documents.blocks import (
    DOTS,
    DRAFT_NOTICE,
    SHORT_BLANK,
    Addressees,
    Annex,
    Block,
    BulletList,
    DraftingInstruction,
    Heading,
    LegalBases,
    Letterhead,
    OfficialDocument,
    Paragraph,
    Signature,
    Signatures,
    Table,
    Title,
    place_and_date,
)
from services.portal.core.documents.details import Details
from services.portal.core.documents.signers import (
    Signer,
    is_peoples_committee,
    parent_by_name,
    roles_for_body,
    roles_for_chair,
    roles_for_delegate,
    signer_for,
    signer_title_for_organisation,
    statutory_head,
    symbol_by_name,
    title_issuer,
)
from services.reporting.projections.awards.awards import read_awards
from services.reporting.projections.conference.conferences import cluster_report
from services.reporting.projections.log.timeline import last_arrival_time
from services.reporting.projections.officers.leadership import ActingOfficers, acting_officers
from services.reporting.projections.recording.offices import Office, find_office
from services.reporting.projections.registry.letterheads import letterhead
from services.reporting.projections.registry.unit_queries import (
    get_name_lookup,
    list_cluster_members,
)
from services.reporting.projections.rulebook.rules import (
    cycle_regulation,
    find_rulebook,
    rulebooks,
)
from services.reporting.projections.scoring.ranking import (
    Ranking,
    find_ranking,
    rankings,
    rulebook_of_ranking,
)
from services.reporting.projections.voting.ballot_queries import list_nominations
from services.reporting.projections.year.cycles import steps
from thidua.clock import LOCAL, local_day, parse_instant, start_of_local_day
from thidua.contracts.base import next_year
from thidua.deciding._recording import is_same_name
from thidua.law.in_force import regime
from thidua.text import document_date, search_form

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence
    from datetime import datetime

    from services.portal.core.documents.ballot_archives import BallotArchiveCache
    from services.portal.core.rendering.formatting import Formatter
    from services.reporting.projections.awards.awards import Award
    from services.reporting.projections.conference.conferences import Conference
    from services.reporting.projections.pledge.pledge_queries import PledgeTarget
    from services.reporting.projections.registry.unit_queries import UnitNameLookup
    from services.reporting.projections.rulebook.rules import Rulebook
    from services.reporting.rows import Row
    from services.reporting.snapshot import ReadSnapshot
    from thidua.contracts import units as u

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
_DECISION_WORD: Final = re.compile(r"^(QĐ|Quyết định)( số)?:? +|,? ngày .*", re.IGNORECASE)
_HAS_DATE: Final = re.compile(r"ngày \d|\d/\d\d?/\d{4}")
_NO_TIME: Final = f"{SHORT_BLANK} giờ {SHORT_BLANK}"
_PRIME_MINISTER: Final = "Thủ tướng Chính phủ"


@dataclass(frozen=True)
class DocumentData:
    """
    The data source for building one official document of a cycle (a cluster's year).

    The field ``about`` names the document's subject: a unit, a ballot, a title or the whole year. The field
    ``formatter`` formats values in Vietnamese, and ``details`` fills what the log does not hold. A document whose
    ``cites_rules`` is false does not rest on the rules of the clusters.

    A document shows what was true when it was signed, so a builder first calls :meth:`as_of_date` with the date of
    the act that the document records.
    """

    read: ReadSnapshot
    cycle: str
    about: str
    formatter: Formatter
    boxes: BallotArchiveCache
    details: Details = field(default_factory=Details)
    signed_on: date | None = None
    cited_rulebook: int | Ranking | None = None
    cites_rules: bool = True

    def as_of_date(
        self, moment: date | str | None, rulebook: int | Ranking | None = None
    ) -> DocumentData:
        """
        Return a copy of this data source with the names, members, officers, targets and rulebook that applied at a given time.

        Pass ``None`` as the time if the documented act has not happened yet. Pass *rulebook* if the act cites
        a particular version of the rulebook, or a ranking, which keeps the rulebook of its time.
        """
        return replace(self, signed_on=to_day(moment) if moment else None, cited_rulebook=rulebook)

    def precedes_signing(self, moment: date | str | None) -> bool:
        """Return whether the time *moment* is not later than the document's signing date."""
        return moment is not None and (self.signed_on is None or to_day(moment) <= self.signed_on)

    @cached_property
    def document_date(self) -> date:
        """The date that the document describes: its signing date, or else today, but within the cycle's year."""
        return self.signed_on or self._clamp_to_cycle_year(local_day(self.latest_entry_time))

    def _clamp_to_cycle_year(self, day: date) -> date:
        terms = self.formatter.terms
        return min(max(day, date(self.year, terms.first_month, 1)), terms.last_day(self.year))

    def cycle_at_year_offset(self, offset: int) -> str:
        """Return the same cluster's cycle *offset* years later."""
        return next_year(self.cycle, self.year + offset)

    @cached_property
    def authority(self) -> str:
        """The code of the authority."""
        return self.cycle.split("/")[0]

    @cached_property
    def authority_name(self) -> str:
        """The name of the authority."""
        return self.formatter.full_name(self.authority)

    @cached_property
    def office(self) -> Office:
        """The office that keeps the records, whose letterhead the documents have."""
        return find_office(self.read, self.authority)

    def other_awarding_body(self, title: str) -> str | None:
        """Return the body that confers a title, which may be the cluster or dots, or ``None`` if the authority does."""
        titles = self.regulation.titles if self.regulation else ()
        names = self.cluster_name, self.authority_name, self.office.parent or ""
        return next((title_issuer(each, *names) for each in titles if each.code == title), None)

    def unknown_issuer_notices(self, titles: Iterable[str]) -> list[DraftingInstruction]:
        """Return a notice for each of the *titles* whose issuer is not fully known."""
        return [
            DraftingInstruction(
                f"Chưa rõ cấp quyết định tặng {self.formatter.title_or_office_name(title)}: hãy ghi đầy đủ ở thẻ Quy chế."
            )
            for title in dict.fromkeys(titles)
            if SHORT_BLANK in (self.other_awarding_body(title) or "")
        ]

    @cached_property
    def cluster(self) -> str:
        """The cluster's code."""
        return self.cycle.split("/")[1]

    @cached_property
    def cluster_name(self) -> str:
        """The cluster's name."""
        return self.formatter.full_name(self.cycle.rpartition("/")[0])

    @cached_property
    def year(self) -> int:
        """The cycle's year."""
        return int(self.cycle.split("/")[2])

    @cached_property
    def year_label(self) -> str:
        """The cycle's year as printed after the word *năm* (year): a calendar year or a school year."""
        return self.formatter.year(self.year)

    def apply_cluster_terms(self, ours: str) -> str:
        """
        Replace the standard terms in built-in Vietnamese text with the cluster's own terms.

        Never pass text that a user entered.
        """
        return self.formatter.terms.say(ours)

    @cached_property
    def all_members_phrase(self) -> str:
        """The phrase that stands for all member units in a document's list of recipients."""
        return self.apply_cluster_terms("Các đơn vị trong Cụm")

    @cached_property
    def chair_title_in_full(self) -> str:
        """The chair's title with the cluster's name, in which a word that they share is written once."""
        title, name = self.apply_cluster_terms("Cụm trưởng"), self.cluster_name
        *first, last = title.split()
        is_shared = name.casefold().startswith(f"{last.casefold()} ")
        return " ".join((*first, name) if is_shared else (title, name))

    @cached_property
    def unit_head_title(self) -> str:
        """The job title of the person who signs for a member unit."""
        return self.formatter.terms.head

    @cached_property
    def latest_entry_time(self) -> datetime:
        """The time at which the latest log entry was received."""
        return last_arrival_time(self.read) or start_of_local_day(date(self.year, 1, 1))

    @cached_property
    def regulation(self) -> u.RegulationIssuedV4 | None:
        """The authority's regulation for the year."""
        return cycle_regulation(self.read, self.cycle)

    @cached_property
    def rulebook(self) -> Rulebook | None:
        """The version of the cluster's rulebook that applies to the document."""
        if isinstance(self.cited_rulebook, Ranking):
            return rulebook_of_ranking(self.read, self.cited_rulebook)
        if self.cited_rulebook is not None:
            return find_rulebook(self.read, self.cycle, self.cited_rulebook)
        versions = reversed(self.read.rows(rulebooks, cycle=self.cycle))
        adopted = (find_rulebook(self.read, self.cycle, row["version"]) for row in versions)
        return next(
            (book for book in adopted if book and self.precedes_signing(book.rules.adopted_on)),
            None,
        )

    @cached_property
    def officers(self) -> ActingOfficers:
        """The cluster's chair and deputy on the document's date."""
        officers = acting_officers(self.read, self.cycle, self.document_date)
        # The first chair of a year that was entered afterwards may be dated later than its documents.
        return officers if officers.chair else acting_officers(self.read, self.cycle)

    @cached_property
    def units(self) -> list[str]:
        """The cluster's members on the document's date, or on the nearest day of the year, in the office's order."""
        day = self._clamp_to_cycle_year(self.document_date)
        return self.sort_as_listed(
            list_cluster_members(self.read, self.authority, self.cluster, day)
        )

    @cached_property
    def ranking(self) -> Ranking | None:
        """The ranking to print: the last one that was approved or reported to the authority, or else the latest."""
        rows = self.read.rows(rankings, cycle=self.cycle)
        versions = [row["version"] for row in rows if row["approved"]]
        if report := cluster_report(self.read, self.cycle):
            versions.append(report["ranking"])
        return find_ranking(self.read, self.cycle, max(filter(None, versions), default=None))

    @cached_property
    def awards(self) -> list[Award]:
        """The cycle's award proposals and decisions."""
        return read_awards(self.read, self.cycle).rows

    @cached_property
    def proposed_awards(self) -> list[Award]:
        """The awards that the cluster itself proposed."""
        return [award for award in self.awards if award.order is not None]

    @cached_property
    def nominations(self) -> list[dict[str, Any]]:
        """The cycle's nominations for titles and offices."""
        return list_nominations(self.read, self.cycle)

    @cached_property
    def _display_names(self) -> UnitNameLookup:
        return get_name_lookup(self.read)

    def unit_full_name(self, code: str) -> str:
        """Return a unit's full name on the document's date."""
        return self._display_names.full_name(code, self.document_date)

    def sort_as_listed(self, codes: Iterable[str]) -> list[str]:
        """Return the codes of units in the order of the office's list."""
        return self._display_names.sort_as_listed(codes, self.cycle)

    def join_unit_names(self, codes: Iterable[str]) -> str:
        """Return the full names of units as one phrase."""
        return join_names(map(self.unit_full_name, codes))

    def format_target(self, target: PledgeTarget) -> str:
        """Format a pledge target as it was on the document's date."""
        return self.formatter.format_pledge_target(
            target.sense, self.target_value(target), target.measure
        )

    def target_value(self, target: PledgeTarget) -> str:
        """Return the value of a pledge target on the document's date."""
        revised = [
            revision["value"]
            for revision in target.revisions
            if self.precedes_signing(revision["rx"])
        ]
        return str(revised[-1]) if revised else target.first_value

    def find_completed_step(self, unit: str, step: str) -> Row | None:
        """Return the database row that shows a unit completed a step of the year, such as its registration, or ``None``."""
        return self.read.first(steps, cycle=self.cycle, unit=unit, step=step)

    def assemble_document(self, title: str, *blocks: Block, source: str = "") -> OfficialDocument:
        """
        Assemble a document from its parts, such as headings, paragraphs and tables.

        The document's creation time is the time of the latest log entry.
        """
        blocks = tuple(_align_decimals(b) if isinstance(b, Table) else b for b in blocks)
        if isinstance(head := blocks[0], Letterhead):
            blocks = tuple(
                replace(b, cited=head.cited) if isinstance(b, Annex) else b for b in blocks
            )
        return OfficialDocument(
            f"{title}, {self.cycle}", self.latest_entry_time, blocks, source, self.signed_on
        )

    def cluster_document_opening(
        self,
        sign: str,
        kind: str,
        subject: str,
        *,
        to: str | None = None,
        dated: bool = False,
        number: str = "",
    ) -> tuple[Block, ...]:
        """
        Return the opening of a document issued by the cluster: letterhead, title and legal bases.

        If *dated* is true, the letterhead shows the date of the act instead of a blank for the day of issue.
        Pass the *number* if the log has it.
        """
        head = self._cluster_letterhead(sign, number, self.signed_on if dated else None)
        return self._opening_blocks(head, sign, kind, subject, to)

    def cite_minutes(self, conference: Conference) -> str:
        """Return the number and date of a conference's minutes, as their own letterhead has them."""
        own = self.details.of_document(f"{self.cluster}/bien-ban-hoi-nghi/{conference.conference}")
        minutes = replace(self, details=own).as_of_date(held_at(conference))
        return minutes._cluster_letterhead("BB", day=minutes.signed_on).cited

    def place_of(self, key: str, body: str) -> str:
        """Return the place of issue of a *body* for which the log has none."""
        return self.details.line(f"dia-danh/{key}", f"Địa danh: {body}", SHORT_BLANK * 3)

    def _symbol_of(self, key: str, body: str, assumed: str = "") -> str:
        return self.details.line(
            f"ky-hieu/{key}",
            f"Ký hiệu văn bản: {body}",
            SHORT_BLANK,
            assumed=symbol_by_name(body) or assumed,
        )

    def _parent_of(self, key: str, body: str) -> str:
        if (usual := parent_by_name(body)) == "":
            return ""
        return self.details.line(
            f"chu-quan/{key}", f"Cơ quan chủ quản: {body}", SHORT_BLANK * 5, assumed=usual or ""
        )

    def _letterhead(
        self, names: tuple[str, str], ending: str, place: str, number: str, day: date | None
    ) -> Letterhead:
        """Return a letterhead, and ask for the *number* and *day* that the log lacks. *ending* follows a bare number."""
        number = number or self.details.line("so", "Số văn bản", SHORT_BLANK)
        return Letterhead(
            *names,
            f"Số: {complete_number(number, ending)}",
            place=place_and_date(place, day or self.details.day("ngay", "Ngày ký")),
        )

    def _cluster_letterhead(
        self, sign: str, number: str = "", day: date | None = None
    ) -> Letterhead:
        office, name = self.office, self.cluster_name
        return self._letterhead(
            (office.parent or self.authority_name, name),
            f"{sign}-{office.symbol or self._symbol_of(self.cluster, name)}",
            self.issuing_place(name),
            number,
            day,
        )

    def _body_key(self, issuer: str | None) -> str:
        """Return the part of a detail's key that names the authority, or another *issuer*."""
        return slug(issuer) if issuer else self.authority

    def issuing_place(self, issuer: str | None) -> str:
        """Return the place at which the authority, or another *issuer*, signs."""
        if issuer == self.cluster_name:
            known = letterhead(self.read, self.officers.chair).place or self.office.place
            return known or self.place_of(self.cluster, issuer)
        known = None if issuer else self.office.place
        return known or self.place_of(self._body_key(issuer), issuer or self.authority_name)

    def _authority_letterhead(
        self, sign: str, issuer: str | None = None, number: str = "", day: date | None = None
    ) -> Letterhead:
        """Return the letterhead of the authority, or of another *issuer*. A letter has no *sign*."""
        body = issuer or self.authority_name
        symbol = (None if issuer else self.office.authority_symbol) or self._symbol_of(
            self._body_key(issuer), body, "" if issuer else self.authority
        )
        ending = f"{sign}-{symbol}"
        if not sign:
            division = self.details.line("don-vi-soan", "Ký hiệu đơn vị soạn thảo", SHORT_BLANK)
            ending = f"{symbol}-{division}"
        parent = self._parent_of(self._body_key(issuer), body) if parent_by_name(body) else ""
        return self._letterhead((parent, body), ending, self.issuing_place(issuer), number, day)

    def unit_document_opening(
        self, sign: str, kind: str, subject: str, *, to: str | None = None, unit: str | None = None
    ) -> tuple[Block, ...]:
        """
        Return the letterhead, title and legal bases that start a document issued by *unit*, by default the one it is about.

        What the unit has not set in its letterhead is asked for.
        """
        unit = unit or self.about
        known, office, name = letterhead(self.read, unit), self.office, self.unit_full_name(unit)
        if known.place is None and is_same_name(office.name_vi or "", name):
            known = known._replace(parent=office.parent or self.authority_name, place=office.place)
        parent = known.parent or self._parent_of(unit, name)
        symbol = known.symbol or self._symbol_of(unit, name)
        ending = f"{sign}-{symbol}"
        place = known.place or self.place_of(unit, name)
        head = self._letterhead((parent, name), ending, place, "", None)
        return self._opening_blocks(head, sign, kind, subject, to)

    def authority_document_opening(self, sign: str, kind: str, subject: str) -> tuple[Block, ...]:
        """Return the letterhead, title and legal bases that start a document issued by the authority."""
        head = self._authority_letterhead(sign)
        return head, DRAFT_NOTICE, Title(kind, subject), LegalBases(self._authority_legal_bases)

    def decision_opening(
        self,
        subject: str,
        proposer: str,
        issuer: str | None = None,
        decision: str | None = None,
        decided_on: str | None = None,
    ) -> tuple[Block, ...]:
        """
        Return the part of a decision before its first article. *issuer* is the deciding body, if not the authority.

        A *decision* that the log records keeps its number and date.
        """
        number = decision_number(decision or "")
        day = to_day(decided_on) if decision and decided_on else None
        if issuer == self.cluster_name:
            head = self._cluster_letterhead("QĐ", number, day)
            bases = (*self.emulation_law, *self.legal_bases)
        else:
            head = self._authority_letterhead("QĐ", issuer, number, day)
            # A superior does not rest its decision on the authority's regulation.
            own = () if issuer else self._authority_legal_bases
            bases = (self._powers_of(issuer), *self.emulation_law, *own)
        return (
            head,
            DRAFT_NOTICE,
            Title("QUYẾT ĐỊNH", subject),
            Heading(self.signer(issuer).issuer.upper(), centred=True),
            LegalBases(bases, proposer),
            Heading("QUYẾT ĐỊNH:", centred=True),
        )

    def _powers_of(self, issuer: str | None) -> str:
        """Return the text that gives the authority, or another *issuer*, its powers."""
        body, key = issuer or self.authority_name, f"chuc-nang/{self._body_key(issuer)}"
        if is_peoples_committee(body) or body == _PRIME_MINISTER:
            law = f"Luật Tổ chức {'Chính phủ' if body == _PRIME_MINISTER else 'chính quyền địa phương'}"
            return f"{law} {self.details.line(key, f'Ngày của {law} (ngày … tháng … năm …)', '')}".rstrip()
        what = f"quy định chức năng, nhiệm vụ, quyền hạn của {body}"
        typed = self.details.line(key, f"Văn bản {what} (loại, số, ngày, cơ quan ban hành)")
        return f"{expand_legal_reference(typed)} {what}"

    def _cite(self, basis: str) -> str:
        """Return a recorded legal basis, followed by the date and subject that the user adds if it has a number alone."""
        cited = expand_legal_reference(basis)
        if _HAS_DATE.search(cited) or "/" not in cited:
            return cited
        label = f"Phần tiếp theo của “Căn cứ {cited}”: ngày, cơ quan ban hành, trích yếu"
        return f"{cited} {self.details.line(f'can-cu/{slug(cited)}', label, '')}".rstrip()

    @cached_property
    def emulation_law(self) -> tuple[str, ...]:
        """The law on emulation and its implementing texts that were in force on the document's date."""
        return emulation_law(self.document_date)

    @cached_property
    def _authority_legal_bases(self) -> tuple[str, ...]:
        return (self._cite(self.regulation.basis),) if self.regulation and self.cites_rules else ()

    def letter_signature_blocks(self, *recipients: str) -> tuple[Block, ...]:
        """Return the signature area of a letter or notice, which is the authority's own and not its head's."""
        signer = self.signer(None)
        signs = Signature(roles_for_body(self.authority_name, signer.roles), name=signer.name)
        label = "Họ tên người ký thay, ký thừa lệnh"
        position = self.details.line(
            "chuc-vu-ky-thay", "Chức vụ người ký thay, ký thừa lệnh (nếu có)", ""
        )
        if self.details.line("nguoi-ky-thay", label, "") or position:
            roles = roles_for_delegate(self.authority_name, position or DOTS)
            signs = Signature(roles, name=self.details.signer("nguoi-ky-thay", label))
        return signature_block(signs, recipients=recipients)

    def authority_signature_blocks(
        self, *recipients: str, issuer: str | None = None
    ) -> tuple[Block, ...]:
        """Return the signature area of a decision that the head of the authority, or of *issuer*, signs."""
        if issuer == self.cluster_name:
            return self.chair_signature_blocks(*recipients)
        signer = self.signer(issuer)
        return signature_block(Signature(signer.roles, name=signer.name), recipients=recipients)

    def signer(self, issuer: str | None) -> Signer:
        """Return who signs for the authority, or for another *issuer*."""
        if issuer != self.cluster_name:
            body = issuer or self.authority_name
            return self._ask_signer(
                self._body_key(issuer), body, signer_title_for_organisation(body).title
            )
        title, chair = self.apply_cluster_terms("Cụm trưởng"), self.officers.chair
        own = (
            self.unit_signer(chair)
            if chair
            else self._ask_signer(self.cluster, self.cluster_name, title)
        )
        return Signer(self.chair_title_in_full, roles_for_chair(title, own.roles), own.name)

    def unit_signer(self, unit: str) -> Signer:
        """Return who signs for a member unit."""
        name = self.unit_full_name(unit)
        return self._ask_signer(unit, name, statutory_head(name) or self.unit_head_title)

    def _ask_signer(self, key: str, body: str, head: str) -> Signer:
        name = self.details.signer(f"thu-truong/{key}", f"Người ký: {body}")
        position = self.details.line(f"chuc-vu/{key}", f"Chức vụ người ký của {body}", assumed=head)
        return signer_for(body, position, name)

    def unit_head_name(self, unit: str) -> str:
        """Return the name of the person who signs for a member unit."""
        return self.details.signer(f"thu-truong/{unit}", f"Người ký: {self.unit_full_name(unit)}")

    def unit_head_signature(self, unit: str | None = None) -> Signature:
        """Return the signature field of the head of *unit*, by default the one that the document is about."""
        unit = unit or self.about
        signer = self.unit_signer(unit)
        return Signature(roles_for_body(self.unit_full_name(unit), signer.roles), name=signer.name)

    def conference_role(self, role: Literal["chu-tri", "thu-ky"]) -> tuple[str, Signature]:
        """Return who presides over the cluster's meetings or takes their minutes: for a sentence, and as a signature field."""
        title = {"chu-tri": "Chủ trì", "thu-ky": "Thư ký"}[role]
        return self.person_with_signature(f"{role}/{self.cluster}", f"{title} hội nghị", title)

    def person_with_signature(self, key: str, label: str, *roles: str) -> tuple[str, Signature]:
        """Return a person whom a document names in its text and who signs it in *roles*."""
        name = self.details.signer(key, label)
        return self.details.person(key, label), Signature(roles, name=name)

    def time_of(self, key: str, label: str) -> str:
        """Return a time of day that the log does not have."""
        return self.details.line(key, f"{label} (ví dụ: 08 giờ 30)", _NO_TIME)

    def conference_place(self, conference: Conference) -> str:
        """Return where a conference meets."""
        key = f"dia-diem/{self.cluster}-{conference.conference}"
        return conference.place or self.details.line(key, "Địa điểm hội nghị")

    def conference_start(self, moment: str | None) -> str:
        """Format the start of a conference, and ask for its time if the log has only the day."""
        text = format_time(moment)
        if _NO_TIME not in text or moment is None:
            return text
        key, day = f"khai-mac/{self.cluster}-{to_day(moment)}", format_date(moment)
        return text.replace(_NO_TIME, self.time_of(key, f"Giờ khai mạc hội nghị {day}"))

    def typed_paragraphs(self, key: str, label: str, empty: str = DOTS) -> tuple[Paragraph, ...]:
        """Return the paragraphs that the user writes for this document. Without an *empty* text they are optional."""
        text = self.details.text(key, label, empty)
        return split_paragraphs(text) if text else ()

    def letter_opening(self, about: str, to: str) -> tuple[Block, ...]:
        """Return the letterhead and addressee that start a letter from the authority."""
        head = replace(self._authority_letterhead(""), about=about)
        return head, DRAFT_NOTICE, Addressees((to,))

    def _opening_blocks(
        self, head: Letterhead, sign: str, kind: str, subject: str, to: str | None
    ) -> tuple[Block, ...]:
        # A submission is the one document of a cluster or unit on which an award's legality rests.
        law = self.emulation_law if sign == "TTr" else ()
        blocks: list[Block] = [head, DRAFT_NOTICE, Title(kind, subject)]
        if to is not None:
            blocks.append(Addressees((to,)))
        if bases := (*law, *self.legal_bases):
            blocks.append(LegalBases(bases))
        return tuple(blocks)

    @cached_property
    def legal_bases(self) -> tuple[str, ...]:
        """The legal bases of the year: the regulation and the rulebook."""
        sources = (
            (self.regulation, self.rulebook and self.rulebook.rules) if self.cites_rules else ()
        )
        return tuple(dict.fromkeys(self._cite(each.basis) for each in sources if each))

    def chair_signature_blocks(self, *recipients: str) -> tuple[Block, ...]:
        """Return the signature area of a document that the chair signs for the cluster."""
        chair = self.officers.chair
        signer = self.signer(self.cluster_name)
        unit = [self.unit_full_name(chair)] if chair else []
        if chair and len(signer.roles) == 1:
            # The unit's seal is used, so the block names the signer's position there, as it does a deputy's.
            unit = [self.unit_signer(chair).issuer]
        roles = (self.apply_cluster_terms("TM. Cụm thi đua"), *signer.roles, *unit)
        return signature_block(Signature(roles, name=signer.name), recipients=recipients)


def held_at(conference: Conference) -> str | None:
    """Return when a conference began, which for one that was entered afterwards is not when it was opened in the log."""
    return conference.starts if conference.recorded_afterwards else conference.opened


def slug(name: str) -> str:
    """Return a name as lower-case ASCII words joined by hyphens."""
    return "-".join(re.findall(r"[a-z0-9]+", search_form(name)))


def complete_number(number: str, ending: str) -> str:
    """Return a document's number with its *ending*, such as ``QĐ-STP``, unless it already has one."""
    return number if "/" in number else f"{number}/{ending}"


def decision_number(decision: str) -> str:
    """Return the number in a reference to a decision, such as ``QĐ 77/QĐ-UBND ngày 20/01/2025``."""
    return _DECISION_WORD.sub("", decision)


def _align_decimals(table: Table) -> Table:
    """Give the decimal numbers in each column of figures the same number of places."""
    columns = []
    for column, cells in zip(table.columns, zip(*table.rows, strict=True), strict=False):
        found = [column.figures and re.fullmatch(r"(-?[\d.]+),(\d+)", cell) for cell in cells]
        places = max((len(each[2]) for each in found if each), default=0)
        pairs = zip(found, cells, strict=True)
        columns.append(
            [f"{each[1]},{each[2]:0<{places}}" if each else cell for each, cell in pairs]
        )
    return replace(table, rows=tuple(zip(*columns, strict=True)))


def join_names(names: Iterable[str]) -> str:
    """Join names with commas, or with semicolons if a name contains a comma."""
    names = list(names)
    return ("; " if any("," in name for name in names) else ", ").join(names)


def emulation_law(day: date) -> tuple[str, ...]:
    """Return the law on emulation and its implementing texts that were in force on *day*."""
    in_force = regime(day)
    return in_force.citations if in_force else ("Luật Thi đua, khen thưởng",)


def signature_block(*places: Signature, recipients: Iterable[str] = ()) -> tuple[Block, ...]:
    """Return the signature area at the end of a document, with the list of those who receive a copy."""
    lines = [f"- {name};" for name in recipients]
    return (Signatures(places, (*lines, "- Lưu: VT.")),)


def list_with_introduction(lead: Paragraph | Heading, texts: Iterable[str]) -> tuple[Block, ...]:
    """Return an introductory line and a list of items for a document, or nothing if there are no items."""
    items = tuple(texts)
    return (lead, BulletList(items)) if items else ()


def numbered_sections(*sections: tuple[str, Sequence[Block]]) -> list[Block]:
    """Return the sections that have content, each below its heading with a Roman numeral."""
    numerals = ("I", "II", "III", "IV", "V", "VI", "VII", "VIII")
    filled = (section for section in sections if section[1])
    return [
        block
        for numeral, (heading, blocks) in zip(numerals, filled, strict=False)
        for block in (Heading(f"{numeral}. {heading}"), *blocks)
    ]


def split_paragraphs(written: str | None) -> tuple[Paragraph, ...]:
    """Split user-entered text into paragraphs. If there is no text, return a blank to fill in by hand."""
    lines = (line.strip() for line in (written or "").splitlines())
    return tuple(Paragraph(line) for line in lines if line) or (Paragraph(DOTS),)


def end_with_full_stop(text: str) -> str:
    """Add a full stop unless the text already ends a sentence."""
    text = text.rstrip()
    return text if text.endswith((".", "!", "?", "…")) else f"{text}."


def expand_legal_reference(basis: str) -> str:
    """Expand the document type in a legal reference, such as ``TT 07/2019`` to ``Thông tư số 07/2019``."""
    kind, _, number = basis.partition(" ")
    return (
        f"{_LEGAL_DOCUMENT_TYPES[kind]} số {number}"
        if kind in _LEGAL_DOCUMENT_TYPES and number[:1].isdigit()
        else basis
    )


def describe_absentees(units: Iterable[str], named: str) -> str:
    """Return the line that lists the absent units, given their names, or states that none were absent."""
    count = len(tuple(units))
    return f"Vắng {count} đơn vị: {named}" if count else "Vắng: không"


def format_date(day: date | str | None) -> str:
    """Format a date or timestamp as ``ngày 05 tháng 02 năm 2021``, with blanks for ``None``."""
    if day is None:
        return f"ngày {SHORT_BLANK} tháng {SHORT_BLANK} năm {SHORT_BLANK}"
    return document_date(to_day(day))


def format_period(first: str, last: str) -> str:
    """Format the days from *first* to *last*, which may be the same."""
    days = format_date(first), format_date(last)
    return days[0] if days[0] == days[1] else f"từ {days[0]} đến {days[1]}"


def to_day(moment: date | str) -> date:
    """Return the local date of an ISO date or a log timestamp."""
    if not isinstance(moment, str):
        return moment
    return local_day(parse_instant(moment)) if "T" in moment else date.fromisoformat(moment)


def format_time(moment: str | None) -> str:
    """Format a timestamp as official documents do: ``08 giờ 00, ngày 21 tháng 11 năm 2020``."""
    if moment is None:
        return f"{SHORT_BLANK} giờ {SHORT_BLANK}, {format_date(None)}"
    local = parse_instant(moment).astimezone(LOCAL)
    if local == start_of_local_day(local.date()):
        # An act that was recorded from paper has a date but no time.
        return f"{SHORT_BLANK} giờ {SHORT_BLANK}, {format_date(local.date())}"
    return f"{local:%H} giờ {local:%M}, {format_date(local.date())}"
