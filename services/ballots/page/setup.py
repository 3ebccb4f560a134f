"""The public data of a secret ballot and its votes, in the JSON structure that the voting page validates strictly."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from datetime import datetime
from typing import Any, Final, Literal, TypeAlias

from thidua.clock import format_instant
lazy from thidua.deciding.registry import Key

VERSION: Final = 2
CREDENTIAL_DIGITS: Final = 16
"""Enough of a public credential to notice that it was replaced."""
VoteStatus: TypeAlias = Literal["counts", "replaced", "void"]
"""The status of a cast vote: counted, replaced by a later vote, or void."""


@dataclass(frozen=True, slots=True)
class Voter:
    """A unit on the voter roll, with its current name, public credential (if any) and number of votes cast."""

    unit: str
    name: str
    credential: str | None
    votes: int


@dataclass(frozen=True, slots=True)
class RunningBallot:
    """A secret ballot that currently accepts registrations or votes, with the names of its authority and cluster."""

    subject: str
    ballot: str
    matter: tuple[str, str]
    state: Literal["registering", "open"]
    authority: str
    cluster: str

    def to_json_dict(self) -> dict[str, Any]:
        """Return the JSON object that the voting page reads."""
        return {
            "subject": self.subject,
            "ballot": self.ballot,
            "matter": {"vi": self.matter[0], "en": self.matter[1]},
            "state": self.state,
            "authority": self.authority,
            "cluster": self.cluster,
        }


@dataclass(frozen=True, slots=True)
class OtherBallot:
    """Another ballot of the same year that accepts registrations or votes."""

    ballot: str
    matter: tuple[str, str]
    round: int
    state: Literal["registering", "open"]
    is_secret: bool


@dataclass(frozen=True, slots=True)
class BallotProgress:
    """
    The part of a ballot's setup that changes, which every open page asks for every few seconds.

    It is the same for all voters. ``credentials`` has the last digits of each registered unit's public credential.
    """

    state: Literal["registering", "open", "closed"]
    closes: datetime | None
    credentials: Mapping[str, str]
    votes: Mapping[str, int]
    others: Sequence[OtherBallot]
    awaited_trustees: Sequence[str]

    def to_json_dict(self) -> dict[str, Any]:
        """Return the JSON object that the voting page reads."""
        return {
            "state": self.state,
            "awaited_trustees": list(self.awaited_trustees),
            "closes": self.closes and format_instant(self.closes),
            "credentials": dict(self.credentials),
            "votes": dict(self.votes),
            "others": [asdict(other) for other in self.others],
        }


@dataclass(frozen=True, slots=True)
class BallotBoxVote:
    """A cast vote: its unit, sequence number, status, ciphertext, and whether the unit confirmed its tracking code."""

    unit: str
    sequence: int
    state: VoteStatus
    checked: bool
    text: str


@dataclass(frozen=True, slots=True)
class VoteLookup:
    """
    The result of looking up a vote by its tracking code. ``fingerprint`` identifies the election.

    ``position`` is the log position at which the lookup was made.
    """

    fingerprint: str
    position: int
    vote: BallotBoxVote | None

    def to_json_dict(self) -> dict[str, Any]:
        """Return the JSON object that the voting page reads."""
        return asdict(self)


@dataclass(frozen=True, slots=True)
class BallotSetup:
    """
    The public data of one secret ballot, as sent to the voting page.

    ``matter`` is the question's label in Vietnamese and English. ``election`` is the exact text that defines
    the election, and ``fingerprint`` is its hash. ``trustees`` is the exact record of who can decrypt the
    tally. ``clock`` is the time of the log's last entry.
    """

    subject: str
    ballot: str
    matter: tuple[str, str]
    state: Literal["registering", "open", "closed"]
    clock: datetime
    closes: datetime | None
    repeat: Literal["first", "last"]
    election: str
    trustees: str
    fingerprint: str
    roll: Sequence[Voter]
    keys: Mapping[str, Sequence[Key]]
    """The active signing keys of each unit on the voter roll."""
    authority: str
    """The authority's name."""
    cluster: str
    """The cluster's name with the year."""
    root_spki: str
    """The log's first public key, which the page needs to derive the keys of a sign-in code."""

    def to_json_dict(self, *, origin: str, sandbox: bool, door_url: str) -> dict[str, Any]:
        """Return the JSON object that the voting page reads."""
        return {
            "version": VERSION,
            "origin": origin,
            "root": self.root_spki,
            "sandbox": sandbox,
            "subject": self.subject,
            "authority": self.authority,
            "cluster": self.cluster,
            "ballot": self.ballot,
            "matter": {"vi": self.matter[0], "en": self.matter[1]},
            "state": self.state,
            # A sandbox has a simulated time, which the page must use instead of the browser's clock.
            "clock": format_instant(self.clock) if sandbox else None,
            "closes": None if self.closes is None else format_instant(self.closes),
            "repeat": self.repeat,
            "door": door_url,
            "election": self.election,
            "trustees": self.trustees,
            "fingerprint": self.fingerprint,
            "roll": [
                {
                    "unit": voter.unit,
                    "name": voter.name,
                    "credential": voter.credential,
                    "votes": voter.votes,
                }
                for voter in self.roll
            ],
            "keys": [
                {"kid": key.kid, "unit": unit, "alg": key.alg, "spki": key.spki}
                for unit, keys in self.keys.items()
                for key in keys
            ],
        }
