"""Two editors whose reviews are open at once cannot undo each other."""

import json

import lxml.html
import pytest

from tests.portal.features.workspace.office import AUTHORITY, SET_UP, day, new_cluster, scores


async def review(office, path, **changes):
    """Fill in the form at *path*, and return the event that its review would sign."""
    form = lxml.html.fromstring((await office.client.get(path)).text).get_element_by_id("form")
    page = await office.client.post(path, data=dict(form.form_values()) | changes)
    [event] = lxml.html.fromstring(page.text).xpath("//*[@id='review']/@data-event")
    return json.loads(event)


async def test_a_correction_from_an_older_review_does_not_undo_a_colleagues(tmp_path):
    office = new_cluster(tmp_path)
    found = await office.client.get("/v1/timeline?type=unit-registered&unit=AA")
    [entry] = found.json()["data"]
    path = f"/ban-lam-viec/{AUTHORITY}/dinh-chinh.{entry['position']:08}"
    first = await review(office, path, name_vi="Sở Nội vụ", correction="Gõ nhầm tên")
    second = await review(office, path, short_vi="Nội vụ", correction="Gõ nhầm tên ngắn")

    office.send([first])

    with pytest.raises(AssertionError, match="ENTRY_REPLACED"):
        office.send([second])


async def test_a_years_table_that_was_planned_earlier_does_not_undo_a_colleagues_score(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP)
    await office.sign(scores(AA=(50, 30)) | {"diem/ngay-cham": day("20/11")})
    first, _ = await office.plan(scores(AA=(51, None)))
    second, _ = await office.plan(scores(AA=(None, 31)))

    office.send(first)

    with pytest.raises(AssertionError, match="ENTRY_REPLACED"):
        office.send(second)


async def test_the_desk_names_no_entry_under_version_12(tmp_path):
    office = new_cluster(tmp_path, judge_version=12)
    await office.sign(SET_UP)
    await office.sign(scores(AA=(50, 30)) | {"diem/ngay-cham": day("20/11")})

    events, _ = await office.plan(scores(AA=(51, None)))

    assert any("correction" in event for event in events)
    assert not any("replaces" in event for event in events)
