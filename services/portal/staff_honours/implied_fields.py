"""The fields of a staff table that its name, its headings or a part of another column give."""

import re
from collections.abc import Sequence
from functools import partial

from services.portal.features.importing.units import UNIT_WORD
from services.portal.importing.answers import table_key
from services.portal.importing.cells import Problem
from services.portal.importing.column_splits import split_columns
from services.portal.importing.heading_fields import (
    fill_from_headings,
    labels_of,
    sheet_label,
)
from services.portal.importing.values import parse_term, unknown_words
from services.portal.staff_honours import columns
from services.portal.staff_honours import spellings as words
from services.portal.staff_honours.conduct_cells import parse_discipline
from thidua.excel.faults import quoted
from thidua.excel.layout import normalise_words
from thidua.words.codes import WORDS
lazy from services.portal.importing.captions import Caption
lazy from services.portal.importing.tables import Table
lazy from services.portal.staff_honours.title_names import TitleNames


def add_implied_fields(tables: Sequence[Table], titles: TitleNames) -> None:
    """Give the tables a column for each field that they state in another way."""
    for table in tables:
        split_columns(table, columns.second_field, {columns.DIVISION.key: is_division})
    labels = {table: labels_of(table) for table in tables}
    fill_from_headings(
        tables, partial(_field_of_label, titles, labels), partial(_field_of_heading, titles)
    )


def is_division(text: str) -> bool:
    """Return whether a text starts like a division's name, as "Tổ Toán" does and "Tổ trưởng" does not."""
    kinds = tuple(f"{kind} " for kind in columns.DIVISION.headings.split(", "))
    is_post = re.match(r"\w+ (?:trưởng|phó)\b", text.casefold())
    return not is_post and bool(
        normalise_words(text).startswith(kinds) or re.match(UNIT_WORD, f"{text} ", re.IGNORECASE)
    )


def _field_of_heading(titles: TitleNames, table: Table, caption: Caption) -> str:
    name = caption.name
    if not name:
        return columns.ROW_YEAR.key if caption.periods else ""
    appraisal, rest = parse_term(name, words.CLASSES)
    if appraisal and not unknown_words(
        rest, columns.HARMLESS, columns.CLASS.headings, columns.CLASS.harmless
    ):
        is_grade = columns.INITIATIVES.key in table.columns and not columns.speaks_of_duties(name)
        return columns.RESULT.key if is_grade else columns.CLASS.key
    if titles.find("individual", name) or titles.find("division", name):
        return columns.TITLES.key
    if parse_discipline(name) in WORDS["sanction"]:
        return columns.DISCIPLINED.key
    reach, rest = words.parse_reach(name)
    if (
        reach
        and columns.INITIATIVES.key in table.columns
        and not unknown_words(rest, columns.INITIATIVES.headings)
    ):
        return columns.REACH.key
    return ""


def _field_of_label(
    titles: TitleNames, labels: dict[Table, list[Caption]], table: Table, label: Caption
) -> str:
    """Return the field that a sheet's name or a title fills. It gives a fact only to a table that has no other."""
    if not label.name or columns.NAME.key not in table.columns:
        return ""
    if key := _field_of_heading(titles, table, label):
        has_facts = any(table.fields[each].is_decisive for each in table.kept_fields)
        return "" if has_facts and not label.parts else key
    if columns.DIVISION.key in table.columns:
        return ""
    parts = [
        other for other in labels if other is not table and other.kept_fields == table.kept_fields
    ]
    if any(label.name == each.name for other in parts for each in labels[other]):
        return ""
    if is_division(label.name):
        return columns.DIVISION.key if parts or label.parts else ""
    is_only_hint = label == sheet_label(table) and not any(
        is_division(each.name) for each in labels[table]
    )
    return _ask_about_sheet(table, parts) if is_only_hint else ""


def _ask_about_sheet(table: Table, parts: Sequence[Table]) -> str:
    """Ask, once for all *parts* of a list, whether their sheets are named after divisions."""
    if not any(table.names.keys().isdisjoint(other.names) for other in parts):
        return ""
    name = quoted(table.grid.name)
    problem = Problem(
        f"Tên các trang tính, như “{name}”, có phải là tên phòng, ban không?",
        f"Are the sheets, such as “{name}”, named after divisions?",
    )
    first = min(table.grid, parts[0].grid, key=lambda grid: grid.number)
    answer = table.account.ask(problem, words.YES_NO, table_key(first, "ten-phong"), "")
    return columns.DIVISION.key if answer == "yes" else ""
