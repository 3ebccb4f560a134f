"""What a unit has sent is sent again under a name that says so, and the form names the entry that it replaces."""

import re

import pytest

from tests.portal.features.scoring.desk_pages import desk_of, shown
from tests.portal.support.moments import sla_scores


@pytest.mark.everyday("task_forms")
async def test_a_report_that_stands_is_submitted_again(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    desk = await desk_of("SLA", tmp_path_factory, sla_scores)
    # The task leads to its cell, and the link after it to the form.
    [path] = re.findall(r'(?s)>Nộp lại báo cáo: Báo cáo năm<.*?class="more"\s+href="([^"]+)"', desk)
    assert "Tự chấm điểm<" in desk
    form = await shown(path, tmp_path_factory, sla_scores)
    assert re.search(r'thay cho <a href="/ban-lam-viec/ban-nop/\d+">bản đã nộp<', form)
