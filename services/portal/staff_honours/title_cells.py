"""The reading of the cells that list titles and awards."""

import re
from collections.abc import Sequence
from typing import Final

from services.portal.features.importing.awards import AWARD
from services.portal.importing.answers import column_property_key, table_key
from services.portal.importing.cells import Cell, Problem
from services.portal.staff_honours import columns
from services.portal.staff_honours import spellings as words
from services.portal.staff_honours.source_cells import (
    SourceCell,
    ask_year,
    years_of_row,
)
from services.portal.staff_honours.title_names import TitleNames
from thidua.excel.faults import quoted
from thidua.excel.layout import normalise_words
from thidua.honours.records import UNDATED
from thidua.words.codes import Word
lazy from services.portal.importing.tables import Row
lazy from services.portal.importing.values import Period
lazy from services.portal.staff_honours.year_cells import YearReader
lazy from thidua.contracts.units import Honour, HonourRulesSetV2

OTHER: Final = "(khac)"
_NOT_AWARDED: Final = "(khong)"
_KEPT: Final = Word("Khen thưởng khác, chỉ lưu vào sổ", "Another award, which is only kept")
_KINDS: Final = {
    "individual": Word("Danh hiệu, khen thưởng cá nhân", "A person's title"),
    "division": Word("Danh hiệu, khen thưởng tập thể", "A division's title"),
}
_ONLY_PROPOSED: Final = "de-nghi"
_AWARDED: Final = "da-tang"
_STANDINGS: Final = {
    _ONLY_PROPOSED: Word("Mới đề nghị, chưa được tặng", "Only proposed"),
    _AWARDED: Word("Đã được tặng", "Already awarded"),
}
_DENIED: Final = re.compile(r"(?:không|chưa) (?:xét|đạt) (.+)", re.IGNORECASE)
_PROPOSAL: Final = re.compile(rf"^(?:đang |đã )?{words.PROPOSED}", re.IGNORECASE)


