"""The steps of a hand-over at the desk."""

import html
import json
import re

from tests.portal.features.hand_over.elected import NEXT
from tests.portal.features.workspace.office import day, text_of
from tests.portal.support.open_desk import AUTHORITY
from tests.support.clock import LAST_YEAR

PAGE = f"{AUTHORITY}/ban-giao/{NEXT}"
GRANT = {"ban-giao/nhap-thay": "yes"}
NEW_YEAR = day("1/1", LAST_YEAR + 1)


async def read(office, path, prefix=""):
    response = await office.client.get(f"{prefix}/ban-lam-viec/{path}")
    assert response.status_code == 200, path
    return text_of(response.text)


async def hand_over(office, typed):
    response = await office.client.post(f"/ban-lam-viec/{PAGE}", data=typed)
    assert response.status_code == 200, text_of(response.text)
    events = json.loads(html.unescape(re.search('data-events="([^"]*)"', response.text)[1]))
    office.send(events)
    return [event["type"].split(".")[2] for event in events]
