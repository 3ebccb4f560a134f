"""A trustee's side of distributed key generation: choosing the next message from the messages already in the log."""

from dataclasses import dataclass
from typing import Any, Final

from thidua.contracts import secret_ballots as s
from thidua.errors import StopError
from thidua.language import both
from thidua.voting.canonical import hex_hash
from thidua.voting.drill import pass_drill
from thidua.voting.group import BELENIOS_2048 as GROUP
from thidua.voting.group import RandomSource
from thidua.voting.rounds import Place, Published, check_published, check_shares, published
from thidua.voting.sealing import SealedShare, open_share, seal_share
lazy from thidua.contracts.base import EventData
lazy from thidua.custody.election_state import ElectionEvents
lazy from thidua.custody.trustee import TrusteeDesk
lazy from thidua.voting.key_generation import Party
lazy from thidua.voting.proofs import Proof
lazy from thidua.voting.trustees import Trustees

_PUBLIC_TEXT_NAMES: Final = ("certificate", "coefexps")


class OtherKeysError(StopError):
    """The log has a message in this trustee's name that this machine did not create; the signing key may be compromised."""

    remedy = both(
        "Khóa ký có thể đã lộ, hoặc khóa được tạo ở máy khác. Báo chủ trì; hủy cuộc bầu và làm lại.",
        "The signing key may be compromised, or the keys were generated on another machine. Have the ballot voided.",
    )

    def __init__(self, owner: int, what: str) -> None:
        super().__init__(
            both(
                f"người giữ khóa {owner}: sổ ghi {what} khác với máy này",
                f"the log has a different {what} from this trustee",
            )
        )


@dataclass(frozen=True, slots=True)
class Step:
    """
    The next step that a key holder (trustee) must take in generating an election's keys.

    The field ``says`` holds the event to publish, if there is one. Otherwise the field ``waits`` lists the
    trustees to wait for. Both are empty when the trustee is done.
    """

    says: EventData | None = None
    waits: tuple[int, ...] = ()


def next_step(
    keys: ElectionEvents, place: Place, desk: TrusteeDesk, passphrase: str, chance: RandomSource
) -> Step:
    """
    Return the next step that a key holder (trustee) must take in generating an election's keys.

    The argument *place* identifies the trustee. Raise BallotFaultError if a trustee's message or key share is
    invalid; the error names that trustee. May also raise :class:`OtherKeysError` or ``WrongPassphraseError``.
    """
    shape = (place.size, place.threshold, place.index)
    desk.make(GROUP, keys.draft.uuid, shape, passphrase, chance)
    builder = _KeyGenerationMessageBuilder(keys, place, desk, passphrase, chance)
    for messages, build_message in (
        (keys.committed, builder.build_hash_commitment),
        (keys.published, builder.build_public_data),
        (keys.sealed, builder.build_encrypted_shares),
        (keys.confirmed, builder.build_confirmation),
    ):
        own_message = messages.get(place.owner)
        if own_message is None:
            return Step(says=build_message())
        if own_message != build_message():
            raise OtherKeysError(place.owner, own_message.TYPE)
        missing = tuple(trustee.owner for trustee in keys.places if trustee.owner not in messages)
        if missing:
            return Step(waits=missing)
    return Step()


def drilled(
    told: ElectionEvents,
    trustees: Trustees,
    place: Place,
    desk: TrusteeDesk,
    passphrase: str,
    chance: RandomSource,
) -> s.TrusteeDrillPassed:
    """
    Build the ``TrusteeDrillPassed`` event, which proves that the trustee's key share can decrypt a test value.

    Raise ``NotConfirmedError`` if the trustee has not confirmed the election, or ``WrongPassphraseError``.
    """
    uuid = told.draft.uuid
    fingerprint = desk.record.confirmed(uuid)

    def make_drill_response() -> str:
        passed = pass_drill(GROUP, uuid, trustees, desk.share(passphrase), chance)
        return s.TrusteeDrillPassed(
            ballot=told.draft.ballot,
            owner=place.owner,
            fingerprint=fingerprint,
            factor=str(passed.factor),
            proof=_to_event_proof(passed.proof),
        ).model_dump_json()

    return s.TrusteeDrillPassed.model_validate_json(desk.say(f"drill:{uuid}", make_drill_response))


