"""A tab declares cells, states facts and lays out tables, and no step can do the work of another."""

import pytest

from services.portal.core.field_names import UnknownFieldError
from services.portal.core.workspace.cells import fields
from services.portal.core.workspace.facts import Fact
from services.portal.core.workspace.tabs import Part, Tab
from services.portal.features.workspace import routes
from tests.portal.features.workspace.office import SET_UP, new_cluster
from thidua.contracts.units import ReportSubmittedV3


@pytest.fixture(scope="module")
def office(tmp_path_factory):
    return new_cluster(tmp_path_factory.mktemp("cluster"))


@pytest.mark.parametrize(
    "name", ["ledger", "request", "recorded", "draft", "members", "cells", "unedited"]
)
async def test_facts_cannot_use_the_editor(office, monkeypatch, name):
    def parts(year):
        yield Part("reading", lambda: [getattr(year, name)])

    monkeypatch.setattr(routes, "TABS", [Tab("diem", parts)])
    with pytest.raises(RuntimeError, match="Facts cannot use the editor"):
        await office.tab("diem", SET_UP)


async def test_layout_cannot_declare_a_cell(office, monkeypatch):
    def parts(year):
        yield Part(tables=lambda: [fields("Late", year.cell("late/cell", "line", "", None, ""))])

    monkeypatch.setattr(routes, "TABS", [Tab("diem", parts)])
    with pytest.raises(RuntimeError, match="Layout cannot declare the cell late/cell"):
        await office.tab("diem")


@pytest.mark.parametrize("value", ["Tốt", None])
async def test_a_fact_cannot_name_a_field_that_its_event_lacks(office, monkeypatch, value):
    def parts(year):
        yield Part("report", lambda: [Fact([], ReportSubmittedV3, "LCA", {"sumary": value})])

    monkeypatch.setattr(routes, "TABS", [Tab("diem", parts)])
    with pytest.raises(UnknownFieldError, match="ReportSubmittedV3 has no field 'sumary'"):
        await office.tab("diem", SET_UP)


async def test_an_item_cannot_be_found_by_a_field_that_its_event_lacks(office, monkeypatch):
    def parts(year):
        year.recorded.find(ReportSubmittedV3, unit="LCA", knid="yearly")
        yield Part()

    monkeypatch.setattr(routes, "TABS", [Tab("diem", parts)])
    with pytest.raises(UnknownFieldError, match="knid"):
        await office.tab("diem")
