"""The Rules tab holds bonus and minus items and performance classes, typed or imported."""

import io

import pytest
from docx import Document
from openpyxl import load_workbook

from services.portal.features.importing.class_bands import read_classes
from services.portal.papers.blocks import Table
from tests.portal.features.papers.filled_papers import papers_of
from tests.portal.features.workspace.office import (
    CYCLE,
    LAST_YEAR,
    RANKED,
    SET_UP,
    day,
    new_cluster,
)
from tests.portal.support.imports import account_of, questions, read_criteria, read_scores
from tests.portal.support.table_files import rows_of, xlsx


def item(row, *texts):
    names = ("ten", "loai", "moi-lan", "toi-da")
    return {f"muc-diem/+{row}/{name}": text for name, text in zip(names, texts, strict=True)}


ITEMS = item(0, "Giải", "bonus", "", "6") | item(1, "Chậm", "minus", "2", "5")
CLASSES = {"xep-loai/+0/ten": "Khá", "xep-loai/+0/tu": "0"}
CLASSES |= {"xep-loai/+1/ten": "Tốt", "xep-loai/+1/tu": "90"}


async def test_points_must_fit_their_item_and_the_details_add_up(tmp_path):
    office, draft = new_cluster(tmp_path), RANKED | ITEMS | CLASSES | {"quy-che/thuong-toi-da": "4"}
    assert "Giải" in await office.obstacles(draft | {"cum-cham/CC/muc-giai": "6,5"})
    assert "Chậm" in await office.obstacles(draft | {"cum-cham/CC/muc-cham": "3"})
    assert "lớn hơn điểm tối đa" in await office.obstacles(draft | {"muc-diem/+1/moi-lan": "6"})
    assert "chia hết" in await office.obstacles(draft | {"muc-diem/+1/moi-lan": "0"})

    points = {"cum-cham/CC/muc-giai": "5,5", "cum-cham/BB/muc-cham": "5"}
    await office.sign(draft | points | {"ghi-chu/BB/muc-cham": "ba lần"})
    paper = papers_of(office)["xep-hang", "ca-nam"]
    ranking, details = (one.rows for one in paper.blocks if isinstance(one, Table))
    assert [row[-2:] for row in ranking[:2]] == [("100,0", "Tốt"), ("85,0", "Khá")]
    assert details == (
        ("Đơn vị CC", "Giải", "5,5", ""),
        ("Đơn vị CC", "Phần vượt mức tối đa 4,0 điểm", "-1,5", ""),
        ("Đơn vị BB", "Chậm: ba lần", "", "5,0"),
        ("Tổng cộng", "", "4,0", "5,0"),
    )
    assert "Chậm" in await office.obstacles({"muc-diem/muc-cham/toi-da": "4"})

    path = f"/nam/{CYCLE}/van-ban/xep-hang/ca-nam"
    book = load_workbook(io.BytesIO((await office.client.get(f"{path}.xlsx")).content))
    headings = [
        sheet.title for sheet in book for row in sheet.values if row[0] == "Điểm thưởng, điểm trừ"
    ]
    assert headings == ["Trang 2"]
    *_, table, _ = Document(io.BytesIO((await office.client.get(f"{path}.docx")).content)).tables
    kept = [row.cells[0].paragraphs[0].paragraph_format.keep_with_next for row in table.rows[1:]]
    assert kept == [None, None, True, True]


async def test_the_next_year_keeps_the_items_and_the_classes(tmp_path):
    office, following = new_cluster(tmp_path), CYCLE.replace(f"{LAST_YEAR}", f"{LAST_YEAR + 1}")
    await office.sign(SET_UP | ITEMS | CLASSES)
    await office.sign({"lanh-dao/0": "CC"}, following)
    values = await office.values("quy-che", cycle=following)
    assert (values["xep-loai/tot-1/tu"], values["muc-diem/muc-cham/toi-da"]) == ("90", "5")


@pytest.mark.parametrize(("version", "dates"), [(5, []), (6, [f"{LAST_YEAR}-01-05"])])
async def test_the_date_of_the_classes_follows_that_of_the_rules(tmp_path, version, dates):
    office = new_cluster(tmp_path, judge_version=version)
    await office.sign(RANKED | CLASSES)
    events, _ = await office.plan({"quy-che/ngay": day("5/1")})
    office.send(events)
    assert [x["stated"][:10] for x in events if "classes-adopted" in x["type"]] == dates


async def test_an_older_log_takes_fixed_bonuses_and_offers_the_new_rules_for_a_ceiling(tmp_path):
    office = new_cluster(tmp_path, judge_version=5)
    assert "bộ quy tắc mới" in await office.obstacles(SET_UP | ITEMS)
    assert "rulebook-adopted" in await office.sign(SET_UP | item(0, "Giải", "bonus", "2", "6"))


@pytest.mark.parametrize(
    ("text", "classes"),
    [
        ("Xếp loại: Tốt từ 90 điểm; Khá từ 70,5 đến dưới 90 điểm; Yếu dưới 70,5 điểm.", "Tốt 90, Khá 70.5, Yếu 0"),
        ("Từ 90 điểm trở lên: loại A, từ 80 đến 89 điểm xếp loại B", "A 90, B 80"),
        ("Xếp loại: Tốt từ 90 điểm; Khá từ 70 đến dưới 80 điểm.", ""),
    ],
)  # fmt: skip
def test_classes_are_read_only_if_their_ranges_adjoin(text, classes):
    account = account_of(xlsx(rows_of(f"{text}\nTT | Tiêu chí | Điểm tối đa\n1 | Hồ sơ | 100")))
    read_criteria(account)
    found = ", ".join(f"{x.name_vi} {x.least.normalize():f}" for x in read_classes(account))
    assert (found, bool(questions(account))) == (classes, not classes)


def test_imported_points_that_their_item_does_not_allow_are_a_question():
    sheet = """TT | Tiêu chí | Điểm tối đa | Sở Tài chính | Sở Xây dựng
    I | Hồ sơ | 100 | 90 | 80
    II | Điểm trừ | 10 | |
    1 | Nộp chậm (trừ 2 điểm/lần) | 10 | -4 | 3"""
    values = read_scores(account := account_of(xlsx(rows_of(sheet))))
    assert (values["cum-cham/TC/muc-tru-1"], values["cum-cham/XD/tru-nhap-thay"]) == (4, 3)
    [question] = questions(account)
    assert "không có mức 3 điểm" in question


@pytest.mark.parametrize(("typed", "total"), [("", "96.0"), ("2", "94.0")])
async def test_an_item_that_becomes_a_minus_item_keeps_no_bonus_even_if_signing_is_interrupted(
    tmp_path, typed, total
):
    office = new_cluster(tmp_path)
    await office.sign(RANKED | ITEMS | {"tu-cham/CC/muc-giai": "2", "cum-cham/CC/muc-giai": "2"})
    events, resumed = await office.plan(
        {"muc-diem/muc-giai/loai": "minus", "cum-cham/CC/muc-giai": typed}
    )
    types = [event["type"] for event in events]
    office.send(events[: next(n for n, x in enumerate(types, 1) if "rulebook-adopted" in x)])

    await office.sign(resumed)

    rows = (await office.api("ranking"))["rows"]
    assert [row["total"] for row in rows if row["unit"] == "CC"] == [total]
