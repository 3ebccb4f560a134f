"""The decision rule embedded in an election's text, so that votes are valid only under that rule."""

from dataclasses import dataclass
from typing import Final, Literal, cast

from thidua.contracts.base import Share
from thidua.voting.canonical import integer, members, shown
from thidua.voting.faults import BallotFaultError

Base = Literal["members", "present", "ballots", "valid"]
Tie = Literal["revote", "lot", "chair", "rank"]

_BASES: Final = ("members", "present", "ballots", "valid")
_OPERATORS: Final[dict[Literal["at-least", "more-than"], str]] = {
    "at-least": ">=",
    "more-than": ">",
}
_TIES: Final = ("revote", "lot", "chair", "rank")
_MAX_VALUE: Final = 1000


@dataclass(frozen=True, slots=True)
class Rule:
    """
    An election's decision rule: the share of votes needed to pass, the quorum and the tie-breaker.

    *threshold* is the required share, and *base* selects the total from which that share is calculated.
    """

    base: Base
    threshold: Share
    quorum: Share
    tie: Tie = "revote"
    max_rounds: int = 2
    seats: int = 1

    def document(self) -> dict[str, object]:
        """Return the rule's JSON object, which is the election's ``x_rule`` field."""
        return {
            "base": self.base,
            "num": self.threshold.num,
            "den": self.threshold.den,
            "op": _OPERATORS[self.threshold.op],
            "quorum": {"num": self.quorum.num, "den": self.quorum.den},
            "tie": self.tie,
            "max_rounds": self.max_rounds,
            "seats": self.seats,
        }


def read_rule(value: object, path: str) -> Rule:
    """Parse *value* as a decision rule, or raise BallotFaultError."""
    names = ("base", "num", "den", "op", "quorum", "tie", "max_rounds", "seats")
    fields = members(value, path, *names)
    quorum = members(fields["quorum"], f"{path}/quorum", "num", "den")
    return Rule(
        base=cast("Base", _read_enum(fields["base"], f"{path}/base", _BASES)),
        threshold=_read_share(fields, path, str(fields["op"])),
        quorum=_read_share(quorum, f"{path}/quorum", ">="),
        tie=cast("Tie", _read_enum(fields["tie"], f"{path}/tie", _TIES)),
        max_rounds=integer(fields["max_rounds"], f"{path}/max_rounds", 1, _MAX_VALUE),
        seats=integer(fields["seats"], f"{path}/seats", 1, _MAX_VALUE),
    )


def _read_share(fields: dict[str, object], path: str, operator: str) -> Share:
    names = {written: name for name, written in _OPERATORS.items()}
    name = names[_read_enum(operator, f"{path}/op", tuple(names))]
    den = integer(fields["den"], f"{path}/den", 1, _MAX_VALUE)
    num = integer(fields["num"], f"{path}/num", 0, den)
    return Share(num=num, den=den, op=name)


def _read_enum(value: object, path: str, allowed: tuple[str, ...]) -> str:
    if not isinstance(value, str) or value not in allowed:
        raise BallotFaultError(path, " | ".join(allowed), shown(repr(value)))
    return value
