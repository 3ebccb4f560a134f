"""
The layouts of score sheets, reduced to one form: an outline of criteria, and each line's score cells.

Criteria run down the rows, with one or two columns for each unit or a column that names the unit; or they
run across, with one or two rows for each unit.
"""

import re
from collections.abc import Container, Iterator, Mapping, Sequence
from decimal import Decimal
from functools import partial
from typing import Final, NamedTuple

from services.portal.features.importing.criteria import (
    AGREED_WORDS,
    OTHER_WORDS,
    OWN_WORDS,
    SECTION,
)
from services.portal.features.importing.other_clusters import sheets_to_set_aside
from services.portal.features.importing.outline import (
    CODE,
    GROUP,
    GROUP_MAXIMUM,
    GUIDANCE,
    HARMLESS,
    MAXIMUM,
    NAME,
    CriteriaOutline,
    Item,
    Kind,
    kind_of,
    settle_group_column,
)
from services.portal.features.importing.units import UNIT_WORD
from services.portal.features.scoring.score_column import AGREED, OWN
from services.portal.importing.account import BY_USER, Account
from services.portal.importing.answers import (
    IGNORE,
    cell_key,
    column_property_key,
    digest,
    table_key,
)
from services.portal.importing.cells import NUMERIC, Cell, Problem, format_number
from services.portal.importing.column_splits import split_columns
from services.portal.importing.finding import find_tables
from services.portal.importing.headers import (
    ColumnSpec,
    assign_columns,
    has_letters,
    ignored_columns,
    keywords_of,
    mostly,
)
from services.portal.importing.heading_fields import fill_from_headings, offer_heading_fields
from services.portal.importing.legend import legends_of, letters_of
from services.portal.importing.numbering import split_number
from services.portal.importing.prose import is_total
from services.portal.importing.tables import LEAVE_OUT, Row, Table
from services.portal.importing.unit_names import UnitMatcher, kind_of_unit
from services.portal.importing.values import parse_periods, unknown_words
from thidua.excel.faults import quoted
from thidua.excel.layout import normalise_words
from thidua.excel.scanning import MAX_COLUMNS
from thidua.excel.wording import comparable
from thidua.words.codes import Word
lazy from services.portal.importing.captions import Caption
lazy from thidua.excel.rules import Named

SIDES: Final = {OWN: Word("Tự chấm", "Self-score"), AGREED: Word("Cụm chấm", "Agreed score")}
_OTHER: Final = "toi da, chuan, thang diem, nam truoc, chenh lech, ty le"
_UNIT: Final = ColumnSpec(
    "unit",
    Word("Tên đơn vị", "Unit"),
    "ten don vi, don vi, co quan don vi, ten co quan don vi, don vi thanh vien, ten co quan, ten truong, unit",
    unlike="ma, tinh, cham, danh gia",
    is_main=True,
    reads_none=True,
)
_SCORE: Final = ColumnSpec(
    "diem",
    Word("Điểm", "Points"),
    "diem dat duoc, diem dat, diem cham, diem, so diem, ket qua, score, points",
    unlike=_OTHER,
    is_numeric=True,
)
_ACROSS: Final = ColumnSpec(
    "across",
    Word("Số của từng đơn vị", "A figure for each unit"),
    repeats=True,
)
_SIDE: Final = ColumnSpec("side", Word("Tự chấm hay Cụm chấm", "Who scored"))
VALUE: Final = ColumnSpec("value", Word("Số đo", "Measured value"), "so do, so lieu thuc hien")
DEDUCTED: Final = ColumnSpec(
    "deducted",
    Word("Điểm đã trừ vào tiêu chí", "Points deducted from a criterion"),
    "diem tru, diem bi tru, so diem tru",
    unlike="ly do, toi da",
)
NOTE: Final = ColumnSpec(
    "note",
    Word("Thuyết minh", "Note"),
    "giai trinh, thuyet minh, minh chung, tai lieu kiem chung, ghi chu, ly do, note",
    repeats=True,
    is_prose=True,
)
_NOT_NEEDED: Final = ignored_columns(
    "other",
    Word("Không cần cho điểm", "Not needed for scores"),
    f"ma don vi, bang diem so, de nghi khen thuong, de nghi, xep loai, danh hieu, {OTHER_WORDS}",
)._replace(identity=f"ma don vi, {CODE.headings}")
EXTRAS: Final = {
    "bonus": Word("Điểm thưởng", "Bonus points"),
    "minus": Word("Điểm trừ", "Minus points"),
}
_EXTRA_COLUMNS: Final = tuple(
    ColumnSpec(f"{kind}:{side}", Word(f"{extra.vi} ({label.vi})", f"{extra.en} ({label.en})"))
    for kind, extra in EXTRAS.items()
    for side, label in SIDES.items()
)
_OUT_OF: Final = re.compile(r"\d[\d.,]* ?/ ?\d[\d.,]*")
_SIDE_COLUMNS: Final = (
    ColumnSpec(OWN, SIDES[OWN], OWN_WORDS, unlike=f"{_OTHER}, giai trinh"),
    ColumnSpec(AGREED, SIDES[AGREED], AGREED_WORDS, unlike=f"{_OTHER}, y kien"),
)
PLAIN_COLUMNS: Final = (_UNIT, CODE, NAME, MAXIMUM, *_SIDE_COLUMNS)
"""The layout that is the same in every year: a row for each unit and criterion."""
_FIELDS: Final = (
    CODE,
    NAME,
    MAXIMUM._replace(is_numeric=False),
    *_SIDE_COLUMNS,
    _SCORE,
    *_EXTRA_COLUMNS,
    VALUE,
    DEDUCTED,
    NOTE,
    GUIDANCE,
    GROUP,
    GROUP_MAXIMUM,
    _UNIT,
    _SIDE,
    _ACROSS,
    _NOT_NEEDED,
)
_SIDE_WORDS: Final = {
    side: re.compile(
        rf"\b(?:diem )?(?:{'|'.join(sorted(words.split(', '), key=len, reverse=True))})\b"
    )
    for side, words in ((OWN, f"{OWN_WORDS}, tu cham diem"), (AGREED, AGREED_WORDS))
}
_SIDE_LABELS: Final = {
    "don vi": OWN,
    "khoi": AGREED,
    "cum": AGREED,
    "kc": AGREED,
    "cc": AGREED,
}
_AMBIGUOUS: Final = frozenset({"tc", "td"})
"""The abbreviations that offices use for either side: TC is "tự chấm" or "tỉnh chấm", TĐ "tự đánh giá" or "thẩm định"."""
_DEDUCTIONS: Final = re.compile(
    r"^(?:bang |tong hop |theo doi )+(?:diem (?:bi )?tru|tru diem|ty le)"
)
_NAMES_UNIT: Final = re.compile(r"^(?:tên )?đơn vị ?: ?(?!điểm)\w", re.IGNORECASE | re.MULTILINE)
_VERDICT: Final = re.compile(
    r"(?:tu |de nghi |du kien )?(?:xep loai|khen thuong|danh hieu)(?: thi dua)?|ty le(?: dat)?|(?:diem )?(?:binh quan|trung binh)"
)
_LEGEND_MEANING: Final = re.compile(
    r"(?:diem (?:do )?)?(?:(?:thuong|cong|tru) )?(?:cua (?:\w+ ?){1,2}|(?:\w+ ){1,3}(?:cham|(?P<claim>de nghi)))"
)
"""A legend's words that say only whose points a column holds: "phường, xã chấm" or "điểm thưởng của tỉnh"."""
_WHO_SCORED: Final = Problem(
    "Điểm trong tệp do đơn vị tự chấm hay do Cụm chấm?", "Who gave the scores in the file?"
)
_NOBODY_SCORED: Final = Problem(
    "Tệp có cột điểm không ghi rõ ai chấm. Điểm đó sẽ vào cột dưới đây; nếu không đúng, hãy chọn lại.",
    "The file has scores that do not say who gave them. They go to the column below; change it if that is wrong.",
)
_SUM_OVER_UNITS: Final = Word("Tổng, bình quân của các đơn vị", "Sum or mean over the units")
_COMPARISON: Final = re.compile(
    r"^(?:diem )?(?:binh quan|trung binh|chenh lech)(?: chung| cum| khoi)?$"
)
_HARMLESS: Final = (
    f"{HARMLESS}, {_SCORE.headings}, dat duoc, cham, thanh vien, tong hop, nganh, xa, truong"
)
"""The phrases of a heading that say nothing about the kind of its figures."""
_DERIVED: Final = re.compile(r"\b(?:chenh lech|ty le|ti le|lech|so sanh|tang giam)\b|^$")
"""The heading of a difference or a percentage, which may consist of signs alone."""
_SIDE_HEADINGS: Final = f"ben, nguoi, loai, cap, hinh thuc, nguon, {OWN_WORDS}, {AGREED_WORDS}"
EXTRA_PHRASES: Final = {
    "bonus": "diem thuong, diem cong, diem khuyen khich, thuong",
    "minus": "diem tru, diem bi tru, diem phat, tru, phat",
}
_MERGED_SCORE: Final = {
    "tung-o": Word("Tính cho từng ô được gộp", "It counts for each of them"),
    "o-dau": Word("Chỉ tính cho ô đầu", "It counts only for the first"),
}
_SCORE_KEYS: Final = frozenset({OWN, AGREED, _SCORE.key})
KEYWORDS: Final = frozenset(
    {*keywords_of(_FIELDS), *_SIDE_LABELS, *", ".join(EXTRA_PHRASES.values()).split(", ")}
)
"""The phrases that say what a column holds."""


