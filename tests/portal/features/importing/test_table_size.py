"""A scoring table that the import accepts can be signed, and one that is too large gets its remedy."""

import html
import json
import re

import pytest

from tests.portal.features.workspace.office import (
    CYCLE,
    SET_UP,
    WITHOUT_TABLE,
    new_cluster,
    scoring_table,
    text_of,
)
from tests.portal.support.table_files import xlsx

NAME = (
    "Ban hành kế hoạch và tổ chức thực hiện các phong trào thi đua do cấp trên phát động trong năm"
)
GUIDANCE = (
    "Có kế hoạch đúng hạn, có sơ kết và tổng kết thì đủ điểm; tài liệu kiểm chứng là báo cáo của đơn vị. "
    * 2
)


@pytest.fixture
def office(tmp_path):
    return new_cluster(tmp_path)


async def preview(office, count, guidance, answers=None):
    """Return the page for a table of *count* criteria, and the draft that its button would make."""
    rows = [["TT", "Nội dung", "Điểm", "Hướng dẫn chấm"]]
    for number in range(count):
        section, place = divmod(number, 50)
        if not place:
            rows.append([str(section + 1), f"Phần {section + 1}", str(min(50, count - number)), ""])
        text = guidance and guidance + " Thêm." * (number == 7)
        rows.append([f"{section + 1}.{place + 1}", NAME, "1", text])
    page = await office.client.post(
        f"/ban-lam-viec/{office.code}/nhap/bang-diem/{CYCLE}",
        data={"tra-loi": json.dumps(answers or {})},
        files={"tep": ("tep", xlsx(rows))},
    )
    drafts = re.search(r'data-drafts="([^"]*)"', page.text)
    return page.text, drafts and dict(json.loads(html.unescape(drafts[1]))[CYCLE])


@pytest.mark.parametrize(("count", "guidance"), [(80, GUIDANCE), (200, "")])
async def test_the_manuals_largest_tables_are_imported_and_signed(office, count, guidance):
    page, draft = await preview(office, count, guidance)

    assert 85 < int(re.search(r"Dung lượng đã dùng (\d+)%", text_of(page))[1]) <= 100
    assert ("Hướng dẫn dài nhất 1.8, 1.1, 1.2" in text_of(page)) == bool(guidance)
    assert "rulebook-adopted" in await office.sign(WITHOUT_TABLE | draft)


@pytest.mark.parametrize(("count", "is_kept_by_default"), [(60, True), (120, False)])
async def test_guidance_is_left_out_only_on_request(office, count, is_kept_by_default):
    page, draft = await preview(office, count, GUIDANCE)
    assert bool(draft and "guidance" in draft["quy-che/bang-diem"]) == is_kept_by_default
    assert bool(draft) == is_kept_by_default

    key = re.findall(r"hoi/[\w-]+", page.partition("Bỏ hướng dẫn chấm")[0])[-1]
    _, draft = await preview(office, count, GUIDANCE, {key: "bo"})

    assert "guidance" not in draft["quy-che/bang-diem"]
    assert "rulebook-adopted" in await office.sign(WITHOUT_TABLE | draft)


@pytest.mark.parametrize("guidance", ["", GUIDANCE], ids=["bare", "with guidance"])
async def test_a_table_whose_names_alone_are_too_long_cannot_enter_the_draft(office, guidance):
    page, draft = await preview(office, 300, guidance)

    assert draft is None
    assert ("Bỏ hướng dẫn chấm cũng chưa đủ" in page) == bool(guidance)
    assert "rút ngắn tên các tiêu chí" in page


async def test_signing_too_large_a_table_names_its_size_and_the_longest_guidance(office):
    lines = [
        (f"1.{n}", 1, {"name_vi": NAME, "guidance": GUIDANCE + "x" * n}) for n in range(1, 101)
    ]

    said = await office.obstacles(SET_UP | {"quy-che/bang-diem": scoring_table(("1", 100), *lines)})

    assert re.search(r"chiếm 1\d\d% .* \(dài nhất: 1\.100, 1\.99, 1\.98\)", said)