class TitleReader:
    """A reader that recognises the titles of one set of rules by their spellings."""

    def __init__(self, rules: HonourRulesSetV2, years: YearReader) -> None:
        self._rules, self._years, self._names = rules, years, TitleNames(rules)
        self._options = {
            recipient: {
                **{
                    t.short: Word(t.name_vi, t.name_vi)
                    for t in rules.titles
                    if t.recipient == recipient
                },
                OTHER: _KEPT,
                _NOT_AWARDED: Word("Không được tặng", "Not awarded"),
            }
            for recipient in _KINDS
        }
        self._of_entries: dict[str, str] = {}
        self._first_words = {name.partition(" ")[0] for _, name in self._names.spelt}

    def read(self, fact: SourceCell) -> None:
        """Add the titles and proposals in a cell to its record."""
        record = fact.record

        def find(name: str) -> Honour | None:
            return self._names.find(record.recipient, name or fact.column.heading)

        def is_yearly(name: str) -> bool:
            return (title := find(name)) is not None and title.repeats == "yearly"

        denied = _DENIED.fullmatch(fact.cell.text)
        if words.lists_nothing(fact.cell.text) or (denied and fact.year and find(denied[1])):
            text = fact.cell.single_line_text
            if (short := self._decode(fact, text, _NOT_AWARDED)) == _NOT_AWARDED:
                record.titles.setdefault(fact.likely_year, [])
            else:
                self._record(fact, text, (), short, is_proposed=False)
            return
        # This year's titles are what is being decided.
        now = min(fact.table_year, fact.decided_year - 1)
        for part in fact.items():
            if self._is_kept_award(fact, part):
                record.titles.setdefault(fact.year or UNDATED, []).append(part)
                continue
            for text, spans in self._years.dated_names(fact, part, now, find, is_yearly):
                self._add(fact, text, spans)

    def _is_kept_award(self, fact: SourceCell, text: str) -> bool:
        """Return whether a text is an award outside the rules, which this software writes in brackets."""
        is_bracketed = text.startswith("(") and text.endswith(")")
        return is_bracketed and (fact.row.table.is_own or self._guess(text) == OTHER)

    def _guess(self, text: str) -> str:
        """Return the meaning to fill in for an unknown text. It is kept only if it is worded like an award."""
        if words.DOUBT.search(text):
            return _NOT_AWARDED
        if (
            AWARD.match(text.lstrip("("))
            or normalise_words(text).partition(" ")[0] in self._first_words
        ):
            return OTHER
        return _NOT_AWARDED if words.may_be_mark(text) else ""

    def _add(self, fact: SourceCell, text: str, spans: Sequence[Period]) -> None:
        record = fact.record
        name, is_proposed = _PROPOSAL.subn("", text)
        name = name.strip()
        written = name
        if not name or words.mark_in(name) == "yes":
            name = fact.column.heading or fact.cell.single_line_text
        title, given = self._with_issuer(fact, name)
        headed = self._names.find(record.recipient, fact.column.heading)
        short = self._decode(
            fact,
            written + given.removeprefix(name) if headed else given,
            title.short if title else None,
        )
        self._record(fact, given, spans, short, is_proposed=bool(is_proposed))

    def _decode(self, fact: SourceCell, text: str, known: str | None) -> str:
        """Return the title that a text means. The guess for an unknown one is at most an award that is only kept."""
        recipient, heading = fact.record.recipient, fact.column.heading
        guess = known or self._guess(text)
        if self._names.find(recipient, heading):
            # Under a title's heading, the same text in another column means another title.
            text = f"{heading} – {text}" if text else heading
        return fact.decode(text, _KINDS[recipient], self._options[recipient], known, guess)

    def _record(
        self, fact: SourceCell, name: str, spans: Sequence[Period], short: str, *, is_proposed: bool
    ) -> None:
        record = fact.record
        if short == _NOT_AWARDED:
            fact.account.show(fact.cell, Word("không được tặng", "not awarded"))
            for year in [span.last for span in spans] or ([fact.year] if fact.year else []):
                record.titles.setdefault(year, [])
            return
        title = next((each for each in self._rules.titles if each.short == short), None)
        label = title.short if title else f"({re.sub(r'[;()]', ' ', name).strip()})"
        if not short:
            return
        for year in self._years_of_award(fact, title, spans):
            record.titles.setdefault(year, [])
            is_pending = is_proposed or _is_only_proposed(fact, year)
            held = (record.proposed if is_pending else record.titles).setdefault(year, [])
            held += [label] * (label not in held)
            shown = (
                words.PROPOSED * is_pending,
                label,
                fact.year_kind.span(year) * (year != UNDATED),
            )
            if label != fact.cell.text or year != fact.year:
                fact.account.show(fact.cell, " ".join(filter(None, shown)))

    def _with_issuer(self, fact: SourceCell, name: str) -> tuple[Honour | None, str]:
        """Return the title that a name means beside the row's level or authority, and the name with that."""
        recipient, row = fact.record.recipient, fact.row
        title = self._names.find(recipient, name)
        cells = levels_of_awards(row)
        given = row.cells(columns.ISSUER, inherit=True)
        if given and (title is None or self._names.depends_on_issuer(title, name)):
            cells += given
        issuers = [cell for cell in fact.of_its_year(cells) if cell.text.strip("-–—")]
        if not issuers:
            return title, name
        fact.account.use(issuers[0])
        issuer = issuers[0].single_line_text
        found = self._names.given_by(recipient, name, issuer)
        if found is None and title is not None:
            # The name may state its authority already, as "BK UBND tỉnh" does.
            is_same = self._names.given_by(recipient, title.short, issuer) is title
            found = title if is_same else None
        return found, f"{name} – {issuer}"

    def _years_of_award(
        self, fact: SourceCell, title: Honour | None, spans: Sequence[Period]
    ) -> list[int]:
        if spans:
            # A range is a title in each year, unless the award is for several years together.
            is_yearly = title is not None and title.repeats == "yearly" and not fact.year
            return [
                year
                for first, last, _ in spans
                for year in range(first if is_yearly else last, last + 1)
            ]
        if fact.year or (fact.layout.is_dated and fact.table_year != fact.decided_year):
            return [fact.likely_year]
        if _is_only_proposed(fact, fact.table_year):
            return [fact.table_year]
        if title is None or title.repeats == "never":
            return [UNDATED]
        last = fact.decided_year - 1
        problem = fact.cell.problem(
            f"Chưa rõ {title.short} là của năm nào. Hãy chọn năm cho các danh hiệu không ghi năm ở cột này, hoặc ghi năm vào từng ô, ví dụ “{title.short} {last}”.",
            f"The year of {title.short} is missing. Choose one for the undated titles in this column, or add it to each cell, as in “{title.short} {last}”.",
        )
        signed = years_of_row(fact.row, columns.DECISION)
        # A decision is often signed early in the year after the one that it rewards.
        likely = [year for each in signed for year in (each - 1, each)] or [last]
        column = fact.cell.grid.number, fact.cell.column
        year = ask_year(fact, problem, likely, column)
        return [year] if year else []

    def title_of_entry(self, fact: SourceCell) -> str:
        """Return the title that a column of votes or choices is about: the one in its heading, or the user's answer."""
        key = column_property_key(fact.cell.grid, fact.column.number, fact.record.recipient)
        if key not in self._of_entries:
            self._of_entries[key] = self._choose_title_of_entry(fact, key).replace(OTHER, "")
        return self._of_entries[key]

    def _choose_title_of_entry(self, fact: SourceCell, key: str) -> str:
        recipient, column = fact.record.recipient, fact.column
        heading, spelt = f" {words.normalise_title(column.whole)} ", self._names.spelt
        named = [name for kind, name in spelt if kind == recipient and f" {name} " in heading]
        known = spelt[recipient, max(named, key=len)].short if named else ""
        attested = {each.short for each in self._rules.conditions if each.kind == "attested"}
        titles = [
            title
            for title in self._rules.titles
            if title.recipient == recipient
            and (title.short == known or _takes_entry(title, column.key, attested))
        ]
        options = {title.short: Word(title.name_vi, title.name_vi) for title in titles}
        options[OTHER] = Word("Không dùng cột này", "Do not use this column")
        own = [title.short for title in titles if not title.upward]
        if len(own) == 1 and column.whole == columns.VOTES.label.vi:
            # This is the guide's name for the council's votes. Any other may be about something else.
            known = own[0]
        problem = fact.row.table.heading(column.number).problem(
            f"Cột “{quoted(column.whole)}” là của danh hiệu",
            f"The column “{quoted(column.whole)}” is for the title",
        )
        if known:
            return fact.account.assume(problem, options, known, key)
        return fact.account.ask(problem, options, key, "")


