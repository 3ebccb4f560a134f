"""What the builder of a document reads: the year's names, members, rules and results on the document's date."""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from decimal import Decimal
from functools import cached_property
from typing import Any

from services.portal.papers.blocks import DraftingInstruction
from services.portal.papers.dates import to_day
from services.portal.papers.details import Details
from services.portal.papers.names import join_names
from services.reporting.read_models.awards.award_queries import Award, read_awards
from services.reporting.read_models.conference.conferences import cluster_report
from services.reporting.read_models.log.entries import last_arrival_time
from services.reporting.read_models.officers.leadership import acting_officers
from services.reporting.read_models.pledge.pledge_queries import PledgeTarget, last_pledge_year
from services.reporting.read_models.recording.offices import Office, find_office
from services.reporting.read_models.recording.records import day_of_entry
from services.reporting.read_models.registry.members import (
    day_within_year,
    list_year_members,
)
from services.reporting.read_models.registry.unit_queries import UnitNameLookup, get_name_lookup
from services.reporting.read_models.rulebook.issuers import Issuer, awarding_bodies_by_title
from services.reporting.read_models.rulebook.rules import (
    Rulebook,
    cycle_regulation,
    find_rulebook,
    rulebooks,
)
from services.reporting.read_models.scoring.ranking import (
    Ranking,
    find_ranking,
    ranking_history,
    rulebook_of_ranking,
)
from services.reporting.read_models.voting.ballot_queries import list_nominations
from services.reporting.read_models.year.cycles import steps
from thidua.clock import local_day, start_of_local_day
from thidua.contracts.base import next_year
from thidua.contracts.subject import parse_subject
from thidua.deciding.officers import ActingOfficers
from thidua_server.rules.body_names import SHORT_BLANK
lazy from services.portal.core.rendering.formatting import Formatter
lazy from services.portal.core.rendering.targets import TargetWording
lazy from services.portal.papers.ballot_archives import BallotArchiveCache
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts import units as u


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
    issued_on: date | None = None

    def as_of_date(
        self, moment: date | str | None, rulebook: int | Ranking | None = None
    ) -> DocumentData:
        """
        Return a copy of this data source with the names, members, officers, deadlines, targets and rulebook that applied at a given time.

        Pass ``None`` as the time if the documented act has not happened yet. Pass *rulebook* if the act cites
        a particular version of the rulebook, or a ranking, which keeps the rulebook of its time.
        """
        day = None
        if moment:
            day = to_day(moment)
        formatter = self.formatter.with_names_on(day)
        return replace(self, signed_on=day, cited_rulebook=rulebook, formatter=formatter)

    def as_issued_at(self, position: int) -> DocumentData:
        """
        Return a copy of this data source for a paper that announces a later act, such as an invitation.

        Its signer is the officer of the day on which the entry at *position* was recorded, or of the day that the
        entry states. If the act itself was entered afterwards, the officer of the act's day signs.
        """
        day = day_of_entry(self.read, position)
        return replace(self, issued_on=min(day, self.document_date))

    def precedes_signing(self, moment: date | str | None) -> bool:
        """Return whether the time *moment* is not later than the document's signing date."""
        return moment is not None and (self.signed_on is None or to_day(moment) <= self.signed_on)

    @cached_property
    def document_date(self) -> date:
        """The date that the document describes: its signing date, or else today, but within the cycle's year."""
        today = local_day(self.latest_entry_time)
        return self.signed_on or day_within_year(self.read, self.cycle, today)

    def cycle_at_year_offset(self, offset: int) -> str:
        """Return the same cluster's cycle *offset* years later."""
        return next_year(self.cycle, self.year + offset)

    @cached_property
    def authority(self) -> str:
        """The code of the authority."""
        return parse_subject(self.cycle).authority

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
        if title not in self._issuers:
            return None
        return self._issuers[title].body

    @cached_property
    def _issuers(self) -> dict[str, Issuer]:
        return awarding_bodies_by_title(self.read, self.cycle)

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
        return parse_subject(self.cycle).cluster

    @cached_property
    def cluster_name(self) -> str:
        """The cluster's name."""
        return self.formatter.full_name(parse_subject(self.cycle).cluster_path)

    @cached_property
    def year(self) -> int:
        """The cycle's year."""
        return parse_subject(self.cycle).year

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
        """The authority's regulation for the year, with the deadlines of the document's date."""
        return cycle_regulation(self.read, self.cycle, self.signed_on)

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
        return acting_officers(self.read, self.cycle, self.issued_on or self.document_date)

    @cached_property
    def units(self) -> list[str]:
        """The cluster's members on the document's date, or on the nearest day of the year, in the office's order."""
        return self.sort_as_listed(list_year_members(self.read, self.cycle, self.document_date))

    @cached_property
    def ranking(self) -> Ranking | None:
        """The ranking to print: the last one that was approved or reported to the authority, or else the latest."""
        rows = ranking_history(self.read, self.cycle)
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

    def join_short_names(self, codes: Iterable[str]) -> str:
        """Return the short names of units in the office's order, for a document that has already named them in full."""
        names, day = self._display_names, self.document_date
        return join_names(names.short_name(code, day) for code in self.sort_as_listed(codes))

    @cached_property
    def target_wording(self) -> TargetWording:
        """The wording of the targets of the cycle's pledge."""
        return self.formatter.targets(last_pledge_year(self.read, self.cycle))

    def format_target(self, target: PledgeTarget) -> str:
        """Format a pledge target as it was on the document's date, and as it was pledged if it has been revised."""
        value = self.target_value(target)
        text = self.target_wording.target(target, value)
        if Decimal(value) == Decimal(target.first_value):
            return text
        pledged = self.target_wording.limit(target, Decimal(target.first_value))
        return f"{text}, đã điều chỉnh từ mức giao ước là {pledged}"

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
