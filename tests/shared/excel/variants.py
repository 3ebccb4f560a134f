"""
Variants of the five forms, as saved by two programs and then re-saved or retyped by users, Windows and spreadsheets.

``saved/`` has LibreOffice 7.4's .xlsx, .xls, .ods and .csv conversions of the forms that XlsxWriter writes
here. ``variants.md`` lists the result of every variant; ``python -m tests.shared.excel.variants`` regenerates
it.
"""

import csv
import io
import re
import unicodedata
import zipfile
from collections.abc import Callable
from datetime import date
from decimal import Decimal
from functools import cache
from pathlib import Path
from typing import Any, Final
from xml.sax.saxutils import escape

from tests.shared.excel.workbooks import CYCLE, EVENTS, rules_2020
from thidua.excel.book import open_book
from thidua.excel.checking import check
from thidua.excel.columns import CODE_OF, Column, day
from thidua.excel.exporting import exported
from thidua.excel.forms import FORMS, HEADING_ROW
from thidua.excel.rules import KINDS, Kind, Rules
from thidua.excel.scanning import column_letters
from thidua.excel.template import filled

HERE: Final = Path(__file__).parent
TABLE: Final = HERE / "variants.md"
SHEET: Final = "xl/worksheets/sheet1.xml"
NOTE: Final = "Số liệu của phòng Quản lý văn hóa"
HASHES: Final = ("ab" * 32, "cd" * 32)

FIRST: Final = "as it was saved"

Typed = Callable[[Column, Any], Any]
"""A function that returns what a user types over a cell's value, or the same value to leave it unchanged."""


def _units(kind: Kind) -> tuple[str, ...]:
    return () if kind == "chi-tieu" else ("LCA",)


@cache
def by_xlsxwriter(kind: Kind) -> bytes:
    """Return Lào Cai's form, filled with the events of 2020, or with sample figures where there are none."""
    rules = rules_2020(kind, *_units(kind))
    values = ("82.5", "31.25", "-28.5", "1234567")
    lines = [
        {"unit": "LCA", "value": Decimal(value), "note": NOTE, "evidence": HASHES}
        for value in values
    ]
    codes = [one.code for one in rules.targets]
    if kind == "ket-qua":
        days = (date(2020, 12, 5), date(2020, 11, 21), date(2020, 6, 30), date(2020, 12, 31))
        told = zip(lines, codes, days, strict=True)
        return filled(rules, [{**line, "target": code, "as_of": day} for line, code, day in told])
    if kind == "bao-cao":
        told = zip(lines, codes, strict=True)
        shared = {"report": "yearly", "summary": NOTE}
        return filled(rules, [{**line, "figure": code, **shared} for line, code in told])
    return exported(rules, EVENTS, unit="LCA")


@cache
def by_libreoffice(kind: Kind) -> bytes:
    """Return the form from :func:`by_xlsxwriter` as LibreOffice saved it."""
    return (HERE / "saved" / f"{kind}.xlsx").read_bytes()


SAVED: Final = {"XlsxWriter": by_xlsxwriter, "LibreOffice": by_libreoffice}


def parts(raw: bytes, change: Callable[[str, bytes], bytes]) -> bytes:
    """Return a copy of a zipped workbook with *change* applied to each part."""
    target = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(raw)) as old, zipfile.ZipFile(target, "w", 8) as new:
        for name in old.namelist():
            new.writestr(zipfile.ZipInfo(name), change(name, old.read(name)), 8)
    return target.getvalue()


def in_encoding(name: str, mark: bytes = b"") -> Callable[[Kind, bytes], bytes]:
    """Return a variant that re-encodes every XML part and declares the new encoding."""

    def encoded(_: str, part: bytes) -> bytes:
        text = re.sub(r' encoding="[^"]*"', f' encoding="{name}"', part.decode(), count=1)
        return mark + text.encode(name, "xmlcharrefreplace")

    return lambda _, raw: parts(raw, encoded)