def _is_only_proposed(fact: SourceCell, year: int) -> bool:
    """Return whether a list of proposals asks for a title of *year*. Its columns may also give the titles that support them."""
    layout = fact.layout
    if not layout.is_proposal:
        return False
    key = table_key(fact.cell.grid, f"de-nghi-{fact.column.number}")
    if fact.column.number in layout.table.derived:
        problem = Problem("Danh hiệu ở đề mục, tên bảng", "The titles in its headings or name")
        return fact.account.assume(problem, _STANDINGS, _ONLY_PROPOSED, key) != _AWARDED
    if layout.is_dated and year < layout.year:
        return False
    name = quoted(fact.column.whole or fact.cell.single_line_text)
    problem = Problem(
        f"Đây là danh sách đề nghị. Danh hiệu ở cột “{name}” đã được tặng chưa?",
        f"This is a list of proposals. Have the titles in the column “{name}” been awarded?",
    )
    return fact.account.ask(problem, _STANDINGS, key, "") != _AWARDED


def levels_of_awards(row: Row) -> list[Cell]:
    """Return the cells that give the level of the row's award, in a table without initiatives."""
    if columns.INITIATIVES.key in row.table.columns or columns.TITLES.key not in row.table.columns:
        return []
    levels = row.cells(columns.REACH, inherit=True)
    return [
        cell
        for cell in levels
        if "sang kien" not in normalise_words(row.table.heading(cell.column).text)
    ]


def _takes_entry(title: Honour, key: str, attested: set[str]) -> bool:
    return {"votes": title.votes is not None, "attested": title.short in attested}.get(key, True)