class Sheet(NamedTuple):
    """The lines of a score sheet, the cell of each line by unit and side, and those in columns of bonus or minus points by unit, side and kind."""

    source: CriteriaOutline
    cells: dict[tuple[str, str], dict[Item, Cell]]
    extras: dict[tuple[str, str, str], dict[Item, Cell]]


def _side_in(text: str) -> str | None:
    words = normalise_words(text)
    found = [side for side, pattern in _SIDE_WORDS.items() if pattern.search(words)]
    return found[0] if len(found) == 1 else None


def _without_side(text: str) -> str:
    """Return the words of a heading, as they are written, apart from those that say who scored."""
    side = _side_in(text)
    return unknown_words(text, "diem", OWN_WORDS if side == OWN else AGREED_WORDS) if side else ""


def _side_phrases(side: str) -> str:
    labels = (label for label, meant in _SIDE_LABELS.items() if meant == side)
    return ", ".join(
        (OWN_WORDS if side == OWN else AGREED_WORDS, "hoi dong" * (side == AGREED), *labels)
    )


def _side_label(text: str) -> str | None:
    """Return the side that *text* names, if it says nothing else."""
    words = normalise_words(text)
    found = (side for side, pattern in _SIDE_WORDS.items() if pattern.fullmatch(words))
    return next(found, _SIDE_LABELS.get(words))


def _side_cell(row: Row) -> Cell | None:
    """Return the cell that says who gave the scores in a row."""
    return next(
        (cell for spec in (_SIDE, NAME) for cell in row.cells(spec) if _side_label(cell.text)), None
    )


def _is_line(row: Row) -> bool:
    """Return whether a row is neither a verdict on the scores, which is ignored, nor one side's scores for the line above it."""
    side, name = _side_cell(row), normalise_words(row.cell(NAME).text)
    if _VERDICT.fullmatch(name) and not (row.is_data or row.cell(MAXIMUM).text):
        row.ignore(_NOT_NEEDED.label)
        label = row.cell(NAME)
        subject = Word(f"Dòng “{quoted(label.text)}”", f"Row “{quoted(label.text)}”")
        verdicts = (cell for cell in row.filled if cell.column > label.column)
        row.table.account.leave_unread(subject, verdicts)
        return False
    return side is None or any(cell != side for cell in row.cells(NAME))


def _reconsider_other_columns(table: Table) -> None:
    """Take back the meaning "not needed" from figures that somebody proposes or gives, which may be scores."""
    for column in [column for column, key in table.meanings.items() if key == _NOT_NEEDED.key]:
        words = normalise_words(table.heading(column).text)
        is_score = re.search(r"\b(?:diem(?! so)|de nghi|cham|cum|khoi)\b", words)
        if (
            is_score
            and not _COMPARISON.search(words)
            and mostly(NUMERIC, table.texts.get(column, ()))
        ):
            del table.meanings[column]