def typed(change: Typed) -> Callable[[Kind, bytes], bytes]:
    """Return a variant that types new values into cells; if a name changes, so does the code that its formula looks up."""

    def edit(kind: Kind, raw: bytes) -> bytes:
        sheet = open_book(raw).sheets[0]
        columns = {one.heading: one for one in FORMS[kind].columns}
        new: dict[str, Any] = {}
        for at, heading in enumerate(map(str, sheet.cells[HEADING_ROW - 1]), 1):
            column = columns.get(heading.removeprefix(CODE_OF))
            for row in range(HEADING_ROW + 1, len(sheet.cells) + 1):
                beside = at - 1 if heading.startswith(CODE_OF) else at
                old = sheet.raw(row, beside)
                value = old if column is None else change(column, old)
                if value != old:
                    new[f"{column_letters(at)}{row}"] = value
        return parts(raw, lambda name, part: _put(part, new) if name == SHEET else part)

    return edit


def _put(part: bytes, new: dict[str, Any]) -> bytes:
    def cell(found: re.Match[str]) -> str:
        place = found[1]
        if place not in new:
            return found[0]
        style = re.search(r' s="\d+"', found[0])
        head = f'<c r="{place}"{style[0] if style else ""}'
        said = escape(str(new[place]))
        return f'{head} t="inlineStr"><is><t xml:space="preserve">{said}</t></is></c>'

    pattern = r'<c r="([A-Z]+\d+)"(?:[^>]*/>|[^>]*[^/]>.*?</c>)'
    return re.sub(pattern, cell, part.decode(), flags=re.DOTALL).encode()


def lower_by(rows: int, first: int) -> Callable[[Kind, bytes], bytes]:
    """Insert empty rows above the row *first*."""

    def moved(found: re.Match[str]) -> str:
        row = int(found[2])
        return f"{found[1]}{row + rows if row >= first else row}{found[3]}"

    def edit(name: str, part: bytes) -> bytes:
        if name != SHEET:
            return part
        pattern = r'(<(?:row|c)\b[^>]*? r="[A-Z]*)(\d+)(")'
        return re.sub(pattern, moved, part.decode()).encode()

    return lambda _, raw: parts(raw, edit)


def names(change: Callable[[str], str]) -> Callable[[Kind, bytes], bytes]:
    """Return a variant that respells the names chosen from drop-down lists."""
    return typed(lambda column, old: change(old) if column.choice and old else old)


def texts(change: Callable[[str], str]) -> Callable[[Kind, bytes], bytes]:
    """Return a variant that respells the free-text cells."""
    own = {"note", "summary", "text", "theme", "goal"}
    return typed(lambda column, old: change(old) if column.key in own and old else old)


def numbers(change: Callable[[str], str]) -> Callable[[Kind, bytes], bytes]:
    """Return a variant that types numbers as text; *change* receives them in the form ``82.5``."""

    def write(column: Column, old: Any) -> Any:
        is_typed = isinstance(old, float) and not column.fixed and column.key != "version"
        return change(f"{Decimal(str(old)).normalize():f}") if is_typed else old

    return typed(write)


def days(form: str) -> Callable[[Kind, bytes], bytes]:
    """Return a variant that writes dates in another order or with other separators."""

    def write(column: Column, old: Any) -> Any:
        if column.read is not day or not old:
            return old
        dd, mm, yyyy = old.split("/")
        return date(int(yyyy), int(mm), int(dd)).strftime(form)

    return typed(write)


def evidence(between: str) -> Callable[[Kind, bytes], bytes]:
    """Return a variant that uses another separator between evidence files."""
    return typed(
        lambda column, old: old.replace(", ", between) if column.key == "evidence" else old
    )


def headings(change: Callable[[str], str]) -> Callable[[Kind, bytes], bytes]:
    """Return a variant that respells the heading row."""

    def edit(_: Kind, raw: bytes) -> bytes:
        row = open_book(raw).sheets[0].cells[HEADING_ROW - 1]
        new = {f"{column_letters(at)}{HEADING_ROW}": change(str(raw)) for at, raw in enumerate(row, 1)}  # fmt: skip
        return parts(raw, lambda name, part: _put(part, new) if name == SHEET else part)

    return edit


def other_tone(text: str) -> str:
    """Move the tone mark to the other vowel, as in the common alternative spelling."""
    return text.replace("hóa", "hoá").replace("Hòa", "Hoà")


def grouped(number: str, thousands: str, point: str) -> str:
    """Format a number with the given thousands and decimal separators."""
    whole = f"{Decimal(number):,}"
    return whole.replace(",", "\0").replace(".", point).replace("\0", thousands)


