"""State of a secret ballot's trustees, credentials, votes and count, built from logged events without revalidation."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import TypeVar

from thidua.contracts import Event
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.voting.rounds import Place, places

K = TypeVar("K")
V = TypeVar("V")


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

    @property
    def is_voided(self) -> bool:
        """Whether the election was voided."""
        return self.voided_at is not None

    def find_trustee_position(self, owner: int) -> Place | None:
        """
        Return the position of a trustee within the trustee groups, or ``None`` if there is no such trustee.

        The argument *owner* is the trustee's number, starting at 1.
        """
        return self.keys.seats[owner - 1] if owner <= len(self.keys.seats) else None


def apply_event_to_elections(
    elections: Mapping[str, Election], event: Event
) -> Mapping[str, Election]:
    """Return the elections updated with *event*, or the same object if the event does not affect them."""
    data = event.data
    if isinstance(data, s.ElectionDrafted):
        drafted = Election(data, event.hash, _initial_key_generation_state(elections, data))
        return {**elections, data.ballot: drafted}
    name = getattr(data, "ballot", None)
    election = elections.get(name) if isinstance(name, str) else None
    if election is None:
        return elections
    if isinstance(data, s.KeyShareDestroyed):
        return _mark_share_destroyed(elections, election, data.owner)
    after = _apply_event(election, event)
    return elections if after is election else {**elections, election.draft.ballot: after}


def _initial_key_generation_state(
    elections: Mapping[str, Election], draft: s.ElectionDrafted
) -> KeyGenerationState:
    if draft.keys_of is not None:
        return elections[draft.keys_of].keys
    return KeyGenerationState(draft.uuid, places(draft.trustees))


def _apply_event(election: Election, event: Event) -> Election:  # noqa: C901, PLR0911 - a flat dispatch
    keys = election.keys
    match event.data:
        case s.TrusteeCommitted() as data:
            keys = replace(
                keys, committed=_copy_mapping_with_entry(keys.committed, data.owner, data)
            )
            return replace(election, keys=keys)
        case s.TrusteePublished() as data:
            keys = replace(
                keys, published=_copy_mapping_with_entry(keys.published, data.owner, data)
            )
            return replace(election, keys=keys)
        case s.TrusteeSharesSealed() as data:
            keys = replace(keys, sealed=_copy_mapping_with_entry(keys.sealed, data.owner, data))
            return replace(election, keys=keys)
        case s.TrusteeKeyConfirmed() as data:
            keys = replace(
                keys, confirmed=_copy_mapping_with_entry(keys.confirmed, data.owner, data)
            )
            return replace(election, keys=keys)
        case s.ElectionFixed() as data:
            return replace(election, fixed=data)
        case s.TrusteeDrillPassed(owner=owner):
            return replace(election, drilled=election.drilled | {owner})
        case s.CredentialRegistered(credential=credential):
            unit = event.unit or ""
            return replace(
                election,
                credentials=_copy_mapping_with_entry(election.credentials, unit, credential),
            )
        case s.ElectionOpened() as data:
            return replace(election, opened=data)
        case s.SecretVoteCast() as data:
            unit = event.unit or ""
            votes = (*election.votes.get(unit, ()), data)
            return replace(election, votes=_copy_mapping_with_entry(election.votes, unit, votes))
        case s.TrackerChecked(tracker=tracker):
            return replace(election, checked=election.checked | {tracker})
        case s.TallyEncrypted() as data:
            return replace(election, tally=data)
        case s.PartiallyDecrypted(owner=owner, decryption=text):
            return replace(
                election, decrypted=_copy_mapping_with_entry(election.decrypted, owner, text)
            )
        case s.ResultPublished() as data:
            return replace(election, result=data)
        case b.BallotVoided():
            return replace(election, voided_at=event.rx)
        case _:
            return election


def _mark_share_destroyed(
    elections: Mapping[str, Election], target: Election, owner: int
) -> Mapping[str, Election]:
    """Mark a trustee's key share as destroyed in every election that uses the same keys."""
    return {
        name: replace(
            election, keys=replace(election.keys, destroyed=election.keys.destroyed | {owner})
        )
        if election.keys.uuid == target.keys.uuid
        else election
        for name, election in elections.items()
    }


def _copy_mapping_with_entry(mapping: Mapping[K, V], key: K, value: V) -> Mapping[K, V]:
    return {**mapping, key: value}
