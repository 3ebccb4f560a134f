"""A secret ballot of the seed year. DBN's trustee is a browser, and the other four run the command line's code."""

from datetime import timedelta
from random import Random

import httpx
from playwright.sync_api import expect

from services.archive.signer import countersign_archive
from services.ballots.domain.secret_ballots.drafting import build_opening_event_from_draft
from services.tools.demo.voters import Voters
from tests.ballots.secret_ballots.phieu_kin import NAME, UUID, draft
from tests.portal.support.open_desk import OpenDesk
from tests.portal.support.sitting import open_key
from tests.shared.custody.desks import PASSPHRASE, trustee
from tests.support.waiting import PATIENCE, wait_until
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.custody.election_state import told_of
from thidua.custody.key_ceremony import drilled, next_step
from thidua.custody.recount import check_fixed, recount
from thidua.deciding.log_index import recorded_event
from thidua.log.entry import read_entry
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.notes import NoteSigner

CYCLE = "BVHTTDL/BGPB/2020"
UNITS = ("LCA", "LCH", "LSN", "SLA", "HGI", "DBN", "CBG")
OWNER = 3
"""The number of the browser's seat."""
PATH = f"/ban-lam-viec/DBN/giu-khoa/{CYCLE}/{NAME}"
CHOICE = ((0, 1, 0), (0, 0, 1), (1, 0, 0))
"""Yes, no and a blank for the three nominees."""


def reaches(page, stage):
    expect(page.locator("[data-owner]")).to_have_attribute("data-stage", stage)


def press(page, name):
    page.locator(f"form[name={name}] button:visible").click()


class Ceremony(OpenDesk):
    def __init__(self, folder):
        super().__init__(folder, lambda line: line.type == b.BallotOpened.TYPE)
        self.now = self.next_line.arrival_time
        self.chance = Random(5).randrange
        self.voters = Voters(NAME, UUID, self.chance)
        self.desks = {owner: trustee(folder / f"trustee-{owner}") for owner in (1, 2, 4, 5)}
        self.start = len(self.door.raw)

    def __enter__(self):
        super().__enter__()
        self.say("LCH", draft("chair", "LCA", "HGI", "LSN", conference=None, form="each"))
        return self

    def publisher(self, office):
        return self._player._publishers[office.rpartition("/")[2]]

    def say(self, office, data):
        signer = self.publisher(office)
        signer.heads["ballots"] = self.door.head(signer.kid, "ballots")
        jws = signer.sign(data.TYPE, CYCLE, data.model_dump(mode="json"), time=self.now)
        # Only the server's thread writes to the log.
        answer = httpx.post(self.url("/v1/events"), content=jws, timeout=PATIENCE)
        assert answer.is_success, answer.text

    def replace_log_key(self):
        """Add a newer key to the log's, as ``log replace-keys`` does."""
        old = self._archive.signer
        new = NoteSigner(old.name, SigningKey.generate(Algorithm.EDDSA), former=(old.key,))
        self._archive.signer = new
        countersign_archive(self._archive.public, new, (old.public, new.public))

    def pad(self, size):
        """Lengthen the log to *size* entries. Call this before the server starts."""
        unit = self.publisher("LCA")
        unit.heads["units"] = self.door.head(unit.kid, "units")
        kind = "thidua.units.delegate-appointed.v1"
        data = {
            "unit": "LCA",
            "delegate": "dai-dien",
            "role_vi": "Phó Giám đốc",
            "commitment": "ab" * 32,
            "valid_from": "2020-01-01",
        }
        # The repeats are refused, which is the cheapest way to a long, valid log.
        for _ in range(size - len(self.door.raw)):
            jws = unit.sign(kind, "BVHTTDL", data, time=self.now)
            self.door.send(jws, arrival=self.now)
            unit.entered(kind, jws)
        self._archive_and_project()
        self.start = len(self.door.raw)
        return self

    @property
    def ballot(self):
        entries = [
            read_entry(*pair) for pair in enumerate(self.door.raw[self.start :], self.start + 1)
        ]
        events = [recorded_event(entry) for entry in entries if entry.is_recorded]
        return told_of(CYCLE, events).named(NAME)

    def sign_in(self, page):
        page.goto(self.url(PATH))
        unit = self.publisher("DBN")
        open_key(page, self.founding.root.verifying_key.spki, unit.key, unit.kid, unit.source)

    def take_round(self, name, change=lambda message: message):
        """Wait for the browser's message of a round, and then send those of the others."""
        wait_until(lambda: OWNER in getattr(self.ballot, name), f"the browser's round {name}")
        ballot = self.ballot
        for owner, desk in self.desks.items():
            place = ballot.places[owner - 1]
            step = next_step(ballot, place, desk, PASSPHRASE, self.chance)
            self.say(place.source, change(step.says))

    def confirm(self, page):
        ballot = self.ballot
        self.election, trustees = check_fixed(ballot, ballot)
        page.locator("[name=heard]").fill(self.election.fingerprint[:16])
        press(page, "confirm")
        reaches(page, "ready")
        for owner, desk in self.desks.items():
            place = ballot.places[owner - 1]
            desk.confirm(self.election)
            self.say(place.source, drilled(ballot, trustees, place, desk, PASSPHRASE, self.chance))

    def vote(self, units=UNITS):
        """Open the ballot, cast a vote for each of *units*, and let its time run out."""
        for unit in UNITS:
            self.say(unit, self.voters.register(unit))
        closes = self.now + timedelta(minutes=10)
        self.say("LCH", build_opening_event_from_draft(self.ballot.draft, closes))
        election = self.election.prepared()
        for unit in units:
            self.say(unit, self.voters.vote(unit, election, CHOICE))
        self.now = closes + timedelta(seconds=1)
        self.comes(self.now)

    def decrypt(self, *owners):
        ballot = self.ballot
        counted = recount(ballot, ballot)
        for owner in owners:
            text = self.desks[owner].decrypt(self.election, counted.tally, PASSPHRASE, self.chance)
            message = s.PartiallyDecrypted(ballot=NAME, owner=owner, decryption=text)
            self.say(ballot.places[owner - 1].source, message)