def as_text(kind: Kind, separator: str = ",", point: str = ".") -> str:
    """Return the data sheet as delimited text, as LibreOffice saves it or with other separators."""
    lines = csv.reader(io.StringIO((HERE / "saved" / f"{kind}.csv").read_text("utf-8"), newline=""))
    target = io.StringIO()
    csv.writer(target, delimiter=separator).writerows(
        [re.sub(r"^(-?\d+)\.(\d+)$", rf"\1{point}\2", said) for said in line] for line in lines
    )
    return target.getvalue()


def as_web_page(kind: Kind) -> bytes:
    """Return the form as an HTML table, which some systems export with an .xls extension."""
    lines = [escape(line).replace("\t", "<td>") for line in as_text(kind, "\t").splitlines()]
    cells = "".join(f"<tr><td>{line}</tr>" for line in lines)
    return f"<html><body><table>{cells}</table></body></html>".encode()


FILES: Final[dict[str, Callable[[Kind], bytes]]] = {
    "saved as .xls": lambda kind: (HERE / "saved" / f"{kind}.xls").read_bytes(),
    "saved as .ods": lambda kind: (HERE / "saved" / f"{kind}.ods").read_bytes(),
    "saved as .csv": lambda kind: (HERE / "saved" / f"{kind}.csv").read_bytes(),
    "CSV with a byte order mark, semicolons and 82,5": lambda kind: as_text(kind, ";", ",").encode("utf-8-sig"),
    "CSV in UTF-16 with tabs": lambda kind: as_text(kind, "\t", ",").encode("utf-16"),
    "CSV with a blank behind each comma": lambda kind: re.sub(r",(?=\S)", ", ", as_text(kind)).encode(),
    "CSV in the code page 1258": lambda kind: as_text(kind).encode("cp1258", "replace"),
    "CSV in the code page 1252": lambda kind: as_text(kind).encode("cp1252", "replace"),
    "a web page called .xls": as_web_page,
}  # fmt: skip
"""The forms in other file formats, all derived from LibreOffice's output."""
VARIANTS: Final[dict[str, Callable[[Kind, bytes], bytes]]] = {
    FIRST: lambda _, raw: raw,
    "XML with a byte order mark": in_encoding("UTF-8", b"\xef\xbb\xbf"),
    "XML in UTF-16": in_encoding("UTF-16"),
    "XML in the code page 1258": in_encoding("windows-1258"),
    "XML in the code page 1252": in_encoding("windows-1252"),
    "three title rows above": lower_by(3, 1),
    "an empty row under the headings": lower_by(1, HEADING_ROW + 1),
    "an empty row between": lower_by(1, HEADING_ROW + 2),
    "blanks in empty cells": typed(
        lambda column, old: " " if old == "" and not column.fixed else old
    ),
    "no-break spaces in empty cells": typed(
        lambda column, old: "\u00a0" if old == "" and not column.fixed else old
    ),
    "headings in capitals": headings(str.upper),
    "headings with a line break": headings(lambda text: text.replace(" ", "\n")),
    "headings with letters in two parts": headings(lambda text: unicodedata.normalize("NFD", text)),
    "names in capitals": names(str.upper),
    "names in small letters": names(str.lower),
    "names with two blanks": names(lambda text: text.replace(" ", "  ") + " "),
    "names with the tone on the other vowel": names(other_tone),
    "letters in two parts": texts(lambda text: unicodedata.normalize("NFD", text)),
    "texts as TCVN3": texts(lambda _: "Theo QuyÕt ®Þnh sè 12"),
    "texts as UTF-8 read in the code page 1252": texts(
        lambda text: text.encode().decode("cp1252", "replace")
    ),
    "texts that lost letters in the code page 1252": texts(
        lambda text: text.encode("cp1252", "replace").decode("cp1252")
    ),
    "numbers as text: 82,5": numbers(lambda text: text.replace(".", ",")),
    "numbers as text: 82.5": numbers(lambda text: text),
    "numbers as text: 82,50": numbers(lambda text: f"{Decimal(text):.2f}".replace(".", ",")),
    "numbers as text: 1.234.567,5": numbers(lambda text: grouped(text, ".", ",")),
    "numbers as text: 1,234,567.5": numbers(lambda text: grouped(text, ",", ".")),
    "numbers as text: 1 234 567,5": numbers(lambda text: grouped(text, " ", ",")),
    "numbers as text: −28,5 with a minus sign": numbers(
        lambda text: text.replace("-", "−").replace(".", ",")
    ),
    "numbers as text: 82,5%": numbers(lambda text: text.replace(".", ",") + "%"),
    "numbers as text: 82,5 điểm": numbers(lambda text: text.replace(".", ",") + " điểm"),
    "numbers as text: 8.25E+01": numbers(lambda text: f"{Decimal(text):.6E}"),
    "days: 5/12/2020": days("%-d/%-m/%Y"),
    "days: 05-12-2020": days("%d-%m-%Y"),
    "days: 05.12.2020": days("%d.%m.%Y"),
    "days: 2020-12-05": days("%Y-%m-%d"),
    "days: 2020/12/05": days("%Y/%m/%d"),
    "days: 05/12/20": days("%d/%m/%y"),
    "days: ngày 5 tháng 12 năm 2020": days("ngày %-d tháng %-m năm %Y"),
    "files with semicolons": evidence(";"),
    "files in lines": evidence("\r\n"),
}


