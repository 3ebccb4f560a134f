"""Correcting and withdrawing in the desk, and how the public pages show it, without a browser."""

import json
from dataclasses import replace
from datetime import date
from decimal import Decimal

import httpx
import pytest
from lxml import html

from services.tools.demo.format import read_scenario
from tests.portal.journeys.played_desk import PlayedDesk
from tests.portal.support.html import Page
from tests.support.paths import SEED
from thidua.clock import parse_instant
from thidua.contracts import service_of
from thidua.contracts import units as u

CYCLE = "BVHTTDL/BGPB/2020"
REASON = "Ghi nhầm số điểm"


class Clerk:
    """A user of one desk who follows links, submits forms as a browser does, and signs what the review page offers."""

    def __init__(self, desk, code):
        self.desk, self.code = desk, code

    def get(self, path):
        response = httpx.get(self.desk.url(path), timeout=60)
        assert response.status_code == 200, path
        return response.text

    def actions(self, position):
        page = html.fromstring(self.get(f"/ban-lam-viec/{self.code}/sua-sai?muc={position}"))
        return {
            link.text_content().strip(): link.get("href")
            for link in page.xpath("//ul[@class='submissions']//p[@class='buttons']/a")
        }

    def submit(self, path, **changed):
        values = {}
        for name, text in html.fromstring(self.get(path)).get_element_by_id("form").form_values():
            values.setdefault(name, []).append(text or "")
        return httpx.post(self.desk.url(path), data=values | changed, timeout=60).text

    def sign(self, review):
        event = to_sign(review)
        signer, service = self.desk.publishers[self.code], service_of(event["type"])
        signer.heads[service] = self.desk.door.head(signer.kid, service)
        moment = parse_instant(event["time"])
        token = signer.sign(
            event["type"],
            event["subject"],
            event["data"],
            time=moment,
            correction=event.get("correction"),
        )
        return httpx.post(self.desk.url("/v1/events"), content=token).json()["position"]

    def latest(self, kind):
        return json.loads(self.get(f"/v1/timeline?subject={CYCLE}&type={kind.TYPE}"))["data"][0]


def to_sign(review):
    [event] = html.fromstring(review).xpath("//@data-event") or [
        pytest.fail(Page.read(review).text)
    ]
    return json.loads(event)


def desk_before(folder, kind):
    return PlayedDesk(folder, read_scenario(SEED), lambda line: line.type == kind.TYPE)


@pytest.fixture
def scoring(tmp_path):
    """The seed year just before scoring is closed, and the chair's clerk."""
    with desk_before(tmp_path, u.ScoringClosed) as desk:
        yield (
            desk,
            Clerk(desk, Clerk(desk, "").latest(u.PointsAdjusted)["source"].rpartition("/")[2]),
        )


def test_a_correction_keeps_the_key_needs_a_reason_and_is_linked_both_ways(scoring):
    desk, chair = scoring
    original, before = (
        chair.latest(u.PointsAdjusted)["position"],
        desk.recorded_data(u.PointsAdjusted)[-1],
    )
    form = chair.actions(original)["Đính chính"]
    assert "Lý do đính chính: Cần điền mục này." in chair.submit(form, points="0,5")
    assert 'id="wrong"' not in chair.get(form)
    assert "không gõ dấu trừ" in chair.get(form)
    assert "chưa khác bản gốc" in chair.submit(form, correction=REASON)

    review = chair.submit(form, points="0,5", correction=REASON, unit="XX", adjustment="other")
    assert "Thay đổi so với bản gốc" in review
    correction = chair.sign(review)

    assert desk.recorded_data(u.PointsAdjusted)[-1] == before.model_copy(
        update={"points": Decimal("0.5")}
    )
    assert (
        f"đã đính chính tại mục {correction}" in Page.read(chair.get(f"/su-kien/{original}")).text
    )
    assert (
        f"đính chính mục {original} . Lý do: {REASON}"
        in Page.read(chair.get(f"/su-kien/{correction}")).text
    )
    assert f"đã đính chính tại mục {correction}" in Page.read(chair.get("/su-kien")).text
    [listed] = json.loads(chair.get(f"/v1/corrections?subject={CYCLE}"))["data"]
    assert (listed["original"], listed["position"], listed["reason"]) == (
        original,
        correction,
        REASON,
    )
    assert chair.actions(original) == {}
    assert httpx.get(desk.url(form)).status_code == 404

    withdrawal = chair.sign(chair.submit(chair.actions(correction)["Rút lại"], reason=REASON))
    replaced = json.loads(chair.get(f"/v1/timeline/{correction}"))["data"]["replaced"]
    assert (replaced["change"], replaced["position"]) == ("withdrawn", withdrawal)
    assert "rút lại “điểm thưởng, điểm trừ”" in Page.read(chair.get("/su-kien")).text
    for path in (
        f"/dinh-chinh/{CYCLE}",
        f"/ban-lam-viec/{chair.code}/sua-sai",
        f"/en/ban-lam-viec/{chair.code}/sua-sai?khac=1",
    ):
        assert Page.read(chair.get(path)).faults == []


