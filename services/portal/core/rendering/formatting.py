"""Localised, HTML-safe formatting of names, titles, dates, numbers and links."""

import re
from collections.abc import Iterable, Mapping
from contextlib import suppress
from copy import copy
from datetime import date, datetime, time
from decimal import Decimal, InvalidOperation
from functools import cached_property
from typing import Any, Final
from urllib.parse import quote, urlencode

lazy from pydantic import BaseModel

from services.portal.core.rendering.code_names import generic_name, names_in
from services.portal.core.rendering.fragments import (
    Fragment,
    Part,
    element,
    figure,
    file_only,
    join,
    page_only,
    separated,
    with_remark,
)
from services.portal.core.rendering.navigation import REFUSAL_CATALOGUE
from services.portal.core.rendering.office_years import name_office_year
from services.portal.core.rendering.targets import TargetWording
from services.reporting.read_models.log.timeline_sentences import publisher_display_name
from services.reporting.read_models.recording.records import (
    Record,
    paper_records,
    read_paper_records,
)
from services.reporting.read_models.registry.changed_names import ChangedName, changed_names
from services.reporting.read_models.registry.organisations import (
    read_cluster_terminology,
    read_shared_terminology,
)
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.registry.year_kinds import cluster_year_kind, year_kinds_under
from services.reporting.read_models.rulebook.rules import find_rulebook, title_names
from services.reporting.read_models.scoring.tie_figures import read_tie_figures
from services.reporting.read_models.scoring.total_parts import TotalPart, name_part
from services.reporting.read_models.voting.ballot_queries import Ballot, ballot_names
from services.reporting.read_models.voting.conclusion import (
    describe_ballot_outcome,
    describe_vote_threshold,
)
from services.reporting.read_models.voting.outdated import outdated_results
from services.reporting.read_models.voting.void_reasons import translate_void_reason
from services.reporting.read_models.year.cycles import find_cycle
from thidua.clock import LOCAL, format_instant, parse_instant, parse_rfc3339
from thidua.contracts import CONTRACTS
from thidua.contracts.pass_fail import PASSED
from thidua.contracts.subject import parse_subject
from thidua.refusals import CATALOGUE, Code
from thidua.text import display_date, display_number
from thidua.words.codes import WORDS
from thidua.words.events import event_name
from thidua.words.plurals import noun_for
from thidua.words.terms import CLUSTER
from thidua.words.years import YearKind, joint_name, joint_span
lazy from services.reporting.engine.outdated_marks import OutdatedResult
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from services.reporting.read_models.awards.award_queries import Award
lazy from services.reporting.read_models.progress import Board, Cell, PendingStep
lazy from services.reporting.read_models.scoring.ranking import RankedUnit, Ranking
lazy from thidua.contracts.rulebook import ScoringTableV4

NOTHING: Final = "–"
_INSTANT: Final = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z")
_MOMENT: Final = re.compile(r"\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)")
_DAY: Final = re.compile(r"\d{4}-\d\d-\d\d")
_EVENT_TYPES: Final = {contract.data.word(): name for name, contract in CONTRACTS.items()}
_UNIT: Final = re.compile(r"[A-Z0-9][A-Z0-9-]{1,15}")
_CLUSTER_OR_CYCLE: Final = re.compile(rf"({_UNIT.pattern}/{_UNIT.pattern})(/\d{{4}})?")
_UNIT_OR_CRITERION: Final = re.compile(r"[A-Z0-9][A-Z0-9.-]*")
_YEAR: Final = re.compile(r"[12]\d{3}")


