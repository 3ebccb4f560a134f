"""A running members-only site with its pages, a cluster and an open cycle."""

from contextlib import contextmanager

import httpx

from services.tools.demo.format import read_scenario
from tests.support.paths import SEED
from tests.support.waiting import wait_until
from tests.system.one_unit import AUTHORITY, ORIGIN, OneUnit, one_unit
from thidua.client.invitation import Link
from thidua.client.invitation_link import InvitationLink
from thidua.signing import possession_proof

CYCLE = f"{AUTHORITY}/BGPB/2021"
FOUNDING = ("cluster-formed", "unit-registered", "membership-started", "regulation-issued")


class WholeSite(OneUnit):
    """The site's processes. Whoever serves them at one address sets ``url``."""

    url = ""

    def publish(self, wire_type, subject, data):
        jws = self.authority.sign(wire_type, subject, data)
        reply = self.door.send(jws)
        assert reply.outcome == "recorded", reply.document
        self.authority.entered(wire_type, jws)

    def invite(self, owner, use="sign", key_of=None):
        link = InvitationLink()
        key = Link.parse((key_of or link).url(self.url)).key
        kid = f"{owner.rpartition('/')[2]}/moi-{link.public_reference}"
        data = {"kid": kid, "owner": owner, "alg": "ES256", "spki": key.verifying_key.spki}
        proof = possession_proof(key, ORIGIN, kid)
        self.must("invitation-issued", {**data, "proof": proof, "use": use})
        self.shows(link, "open")
        return link

    def shows(self, link, status):
        address = f"{self.url}/tham-gia/{link.public_reference}.json"
        wait_until(lambda: httpx.get(address).json().get("status") == status, status)
        return httpx.get(address).json()


@contextmanager
def members_only_site(folder, kind=WholeSite, **settings):
    database = f"sqlite:///{folder / 'read.sqlite3'}"
    with one_unit(
        folder, kind, THIDUA_ACCESS="members", THIDUA_DATABASE_URL=database, **settings
    ) as site:
        site.system.start("reporting")
        for line in read_scenario(SEED).lines:
            name = line.type.split(".")[2]
            is_wanted = name in FOUNDING or (name, line.subject) == ("cycle-opened", CYCLE)
            if is_wanted and line.data.get("unit") != "LCA":
                site.publish(line.type, line.subject, line.data)
        yield site
