"""Two hundred rows of an Excel file through the real door: thirteen errors named and nothing recorded; mended, all recorded."""

import asyncio
import json
from datetime import date, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

import openpyxl
import pytest
from starlette.responses import JSONResponse
from typer.testing import CliRunner
lazy from click.testing import Result

from tests.door.stack import (
    CYCLE,
    REPORT,
    THREE,
    DoorStack,
    payload_of,
)
from tests.door.workbook_user import desk_of, listening
from tests.shared.excel.workbooks import column_of
from thidua.cli.app import app as command
from thidua.contracts import pledges as p
from thidua.excel.checking import check
from thidua.excel.exporting import exported
from thidua.excel.rules import gather, parse_events, read_events
from thidua.excel.template import HEADING_ROW, filled
from thidua.signing import parse_jws
lazy from thidua.client.door_client import Publisher

pytestmark = [pytest.mark.asyncio(loop_scope="module"), pytest.mark.system]

ROWS = 200
FIRST = HEADING_ROW + 1
UNIT, TARGET, VALUE, DAY, NOTE = "ACFGH"
ERRORS: dict[str, tuple[Any, str]] = {
    f"{VALUE}10": ("tám mươi", "NUMBER_INVALID"),
    f"{VALUE}25": ("1.234", "NUMBER_AMBIGUOUS"),
    f"{VALUE}40": (None, "VALUE_MISSING"),
    f"{VALUE}55": ("12,345", "NUMBER_AMBIGUOUS"),
    f"{VALUE}70": ("98,123", "NUMBER_AMBIGUOUS"),
    f"{DAY}71": ("31/02/2023", "DATE_INVALID"),
    f"{DAY}90": ("tháng 3", "DATE_INVALID"),
    f"{DAY}101": (date(2023, 1, 1), "OVERLAP"),
    f"{NOTE}120": ("B¸o c¸o n¨m", "ENCODING_LEGACY"),
    f"{NOTE}140": ("Baùo caùo naêm", "ENCODING_LEGACY"),
    f"{TARGET}150": ("Chỉ tiêu lạ", "TARGET_UNKNOWN"),
    f"{UNIT}160": ("SOB", "ROLE_REQUIRED"),
    f"{NOTE}203": ("#DIV/0!", "FORMULA_ERROR"),
}


def two_hundred_rows(path: Path) -> None:
    """The results of one unit on two hundred days."""
    rules = gather("ket-qua", read_events(THREE), CYCLE)
    first = date(2023, 1, 1)
    rows = [
        {
            "unit": "SOA",
            "target": "dung-han",
            "value": Decimal(80) + Decimal(at) / 10,
            "as_of": first + timedelta(days=at),
            "note": "Kết quả thực hiện trong ngày",
        }
        for at in range(ROWS)
    ]
    path.write_bytes(filled(rules, rows))


def change(path: Path, to: Path, cells: dict[str, Any]) -> None:
    book = openpyxl.load_workbook(path)
    for cell, value in cells.items():
        book.worksheets[0][cell].value = value
    book.save(to)


def with_feed(house: DoorStack) -> Any:
    """The door with the portal's feed, which holds every recorded event."""

    async def site(scope: Any, receive: Any, send: Any) -> None:
        if scope["path"] != "/v1/feed":
            return await house.app(scope, receive, send)
        entries = await house.entries()
        events = [
            payload_of(entry.jws.decode())
            | {"position": entry.position, "eventhash": parse_jws(entry.jws).hash}
            for entry in entries
            if entry.is_recorded and entry.jws
        ]
        page = {"events": events, "cursor": str(entries[-1].position), "more": False}
        return await JSONResponse(page)(scope, receive, send)

    return site


async def run(
    house: DoorStack, url: str, folder: Path, publisher: Publisher, file: Path, *more: str
) -> Result:
    """``thidua excel import`` as the unit's person on duty runs it."""
    key = folder / "soa.pem"
    key.write_bytes(publisher.key.to_pem())
    words = ["excel", "import", str(file), "--key-file", str(key), "--kid", publisher.kid]
    words += ["--source", "/units/SOA", "--origin", house.founding.origin, "--url", url]
    words += ["--outbox", str(folder / "outbox"), *more]
    return await asyncio.to_thread(CliRunner().invoke, command, words)


