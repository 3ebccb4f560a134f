"""The Conference and Awards tabs: votes from their counts, the submission, and the superior's decision."""

import csv

import pytest
from lxml import html

from tests.portal.features.workspace.office import (
    CYCLE,
    RANKED,
    SET_UP,
    UNITS,
    cluster_events,
    day,
    new_cluster,
    scores,
    text_of,
)
from tests.portal.features.workspace.year_end import DECIDED, FILE, MET, YEAR, votes


@pytest.fixture
async def office(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(YEAR)
    return office


async def proposals(office):
    return {(row["unit"], row["award"]) for row in (await office.api("awards"))["rows"]}


async def test_a_year_with_its_conference_is_one_signature(tmp_path):
    office = new_cluster(tmp_path)
    assert "Đơn vị CC 1 3 ✓ Đạt" in text_of((await office.post("", YEAR | DECIDED)).text)

    await office.sign(YEAR | DECIDED | {"hoi-nghi/conclusions": "Thông qua báo cáo."})

    assert await proposals(office) == {("CC", "co-bo"), ("BB", "bang-khen-bo")}
    assert (await office.api("ranking"))["approved"]
    assert (await office.api("conferences"))[0]["state"] == "closed"
    assert await office.sign(DECIDED) == []
    page = (await office.client.get(f"/en/nam/{CYCLE}/hoi-nghi")).text
    assert "✓ Passed" in page
    assert "data-recorded" not in page


async def test_a_corrected_consent_keeps_its_place_among_the_titles(office):
    await office.sign({"khong-bo-phieu/co-bo": "yes", "khong-bo-phieu/bang-khen-bo": "yes"})
    await office.sign(MET | {"thong-nhat/co-bo/CC": "yes", "thong-nhat/bang-khen-bo/BB": "yes"})
    assert [row["unit"] for row in (await office.api("awards"))["rows"]] == ["CC", "BB"]

    await office.sign({"thong-nhat/co-bo/CC": "", "thong-nhat/co-bo/AA": "yes"})

    assert [row["unit"] for row in (await office.api("awards"))["rows"]] == ["AA", "BB"]


async def test_a_resumed_draft_names_the_votes_that_have_lost_their_cells(office):
    events, draft = await office.plan(DECIDED)
    office.send(events[:1])

    await office.sign({"to-chuc/leadership": "rotation"})

    review = text_of((await office.post("", draft)).raise_for_status().text)
    assert "lần ký này không ghi: Cụm trưởng, Đơn vị DD: 4" in review


async def test_an_interruption_alone_leaves_no_value_without_a_cell(tmp_path):
    office = new_cluster(tmp_path)
    events, draft = await office.plan(YEAR | DECIDED)

    for event in events:
        office.send([event])
        assert "không còn ô" not in (await office.post("", draft)).raise_for_status().text


async def test_the_chair_is_told_that_its_own_scores_take_no_earlier_date(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP | {"quy-che/diem-thong-nhat": "yes"})
    draft = scores(BB=(50, 30)) | {"diem/ngay-cham": day("20/11")}

    reviews = [await signer.post("", draft) for signer in (office.unit("AA"), office)]

    assert [": không được ghi" in x.raise_for_status().text for x in reviews] == [True, False]


async def test_a_further_round_appears_when_the_counts_need_it(office):
    tied = MET | votes("co-bo", CC=2, BB=2)
    assert "vòng 2" not in await office.tab("hoi-nghi", MET)
    assert 'name="phieu/co-bo/1/co/CC"' in await office.tab("hoi-nghi", tied)

    await office.sign(tied)
    assert await proposals(office) == set()
    assert await office.sign(votes("co-bo", 1, CC=1, BB=3)) == [
        "ballot-event-withdrawn",
        "vote-recorded",
        "conference-closed",
    ]
    assert await proposals(office) == {("BB", "co-bo")}


async def test_only_the_authority_corrects_a_count_and_the_review_says_that_the_result_is_annulled(
    office,
):
    await office.sign(MET | votes("co-bo", CC=3, BB=1))
    corrected = votes("co-bo", CC=1, BB=3)
    assert "Chỉ cơ quan chủ trì" in await office.unit("AA").obstacles(corrected)
    assert "sẽ bị hủy" in (await office.post("", corrected)).text

    await office.sign(corrected)

    assert await proposals(office) == {("BB", "co-bo")}


async def test_a_corrected_score_repeats_neither_the_approval_nor_a_vote(office):
    await office.sign(DECIDED)
    assert "cần được thông qua lại" in (await office.post("", scores(DD=(60, 40)))).text

    events = await office.sign(scores(DD=(60, 40)))

    assert events == ["cycle-event-withdrawn", "scores-agreed", "scoring-closed"]
    assert not (await office.api("ranking"))["approved"]
    assert "Kết quả cần xem lại" in await office.tab("diem")
    review = await office.post("", {"hoi-nghi/thong-qua": "yes"})
    assert "Đơn vị CC 2 Cờ thi đua" in text_of(review.text)
    await office.sign({"hoi-nghi/thong-qua": "yes"})
    assert (await office.api("ranking"))["approved"]
    assert "Kết quả cần xem lại" not in await office.tab("diem")


async def test_the_draft_that_replaces_a_sent_submission_carries_no_warning(office):
    await office.sign(DECIDED | {"to-trinh/tep": FILE, "to-trinh/ngay": day("28/11")})
    await office.sign(scores(CC=(60, 40)))
    draft = f"/nam/{CYCLE}/van-ban/to-trinh"
    assert "CẦN XEM LẠI" in (await office.client.get(draft, follow_redirects=True)).text

    await office.sign({"hoi-nghi/thong-qua": "yes"})

    assert "CẦN XEM LẠI" not in (await office.client.get(draft, follow_redirects=True)).text
    assert "Tờ trình, báo cáo đã gửi" in await office.tab("khen-thuong")


@pytest.mark.parametrize("is_corrected", [False, True])
async def test_the_date_of_an_approval_follows_the_conference(office, is_corrected):
    await office.sign(DECIDED | {"to-trinh/tep": FILE, "to-trinh/ngay": day("28/11")})
    if is_corrected:
        await office.sign(scores(DD=(41, 30)))
        await office.sign({"hoi-nghi/thong-qua": "yes"})

    await office.sign({"hoi-nghi/ngay": day("24/11")})

    for query in ("", "?version=1"):
        page = await office.client.get(f"/nam/{CYCLE}/xep-hang{query}")
        assert f"Hội nghị thông qua ngày {day('24/11')}" in text_of(page.text)
    assert "-11-23T17:00" in (await office.api("ranking"))["accepted"]


async def test_the_ranking_shows_no_self_score_for_a_unit_that_gave_none(tmp_path):
    office = new_cluster(tmp_path)
    bonus = {"cum-cham/BB/thuong-nhap-thay": "1", "ghi-chu/BB/thuong-nhap-thay": "Sáng kiến"}
    await office.sign(
        YEAR | scores("tu-cham", CC=(59, 40)) | {"ngay-tu-cham/CC": day("14/11")} | bonus
    )

    page = html.fromstring((await office.client.get(f"/nam/{CYCLE}/xep-hang")).text)

    assert page.xpath("(//table)[1]/tbody/tr/td[3]/text()") == ["99,0", "–", "–", "–"]
    assert page.xpath("//td[@class='outcome']//summary/text()") == ["điểm thưởng"]
    assert len(page.xpath("//circle[@class='self']")) == 1
    assert page.xpath("//li[@class='axis']//text/text()")[0] == "70"
    assert float((await office.api("ranking"))["rows"][1]["self_score"]) == 0


async def test_a_submission_is_replaced_after_a_new_ranking(office):
    await office.sign(DECIDED | {"to-trinh/tep": FILE, "to-trinh/ngay": day("28/11")})
    hint = "đính kèm tờ trình mới tại đây"
    assert hint not in await office.tab("khen-thuong")
    await office.sign(scores(BB=(60, 40)))
    await office.sign({"hoi-nghi/thong-qua": "yes"})
    assert hint in await office.tab("khen-thuong")
    draft = await office.client.get(f"/nam/{CYCLE}/van-ban/to-trinh", follow_redirects=True)
    listed = text_of(draft.text).partition("DANH SÁCH")[2]
    assert listed.index("1 Đơn vị BB") < listed.index("2 Đơn vị CC")

    await office.sign({"to-trinh/tep": FILE.replace("ab", "cd")})

    page = await office.tab("khen-thuong")
    assert hint not in page
    assert "Tờ trình, báo cáo đã gửi" not in page


async def test_the_progress_tab_asks_for_no_key_before_the_browser_has_looked_for_one(office):
    page = await office.client.get(f"/ban-lam-viec/{office.code}/nam/{CYCLE}")

    assert html.fromstring(page.text).xpath("//*[@id='unseen'][@hidden]")


async def test_a_change_that_leaves_the_ranking_as_it_is_outdates_nothing(office):
    await office.sign(DECIDED)
    report = {"bao-cao/yearly/AA/ngay": day("14/11")}
    assert "Bảng xếp hạng Không thay đổi" in text_of((await office.post("", report)).text)

    assert "scoring-closed" in await office.sign(report)

    answer = (await office.client.get(f"/v1/cycles/{CYCLE}/ranking")).json()
    assert (answer["data"]["version"], answer.get("outdated")) == (1, None)
    assert answer["data"]["approved"]
    await office.sign({"to-trinh/tep": FILE, "to-trinh/ngay": day("28/11")})


@pytest.mark.parametrize(
    ("draft", "message"),
    [
        (votes("co-bo", CC=5), "Chỉ có 4 phiếu hợp lệ"),
        (
            votes("co-bo", CC=3) | {"phieu/co-bo/0/hinh-thuc": "paper"},
            "biên bản kiểm phiếu : Cần điền",
        ),
        (votes("co-bo", CC=1) | {f"du-hop/{unit}": "absent" for unit in UNITS[1:]}, "Cần sửa"),
        ({"hoi-nghi/gio": "25:00"}, "Hãy ghi giờ"),
    ],
)
async def test_an_impossible_vote_is_shown_at_its_cell(office, draft, message):
    assert message in await office.obstacles(MET | draft)


async def test_the_submission_carries_the_dossiers_and_a_decision_needs_only_its_file(office):
    await office.sign(DECIDED)
    sending = {"to-trinh/tep": FILE, "to-trinh/ngay": day("28/11")}
    assert "Số, ngày của văn bản gốc" not in (await office.post("", sending)).text
    assert await office.sign(sending) == [
        "cluster-report-submitted",
        "dossier-submitted",
        "dossier-submitted",
    ]
    assert await office.sign(sending) == []
    decision = {"quyet-dinh/CC/co-bo/so": "15/QĐ-BVHTTDL", "quyet-dinh/CC/co-bo/ngay": day("30/12")}
    assert "Chỉ cần đính kèm tệp quyết định" in await office.obstacles(decision)

    await office.sign(decision | {"quyet-dinh/CC/co-bo/tep": FILE})

    assert (await office.api("awards"))["reward_total"] == 8 * 2_340_000
    assert (
        "không có số phiếu của Hội đồng"
        in (await office.client.get(f"/nam/{CYCLE}/khen-thuong")).text
    )


async def test_a_refusal_names_a_title_that_only_the_draft_holds(tmp_path):
    rules = {"quy-che/mau": "khoi-so", "quy-che/can-dang-ky": "", "quy-che/can-giao-uoc": ""}
    held = {"hoi-nghi/ngay": day("25/11"), "hoi-nghi/dia-diem": "Hội trường"}
    ticks = {f"thong-nhat/bang-khen-tinh/{unit}": "Có" for unit in ("AA", "BB", "CC", "DD")}
    quota = {"danh-hieu/bang-khen-tinh/so-luong": "1"}
    text = await new_cluster(tmp_path).obstacles(RANKED | rules | held | ticks | quota)
    assert "Bằng khen" in text.partition("“")[2]
    assert "bang-khen-tinh" not in text


async def test_the_review_offers_the_ranking_and_the_minutes_that_exist_after_signing(tmp_path):
    office = new_cluster(tmp_path)

    async def offered(draft):
        links = html.fromstring((await office.post("", draft)).text).xpath("//*[@id='after']/a")
        return {link.text: link.get("href") for link in links[1:]}

    assert await offered(SET_UP) == {}
    assert list(await offered(YEAR)) == ["Bảng xếp hạng"]
    links = await offered(YEAR | DECIDED)
    assert list(links) == ["Bảng xếp hạng", "Biên bản hội nghị"]

    await office.sign(YEAR | DECIDED)

    for url in links.values():
        assert "Đơn vị CC" in (await office.client.get(url)).raise_for_status().text


@pytest.mark.parametrize(
    ("closing", "expected"),
    [({}, "thẻ Điểm"), ({"nam/ket-thuc": "yes"}, "các bảng của năm")],
)
async def test_the_corrections_page_leads_the_authority_to_the_tables(office, closing, expected):
    await office.sign(closing)
    desk = f"/ban-lam-viec/{office.code}"

    page = await office.client.get(f"{desk}/sua-sai", params={"nam": CYCLE})

    [link] = html.fromstring(page.text).xpath("//p[@class='next']/a")
    assert (link.text, link.get("href")) == (expected, f"{desk}/nam/{CYCLE}/diem")


async def test_a_chair_is_told_who_can_enter_a_conference_that_precedes_a_new_member(office):
    office.send(cluster_events(("FF",))[1:2])
    await office.sign({"thanh-vien/+/don-vi": "FF", "thanh-vien/+/tu": day("10/12")})

    assert "Đơn vị FF tham gia sau ngày họp" in await office.unit("AA").obstacles(MET)
    await office.sign(DECIDED)
    assert ("CC", "co-bo") in await proposals(office)


async def test_the_review_lists_as_staying_only_the_proposals_that_stay(office):
    await office.sign(DECIDED)
    draft = scores(DD=(10, 10)) | {"hoi-nghi/thong-qua": "yes"} | votes("bang-khen-bo", BB=1)

    page = html.fromstring((await office.post("", draft)).text)

    [table] = page.xpath("//table[.//th[contains(., 'Hạng mới')]]")
    assert [x.text_content().strip() for x in table.xpath("tbody//th")] == ["Đơn vị CC"]


async def test_a_value_of_a_round_that_is_no_longer_needed_is_named_by_its_vote(office):
    draft = MET | votes("deputy", CC=3, BB=1) | votes("deputy", 1, CC=4)

    assert "Cụm phó, Đơn vị CC: 4" in await office.obstacles(draft)


@pytest.mark.parametrize("choice", ["", "cum-cham", "BB"])
async def test_a_downloaded_score_stands_under_its_units_name(office, choice):
    file = await office.client.get(f"/nam/{CYCLE}/diem?don-vi={choice}&bang=diem.csv")

    head, first, *_ = csv.reader(file.text.splitlines())
    assert dict(zip(head, first, strict=True))["Đơn vị BB: Cụm chấm"] == YEAR["cum-cham/BB/1"]


@pytest.mark.parametrize("judge_version", [6, 7])
async def test_a_conference_moves_past_its_submission_only_together_with_it(
    tmp_path, judge_version
):
    office = new_cluster(tmp_path, judge_version=judge_version)
    await office.sign(YEAR | DECIDED | {"to-trinh/tep": FILE, "to-trinh/ngay": day("28/11")})
    moved = {"hoi-nghi/ngay": day("29/11")}
    assert "hãy sửa cả hai ngày" in await office.obstacles(moved)

    events, _ = await office.plan(moved | {"to-trinh/ngay": day("30/11")})
    office.send(events)

    stated = {event["type"].split(".")[2]: event["stated"][5:] for event in events}
    assert (
        stated.items()
        >= {"conference-opened": "11-29", "cluster-report-submitted": "11-30"}.items()
    )
