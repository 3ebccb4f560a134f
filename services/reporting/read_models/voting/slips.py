"""A ballot's slips, which its tally does not tell apart from written opinions and from units that had no slip."""

from dataclasses import dataclass

from services.reporting.read_models.secret_ballots.secret_queries import registered_units
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from services.reporting.read_models.voting.ballot_queries import Ballot


@dataclass(frozen=True, slots=True)
class SlipCount:
    """
    The figures of a counted ballot: ``returned`` + ``added`` = ``valid`` + ``invalid``.

    ``added`` is the number of written opinions that count besides the slips. In a roll call, ``issued`` is the
    number of units that could vote, and ``returned`` that of the answers, written ones too.
    """

    issued: int
    returned: int
    added: int
    valid: int
    invalid: int


def count_registered(read: ReadSnapshot, cycle: str, ballot: Ballot) -> int:
    """Return the slips of an electronic ballot. Its tally counts the whole roll, but only registered units had one."""
    return len(registered_units(read, cycle, ballot.ballot).intersection(ballot.roll))


def count_slips(read: ReadSnapshot, cycle: str, ballot: Ballot) -> SlipCount | None:
    """Return the slips of a ballot, or ``None`` until it is counted."""
    if ballot.issued is None or ballot.returned is None or ballot.valid is None:
        return None
    added = 0
    if ballot.mode == "paper":
        # The tally counts each written opinion as a slip that was issued and returned.
        added = ballot.written or 0
    issued = ballot.issued - added
    if ballot.mode == "secret":
        issued = count_registered(read, cycle, ballot)
    invalid = sum(ballot.invalid.values())
    return SlipCount(issued, ballot.returned - added, added, ballot.valid, invalid)
