"""Trustee and voter desks for tests, with cheap key derivation, deterministic randomness and simulated crashes."""

from pathlib import Path
from random import Random

from tests.shared.voting.making import GROUP, Held, found
from thidua.custody.sealing import Cost
from thidua.custody.trustee import TrusteeDesk
from thidua.custody.voter import VoterDesk
from thidua.voting.group import RandomSource
from thidua.voting.key_generation import Party
from thidua.voting.questions import approve
from thidua.voting.trustees import Pedersen, Trustees

CHEAP = Cost(memory_kib=32, rounds=1, lanes=1)
PASSPHRASE = "bốn từ không ai đoán"
QUESTION = (approve("Danh hiệu?", ["A", "B"]),)


class Killed(BaseException):
    """A simulated kill of the process."""


def draw(count: int) -> bytes:
    return Random(count).randbytes(count)


def dying(after: int, seed: int = 1) -> RandomSource:
    """Return a random number function that simulates a crash after *after* calls."""
    left, random = after, Random(seed)

    def below(bound: int) -> int:
        nonlocal left
        left -= 1
        if left < 0:
            raise Killed
        return random.randrange(bound)

    return below


def trustee(folder: Path) -> TrusteeDesk:
    return TrusteeDesk(folder, draw, CHEAP)


def voter(folder: Path) -> VoterDesk:
    return VoterDesk(folder, draw, CHEAP)


def opened(voters: int = 3) -> Held:
    """Return an open election with a single trustee."""
    return found(voters, QUESTION)


def seated(folder: Path, held: Held) -> TrusteeDesk:
    """Return the desk of the trustee of *held*, with its key share stored and the election not yet confirmed."""
    desk = trustee(folder)
    desk.make(GROUP, held.election.uuid, (3, 2, 1), PASSPHRASE, Random(1).randrange)
    desk.keep_share(held.secrets[1], PASSPHRASE)
    return desk


def together(parties: list[Party], chance: RandomSource) -> tuple[list[int], Trustees]:
    """Run key generation among *parties* and return their secret keys and the trustees record."""
    certificates = [party.certificate(chance) for party in parties]
    exponents = [party.exponents() for party in parties]
    secrets = [
        party.secret_key([sender.share_for(party.index) for sender in parties], exponents)
        for party in parties
    ]
    group = Pedersen(
        parties[0].threshold,
        tuple(certificates),
        tuple(party.commitment(chance) for party in parties),
        tuple(party.approval(certificates, chance) for party in parties),
        tuple(
            party.member_key(secret, chance) for party, secret in zip(parties, secrets, strict=True)
        ),
    )
    return secrets, Trustees((group,))
