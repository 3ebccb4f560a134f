"""A test server for the voting page, with one ballot and a fake door that checks each vote as the service does."""

import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import timedelta
from functools import cache
from typing import Any, Final, override

from services.ballots.page.setup import (
    CREDENTIAL_DIGITS,
    BallotBoxVote,
    BallotProgress,
    BallotSetup,
    OtherBallot,
    VoteLookup,
    Voter,
)
from services.ballots.page.site import page_routes
from tests.shared.server.browser.door import PROBLEM, Answer, Chains, Served, body_of, respond
from tests.shared.voting.making import Held, found
from tests.support.clock import real_now
from thidua.clock import parse_instant
from thidua.contracts.secret_ballots import CredentialRegistered, SecretVoteCast, TrackerChecked
from thidua.deciding.registry import Key
from thidua.refusals import Code, problem
from thidua.signing import Algorithm, SigningKey
from thidua.voting.ballots import check_ballot, read_ballot
from thidua.voting.credentials import check_registration
from thidua.voting.proofs import read_proof
from thidua_server.service.embedded_redis import LOOPBACK, free_port
lazy from thidua.voting.questions import Question

SUBJECT: Final = "BVHTTDL/BGPB/2026"
BALLOT: Final = "co-thi-dua"
UNITS: Final = {
    "LCA": "Sở VHTTDL Lào Cai",
    "HGI": "Sở VHTTDL Hà Giang",
    "CBG": "Sở VHTTDL Cao Bằng",
}
ORIGIN: Final = "so.example.vn/p0"


@dataclass
class Desk(Served):
    """A running voting page; ``events`` lists what its door accepted, and ``turn`` can intercept a request to the door."""

    held: Held
    keys: dict[str, SigningKey]
    setup: dict[str, Any]
    requests: list[str] = field(default_factory=list)
    bodies: list[bytes] = field(default_factory=list)
    running: list[dict[str, Any]] = field(default_factory=list)
    others: list[OtherBallot] = field(default_factory=list)
    awaited_trustees: list[str] = field(default_factory=list)
    missing: set[str] = field(default_factory=set)
    box: dict[str, BallotBoxVote] = field(default_factory=dict)
    """The votes in the ballot box, by tracker."""
    read_to: int | None = None
    """The log position that the page's service has read up to; ``None`` means all accepted events."""
    turn: Callable[[str, bytes], tuple[int, dict[str, Any] | None] | None] | None = None
    port: int = field(default_factory=free_port)
    _routes: dict[str, Any] = field(init=False)
    _chains: Chains = field(init=False)

    def __post_init__(self) -> None:
        self._chains = Chains(self.keys, self._accept)
        self._routes = dict(
            page_routes(lambda *_: self.setup, self._progress, self._look, lambda: self.running, "")
        )

    def lose_the_next_answer(self) -> list[bytes]:
        """Make the door accept the next event but drop its response; return the list that will receive that event."""
        lost: list[bytes] = []

        def losing(path: str, body: bytes) -> tuple[int, None] | None:
            if path == "/v1/events" and not lost:
                lost.append(body)
                self.take(body)
                return 502, None
            return None

        self.turn = losing
        return lost

    @property
    def url(self) -> str:
        """The URL of the ballot's page."""
        return f"http://{LOOPBACK}:{self.port}/bo-phieu?nam={SUBJECT}&phieu={BALLOT}"

    @property
    def events(self) -> list[Any]:
        """The data of the events that the door accepted, in order."""
        return [envelope.data for envelope in self._chains.events]

    def take(self, token: bytes) -> Answer:
        """Submit a signed event to the fake door and return its response."""
        return self._chains.take(token)

    @override
    async def app(self, scope: Any, receive: Any, send: Any) -> None:
        """Serve the page's routes and the two door routes that the page uses."""
        self.requests.append(f"{scope['method']} {scope['path']}?{scope['query_string'].decode()}")
        routes = self._routes
        if scope["path"] in routes and scope["path"] not in self.missing:
            await routes[scope["path"]](scope, receive, send)
            return
        body = await body_of(receive)
        self.bodies.append(body)
        intercepted = self.turn(scope["path"], body) if self.turn else None
        status, document = intercepted or self._chains.answer(scope["path"], body)
        payload = b"<html>" if document is None else json.dumps(document).encode()
        await respond(send, status, PROBLEM if status >= 400 else "application/json", payload)

    def _progress(self, _subject, _ballot):
        registered = [row for row in self.setup["roll"] if row["credential"]]
        return BallotProgress(
            self.setup["state"],
            self.setup["closes"] and parse_instant(self.setup["closes"]),
            {row["unit"]: row["credential"][-CREDENTIAL_DIGITS:] for row in registered},
            {row["unit"]: row["votes"] for row in registered},
            self.others,
            self.awaited_trustees,
        ).to_json_dict()

    def _look(self, _subject: str, _ballot: str, tracker: str) -> dict[str, Any]:
        position = len(self.events) if self.read_to is None else self.read_to
        known = position >= len(self.events)
        vote = self.box.get(tracker) if known else None
        return VoteLookup(self.held.election.fingerprint, position, vote).to_json_dict()

    def _accept(self, kid: str, data: Any) -> dict[str, Any] | None:
        unit = kid.partition("/")[0]
        election = self.held.election
        if isinstance(data, TrackerChecked):
            vote = self.box[data.tracker]
            assert (data.ballot, vote.unit) == (BALLOT, unit)
            if vote.checked:
                return problem(Code.ALREADY_DONE, {"what": f"tracker-checked {data.tracker}"})
            self.box[data.tracker] = replace(vote, checked=True)
            return None
        if isinstance(data, SecretVoteCast):
            ballot = read_ballot(election, data.vote)
            check_ballot(election, ballot)
            assert ballot.tracker == data.tracker
            [voter] = [row for row in self.setup["roll"] if row["unit"] == unit]
            assert (str(ballot.credential), data.sequence) == (
                voter["credential"],
                voter["votes"] + 1,
            )
            voter["votes"] += 1
            self.box = {
                tracker: replace(vote, state="replaced") if vote.unit == unit else vote
                for tracker, vote in self.box.items()
            }
            boxed = BallotBoxVote(unit, data.sequence, "counts", checked=False, text=data.vote)
            self.box[data.tracker] = boxed
            self.held.ballots.append(ballot)
            self.held.writer.ballot(ballot.text)
        else:
            assert isinstance(data, CredentialRegistered)
            group = election.group
            public = group.element(data.credential, "credential")
            proof = read_proof(group, data.proof.model_dump(), "proof")
            check_registration(group, election.uuid, unit, public, proof)
            [voter] = [row for row in self.setup["roll"] if row["unit"] == unit]
            voter["credential"] = data.credential
        return None