def outcome(kind: Kind, program: str, name: str) -> str:
    """
    Classify a variant: ``same`` cells, ``mended`` (the same events from other cells), ``refused``, or – if it has no effect.
    """
    before = SAVED[program](kind)
    after = FILES[name](kind) if name in FILES else VARIANTS[name](kind, before)
    if name not in {FIRST, *FILES} and _parts(before) == _parts(after):
        return "–"
    now = check(after, known=_known)
    if now.faults:
        return "refused: " + ", ".join(sorted({fault.code.value for fault in now.faults}))
    if now.events() != events(kind):
        return "OTHER EVENTS"
    return "same" if _cells(before) == _cells(after) else "mended"


def variants_of(program: str) -> list[str]:
    """Return the names of the variants to try on the forms that *program* saved."""
    return [*VARIANTS, *(FILES if SAVED[program] is by_libreoffice else ())]


def _known(kind: Kind, cycle: str | None) -> Rules:
    """Look up the rules for a file that has no embedded rules."""
    assert cycle == CYCLE
    return rules_2020(kind, *_units(kind))


@cache
def events(kind: Kind) -> list[dict[str, Any]]:
    """Return the events of the unmodified form."""
    return check(by_xlsxwriter(kind)).events()


@cache
def _cells(raw: bytes) -> list[Any]:
    """Return the contents of each sheet without trailing empty cells and rows."""
    sheets = []
    for sheet in open_book(raw).sheets:
        places = enumerate(sheet.cells)
        sheets.append(
            {(at, n): raw for at, row in places for n, raw in enumerate(row) if raw != ""}
        )
    return sheets


def _parts(raw: bytes) -> list[bytes]:
    with zipfile.ZipFile(io.BytesIO(raw)) as archive:
        return [archive.read(name) for name in archive.namelist()]


def table() -> str:
    """Render the table of results; programs with identical results share a row."""
    lines = [
        "# What becomes of a form that was saved or typed otherwise",
        "",
        "Written by `python -m tests.shared.excel.variants`. **same**: the same cells. **mended**: other cells, read as the same events.",
        "**refused**: nothing is sent, and each code comes with its place and its fix (`thidua.excel.faults`). –: nothing in this form to write so.",
        "",
        f"| variant | saved by | {' | '.join(KINDS)} |",
        "| --- | --- |" + " --- |" * len(KINDS),
    ]
    for name in [*VARIANTS, *FILES]:
        found: dict[str, list[str]] = {}
        for program in SAVED:
            if name not in variants_of(program):
                continue
            told = " | ".join(outcome(kind, program, name) for kind in KINDS)
            found.setdefault(told, []).append(program)
        lines += [f"| {name} | {', '.join(by)} | {told} |" for told, by in found.items()]
    return "\n".join(lines) + "\n"


def written(kind: Kind) -> dict[tuple[str, str], str]:
    """Return the committed table's results for a form, by program and variant."""
    rows = [
        [cell.strip() for cell in line.strip("|").split("|")]
        for line in TABLE.read_text(encoding="utf-8").splitlines()
        if line.startswith("| ")
    ]
    at = rows[0].index(kind)
    return {(program, row[0]): row[at] for row in rows[2:] for program in row[1].split(", ")}


if __name__ == "__main__":
    TABLE.write_text(table(), encoding="utf-8")
