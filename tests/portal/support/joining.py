"""Joining by invitation and signing in with a code, as a person does in a browser."""

import re

from playwright.sync_api import Page, expect


def save_code(page: Page) -> str:
    """Save the new code that the page shows, and return it as read from the file."""
    with page.expect_download() as download:
        page.locator("#save-code").click()
    [code] = re.findall(r"\d{6}(?: \d{6}){7}", download.value.path().read_text(encoding="utf-8"))
    return str(code).replace(" ", "-")


def join(page: Page, link: str, passphrase: str = "") -> str:
    """Accept an invitation with a new code, and return the code."""
    page.goto(link)
    code = save_code(page)
    if passphrase:
        page.locator("#new-code summary").click()
        page.locator("#device-words").fill(passphrase)
    page.locator("#join [type=submit]").click()
    expect(page.locator("#joined:visible, #waiting:visible")).to_be_visible()
    return code


def enter_code(page: Page, code: str) -> None:
    """Submit a code in the sign-in form that the page shows."""
    page.locator("#sign-in-code").fill(code)
    page.locator("#by-code [type=submit]").click()


def issue(page: Page, count: int) -> list[str]:
    """Sign the ticked invitations, and return their links."""
    page.locator("#invite [type=submit]").click()
    expect(page.locator("#outcome")).to_contain_text(f"Đã lập {count}")
    return page.locator(".invitation code").all_inner_texts()


def sign_at_desk(page: Page, site: str, office: str) -> str:
    """Sign what an office can sign at any time, a colleague's invitation, and return its link."""
    page.goto(f"{site}/ban-lam-viec/{office}/moi")
    expect(page.locator("#own-key")).to_contain_text("Đã đăng nhập")
    page.get_by_label("Đồng nghiệp trong cơ quan").check()
    return issue(page, 1)[0]


def begin_replacing(page: Page, site: str, code: str) -> None:
    """Enter the code that is to be replaced, or its passphrase."""
    page.goto(f"{site}/ban-lam-viec/khoa/thay-ma")
    page.locator("#old-code").fill(code)
    page.locator("#current-code [type=submit]").click()
