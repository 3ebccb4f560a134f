"""The largest grid of scores, pasted at one computer and signed at another, on a real ``thidua serve``."""

import json

import httpx
import pytest
from playwright.sync_api import expect

from tests.portal.features.workspace import office as year
from tests.portal.features.workspace.grid_page import (
    cell,
    open_tab,
    paste,
    put_in_draft,
    review,
)
from tests.portal.support.review_questions import confirm_all
from tests.portal.support.sitting import open_key
from tests.support.waiting import PATIENCE, wait_until
from tests.tools.running.running import AUTHORITY, IDENTITY, ORIGIN, Served
from thidua.client.door_client import DoorClient, Publisher
from thidua.contracts import service_of
from thidua.signing import SigningKey

pytestmark = pytest.mark.page

UNITS = ("AA", "BB", *(f"U{number:02}" for number in range(62)))


class Site:
    """The authority's access to a running installation."""

    def __init__(self, served):
        home = served.data / "secrets" / "founding"
        kid = json.loads((home / "founded.json").read_bytes())["root_kid"]
        key = SigningKey.from_pem((home / "keys" / "root.pem").read_bytes())
        self.address, self.root = (
            served.url,
            Publisher(ORIGIN, f"/authorities/{AUTHORITY}", kid, key),
        )

    def url(self, path):
        return f"{self.address}{path}"

    def publish(self, events):
        door, root = DoorClient(self.address), self.root
        for event in events:
            root.heads[service_of(event["type"])] = door.head(root.kid, service_of(event["type"]))
            assert (
                door.send(root.sign(event["type"], event["subject"], event["data"])).outcome
                == "recorded"
            )
        door.close()

    def sit_down(self, page):
        page.goto(self.url(f"/ban-lam-viec/{AUTHORITY}"))
        open_key(
            page, self.root.key.verifying_key.spki, self.root.key, self.root.kid, self.root.source
        )


def test_64_units_and_100_criteria_are_pasted_handed_over_and_signed(new_page, tmp_path):
    with Served(tmp_path) as served:
        served.start(*IDENTITY, "--access", "public")
        site, clerk, head = Site(served), new_page(), new_page()
        site.publish(year.cluster_events(UNITS))
        wait_until(
            lambda: "K1" in httpx.get(site.url(f"/v1/units/{UNITS[-1]}"), timeout=PATIENCE).text,
            "the members",
        )
        site.sit_down(clerk)
        open_tab(clerk, site, "quy-che")
        put_in_draft(clerk, year.SET_UP | {"quy-che/bang-diem": year.LARGE_TABLE})
        open_tab(clerk, site, "diem?don-vi=tat-ca")
        points = [*year.large_grid(UNITS).values()]
        rows = ["\t\t".join(points[start : start + 64]) for start in range(0, len(points), 64)]
        # An empty line stands where the grid has a section's heading.
        cell(clerk, "cum-cham/AA/1.1").focus()
        paste(
            clerk, "\n\n".join("\n".join(rows[start : start + 10]) for start in range(0, 100, 10))
        )
        cell(clerk, f"cum-cham/{UNITS[-1]}/10.10").wait_for()
        # A link to a cell leads to its unit's page.
        clerk.goto("about:blank")
        open_tab(clerk, site, "diem#cum-cham/U40/2.1")
        expect(cell(clerk, "cum-cham/U40/2.1")).to_be_focused()
        assert cell(clerk, "cum-cham/AA/1.1").count() == 0
        # What is too wide for this page continues in the next one's columns.
        cell(clerk, "cum-cham/U45/1.1").focus()
        paste(clerk, "8\t7")
        expect(cell(clerk, "cum-cham/U46/1.1")).to_have_value("7")
        expect(cell(clerk, "cum-cham/U45/1.1")).to_have_value("8")
        clerk.keyboard.press("Control+z")
        cell(clerk, "diem/ngay-chot").fill(year.day("20/11"))
        review(clerk, "Bảng tổng hợp điểm")
        clerk.locator("#hand-over").click()
        expect(clerk.locator("#handing-outcome")).to_contain_text("Đã chuyển")

        site.sit_down(head)
        head.reload()
        head.locator("#to-sign").get_by_role("button", name="Xem").click()
        head.locator("#sign:enabled").wait_for()
        confirm_all(head)
        head.locator("#sign").click()
        expect(head.locator("#outcome")).to_contain_text("Đã ghi tất cả")

        def ranking():
            return (
                httpx.get(site.url(f"/v1/cycles/{year.CYCLE}/ranking"), timeout=PATIENCE)
                .json()
                .get("data")
            )

        wait_until(ranking, "the ranking")
        totals = {row["unit"]: float(row["total"]) for row in ranking()["rows"]}
        assert totals == {unit: 850 + place / 2 for place, unit in enumerate(UNITS)}
