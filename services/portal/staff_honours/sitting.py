"""
One office's work on one year, built anew in each request from what the page carries.

The page carries the workbook's cells and the user's answers. Besides those of the reader, they are:

=================================  ==========================================================
``xem-tep``                        ``no`` once the user has confirmed how the file was read
``lan/OFFICE/YEAR``                which of the year's decisions the page shows: its part
``loai-nam/OFFICE``                the office's kind of year: ``calendar`` or ``school``
``qd/NAME``, ``qd/NAME/PART``      a detail of the first decision or of a further one
``pham-vi/YEAR/PART/TITLE``        whether that decision covers a title
``xet/YEAR/RECORD/FIELD``          a hold or a disciplinary measure
``xet/YEAR/RECORD/FIELD/TITLE``    votes, an attestation, the head's choice or its reason
``ket-qua/YEAR/RECORD/TITLE``      the superior's answer to an earlier proposal
=================================  ==========================================================
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date
from functools import cached_property
from itertools import count
from typing import Any, Final

from services.portal.core.field_names import with_fields
from services.portal.features.rulebook.honour_rules import honour_rules_for
from services.portal.importing.account import Account
from services.portal.importing.cells import Grid, Problem
from services.portal.papers.dates import to_day
from services.portal.papers.details import Details
from services.portal.papers.letterheads import complete_number
from services.portal.papers.signers import symbol_by_name
from services.portal.staff_honours.details import LABELS, DecisionDetails, plain, stored_details
from services.portal.staff_honours.layout import (
    latest_appraised_year,
    names_school_years,
    year_options,
)
from services.portal.staff_honours.reading import Reading, find_staff_tables, listed_persons
from services.portal.staff_honours.salary_choice import choose_salary
from services.portal.staff_honours.workbook import write_workbook
from services.portal.staff_honours.year_decisions import YearDecisions, certified_titles
from services.reporting.read_models.log.corrections import item_events, recorded_item_key
from services.reporting.read_models.recording.offices import find_authority_office, find_office
from services.reporting.read_models.registry.letterheads import Letterhead, letterhead
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.registry.year_kinds import staff_year
from thidua.clock import local_day
from thidua.contracts import units as u
from thidua.contracts.topics.honours import MAX_DECISIONS
from thidua.deciding.key_offices import units_of_office
from thidua.deciding.registry import Registry, name_on
from thidua.honours.eligibility import Verdict
from thidua.honours.evaluation import Row, count_awards, evaluate, paid_titles, title_reward
from thidua.honours.frozen import DecidedRecord, FrozenSheet, freeze, read_frozen
from thidua.honours.records import Entry, Record
from thidua.text import display_number
from thidua.words.codes import WORDS, Word
from thidua.words.years import SCHOOL, YEAR_KINDS
from thidua_server.law import in_force as law
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from thidua.honours.decisions import SignedSheet

MAX_PERSONS: Final = 2000
REVIEWING: Final = "xem-tep"
_YEAR: Final = re.compile(r"(?:199|20\d)\d")
_MAX_COUNCIL: Final = 999
_MAX_REASON: Final = 500


class TooManyPersonsError(Exception):
    """Raised if a workbook has more than ``MAX_PERSONS`` persons."""


def home_registry(request: DeskRequest) -> Registry:
    """Return the registry of the authority that is the user, or that registered her unit."""
    registries = map(request.ledger.registry, request.ledger.authorities())
    return next(
        registry
        for registry in registries
        if request.code == registry.authority or request.code in registry.directly_registered_units
    )


class Sitting:
    """A workbook with the user's answers, its evaluation, and what the log has for its office and year."""

    def __init__(
        self,
        request: DeskRequest,
        grids: Sequence[Grid],
        answers: Mapping[str, str],
        seed: bytes,
        paper_details: Details | None = None,
    ) -> None:
        self.request, self.registry, self._seed = request, home_registry(request), seed
        self.version = request.ledger.units.version()
        self._paper_details = paper_details or Details()
        self.today = local_day(request.now)
        self.sheets: list[FrozenSheet] = []
        stored: dict[str, str] = {}
        register = []
        for grid in grids:
            if sheet := read_frozen(grid.name, grid.rows):
                self.sheets += [sheet] * all(sheet.rows != each.rows for each in self.sheets)
            elif (details := stored_details(grid)) is not None:
                stored = details
            else:
                register.append(grid)
        wanted = answers.get("qd/unit", stored.get("unit"))
        self.office = wanted if wanted in self.offices else next(iter(self.offices))
        self._read(register, answers, stored.get("year", ""))
        if self.records or not self.account.doubts:
            self.account.close()
        if not (self.records or self.account.doubts):
            self.account.ask(Problem("Tệp chưa có ai.", "The file lists nobody."))
        self._stored = stored if stored.get("unit", self.office) == self.office else {}
        self.decisions = self._decisions_of(self.year)
        if not self.account.doubts:
            self.decisions.ask_about_unmatched(self.account)
        for year in sorted({each.year for each, _ in self.registry.past_honours}):
            if year < self.year:
                self._decisions_of(year).update_history(self.account, self.rules, self.year_kind)
        self.proposals = [
            (f"ket-qua/{year}/{key}/{short}", record, year, short)
            for key, record in self.records.items()
            for year, names in record.proposed.items()
            for short in names
            if year < self.year
        ]
        self._apply_answers(answers)
        self._choose_decision()
        self._note_salary()
        self._note_voters()

    def _decisions_of(self, year: int) -> YearDecisions:
        return YearDecisions(self.registry, self.office, year, self.sheets, self.records)

    @property
    def allows_several(self) -> bool:
        return self.version >= u.HonoursDecidedV2.SINCE

    @property
    def ignores_severity(self) -> bool:
        """Whether somebody was disciplined this year, and the log's judge is too old for rules that tell sanctions apart."""
        return self.version < u.HonourRulesSetV2.SINCE and any(
            self.year in record.disciplined for record in self.records.values()
        )

    @property
    def part_key(self) -> str:
        return f"lan/{self.office}/{self.year}"

    @property
    def parts(self) -> list[int]:
        """The decisions that the page can show: those in force, and a new one."""
        decisions = self.decisions
        has_room = len(decisions.in_force) < (MAX_DECISIONS if self.allows_several else 1)
        return [*decisions.in_force, *[decisions.next_part] * has_room]

    @property
    def answers(self) -> Mapping[str, str]:
        """The answers for the next request, in which the page must still show the same decision."""
        return {**self.account.answers, self.part_key: str(self.part), REVIEWING: "no"}

    def _choose_decision(self) -> None:
        """Show the decision that the user chose, or else a new one if somebody is left to award, so that none is replaced unasked."""
        chosen = self.account.answers.get(self.part_key)
        self._evaluate(next((part for part in self.parts if str(part) == chosen), self.parts[-1]))
        if str(self.part) == chosen or self.decisions.missing or not self.decisions.in_force:
            return
        own = {title.short for title in self.rules.titles if not title.upward}
        has_awards = any(
            short in own and (result.is_granted or result.is_open)
            for row in self.rows.values()
            for short, result in row.results.items()
        )
        is_begun = self.details.others.get(f"number/{self.part}")
        if not (has_awards or is_begun):
            self._evaluate(max(self.decisions.in_force))

    def _evaluate(self, part: int) -> None:
        decisions, answers = self.decisions, self.account.answers
        self.part, self.signed = part, decisions.in_force.get(part)
        self.signed_sheet = decisions.signed.get(part)
        versions = decisions.versions(part) if self.signed else []
        self.details = DecisionDetails.of(answers, self._stored, self.year, part, versions)
        self._fill_details()
        self.council_size = min(self.details.whole("council") or 0, _MAX_COUNCIL)
        stored = self.details.texts["left_out"].split("; ")
        self.left_out = tuple(
            title.short
            for title in self.rules.titles
            if self.allows_several
            and answers.get(self.scope_key(title), "no" * (title.short in stored)) == "no"
        )
        self.details.texts["left_out"] = "; ".join(self.left_out)
        self.taken, decided = decisions.taken(part, self.rules), decisions.decided(part, self.rules)
        for key, record in self.records.items():
            record.decided = decided[key]
        evaluation = evaluate(
            self.rules, self.records.values(), self.year, self.council_size, self.left_out, self.taken
        )  # fmt: skip
        self.rows = dict(zip(self.records, evaluation.rows, strict=True))
        self.places = evaluation.places
        if self.signed_sheet and not self.signed_sheet.is_whole:
            self._keep_signed_results(self.signed_sheet)

    def _keep_signed_results(self, signed: SignedSheet) -> None:
        """Undo what an erasure alone has changed for the others, through a quota or a division's members."""
        frozen = self.decisions.matched_rows(signed)
        if not self._has_terms_of(signed) or not len(frozen) == len(signed.rows) == len(self.rows):
            return

        def considered(record: Record) -> Record:
            shorts = record.entries.keys() - set(self.left_out)
            return replace(record, decided=[], entries={s: record.entry(s) for s in shorts})

        if any(
            considered(row.record) != considered(frozen[k].record) for k, row in self.rows.items()
        ):
            return
        for key, row in self.rows.items():
            for short, result in row.results.items():
                if short in frozen[key].granted:
                    result.outcome = result.outcome if result.is_granted else "granted"
                elif result.is_granted or result.is_open:
                    result.outcome = "no-place" if short in self.places else "ineligible"

    def _has_terms_of(self, signed: SignedSheet) -> bool:
        old = signed.decision
        terms = (self.rules.digest, self.council_size, self.left_out, self.salary)
        return terms == (old.rules, old.council_size, old.left_out, old.salary)

    def scope_key(self, title: u.Honour) -> str:
        return f"pham-vi/{self.year}/{self.part}/{title.short}"

    @cached_property
    def offices(self) -> dict[str, str]:
        """The names of the offices for which the user may decide, her own first."""
        registry, name = self.registry, get_name_lookup(self.request.read).full_name
        if self.request.code != registry.authority:
            return {
                self.request.code: name_on(
                    registry.units[self.request.code].names, self.today
                ).name_vi
            }
        units = {
            code: name_on(unit.names, self.today).name_vi
            for code, unit in registry.directly_registered_units.items()
        }
        keeper = units_of_office(registry, units, self.request.ledger.signing_kid)
        own = (
            registry.offices[-1].name_vi
            if registry.offices and not keeper
            else name(registry.authority)
        )
        return {**{code: units[code] for code in keeper}, registry.authority: own, **units}

    def _read(self, grids: Sequence[Grid], answers: Mapping[str, str], saved: str) -> None:
        """Find the year, which selects the rules, whose titles may in turn head the columns."""
        typed = _YEAR.fullmatch(answers.get("qd/year", ""))
        latest_rules = honour_rules_for(self.registry, self.office, self.today.year, self.version)
        self.account = Account(grids, answers)
        tables = find_staff_tables(self.account, latest_rules)
        # Refuse a long list before the work of reading it.
        if any(listed_persons(table) > MAX_PERSONS for table in tables):
            raise TooManyPersonsError
        file_year = max(latest_appraised_year(tables) or self.today.year, 1990)
        self.year = int(typed[0]) if typed else file_year
        self.rules = honour_rules_for(self.registry, self.office, self.year, self.version)
        self._settle_year_kind(answers, is_school_file=names_school_years(tables))
        if self.rules.titles != latest_rules.titles:
            self.account = Account(grids, answers)
            tables = find_staff_tables(self.account, self.rules)
        reading = Reading(
            self.account, tables, self.rules, self.year,
            file_year=file_year, saved_year=int(saved) if _YEAR.fullmatch(saved) else None, year_kind=self.year_kind,
        )  # fmt: skip
        self.records, self.remarks, self._voters = reading.records, reading.remarks, reading.voters
        if sum(record.recipient == "individual" for record in self.records.values()) > MAX_PERSONS:
            raise TooManyPersonsError

    def _settle_year_kind(self, answers: Mapping[str, str], *, is_school_file: bool) -> None:
        """Take the kind of year from the user, the file or the log, and put it into the rules unless the log is sure of it."""
        registry, own = self.registry, (self.office, self.year)
        self.logged_year = logged = staff_year(self.request.read, registry.authority, *own)
        is_stated = (
            self.rules == registry.honour_rules.get(own) and self.rules.year_kind is not None
        )
        code = answers.get(self.year_kind_key, "")
        if code not in WORDS["year kind"]:
            is_school = logged.kind == SCHOOL or (is_school_file and not is_stated)
            code = "school" if is_school else "calendar"
        self.year_kind = YEAR_KINDS[code]
        # An office's copy of its authority's rules has another digest, which would outdate its signed decisions.
        keeps_shared_rules = self.rules.unit != self.office and any(
            (each.unit, each.year) == own for each in registry.honours_in_force()
        )
        if self.records_year_kind and (
            self.has_new_rules
            or self.year_kind != logged.kind
            or (logged.is_assumed and not keeps_shared_rules)
        ):
            self.rules = with_fields(self.rules, {"unit": self.office, "year_kind": code})

    @property
    def records_year_kind(self) -> bool:
        return self.version >= u.HonourRulesSetV2.SINCE

    @property
    def has_new_rules(self) -> bool:
        """Whether a signature also records the rules, which hold the kind of year."""
        return self.rules != self.registry.honour_rules_of(self.office, self.year)

    @property
    def year_kind_key(self) -> str:
        return f"loai-nam/{self.office}"

    @property
    def year_name(self) -> str:
        """The year as papers print it after the word *năm*."""
        return self.year_kind.name(self.year)

    @property
    def year_span(self) -> str:
        return self.year_kind.span(self.year)

    @property
    def year_choices(self) -> dict[str, Word]:
        return year_options([self.year], self.today.year + 1, self.year_kind)

    @cached_property
    def letterhead(self) -> Letterhead:
        read, registry = self.request.read, self.registry
        own, keeper = letterhead(read, self.office), find_office(read, registry.authority)
        parent = get_name_lookup(read).full_name(registry.authority)
        if own.place is None and self.office in {
            registry.authority,
            *units_of_office(registry, [self.office]),
        }:
            is_authority = self.offices[self.office] == parent
            if is_authority:
                keeper = find_authority_office(read, registry.authority)
            own = Letterhead(
                keeper.parent, keeper.place, keeper.authority_symbol if is_authority else None
            )
        parent = own.parent or parent
        return own._replace(parent="" if parent == self.offices[self.office] else parent)

    @property
    def _likely_day(self) -> date:
        return self.details.day or min(self.today, date(self.year, 12, 31))

    @property
    def usual_symbol(self) -> str:
        """The office's symbol according to its letterhead, the number of this or an earlier decision, or its name."""
        texts = self.details.texts
        earlier = [
            each.decision for each in self.registry.honours_in_force() if each.unit == self.office
        ]
        used = (
            number.partition("/")[2].partition("-")[2]
            for number in (texts["number"], *reversed(earlier))
        )
        return self.letterhead.symbol or next(filter(None, used), symbol_by_name(texts["office"]))

    def _fill_details(self) -> None:
        texts, day = self.details.texts, self._likely_day
        self.recorded_salary, statutory = self.registry.salary(day), law.salary(day)
        self.assumed = {"office": self.offices[self.office]}
        if statutory and not self.recorded_salary:
            self.assumed["salary"] = display_number(statutory.amount)
        texts["unit"] = self.office
        for name, text in self.assumed.items():
            texts[name] = texts[name] or text
        typed_symbol = plain(self._paper_details.typed.get(f"ky-hieu/{self.office}", ""))
        if texts["number"] and (symbol := typed_symbol or self.usual_symbol):
            texts["number"] = plain(complete_number(texts["number"], f"QĐ-{symbol}"))
        self.salary_choice = choose_salary(
            self.request.code, self.registry, day, self.signed, self.account.answers
        )
        if self.salary_choice:
            texts["salary"] = display_number(self.salary_choice.amount)
        elif self.recorded_salary:
            texts["salary"] = display_number(self.recorded_salary)
        self.salary = self.details.whole("salary") or 0

    def _note_salary(self) -> None:
        statutory = law.salary(self._likely_day)
        if statutory and self.salary != statutory.amount and not self.salary_choice:
            used, amount = display_number(self.salary), display_number(statutory.amount)
            self.account.note(
                f"Tiền thưởng đang tính theo lương cơ sở {used} đồng, nhưng theo {statutory.basis} là {amount} đồng.",
                f"Rewards use a base salary of {used} đồng, but {statutory.basis} sets {amount} đồng.",
            )

    def _note_voters(self) -> None:
        if totals := ", ".join(map(str, sorted(self._voters - {self.council_size}))):
            self.account.note(
                f"Tệp ghi số phiếu trên tổng số {totals}, nhưng tỷ lệ phiếu được tính theo số thành viên Hội đồng ghi ở trang này. Hãy kiểm tra lại số đó.",
                f"The file gives votes out of {totals}, but their share is of the council's size on this page. Check that size.",
            )

    def _apply_answers(self, answers: Mapping[str, str]) -> None:
        for key, record, year, short in self.proposals:
            if answers.get(key) in {"yes", "no"}:
                record.proposed[year].remove(short)
                record.titles[year] += [short] * (answers[key] == "yes")
        for signed in self.decisions.signed.values():
            # A workbook of release 0.4.0 has its proposals, but no choice for them.
            upward = {title.short for title in signed.rules.titles if title.upward}
            for key, facts in self.decisions.awards(signed).items():
                record = self.records[key]
                for short in upward.intersection(facts.granted, record.proposed.get(self.year, ())):
                    entry = record.entries.setdefault(short, Entry())
                    entry.choice = entry.choice or "yes"
        titles = {title.short for title in self.rules.titles}
        for key, text in answers.items():
            match key.split("/", 4):
                case ["xet", when, name, *field] if when == str(self.year) and name in self.records:
                    self._apply_entry(self.records[name], field, text, titles)

    def _apply_entry(self, record: Record, field: list[str], text: Any, titles: set[str]) -> None:
        match field:
            case ["hold"]:
                record.on_hold = text == "yes"
            case ["disciplined"]:
                record.set_discipline(self.year, text)
            case [name, short] if short in titles:
                votes = re.fullmatch(r"([0-9]{1,3})(?:/[0-9]+)?", text)
                values = {
                    "votes": votes and int(votes[1]),
                    "attested": text == "yes",
                    "choice": text if text in {"yes", "no"} else "",
                    "reason": plain(text, _MAX_REASON),
                }
                if name in values:
                    setattr(record.entries.setdefault(short, Entry()), name, values[name])

    def recipients(self, title: u.Honour) -> list[Row]:
        """Return the rows that get a title, or are proposed for it."""
        return [row for row in self.rows.values() if title.short in row.granted]

    @property
    def erased(self) -> Counter[str]:
        """The number of each title's recipients whom the signed decision has, but whose rows were erased."""
        return self._unchanged.unseen if self._unchanged else Counter()

    @property
    def drops_erased(self) -> bool:
        """Whether signing would correct a decision that has erased recipients, who cannot be in the new one."""
        return bool(self.signed_sheet and self.signed_sheet.unseen and not self._unchanged)

    def recipient_count(self, title: u.Honour) -> int:
        return len(self.recipients(title)) + self.erased[title.short]

    @cached_property
    def deductions(self) -> dict[str, int]:
        """The share of each row's reward that other decisions pay."""
        worths = {
            key: title_reward(self.rules, row.granted, self.salary)
            for key, row in self.rows.items()
        }
        return self.decisions.deductions(self.part, worths)

    @cached_property
    def rewards(self) -> dict[str, int]:
        """What this decision pays for each row."""
        return {
            key: sum(
                self.rules.reward(t, self.salary) for t in paid_titles(self.rules, row.granted)
            )
            - self.deductions[key]
            for key, row in self.rows.items()
        }

    @property
    def total(self) -> int:
        """What this decision pays, also to recipients who were erased after it was signed."""
        return self._unchanged.decision.reward if self._unchanged else sum(self.rewards.values())

    @property
    def deducted(self) -> int:
        """What other decisions pay of the rewards, also of erased recipients."""
        if self._unchanged:
            return self._unchanged.decision.deducted
        return sum(self.deductions.values())

    @property
    def corrections(self) -> int:
        """The number of this decision's earlier versions that had other results than the present ones."""
        roots = {version.root for version in self.decisions.versions(self.part)}
        return len(roots) - 1 if self._unchanged else len(roots)

    @property
    def is_empty(self) -> bool:
        return not any(row.granted for row in self.rows.values())

    @cached_property
    def open_results(self) -> list[tuple[str, Row, str]]:
        """The key, row and title of each result that awaits an entry."""
        return [
            (key, row, short)
            for key, row in self.rows.items()
            for short, result in row.results.items()
            if result.is_open
        ]

    @cached_property
    def unknown_rows(self) -> list[Row]:
        """The rows that miss a title only because something about them is not known."""
        return [
            row
            for row in self.rows.values()
            if any(
                (result.verdict, result.outcome) == (Verdict.UNKNOWN, "ineligible")
                for result in row.results.values()
            )
        ]

    @cached_property
    def faults(self) -> dict[str, Word]:
        """What is wrong with each detail that a signature needs."""
        return dict(self._faults())

    def _faults(self) -> Iterator[tuple[str, Word]]:
        texts, day = self.details.texts, self.details.day
        if not self.council_size and any(title.votes is not None for title in self.rules.titles):
            yield "council", Word("Hãy ghi một số, ví dụ 9.", "Enter a number, such as 9.")
        if not re.match(r"[^/]+/.", texts["number"]):
            yield (
                "number",
                Word(
                    "Hãy ghi cả số và ký hiệu, ví dụ 215/QĐ-STP, hoặc ghi số và điền ô “Chữ viết tắt tên cơ quan”.",
                    "Enter the number and symbol, such as 215/QĐ-STP, or the number alone and fill in “Chữ viết tắt tên cơ quan”.",
                ),
            )
        if day is None:
            yield "day", Word("Hãy ghi ngày/tháng/năm.", "Write day/month/year.")
        elif day.year < self.year or day > self.today:
            yield (
                "day",
                Word(
                    f"Cần một ngày từ 01/01/{self.year} đến hôm nay.",
                    f"It must lie between 1 January {self.year} and today.",
                ),
            )
        if self.salary_choice and (fault := self.salary_choice.fault):
            yield "salary", fault
        if not self.salary:
            yield (
                "salary",
                Word("Hãy ghi số tiền, ví dụ 2.530.000.", "Enter the amount, such as 2530000."),
            )
        names = [
            r.name.casefold()
            for r in self.records.values()
            if r.recipient == "individual" and " " in r.name
        ]
        if any(name in texts["number"].casefold() for name in names):
            yield (
                "number",
                Word(
                    "Mục này được ghi vào sổ chung nên không ghi họ tên.",
                    "This enters the log, so it cannot name a person.",
                ),
            )

    @cached_property
    def _facts(self) -> dict[str, DecidedRecord]:
        """The rows to freeze. A certificate keeps the number that it once had, and a new one gets an unused number."""
        members = Counter(row.record.division for row in self.rows.values())
        facts = {
            key: DecidedRecord(
                row.record,
                tuple(row.granted),
                members[row.record.name] if row.record.recipient == "division" else 0,
                self.deductions[key],
            )
            for key, row in self.rows.items()
        }
        issued, unused = self.decisions.issued(self.rules), count(self.decisions.last_serial + 1)
        for short in (title.short for title in certified_titles(self.rules)):
            for key, each in facts.items():
                if short in each.granted:
                    each.serials[short] = issued.get((key, short)) or next(unused)
        return facts

    @cached_property
    def _unchanged(self) -> SignedSheet | None:
        """
        The signed decision, if it has the present recipients on the same facts and terms.

        The other rows may differ, because the list goes on changing for the year's later decisions.
        """
        signed = self.signed_sheet
        if signed is None:
            return None
        awards = self.decisions.awards(signed)
        is_same = (
            self._has_terms_of(signed)
            and len(awards) == sum(bool(facts.granted) for facts in signed.rows.values())
            and _grounds(awards) == _grounds(self._facts)
        )
        return signed if is_same else None

    @cached_property
    def frozen(self) -> FrozenSheet:
        """The sheet of the present evaluation. One that the workbook already has keeps its salts."""
        if self._unchanged:
            return self._unchanged.sheet
        name = f"Chốt {self.year_span}" + f" lần {self.part}" * (self.part > 1)
        new = freeze(name, self._facts.values(), self._seed)
        return next((s for s in self.sheets if s.has_content_of(new) and not s.is_damaged), new)

    @cached_property
    def decision(self) -> u.HonoursDecidedV2 | None:
        """The event for the present evaluation, or ``None`` while something is missing."""
        texts, day = self.details.texts, self.details.day
        if self.account.doubts or self.open_results or self.faults or day is None:
            return None
        if self.decisions.missing or (self.is_empty and not self._unchanged):
            return None
        heading: dict[str, Any] = {
            "name_vi": texts["office"],
            "decision": texts["number"],
            "decided_on": day,
        }
        if self._unchanged:
            return with_fields(self._unchanged.decision, heading)
        serials = (serial for facts in self._facts.values() for serial in facts.serials.values())
        return u.HonoursDecidedV2(
            **heading,
            unit=self.office,
            year=self.year,
            rules=self.rules.digest,
            council_size=self.council_size,
            counts=count_awards(self.rules, [row.granted for row in self.rows.values()]),
            salary=self.salary,
            reward=self.total,
            root=self.frozen.root,
            part=self.part if self.part > 1 else None,
            left_out=self.left_out,
            others=tuple(each.sheet.root for each in self.decisions.others(self.part)),
            taken=self.taken,
            deducted=self.deducted,
            last_serial=max([self.decisions.last_serial, *serials]) * self.allows_several,
        )

    @property
    def is_signed(self) -> bool:
        return self.signed is not None and self.decision == self.signed

    @property
    def corrected_on(self) -> date | None:
        """The day of the signed decision's last correction. One that replaces a withdrawn decision has none."""
        if self.signed is None:
            return None
        history = self.request.read.values(
            item_events,
            "position",
            "action",
            "rx",
            subject=self.registry.authority,
            item=recorded_item_key(self.signed),
        )
        _, action, arrived = max(history, default=(0, "", ""))
        return to_day(arrived) if action == "corrected" else None

    @property
    def final_sheets(self) -> list[FrozenSheet]:
        """The present sheet and the others, except one of this year that was never signed and would fail every audit."""
        others = (
            sheet
            for sheet in self.sheets
            if sheet.root != self.frozen.root
            and (
                sheet.root in self.registry.honour_roots
                or not re.match(rf"Chốt ({self.year}|{SCHOOL.span(self.year)})(?!–)", sheet.name)
                or sheet.is_damaged
            )
        )
        return [self.frozen, *others]

    def workbook(self, *, is_final: bool) -> bytes:
        """Return the workbook. A final one has the year's results, its frozen sheet, and columns for the next year."""
        records, sheets = list(self.records.values()), self.sheets
        if is_final:
            records = [self._with_results(self.records[key], row) for key, row in self.rows.items()]
            sheets = self.final_sheets
        details = self.details.lines() | {LABELS["year"].vi: self.year_span}
        return write_workbook(
            records, self.year, details, sheets, is_final=is_final, kind=self.year_kind
        )

    def _with_results(self, record: Record, row: Row) -> Record:
        own = {title.short for title in self.rules.titles if not title.upward}
        kept = [short for short in record.titles.get(self.year, ()) if short not in own]
        awards = [t.short for t in self.rules.titles if t.short in (*row.granted, *record.decided)]
        held = [short for short in awards if short in own]
        proposed = [short for short in awards if short not in own and short not in kept]
        return replace(
            record,
            titles=record.titles | {self.year: held + kept},
            proposed=record.proposed | {self.year: proposed},
        )


def _grounds(rows: Mapping[str, DecidedRecord]) -> dict[str, object]:
    """Return each recipient's awards and what they rest on, without what belongs to other titles and decisions."""
    return {
        key: (
            replace(record, decided=[], entries={s: record.entry(s) for s in facts.granted}),
            facts.granted,
            facts.deducted,
        )
        for key, facts in rows.items()
        for record in [facts.record]
        if facts.granted
    }
