"""The ranking says that something was entered from paper only if its scores were."""

from tests.portal.features.workspace.office import CYCLE, RANKED, SET_UP, new_cluster, text_of

NOTICE = "nhập từ văn bản giấy"


async def page(office, suffix):
    return text_of((await office.client.get(f"/nam/{CYCLE}{suffix}")).text)


async def test_scores_that_the_chair_signed_are_not_said_to_come_from_paper(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP)
    scored = {key: text for key, text in RANKED.items() if key not in SET_UP}
    await office.unit("AA").sign(scored | {"diem/ngay-chot": "yes"})
    assert NOTICE in await page(office, "")
    assert await office.ranking()
    assert NOTICE not in await page(office, "/xep-hang")


async def test_scores_that_the_authority_entered_are(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(RANKED)
    assert NOTICE in await page(office, "/xep-hang")
