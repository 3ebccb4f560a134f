"""A large cluster's score grid has pages, and a request declares only the cells that it shows or can change."""

import csv
import gc
import re
import weakref

import pytest

from services.portal.core.workspace.editor import EVERY_PAGE
from services.portal.features.scoring import tab as scores_tab
from services.portal.features.workspace import routes
from tests.portal.features.workspace.office import CYCLE, SET_UP, day, new_cluster, scores
from tests.portal.support.html import Page

UNITS = ("AA", "BB", *(f"U{number:02}" for number in range(19)))
POINTS = scores(**{unit: (30 + place, 20) for place, unit in enumerate(UNITS)})


@pytest.fixture
async def office(tmp_path):
    office = new_cluster(tmp_path, UNITS)
    await office.sign(SET_UP | POINTS | {"diem/ngay-chot": day("20/11")})
    return office


def units_in(page):
    return [*dict.fromkeys(re.findall(r'data-slot="cum-cham/(\w+)/', page))]


async def test_the_pages_show_each_unit_once_with_its_rank_among_all(office):
    pages = [await office.tab(f"diem?trang={number}") for number in (1, 2, 3)]

    assert [unit for page in pages for unit in units_in(page)] == [*UNITS]
    assert [Page.read(page).faults for page in pages] == [[], [], []]
    ranks = pages[0].rpartition('<tr class="total"')[2].partition("</tr>")[0]
    assert re.findall(r"<span>(\d+)</span>", ranks) == ["21", "20", "19", "18", "17", "16", "15"]
    assert units_in(await office.tab("diem?trang=9")) == units_in(pages[0])
    assert units_in(await office.tab("diem?trang=tat-ca")) == [*UNITS]


async def test_twenty_units_keep_one_table(tmp_path):
    office = new_cluster(tmp_path, UNITS[:20])
    page = await office.tab("diem", SET_UP)

    assert units_in(page) == [*UNITS[:20]]
    assert "unit-pages" not in page


async def test_a_pages_download_has_all_units(office):
    answer = await office.client.get(f"/nam/{CYCLE}/diem?trang=2&bang=diem.csv")

    headings = " ".join(next(csv.reader(answer.text.splitlines())))
    assert all(unit in headings for unit in UNITS)


@pytest.mark.parametrize(
    ("draft", "declared"),
    [
        ({"cum-cham/U10/1": "7"}, {"U10"}),
        (
            {
                "tu-cham/BB/1": "7",
                "tu-cham/BB/2": "7",
                "ngay-tu-cham/BB": day("1/11"),
                "cum-cham/U03/2": "1",
            },
            {"BB", "U03"},
        ),
        ({"diem/ngay-chot": day("21/11")}, {*UNITS}),
        ({"tieu-chi/2/ten": "", "tieu-chi/2/diem": ""}, {*UNITS}),
    ],
)
async def test_a_plan_declares_only_the_units_that_can_change_and_equals_the_full_one(
    office, monkeypatch, draft, declared
):
    columns, column, editor = set(), scores_tab.ScoreColumn, routes.YearEditor

    def counted(year, table, unit, *more):
        columns.add(unit)
        return column(year, table, unit, *more)

    monkeypatch.setattr(scores_tab, "ScoreColumn", counted)
    events, _ = await office.plan(draft)
    assert events
    assert columns == declared

    monkeypatch.setattr(routes, "YearEditor", lambda *given: editor(*given[:-1], EVERY_PAGE))
    assert (await office.plan(draft))[0] == events
    assert columns == {*UNITS}


async def test_a_large_requests_cells_are_freed_when_it_ends(office, monkeypatch):
    editors, plan = [], routes.plan_draft

    def plan_and_outlive_a_collection(year, *more):
        editors.append(weakref.ref(year))
        gc.collect(0)
        return plan(year, *more)

    monkeypatch.setattr(routes, "plan_draft", plan_and_outlive_a_collection)
    gc.disable()
    try:
        await office.tab("diem")
        assert [editor() for editor in editors] == [None]
    finally:
        gc.enable()
