"""Reading a desk's home screen and its lists of tasks."""

import httpx
from lxml import html

from tests.portal.features.workspace.office import CYCLE, text_of
from tests.portal.support.html import Page

DESK = "/ban-lam-viec"


class Screen:
    """A valid page, read as text or by its links."""

    def __init__(self, response):
        assert response.status_code == 200, response.url
        page = Page.read(response.text)
        assert page.faults == []
        self.text, self.tree = page.text, html.fromstring(response.text)

    def links(self, label, within=""):
        return self.tree.xpath(
            f"//main{within}//a[starts-with(normalize-space(), '{label}')]/@href"
        )

    def row(self, name):
        [row, *_] = self.tree.xpath(f"//tr[contains(th, '{name}')]")
        return " ".join(row.text_content().split())


def screen(desk, path):
    return Screen(httpx.get(desk.url(path), timeout=60, follow_redirects=True))


async def progress(office, code=None):
    page = await office.client.get(f"/ban-lam-viec/{code or office.code}/nam/{CYCLE}")
    return html.fromstring(page.text)


def texts(page, path):
    return [text_of(node.text_content()) for node in page.xpath(path)]


def to_do(page):
    return " ".join(texts(page, "//main//ul[@class='tasks'][not(ancestor::details)]/li/span/a"))