def _extra_in(levels: Sequence[str]) -> str:
    """Return whether a column's headings name bonus or minus points."""
    found = re.search(
        r"\b(?:(diem (?:thuong|cong|khuyen khich)|thuong$)|diem (?:bi )?tru|tru$|diem phat)\b",
        normalise_words(" ".join(levels)).replace("khen thuong", "").replace("cong thuong", ""),
    )
    return "" if not found else "bonus" if found[1] else "minus"


def _settle_score_columns(table: Table) -> None:
    """Tell a side's scores from the bonus and minus points under the same heading."""
    meanings, extras = table.meanings, {}
    # The extras come first, because one of them may hold a meaning that belongs to the scores.
    for column, levels in sorted(
        enumerate(table.header.levels), key=lambda pair: not _extra_in(pair[1])
    ):
        if "%" in "".join(levels):
            continue
        words = normalise_words(" ".join(levels))
        side = _side_in(words) or next(filter(None, map(_side_label, levels)), None)
        is_free = meanings.get(column) in {None, *_SCORE_KEYS, DEDUCTED.key}
        if is_free and (kind := _extra_in(levels)):
            if meanings.get(column) in _SCORE_KEYS:
                del meanings[column]
            if side and "toi da" not in words:
                extras[column] = kind, side
        elif (
            "diem" in words
            and meanings.get(column) in {None, MAXIMUM.key}
            and mostly(_OUT_OF, table.texts.get(column, ()))
        ) or (
            is_free
            and side
            and (normalise_words(levels[-1]) in _SCORE.headings.split(", ") or _side_label(words))
        ):
            meanings.pop(column, None)
            if (side or _SCORE.key) not in meanings.values():
                meanings[column] = side or _SCORE.key
    for column, (kind, side) in extras.items():
        if side in meanings.values() and f"{kind}:{side}" not in meanings.values():
            meanings[column] = f"{kind}:{side}"
            table.understood[column] = f"{EXTRA_PHRASES[kind]}, {_side_phrases(side)}"
    for column, key in meanings.items():
        if key in _SCORE_KEYS:
            is_out_of = mostly(_OUT_OF, table.texts.get(column, ()))
            phrases = (_side_phrases(key) if key in SIDES else "", MAXIMUM.headings * is_out_of)
            table.understood[column] = ", ".join(phrases)


class _UnitHeading(NamedTuple):
    """The headings of a unit's column from the top down, and those of them that name the unit."""

    levels: Sequence[str]
    names: Sequence[str]
    beside_names: str = ""
    """What stands in one cell with the unit's name, as in "Sở Y tế tự chấm"."""

    @property
    def others(self) -> tuple[str, ...]:
        return tuple(text for text in self.levels if text not in self.names)

    @property
    def rest(self) -> str:
        return " ".join(self.others)

    @property
    def side(self) -> str | None:
        label = _side_label(self.others[-1]) if self.others else None
        return label or _side_in(f"{self.beside_names} {self.rest}")

    @property
    def is_plain(self) -> bool:
        """Whether it says no more than that these are the unit's points."""
        unknown = unknown_words(
            parse_periods(self.rest).rest, _HARMLESS, "cua, cac, ten, trong, thi dua, so"
        )
        return not (has_letters(unknown) or "%" in unknown or self.levels[-1].isdecimal())

    @property
    def is_derived(self) -> bool:
        """Whether it heads a difference or a percentage."""
        last = self.levels[-1]
        return (
            not self.side
            and last not in self.names
            and bool(_DERIVED.search(normalise_words(last)))
        )


def _is_left_out(table: Table) -> bool:
    return table.account.answers.get(table_key(table.grid)) == IGNORE


def _columns_of_sides(table: Table, abbreviations: Container[str] = ()) -> list[int]:
    """Return the columns whose cells say nothing but who scored, perhaps by one of the *abbreviations*."""

    def is_side(text: str) -> bool:
        letters = letters_of(text)
        return letters in _AMBIGUOUS or letters in abbreviations or bool(_side_label(text))

    return [column for column, texts in table.texts.items() if all(map(is_side, texts))]


def _spell_out(table: Table, headings: Mapping[str, str]) -> None:
    """Read the abbreviations in a table's header, and in a column that says who scored, as their *headings*."""
    if not headings:
        return
    levels = tuple(
        tuple(headings.get(letters_of(text), text) for text in texts)
        for texts in table.header.levels
    )
    table.header = table.header._replace(levels=levels)
    table.rewrite(
        {
            (row, column): headings[letters]
            for column in _columns_of_sides(table, headings)
            for row in range(table.header.end, len(table.grid.rows))
            if (letters := letters_of(table.grid.cell_text(row, column))) in headings
        }
    )


def _forget(table: Table, keys: Container[str]) -> None:
    table.meanings = {column: key for column, key in table.meanings.items() if key not in keys}


def _are_sides(texts: Sequence[str], *, has_names: bool) -> bool:
    """Return whether a column says who scored. One that *has_names* of criteria must say nothing else."""
    sides = [text for text in texts if _side_label(text)]
    return len(sides) == len(texts) if has_names else len(sides) * 2 > len(texts)


def _numbers_count_units(texts: Mapping[int, Sequence[str]], columns: Mapping[str, int]) -> bool:
    """Return whether the ordinal numbers count the units beside them, and not the criteria."""
    if columns.get(CODE.key, MAX_COLUMNS) >= columns.get(_UNIT.key, 0):
        return False
    numbers, units, names = (len(texts.get(columns[spec.key], ())) for spec in (CODE, _UNIT, NAME))
    return numbers <= units and numbers < names


def _find_criteria_across(table: Table, unit_column: int) -> None:
    levels = table.header.levels
    for column, values in table.texts.items():
        has_figures = column > unit_column and levels[column] and mostly(NUMERIC, values)
        if has_figures and not _COMPARISON.search(normalise_words(levels[column][-1])):
            table.meanings[column] = _ACROSS.key
    across = (levels[column] for column, key in table.meanings.items() if key == _ACROSS.key)
    groups = {texts[0] for texts in across if len(texts) > 1}
    # A criterion stays one beside its neighbours, even if most of its cells have remarks.
    for column in table.texts:
        if groups.intersection(levels[column][:1]):
            table.meanings.setdefault(column, _ACROSS.key)


