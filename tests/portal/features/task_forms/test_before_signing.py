"""Whoever signs sees what the decision rests on, at the place where it is signed."""

import pytest

from tests.portal.support.html import Page
from tests.portal.support.open_desk import stopped_before


async def shown(tmp_path, event):
    """The page of the seed year's first such task, just before it is done."""
    year = stopped_before(tmp_path, lambda line: f".{event}." in line.type and not line.expect)
    async with year.visitor() as client:
        desk = Page.read((await client.get(f"/ban-lam-viec/{year.next_line.publisher}")).text)
        link = next(one for one in desk.links if f"/{event}." in one)
        return Page.read((await client.get(link)).raise_for_status().text).text


@pytest.mark.parametrize(
    ("event", "words"),
    [
        ("conference-opened", "Chưa đến ngày họp (21/11/2020"),
        ("scores-accepted", "Bảng xếp hạng được xem xét"),
        ("dossier-completed", "Còn thiếu Biên bản"),
    ],
)
async def test_a_task_tells_what_it_rests_on(tmp_path, event, words):
    assert words in await shown(tmp_path, event)


async def test_a_unit_sees_its_minus_points_while_it_may_protest(tmp_path):
    year = stopped_before(tmp_path, lambda line: ".scoring-closed." in line.type)
    async with year.visitor() as client:
        desk = Page.read((await client.get("/ban-lam-viec/CBG")).text).text

    assert "Điểm trừ : −1,0" in desk
    assert "Đoàn kiểm tra phát hiện số liệu sai" in desk
