"""A paper count's review, and what the papers say once a mistyped count is annulled."""

from io import BytesIO
from zipfile import ZipFile

import pytest
from lxml import html

from tests.portal.features.conference.hall import ONE_FLAG, part, plan, ranked_cluster, take
from tests.portal.features.workspace.office import CYCLE, text_of
from thidua.contracts import ballots as b

PAPER = "co-bo&cach=giay"


@pytest.fixture
async def authority(tmp_path):
    return await ranked_cluster(tmp_path, cells=ONE_FLAG)


@pytest.fixture
async def chair(authority):
    office = authority.unit("AA")
    await take(office)
    await take(office)
    return office


def count(**votes):
    return {f"yes/{unit}": str(number) for unit, number in votes.items()} | {"record": "01/BB-KP"}


async def test_the_review_names_the_winner_a_run_off_or_a_void_ballot(chair):
    async def outcome(typed):
        return (await plan(chair, typed, PAPER))["review"]["outcome"]

    assert await outcome(count(BB=4, CC=1)) == ["Được chọn: Đơn vị BB"]
    assert "Bỏ phiếu lại giữa: Đơn vị BB, Đơn vị CC" in await outcome(count(BB=2, CC=2, DD=1))
    [void] = await outcome(count(BB=1) | {"issued": "1", "returned": "1"})
    assert "không có giá trị" in void
    assert await chair.api("ballots") == []


async def test_an_annulled_count_is_marked_and_filed_in_no_dossier(authority, chair):
    async def get(path):
        return (await chair.client.get(f"/nam/{CYCLE}/{path}")).raise_for_status()

    await take(chair, count(BB=4, CC=1), PAPER)
    assert "Hủy cuộc bỏ phiếu: Cờ" in await part(authority, "annulment")
    assert "Kính đề nghị" in await part(chair, "annulment")
    assert await part(chair, "annulment", "?chieu=1") == ""
    assert await part(authority.unit("DD"), "annulment") == ""
    data = {"event": "ballot-opened", "item": {"ballot": "phieu-1"}, "reason": "Gõ nhầm"}
    authority.send([{"type": b.BallotEventWithdrawn.TYPE, "subject": CYCLE, "data": data}])
    assert "Cờ thi đua của Bộ Đang chờ: AA" in await part(chair, "stage", "?chieu=1")
    assert "Gõ nhầm" in await part(chair, "stage", "?chieu=1")
    await take(chair, count(BB=1, CC=4))
    assert "Gõ nhầm" not in await part(chair, "stage", "?chieu=1")
    await take(chair, item="Closing")

    assert "lần 2" in text_of((await get("van-ban")).text).rpartition("(đã hủy)")[0]
    record = text_of((await get("bo-phieu/phieu-1/bien-ban")).text)
    assert record.index("ĐÃ HỦY") < record.index("I. Thời gian")
    assert "ĐÃ HỦY" not in (await get("bo-phieu/phieu-2/bien-ban")).text
    with ZipFile(BytesIO((await get("ho-so/CC.zip")).content)) as dossier:
        [filed] = (name for name in dossier.namelist() if "kiem-phieu" in name)
    assert "-phieu-2-" in filed
    minutes = text_of((await get("van-ban/bien-ban-hoi-nghi/hoi-nghi-1")).text)
    assert "đã hủy kết quả công bố trước đó. Lý do: Gõ nhầm." in minutes
    assert minutes.count("Hội nghị bỏ phiếu kín") == 1


async def test_an_agreed_title_is_offered_for_annulment_before_the_earlier_ballot(authority, chair):
    async def page(address):
        return html.fromstring((await authority.client.get(address)).text)

    await take(chair, count(BB=4, CC=1), PAPER)
    agreed = (await take(chair, {"unit/CC": "yes"}))["title-agreed"]
    assert "hủy kết quả đã thống nhất “Bằng khen" in await part(chair, "annulment")
    desk = f"/ban-lam-viec/{authority.code}"
    latest, _ = (await page(f"{desk}/hoi-nghi/{CYCLE}")).xpath("//*[@id='annulment']//a/@href")
    for address in (latest, f"{desk}/sua-sai?nam={CYCLE}"):
        assert (await page(address)).xpath("//a[contains(., 'Hủy kết quả đã thống nhất')]")

    data = {"event": "title-agreed", "item": {"ballot": agreed["ballot"]}, "reason": "Gõ nhầm"}
    authority.send([{"type": b.BallotEventWithdrawn.TYPE, "subject": CYCLE, "data": data}])
    assert "Bằng khen" not in await part(authority, "annulment")
