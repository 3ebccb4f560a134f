"""Every table of the pages is a file too, a page can be passed on, and all figures are open data with a dictionary."""

import csv
import re
from collections.abc import Callable
from datetime import date, datetime
from decimal import Decimal
from html import unescape
from io import BytesIO, StringIO

import openpyxl
import pytest
from markupsafe import Markup
lazy import httpx
lazy from fastapi import FastAPI
lazy from sqlalchemy import Engine

from services.portal.core.rendering.elements import Elements
from services.portal.core.rendering.formatting import Formatter
from services.portal.core.rendering.page_tables import Column, PageTable
from services.reporting.engine.columns import DESCRIPTION_KEY, METADATA
from tests.portal.features.workspace.office import CYCLE as OFFICE_CYCLE
from tests.portal.features.workspace.office import RANKED, SET_UP, day, new_cluster, scoring_table
from tests.portal.support.sites import site_on
from tests.reporting.entries import CYCLE, MINISTRY, Entries
from tests.reporting.year import founding
from tests.support.empty_read_models import start_projector
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.words.codes import WORDS

YEAR = f"/nam/{CYCLE}"
AUTHORITY = CYCLE.partition("/")[0]
PAGES = [
    "/don-vi",
    "/don-vi/LCA",
    "/cum/BVHTTDL/BGPB",
    f"/su-kien?subject={CYCLE}",
    "/tu-choi",
    "/kiem-tra",
    "/du-lieu-mo",
    "/thong-ke",
    YEAR,
    f"{YEAR}/xep-hang",
    f"{YEAR}/don-vi/LCA",
    f"{YEAR}/giao-uoc",
    f"{YEAR}/bo-phieu",
    f"{YEAR}/bo-phieu/phieu-3",
    f"{YEAR}/khen-thuong",
    f"{YEAR}/ho-so",
]
DESK_PAGES = [
    "/ban-lam-viec/LCA",
    f"/ban-lam-viec/{AUTHORITY}?nam=2020",
    f"/ban-lam-viec/{AUTHORITY}{YEAR}",
    *(f"/ban-lam-viec/{AUTHORITY}/danh-muc/{name}" for name in ("don-vi", "cum", "khoa")),
]


def rows_of(answer: httpx.Response) -> list[list[str]]:
    assert answer.status_code == 200, answer.text
    assert answer.headers["content-type"] == "text/csv; charset=utf-8"
    return list(csv.reader(StringIO(answer.content.decode("utf-8-sig"))))


def with_file(path: str, file: str) -> str:
    return f"{path}{'&' if '?' in path else '?'}bang={file}"


@pytest.mark.parametrize("path", PAGES)
async def test_every_table_of_a_page_is_offered_as_csv_and_as_a_workbook(
    path: str, client: httpx.AsyncClient
) -> None:
    page = (await client.get(path)).text
    tables = page.count("<table")
    names = re.findall(r"bang=([a-z0-9-]+)\.csv", page)
    assert len(set(names)) == tables > 0
    for name in names:
        assert f"bang={name}.xlsx" in page
        head, *rows = rows_of(await client.get(with_file(path, f"{name}.csv")))
        assert all(len(row) == len(head) for row in rows)
    book = openpyxl.load_workbook(
        BytesIO((await client.get(with_file(path, f"{name}.xlsx"))).content)
    )
    assert tuple(head) in book.worksheets[0].values


def offered_tables(page):
    """Yield each table that a page offers: its download's name, and the HTML of its cells by row."""
    pattern = r'<table(.*?)</table>\s*</div>\s*(?:<p class="as-file">[^>]*?bang=([\w-]+)\.csv)?'
    for table, name in re.findall(pattern, page, re.DOTALL):
        rows = [
            re.findall(r"<t[hd]\b[^>]*>(.*?)</t[hd]>", row, re.DOTALL)
            for row in table.split("</tr>")
        ]
        if name:
            yield name, rows[:-1]


def comparable(text):
    """Return an English cell without what only a page or only a file has: markup, summaries and separators."""
    text = re.sub(r"<summary>.*?</summary>|<[^>]+>", "", text, flags=re.DOTALL)
    return re.sub(r"^entry\s|[\s,'–]|đồng", "", unescape(text))


@pytest.mark.parametrize("path", PAGES + DESK_PAGES)
async def test_a_download_has_the_values_that_its_page_shows(path, client):
    page = (await client.get(f"/en{path}")).text
    tables = dict(offered_tables(page))
    assert len(tables) == len(set(re.findall(r"bang=([\w-]+)\.csv", page))) > 0

    for name, (shown_head, *shown_rows) in tables.items():
        head, *rows = rows_of(await client.get(with_file(f"/en{path}", f"{name}.csv")))
        places = [[*map(comparable, head)].index(comparable(heading)) for heading in shown_head]
        assert len(rows) == len(shown_rows) or 'rel="next"' in page
        for shown, row in zip(shown_rows, rows, strict=False):
            # A file may say more, such as the seconds of a time. A section's row has a single cell.
            for place, cell in zip(places, shown, strict=False):
                remark = dict(zip(head, row, strict=False)).get(f"Remark: {head[place]}", "")
                assert comparable(row[place] + remark).startswith(comparable(cell)), (name, row)


