"""What the authority is told about unregistered units follows the year's rulebook."""

import re

import pytest

from tests.portal.features.workspace.office import CYCLE, SET_UP, day, new_cluster, text_of

BARRED = "Đơn vị không đăng ký thì không được xét danh hiệu"
NOT_BARRED = "Quy chế không lấy việc đăng ký làm điều kiện xét danh hiệu"


@pytest.mark.parametrize(("required", "said"), [("yes", {BARRED}), ("", {NOT_BARRED})])
async def test_unregistered_units_are_called_ineligible_only_if_the_rulebook_says_so(
    tmp_path, required, said
):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP | {"quy-che/can-dang-ky": required, "han/registration": day("15/3")})
    tab = await office.tab("giao-uoc")
    title = re.search(r'dang-ky/BB/danh-hieu.*?<option value="([^"]+)"', tab, re.DOTALL)[1]
    await office.sign({"dang-ky/BB/ngay": day("1/3"), "dang-ky/BB/danh-hieu": title})
    page = await office.client.get(
        f"/ban-lam-viec/{office.code}/dieu-hanh/{CYCLE}", follow_redirects=True
    )
    assert {one for one in (BARRED, NOT_BARRED) if one in text_of(page.text)} == said
