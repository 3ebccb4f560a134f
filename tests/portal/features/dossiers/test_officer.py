"""The authority's page of dossiers: what one lacks beside the others is marked before anybody receives it."""

import pytest
from lxml import html

from tests.portal.features.workspace.correcting.finished_year import MERIT
from tests.portal.features.workspace.office import CYCLE, SET_UP, new_cluster, text_of
from tests.portal.support.open_desk import seed_lines, stopped_before
lazy from services.tools.demo.format import Line

PAGE = "/ban-lam-viec/BVHTTDL/ho-so/BVHTTDL/BGPB/2020"
NAMES = ("Sở VHTTDL Lào Cai", "Sở VHTTDL Lai Châu", "Sở VHTTDL Lạng Sơn", "Sở VHTTDL Sơn La")


def third_received(line: Line) -> bool:
    return line.type.endswith("dossier-received.v1") and line.data["unit"] == "LSN"


async def test_where_no_list_is_set_a_dossier_is_held_against_the_others_for_the_same_title(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    year = stopped_before(tmp_path_factory.mktemp("received"), third_received)
    async with year.visitor() as visitor:
        page = (await visitor.get("/ban-lam-viec/BVHTTDL/ho-so/BVHTTDL/BGPB/2020")).text
    cards = {name: page.partition(f"<h3>{name}")[2].partition("<h3>")[0] for name in NAMES}
    marked = [name for name, card in cards.items() if "các hồ sơ khác cùng danh hiệu có" in card]
    assert marked == ["Sở VHTTDL Lạng Sơn"]
    assert "mẫu 04" in cards[marked[0]]
    assert "Nhận hồ sơ trước" in cards[marked[0]]
    assert "Nhận hồ sơ trước" not in cards["Sở VHTTDL Lào Cai"]


@pytest.mark.everyday("dossiers")
async def test_a_dossier_was_sent_on_the_day_of_its_submission_unless_somebody_says_otherwise(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    year = stopped_before(tmp_path_factory.mktemp("received"), third_received)
    async with year.visitor() as visitor:
        dossiers = (await visitor.get("/ban-lam-viec/BVHTTDL/ho-so/BVHTTDL/BGPB/2020")).text
        card = dossiers.partition("<h3>Sở VHTTDL Lạng Sơn")[2]
        form = card.partition("dossier-received")[2].partition('"')[0]
        page = (await visitor.get(f"/ban-lam-viec/BVHTTDL/dossier-received{form}")).text
    field = page.partition('name="postmark"')[2].partition(">")[0]
    assert 'value="02/12/2020"' in field


@pytest.fixture
async def notified(tmp_path_factory):
    """Return a visitor of the year after the notice of its results."""
    lines = seed_lines()
    last = max(place for place, line in enumerate(lines) if "result-notified" in line.type)
    year = stopped_before(tmp_path_factory.mktemp("notified"), lambda line: line is lines[last + 1])
    async with year.visitor() as visitor:
        yield visitor


async def test_finished_steps_show_their_results_and_fold_their_forms(notified):
    page = (await notified.get(PAGE)).text
    awards = (await notified.get("/v1/cycles/BVHTTDL/BGPB/2020/awards")).json()["data"]

    meeting = awards["council"][0]
    assert f"Có mặt: {meeting['present']}." in text_of(page)
    assert f": {max(meeting['votes'].values())} phiếu tán thành" in text_of(page)
    assert "✓ Đã thông báo ngày" in text_of(page)
    for event in ("council-voted", "result-notified"):
        links = html.fromstring(page).xpath(f"//a[contains(@href, '/{event}')]")
        assert links, event
        assert all(link.xpath("ancestor::details") for link in links), event


@pytest.mark.parametrize("field", ["present", "votes/"])
async def test_a_repeated_vote_starts_without_figures(notified, field):
    page = html.fromstring((await notified.get(PAGE)).text)
    link = page.xpath("//a[contains(@href, '/council-voted')]/@href")[0]
    form = html.fromstring((await notified.get(link)).text)

    inputs = form.xpath(f"//input[starts-with(@name, '{field}')]")
    assert {one.get("value", "") for one in inputs} == {""}


async def test_the_quota_starts_as_the_one_in_force_or_blank(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP | {"danh-hieu/co-bo/so-luong": "3", f"danh-hieu/{MERIT}/so-luong": ""})
    page = await office.client.get(f"/ban-lam-viec/{office.code}/ho-so/{CYCLE}")

    quotas = set()
    for link in html.fromstring(page.text).xpath("//a[contains(@href, '/quota-set')]/@href"):
        form = html.fromstring((await office.client.get(link)).text)
        quotas.add(form.get_element_by_id("o-quota").get("value", ""))

    assert quotas == {"3", ""}


async def test_a_winners_desk_shows_its_title_and_the_decision(notified):
    awards = (await notified.get("/v1/cycles/BVHTTDL/BGPB/2020/awards")).json()["data"]
    flag = next(row for row in awards["rows"] if row["award"] == "co-bo" and row["paid"])

    desk = html.fromstring((await notified.get(f"/ban-lam-viec/{flag['unit']}")).text)

    [line] = desk.xpath("//h3[.='Hồ sơ đề nghị khen thưởng']/following-sibling::p[1]")
    assert "Cờ thi đua" in line.text_content()
    assert flag["decision"] in line.text_content()


async def test_after_the_appraisals_only_the_councils_vote_is_due(tmp_path_factory):
    year = stopped_before(
        tmp_path_factory.mktemp("appraised"), lambda line: "council-voted" in line.type
    )
    async with year.visitor() as visitor:
        page = html.fromstring((await visitor.get(PAGE)).text)
        repeats = page.xpath("//details//a[contains(@href, '/dossier-appraised')]/@href")
        form = html.fromstring((await visitor.get(repeats[0])).text)

    due = page.xpath("//a[@class='due'][not(ancestor::details)]/@href")
    assert {link.split("/")[3].partition(".")[0] for link in due} == {"council-voted"}
    assert not page.xpath("//a[contains(@href, '/dossier-appraised')][not(ancestor::details)]")
    [verdict] = form.xpath("//*[@value='qualified']")
    assert not {"checked", "selected"} & {*verdict.attrib}
