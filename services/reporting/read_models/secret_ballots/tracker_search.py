"""Lookup of an encrypted vote by its tracker (fingerprint): whether it is in the ballot box and still counts."""

import re
from dataclasses import dataclass
from typing import Final, Literal

from services.reporting.read_models.secret_ballots.secret_queries import (
    find_secret_election,
    list_vote_trackers,
)
lazy from services.reporting.engine.snapshot import ReadSnapshot

MIN_PREFIX_LENGTH: Final = 8
"""The minimum length of a tracker prefix in a search. Its 48 bits identify one vote in any ballot box."""
_PREFIX_PATTERN: Final = re.compile(rf"[A-Za-z0-9+/]{{{MIN_PREFIX_LENGTH},43}}", re.ASCII)


@dataclass(frozen=True, slots=True)
class FoundVote:
    """
    A vote found by its tracker, without any details of the voter.

    ``state`` is ``counts``, ``replaced`` (the member voted again) or ``void`` (the ballot was voided).
    ``proof`` is the URL path of the inclusion proof for the vote's log entry.
    """

    tracker: str
    state: Literal["counts", "replaced", "void"]
    position: int
    hash: str
    proof: str


@dataclass(frozen=True, slots=True)
class TrackerSearch:
    """The result of searching a ballot box for a tracker or tracker prefix. ``votes`` is empty if nothing matches."""

    asked: str
    votes: list[FoundVote]


def parse_tracker_prefix(text: str) -> str | None:
    """
    Parse user input as the hash (tracker) of an encrypted vote, or as the start of such a hash.

    Return ``None`` if the input is too short or malformed.
    """
    # URL decoding turns an unescaped plus sign into a space.
    prefix = text.strip().replace(" ", "+")
    return prefix if _PREFIX_PATTERN.fullmatch(prefix) else None


def find_tracker(read: ReadSnapshot, cycle: str, ballot: str, prefix: str) -> TrackerSearch | None:
    """Return the encrypted votes whose hash (tracker) starts with *prefix*; ``None`` if the secret ballot is unknown."""
    election = find_secret_election(read, cycle, ballot)
    votes = list_vote_trackers(read, cycle, ballot)
    if election is None or votes is None:
        return None
    return TrackerSearch(
        prefix,
        [
            FoundVote(
                tracker=vote.tracker,
                state="void"
                if election.state == "void"
                else "counts"
                if vote.counts
                else "replaced",
                position=vote.position,
                hash=vote.hash,
                proof=f"/v1/proofs/{vote.position}",
            )
            for vote in votes
            if vote.tracker.startswith(prefix)
        ],
    )
