"""What the desk says about the results that a correction affects."""

import pytest
from lxml import html

from tests.portal.features.workspace.correcting.cluster import event
from tests.portal.features.workspace.office import CYCLE, day, new_cluster, scores, text_of
from tests.portal.features.workspace.year_end import DECIDED, FILE, MET, YEAR, votes
from thidua.contracts import ballots as b


@pytest.fixture
async def office(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(YEAR | DECIDED)
    return office


@pytest.mark.parametrize("is_reopened", [False, True])
async def test_the_review_warns_when_an_overtaken_unit_keeps_the_flag(office, is_reopened):
    closing = {}
    if is_reopened:
        await office.sign({"diem/ngay-chot": ""})
        closing = {"diem/ngay-chot": day("24/11")}

    overtaken = await office.post("", scores(DD=(60, 40), AA=(60, 39)) | closing)
    unmoved = await office.post("", scores(DD=(41, 30)) | closing)

    warning = "Đơn vị CC nay xếp hạng 3, sau Đơn vị DD, Đơn vị AA, nhưng vẫn được đề nghị “Cờ"
    assert warning in text_of(overtaken.text)
    assert "vẫn được đề nghị" not in text_of(unmoved.text)


async def test_a_notice_gives_one_cause_and_one_step_and_folds_its_list(office):
    await office.sign(scores(DD=(60, 40)) | {"quy-che/tan-thanh": "4/5"})
    marks = await office.api("outdated")
    assert {mark["cause"] for mark in marks} == {"ranking", "rules"}

    page = html.fromstring(await office.tab("khen-thuong"))

    [notice] = page.xpath("//div[p/strong[contains(., 'Kết quả cần xem lại')]]")
    assert len(notice.xpath("p")) == 1
    assert len(notice.xpath("details[not(@open)]//li")) == len(marks)


async def test_a_tie_that_a_score_overturns_is_the_next_step_before_any_paper(office):
    await office.sign({"to-trinh/tep": FILE, "to-trinh/ngay": day("28/11")})
    await office.sign({"quy-che/tan-thanh": "2/5"})
    await office.sign(votes("co-bo", CC=2, BB="", DD=2) | votes("co-bo", 1, CC=2, DD=2))
    draft = scores(DD=(60, 40)) | {"hoi-nghi/thong-qua": "yes"}

    review = text_of((await office.post("", draft)).raise_for_status().text)
    assert "vẫn được đề nghị “Cờ" not in review
    assert "giữ nguyên Đơn vị Hạng mới Đề nghị Đơn vị BB 3 Bằng khen" in review

    await office.sign(draft)
    assert (await office.api("outdated"))[0]["kind"] == "cluster-report"
    page = await office.tab("khen-thuong")
    assert "hủy kết quả bình xét để ghi lại" in page
    assert "Nộp bản mới" not in page


async def test_a_new_submission_says_to_remove_the_dossier_of_an_annulled_proposal(office):
    await office.sign({"to-trinh/tep": FILE, "to-trinh/ngay": day("28/11")})
    item = {"ballot": (await office.api("ballots"))[0]["ballot"]}
    annulment = b.BallotEventWithdrawn(event="ballot-opened", item=item, reason="Ghi nhầm")
    office.send([event(annulment, CYCLE)])
    await office.sign(votes("co-bo", AA=3))
    renewed = {"to-trinh/tep": FILE.replace("ab", "cd")}

    assert "Hãy bỏ đánh dấu ô “Đã gửi”" in (await office.post("", renewed)).text

    await office.sign(renewed | {"ho-so/CC/da-gui": ""})
    assert await office.api("outdated") == []


async def test_the_entry_of_a_vote_links_only_to_a_desk_that_exists(office):
    position = (await office.api("ballots"))[0]["position"]

    page = html.fromstring((await office.client.get(f"/su-kien/{position}")).text)

    links = page.xpath("//a[contains(@href, '/sua-sai?')]/@href")
    assert [link.split("/")[2] for link in links] == [office.code]


async def test_adding_a_removed_title_again_clears_its_marks(office):
    await office.sign({"danh-hieu/bang-khen-bo/ten": ""})
    assert await office.api("outdated")

    await office.sign(
        {"danh-hieu/+/ten": "Bằng khen của Bộ trưởng", "danh-hieu/+/cap": "Bộ trưởng"}
    )

    assert await office.api("outdated") == []


async def test_annulling_a_consent_does_not_bring_back_the_marks_of_an_earlier_one(tmp_path):
    office, key = new_cluster(tmp_path), "thong-nhat/bang-khen-bo"
    await office.sign(YEAR | {"khong-bo-phieu/bang-khen-bo": "yes"})
    await office.sign(MET | {f"{key}/AA": "yes", f"{key}/BB": "yes"})
    await office.sign({f"{key}/AA": ""})
    await office.sign({f"{key}/BB": ""})

    assert [mark["unit"] for mark in await office.api("outdated")] == ["BB"]


async def test_a_retyped_count_is_a_typing_error_only_if_the_winner_stays(office):
    same, lost = [await office.post("", {"phieu/chair/0/co/DD": count}) for count in "31"]

    assert 'name="ky/go-nham"' in same.text
    assert lost.is_success
    assert 'name="ky/go-nham"' not in lost.text