def test_an_earlier_judge_version_names_what_the_authority_must_do(tmp_path):
    year = read_scenario(SEED)
    year = replace(year, setup=year.setup.model_copy(update={"judge_version": 2}))
    with PlayedDesk(tmp_path, year, lambda line: line.type == u.ScoringClosed.TYPE) as desk:
        page = Clerk(desk, "LCH").get("/ban-lam-viec/LCH/sua-sai")
    assert "kích hoạt phiên bản 3" in page
    assert "/rut-lai." not in page


def test_the_list_is_paged_without_gaps(scoring):
    _, chair = scoring
    path, listed = "/ban-lam-viec/BVHTTDL/sua-sai?nam=BVHTTDL", []
    while path:
        page = html.fromstring(chair.get(path))
        listed += [int(name.split("-")[1]) for name in page.xpath("//li/p/@id")]
        path = "".join(page.xpath("//a[contains(@href, 'truoc=')]/@href"))
    entries = json.loads(chair.get("/v1/timeline?subject=BVHTTDL"))["data"]
    assert len(listed) > 20
    assert listed == [
        entry["position"]
        for entry in entries
        if entry["source"] == "/authorities/BVHTTDL" and entry["outcome"] == "recorded"
    ]


@pytest.mark.everyday("corrections")
def test_a_member_is_offered_no_remedy_for_the_chairs_entry(scoring):
    desk, chair = scoring
    assert Clerk(desk, "SLA").actions(chair.latest(u.PointsAdjusted)["position"]) == {}


def test_only_the_authority_reopens_scoring_and_a_blocked_remedy_is_explained(scoring):
    desk, chair = scoring
    desk.play_on(lambda line: line.type.startswith("thidua.ballots."))
    authority = Clerk(desk, "BVHTTDL")
    closed, adjusted = (
        chair.latest(kind)["position"] for kind in (u.ScoringClosed, u.PointsAdjusted)
    )
    assert chair.actions(closed) == {}
    home = f"/ban-lam-viec/{chair.code}"
    assert chair.actions(adjusted) == {}
    listing = Page.read(chair.get(f"{home}/sua-sai?nam={CYCLE}")).text
    assert "Rút lại: hiện chưa được" in listing
    assert "Đính chính: hiện chưa được" in listing
    assert "Chỉ cơ quan chủ trì sửa được" in listing
    assert listing.count("đề nghị cơ quan chủ trì mở lại việc chấm điểm") == 1
    assert "Chỉ gửi thành sự kiện mới" not in listing
    assert "đã mở lại việc chấm điểm" not in chair.get(home)

    authority.sign(
        authority.submit(authority.actions(closed)["Mở lại việc chấm điểm"], reason=REASON)
    )

    assert {"Đính chính", "Rút lại"} <= set(chair.actions(adjusted))
    [notice] = html.fromstring(chair.get(home)).xpath("//section[@aria-labelledby='reopened-1']")
    assert REASON in notice.text_content()
    assert "/dinh-chinh." in chair.get(notice.xpath(".//a/@href")[0])
    assert f"mở lại việc chấm điểm: {REASON}" in Page.read(chair.get("/su-kien")).text

    [form] = set(
        html.fromstring(chair.get(home)).xpath("//a[contains(@href, '/scoring-closed')]/@href")
    )
    assert "chỉ cơ quan chủ trì mở lại được" in chair.get(form)


