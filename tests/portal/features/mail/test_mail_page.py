"""Mail in a browser: the page of addresses, the reminder button and the links in a mail."""

from typing import override

import pytest
from playwright.sync_api import expect

from services.common.routing import process_for_path
from services.notifications.app import create_app
from services.notifications.settings import NotificationSettings
from tests.portal.support.open_desk import OpenDesk

pytestmark = [pytest.mark.page, pytest.mark.usefixtures("allow_errors")]


class DeskWithMail(OpenDesk):
    mail_from = "thidua@example.vn"

    def __init__(self, folder, until):
        super().__init__(folder, until)
        self.settings = NotificationSettings(
            origin=self.founding.origin,
            archive_dir=folder / "archive",
            database_url=f"sqlite:///{folder}/read.sqlite3",
            notifications_dir=folder / "notifications",
            mail_from=self.mail_from,
            mail_preview=True,
            public_url=self.url(""),
        )
        self.notifications = create_app(self.settings)

    @override
    async def app(self, scope, receive, send):
        is_ours = process_for_path(scope["path"]) == "notifications"
        await (self.notifications if is_ours else super().app)(scope, receive, send)


def test_an_address_is_corrected_gets_a_reminder_and_unsubscribes(tmp_path, new_page):
    with DeskWithMail(tmp_path, lambda line: "participation-registered" in line.type) as desk:
        unit, chair = new_page(), new_page()
        for page, code in ((unit, "CBG"), (chair, "LCH")):
            page.goto(desk.url(f"/ban-lam-viec/{code}/thu-bao"))
            page.locator("#file-key").set_input_files(desk.keys / f"{code}.pem")
            page.locator("#file-words").fill("bốn từ dễ nhớ")
            page.locator("#file [type=submit]").click()
            expect(page.get_by_role("table")).to_contain_text("Chưa có địa chỉ")

        chair.goto(desk.url("/ban-lam-viec/LCH"))
        remind = chair.get_by_role("button", name="Nhắc Sở VHTTDL Cao Bằng")
        remind.click()
        expect(chair.locator("[data-queued]")).to_contain_text("chưa có địa chỉ")
        expect(chair.get_by_text("Kính gửi: Sở VHTTDL Cao Bằng.")).to_be_visible()

        for address, message in (
            ("văn thư", "chưa đúng"),
            ("nham@example.vn", "Đã lưu"),
            ("cbg@example.vn", "Đã lưu cbg"),
        ):
            unit.get_by_label("Địa chỉ thư điện tử").fill(address)
            unit.get_by_role("button", name="Thêm địa chỉ").click()
            expect(unit.locator("#outcome")).to_contain_text(message)
        unit.once("dialog", lambda dialog: dialog.accept())
        unit.get_by_role("button", name="Xóa nham@example.vn").click()
        expect(unit.get_by_role("table")).not_to_contain_text("nham@")

        remind.click()
        expect(chair.locator("[data-queued]")).to_contain_text("đang chờ gửi")
        unit.goto(desk.url("/thu-bao/xem-thu"))
        unit.get_by_role("link", name="den-viec").click()
        expect(unit.locator('.one-task [name="dang-ky/CBG/ngay"]')).to_be_visible()
        unit.go_back()
        unit.get_by_role("link", name="ngung-nhan").first.click()
        unit.get_by_role("button", name="Ngừng nhận thư").click()
        expect(unit.get_by_role("heading", name="Đã ngừng gửi thư")).to_be_visible()
        unit.goto(desk.url("/ban-lam-viec/CBG/thu-bao"))
        expect(unit.get_by_role("table")).to_contain_text("Người nhận đã ngừng nhận")

        unit.goto(desk.url("/ban-lam-viec/CBG/khoa-bi-lo"))
        unit.get_by_label("Khóa bị lộ").select_option(index=1)
        unit.locator("[name=tu-ngay]").fill("2015-01-01")
        unit.get_by_role("button", name="Xem những gì sinh ra").click()
        unit.once("dialog", lambda dialog: dialog.accept())
        unit.get_by_role("button", name="Xóa cbg@example.vn").click()
        expect(unit.get_by_text("Không có địa chỉ nào được thêm")).to_be_visible()

        unit.goto(desk.url("/ban-lam-viec/khoa/thu-hoi"))
        unit.locator("#revocable input").first.check()
        unit.get_by_label("chuyển công tác").check()
        unit.once("dialog", lambda dialog: dialog.accept())
        unit.get_by_role("button", name="Ký thu hồi khóa").click()
        expect(unit.locator("#mail a")).to_have_attribute("href", "/ban-lam-viec/CBG/thu-bao")
        expect(unit.locator("#mail a")).to_be_visible()