@dataclass(frozen=True, slots=True)
class _KeyGenerationMessageBuilder:
    keys: ElectionEvents
    place: Place
    desk: TrusteeDesk
    passphrase: str
    chance: RandomSource

    @property
    def _common_fields(self) -> dict[str, Any]:
        return {"ballot": self.keys.draft.ballot, "owner": self.place.owner}

    def build_hash_commitment(self) -> s.TrusteeCommitted:
        certificate, coefexps = (hex_hash(self.desk.text(name)) for name in _PUBLIC_TEXT_NAMES)
        return s.TrusteeCommitted(**self._common_fields, certificate=certificate, coefexps=coefexps)

    def build_public_data(self) -> s.TrusteePublished:
        certificate, coefexps = (self.desk.text(name) for name in _PUBLIC_TEXT_NAMES)
        return s.TrusteePublished(**self._common_fields, certificate=certificate, coefexps=coefexps)

    def build_encrypted_shares(self) -> s.TrusteeSharesSealed:
        return s.TrusteeSharesSealed.model_validate_json(
            self.desk.say("sealed", self._build_sealed_shares)
        )

    def build_confirmation(self) -> s.TrusteeKeyConfirmed:
        return s.TrusteeKeyConfirmed.model_validate_json(
            self.desk.say("confirmed", self._build_key_confirmation)
        )

    def _verify_group_members_public_data(self) -> list[Published]:
        """
        Return the public keys and coefficients of the trustees in this trustee's group.

        Each trustee's data is first checked against the hashes that it published in the first round.
        """
        for place in self.keys.places:
            owner = place.owner
            check_published(GROUP, place, self.keys.committed[owner], self.keys.published[owner])
        return [published(self.keys.published[owner], GROUP) for owner in self.place.peers]

    def _build_sealed_shares(self) -> str:
        peers, party = self._verify_group_members_public_data(), self._load_trustee_secrets()
        uuid, owner = self.keys.draft.uuid, self.place.owner
        shares = [
            seal_share(
                GROUP, uuid, (owner, to), peer.reading_key, party.share_for(index), self.chance
            )
            for index, (to, peer) in enumerate(zip(self.place.peers, peers, strict=True), 1)
        ]
        message = s.TrusteeSharesSealed(
            **self._common_fields,
            approval=_to_event_proof(
                party.approval([each.certificate for each in peers], self.chance)
            ),
            shares=tuple(
                s.SealedShare(ephemeral=str(each.ephemeral), box=each.box) for each in shares
            ),
        )
        return message.model_dump_json()

    def _build_key_confirmation(self) -> str:
        peers, party = self._verify_group_members_public_data(), self._load_trustee_secrets()
        uuid, owner = self.keys.draft.uuid, self.place.owner
        shares = []
        for sender in self.place.peers:
            sent = self.keys.sealed[sender]
            check_shares(GROUP, self.keys.places[sender - 1], peers, sent)
            box = sent.shares[self.place.index - 1]
            sealed = SealedShare(int(box.ephemeral), box.box)
            shares.append(open_share(GROUP, uuid, (sender, owner), party.reading_secret, sealed))
        secret = party.secret_key(shares, [each.coefficients for each in peers])
        self.desk.keep_share(secret, self.passphrase)
        member_key = party.member_key(secret, self.chance)
        message = s.TrusteeKeyConfirmed(
            **self._common_fields,
            public_key=str(member_key.key.public),
            proof=_to_event_proof(member_key.key.proof),
            signature=_to_event_proof(member_key.signature),
        )
        return message.model_dump_json()

    def _load_trustee_secrets(self) -> Party:
        return self.desk.party(self.passphrase)


def _to_event_proof(proof: Proof) -> s.Proof:
    return s.Proof(**proof.document())
