"""A file that is no workbook of ours, or means harm, is one named fault: never a trace, never much memory."""

import io
import random
import re
import struct
import tracemalloc
import zipfile
from collections.abc import Callable
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.shared.excel.workbooks import EVENTS, found, rules_2020, score_sheet, with_part
from thidua.excel import container
from thidua.excel.checking import check
from thidua.excel.exporting import exported
from thidua.excel.marking import marked

pytestmark = pytest.mark.slow

SHEET = "xl/worksheets/sheet1.xml"
GOOD = score_sheet()
EXPORTED = exported(rules_2020("tu-cham"), EVENTS, unit="LCA")
HEAD = b'<?xml version="1.0"?><worksheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"><sheetData>'
TAIL = b"</sheetData></worksheet>"
OLE = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + bytes(504)
SAVED = Path(__file__).parent / "saved"
XLS, ODS, CSV = ((SAVED / f"ket-qua.{kind}").read_bytes() for kind in ("xls", "ods", "csv"))
ODS_CELL = b'<table:table-cell table:style-name="ce1" office:value-type="string" calcext:value-type="string">'


def zipped(*parts: tuple[str, bytes]) -> bytes:
    target = io.BytesIO()
    with zipfile.ZipFile(target, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in parts:
            archive.writestr(zipfile.ZipInfo(name), content, zipfile.ZIP_DEFLATED)
    return target.getvalue()


def renamed(raw: bytes, old: str, new: str) -> bytes:
    assert len(old) == len(new)
    return raw.replace(old.encode(), new.encode())


def patched(raw: bytes, old: bytes, new: bytes) -> bytes:
    """The file with other bytes in the first place that holds *old*."""
    assert old in raw
    return raw.replace(old, new, 1)


def ods(old: bytes, new: bytes) -> bytes:
    return with_part(ODS, "content.xml", lambda xml: patched(xml, old, new))


def entry(name: str) -> bytes:
    """How an .xls lists one of its streams."""
    return name.encode("utf-16-le").ljust(64, b"\0") + struct.pack("<H", 2 * len(name) + 2)


def first_sheet_twice(raw: bytes) -> bytes:
    """An .xls whose second sheet is said to begin where the first one does."""
    first, second = (found.start() + 4 for found in list(re.finditer(rb"\x85\x00.\x00", raw))[:2])
    return raw[:second] + raw[first : first + 4] + raw[second + 4 :]


def a_lie_about_size(raw: bytes) -> bytes:
    """The file whose directory states one byte for a part that holds many."""
    at = raw.index(b"PK\x01\x02")
    return raw[: at + 24] + struct.pack("<I", 1) + raw[at + 28 :]


def rows(count: int) -> bytes:
    return b"".join(b'<row r="%d"><c r="A%d"><v>1</v></c></row>' % (n, n) for n in range(1, count))


FILES: dict[str, tuple[Callable[[], bytes], str]] = {
    "nothing": (lambda: b"", "FILE_NOT_XLSX"),
    "a text": (lambda: b"unit;points\nLCA;9\n", "FILE_NOT_XLSX"),
    "a pdf": (lambda: b"%PDF-1.7\n", "FILE_NOT_XLSX"),
    "a zip of something else": (lambda: zipped(("a.txt", b"a")), "FILE_NOT_XLSX"),
    "an ods": (lambda: zipped(("mimetype", b"application/vnd.oasis"), ("content.xml", b"<a/>")), "FILE_NOT_XLSX"),
    "half a file": (lambda: GOOD[: len(GOOD) // 2], "FILE_DAMAGED"),
    "an xls of Excel 95": (lambda: patched(XLS, entry("Workbook"), entry("Book")), "FILE_OLD_XLS"),
    "an old document of Word": (lambda: patched(XLS, "Workbook".encode("utf-16-le"), "WordDocu".encode("utf-16-le")), "FILE_NOT_XLSX"),
    "an encrypted xls": (lambda: patched(XLS, b"\xe1\x00\x02\x00", b"\x2f\x00\x02\x00"), "FILE_ENCRYPTED"),
    "an xls with macros": (lambda: patched(XLS, entry("\5SummaryInformation"), entry("_VBA_PROJECT_CUR")), "FILE_MACROS"),
    "an xls with links": (lambda: patched(XLS, b"\x01\x04\x17\x00", b"\x01\x00\x17\x00"), "FILE_LINKS"),
    "half an xls": (lambda: XLS[: len(XLS) // 2], "FILE_DAMAGED"),
    "no more than an xls begins with": (lambda: OLE, "FILE_DAMAGED"),
    "an xls with a cell at the far end": (lambda: patched(XLS, b"\xfd\x00\x0a\x00\x03\x00", b"\xfd\x00\x0a\x00\xff\xff"), "SHEET_TOO_LARGE"),
    "an xls with one sheet under two names": (lambda: first_sheet_twice(XLS), "FILE_UNSAFE"),
    "an encrypted ods": (lambda: with_part(ODS, "META-INF/manifest.xml", b"<manifest:encryption-data/>"), "FILE_ENCRYPTED"),
    "an ods with macros": (lambda: with_part(ODS, "Basic/Standard/script-lb.xml", b"<a/>"), "FILE_MACROS"),
    "an ods with links": (lambda: ods(b"<office:forms", b"<table:table-source/><office:forms"), "FILE_LINKS"),
    "an ods with a document type": (lambda: ods(b"<office:document-content", b'<!DOCTYPE a [<!ENTITY b "b">]><office:document-content'), "FILE_UNSAFE"),
    "half the cells of an ods": (lambda: with_part(ODS, "content.xml", lambda xml: xml[: len(xml) // 2]), "FILE_DAMAGED"),
    "a million times the same cell": (lambda: ods(ODS_CELL, ODS_CELL[:-1] + b' table:number-columns-repeated="1000000">'), "SHEET_TOO_LARGE"),
    "a million times the same row": (
        lambda: ods(b'<table:table-row table:style-name="ro1">', b'<table:table-row table:number-rows-repeated="1000000">'), "SHEET_TOO_LARGE",
    ),
    "a thousand million blanks": (lambda: ods(ODS_CELL + b"<text:p>", ODS_CELL + b'<text:p><text:s text:c="999999999"/>'), "SHEET_TOO_LARGE"),
    "a number of cells that is none": (lambda: ods(ODS_CELL, ODS_CELL[:-1] + b' table:number-columns-repeated="-1">'), "FILE_DAMAGED"),
    "a csv with an open quotation": (lambda: patched(CSV, b"82.5", b'"82.5'), "FILE_DAMAGED"),
    "a csv of a million lines": (lambda: CSV + b"1\n" * 1_000_000, "SHEET_TOO_LARGE"),
    "a csv of a million separators": (lambda: CSV + b"," * 1_000_000, "SHEET_TOO_LARGE"),
    "a web page called xls": (lambda: b"\r\n<html><table><tr><td>1</table></html>", "FILE_NOT_XLSX"),
    "an encrypted xlsx": (lambda: OLE + "EncryptedPackage".encode("utf-16-le"), "FILE_ENCRYPTED"),
    "macros": (lambda: with_part(GOOD, "xl/vbaProject.bin", b"x"), "FILE_MACROS"),
    "a type with macros": (
        lambda: with_part(GOOD, "[Content_Types].xml", lambda xml: xml.replace(b"sheet.main+xml", b"sheet.macroEnabled.main+xml", 1)),
        "FILE_MACROS",
    ),
    "links to another file": (lambda: with_part(GOOD, "xl/externalLinks/externalLink1.xml", b"<a/>"), "FILE_LINKS"),
    "a connection": (lambda: with_part(GOOD, "xl/connections.xml", b"<a/>"), "FILE_LINKS"),
    "a path that climbs": (lambda: with_part(GOOD, "../../etc/passwd", b"x"), "FILE_UNSAFE"),
    "an absolute path": (lambda: with_part(GOOD, "/etc/passwd", b"x"), "FILE_UNSAFE"),
    "a part twice in other case": (lambda: with_part(GOOD, "xl/WORKBOOK.xml", b"<a/>"), "FILE_UNSAFE"),
    "a zip bomb": (lambda: with_part(GOOD, "xl/media/a.bin", bytes(200_000_000)), "FILE_TOO_LARGE"),
    "a size that lies": (lambda: a_lie_about_size(GOOD), "FILE_DAMAGED"),
    "too many parts": (lambda: zipped(*((f"a{n}", b"") for n in range(400))), "FILE_TOO_LARGE"),
    "too many bytes": (lambda: GOOD + bytes(container.MAX_FILE), "FILE_TOO_LARGE"),
    "a document type": (
        lambda: with_part(GOOD, SHEET, b'<!DOCTYPE a [<!ENTITY b "b">]>' + HEAD.partition(b"?>")[2] + TAIL), "FILE_UNSAFE",
    ),
    "xml that is none": (lambda: with_part(GOOD, SHEET, b"<a><b></a>"), "FILE_DAMAGED"),
    "a million rows": (lambda: with_part(GOOD, SHEET, HEAD + rows(600_000) + TAIL), "SHEET_TOO_LARGE"),
    "a cell at the far end": (
        lambda: with_part(GOOD, SHEET, HEAD + b'<row r="1"><c r="XFD1048576"><v>1</v></c></row>' + TAIL), "SHEET_TOO_LARGE",
    ),
    "a million empty cells": (lambda: with_part(GOOD, SHEET, HEAD + b'<row r="1">' + b'<c s="1"/>' * 1_000_000 + b"</row>" + TAIL), "SHEET_TOO_LARGE"),
    "one text in every cell": (
        lambda: with_part(
            with_part(GOOD, SHEET, HEAD + b"".join(b'<row r="%d">' % n + b'<c t="s"><v>0</v></c>' * 100 + b"</row>" for n in range(1, 900)) + TAIL),
            "xl/sharedStrings.xml", b"<sst><si><t>" + b"x" * 30_000 + b"</t></si></sst>",
        ),
        "SHEET_TOO_LARGE",
    ),
    "all cells merged": (
        lambda: with_part(GOOD, SHEET, HEAD + b"</sheetData><mergeCells><mergeCell ref='A1:XFD1048576'/></mergeCells></worksheet>"), "SHEET_TOO_LARGE",
    ),
    "a place that is none": (lambda: with_part(GOOD, SHEET, HEAD + b'<row r="1"><c r="xfd1048576"><v>1</v></c></row>' + TAIL), "FILE_DAMAGED"),
    "sheets without figures": (lambda: with_part(GOOD, SHEET, HEAD + TAIL), "HEADING_MISSING"),
}  # fmt: skip


@pytest.mark.parametrize("name", FILES)
def test_a_bad_file_is_one_named_fault(name: str) -> None:
    make, code = FILES[name]
    report = check(make())
    assert found(report) == [(code, None)]
    assert report.drafts == ()
    assert marked(report) is None
    assert report.faults[0].fix_vi


@pytest.mark.system
def test_what_a_bad_file_costs_is_bounded() -> None:
    bad = [make() for make, code in FILES.values() if code.endswith("TOO_LARGE")]
    tracemalloc.start()
    for raw in bad:
        check(raw)
    _, most = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    assert most < 4 * container.MAX_UNPACKED


@settings(max_examples=100, deadline=None)
@given(seed=st.integers(0, 2**32), part=st.sampled_from(["zip", "xls", "csv", "content.xml", SHEET, "xl/workbook.xml", "xl/sharedStrings.xml", "xl/styles.xml", "[Content_Types].xml"]))  # fmt: skip
def test_a_mutated_file_is_read_or_named_and_never_breaks(seed: int, part: str) -> None:
    chance = random.Random(seed)

    def mutated(given: bytes) -> bytes:
        out = bytearray(given)
        for _ in range(chance.randint(1, 6)):
            at = chance.randrange(len(out))
            match chance.randrange(4):
                case 0:
                    out[at] = chance.randrange(256)
                case 1:
                    del out[at : at + chance.randint(1, 40)]
                case 2:
                    out[at:at] = out[at : at + chance.randint(1, 200)]
                case _:
                    out[at:at] = chance.choice([b"<", b">", b'"', b"<c r=", b"&#0;", b"1" * 30])
        return bytes(out)

    whole = {"zip": EXPORTED, "xls": XLS, "csv": CSV}.get(part)
    book = ODS if part == "content.xml" else EXPORTED
    raw = mutated(whole) if whole else with_part(book, part, mutated)
    report = check(raw, known=lambda kind, _: rules_2020(kind, "LCA"))
    assert bool(report.faults) != bool(report.drafts)