@cache
def _signing_key(algorithm: Algorithm) -> SigningKey:
    """Return one key per algorithm for all tests, because generating an RSA key is slow."""
    return SigningKey.generate(algorithm)


def desk(
    questions: Sequence[Question],
    *,
    bound: Mapping[str, Any] | None = None,
    shape: Sequence[Any] = (1,),
    **changed: Any,
) -> Desk:
    """
    Return a test server with an open ballot on *questions* and three units, with an ES256, an Ed25519 and an RSA key.

    *bound* adds fields to the election's text, *shape* describes the trustees as for `appoint`, and *changed*
    overrides fields of the set-up.
    """
    more = {
        "x_ballot": f"{SUBJECT}/{BALLOT}",
        "x_about": "flag",
        "x_roll": sorted(UNITS),
        "x_revote": "last",
        **(bound or {}),
    }
    held = found(len(UNITS), questions, shape, more=more)
    keys: dict[str, SigningKey] = {}
    registered: dict[str, list[Key]] = {}
    for unit, alg in zip(UNITS, Algorithm, strict=False):
        kid = f"{unit}/ban-phieu"
        keys[kid] = _signing_key(alg)
        spki = keys[kid].verifying_key.spki
        registered[unit] = [Key(kid, f"/units/{unit}", alg.value, spki)]
    roll = [
        Voter(unit, name, str(credential.public), 0)
        for (unit, name), credential in zip(UNITS.items(), held.credentials, strict=True)
    ]
    setup = BallotSetup(
        subject=SUBJECT,
        ballot=BALLOT,
        matter=("Cờ thi đua của Bộ", "Ministry's emulation flag"),
        state="open",
        clock=real_now(),
        closes=real_now() + timedelta(hours=2),
        repeat="last",
        election=held.election.text,
        trustees=held.trustees.text,
        fingerprint=held.election.fingerprint,
        roll=roll,
        keys=registered,
        authority="Bộ Văn hóa, Thể thao và Du lịch",
        cluster="Cụm Biên giới phía Bắc, năm 2020",
        root_spki="goc",
    )
    document = replace(setup, **changed).to_json_dict(origin=ORIGIN, sandbox=False, door_url="")
    return Desk(held, keys, document)
