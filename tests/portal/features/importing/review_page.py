"""The form and the events on an import's review page."""

import html
import json
import re
from html.parser import HTMLParser


class Form(HTMLParser):
    """The values that a browser would submit from a page's last form."""

    def __init__(self, page):
        super().__init__()
        self.values, self._name = {}, None
        self.feed(page[page.rindex('<form method="post"') :].partition("</form>")[0])

    def handle_starttag(self, tag, attrs):
        given = dict(attrs)
        self._name = given.get("name", "") if tag in {"select", "textarea"} else self._name
        if (
            tag == "input"
            and "name" in given
            and (given["type"] not in {"checkbox", "radio"} or "checked" in given)
        ):
            self.values.setdefault(given["name"], []).append(given["value"])
        elif tag == "option" and (self._name not in self.values or "selected" in given):
            self.values[self._name] = [given["value"]]

    def handle_data(self, data):
        if self.lasttag == "textarea" and self._name not in self.values:
            self.values[self._name] = [data]


def events_of(review):
    assert 'id="review"' in review, re.findall(r'role="alert".*?</div>', review, re.DOTALL)
    return json.loads(html.unescape(re.search(r'data-events="([^"]*)"', review)[1]))
