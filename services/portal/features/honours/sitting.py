"""
One office's work on one year, built anew in each request from what the page carries.

The page carries the workbook's cells and the user's answers. Besides those of the reader, they are:

=================================  ==========================================================
``qd/NAME``                        a detail of the decision
``xet/YEAR/RECORD/FIELD``          a hold or a disciplinary measure
``xet/YEAR/RECORD/FIELD/TITLE``    votes, an attestation, the head's choice or its reason
``ket-qua/YEAR/RECORD/TITLE``      the superior's answer to an earlier proposal
=================================  ==========================================================
"""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import date
from functools import cached_property
from typing import TYPE_CHECKING, Any, Final

from services.portal.core.documents.signers import signer_title_for_organisation
from services.portal.core.tables.account import Account
from services.portal.core.tables.cells import Problem
from services.portal.features.honours.details import LABELS, Details, plain, stored_details
from services.portal.features.honours.reading import (
    Reading,
    find_staff_tables,
    latest_appraised_year,
    listed_persons,
)
from services.portal.features.honours.workbook import write_workbook
from services.portal.features.rulebook.honour_rules import honour_rules_for
from services.reporting.projections.recording.offices import find_office
from services.reporting.projections.registry.letterheads import Letterhead, letterhead
from thidua._honours.eligibility import Verdict
from thidua._honours.evaluation import count_awards, evaluate, paid_titles
from thidua._honours.frozen import freeze, read_frozen
from thidua._honours.records import Entry
from thidua.clock import local_day
from thidua.contracts import units as u
from thidua.deciding._recording import units_of_office
from thidua.law import in_force as law
from thidua.text import display_number
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.tables.cells import Grid
    from thidua._honours.evaluation import Row
    from thidua._honours.frozen import FrozenSheet
    from thidua._honours.records import Record
    from thidua.deciding.registry import Registry

