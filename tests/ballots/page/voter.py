"""A voter's steps on the voting page."""

from pathlib import Path

from playwright.sync_api import Page, expect

from tests.ballots.page.desk import UNITS, Desk
from thidua.voting.questions import approve

QUESTIONS = [approve("Flag?", ["A", "B"])]
NAMES = ["Lào Cai (LCA)", "Hà Giang (HGI)", "Cao Bằng (CBG)", "Lạng Sơn (LSN)"]


def key_file(house: Desk, unit: str, folder: Path) -> Path:
    path = folder / f"{unit}.pem"
    path.write_bytes(house.keys[f"{unit}/ban-phieu"].to_pem())
    return path


def choose(page: Page, house: Desk, *marked: str) -> None:
    """Open the page, mark options and go on to the second screen."""
    page.goto(house.url)
    expect(page.locator("#choose")).to_be_visible()
    for option in marked:
        page.locator(f"#{option}").click()
    page.locator("#questions [type=submit]").first.click()
    expect(page.locator("#confirm")).to_be_visible()


def give(page: Page, house: Desk, folder: Path, unit: str = "LCA") -> None:
    """Type the unit's code and choose its key; the vote is then encrypted."""
    page.locator("#code").fill(house.held.texts[list(UNITS).index(unit)])
    expect(page.locator("#ready")).to_be_visible()
    page.locator("#key").set_input_files(key_file(house, unit, folder))


def cast(page: Page) -> None:
    page.locator("#send").click()
    expect(page.locator("#done")).to_be_visible()


def sign_in(page, house, query=""):
    page.goto(house.url + query)
    key = house.keys["LCA/ban-phieu"]
    known = {
        "kid": "LCA/ban-phieu",
        "source": "/units/LCA",
        "alg": "ES256",
        "use": "sign",
        "spki": key.verifying_key.spki,
    }
    page.evaluate(
        "async (given) => { await (await import('/bo-phieu/keys.js')).openKeyFile(...given); }",
        ["goc", key.to_pem().decode(), "bốn từ dễ nhớ", [known]],
    )
    page.reload()
