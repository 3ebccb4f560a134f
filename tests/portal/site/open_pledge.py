"""A unit at its desk while the pledge is open for signing."""

from typing import Any, Final

from playwright.sync_api import Page

from services.tools.demo.format import Line
from tests.portal.support.open_desk import OpenDesk
from thidua.deciding.log_index import recorded_event
from thidua.log.entry import read_entry

WORDS: Final = "mot cum tu du dai"


def pledge_is_open(line: Line) -> bool:
    return line.type.endswith("pledge-signed.v1")


def said(desk: OpenDesk, kind: type[Any], unit: str) -> list[Any]:
    """What *unit* has recorded of a kind."""
    entries = (read_entry(number, raw) for number, raw in enumerate(desk.door.raw, 1))
    events = (recorded_event(one) for one in entries if one.is_recorded)
    return [one.data for one in events if isinstance(one.data, kind) and one.unit == unit]


def sits_down(page: Page, desk: OpenDesk, unit: str, *scripts: str) -> None:
    """Open the desk of *unit*; *scripts* run before every page of this browser."""
    for script in scripts:
        page.add_init_script(script)
    page.goto(desk.url(f"/ban-lam-viec/{unit}"))
