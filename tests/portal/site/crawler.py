"""A crawler that follows a site's links."""

import re
from collections import Counter
from typing import Final

import httpx

from tests.portal.support.html import Page

FILE: Final = re.compile(r"^(/en)?/v1/|\.[a-z0-9]+(\?|$)")
"""Links to what is no page."""
EVERY: Final = re.compile("")
ALIKE: Final = 2


def kind_of(link: str) -> str:
    """What a link has in common with those that differ from it by a number, a unit or what is asked alone."""
    return re.sub(r"=[^&]*|\b([A-Z]{3}|\d+)\b", "…", link)


async def crawled(client: httpx.AsyncClient, few: re.Pattern[str] = FILE) -> dict[str, Page]:
    """
    Every page that links lead to from the first, in both languages, by address; no link leads nowhere.

    Of the links that *few* finds, those of a kind are followed up to a number.
    """
    found: dict[str, Page] = {}
    seen, waiting = {"/"}, ["/"]
    kinds = Counter[str]()
    while waiting:
        path = waiting.pop()
        if few.search(path):
            kinds[kind_of(path)] += 1
            if kinds[kind_of(path)] > ALIKE:
                continue
        answer = await client.get(path)
        assert answer.status_code == 200, path
        if answer.headers["content-type"].startswith("text/html"):
            page = found[path] = Page.read(answer.text)
            links = {link.partition("#")[0] for link in page.links} - {""}
            assert all(link.startswith("/") for link in links), path
            # The desk asks the judges, who never saw this year: test_desk_pages.py visits it.
            links = {link for link in links if "/ban-lam-viec" not in link}
            # Each page anew for each of its tables: tests/portal/core/rendering/test_table_files.py reads them.
            links = {link for link in links if "bang=" not in link}
            # Help shows codes on purpose: tests/portal/features/help reads its pages.
            links = {link for link in links if "/tro-giup/" not in link}
            waiting += sorted(links - seen)
            seen |= links
    return found
