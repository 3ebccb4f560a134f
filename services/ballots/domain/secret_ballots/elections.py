"""State of a secret ballot's trustees, credentials, votes and count, built from logged events without revalidation."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import Self

from thidua.contracts import secret_ballots as s
from thidua.voting.rounds import Place


@dataclass(frozen=True, slots=True)
class KeyGenerationState:
    """
    The state of a distributed key generation: each round's messages, keyed by trustee number.

    ``uuid`` identifies the election for which the keys were generated.
    """

    uuid: str
    seats: tuple[Place, ...]
    committed: Mapping[int, s.TrusteeCommitted] = field(default_factory=dict)
    published: Mapping[int, s.TrusteePublished] = field(default_factory=dict)
    sealed: Mapping[int, s.TrusteeSharesSealed] = field(default_factory=dict)
    confirmed: Mapping[int, s.TrusteeKeyConfirmed] = field(default_factory=dict)
    destroyed: frozenset[int] = frozenset()

    @property
    def is_complete(self) -> bool:
        """Whether every trustee has confirmed its key."""
        return len(self.confirmed) == len(self.seats)


@dataclass(frozen=True, slots=True)
class Election:
    """
    The cryptographic state of a secret ballot, starting with its draft.

    Once the ballot is opened, the `Ballot` of the same name holds its other state. ``votes`` lists each
    member's votes in log order, including replaced ones. ``checked`` holds the trackers that voters have
    confirmed finding.
    """

    draft: s.ElectionDrafted
    drafted_by: str
    keys: KeyGenerationState
    fixed: s.ElectionFixed | None = None
    drilled: frozenset[int] = frozenset()
    credentials: Mapping[str, str] = field(default_factory=dict)
    opened: s.ElectionOpened | None = None
    votes: Mapping[str, tuple[s.SecretVoteCast, ...]] = field(default_factory=dict)
    checked: frozenset[str] = frozenset()
    tally: s.TallyEncrypted | None = None
    decrypted: Mapping[int, str] = field(default_factory=dict)
    result: s.ResultPublished | None = None
    voided_at: datetime | None = None
    missed_decryption: bool = field(default=False, compare=False)
    is_drafted_in_session: bool = field(default=False, compare=False)

    @property
    def is_voided(self) -> bool:
        """Whether the election was voided."""
        return self.voided_at is not None

    def voided(self, at: datetime) -> Election:
        """Return this election as voided at the time *at*."""
        return replace(self, voided_at=at)

    def find_trustee_position(self, owner: int) -> Place | None:
        """
        Return the position of a trustee within the trustee groups, or ``None`` if there is no such trustee.

        The argument *owner* is the trustee's number, starting at 1.
        """
        return self.keys.seats[owner - 1] if owner <= len(self.keys.seats) else None


@dataclass(frozen=True, kw_only=True)
class State:
    """The secret ballots of a cycle, by name."""

    elections: Mapping[str, Election] = field(default_factory=dict)

    def with_election(self, election: Election) -> Self:
        """Return this state with *election* added or replaced."""
        return replace(self, elections={**self.elections, election.draft.ballot: election})
