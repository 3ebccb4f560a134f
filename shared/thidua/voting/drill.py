"""The decryption drill, in which each trustee decrypts a test value before voting opens to prove it has its key share."""

from dataclasses import dataclass

from thidua.refusals.fact_phrases import Shape
from thidua.voting.canonical import hex_hash, members, parse, require_canonical, written
from thidua.voting.faults import BallotFaultError
from thidua.voting.proofs import Proof, knowledge_holds, prove_knowledge, read_proof
from thidua.voting.trustees import Trustees
lazy from thidua.voting.group import Group, RandomSource


@dataclass(frozen=True, slots=True)
class Drill:
    """
    A trustee's partial decryption of a test value, with the proof that the trustee's key produced it.

    The test value is ``g^r`` for an r that anybody can compute. Decrypting it therefore reveals nothing, and
    nobody can substitute a real vote for it.
    """

    factor: int
    proof: Proof

    @property
    def text(self) -> str:
        """The drill response serialised as canonical JSON."""
        return written({"factor": str(self.factor), "proof": self.proof.document()})


def pass_drill(
    group: Group, uuid: str, trustees: Trustees, secret: int, chance: RandomSource
) -> Drill:
    """Decrypt an election's test value with a key holder's private key, to prove that the key is still available."""
    element = _derive_test_value_to_decrypt(group, uuid, trustees)
    prefix = _proof_prefix(uuid, trustees, group.secret_power(group.g, secret))
    proof = prove_knowledge(group, prefix, [group.g, element], secret, chance)
    return Drill(group.secret_power(element, secret), proof)


def read_drill(group: Group, uuid: str, trustees: Trustees, owner: int, text: str) -> Drill:
    """
    Parse and verify a key holder's decryption of the test value; the argument *owner* is the key holder's number.

    If it is invalid, raise BallotFaultError with a path that starts with that number.
    """
    path, keys = f"trustee {owner}", trustees.keys()
    if not 1 <= owner <= len(keys):
        raise BallotFaultError(path, Shape.TRUSTEE_FROM_1_TO(len(keys)), f"{owner}")
    fields = members(parse(text, path), path, "factor", "proof")
    drill = Drill(
        group.element(fields["factor"], f"{path}/factor"),
        read_proof(group, fields["proof"], f"{path}/proof"),
    )
    require_canonical(text, parse(drill.text, path), path)
    public = keys[owner - 1]
    powers = [
        (group.g, public),
        (_derive_test_value_to_decrypt(group, uuid, trustees), drill.factor),
    ]
    if not knowledge_holds(group, _proof_prefix(uuid, trustees, public), powers, drill.proof):
        raise BallotFaultError(f"{path}/proof", Shape.PROOF_THAT_HOLDS, Shape.ONE_THAT_DOES_NOT)
    return drill


def _derive_test_value_to_decrypt(group: Group, uuid: str, trustees: Trustees) -> int:
    exponent = group.challenge(f"drill-element|{uuid}|{hex_hash(trustees.text)}|", [])
    return group.power(group.g, exponent)


def _proof_prefix(uuid: str, trustees: Trustees, public: int) -> str:
    return f"drill|{uuid}|{hex_hash(trustees.text)}|{public}|"
