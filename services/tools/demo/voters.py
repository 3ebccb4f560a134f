"""
Simulated trustees and voters of a secret ballot, all in one process, for use in a sandbox.

In production each participant has a separate client, and nobody has all of these secrets.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from thidua.contracts import secret_ballots as s
from thidua.voting import rounds
from thidua.voting.ballots import make_ballot
from thidua.voting.canonical import hex_hash, written
from thidua.voting.credentials import (
    Credential,
    draw_credential,
    open_credential,
    prove_registration,
)
from thidua.voting.drill import pass_drill
from thidua.voting.election import Election
from thidua.voting.group import BELENIOS_2048, RandomSource
from thidua.voting.key_generation import Party, draw_party
from thidua.voting.proofs import Proof
from thidua.voting.questions import Choice
from thidua.voting.sealing import SealedShare, open_share, seal_share
from thidua.voting.tally import EncryptedTally, decrypt_partially
from thidua.voting.trustees import Trustees

GROUP = BELENIOS_2048.with_tables(BELENIOS_2048.g)


@dataclass(slots=True)
class SimulatedTrustees:
    """The simulated trustees who jointly hold the decryption key of the election described by ``draft``."""

    draft: s.ElectionDrafted
    chance: RandomSource = field(repr=False)
    seats: tuple[rounds.Place, ...] = ()
    secrets: dict[int, int] = field(default_factory=dict, repr=False)
    trustees: Trustees | None = None
    _parties: dict[int, Party] = field(default_factory=dict, repr=False)

    def __post_init__(self) -> None:
        """Generate every trustee's secrets."""
        self.seats = rounds.places(self.draft.trustees)
        self._parties = {
            seat.owner: draw_party(GROUP, seat.size, seat.threshold, seat.index, self.chance)
            for seat in self.seats
        }

    def trustee_source_uri(self, owner: int) -> str:
        """Return the unit or authority that publishes a trustee's events, as a CloudEvents ``source``."""
        return self.seats[owner - 1].source

    @property
    def election_public_key(self) -> int:
        """The election's public key."""
        return self._ensure_trustees().election_key(GROUP)

    def key_generation_events(self) -> Iterator[s.TrusteeEvent]:
        """Yield every message of the four key-generation rounds, in a valid order."""
        name = self.draft.ballot
        messages = [
            s.TrusteePublished(
                ballot=name,
                owner=owner,
                certificate=written(party.certificate(self.chance).document()),
                coefexps=written(party.commitment(self.chance).document()),
            )
            for owner, party in self._parties.items()
        ]
        for message in messages:
            yield s.TrusteeCommitted(
                ballot=name,
                owner=message.owner,
                certificate=hex_hash(message.certificate),
                coefexps=hex_hash(message.coefexps),
            )
        yield from messages
        published = {message.owner: rounds.published(message, GROUP) for message in messages}
        sealed = {seat.owner: self._encrypt_key_shares(seat, published) for seat in self.seats}
        yield from sealed.values()
        confirmed = {seat.owner: self._confirm_key(seat, published, sealed) for seat in self.seats}
        yield from confirmed.values()
        by_owner = {message.owner: message for message in messages}
        self.trustees = rounds.trustees_of(GROUP, self.seats, by_owner, sealed, confirmed)

    def prove_test_decryption(
        self, name: str, uuid: str, fingerprint: str, owner: int
    ) -> s.TrusteeDrillPassed:
        """Return a trustee's proof that its share of the decryption key works for the named ballot."""
        passed = pass_drill(GROUP, uuid, self._ensure_trustees(), self.secrets[owner], self.chance)
        return s.TrusteeDrillPassed(
            ballot=name,
            owner=owner,
            fingerprint=fingerprint,
            factor=str(passed.factor),
            proof=proof_to_event_data(passed.proof),
        )

    def decrypt(
        self, name: str, election: Election, tally: EncryptedTally, owner: int
    ) -> s.PartiallyDecrypted:
        """Return one trustee's partial decryption of the encrypted vote totals."""
        partial = decrypt_partially(election, tally, self.secrets[owner], self.chance)
        return s.PartiallyDecrypted(ballot=name, owner=owner, decryption=partial.text)

    def _ensure_trustees(self) -> Trustees:
        if self.trustees is None:
            for _ in self.key_generation_events():
                pass
        trustees = self.trustees
        if trustees is None:
            msg = "no key generation"
            raise RuntimeError(msg)
        return trustees

    def _encrypt_key_shares(
        self, seat: rounds.Place, published: Mapping[int, rounds.Published]
    ) -> s.TrusteeSharesSealed:
        party = self._parties[seat.owner]
        peers = [published[owner] for owner in seat.peers]
        approval = party.approval([peer.certificate for peer in peers], self.chance)
        boxes = [
            seal_share(
                GROUP,
                self.draft.uuid,
                (seat.owner, owner),
                peer.reading_key,
                party.share_for(index),
                self.chance,
            )
            for index, (owner, peer) in enumerate(zip(seat.peers, peers, strict=True), 1)
        ]
        return s.TrusteeSharesSealed(
            ballot=self.draft.ballot,
            owner=seat.owner,
            approval=proof_to_event_data(approval),
            shares=tuple(s.SealedShare(ephemeral=str(b.ephemeral), box=b.box) for b in boxes),
        )

    def _confirm_key(
        self,
        seat: rounds.Place,
        published: Mapping[int, rounds.Published],
        sealed: Mapping[int, s.TrusteeSharesSealed],
    ) -> s.TrusteeKeyConfirmed:
        party = self._parties[seat.owner]
        shares = []
        for owner in seat.peers:
            box = sealed[owner].shares[seat.index - 1]
            share = SealedShare(int(box.ephemeral), box.box)
            route = (owner, seat.owner)
            opened = open_share(GROUP, self.draft.uuid, route, party.reading_secret, share)
            shares.append(opened)
        peers = [published[owner].coefficients for owner in seat.peers]
        secret = self.secrets[seat.owner] = party.secret_key(shares, peers)
        key = party.member_key(secret, self.chance)
        return s.TrusteeKeyConfirmed(
            ballot=self.draft.ballot,
            owner=seat.owner,
            public_key=str(key.key.public),
            proof=proof_to_event_data(key.key.proof),
            signature=proof_to_event_data(key.signature),
        )