MAX_PERSONS: Final = 2000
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
        self, request: DeskRequest, grids: Sequence[Grid], answers: Mapping[str, str], seed: bytes
    ) -> None:
        self.request, self.registry, self._seed = request, home_registry(request), seed
        self.today = local_day(request.now)
        self.sheets: list[FrozenSheet] = []
        stored: dict[str, str] = {}
        register = []
        for grid in grids:
            if sheet := read_frozen(grid.name, grid.rows):
                self.sheets.append(sheet)
            elif (details := stored_details(grid)) is not None:
                stored = details
            else:
                register.append(grid)
        wanted = answers.get("qd/unit", stored.get("unit"))
        self.office = wanted if wanted in self.offices else next(iter(self.offices))
        self._read(register, answers)
        if self.records or not self.account.questions:
            self.account.close()
        if not (self.records or self.account.questions):
            self.account.ask(Problem("Tệp chưa có ai.", "The file lists nobody."))
        is_same_office = stored.get("unit", self.office) == self.office
        self.details = Details.of(answers, stored if is_same_office else {}, self.year)
        self._fill_details()
        self.proposals = [
            (f"ket-qua/{year}/{key}/{short}", record, year, short)
            for key, record in self.records.items()
            for year, names in record.proposed.items()
            for short in names
            if year < self.year
        ]
        self._apply_answers(answers)
        self.council_size = min(self.details.whole("council") or 0, _MAX_COUNCIL)
        evaluation = evaluate(self.rules, self.records.values(), self.year, self.council_size)
        self.rows, self.places = (
            dict(zip(self.records, evaluation.rows, strict=True)),
            evaluation.places,
        )

    @cached_property
    def offices(self) -> dict[str, str]:
        """The names of the offices for which the user may decide, her own first."""
        registry, name = self.registry, self.request.formatter.full_name
        if self.request.code != registry.authority:
            return {self.request.code: registry.units[self.request.code].names[-1].name_vi}
        units = {
            code: unit.names[-1].name_vi
            for code, unit in registry.directly_registered_units.items()
        }
        keeper = units_of_office(registry, units)
        own = (
            registry.offices[-1].name_vi
            if registry.offices and not keeper
            else name(registry.authority)
        )
        return {**{code: units[code] for code in keeper}, registry.authority: own, **units}

    def _read(self, grids: Sequence[Grid], answers: Mapping[str, str]) -> None:
        """Find the year, which selects the rules, whose titles may in turn head the columns."""
        typed = re.fullmatch(r"(?:199|20\d)\d", answers.get("qd/year", ""))
        latest_rules = honour_rules_for(self.registry, self.office, self.today.year)
        self.account = Account(grids, answers)
        tables = find_staff_tables(self.account, latest_rules)
        # Refuse a long list before the work of reading it.
        if any(listed_persons(table) > MAX_PERSONS for table in tables):
            raise TooManyPersonsError
        year = int(typed[0]) if typed else latest_appraised_year(tables) or self.today.year
        self.year = max(year, 1990)
        self.rules = honour_rules_for(self.registry, self.office, self.year)
        if self.rules.titles != latest_rules.titles:
            self.account = Account(grids, answers)
            tables = find_staff_tables(self.account, self.rules)
        self.records = Reading(self.account, tables, self.rules, self.year).records
        if sum(record.recipient == "individual" for record in self.records.values()) > MAX_PERSONS:
            raise TooManyPersonsError

    @cached_property
    def letterhead(self) -> Letterhead:
        read, registry = self.request.read, self.registry
        own, keeper = letterhead(read, self.office), find_office(read, registry.authority)
        parent = self.request.formatter.full_name(registry.authority)
        if own.place is None and self.office in {
            registry.authority,
            *units_of_office(registry, [self.office]),
        }:
            is_authority = self.offices[self.office] == parent
            own = Letterhead(
                keeper.parent, keeper.place, keeper.authority_symbol if is_authority else None
            )
        parent = own.parent or parent
        return own._replace(parent="" if parent == self.offices[self.office] else parent)

    def _fill_details(self) -> None:
        texts, day = (
            self.details.texts,
            self.details.day or min(self.today, date(self.year, 12, 31)),
        )
        self.recorded_salary, statutory = self.registry.salary(day), law.salary(day)
        defaults = {
            "office": self.offices[self.office],
            "achievement": f"Đã có thành tích trong phong trào thi đua năm {self.year}",
            "parent": self.letterhead.parent or "",
            "superior": self.letterhead.parent or "",
            "place": self.letterhead.place or "",
            "salary": display_number(statutory.amount) if statutory else "",
        }
        texts.update(
            {name: text for name, text in defaults.items() if not texts[name]}, unit=self.office
        )
        texts["post"] = texts["post"] or signer_title_for_organisation(texts["office"]).title
        if self.recorded_salary:
            texts["salary"] = display_number(self.recorded_salary)
        self.salary = self.details.whole("salary") or 0
        if statutory and self.salary != statutory.amount:
            used, amount = display_number(self.salary), display_number(statutory.amount)
            self.account.note(
                f"Tiền thưởng đang tính theo lương cơ sở {used} đồng, nhưng theo {statutory.basis} là {amount} đồng.",
                f"Rewards use a base salary of {used} đồng, but {statutory.basis} sets {amount} đồng.",
            )

    def _apply_answers(self, answers: Mapping[str, str]) -> None:
        for key, record, year, short in self.proposals:
            if answers.get(key) in {"yes", "no"}:
                record.proposed[year].remove(short)
                record.titles[year] += [short] * (answers[key] == "yes")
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
                others = [year for year in record.disciplined if year != self.year]
                record.disciplined = others + [self.year] * (text == "yes")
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

    def reward(self, row: Row) -> int:
        return sum(
            self.rules.reward(title, self.salary) for title in paid_titles(self.rules, row.granted)
        )

    @cached_property
    def total(self) -> int:
        return sum(map(self.reward, self.rows.values()))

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
                    "Hãy ghi cả số và ký hiệu, ví dụ 215/QĐ-STP.",
                    "Enter the number and symbol, such as 215/QĐ-STP.",
                ),
            )
        if day is None:
            yield "day", Word("Hãy ghi ngày/tháng/năm.", "Write day/month/year.")
        elif day.year < self.year or day > self.today:
            yield (
                "day",
                Word(
                    f"Cần một ngày từ đầu năm {self.year} đến hôm nay.",
                    f"It must lie between the start of {self.year} and today.",
                ),
            )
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
    def frozen(self) -> FrozenSheet:
        """The sheet of the present evaluation. One that the workbook already has keeps its salts."""
        new = freeze(f"Chốt {self.year}", list(self.rows.values()), self._seed)
        same = [
            sheet
            for sheet in self.sheets
            if sheet.has_content_of(new) and not any(row.is_changed for row in sheet.rows)
        ]
        return max(same, key=self._is_signed, default=new)

    @property
    def signed(self) -> u.HonoursDecided | None:
        """The decision in force for this office and year."""
        return self.registry.honours.get((self.office, self.year))

    def _is_signed(self, sheet: FrozenSheet) -> bool:
        return self.signed is not None and sheet.root == self.signed.root

    @cached_property
    def signed_sheet(self) -> FrozenSheet | None:
        """The rows that the decision in force rests on, if this workbook has them."""
        return (
            next(filter(self._is_signed, (*self.sheets, self.frozen)), None)
            if self.signed
            else None
        )

    @cached_property
    def decision(self) -> u.HonoursDecided | None:
        """The event for the present evaluation, or ``None`` while something is missing."""
        if self.account.questions or self.open_results or self.faults or self.details.day is None:
            return None
        return u.HonoursDecided(
            unit=self.office,
            year=self.year,
            name_vi=self.details.texts["office"],
            decision=self.details.texts["number"],
            decided_on=self.details.day,
            rules=self.rules.digest,
            council_size=self.council_size,
            counts=count_awards(self.rules, [row.granted for row in self.rows.values()]),
            salary=self.salary,
            reward=self.total,
            root=self.frozen.root,
        )

    @property
    def is_signed(self) -> bool:
        return self.signed is not None and self.decision == self.signed

    def workbook(self, *, is_final: bool) -> bytes:
        """Return the workbook. A final one has the year's results, its frozen sheet, and columns for the next year."""
        records, sheets = list(self.records.values()), self.sheets
        if is_final:
            records = [
                self._with_results(record, row)
                for record, row in zip(records, self.rows.values(), strict=True)
            ]
            # A sheet that was downloaded but never signed would fail every audit.
            sheets = [
                sheet
                for sheet in sheets
                if sheet.root != self.frozen.root
                and (
                    sheet.root in self.registry.honour_roots
                    or not sheet.name.startswith(f"Chốt {self.year}")
                    or self._has_damage(sheet)
                )
            ]
            sheets = [self.frozen, *sheets]
        details = {LABELS[name].vi: text for name, text in self.details.texts.items()}
        return write_workbook(records, self.year, details, sheets, is_final=is_final)

    @staticmethod
    def _has_damage(sheet: FrozenSheet) -> bool:
        return any(row.is_changed for row in sheet.rows) or not sheet.root

    @property
    def superseded_sheets(self) -> list[FrozenSheet]:
        """The sheets of this year's decisions that were corrected or withdrawn, oldest first."""
        own = (sheet for sheet in self.sheets[::-1] if sheet.name.startswith(f"Chốt {self.year}"))
        return [
            sheet
            for sheet in own
            if sheet.root in self.registry.honour_roots and not self._is_signed(sheet)
        ]

    @property
    def damaged_sheets(self) -> list[str]:
        return [sheet.name for sheet in self.sheets if self._has_damage(sheet)]

    def _with_results(self, record: Record, row: Row) -> Record:
        own = {title.short for title in self.rules.titles if not title.upward}
        kept = [short for short in record.titles.get(self.year, ()) if short not in own]
        held = [short for short in row.granted if short in own]
        proposed = [short for short in row.granted if short not in own and short not in kept]
        return replace(
            record,
            titles=record.titles | {self.year: held + kept},
            proposed=record.proposed | {self.year: proposed},
        )
