"""The pages and API resources that a rule's story produces."""

import httpx

from tests.ballots.remedies.stories import projected
from tests.portal.support.html import Page
from tests.portal.support.sites import site_on


async def fetch(story, folder, *paths):
    """Return the text of each page, or the data of each API resource."""
    with projected(story, f"sqlite:///{folder}/read.sqlite3") as engine:
        transport = httpx.ASGITransport(site_on(engine))
        async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:
            responses = [(await client.get(path)).raise_for_status() for path in paths]
    return [
        r.json()["data"] if r.url.path.startswith("/v1") else Page.read(r.text).text
        for r in responses
    ]