def _settle_headed_criteria(table: Table) -> None:
    """Read the figures beside the units as scores, if a heading or the sheet's name gives their criterion."""
    if not any(table.meanings[column] == NAME.key for column in table.derived):
        return
    for column, key in sorted(table.meanings.items()):
        if key == CODE.key:
            table.meanings[column] = _NOT_NEEDED.key
        elif key == _ACROSS.key:
            found = assign_columns([table.header.levels[column]], _FIELDS)
            # A second column for one field stays unexplained, and so becomes a question.
            table.meanings[column] = found[0][0] if found else _SCORE.key


def _meaning_of_plain_points(heading: str, columns: Mapping[str, int]) -> str | None:
    """Return the field of a column such as "Điểm" beside one that says who scored."""
    if columns[_SCORE.key] > min(columns.get(side, MAX_COLUMNS) for side in SIDES):
        return None
    if MAXIMUM.key not in columns:
        return MAXIMUM.key
    # The points "achieved", before the cluster's column, are the unit's own.
    return OWN if OWN not in columns and "diem dat" in normalise_words(heading) else None


def _score_cell(row: Row, own: Cell) -> Cell:
    """Return a cell of scores, with the figure of a merged cell that covers it unless the user says that it has none."""
    table = row.table
    start = table.merged_starts.get((own.row, own.column))
    if own.text or start is None or start[0] < table.header.end:
        return own
    first = table.grid.cell(*start)
    kinds = {
        table.meanings.get(column, "").partition("/")[0] for column in (first.column, own.column)
    }
    # Down a column of one unit, a merged score belongs to a criterion that has several rows.
    is_shared = first.row == own.row or (_ACROSS.key in kinds and row.cell(_UNIT).text)
    if not (is_shared and kinds <= {*_SCORE_KEYS, _ACROSS.key} and NUMERIC.fullmatch(first.text)):
        return own
    problem = first.problem(
        f"Ô “{first.text}” được gộp qua nhiều ô điểm.",
        f"The cell “{first.text}” is merged across several cells of scores.",
    )
    answer = table.account.ask(problem, _MERGED_SCORE, f"hoi/{digest(cell_key(first), first.text)}")
    return own if answer == "o-dau" else own._replace(text=first.text)


def _has_scores(table: Table) -> bool:
    return any(key.partition("/")[0] in _SCORE_KEYS for key in table.columns)


def _after_deductions(source: CriteriaOutline) -> dict[Item, Cell]:
    """Return each criterion's maximum less its deduction."""
    cells = {}
    for item in (item for item, *_ in source.totals if item.row):
        source.account.ignore(
            Word("Tổng điểm trừ", "Sum of the deductions"),
            item.row.cells(DEDUCTED) if item.row else (),
        )
    nodes = list(source.outline.root.children)
    while nodes:
        item = source[node := nodes.pop()]
        is_heading = any(source[child].points for child in node.children)
        nodes += [] if item.kind else node.children
        if (
            item.row
            and item.points
            and not (item.kind or (is_heading and not item.row.cells(DEDUCTED)))
        ):
            with source.account.asking():
                cell = item.row.take(DEDUCTED)
                cells[item] = cell._replace(
                    text=format_number(item.points - abs(cell.parse_number() or Decimal(0)))
                )
    return cells


