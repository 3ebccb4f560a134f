"""A server that writes its log without the judges, and the logs that it shows to trustees."""

import json
import re
from dataclasses import replace
from functools import cache
from random import Random
from typing import override

from services.tools.demo.voters import Voters
from tests.ballots.secret_ballots.phieu_kin import NAME, UUID, draft
from tests.portal.features.secret_ballots.ceremony import (
    CHOICE,
    CYCLE,
    UNITS,
    Ceremony,
)
from tests.shared.server.browser.door import respond
from thidua.client.door_client import Publisher
from thidua.clock import to_ms
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.deciding.judge_versions import NEWEST
from thidua.log.entry import write_recorded
from thidua.signing import Algorithm, SigningKey, parse_jws
from thidua.signing.jws import possession_proof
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

    def shown_checkpoint(self):
        root = root_of([leaf_hash(raw) for raw in self.shown])
        head = unsigned(self.founding.origin, len(self.shown), root)
        return head.signed(self._archive.signer.line(head.text)).note.encode()

    @override
    async def app(self, scope, receive, send):
        path = scope["path"]
        if path == "/empty":
            await respond(send, 200, "text/html", b"<title>No trustee is at work here</title>")
            return
        if self.shown and path == "/archive/checkpoint":
            body = self.shown_checkpoint()
        elif self.shown and (tile := re.match(r"/archive/tile/entries/(\d+)", path)):
            entries = self.shown[int(tile[1]) * 256 :][:256]
            body = b"".join(len(raw).to_bytes(2) + raw for raw in entries)
        else:
            await super().app(scope, receive, send)
            return
        await respond(send, 200, "application/octet-stream", body)

    @override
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

    def write(self, office, kind, data, subject=CYCLE):
        signer = self.signers[office]
        service = kind.split(".")[1]
        signer.heads.setdefault(service, self.site.door.head(signer.kid, service))
        jws = signer.sign(kind, subject, data, time=self.site.now)
        signer.entered(kind, jws)
        self.raw.append(write_recorded(to_ms(self.site.now), f"{service}/{NEWEST}", jws.encode()))

    def say(self, office, data):
        self.write(office, data.TYPE, data.model_dump(mode="json"))

    def add_key(self, office, name, subject="BVHTTDL", **data):
        """Write an event that adds a key, with which LCA's events are signed from then on."""
        key = SigningKey.generate(Algorithm.EDDSA)
        origin = self.site.founding.origin
        kid = data.get("new_kid", data["kid"])
        proof = possession_proof(key, origin, kid)
        data |= {"alg": "EdDSA", "spki": key.verifying_key.spki, "proof": proof}
        self.write(office, f"thidua.units.{name}", data, subject)
        self.signers["LCA"] = Publisher(origin, data.get("owner", "/units/LCA"), kid, key)
        return self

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


def key_from_a_service(log):
    log.add_key("service", "key-registered.v2", kid="LCA/9", owner="/units/LCA").open().finish()


def key_from_another_unit(log):
    log.add_key("HGI", "key-registered.v1", kid="LCA/9", owner="/units/LCA").open().finish()


def invitation_from_a_service(log):
    log.add_key("service", "invitation-issued.v1", kid="LCA/moi", owner="/units/LCA")
    log.add_key("LCA", "invitation-accepted.v1", kid="LCA/9", invitation="LCA/moi").open().finish()


def rotation_by_a_service(log):
    log.add_key("service", "key-rotated.v1", kid="LCA/1", new_kid="LCA/9").open().finish()


def rotation_with_a_key_of_the_same_id(log):
    log.add_key("service", "key-registered.v2", "KHAC", kid="LCA/1", owner="/services/ballots")
    log.add_key("LCA", "key-rotated.v1", kid="LCA/1", new_kid="LCA/9").open().finish()


def opening_without_the_last_drill(log):
    log.raw.pop()
    log.open(VOTERS).finish()


def draft_by_a_service(log):
    log.say("service", draft(ballot="khac"))
    log.open().finish()


def sum_of_an_open_box(log):
    log.open().vote().add_up()


def two_voters(log):
    log.open().vote(["LCA", "LCA", "LCH"]).close().add_up()


def box_below_the_quorum(log):
    log.open().vote(VOTERS[:-1]).close().add_up()


def late_vote(log):
    log.open().vote().close().vote(["SLA"]).add_up()


def sum_of_some_votes(log):
    log.open().vote().close().add_up(first=2)


def second_sum(log):
    log.open().finish().add_up(first=1)


def vote_with_another_units_credential(log):
    log.open().vote(["SLA"], sender="HGI").finish()


def registration_copied_from_another_unit(log):
    log.say("HGI", log.voters.register("CBG"))
    log.open().finish()


def credential_that_nobody_registered(log):
    log.voters.register("HGI")
    log.open().finish()


BEFORE_THE_VOTE = {
    key_from_a_service: "ballots may not give /units/LCA a key",
    key_from_another_unit: "HGI may not give /units/LCA a key",
    invitation_from_a_service: "may not give /units/LCA a key",
    rotation_by_a_service: "may not replace LCA/1",
    rotation_with_a_key_of_the_same_id: "LCA/1 is not (an active signing|a new) key",
    opening_without_the_last_drill: "a confirmation by each",
    draft_by_a_service: "election-drafted.*a unit",
    registration_with_another_key: "the signature of LCA/1 is invalid|given another signature",
    registration_copied_from_another_unit: "credential.*a proof by this member",
    credential_that_nobody_registered: "7 different",
}
"""The forgeries that a voter can notice too."""
FORGERIES = BEFORE_THE_VOTE | {
    sum_of_an_open_box: "a closed ballot|not closed",
    two_voters: "at least 3 votes",
    box_below_the_quorum: "box.*quorum",
    late_vote: "no vote after the closing",
    sum_of_some_votes: "the sum of the box",
    second_sum: "tally-encrypted",
    vote_with_another_units_credential: "vote 1.*/credential",
    invalid_vote: "vote 1.*/answers/0/individual_proofs/2",
    vote_with_a_false_total: "vote 1.*/answers/0/overall_proof",
    vote_with_a_false_blank: "vote 1.*/answers/0/blank_proof",
}
"""Each forgery, with a pattern for the fault that both the page and the command must name."""