async def test_numbers_and_moments_of_a_page_are_numbers_and_moments_in_its_files(
    client: httpx.AsyncClient,
) -> None:
    for root in ("", "/en"):
        ranking = (await client.get(f"{root}{YEAR}/xep-hang?bang=xep-hang.xlsx")).content
        first = [cell.value for cell in openpyxl.load_workbook(BytesIO(ranking)).worksheets[0][2]]
        assert (first[0], first[2]) == (1, 98.5)
        awards = rows_of(await client.get(f"{root}{YEAR}/khen-thuong?bang=khen-thuong.csv"))
        assert awards[1][4] == "11920000"
    log = (await client.get(f"/su-kien?subject={CYCLE}&bang=su-kien.xlsx")).content
    entry = [cell.value for cell in openpyxl.load_workbook(BytesIO(log)).worksheets[0][2]]
    assert entry[:5:4] == [192, datetime(2021, 2, 26, 9)]  # noqa: DTZ001 - a sheet's time has no zone


async def test_a_tabs_fraction_is_a_number_in_english_too(tmp_path):
    office = new_cluster(tmp_path)
    table = {"quy-che/bang-diem": scoring_table(("1", 10))}
    await office.sign(
        SET_UP
        | table
        | {
            "cum-cham/AA/1": "8,5",
            "cum-cham/BB/1": "8",
            "cum-cham/CC/1": "7",
            "diem/ngay-chot": day("20/11"),
        }
    )

    rows = rows_of(await office.client.get(f"/en/nam/{OFFICE_CYCLE}/diem?bang=diem.csv"))

    assert "8.5" in rows[1]


def downloaded(column, *cells):
    table = PageTable("", [column])
    for cell in cells:
        table.add_row(cell)
    return [value for [value] in table.file_table().rows]


@pytest.mark.parametrize("language", ["vi", "en"])
def test_a_formatted_figure_keeps_its_exact_value(language):
    s = Formatter(language)
    numbers = s.money(1234567), s.points("97"), s.link("/", s.number("-97.125")), s.number(None), 7
    moments = s.format_date("2020-02-01"), s.timestamp("2020-12-31T17:05:59.000Z")

    assert repr(downloaded(Column.number(""), *numbers)) == repr(
        [1234567, Decimal("97.0"), Decimal("-97.125"), None, 7]
    )
    assert downloaded(Column.date(""), *moments) == [date(2020, 2, 1), datetime(2021, 1, 1, 0, 5)]  # noqa: DTZ001 - a sheet's time has no zone


def test_only_a_single_figure_in_a_column_of_figures_becomes_one():
    assert downloaded(Column.number(""), [5, "/", 7], "1.234", "007") == ["5/7", "1.234", "007"]
    assert downloaded(Column.date(""), "31/02/2020") == ["31/02/2020"]
    assert downloaded(Column(""), 2020) == ["2020"]


def test_user_text_is_escaped_on_the_page_and_unchanged_in_the_file():
    table, html = PageTable("", ["a", "b"]), Elements(Formatter("en"))
    table.add_row("<b> & c", html.long_text("<i>\nd"))

    [row] = table.page_rows()
    assert ("&lt;b&gt; &amp; c" in row, "&lt;i&gt;\nd" in row) == (True, True)
    assert table.file_table().rows == [["<b> & c", "<i>\nd"]]


def test_a_cell_of_html_without_its_text_is_an_error():
    with pytest.raises(TypeError, match="list of fragments"):
        downloaded(Column(""), ["a", Formatter("vi").link("/", "b") + Markup("<br>")])


async def test_text_that_looks_like_a_formula_stays_text(
    engine: Engine, visit: Callable[[FastAPI], httpx.AsyncClient]
) -> None:
    log = Entries()
    founding(log)
    log.publish_event(MINISTRY, u.CycleOpened(), at="2020-01-10 08:00")
    formula = "=HYPERLINK(1)"
    carried = b.OfficerCarriedOver(
        office="chair", unit="LCA", elected_on=date(2019, 12, 1), basis=formula
    )
    log.publish_event(MINISTRY, carried)
    projector = start_projector(engine)
    projector.apply(log.raw)
    async with visit(site_on(engine)) as client:
        path = "/cum/BVHTTDL/BGPB"
        rows = rows_of(await client.get(f"{path}?bang=lanh-dao.csv"))
        book = openpyxl.load_workbook(
            BytesIO((await client.get(f"{path}?bang=lanh-dao.xlsx")).content)
        )
    assert f"'{formula}" in rows[1]
    cells = {cell.value: cell.data_type for cell in book.worksheets[0][2]}
    assert cells[formula] == "s"


@pytest.mark.parametrize("file", ["1.csv", "xep-hang.pdf", "", "xep-hang.csv.exe", "١.csv"])
async def test_a_table_that_a_page_does_not_have_is_not_found(
    file: str, client: httpx.AsyncClient
) -> None:
    assert (await client.get(f"{YEAR}/xep-hang", params={"bang": file})).status_code == 404