class ScoreLayouts:
    """The finder of score sheets in an upload. A sheet that names no unit belongs to *signer*, if there is one."""

    def __init__(self, account: Account, units: Sequence[Named], signer: str | None) -> None:
        self._account = account
        self._matcher = UnitMatcher(units, KEYWORDS)
        self._signer = signer
        self._title_words: dict[Table, list[str]] = {}
        self._kinds = {kind_of_unit(text) for unit in units for text in (unit.name, unit.full)}
        self._names = {unit.code: Word(unit.name, unit.name) for unit in units}
        self._written = {normalise_words(text) for unit in units for text in (unit.name, unit.full)}
        by_unit = (
            ColumnSpec(
                f"{spec.key}/{code}",
                Word(f"{name.vi}: {spec.label.vi}", f"{name.en}: {spec.label.en}"),
                is_decisive=spec in _EXTRA_COLUMNS,
            )
            for code, name in self._names.items()
            for spec in (*_SIDE_COLUMNS, *_EXTRA_COLUMNS)
        )
        aside = sheets_to_set_aside(account.grids, self._matcher, len(units), KEYWORDS)
        self.tables = find_tables(
            account, (*_FIELDS, *by_unit), self._refine, harmless=_HARMLESS, aside=aside
        )
        # A table gets the letterhead of its file only after it is refined.
        self._title_words.clear()
        for table in self.tables:
            split_columns(table)
        fill_from_headings(self.tables, of_heading=self._field_of_heading, is_outline=True)
        for table in self.tables:
            _settle_headed_criteria(table)

    def _field_of_heading(self, table: Table, caption: Caption) -> str:
        """Return the field of units if a heading is a member's name, written out."""
        is_member = normalise_words(caption.name) in self._written - {""}
        return _UNIT.key if is_member and not table.has_unit_columns else ""

    def _refine(self, table: Table) -> None:
        """Settle whose scores each column holds, whether the units head columns or rows."""
        settle_group_column(table)
        _spell_out(table, self._read_legend(table))
        named = {
            column: unit
            for column, levels in enumerate(table.header.levels)
            if (unit := self._unit_in_heading(levels))
        }
        named |= self._ask_about_strangers(table, named)
        table.owners = named
        _spell_out(table, self._ask_about_abbreviations(table))
        for column, values in table.texts.items():
            if all(map(_side_label, values)) and column not in named:
                table.meanings[column] = _SIDE.key
        _reconsider_other_columns(table)
        for column, key in list(table.meanings.items()):
            if key in _SCORE_KEYS and "%" in table.heading(column).text:
                del table.meanings[column]
            elif key == _SIDE.key:
                table.understood[column] = _SIDE_HEADINGS
        if named:
            self._settle_unit_columns(table)
        else:
            _settle_score_columns(table)
            self._find_unit_rows(table)
            table.lacks_scores = {*_SCORE_KEYS, _ACROSS.key}.isdisjoint(table.meanings.values())
        self._suggest_units(table)

    def _read_legend(self, table: Table) -> dict[str, str]:
        """Return the usual heading for each abbreviation that the sheet explains, and mark a legend that says no more as used."""
        legends = list(legends_of(table))
        meanings = [entry.meaning for legend in legends for entry in legend.entries]
        has_own = any(self._scorer_in(text) == OWN for text in meanings)
        headings: dict[str, set[str]] = {}
        for legend in legends:
            is_understood = legend.is_only_entries
            for abbreviations, meaning in legend.entries:
                heading = self._usual_heading(meaning, has_own=has_own)
                is_understood &= bool(heading)
                for letters in abbreviations:
                    headings.setdefault(letters, set()).add(heading)
            if is_understood:
                self._account.use(legend.cell)
        return {
            letters: min(found)
            for letters, found in headings.items()
            if len(found) == 1 and all(found)
        }

    def _scorer_in(self, meaning: str) -> str | None:
        """Return the side that a legend's words name. In a cluster of communes, "xã chấm" is a self-score."""
        words = comparable(meaning).split()
        return _side_in(meaning) or (None if self._kinds.isdisjoint(words) else OWN)

    def _usual_heading(self, meaning: str, *, has_own: bool) -> str:
        """Return the heading that a legend's words amount to, or nothing. If it *has_own* scores, another office gives the agreed ones."""
        kind = _extra_in([meaning])
        match = _LEGEND_MEANING.fullmatch(normalise_words(meaning))
        side = _side_label(meaning)
        if match and not side:
            side = self._scorer_in(meaning) or (AGREED if has_own and not match["claim"] else None)
        if side is None:
            return ""
        return f"{EXTRAS[kind].vi} – {SIDES[side].vi}" if kind else SIDES[side].vi

    def _ask_about_abbreviations(self, table: Table) -> dict[str, str]:
        """Ask who scored, once for each ambiguous abbreviation. Under a unit's name, it is a question about those columns."""
        cells = [
            table.heading(column)._replace(text=levels[-1])
            for column, levels in enumerate(table.header.levels)
            if levels[1:] and not table.owners
        ]
        for column in _columns_of_sides(table):
            rows = range(table.header.end, len(table.grid.rows))
            cells += (table.grid.cell(row, column) for row in rows)
        headings = {}
        for cell in cells:
            letters = letters_of(cell.text)
            if letters in _AMBIGUOUS and not _is_left_out(table):
                problem = cell.problem(
                    f"“{cell.text}” là điểm do ai chấm?",
                    f"Who gave the scores marked “{cell.text}”?",
                )
                side = self._account.ask(problem, SIDES, f"hoi/{digest(letters)}", "")
                headings[letters] = SIDES[side or OWN].vi
        return headings

    def _suggest_units(self, table: Table) -> None:
        for column in table.texts.keys() - table.meanings.keys():
            unit = self._matcher.short_forms.likeliest(table.heading(column).text)
            if unit and unit not in table.owners.values():
                table.likely_meanings[column] = f"{table.variant or AGREED}/{unit}"

    def _settle_unit_columns(self, table: Table) -> None:
        _forget(table, {*_SCORE_KEYS, _UNIT.key})
        for column, key in list(table.meanings.items()):
            # Beside the units' columns, figures under a member's name may be its scores, whatever else the name means.
            if (
                key not in {CODE.key, MAXIMUM.key, IGNORE}
                and column not in table.owners
                and mostly(NUMERIC, table.texts.get(column, ()))
                and self._matcher.names_like_keywords(table.heading(column).text)
            ):
                del table.meanings[column]
        table.variant = self._default_side(table, is_single=len(set(table.owners.values())) == 1)
        table.has_unit_columns = True
        taken: dict[str, str] = {}
        for column in table.owners:
            self._settle_unit_column(table, column, taken)
        # Without scores beside them, bonus or minus points are a question.
        table.meanings = {
            column: key
            for column, key in table.meanings.items()
            if column not in table.owners or key.rpartition(":")[2] in {key, *taken}
        }

    def _settle_unit_column(self, table: Table, column: int, taken: dict[str, str]) -> None:
        """Give a column under a unit's name its field, and add that to *taken*, which has each field's unit."""
        unit = table.owners[column]
        heading = self._unit_heading(table.header.levels[column])
        side = heading.side
        phrases = _side_phrases(side) if side else ""
        table.understood[column] = ", ".join((*map(normalise_words, heading.names), phrases))
        if heading.is_derived and unit in taken.values():
            table.meanings[column] = _NOT_NEEDED.key
            return
        if heading.is_plain and not side:
            side = self._side_of_plain_columns(table, table.variant)
        held = table.meanings.pop(column, None)
        # The meaning stands only if it does not come from a word of the unit's name.
        if (
            held in {NOTE.key, MAXIMUM.key}
            and heading.others
            and assign_columns([heading.others], [table.fields[held]])
        ):
            table.meanings[column] = held
            return
        key = f"{side}/{unit}"
        if kind := _extra_in([heading.rest]):
            side = side or self._side_of_plain_columns(table, table.variant)
            key = f"{kind}:{side}/{unit}"
            table.understood[column] += f", {EXTRA_PHRASES[kind]}"
        if side and key not in taken:
            table.meanings[column] = key
            taken[key] = unit
            self._note_unit(heading.names[0], unit)

    def _unit_heading(self, levels: Sequence[str]) -> _UnitHeading:
        unit = self._unit_in_heading(levels)
        names = [
            text
            for depth, text in enumerate(levels)
            if unit
            and self._unit_in_heading([text]) == unit
            and not (depth and letters_of(text) in _AMBIGUOUS)
        ]
        beside = (
            self._matcher.without_names(text) for text in names if not self._matcher.whole(text)
        )
        return _UnitHeading(levels, names or levels[-2:-1], " ".join(beside))

    def _ask_about_strangers(self, table: Table, named: Mapping[int, str]) -> dict[int, str]:
        """Return the unit of the columns that say who scored below an unknown name, asking once for each name."""
        found: dict[int, str] = {}
        below = {text for column in named for text in table.header.levels[column][1:][-1:]}
        strangers = {
            column: levels[-2]
            for column, levels in enumerate(table.header.levels)
            if column not in named
            and levels[1:]
            and (
                _side_label(levels[-1])
                or letters_of(levels[-1]) in _AMBIGUOUS
                or levels[-1] in below
            )
            and unknown_words(parse_periods(levels[-2]).rest, _HARMLESS, *EXTRA_PHRASES.values())
        }
        if (named or len(set(strangers.values())) > 1) and not _is_left_out(table):
            for column, name in strangers.items():
                unit = self._unit_called(name, table.heading(column), set(named.values()))
                table.meanings[column] = IGNORE
                found |= {column: unit} if unit else {}
        return found

    def _unit_called(self, name: str, cell: Cell, found: Container[str] = ()) -> str:
        """Ask which unit a name means, once for all cells that have it. Units that were *found* already come last."""
        problem = cell.problem(
            f"“{quoted(name)}” là đơn vị nào?", f"Which unit is “{quoted(name)}”?"
        )
        forms = self._matcher.short_forms
        likely = sorted(forms.by_likeness(name), key=found.__contains__)
        options = {code: self._names[code] for code in likely} | {IGNORE: LEAVE_OUT}
        guess = next((code for code in [forms.likeliest(name)] if code and code not in found), "")
        answer = self._account.ask(problem, options, f"hoi/{digest(problem.en)}", guess)
        return "" if answer == IGNORE else answer

    def _find_unit_rows(self, table: Table) -> None:
        """Find the column that names units or sides, and the criteria that run across."""
        for column, values in table.texts.items():
            if self._are_units(values[:20]):
                _forget(table, {_UNIT.key})
                table.meanings[column] = _UNIT.key
                break
        for column, values in table.texts.items():
            if _are_sides(values, has_names=table.meanings.get(column) == NAME.key):
                table.meanings[column] = _SIDE.key
        columns = {key: column for column, key in table.meanings.items()}
        has_names = NAME.key in columns and not mostly(
            NUMERIC, table.texts.get(columns[NAME.key], ["0"])
        )
        if has_names and _numbers_count_units(table.texts, columns):
            table.meanings[columns[CODE.key]] = _NOT_NEEDED.key
        if _UNIT.key in columns and not has_names:
            _find_criteria_across(table, columns[_UNIT.key])
        elif _SCORE.key in columns and columns.keys() & SIDES.keys():
            plain = columns[_SCORE.key]
            del table.meanings[plain]
            if key := _meaning_of_plain_points(table.heading(plain).text, columns):
                table.meanings[plain] = key

    def _are_units(self, texts: Sequence[str]) -> bool:
        return sum(self._matcher.whole(text) is not None for text in texts) * 2 > len(texts)

    def _unit_in_heading(self, levels: Sequence[str]) -> str | None:
        for text in levels:
            if unit := self._matcher.whole(text) or self._matcher.whole(_without_side(text)):
                return unit
            named = self._matcher.within([text])
            if len(named) == 1 and _side_label(self._matcher.without_names(text)):
                return named.pop()
        return None

    def _titles(self, table: Table, *further: str) -> list[str]:
        """Return the words of a table's titles and name, without legends and the units' names."""
        if table not in self._title_words:
            legends = {one.cell.position for one in legends_of(table) if one.is_only_entries}
            texts = (cell.text for cell in table.titles if cell.position not in legends)
            self._title_words[table] = list(
                map(self._matcher.without_names, (*texts, table.grid.name))
            )
        return [*self._title_words[table], *map(self._matcher.without_names, further)]

    def _is_side_open(self, titles: Sequence[str]) -> bool:
        """Return whether a title names both sides, or names one by words that may be a unit's name."""
        return any(
            all(pattern.search(normalise_words(text)) for pattern in _SIDE_WORDS.values())
            or any(map(_side_in, self._matcher.names_like_keywords(text)))
            for text in titles
        )

    def _default_side(self, table: Table, *, is_single: bool) -> str:
        titles = self._titles(table)
        is_own = is_single and not any("bang tong hop" in normalise_words(text) for text in titles)
        return next(filter(None, map(_side_in, titles)), OWN if is_own else AGREED)

    def _side_of_plain_columns(self, table: Table, default: str) -> str:
        """Return *default*, which the user can change if no title gives it; ask if a title names both sides."""
        titles = self._titles(table)
        if self._is_side_open(titles):
            return self._account.ask(_WHO_SCORED, SIDES, guess=default) or default
        is_stated = any(map(_side_in, titles))
        return default if is_stated else self._account.assume(_NOBODY_SCORED, SIDES, default)

    def _side_of_sheet(self, table: Table) -> str:
        """Return who gave the scores in one unit's sheet; ask if neither the titles nor the signer tell."""
        titles = self._titles(table, table.grid.file)
        sides = set(filter(None, map(_side_in, titles)))
        is_name = any(
            _side_in(phrase)
            for text in titles
            for phrase in self._matcher.names_like_keywords(text)
        )
        if not is_name and (len(sides) == 1 or (self._signer and not sides)):
            return sides.pop() if sides else self._account.assume(_NOBODY_SCORED, SIDES, OWN)
        return self._account.ask(_WHO_SCORED, SIDES, table_key(table.grid, "ai-cham")) or OWN

    def sheets(self) -> Iterator[Sheet]:
        """Yield the score sheets. Tables with the same columns continue one sheet, in a workbook only with other criteria."""
        groups: list[list[Table]] = []
        for table in self.tables:
            first = groups[-1][0] if groups else None
            if (
                first is not None
                and (
                    table.grid.paragraphs is not None
                    or self._has_further_criteria(table, groups[-1])
                )
                and _ACROSS.key not in table.columns
                and (first.grid.file, first.columns.keys())
                == (table.grid.file, table.columns.keys())
                and self._titled_units(table) <= self._titled_units(first)
                and not self._names_stranger(table)
            ):
                groups[-1].append(table)
            else:
                groups.append([table])
        for tables in groups:
            table = tables[0]
            self._check_subject(table)
            if _ACROSS.key in table.columns and _UNIT.key in table.columns:
                yield self._sheet_across(table)
            elif not (_has_scores(table) or {DEDUCTED.key, MAXIMUM.key} <= table.columns.keys()):
                problem = Problem(
                    "Chưa rõ cột nào ghi điểm. Hãy chọn ở đầu cột đó.",
                    "No column of scores was found. Choose it at the top of its column.",
                )
                self._account.ask(problem, key=table_key(table.grid, "thieu-diem"))
            elif _UNIT.key in table.columns:
                rows = self._rows_by_unit([row for table in tables for row in table.rows()])
                for unit, own in rows.items():
                    yield self._sheet_down(
                        CriteriaOutline.of_rows(self._account, filter(_is_line, own)), tables, unit
                    )
            else:
                source = CriteriaOutline.of_tables(tables, _is_line)
                yield self._sheet_down(source, tables, None)
        for table in self.tables:
            offer_heading_fields(table, SECTION)

    def _check_subject(self, table: Table) -> None:
        """Ask about a title that says that the figures are deductions, or that the columns are those who scored."""
        for cell in table.titles:
            words = normalise_words(cell.text)
            subject = self._matcher.within(
                re.findall(r"\b(?:cua|doi voi|cho|duoc cham) (.*)", words)
            )
            is_about_another = any(
                f"{AGREED}/{unit}" not in table.columns and f"{OWN}/{unit}" not in table.columns
                for unit in subject
            )
            if _DEDUCTIONS.search(words) or (table.has_unit_columns and is_about_another):
                problem = cell.problem(
                    "Các số trong bảng có đúng là điểm mà từng đơn vị đạt được không?",
                    "Are the figures the points that each unit earned?",
                )
                self._account.confirm(problem, "Đúng", "Yes", is_safe=False)

    def _has_further_criteria(self, table: Table, before: Sequence[Table]) -> bool:
        def names(part: Table) -> set[str]:
            texts = (row.cell(NAME).text for row in part.rows())
            return {normalise_words(text) for text in texts if text and not kind_of(text)}

        own, sides = (
            names(table),
            {self._default_side(part, is_single=True) for part in (table, before[0])},
        )
        return bool(own) and len(sides) == 1 and all(own.isdisjoint(names(part)) for part in before)

    def _titled_units(self, table: Table) -> set[str]:
        lines = [line for cell in table.titles for line in cell.text.split("\n")]
        return self._matcher.within([*lines, table.grid.name])

    def _names_stranger(self, table: Table) -> bool:
        """Return whether the text between a table and the one before it names a unit, but no member."""
        texts = [cell.text for cell in table.titles if cell.grid is table.grid]
        return (
            table.grid.paragraphs is not None
            and any(
                other.grid.file == table.grid.file and other.grid.number < table.grid.number
                for other in self.tables
            )
            and any(
                _NAMES_UNIT.search(text)
                or re.search(rf"(?i:^|của ){UNIT_WORD}", split_number(text).text, re.IGNORECASE)
                for text in texts
            )
            and not self._matcher.within(texts)
        )

    def _owner(self, table: Table) -> str:
        """Return the unit whose sheet a table is, or nothing if it is left out or the user has yet to say."""
        grid = table.grid
        named = self._titled_units(table) | self._matcher.within([grid.file.rpartition(".")[0]])
        # A unit that the title names but the cluster does not have is not the signer.
        is_nameless = not named and not any(_NAMES_UNIT.search(cell.text) for cell in table.titles)
        problem, key = (
            Problem("Đây là điểm của", "These are the scores of"),
            table_key(grid, "don-vi"),
        )
        options = {**self._names, IGNORE: LEAVE_OUT}
        if (len(named) == 1 or (is_nameless and self._signer)) and not self._names_stranger(table):
            owner = self._account.assume(
                problem, options, named.pop() if named else self._signer or "", key
            )
        else:
            owner = self._account.ask(problem, options, key, guess="")
        return "" if owner == IGNORE else owner

    def _note_unit(self, text: str, unit: str) -> None:
        """Say which unit an abbreviation was taken for."""
        if unit and normalise_words(text) not in self._written:
            self._account.note_reading(text, self._names[unit].vi)

    def _rows_by_unit(self, rows: Sequence[Row]) -> dict[str, list[Row]]:
        """Group rows by the unit that they name; a blank repeats the unit above."""
        groups: dict[str, list[Row]] = {}
        known: dict[str, str] = {}
        unit = ""
        for row in rows:
            cell = row.take(_UNIT)
            if cell.text and is_total([cell.text]) and not row.is_data:
                row.ignore(_SUM_OVER_UNITS)
                continue
            if cell.text and cell.text not in known:
                name = split_number(cell.single_line_text).text
                known[cell.text] = self._matcher.whole(name) or self._unit_called(
                    name, cell, groups
                )
                self._note_unit(name, known[cell.text])
            unit = known.get(cell.text, unit)
            if unit:
                groups.setdefault(unit, []).append(row)
            elif known:
                self._account.leave_out(row.filled)
        return groups

    def _sheet_down(
        self, source: CriteriaOutline, tables: Sequence[Table], unit: str | None
    ) -> Sheet:
        sheet, table = Sheet(source, {}, {}), tables[0]
        items = [*source.items, *(item for item, *_ in source.totals)]
        by_row = {item.row: item for item in items if item.row}
        lines: list[tuple[Item, Row, str | None]] = []
        item = None
        for row in (row for part in tables for row in part.rows()):
            item = by_row.get(row) or (item if _side_cell(row) and not _is_line(row) else None)
            if item:
                label = _side_cell(row)
                self._account.use(*[label] if label else ())
                lines.append((item, row, _side_label(label.text) if label else None))
        if not _has_scores(table) and (owner := unit or self._owner(table)):
            problem = Problem(
                "Bảng chỉ có cột điểm trừ, không có cột điểm đạt.",
                "The sheet has deductions, but no scores.",
            )
            self._account.confirm(
                problem, "Lấy điểm tối đa trừ đi điểm trừ", "Use the maximum less the deduction"
            )
            sheet.cells[owner, self._side_of_sheet(table)] = _after_deductions(source)
        for key in table.columns:
            kind, _, named = key.partition("/")
            extra, _, kind = kind.rpartition(":")
            if kind not in _SCORE_KEYS:
                continue
            owner = named or unit or self._owner(table)
            for item, row, side in lines:
                cell = _score_cell(row, row.cell(table.fields[key]))
                if not owner:
                    self._account.ignore(BY_USER, [cell])
                elif cell.text and extra:
                    sheet.cells.setdefault((owner, kind), {})
                    sheet.extras.setdefault((owner, kind, extra), {}).setdefault(item, cell)
                elif cell.text:
                    kind = kind if side or kind in SIDES else self._side_of_sheet(table)
                    # A second cell for the same line stays unexplained, and so becomes a question.
                    sheet.cells.setdefault((owner, side or kind), {}).setdefault(item, cell)
        return sheet

    def _without_rivals(
        self, unit: str, rows: Sequence[Row], sections: Mapping[Row, str | None]
    ) -> list[Row]:
        """Return a unit's rows, after asking which counts where several name it and give the same side's scores."""
        by_side: dict[str | None, list[Row]] = {}
        for row in (row for row in rows if row.cell(_UNIT).text):
            by_side.setdefault(_side_label(row.cell(_SIDE).text) or sections[row], []).append(row)
        dropped: set[Row] = set()
        for rivals in by_side.values():
            columns = [cell.column for row in rivals for cell in row.cells(_ACROSS)]
            if len(set(columns)) == len(columns):
                continue
            options = {
                str(row.index): Word(
                    f"Dòng {row.table.grid.row_label(row.index)}: {text}",
                    f"Row {row.table.grid.row_label(row.index)}: {text}",
                )
                for row in rivals
                for text in [quoted("; ".join(cell.text for cell in row.cells(_ACROSS)))]
            }
            name = self._names[unit].vi
            problem = (
                rivals[-1]
                .cell(_UNIT)
                .problem(
                    f"{name} có {len(rivals)} dòng điểm. Lấy dòng nào?",
                    f"{name} has {len(rivals)} rows of scores. Which one counts?",
                )
            )
            answer = self._account.ask(problem, options, guess="") or str(rivals[-1].index)
            dropped |= {row for row in rivals if str(row.index) != answer}
        self._account.marks.update(
            (cell.position, BY_USER) for row in dropped for cell in row.filled
        )
        return [row for row in rows if row not in dropped]

    def _sheet_across(self, table: Table) -> Sheet:
        account, grid, source = self._account, table.grid, CriteriaOutline(self._account)
        rows = table.rows()
        body: list[Row] = []
        maxima, section = None, None
        sections: dict[Row, str | None] = {}
        for row in rows:
            label = next((cell.text for cell in row.filled if not NUMERIC.fullmatch(cell.text)), "")
            if row.is_data:
                body.append(row)
                sections[row] = section
            elif row.is_heading:
                section = _side_in(self._matcher.without_names(label)) or section
                row.use_as_heading()
            elif normalise_words(label) in MAXIMUM.headings.split(", ") or not (label or body):
                maxima = row
                account.use(*(cell for cell in row.filled if cell.text == label))
            elif row.is_total or _COMPARISON.search(normalise_words(label)):
                row.ignore(_SUM_OVER_UNITS)
            elif (side := _side_label(split_number(row.filled[-1].text).text)) and len(
                row.filled
            ) <= 2:  # noqa: PLR2004 - a number and a label
                section = side
                row.use_as_heading()
            else:
                body.append(row)
                sections[row] = section
        lines = _lines_across(table, source, maxima)
        sheet, default = Sheet(source, {}, {}), self._default_side(table, is_single=False)
        for unit, own in self._rows_by_unit(body).items():
            for row in self._without_rivals(unit, own, sections):
                side_of_row = _side_label(row.cell(_SIDE).text)
                account.use(*row.cells(_SIDE) if side_of_row else ())
                side_of_row = side_of_row or sections[row]
                for column, item, side in lines:
                    # A second cell for the same line stays unexplained, and so becomes a question.
                    scorer = side or side_of_row or self._side_of_plain_columns(table, default)
                    cells = sheet.cells.setdefault((unit, scorer), {})
                    if not (item in cells and cells[item].text):
                        cells[item] = _score_cell(row, grid.cell(row.index, column))
        return sheet