class Formatter:
    """A formatter for one page in ``vi`` or ``en``, which looks up names and titles in the read models."""

    def __init__(
        self,
        language: str,
        read: ReadSnapshot | None = None,
        cycle: str | None = None,
        cluster: str | None = None,
    ) -> None:
        """Create a formatter that uses the terminology of the given cluster, or else that of the given cycle's cluster."""
        self.language = language
        self.english = language == "en"
        self.root = "/en" if self.english else ""
        self._names = get_name_lookup(read) if read else None
        self._read = read
        self.naming_day: date | None = None
        self._record_subject = cycle
        self._scope = scope = cluster or (
            cycle if cycle and parse_subject(cycle).is_cycle else None
        )
        self.terms = CLUSTER
        if read is not None:
            self.terms = (
                read_cluster_terminology(read, scope) if scope else read_shared_terminology(read)
            )
        self._by_subject: dict[str, Formatter] = {}

    @cached_property
    def _current_cycle_names(self) -> tuple[dict[str, str], dict[str, str]]:
        """The names for this formatter's cycle. They are loaded on first use, because a page may list hundreds of cycles."""
        return self._cycle_names(self._record_subject)

    def _cycle_names(self, cycle: str | None) -> tuple[dict[str, str], dict[str, str]]:
        """Return the names of a cycle's titles and of its ballots, by code."""
        if self._read is None or cycle is None or not parse_subject(cycle).is_cycle:
            return {}, {}
        ballots = ballot_names(self._read, cycle, english=self.english)
        return title_names(self._read, cycle, english=self.english), ballots

    def t(self, vietnamese: str, english: str) -> str:
        """Return the text in the page's language."""
        return english if self.english else self.terms.say(vietnamese)

    def noun(self, count: int, vietnamese: str, english: str) -> str:
        """Return the noun that follows *count*, given its English singular."""
        return self.t(vietnamese, noun_for(count, english))

    def for_cycle(self, subject: str) -> Formatter:
        """Return a formatter for the same language that uses the terminology of another cycle's cluster."""
        if subject not in self._by_subject:
            self._by_subject[subject] = Formatter(self.language, self._read, subject)
        return self._by_subject[subject]

    def for_record(self, position: int | None) -> Formatter:
        """Return a formatter that marks the entry at *position* if it was recorded from paper in another year."""
        if self._read and position and (row := self._read.first(paper_records, position=position)):
            return self.for_cycle(row["subject"])
        return self

    def with_names_on(self, day: date | None) -> Formatter:
        """Return a copy that names units as on *day*, or else as on the day of the last log entry."""
        dated = copy(self)
        dated.naming_day = day
        return dated

    def year(self, year: int) -> str:
        """
        Format a year as it is written after the Vietnamese word *năm* (year).

        A calendar year gives ``2020``, and a school year gives ``học 2024–2025``.
        """
        return joint_name(self._year_kinds(year), year, english=self.english)

    def span(self, year: int) -> str:
        """Format a year where it stands alone: ``2020`` or ``2024–2025``."""
        return joint_span(self._year_kinds(year), year)

    def _year_kinds(self, year: int) -> set[YearKind]:
        """Return the kinds of *year* that the page is about. One without a cluster may be about both."""
        scope = self._scope or self._record_subject or ""
        # The terms hold for the page's own year, whose kind a draft may have changed.
        if self._read is None or scope.split("/")[2:] == [str(year)]:
            return {self.terms.year_kind}
        return year_kinds_under(self._read, scope, year)

    def year_kind(self, cycle: str) -> YearKind:
        """Return the kind of year of any cycle."""
        if self._read is None or cycle == self._scope:
            return self.terms.year_kind
        subject = parse_subject(cycle)
        return cluster_year_kind(self._read, subject.authority, subject.cluster, subject.year)

    def year_span(self, cycle: str) -> str:
        """Format the calendar year or years that a cycle spans, such as ``2020`` or ``2024–2025``."""
        return self.year_kind(cycle).span(parse_subject(cycle).year)

    def label(self, kind: str, code: str | None) -> str:
        """Return the display label of a code stored in the read models, or a dash for ``None``."""
        if code is None:
            return NOTHING
        known = WORDS[kind].get(code)
        return self.t(known.vi, known.en) if known else code

    def outdated_next_step(self, results: Iterable[OutdatedResult], cause: str) -> str:
        """Return the first thing to do about the *results* that are outdated for this *cause*."""
        kinds, step = {result.kind for result in results if result.cause == cause}, cause
        if cause in {"ranking", "annulment"} and "approval" not in kinds:
            if kinds & {"ballot", "proposal"}:
                step = "vote" if cause == "ranking" else cause
            else:
                step = "award"
        elif cause == "text":
            step = "papers"
        elif cause in {"quota", "rules"} and kinds == {"award"}:
            step = "award"
        return self.label("outdated next step", step)

    def content_task_name(self, report: str) -> str:
        """Return the name of the task that is left after a *report* was submitted without content."""
        return f"{report} ({self.t('đã nộp, cần bổ sung nội dung', 'submitted, but its content is awaited')})"

    def returned_dossier_name(self) -> str:
        """Return the name of the task that is left after a dossier was sent back."""
        return self.t("Bổ sung hồ sơ bị trả lại", "Completion of the returned dossier")

    def returned_note(self, cell: Cell) -> str:
        """Return the note beside a dossier that was sent back, with the last day for completing it."""
        note = self.t("trả lại để bổ sung", "returned for completion")
        if cell.until is None:
            return note
        return f"{note}, {self.t('hạn', 'until')} {self.format_date(cell.until)}"

    def pending_step_name(self, step: PendingStep) -> str:
        """Return the name of an outstanding step in the cluster's own terms."""
        if step.period:
            return self.terms.period(step.period)
        if step.returned:
            return self.returned_dossier_name()
        if step.empty:
            return self.content_task_name(self.label("step", step.step))
        return self.label("step", step.step)

    def owing_group(self, step: PendingStep, board: Board) -> str:
        """Return the words for those who owe a step, or nothing if its units are to be named."""
        if step.awaits_proposals:
            return self.t("các đơn vị được đề nghị khen thưởng", "the units proposed for an award")
        if not step.units:
            return self.label("office", "chair")
        if len(step.units) == len(board.rows) > 1:
            return self.t("tất cả các đơn vị", "all units")
        return ""

    def award_obstacle(self, award: Award) -> str:
        """Return why an undecided proposal cannot be awarded, or nothing."""
        if obstacle := award.progress.obstacle:
            return self.label("award obstacle", obstacle)
        return ""

    def outdated_vote(self, cycle: str, ballot: str) -> str:
        """Return the mark that stands beside the result of an outdated vote, or nothing if it is current."""
        if not self._read:
            return ""
        for result in outdated_results(self._read, cycle):
            if (result.kind, result.name) == ("ballot", ballot):
                cause = self.label("outdated cause", result.cause)
                return f"{self.t('Cần xem lại', 'Outdated')}: {cause}"
        return ""

    def changed_names(self, cycle: str) -> list[ChangedName]:
        """Return the names that changed after a year's first result."""
        return changed_names(self._read, cycle) if self._read else []

    def inline_label(self, kind: str, code: str) -> str:
        """Return the display label of a status or other stored value, without its leading symbol, for use in a sentence."""
        word = WORDS[kind][code]
        return self.t(word.inside("vi"), word.inside("en")).lstrip("✓✗⚠○– ")

    def name(self, code: str) -> str:
        """Return the short name of a unit, cluster or authority, or its English name on an English page if it has one."""
        if self._names is None:
            return code
        return self._names.name_in_text(code, self.naming_day, english=self.english)

    def _lacks_english_name(self, code: str) -> bool:
        return self._names is not None and not self._names.has_english_name(code)

    def full_name(self, code: str) -> str:
        """Return the full name of a unit, an authority, or a cluster given as ``<authority>/<cluster>``."""
        return (
            self._names.full_name(code, self.naming_day, english=self.english)
            if self._names
            else code
        )

    def sort_by_name(self, codes: Iterable[str]) -> list[str]:
        """Return the codes of units or clusters, sorted by name."""
        return self._names.sort_by_name(codes) if self._names else sorted(codes)

    def sort_as_listed(self, codes: Iterable[str]) -> list[str]:
        """Return the codes of units in the order of the office's list of the page's cluster."""
        if self._names is None or self._scope is None:
            return self.sort_by_name(codes)
        return self._names.sort_as_listed(codes, self._scope)

    def title_or_office_name(self, code: str) -> str:
        """Return the name of a title or office."""
        return self._title_names.get(code) or self.label("office", code)

    @cached_property
    def _title_names(self) -> dict[str, str]:
        read, cycle = self._read, self._record_subject or ""
        return (
            title_names(read, cycle, english=self.english)
            if read and parse_subject(cycle).is_cycle
            else {}
        )

    def display_name(self, code: str) -> str | None:
        """Return the display name for the identifier of a ballot, title, office or unit; ``None`` if it is none of these."""
        office = WORDS["office"].get(code)
        titles, ballots = self._current_cycle_names
        known = ballots.get(code) or titles.get(code)
        return (
            known
            or (office and self.t(office.vi, office.en))
            or (self.name(code) if _UNIT.fullmatch(code) else None)
        )

    def source_name(self, source: str | None) -> str:
        """Return the display name of an event's ``source``."""
        if not source or self._names is None:
            return NOTHING
        return publisher_display_name(source, self._names, self.language, self.naming_day)

    def format_date(self, raw: str | None) -> str:
        """Format a date, or the local date of a timestamp."""
        if not raw:
            return NOTHING
        moment = parse_instant(raw).astimezone(LOCAL).date() if "T" in raw else None
        day = moment or date.fromisoformat(raw)
        return figure(day.isoformat() if self.english else display_date(day), day)

    def timestamp(self, raw: str | None) -> str:
        """Format a timestamp in Vietnam time, to the minute."""
        if not raw:
            return NOTHING
        if not _INSTANT.fullmatch(raw):
            return self.format_date(raw)
        local = parse_instant(raw).astimezone(LOCAL)
        if local.time() == time.min and self._paper_records_by_position:
            # A record states only a day, which the read models store as its start.
            return self.format_date(raw)
        day = local.date().isoformat() if self.english else display_date(local.date())
        return figure(f"{day} {local:%H:%M}", local.replace(second=0, microsecond=0, tzinfo=None))

    def number(self, raw: str | int | None) -> str:
        """Format a number with the language's separators, such as ``98,5`` or ``11.920.000``."""
        if raw is None:
            return NOTHING
        try:
            number = Decimal(raw)
        except InvalidOperation:
            return str(raw)
        plain = number.to_integral_value() if number == number.to_integral_value() else number
        return figure(f"{plain:,}" if self.english else display_number(plain), plain)

    def points(self, raw: str | None) -> str:
        """Format points with at least one decimal place, as the minutes do: ``97,0``."""
        if raw is None:
            return NOTHING
        places = max(1, len(raw.partition(".")[2]))
        number = Decimal(raw)
        text = f"{number:.{places}f}" if self.english else display_number(number, places)
        # The sum has at least one decimal place, like the text.
        return figure(text, number + Decimal("0.0"))

    def money(self, amount: int | None) -> str:
        """Format an amount in đồng."""
        return NOTHING if amount is None else figure(f"{self.number(amount)} đồng", amount)

    def user_text(self, raw: str | None) -> str:
        """Return user-entered text, marked as Vietnamese on an English page."""
        if not raw:
            return NOTHING
        return element("span", raw, lang="vi") if self.english else raw

    def explain_refusal(
        self,
        problem: Mapping[str, Any],
        subject: str | None = None,
        unrecorded: Iterable[BaseModel | None] = (),
    ) -> dict[str, str]:
        """
        Return the code and the translated title, explanation and suggested fix of the reason that an event was refused.

        *unrecorded* is event data that the log does not hold yet, whose titles and items the refusal may name.
        """
        titles, ballots = self._cycle_names(subject) if subject else self._current_cycle_names
        terms, rulebook, cycle = self.terms, None, subject or self._record_subject
        if self._read is not None and cycle is not None and parse_subject(cycle).is_cycle:
            terms = read_cluster_terminology(self._read, cycle)
            rulebook = find_rulebook(self._read, cycle)
        items = names_in((rulebook and rulebook.rules, *unrecorded), english=self.english)
        names = {**ballots, **titles, **dict(items)}
        facts = problem["facts"]
        if self._read is not None:
            authority = parse_subject(cycle or "").authority
            facts = {
                name: name_office_year(
                    self._read, authority, fact, self.full_name, english=self.english
                )
                for name, fact in facts.items()
            }
        words = CATALOGUE[Code(problem["code"])].words(
            facts, lambda fact: self._name_codes(fact, names), terms, self._quantity
        )
        if self.english:
            title, detail, fix = words.title_en, words.detail_en, words.fix_en
        else:
            title, detail, fix = words.title_vi, words.detail_vi, words.fix_vi
        return {"code": problem["code"], "title": title, "detail": detail, "fix": fix}

    def refusal_link(self, code: str | None, shown: str = "") -> Fragment:
        """
        Return a link to a refusal's page, or just *shown* if the catalogue does not have *code*.

        It opens a new tab, so that a form keeps what was typed.
        """
        if code not in CATALOGUE:
            return join(shown)
        text = shown or self.t("Xem giải thích", "Explanation")
        return element("a", text, href=f"{self.root}{REFUSAL_CATALOGUE}/{code}", target="_blank")

    def _quantity(self, text: str) -> str:
        """Format a number in a refusal without trailing zeros. What may be a year gets no separator."""
        if _YEAR.fullmatch(text):
            return text
        return self.number(text.rstrip("0").rstrip(".") if "." in text else text)

    def _name_codes(self, fact: str, names: Mapping[str, str]) -> str:
        """Format a value in a refusal, which may also be several codes, such as a title's and a unit's."""

        def name(code: str) -> str:
            if code not in names and (word := generic_name(code)):
                return self.t(word.vi, word.en)
            if self._names is not None and (scope := _CLUSTER_OR_CYCLE.fullmatch(code)):
                return self.cycle_name(code) if scope[2] else self.full_name(code)
            return self.format_refusal_detail(code, names)

        codes = fact.replace(",", " ").split()
        shown = [name(code) for code in codes]
        is_list = all(
            new != old or _UNIT_OR_CRITERION.fullmatch(old)
            for old, new in zip(codes, shown, strict=True)
        )
        return ", ".join(shown) if is_list and shown != codes and len(codes) > 1 else name(fact)

    def format_refusal_detail(self, fact: str, of_year: Mapping[str, str] = frozendict()) -> str:
        """
        Format a value for display in the message that explains why an event was refused.

        Dates and timestamps are localised, and identifiers become display names. Other values are returned
        unchanged.
        """
        # A submitted value may look like a date without being a valid one.
        with suppress(ValueError, OverflowError):
            if _DAY.fullmatch(fact):
                return self.format_date(fact)
            if _MOMENT.fullmatch(fact):
                return self.timestamp(format_instant(parse_rfc3339(fact)))
        if fact in _EVENT_TYPES:
            return f"“{self.terms.say(event_name(_EVENT_TYPES[fact], self.language))}”"
        return of_year.get(fact) or (self.name(fact) if _UNIT.fullmatch(fact) else fact)

    def link(self, path: str, shown: Part) -> Fragment:
        """Return an HTML link to a page of this site."""
        return element("a", shown, href=self.root + path)

    def unit_link(self, code: str, cycle: str | None = None) -> Fragment:
        """Return a link to a unit's page, or to its page in a cycle."""
        path = f"/nam/{cycle}/don-vi/{quote(code)}" if cycle else f"/don-vi/{quote(code)}"
        language = "vi" if self.english and self._lacks_english_name(code) else None
        return element("a", self.name(code), href=self.root + path, lang=language)

    def unit_links(self, codes: list[str], cycle: str | None = None) -> Fragment:
        """Return comma-separated links to several units."""
        return separated(self.unit_link(code, cycle) for code in codes) or join(NOTHING)

    @cached_property
    def _paper_records_by_position(self) -> Mapping[int, Record]:
        read, subject = self._read, self._record_subject
        return read_paper_records(read, subject) if read is not None and subject else {}

    def recorded_from_paper_label(self, position: int | None) -> Fragment:
        """
        Return the mark of a log entry that was entered from a paper document, or nothing for any other entry.

        The page explains the mark once. A disputed record is labelled in words.
        """
        record = self._paper_records_by_position.get(position or 0)
        if record is None:
            return join()
        recorder = record.office or self.name(record.recorder)
        label = self.t("ghi từ văn bản giấy", "recorded from paper")
        if record.unit:
            label = f"recorded by {recorder}" if self.english else f"{recorder} nhập thay"
        if record.own_unit:
            label += self.t(", về chính mình", ", about itself")
        if record.state != "recorded":
            label += f"; {self.label('record state', record.state)}"
        if record.state in {"disputed", "upheld"}:
            return join(" ", element("small", label, class_="recorded"))
        mark = element("abbr", "**" if record.own_unit else "*", class_="recorded", title=label)
        # A file has no legend, so it has the words.
        return join(page_only(mark), file_only(" ", label))

    def entry_link(self, position: int | None, value: Part) -> Fragment:
        """Return *value* as a link to the log entry that states it, with a mark if that was recorded from paper."""
        if position is None:
            return join(value)
        mark = self.recorded_from_paper_label(position)
        return with_remark(self.link(f"/su-kien/{position}", value), mark)

    def position_link(self, position: int | None) -> Fragment:
        """Return a link to a log entry that is labelled with its position, for the verification pages."""
        if position is None:
            return join(NOTHING)
        label = f"{self.t('mục', 'entry')}\N{NO-BREAK SPACE}{position}"
        # The mark gets no column in a download, because every page of a list must have the same columns.
        return join(self.entry_link(position, figure(label, position)))

    def ballot_link(self, cycle: str, ballot: str) -> Fragment:
        """Return a link to a ballot, labelled with its title or office."""
        _, ballots = self._current_cycle_names
        label = ballots.get(ballot, ballot)
        return self.link(f"/nam/{cycle}/bo-phieu/{quote(ballot)}", label)

    def ballot_name(self, cycle: str, ballot: str) -> str:
        """Return the name of a ballot in any cycle, derived from its title or office."""
        return self._cycle_names(cycle)[1].get(ballot, ballot)

    def format_decision(self, decision: str | None, on: str | None) -> Fragment:
        """Format a decision with its date, unless the decision's text already contains the date."""
        text = join(self.user_text(decision))
        if on is None or (
            decision is not None and display_date(date.fromisoformat(on)) in decision
        ):
            return text
        return join(text, ", ", self.format_date(on))

    def pass_or_fail(self, result: Decimal | str) -> str:
        """Format the result for a pass/fail target."""
        return self.label("pass-fail", "1" if Decimal(result) >= PASSED else "0")

    def targets(self, until: int | None) -> TargetWording:
        """Return the wording of the targets of a pledge that lasts *until* a year."""
        return TargetWording(self, until)

    def name_total_part(self, part: TotalPart, table: ScoringTableV4 | None) -> str:
        """Return the name of a part of a total under a scoring *table*."""
        cap = ""
        if table is not None and table.bonus_cap is not None:
            cap = self.points(str(table.bonus_cap))
        return name_part(part.reason, cap, self)

    def protest_outcome(
        self, outcome: str, criterion: str | None, claimed: str, points: str | None
    ) -> str:
        """Return the answer to a protest. One that gives a criterion fewer points than were claimed upholds it in part."""
        is_partial = criterion and points and Decimal(points) < Decimal(claimed)
        suffix = self.t(" một phần", " in part") if is_partial else ""
        return self.label("protest outcome", outcome) + suffix

    def tie_note(self, ranking: Ranking, lower: RankedUnit, unit: str | None = None) -> str:
        """Return how the row *lower* was ranked against the one above. The note for one of the two units names the other."""
        upper = ranking.rows[ranking.rows.index(lower) - 1]
        own, other = (upper, lower) if unit == upper.unit else (lower, upper)
        tie = lower.tie or "equal"
        level = self.t("Bằng điểm", "A tie")
        if unit:
            level += f" {self.t('với', 'with')} {self.name(other.unit)}"
        equal = f"{level}, {self.t('đồng hạng', 'of equal rank')}"
        sequel = {
            "conference": (
                ": hội nghị sẽ quyết định nếu cần phân định khi bình xét.",
                ": the conference decides only if a ballot needs to separate them.",
            ),
            "lots": (
                ": hội nghị sẽ bốc thăm nếu cần phân định khi bình xét.",
                ": lots are drawn only if a ballot needs to separate them.",
            ),
            "equal": (".", "."),
        }
        if tie in sequel:
            return equal + self.t(*sequel[tie])
        note = f"{level}, {self.t('phân định theo', 'decided by')} {self.label('tie', tie)}"
        figures = read_tie_figures(self._read, ranking, upper, lower) if self._read else None
        if figures is None:
            return f"{note}."
        if figures.part:
            note += f" “{figures.part}”"
        mine, theirs = (
            self.format_date(value.isoformat())
            if isinstance(value, date)
            else self.points(str(value))
            for value in (figures.by_unit[own.unit], figures.by_unit[other.unit])
        )
        return f"{note}: {mine} {self.t('so với', 'against')} {theirs}."

    def void_reason(self, reason: str | None) -> str:
        """Return why a ballot is void: the judge's reason in the page's language, or what a person wrote."""
        if self.english and (english := translate_void_reason(reason or "")):
            return english
        return self.user_text(reason)

    def ballot_state(self, ballot: Ballot, now: datetime) -> str:
        """Return a ballot's state. It stays open in the read models until its service has closed it."""
        if ballot.state == "open" and ballot.closes and parse_instant(ballot.closes) <= now:
            return self.t("Đã hết giờ, chờ đóng", "Its time is up, and it is about to close")
        return self.label("ballot state", ballot.state)

    def describe_ballot_outcome(
        self, ballot: Ballot, called: Mapping[str, str] | None = None
    ) -> str:
        """
        Describe a ballot's outcome in words.

        Unit names come from the argument *called* if it is given. Otherwise the current names are used.
        """
        return describe_ballot_outcome(
            ballot, self, self.name if called is None else lambda code: called[code]
        )

    def describe_vote_threshold(self, ballot: Ballot) -> str:
        """Describe the number of votes that a ballot required."""
        return describe_vote_threshold(ballot, self)

    def cycle_name(self, cycle: str) -> str:
        """Format a cycle as its cluster's name and year."""
        subject = parse_subject(cycle)
        kind = self.year_kind(cycle)
        named = kind.span(subject.year) if self.english else f"năm {kind.name(subject.year)}"
        return f"{self.full_name(subject.cluster_path)}, {named}"

    def subject_link(self, subject: str) -> Fragment:
        """
        Return a link to the cycle or registry that a log entry belongs to.

        A cycle that is not opened has no page, so it is returned as plain text.
        """
        if parse_subject(subject).is_cycle:
            label = self.cycle_name(subject)
            has_page = self._read is not None and find_cycle(self._read, subject) is not None
            return self.link(f"/nam/{subject}", label) if has_page else join(label)
        return self.link("/don-vi", f"{self.t('Sổ đơn vị', 'Registry')}: {self.full_name(subject)}")

    def timeline_url(self, **filters: str | int) -> str:
        """Return the URL of the timeline, filtered by subject or unit."""
        return f"{self.root}/su-kien?{urlencode(filters)}" if filters else f"{self.root}/su-kien"