@dataclass(slots=True)
class Voters:
    """The simulated voters of one election, each with its own credential."""

    name: str
    uuid: str
    chance: RandomSource = field(repr=False)
    credentials: dict[str, Credential] = field(default_factory=dict, repr=False)
    texts: list[str] = field(default_factory=list, repr=False)
    cast: dict[str, int] = field(default_factory=dict)

    def register(self, unit: str) -> s.CredentialRegistered:
        """Generate a credential for *unit* and return its registration event."""
        text = draw_credential(self.chance)
        self.texts.append(text)
        credential = open_credential(GROUP, self.uuid, text)
        self.credentials[unit] = credential
        proof = prove_registration(GROUP, self.uuid, unit, credential, self.chance)
        return s.CredentialRegistered(
            ballot=self.name, credential=str(credential.public), proof=proof_to_event_data(proof)
        )

    def vote(self, unit: str, election: Election, choices: Sequence[Choice]) -> s.SecretVoteCast:
        """Encrypt *choices* and return the next vote event of *unit*."""
        ballot = make_ballot(election, self.credentials[unit], choices, self.chance)
        self.cast[unit] = self.cast.get(unit, 0) + 1
        return s.SecretVoteCast(
            ballot=self.name, vote=ballot.text, tracker=ballot.tracker, sequence=self.cast[unit]
        )


def proof_to_event_data(proof: Proof) -> s.Proof:
    """Convert a proof to its representation in events."""
    return s.Proof(challenge=str(proof.challenge), response=str(proof.response))
