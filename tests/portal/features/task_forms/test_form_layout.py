"""Long score sheets are divided into sections, and errors in a form are explained in words."""

import httpx
import pytest
from lxml import html

from services.portal.core.desk.form_validation import build_event
from services.portal.core.desk.request_context import MAX_BODY_BYTES, MAX_FIELDS
from services.portal.core.forms.criterion_sections import criterion_notes
from services.portal.core.forms.field_specs import field_specs
from services.portal.core.forms.forms import FormBuilder, RowNote
from services.reporting.engine.database import open_engine
from tests.portal.core.forms.event_forms import FORM, task_for
from tests.portal.support.html import Page
from tests.portal.support.sites import site_on
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.rulebook import CriterionV3


def criterion(code, **more):
    fields = {"code": code, "group": code.partition(".")[0], "name_vi": f"Tên {code}", **more}
    return CriterionV3.model_construct(**fields)


def rendered(kind, typed, **options):
    builder = FormBuilder(
        english=False,
        names=lambda _: {},
        word=lambda _, code: code,
        heading=lambda _, code: code,
        typed=typed,
        **options,
    )
    fields = builder.build_fields(field_specs(kind))
    return html.fromstring(FORM.render(fields=fields, t=lambda vi, _: vi, more=builder.more))


def score_sheet(per_group, **options):
    codes = [f"{group}.{n}" for group in ("I", "II", "III", "IV") for n in range(1, per_group + 1)]
    typed = {f"marks/{index}/criterion": (code,) for index, code in enumerate(codes)}
    notes = criterion_notes([criterion(code) for code in codes], "Nhóm")
    return rendered(u.ScoreSheetSubmittedV3, typed, criterion_notes=notes, **options)


def test_a_long_score_sheet_opens_only_its_first_section_and_those_with_errors():
    sections = score_sheet(10, faults={"marks/25/points": "Cần một số."}).find_class("part")

    assert [section.find("summary").text.strip() for section in sections] == [
        "Nhóm I", "Nhóm II", "Nhóm III", "Nhóm IV",
    ]  # fmt: skip
    assert ["open" in section.attrib for section in sections] == [True, False, True, False]
    assert [len(section.xpath(".//tbody/tr")) for section in sections] == [10] * 4


def test_a_short_score_sheet_is_one_table():
    form = score_sheet(3)
    assert form.find_class("part") == []
    assert len(form.find_class("section")) == 4


def test_a_section_lasts_until_the_next_and_guidance_is_inherited_from_headings():
    table = [
        criterion("I", guidance="Theo báo cáo."),
        criterion("I.1", guidance="Trừ 1 điểm."),
        criterion("II.1", section="B. Chuyên môn"),
        criterion("III.1"),
    ]
    notes = criterion_notes(table, "Nhóm")
    assert notes["I.1"] == RowNote("I Tên I", "Theo báo cáo. Trừ 1 điểm.")
    assert notes["II.1"] == notes["III.1"] == RowNote("B. Chuyên môn", "")


def test_adding_rows_leads_to_the_first_new_row():
    typed = {f"targets/{index}/name_vi": ("Lượt khách",) for index in range(4)}
    form = rendered(p.PledgeDraftedV2, typed, more="targets")

    assert form.xpath("//button[@value='targets']/@formaction") == ["#them-dong"]
    assert "targets/4/name_vi" in form.xpath("//tr[@id='them-dong']//@name")


def test_a_name_typed_in_place_of_a_code_is_answered_with_an_example():
    task = task_for(u.ClusterFormed.model_construct())
    faults = build_event(task, {"cluster": ("Sông Xanh",)}).faults

    [message] = [fault.vi for fault in faults if fault.field == "cluster"]
    assert message.startswith("Cần mã viết tắt")
    assert "ví dụ BGPB" in message


@pytest.mark.parametrize(
    "body", [b"a=" + b"x" * MAX_BODY_BYTES, b"a=1&" * (MAX_FIELDS + 1)], ids=["bytes", "fields"]
)
async def test_an_oversized_form_gets_an_explanation(body):
    transport = httpx.ASGITransport(site_on(open_engine("sqlite://")))
    async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:
        response = await client.post("/ban-lam-viec/LCA/report-submitted.0123abcd", content=body)

    assert response.status_code == 413
    assert "đưa phần dài vào tệp đính kèm" in Page.read(response.text).text
