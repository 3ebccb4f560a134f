"""A task after the conference opens the page that takes its papers."""

import pytest
from lxml import html

from tests.portal.features.workspace.office import new_cluster
from tests.portal.features.workspace.year_end import DECIDED, FILE, YEAR
from tests.portal.following.clerk import links_to_follow

pytestmark = pytest.mark.slow

SENT = {"to-trinh/tep": FILE}
OTHER_FILE = FILE.replace("ab", "cd")


@pytest.fixture
async def authority(tmp_path):
    """The authority, after a conference that proposed CC and the deputy, BB."""
    office = new_cluster(tmp_path)
    await office.sign(YEAR | DECIDED)
    return office


async def open_task(office, title):
    desk = await office.client.get(f"/ban-lam-viec/{office.code}")
    links = links_to_follow(html.fromstring(desk.text, base_url="/"))
    [task] = (link for link in links if link.is_task and link.text.startswith(title))
    return html.fromstring((await office.client.get(task.address)).text)


@pytest.mark.parametrize("sender", ["AA", "BB"])
async def test_a_winner_attaches_its_own_papers_after_the_submission(authority, sender):
    offices = {code: authority.unit(code) for code in ("AA", "BB", "CC")}
    await authority.sign({"quy-che/nhap-thay": "AA"})
    assert await offices[sender].sign(SENT) == ["cluster-report-submitted"]
    for winner in ("BB", "CC"):
        page = await open_task(offices[winner], "Nộp hồ sơ")
        assert len(page.xpath("//form[@id='form']//input[@type='file']")) == 4
        assert not page.xpath("//*[@name='to-trinh/tep']")


async def test_a_dossier_from_paper_takes_the_units_report_of_achievements(authority):
    draft = SENT | {"to-trinh/ngay": DECIDED["hoi-nghi/ngay"]}
    events, _ = await authority.plan(draft | {"ho-so/CC/tep-bao-cao-thanh-tich": OTHER_FILE})
    [dossier] = (one["data"] for one in events if one["data"].get("unit") == "CC")
    assert [paper["kind"] for paper in dossier["documents"]] == ["to-trinh", "bao-cao-thanh-tich"]


async def test_the_review_says_that_a_file_counts_as_the_report_or_replaces_it(authority):
    chair = authority.unit("AA")
    page = await open_task(chair, "Gửi báo cáo")
    assert page.xpath("//section[.//*[@name='to-trinh/tep']]//a[contains(@href, 'tong-ket')]")
    assert "coi là đã xong" in (await chair.post("", SENT)).text
    await chair.sign(SENT)
    review = await authority.unit("BB").post("", {"to-trinh/tep": OTHER_FILE})
    assert "sẽ thay tờ trình" in review.text
