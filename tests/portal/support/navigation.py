"""How a user finds a task's form by following links from the home screen."""

import html
import re
from collections.abc import Callable, Iterator

from services.portal.core.desk.request_context import ROOT


def task_pages(
    get: Callable[[str], str], code: str, subject: str = ""
) -> Iterator[tuple[str, str]]:
    """
    Yield the address and HTML of each page that lists tasks of a unit or authority, starting with its home.

    An authority's tasks are one level down: in the page of the cycle *subject*, and in the registry's sections.
    """
    home = f"{ROOT}/{code}"
    first = get(home)
    yield home, first
    cycle = [f"{home}/dieu-hanh/{subject}"] if "/" in subject else []
    sections = re.findall(rf'href="({home}/danh-muc/[^"]+)"', first)
    cycles = re.findall(rf'href="({home}/dieu-hanh/[^"]+)"', first)
    for path in dict.fromkeys((*cycle, *sections, *cycles)):
        yield path, get(path)


def listed_forms(page: str) -> list[str]:
    """Return the addresses of the forms of a page's tasks, also of those that lead to a cell."""
    drafts = re.findall(r'data-draft="([^"]+)"', page)
    links = re.findall(rf'href="({ROOT}/[^"/]+/[a-z-]+\.[0-9a-f]{{8}}[^"]*)"', page)
    return [*map(html.unescape, links), *(f"{ROOT}/{draft}" for draft in drafts)]


def find_form(get: Callable[[str], str], code: str, event: str, subject: str = "") -> str:
    """Return the address of the first form for an event type."""
    for _, page in task_pages(get, code, subject):
        for form in listed_forms(page):
            if form.startswith(f"{ROOT}/{code}/{event}."):
                return form
    message = f"{code} has no link to {event}"
    raise AssertionError(message)
