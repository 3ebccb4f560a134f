"""A hall's network, which lists the kinds of request that pass through it and drops the first of some kinds."""

import re
from random import Random
from urllib.parse import urlsplit

PAGES = {
    "voting page": r"^/bo-phieu",
    "trustee's page": r"/giu-khoa/",
    "conference": r"/hoi-nghi/",
    "roll call's form": r"vote-cast",
}
_VARIABLE_PARTS = (
    (r"^(/ban-lam-viec/tep|/bo-phieu)/\d/", r"\1/"),
    (r"^/ban-lam-viec/[A-Z]+/", "/ban-lam-viec/*/"),
    (r"^(/v1/keys|/v1/receipts|/dang-nhap/khoa|/archive/tile/[^/]+)/.*", r"\1/*"),
    (r"(vote-cast).*", r"\1"),
)
_ENTRY_SCRIPT = re.compile(
    r"/(page|worker|browser_check|conference_step|device_check|live|trustee_page|vote)\.js$"
)
ANSWER = "the answer to "


def kind_of(request):
    """Return what a request asks for, without the parts that differ between devices and attempts."""
    address = urlsplit(request.url)
    path = address.path
    for pattern, replacement in _VARIABLE_PARTS:
        path = re.sub(pattern, replacement, path)
    if "dry_run" in address.query:
        path += " as a dry run"
    return f"{request.method} {path}"


class WeakLine:
    """
    ``seen`` and ``dropped`` hold pairs of a page's name and a kind of request.

    Each kind is dropped with the probability *share*. The modules that a page imports are one kind, of which *seed*
    chooses one. An event's request is lost once on its way to the door, and once on the way back.
    """

    def __init__(self, share=0.0, seed=0):
        self.seen = set()
        self.dropped = []
        self._share = share
        self._seed = seed

    def connect(self, page, role):
        page.context.route("**/*", lambda route: self._carry(route, page, role))

    def _carry(self, route, page, role):
        request = route.request
        path = urlsplit(page.url).path
        place = next((name for name, pattern in PAGES.items() if re.search(pattern, path)), None)
        if place is None or request.is_navigation_request():
            route.continue_()
            return
        where = f"{role}: {place}"
        kind = kind_of(request)
        if request.resource_type == "script" and not _ENTRY_SCRIPT.search(kind):
            is_lost = self._draw(where, kind) < 1 / 3 and self._drops(where, "a module")
        else:
            is_lost = self._drops(where, kind)
        if not is_lost and kind == "POST /v1/events" and self._drops(where, ANSWER + kind):
            route.fetch()
            is_lost = True
        if is_lost:
            route.abort("internetdisconnected")
        else:
            route.continue_()

    def _drops(self, where, kind):
        if (where, kind) in self.seen:
            return False
        self.seen.add((where, kind))
        if self._draw(where, kind) >= self._share:
            return False
        self.dropped.append((where, kind))
        return True

    def _draw(self, where, kind):
        return Random(f"{self._seed} {where} {kind}").random()