def test_the_desk_tells_the_chair_that_the_ranking_is_outdated(scoring):
    desk, chair = scoring
    desk.play_on(lambda line: line.type.startswith("thidua.ballots."))
    home, notice = f"/ban-lam-viec/{chair.code}", "Bảng xếp hạng không còn đúng"
    assert notice not in chair.get(home)
    left = u.MembershipEnded(cluster="BGPB", unit="SLA", last_day=date(2020, 6, 30), basis="QĐ 5")
    desk.decides(left, "BVHTTDL", parse_instant("2020-11-25T01:00:00.000Z"))
    assert notice in chair.get(home)


def test_closing_a_year_lists_the_unfinished_work_first(scoring):
    desk, _ = scoring
    authority = Clerk(desk, "BVHTTDL")
    [form] = html.fromstring(authority.get(f"/ban-lam-viec/BVHTTDL/dieu-hanh/{CYCLE}")).xpath(
        "//a[contains(@href, 'cycle-closed')]/@href"
    )
    [work] = html.fromstring(authority.submit(form)).xpath("//div[label/input[@data-question]]")
    assert "chốt" in work.text_content().casefold()
    for step in ("Gửi báo cáo của cụm", "Quyết định khen thưởng", "Thông báo kết quả"):
        assert step in work.text_content()
    assert "Hồ sơ." not in work.text_content()

    authority.sign(
        authority.submit(form) if 'id="form"' in authority.get(form) else authority.get(form)
    )
    page = authority.get(f"/ban-lam-viec/BVHTTDL/sua-sai?nam={CYCLE}")
    assert page.count(">Mở lại năm thi đua<") == 1
    assert "khi ký, sổ tự mở lại năm" in page
    assert "Liên hệ cơ quan chủ trì" not in page


def test_a_mistyped_unit_name_is_corrected_in_the_registry(scoring):
    desk, _ = scoring
    authority, home = Clerk(desk, "BVHTTDL"), "/ban-lam-viec/BVHTTDL"
    rename = html.fromstring(authority.get(f"{home}/danh-muc/don-vi")).xpath(
        "//a[contains(@href, 'unit-renamed')]/@href"
    )[0]
    for path in (f"{home}/sua-sai?nam={CYCLE}", rename):
        [link] = html.fromstring(authority.get(path)).xpath("//a[.='Sổ đơn vị và quy định']/@href")
        assert "Nội dung đã nộp: Sổ đơn vị và quy định" in Page.read(authority.get(link)).text

    entry = json.loads(authority.get(f"/v1/timeline?type={u.UnitRegistered.TYPE}"))["data"][0]
    assert (
        f"Mã đơn vị {entry['unit']}"
        in Page.read(authority.get(f"/su-kien/{entry['position']}")).text
    )
    review = authority.submit(
        authority.actions(entry["position"])["Đính chính"], name_vi="Sở Văn hóa", correction=REASON
    )
    [names] = html.fromstring(review).xpath("//*[@id='review']/@data-names")
    assert entry["unit"] not in json.loads(names)


@pytest.mark.long
def test_every_remedy_of_the_seed_year_has_a_form_that_starts_from_its_original(tmp_path):
    with desk_before(tmp_path, u.ScoringClosed) as desk:
        desk.play_rest(0)
        reader = Clerk(desk, "")
        entries = [
            entry
            for subject in (CYCLE, "BVHTTDL")
            for entry in json.loads(reader.get(f"/v1/timeline?subject={subject}&most=500"))["data"]
        ]
        newest = {
            entry["type"]: entry
            for entry in reversed(entries)
            if entry["outcome"] == "recorded" and "/services/" not in entry["source"]
        }
        forms = 0
        for entry in newest.values():
            clerk = Clerk(desk, entry["source"].rpartition("/")[2])
            home, position = f"/ban-lam-viec/{clerk.code}", entry["position"]
            paths = list(clerk.actions(position).values())
            # A blocked correction has no link, but its form exists.
            listing = Page.read(clerk.get(f"{home}/sua-sai?muc={position}")).text
            if "Đính chính: hiện chưa được" in listing:
                paths.append(f"{home}/dinh-chinh.{position:08}")
            for path in paths:
                if "/dinh-chinh." in path or "/rut-lai." in path:
                    reason = "correction" if "/dinh-chinh." in path else "reason"
                    page = clerk.submit(path, **{reason: REASON})
                    assert "Cần điền mục này" not in page, entry["type"]
                    assert reason == "reason" or "chưa khác bản gốc" in page, entry["type"]
                    assert Page.read(page).faults == [], entry["type"]
                    forms += 1
        assert forms > 20
