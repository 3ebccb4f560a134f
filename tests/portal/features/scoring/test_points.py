"""A unit whose points others changed finds them on its desk, with their reason and the way to protest."""

from __future__ import annotations

import re

import pytest

from tests.portal.features.scoring.desk_pages import desk_of, shown
from tests.portal.support.moments import chair_answers, chair_opens


def rows(page: str) -> list[str]:
    """What stands in each row of the tables."""
    return [" ".join(re.sub("<[^>]+>", " ", row).split()) for row in re.findall("<tr>.*?</tr>", page, re.DOTALL)]  # fmt: skip


async def test_changed_points_stand_before_those_that_were_kept(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    page = await desk_of("LSN", tmp_path_factory, chair_answers)
    changed, kept = page.split("Giữ nguyên điểm tự chấm")
    [row] = [one for one in rows(changed) if "Kiến nghị" in one]
    assert "Thể dục thể thao 12,0 11,5 Minh chứng chưa đủ" in row
    assert len([one for one in rows(kept) if "Kiến nghị" in one]) > 1
    assert page.count("/score-protested.") == len([one for one in rows(page) if "Kiến nghị" in one])


@pytest.mark.everyday("scoring")
async def test_a_protest_claims_what_the_unit_gave_itself(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    changed = (await desk_of("LSN", tmp_path_factory, chair_answers)).partition("Giữ nguyên")[0]
    [path] = re.findall(r'href="([^"]+/score-protested\.[^"]+)"', changed)
    form = await shown(path, tmp_path_factory, chair_answers)
    assert re.search(r'name="claimed"[^>]* value="12,0"', form)
    assert "Tối đa: 12,0." in form
    typed = {"claimed": "11", "reason": "Minh chứng đã gửi"}
    review = await shown(path, tmp_path_factory, chair_answers, typed)
    assert "Điểm đề nghị không cao hơn điểm hiện nay (11,5)." in review


async def test_a_protest_stays_on_the_desk_until_it_is_answered(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    page = await desk_of("CBG", tmp_path_factory, chair_answers)
    [waits] = re.findall("Đang chờ trả lời: (.*?)</p>", " ".join(page.split()))
    assert re.match("kiến nghị tiêu chí I.4, đề nghị 11,0 điểm, <a [^>]+>12/11/2020</a>", waits)


async def test_there_is_nothing_to_protest_against_once_scoring_is_closed(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    page = await desk_of("LSN", tmp_path_factory, chair_opens)
    assert "/score-protested." not in page
    assert "Điểm đã chấm chéo" not in page
