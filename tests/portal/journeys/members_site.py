"""A members-only site with the voting page, in one process, and how an office's browser signs in to it."""

from datetime import timedelta
from email.utils import parsedate_to_datetime
from typing import override

import httpx

from services.archive.fingerprint_publishing import (
    current_fingerprints_if_at_position,
    publish_fingerprints,
)
from services.ballots.page.routes import build_voting_page_routes
from services.common.access.guard import AccessConfiguration
from tests.portal.support.open_desk import ORIGIN, OpenDesk
from tests.portal.support.sitting import open_key
from tests.support.clock import real_now
from tests.support.waiting import wait_until
from thidua.clock import to_ms


class Site(OpenDesk):
    members_only = True
    voting_page = "/"

    def __init__(self, folder, **options):
        super().__init__(folder, **options)
        ballots = self.door._deciders["ballots"]
        access = AccessConfiguration(members_only=True, origin=ORIGIN)
        self._voting = dict(
            build_voting_page_routes(
                lambda: ballots.state, origin=ORIGIN, sandbox=False, access=access
            )
        )

    def publish_figures(self):
        position = len(self.door.raw)
        publish_fingerprints(
            self._archive, position, current_fingerprints_if_at_position(self.engine, position)
        )

    def close_expired_ballots(self):
        self.door._settle(to_ms(real_now()))
        self._archive_and_project()

    @override
    async def app(self, scope, receive, send):
        await self._voting.get(scope["path"], super().app)(scope, receive, send)


def _tells_the_time(site):
    told = parsedate_to_datetime(httpx.get(site.url("/dang-nhap")).headers["date"])
    return abs(real_now() - told) < timedelta(minutes=1)


def sign_in(page, office):
    site = office.desk
    # A session's expiry follows the Date header, which Uvicorn renews only once a second, also after the test has moved the clock.
    wait_until(lambda: _tells_the_time(site), "the site's Date header")
    page.context.clock.set_system_time(real_now())
    page.goto(site.url("/dang-nhap"))
    root = site.founding.root.verifying_key.spki
    open_key(page, root, office.signer.key, office.signer.kid, office.signer.source)
    # The sign-in page moves on by itself, and would otherwise interrupt the next navigation.
    page.wait_for_url("**/ban-lam-viec/**")
    # The tab stays, because it holds the sign-in.
    page.goto("about:blank")
