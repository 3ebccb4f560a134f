"""
Take the pictures of the guide, the tour and the README from the example year.

Usage: ``python -m tests.portal.readme_screenshots``
"""

from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final, NamedTuple

from playwright.sync_api import Page, sync_playwright

from services.portal.features.help.guide_files import PICTURES
from services.tools.demo.format import read_scenario
from tests.portal.journeys.played_desk import PlayedDesk, Seated
from tests.portal.screenshots import CYCLE, DESK, is_event, open_page
from tests.portal.support.open_desk import AUTHORITY
from tests.portal.support.table_files import rows_of, xlsx
from tests.support.paths import SEED
from thidua.contracts import SERVICES


class Picture(NamedTuple):
    """A page as the holder of *signer*'s key sees it; *summary* is typed into a report."""

    signer: str
    path: str
    width: int
    height: int
    summary: str = ""


_YEAR: Final = f"{DESK}/LCH/nam/{CYCLE}"
_HALL: Final = f"{DESK}/LCH/hoi-nghi/{CYCLE}"
_TASK: Final = f"{DESK}/LCA/nam/{CYCLE}/bao-cao?viec=nop-yearly"
PICTURES_BEFORE: Final = {
    ("LCA", "report-submitted", "2020-10"): {
        "phone": Picture("LCA", _TASK, 360, 740, "Hoàn thành kế hoạch năm 2020"),
        "phone-en": Picture("LCA", f"/en{_TASK}", 360, 740, "The plan for 2020 was met"),
    },
    ("SLA", "report-submitted", "2020-11"): {
        "chair": Picture("LCH", f"{DESK}/LCH", 1280, 1620),
        "chair-en": Picture("LCH", f"/en{DESK}/LCH", 1200, 1620),
    },
    ("LCH", "scoring-closed", "2020-11"): {
        "standing": Picture("LSN", f"{DESK}/LSN", 360, 960),
        "scores": Picture("LCH", f"{_YEAR}/diem", 1366, 760),
        "scores-en": Picture("LCH", f"/en{_YEAR}/diem", 1366, 760),
    },
    ("LSN", "vote-cast", "2020-11"): {
        "events-en": Picture("LCH", "/en/su-kien", 1200, 1000),
        "hall": Picture("LCH", _HALL, 1280, 820),
        "hall-en": Picture("LCH", f"/en{_HALL}", 1280, 820),
        "hall-phone": Picture("LCA", f"{DESK}/LCA/hoi-nghi/{CYCLE}", 360, 660),
    },
    (AUTHORITY, "dossier-appraised", "2021-01"): {
        "rules": Picture("LCH", f"{_YEAR}/quy-che", 1100, 760),
        "conference": Picture("LCH", f"{_YEAR}/hoi-nghi", 1100, 760),
        "documents": Picture("LCH", f"{_YEAR}/van-ban", 1100, 760),
        "documents-en": Picture("LCH", f"/en{_YEAR}/van-ban", 1100, 660),
        "ministry": Picture(AUTHORITY, f"{DESK}/{AUTHORITY}", 1200, 940),
        "ranking": Picture("LCH", f"/nam/{CYCLE}/xep-hang", 1200, 715),
    },
    (AUTHORITY, "officer-recognised", "2021-03"): {
        "results-en": Picture("LCH", "/en/", 1200, 885),
    },
}
"""The pictures to take before a publisher's event of a type in a month."""
_SETTLE_MS: Final = 1500
_IMPORTED: Final = (
    "Cụm | Đơn vị\nCụm Tây Nguyên | Sở VHTTDL Kon Tum\n^ | Sở VHTTDL Gia Lai\n^ | Sở VHTTDL Đắk Lắk"
)


def show(desk: PlayedDesk, page: Page, picture: Picture) -> None:
    """Unlock the signer's key and open the picture's page."""
    page.set_viewport_size({"width": picture.width, "height": picture.height})
    if picture.signer == AUTHORITY:
        desk.sit_down(page)
    else:
        Seated(desk, page, picture.signer).sits_at(f"{DESK}/{picture.signer}")
    # An earlier picture's draft would show in this one.
    page.evaluate("localStorage.clear()")
    page.goto(desk.url(picture.path), wait_until="load")
    # A page that follows the log always has a request waiting, so the network never falls idle.
    page.wait_for_timeout(_SETTLE_MS)
    if picture.summary:
        page.locator("[name$=tom-tat]").fill(picture.summary)
        page.get_by_role("checkbox").check()
        page.locator("#sign:enabled").wait_for()
        page.evaluate("document.activeElement.blur(); scrollTo(0, 0)")


def status_of(desk: PlayedDesk) -> dict[str, object]:
    """Return what a door would report. This site has none, and judges, seals and projects each event at once."""
    position = len(desk.door.raw)
    followed = dict.fromkeys((*SERVICES, "projector", "archive"), position)
    return {
        "position": position,
        "gate": "open",
        "followed": followed,
        "inboxes": dict.fromkeys(SERVICES, 0),
    }


def play_until(desk: PlayedDesk, publisher: str, word: str, month: str) -> None:
    """Play the year up to a publisher's event of a type in a month."""
    desk.play_on(
        lambda line: (
            is_event(word)(line) and (line.publisher, f"{line.time:%Y-%m}") == (publisher, month)
        )
    )


def main() -> None:
    """Play the example year and save the pictures on the way."""
    with (
        TemporaryDirectory() as data,
        sync_playwright() as playwright,
        PlayedDesk(Path(data), read_scenario(SEED), is_event("report-submitted")) as desk,
    ):
        page = open_page(playwright)
        page.route("**/v1/status", lambda route: route.fulfill(json=status_of(desk)))
        for moment, pictures in PICTURES_BEFORE.items():
            play_until(desk, *moment)
            for name, picture in pictures.items():
                show(desk, page, picture)
                page.screenshot(path=PICTURES / f"{name}.png")
        sheet = Path(data) / "danh-sach-don-vi.xlsx"
        sheet.write_bytes(xlsx(rows_of(_IMPORTED)))
        show(desk, page, Picture(AUTHORITY, f"{DESK}/{AUTHORITY}/nhap/don-vi", 1100, 820))
        page.locator("#tep").set_input_files(sheet)
        page.locator("#tiep").wait_for()
        page.wait_for_load_state("networkidle")
        page.screenshot(path=PICTURES / "import.png")


if __name__ == "__main__":
    main()
