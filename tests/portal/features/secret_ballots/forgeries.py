"""A server that writes its log without the judges, and the logs that it shows to trustees."""

import json
import re
from dataclasses import replace
from functools import cache
from random import Random

from services.tools.scenarios.voters import Voters
from tests.ballots.secret_ballots.phieu_kin import NAME, UUID
from tests.portal.features.secret_ballots.ceremony import (
    CHOICE,
    CYCLE,
    UNITS,
    Ceremony,
)
from tests.shared.browser.door import respond
from thidua.client.door_client import Publisher
from thidua.clock import to_ms
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.deciding.judge_versions import NEWEST
from thidua.log.entry import write_recorded
from thidua.signing import Algorithm, SigningKey, parse_jws
from thidua.tlog.merkle import leaf_hash, root_of
from thidua.tlog.notes import unsigned
from thidua.voting.archive import roll_text
from thidua.voting.ballots import make_answers, sign_ballot
from thidua.voting.canonical import hex_hash
from thidua.voting.proofs import added
from thidua.voting.tally import add_up

VOTERS = ("LCA", "LCH", "LSN", "DBN", "CBG")
"""Just the quorum. SLA also registers, and HGI does not."""


class DishonestSite(Ceremony):
    """Once ``shown`` is set, the archive holds those entries, and the door only collects what it is sent."""

    shown = None

    async def app(self, scope, receive, send):
        path = scope["path"]
        if path == "/empty":
            await respond(send, 200, "text/html", b"<title>No trustee is at work here</title>")
            return
        if self.shown and path == "/archive/checkpoint":
            root = root_of([leaf_hash(raw) for raw in self.shown])
            head = unsigned(self.founding.origin, len(self.shown), root)
            body = head.signed(self._archive.signer.line(head.text)).note.encode()
        elif self.shown and (tile := re.match(r"/archive/tile/entries/(\d+)", path)):
            entries = self.shown[int(tile[1]) * 256 :][:256]
            body = b"".join(len(raw).to_bytes(2) + raw for raw in entries)
        else:
            await super().app(scope, receive, send)
            return
        await respond(send, 200, "application/octet-stream", body)

    def _judged(self, jws):
        if self.shown is None:
            return super()._judged(jws)
        self.decryptions.append(json.loads(parse_jws(jws).payload)["data"]["decryption"])
        return 200, {"outcome": "recorded", "position": 1}


@cache
def encrypted(election, credential):
    return make_answers(election, credential, CHOICE, Random(credential).randrange)


class Forgery:
    """The honest log up to the drill, continued by somebody who has every key."""

    def __init__(self, site):
        self.site = site
        self.raw = list(site.door.raw)
        self.voters = Voters(NAME, UUID, Random(3).randrange)
        self.votes = []
        self.signers = {unit: replace(site.publisher(unit), heads={}) for unit in UNITS}
        founding = site.founding
        self.signers["service"] = Publisher(
            founding.origin, "/services/ballots", "services/ballots", founding.services["ballots"]
        )

    def write(self, office, kind, data):
        signer = self.signers[office]
        service = kind.split(".")[1]
        signer.heads.setdefault(service, self.site.door.head(signer.kid, service))
        jws = signer.sign(kind, CYCLE, data, time=self.site.now)
        signer.entered(kind, jws)
        self.raw.append(write_recorded(to_ms(self.site.now), f"{service}/{NEWEST}", jws.encode()))

    def say(self, office, data):
        self.write(office, data.TYPE, data.model_dump(mode="json"))

    def open(self, units=(*VOTERS, "SLA")):
        for unit in units:
            self.say(unit, self.voters.register(unit))
        roll = [credential.public for credential in self.voters.credentials.values()]
        opened = s.ElectionOpened(
            ballot=NAME,
            fingerprint=self.site.election.fingerprint,
            credentials=hex_hash(roll_text(roll)),
            registered=len(roll),
            timestamp=1,
        )
        self.say("service", opened)
        return self

    def vote(self, units=VOTERS, sender=None, change=lambda answer: answer):
        election = self.site.election.prepared()
        for unit in units:
            answers = tuple(map(change, encrypted(election, self.voters.credentials[unit].public)))
            vote = sign_ballot(election, self.voters.credentials[unit], answers, self.voters.chance)
            self.votes.append(vote)
            self.say(
                sender or unit,
                s.SecretVoteCast(ballot=NAME, vote=vote.text, tracker=vote.tracker, sequence=1),
            )
        return self

    def close(self):
        self.say("service", b.BallotClosed(ballot=NAME, reason="deadline"))
        return self

    def add_up(self, first=0):
        tally = add_up(self.site.election, self.votes[first:])
        self.say(
            "service", s.TallyEncrypted(ballot=NAME, counted=len(self.votes), tally=tally.text)
        )
        return self

    def finish(self):
        return self.vote().close().add_up()


def invalid_vote(log):
    def doubled(answer):
        *others, last = answer.choices
        return replace(answer, choices=(*others, added(log.site.election.group, [last, last])))

    log.open().vote(["SLA"], change=doubled).finish()


def vote_with_a_false_total(log):
    log.open().vote(
        ["SLA"], change=lambda answer: replace(answer, overall=answer.overall[::-1])
    ).finish()


def vote_with_a_false_blank(log):
    log.open().vote(
        ["SLA"], change=lambda answer: replace(answer, blank=answer.blank[::-1])
    ).finish()


def registration_with_another_key(log):
    own = log.signers["LCA"]
    log.signers["LCA"] = replace(own, key=SigningKey.generate(own.key.verifying_key.alg))
    log.open().finish()


def registration_with_a_key_that_the_server_gave_itself(log):
    key = SigningKey.generate(Algorithm.EDDSA)
    data = {"kid": "LCA/9", "owner": "/units/LCA", "alg": "EdDSA", "spki": key.verifying_key.spki}
    log.write("service", "thidua.units.key-registered.v2", data)
    log.signers["LCA"] = replace(log.signers["LCA"], kid="LCA/9", key=key)
    log.open().finish()


def registration_copied_from_another_unit(log):
    log.say("HGI", log.voters.register("CBG"))
    log.open().finish()


def credential_that_nobody_registered(log):
    log.voters.register("HGI")
    log.open().finish()


FORGERIES = {
    "a closed ballot": lambda log: log.open().vote().add_up(),
    "at least 3 votes": lambda log: log.open().vote(["LCA", "LCA", "LCH"]).close().add_up(),
    "the quorum": lambda log: log.open().vote(VOTERS[:3]).close().add_up(),
    "no vote after the closing": lambda log: log.open().vote().close().vote(["SLA"]).add_up(),
    "the sum of the box": lambda log: log.open().vote().close().add_up(first=2),
    "tally-encrypted": lambda log: log.open().finish().add_up(first=1),
    "vote 1/credential": lambda log: log.open().vote(["SLA"], sender="HGI").finish(),
    "vote 1/answers/0/individual_proofs/2": invalid_vote,
    "vote 1/answers/0/overall_proof": vote_with_a_false_total,
    "vote 1/answers/0/blank_proof": vote_with_a_false_blank,
    "the signature of LCA/1 is invalid": registration_with_another_key,
    "may not give /units/LCA a key": registration_with_a_key_that_the_server_gave_itself,
    "credentials/HGI": registration_copied_from_another_unit,
    "7 different ones": credential_that_nobody_registered,
}
"""Each forgery, under a part of the fault that the page must name."""
