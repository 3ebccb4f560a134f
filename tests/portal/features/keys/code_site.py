"""A site whose users sign in with codes."""

from datetime import date

from playwright.sync_api import expect

from tests.portal.support.joining import enter_code
from tests.portal.support.open_desk import AUTHORITY, ORIGIN, OpenDesk
from tests.shared.server.browser.sign_in_codes import code_of, derive_key, signing_key, spki_of
from thidua.client.invitation_link import InvitationLink
from thidua.client.key_request import KeyRequest
from thidua.contracts import units as u

PASSPHRASE = "bốn từ dễ nhớ"
CODE = code_of(bytes(range(16)))


class Site(OpenDesk):
    @property
    def root(self):
        return self.founding.root.verifying_key.spki

    def add_units(self, *codes):
        for code in codes:
            names = {"name_vi": f"Sở Văn hóa {code}", "short_vi": f"Sở {code}", "province": code}
            self.publish_event(
                u.UnitRegistered(
                    unit=code, kind="other", valid_from=date(2015, 1, 1), basis="QĐ 1", **names
                )
            )

    def invite(self, office):
        link = InvitationLink()
        changes = {} if office == AUTHORITY else {"owner": f"/units/{office}"}
        self.publish_event(link.to_invitation_event(ORIGIN, office).model_copy(update=changes))
        return link.url(self.url(""))

    def register(self, kid, key, use="sign"):
        owner = f"/units/{kid.partition('/')[0]}"
        request = KeyRequest.of(key, origin=ORIGIN, owner=owner, kid=kid, use=use)
        self.publish_event(request.data_by(f"/authorities/{AUTHORITY}"))

    def key_of(self, code, number):
        return signing_key(code, self.root, number)

    def keys_of(self, code):
        """Return the id and status of a code's registered keys, by their number."""
        numbers = {spki_of(derive_key(code, self.root, number)): number for number in range(16)}
        keys = self._ledger.latest_snapshot().registry(AUTHORITY).keys.values()
        return {numbers[key.spki]: (key.kid, key.status) for key in keys if key.spki in numbers}

    def sign_in(self, page, code):
        page.goto(self.url("/ban-lam-viec/khoa"))
        enter_code(page, code)
        expect(page.locator("#open-name")).to_contain_text("Văn thư")


class MembersOnlySite(Site):
    members_only = True
