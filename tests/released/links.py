"""The addresses that a site's pages link to. This module imports no product code, so it can crawl any release."""

import re
from collections import deque
from html import unescape
from urllib.parse import urldefrag, urljoin

import httpx

_LINK = re.compile(r'<a\s[^>]*?href="([^"]*)"')
_VARIABLE = re.compile(r"(?<!bang)=[^&]*|(?<!bang=)\b([A-Z]{3}|[0-9a-f]{8,}|\d+)\b")
"""A unit's code, a number, a hash or a query value, except the one that names a table download."""


def linked_addresses(site: str) -> dict[str, str]:
    """
    Follow the links from the home page of *site*, and return the media type of each address that answers.

    Of the addresses that differ only in a unit, a number or a query value, the first one is followed.
    """
    found, kinds, waiting = {}, {"/"}, deque(["/"])
    with httpx.Client(base_url=site, timeout=120, follow_redirects=True, trust_env=False) as client:
        while waiting:
            response = client.get(address := waiting.popleft())
            if not response.is_success:
                continue
            found[address] = media_type(response)
            if found[address] != "text/html":
                continue
            for link in _LINK.findall(response.text):
                target = urldefrag(urljoin(str(response.url), unescape(link))).url
                path = target.removeprefix(site)
                if path != target and (kind := _VARIABLE.sub("…", path)) not in kinds:
                    kinds.add(kind)
                    waiting.append(path)
    return found


def media_type(response: httpx.Response) -> str:
    """Return a response's media type without its parameters."""
    return response.headers["content-type"].partition(";")[0]
