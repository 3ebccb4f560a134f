"""The form that decides all awards of the seed year at once."""

import html
import json
import re
from typing import Any

from services.tools.demo.format import Line
from tests.portal.support.open_desk import AUTHORITY
from thidua.contracts import ballots as b

ALL = f"/ban-lam-viec/{AUTHORITY}/cung-luc/award-decided.2020"
DECIDED = {"decision": "QĐ 300/QĐ-BVHTTDL", "decided_on": "28/1/2021"}


def decides(line: Line) -> bool:
    return line.type == b.AwardDecided.TYPE


def events(page: str) -> list[Any]:
    said = re.search(r'data-events="([^"]*)"', page)
    assert said, page
    found: list[Any] = json.loads(html.unescape(said[1]))
    return found