async def test_a_shared_page_says_what_it_is_and_where_and_keeps_its_moment(
    client: httpx.AsyncClient,
) -> None:
    headers = {"host": "so.example.vn", "x-forwarded-proto": "https"}
    page = (await client.get(f"{YEAR}/xep-hang?version=1", headers=headers)).text
    here = f"https://so.example.vn{YEAR}/xep-hang?version=1"
    assert '<meta property="og:title" content="Xếp hạng năm 2020">' in page
    assert '<meta property="og:description" content="' in page
    assert f'<meta property="og:url" content="{here}">' in page
    assert 'content="https://so.example.vn/static/shared.png?v=' in page
    assert f'value="{here}&amp;as_of=194"' in page
    picture = await client.get("/static/shared.png")
    assert picture.headers["content-type"] == "image/png"


@pytest.mark.parametrize("host", ['so.vn"><script>', "so.vn/khac", "[", ""])
async def test_a_host_that_is_none_is_not_repeated(host: str, client: httpx.AsyncClient) -> None:
    page = await client.get(f"{YEAR}/xep-hang", headers={"host": host})
    assert page.status_code == 200
    assert "og:url" not in page.text
    assert "<script" not in page.text


@pytest.mark.everyday("open_data")
async def test_every_table_is_open_data_and_its_columns_are_explained(
    client: httpx.AsyncClient,
) -> None:
    listed = (await client.get("/du-lieu-mo")).text
    for name, table in METADATA.tables.items():
        assert f"/du-lieu-mo/{name}.csv" in listed
        page = (await client.get(f"/du-lieu-mo/{name}")).text
        for column in table.columns:
            assert f"<code>{column.name}</code>" in page
            assert column.info[DESCRIPTION_KEY].kind in WORDS["column"]
    points = rows_of(await client.get("/du-lieu-mo/standings.csv"))
    assert {"unit", "rank", "total"} <= set(points[0])
    assert len(points) == 8
    book = openpyxl.load_workbook(BytesIO((await client.get("/du-lieu-mo/standings.xlsx")).content))
    assert book.sheetnames == ["standings"]
    meant = rows_of(await client.get("/du-lieu-mo/tu-dien.csv"))
    assert {row[1] for row in meant[1:]} == set(METADATA.tables)
    assert (await client.get("/du-lieu-mo/khong_co.csv")).status_code == 404


def test_a_remark_has_a_column_after_the_last():
    s = Formatter("en")
    note = Elements(s).note
    table = PageTable("", [Column.row_heading("Unit"), Column.date("Sent"), "State"], english=True)
    table.add_row(["A", note("suspended")], s.format_date("2020-02-01"), "x")
    table.add_row("B", [s.format_date("2020-02-02"), note("by post")], ["y", note("late")])
    file = table.file_table()
    assert file.head == ["Unit", "Sent", "State", "Remark: Unit", "Remark: Sent", "Remark: State"]
    assert file.rows == [
        ["A", date(2020, 2, 1), "x", "suspended", None, None],
        ["B", date(2020, 2, 2), "y", None, "by post", "late"],
    ]


async def test_a_late_reports_date_is_downloaded_as_a_date(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP | {"bao-cao/yearly/AA/ngay": day("17/11")})
    tab = f"/nam/{OFFICE_CYCLE}/bao-cao"
    name = re.findall(r"bang=([\w-]+)\.csv", (await office.client.get(tab)).text)[0]
    head, late, *_ = rows_of(await office.client.get(f"{tab}?bang={name}.csv"))
    assert head[4:] == [f"Ghi chú: {head[1]}"]
    assert date.fromisoformat(late[1]).day == 17
    assert late[4] == "muộn 2 ngày"


def test_a_wide_table_is_printed_in_groups_that_repeat_its_row_headings():
    names = [f"U{number}" for number in range(64)]
    table = PageTable("", [Column.row_heading("Member"), *names])
    table.add_row("voter", *names)
    printed = []
    for group in table.print_groups():
        first, *others = (heading for heading, _ in group.page_headings())
        assert first == "Member"
        assert len(others) <= 12
        assert group.page_rows()[0].text.split() == ["voter", *others]
        printed += others
    assert printed == names


async def test_downloads_keep_a_summarys_paragraphs_and_each_verdict(tmp_path):
    office = new_cluster(tmp_path)
    summary = "Đoạn một.\nĐoạn hai."
    report = {"bao-cao/yearly/AA/ngay": day("1/11"), "bao-cao/yearly/AA/tom-tat": summary}
    await office.sign(RANKED | report)
    year = f"/nam/{OFFICE_CYCLE}"
    assert summary in (await office.client.get(f"{year}/bao-cao?bang=bao-cao.csv")).text

    head, first, *_ = rows_of(await office.client.get(f"{year}/xep-hang?bang=dieu-kien.csv"))
    count = len(head) // 2
    assert head[-count:] == [f"Kết luận: {title}" for title in head[1:-count]]
    assert "được xét" in first[-count:]