async def test_thirteen_errors_are_named_and_nothing_is_sent_then_two_hundred_are_recorded(
    year: DoorStack, tmp_path: Path
) -> None:
    # The guest member signs too: the pledge is concluded and takes results.
    signed = {"unit": "SOD", "version": 1, "signer_role": "Giám đốc"}
    told = await year.send("SOD", year.sign("SOD", p.PledgeSigned.TYPE, signed))
    assert told.json()["outcome"] == "recorded", told.text
    good, bad = tmp_path / "ket-qua.xlsx", tmp_path / "ket-qua-loi.xlsx"
    two_hundred_rows(good)
    change(good, bad, {cell: value for cell, (value, _) in ERRORS.items()})
    desk = await desk_of(year, "SOA/excel-1")
    before = await year.log.tail()

    async with listening(with_feed(year)) as url:
        refused = await run(year, url, tmp_path, desk, bad, "--json")
        report = json.loads(refused.stdout)
        assert refused.exit_code == 3
        named = {fault["cell"]: fault["code"] for fault in report["faults"]}
        places = {cell: code for cell, (_, code) in ERRORS.items()}
        twice = next(cell for cell, code in places.items() if code == "OVERLAP")
        places[f"{TARGET}{twice[1:]}"] = places.pop(twice)
        assert named == places
        assert len(report["faults"]) == len(ERRORS) == 13
        assert await year.log.tail() == before

        tried = await run(year, url, tmp_path, desk, good, "--dry-run")
        assert tried.exit_code == 0, tried.output
        assert await year.log.tail() == before

        sent = await run(year, url, tmp_path, desk, good, "--json")
        assert sent.exit_code == 0, sent.output
        summary = json.loads(sent.stdout)
        assert (summary["recorded"], summary["asked"]) == (ROWS, ROWS)
        positions = [result["position"] for result in summary["results"]]
        assert positions == list(range(before + 1, before + 1 + ROWS))

        again = await run(year, url, tmp_path, desk, good, "--from-event", str(ROWS))
        assert again.exit_code == 0
        assert "1/1" in again.output
        assert (await run(year, url, tmp_path, desk, good)).exit_code == 0
        assert await year.log.tail() == before + ROWS


async def test_a_refusal_stops_the_import_and_says_where_to_go_on(
    year: DoorStack, tmp_path: Path
) -> None:
    events = tmp_path / "su-kien.json"
    one = {
        "type": "thidua.units.report-submitted.v1",
        "subject": CYCLE,
        "data": {"unit": "SOA", "kind": "yearly"},
    }
    wrong = {**one, "subject": "BNV/KHOI-3/1999"}
    events.write_text(json.dumps([one, wrong, one]), encoding="utf-8")
    desk = await desk_of(year, "SOA/excel-2")
    async with listening(with_feed(year)) as url:
        done = await run(year, url, tmp_path, desk, events)
    assert done.exit_code == 8
    assert "--from-event 2" in done.output
    assert "1/3" in done.output


@pytest.mark.parametrize(
    ("kind", "heading", "value"),
    [
        ("bao-cao", "Tóm tắt", "Đã sửa"),
        ("tu-cham", "Giải trình", "Đã sửa"),
        ("dang-ky", "Chỉ tiêu phấn đấu", "Đã sửa"),
    ],
)
async def test_the_judge_accepts_an_edited_export_as_one_correction(
    year: DoorStack, tmp_path: Path, kind: Any, heading: str, value: str
) -> None:
    report = {"unit": "SOA", "kind": "half-year", "summary": "Sáu tháng"}
    assert (await year.send("SOA", year.sign("SOA", REPORT, report))).status_code == 200
    desk = await desk_of(year, f"SOA/{kind}")
    recorded = [entry.jws.decode() for entry in await year.entries() if entry.is_recorded]
    events = parse_events(json.dumps(recorded))
    file = tmp_path / "da-nop.xlsx"
    file.write_bytes(exported(gather(kind, events, CYCLE), events, "SOA"))
    sheet = openpyxl.load_workbook(file).worksheets[0]
    last = check(file.read_bytes()).drafts[-1].rows[0]
    change(file, file, {sheet.cell(last, column_of(sheet, heading)).coordinate: value})
    before = await year.log.tail()
    async with listening(with_feed(year)) as url:
        for _ in range(2):
            done = await run(year, url, tmp_path, desk, file)
            assert done.exit_code == 0, done.output
    [entry] = (await year.entries())[before:]
    assert payload_of(entry.jws.decode())["correction"]
