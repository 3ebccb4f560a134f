"""A printed slip has the nominees and places that the judge will count."""

from tests.portal.features.papers.changed_year import (
    PAPERS,
    event,
    line_of,
    site_before,
    text,
)

SLIP = f"{PAPERS}/phieu-bau/co-bo"
OPENING = line_of("ballot-opened", about="co-bo")


def quota(places):
    data = {"title": "co-bo", "quota": places, "basis": "Công văn số 5"}
    return event("BVHTTDL", "ballots.quota-set.v1", data)


async def test_a_slip_follows_the_quota_of_its_log_position(tmp_path):
    with site_before(tmp_path, OPENING, quota(2)) as site:
        assert "nhiều nhất 2 " in await text(site, SLIP)
        assert "nhiều nhất 3 " in await text(site, f"{SLIP}?as_of={len(site.door.raw) - 1}")


async def test_a_slip_lists_the_nominees_of_the_opened_ballot(tmp_path):
    opened = {"data": OPENING.data | {"nominees": ["LCA", "CBG"]}}
    with site_before(tmp_path, OPENING, opened) as site:
        slip = await text(site, SLIP, "//article")
    assert slip.count("☐") == 2
    assert "Cao Bằng" in slip
    assert "nhiều nhất 2 " in slip
