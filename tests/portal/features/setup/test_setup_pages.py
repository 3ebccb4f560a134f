"""The checklist and the one form that opens a year: first year, next year and second cluster."""

import json
from datetime import date

import httpx
import pytest
from playwright.sync_api import expect

from services.portal.features.rulebook.default_rules import default_rulebook
from services.units.domain import JUDGE
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from thidua.clock import WallClock, local_day
from thidua.contracts import Event
from thidua.contracts import units as u
from thidua.deciding import Recorded
from thidua.law.in_force import templates

pytestmark = pytest.mark.page

LAST_YEAR = local_day(WallClock().now()).year - 1
FORM = f"/ban-lam-viec/{AUTHORITY}/thiet-lap/nam"
CLUSTERS = {"BGPB": ("HGI", "LCA"), "TB": ("DBI", "SLA")}


@pytest.fixture
def desk(tmp_path):
    with OpenDesk(tmp_path) as running:
        common = {"valid_from": date(2015, 1, 1), "basis": "QĐ 1"}
        for cluster, units in CLUSTERS.items():
            running.publish_event(
                u.ClusterFormed(cluster=cluster, name_vi=f"Cụm {cluster}", **common)
            )
            for unit in units:
                names = {"name_vi": f"Sở {unit}", "short_vi": unit, "province": unit}
                running.publish_event(u.UnitRegistered(unit=unit, kind="other", **names, **common))
                running.publish_event(u.MembershipStarted(cluster=cluster, unit=unit, **common))
        yield running


def sign(page):
    page.get_by_role("button", name="Kiểm tra và xem lại").click()
    page.locator("#sign").click()
    expect(page.locator("#outcome")).to_contain_text("Đã ghi tất cả")


def test_one_confirmation_opens_last_year_and_later_years_and_clusters_reuse_its_rules(desk, page):
    desk.sit_down(page)
    page.goto(desk.url(f"/ban-lam-viec/{AUTHORITY}/thiet-lap"))
    page.get_by_role("link", name="Tiếp theo: Mở năm thi đua").click()
    expect(page.locator("[name=nam]:checked")).to_have_count(0)
    page.get_by_label("năm trước, nhập").check()
    page.get_by_role("button", name="Tiếp tục").click()
    page.locator("#chair").select_option("LCA")
    page.locator("#deputy").select_option("HGI")
    page.locator("#basis").fill("QĐ 34")
    page.locator("#yearly_report").fill("15/11")
    page.locator("[name='quota/co-bo']").fill("1")
    sign(page)
    expect(page.locator("main")).to_contain_text("Số lượng mỗi cụm: 1")
    page.get_by_role("link", name="Tiếp tục thiết lập").click()
    expect(page.locator(".tasks li", has_text="Mở năm thi đua")).to_contain_text("Đã xong")

    cycle, ledger = f"{AUTHORITY}/BGPB/{LAST_YEAR}", desk._ledger.latest_snapshot()
    frame = ledger.shared_cycle_state(cycle)
    assert (frame.chair.unit, frame.deputy.unit) == ("LCA", "HGI")
    assert set(frame.recording.units_granted_to(AUTHORITY)) == {"HGI", "LCA"}
    rules = default_rulebook(ledger, cycle)
    assert rules["by_hands"] == ["co-bo", "bang-khen-bo", "chair", "deputy"]
    rules["scoring"]["criteria"] = [
        {"code": "I", "group": "I", "name_vi": "Nhiệm vụ", "maximum": "100"}
    ]
    rules |= {"version": 1, "adopted_on": f"{LAST_YEAR}-01-05", "basis": "QĐ 34"}
    data, now = u.RulebookAdoptedV4.model_validate_json(json.dumps(rules)), WallClock().now()
    event = Event("hash", "id", "/units/LCA", cycle, now, now, "LCA/1", data)
    assert JUDGE.judge(event, ledger.folds["units"].view(), now) == Recorded()

    page.goto(desk.url(f"{FORM}?cum=BGPB&nam={LAST_YEAR + 1}"))
    expect(page.locator("#yearly_report")).to_have_value(f"15/11/{LAST_YEAR + 1}")
    expect(page.locator("[name='quota/co-bo']")).to_have_value("1")

    page.goto(desk.url(f"{FORM}?cum=TB&nam={LAST_YEAR}&mau=cum-so"))
    expect(page.locator("#dates")).to_have_count(0)
    page.locator("#chair").select_option("SLA")
    page.locator("#basis").fill("QĐ 34")
    page.locator("#recorder").select_option("")
    sign(page)
    second = desk._ledger.latest_snapshot().shared_cycle_state(f"{AUTHORITY}/TB/{LAST_YEAR}")
    assert (second.chair.unit, second.deputy, len(second.recording.recorders)) == ("SLA", None, 0)


def test_every_template_passes_the_judges_and_mistakes_are_named(desk):
    answers = {
        "cum": "BGPB",
        "nam": LAST_YEAR,
        "chair": "LCA",
        "basis": "QĐ 34",
        "decided_on": "5/1",
    }
    for template in templates():
        response = httpx.post(desk.url(FORM), data={**answers, "mau": template})
        assert (response.status_code, 'id="sign"' in response.text) == (200, True), template
        assert ("Hạn báo cáo Quý I<" in response.text) == (template == "khoi-xa")
    mistakes = {
        "chair": "SLA",
        "deputy": "LCA",
        "basis": " ",
        "dossier": "31/2",
        "quota/co-bo": "hai",
        "decided_on": "1/1/2190",
    }
    for name, text in mistakes.items():
        response = httpx.post(desk.url(FORM), data={**answers, "mau": "cum-so", name: text})
        assert (response.status_code, f'href="#{name}"' in response.text) == (422, True), name
    assert httpx.get(desk.url("/ban-lam-viec/LCA/thiet-lap")).status_code == 404
