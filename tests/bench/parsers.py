"""The benchmark of parsing large and excessive uploads: time, and the memory of the server plus its subprocess."""

from __future__ import annotations

import io
import tempfile
import threading
import time
import zipfile
from contextlib import suppress
from datetime import UTC, datetime
from functools import partial
from importlib import import_module
from typing import TYPE_CHECKING, Final

import psutil

from services.door.evidence.signatures import _validate_signatures
from services.parser_runner import MEBIBYTE, PARSERS, ParserLimitError
from services.portal.importing.parsers import check_form_of_any_kind, read_grids
from tests.bench.figures import Report
from tests.shared.excel import formatted_forms as forms
from tests.shared.excel.workbooks import with_part
from thidua.excel.faults import WorkbookError

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

COMPOSE_LIMIT_MIB: Final = 512


def _form(raw: bytes) -> str:
    checked = check_form_of_any_kind(raw, lambda *_: None)
    return f"{checked.report.faults[0].code}{', annotated' if checked.annotated else ''}"


def _table(raw: bytes) -> str:
    return f"{len(read_grids(raw)[0].rows)} rows"


def _pdf(raw: bytes) -> str:
    with tempfile.TemporaryFile() as file:
        file.write(raw)
        file.seek(0)
        try:
            results = PARSERS.run(_validate_signatures, datetime.now(UTC), b"", file=file)
        except ParserLimitError as error:
            results = error.partial or []
    valid = sum(fields["validity"] == "valid" for fields in results)
    return f"{valid} valid, {sum('changes' in fields for fields in results)} compared"


def _word_table(rows: int) -> bytes:
    cell = "<w:tc><w:p><w:r><w:t>Tiêu chí</w:t></w:r></w:p></w:tc>"
    namespace = "http://schemas.openxmlformats.org/wordprocessingml/2006/main"
    table = f"<w:tbl>{f'<w:tr>{cell * 6}</w:tr>' * rows}</w:tbl>"
    target = io.BytesIO()
    with zipfile.ZipFile(target, "w", zipfile.ZIP_DEFLATED) as archive:
        document = f'<w:document xmlns:w="{namespace}"><w:body>{table}</w:body></w:document>'
        archive.writestr("word/document.xml", document)
    return target.getvalue()


def _signed(pages: int, signatures: int) -> bytes:
    from tests.door.evidence.signed_files import plain, stamped  # noqa: PLC0415 - slow to import

    content = plain(pages)
    for number in range(signatures):
        content = stamped(content, f"signature{number}")
    return content


def _many_rules() -> bytes:
    rule = b'<conditionalFormatting sqref="A1"><cfRule type="expression" priority="1"/></conditionalFormatting>'
    end = b"</sheetData>"
    return with_part(
        forms.wrong_score(),
        "xl/worksheets/sheet1.xml",
        lambda xml: xml.replace(end, end + rule * 300_000),
    )


def _uploads() -> Iterator[tuple[str, Callable[[], str]]]:
    yield "form, with start-up", partial(_form, forms.wrong_score())
    yield "form", partial(_form, forms.wrong_score())
    yield "form, formatted last row", partial(_form, forms.formatted_last_row())
    yield "form, linked column", partial(_form, forms.linked_column())
    yield "form, 20,000 styles", partial(_form, forms.unused_styles())
    yield "form, 29,000 empty rows", partial(_form, forms.formatted_rows())
    yield "form, 200,000 empty rows", partial(_form, forms.formatted_rows(200_000))
    yield "form, 300,000 conditional formats", partial(_form, _many_rules())
    for rows in (4_900, 50_000):
        text = "Sở Văn hóa;Cụm 1;12,5;ghi chú\n" * rows
        yield f"CSV, {rows:,} rows", partial(_table, text.encode())
        yield f"Word table, {rows:,} rows", partial(_table, _word_table(rows))
    yield "PDF, 30 pages, 6 signatures", partial(_pdf, _signed(30, 6))
    yield "PDF, 300 pages, 6 signatures", partial(_pdf, _signed(300, 6))
    yield "PDF, 3,000 pages, 6 signatures", partial(_pdf, _signed(3_000, 6))


def _resident_mebibytes() -> float:
    server, total = psutil.Process(), 0
    for process in (server, *server.children()):
        with suppress(psutil.NoSuchProcess):
            total += process.memory_info().rss
    return total / MEBIBYTE


def _measure(parse: Callable[[], str]) -> tuple[str, float, float]:
    samples, finished = [_resident_mebibytes()], threading.Event()

    def sample() -> None:
        while not finished.wait(0.02):
            samples.append(_resident_mebibytes())

    sampler, started = threading.Thread(target=sample), time.monotonic()
    sampler.start()
    try:
        outcome = parse()
    except WorkbookError as error:
        outcome = error.fault.code.value
    finally:
        finished.set()
        sampler.join()
    return outcome, time.monotonic() - started, max(samples)


def uploads_parsed(report: Report) -> None:
    """Parse each upload from a process that has loaded the portal, sampling resident memory every 20 ms."""
    import_module("services.portal.app")
    for name, parse in _uploads():
        outcome, seconds, peak = _measure(parse)
        report.add(f"{name}: {outcome}", "s", [seconds])
        report.add("… server and subprocess", "MiB", [peak], at_most=COMPOSE_LIMIT_MIB)