def _kind_of_column(table: Table, column: int, likely: Kind) -> Kind:
    """Return whether a column is a criterion, a total or a rank, which the user can change."""
    options = {
        "tieu-chi": Word("Một tiêu chí", "A criterion"),
        "total": Word("Tổng điểm", "A total"),
        "rank": Word("Thứ hạng", "A rank"),
    }
    problem = table.heading(column).problem("Cột này là", "This column is")
    key = column_property_key(table.grid, column, "loai")
    chosen = table.account.assume(problem, options, likely or "tieu-chi", key)
    return "total" if chosen == "total" else "rank" if chosen == "rank" else ""


def _lines_across(
    table: Table, source: CriteriaOutline, maxima: Row | None
) -> list[tuple[int, Item, str | None]]:
    """Add the criteria in the headings to *source*, and return each column with its line and the side that it names."""
    account, grid = table.account, table.grid
    lines: list[tuple[int, Item, str | None]] = []
    path: list[str] = []
    for column in table.columns[_ACROSS.key]:
        levels, heading = table.header.levels[column], table.heading(column)
        side = next(filter(None, map(_side_label, levels)), None) or (
            _side_in(levels[-1]) if levels else None
        )
        names = [text for text in levels if not _side_label(text)] or ["Tổng"]
        if names[1:] and normalise_words(names[-1]) in _SCORE.headings.split(", "):
            names.pop()
        elif names[1:] and normalise_words(names[-1]) in MAXIMUM.headings.split(", "):
            account.ignore(MAXIMUM.label, (grid.cell(row.index, column) for row in table.rows()))
            continue
        blank = grid.cell(heading.row, MAX_COLUMNS + column)
        points = (
            grid.cell(maxima.index, column)
            if maxima
            else blank._replace(text=account.answers.get(cell_key(blank), ""))
        )
        if names == path and side:
            item = lines[-1][1]
        else:
            is_plain = not (split_number(names[0]).parts or split_number("", names[0]).parts)
            if len(names) == 1 and (
                any(source[node].kind for node in source.outline.path)
                or (is_plain and not kind_of(names[0]))
            ):
                # A column without a number is no part of the one beside it, and none is part of the bonus.
                source.outline.path.clear()
            # A heading above several columns is a section, if it is numbered.
            for depth, text in enumerate(names[:-1]):
                if path[depth : depth + 1] != [text] and (
                    split_number(text).parts or kind_of(text)
                ):
                    source.add(heading._replace(text=text), blank, blank)
            parts = split_number("", names[-1]).parts and not split_number("", names[-1]).text
            number = heading._replace(text=names[-1]) if parts else blank
            item = source.add(
                heading._replace(text="" if parts else names[-1]),
                number,
                points,
                is_heading=False,
                choose=partial(_kind_of_column, table, column),
            )
        lines.append((column, item, side))
        path = names
    source.outline.assign_codes()
    return lines
