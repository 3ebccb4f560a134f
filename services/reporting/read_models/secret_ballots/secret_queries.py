"""Queries on secret ballots: their setup, the hashes of the encrypted votes and the progress of key generation."""

from dataclasses import dataclass
from typing import Any, Final

from services.reporting.read_models.secret_ballots.secret_ballots import (
    credentials,
    elections,
    key_shares,
    secret_votes,
)
from thidua.contracts import EventData
from thidua.contracts import secret_ballots as s
from thidua.voting.archive import roll_text
from thidua.voting.group import BELENIOS_2048
from thidua.voting.rounds import places, trustees_of
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot

_UNOPENED_STATES: Final = ("drafted", "fixed")


@dataclass(frozen=True, slots=True)
class SecretElection:
    """
    The setup and progress of a secret ballot. Fields are empty until known.

    ``state`` is ``drafted``, ``fixed``, ``open``, ``closed``, ``counted`` or ``void``. ``election``,
    ``trustees`` and ``credentials`` are the exact strings of the election archive. ``registered`` maps each
    unit to its public credential.
    """

    cycle: str
    ballot: str
    state: str
    uuid: str
    about: str
    nominees: list[str]
    form: str
    previous: str | None
    drafted: str
    trustees_wanted: list[dict[str, Any]]
    keys_of: str | None
    min_ballots: int
    decrypt_hours: int
    complaint_days: int
    fingerprint: str | None
    election: str | None
    trustees: str | None
    credentials: str | None
    registered: dict[str, str]
    drilled: list[int]
    closes: str | None
    timestamp: int | None
    counted: int | None
    tally: str | None
    decryptions: dict[str, str]
    result: list[list[int]] | None
    void_reason: str | None


@dataclass(frozen=True, slots=True)
class TrackedVote:
    """An encrypted vote, identified by its tracker. ``counts`` is false if the same member voted again later."""

    tracker: str
    unit: str
    sequence: int
    counts: bool
    rx: str
    position: int
    hash: str


@dataclass(frozen=True, slots=True)
class CheckedTrackers:
    """
    The number of counted secret votes that their voters confirmed finding in the ballot box; no voter is named.

    A voter looks up the vote by its tracker (fingerprint) and confirms by publishing a signed
    ``tracker-checked`` event. A lookup without that event is not counted.
    """

    checked: int
    of: int


@dataclass(frozen=True, slots=True)
class TrusteeShare:
    """The messages that one trustee has published in each round of key generation, and the status of its key share."""

    owner: int
    source: str
    office: str
    committed: dict[str, Any] | None
    published: dict[str, Any] | None
    sealed: dict[str, Any] | None
    confirmed: dict[str, Any] | None
    drilled: bool
    decrypted: bool
    destroyed: bool


def find_secret_election(read: ReadSnapshot, cycle: str, ballot: str) -> SecretElection | None:
    """Return the setup of a secret ballot, or ``None`` if there is no such secret ballot."""
    row = read.first(elections, cycle=cycle, ballot=ballot)
    if row is None:
        return None
    registered = {
        voter["unit"]: voter["credential"]
        for voter in read.rows(credentials, cycle=cycle, ballot=ballot)
    }
    shares = read.rows(key_shares, cycle=cycle, ballot=ballot)
    on_roll = [credential for unit, credential in registered.items() if unit in (row["roll"] or ())]
    opened = row["box_opened"] is not None
    return SecretElection(
        cycle=cycle,
        ballot=ballot,
        state=row["state"],
        uuid=row["uuid"],
        about=row["about"],
        nominees=row["nominees"],
        form=row["form"],
        previous=row["previous"],
        drafted=row["drafted_by"],
        trustees_wanted=row["trustees_wanted"],
        keys_of=row["keys_of"],
        min_ballots=row["min_ballots"],
        decrypt_hours=row["decrypt_hours"],
        complaint_days=row["complaint_days"],
        fingerprint=row["fingerprint"],
        election=row["election_text"],
        trustees=_trustee_key_data_text(read, row) if row["fingerprint"] else None,
        credentials=roll_text([int(credential) for credential in on_roll]) if opened else None,
        registered=registered,
        drilled=[share["trustee"] for share in shares if share["drilled"]],
        closes=row["closes"],
        timestamp=row["box_opened"],
        counted=row["counted"],
        tally=row["encrypted_sum"],
        decryptions={
            str(share["trustee"]): share["decryption"] for share in shares if share["decryption"]
        },
        result=row["sums"],
        void_reason=row["void_reason"],
    )


def list_vote_trackers(read: ReadSnapshot, cycle: str, ballot: str) -> list[TrackedVote] | None:
    """Return the votes cast in a secret ballot, oldest first, or ``None`` if there is no such secret ballot."""
    if read.first(elections, cycle=cycle, ballot=ballot) is None:
        return None
    rows = sorted(
        read.rows(secret_votes, cycle=cycle, ballot=ballot), key=lambda row: row["position"]
    )
    last = {row["unit"]: row["sequence"] for row in rows}
    return [
        TrackedVote(
            tracker=row["tracker"],
            unit=row["unit"],
            sequence=row["sequence"],
            counts=last[row["unit"]] == row["sequence"],
            rx=row["rx"],
            position=row["position"],
            hash=row["hash"],
        )
        for row in rows
    ]


def count_voter_confirmed_votes(
    read: ReadSnapshot, cycle: str, ballot: str
) -> CheckedTrackers | None:
    """Return how many voters confirmed that their counted vote is in the ballot box; ``None`` for an unknown ballot."""
    votes = list_vote_trackers(read, cycle, ballot)
    if votes is None:
        return None
    rows = read.rows(secret_votes, cycle=cycle, ballot=ballot)
    checked = {row["tracker"] for row in rows if row["checked"]}
    counting = [vote.tracker for vote in votes if vote.counts]
    return CheckedTrackers(sum(tracker in checked for tracker in counting), len(counting))


def upcoming_elections(read: ReadSnapshot, cycle: str) -> list[dict[str, Any]]:
    """
    Return a cycle's secret ballots that are drafted but not open yet.

    Each comes with its registered voters and, if already known, the hash (fingerprint) of its setup.
    """
    upcoming = [
        row for row in read.rows(elections, cycle=cycle) if row["state"] in _UNOPENED_STATES
    ]
    columns = ("ballot", "state", "about", "nominees", "fingerprint", "min_ballots", "position")
    return [
        {
            **{name: row[name] for name in columns},
            "registered": [
                voter["unit"] for voter in read.rows(credentials, cycle=cycle, ballot=row["ballot"])
            ],
        }
        for row in upcoming
    ]


def registered_units(read: ReadSnapshot, cycle: str, ballot: str) -> set[str]:
    """Return the units that registered for a secret ballot, whether or not they are on its roll."""
    return {unit for (unit,) in read.values(credentials, "unit", cycle=cycle, ballot=ballot)}


def list_key_generation_messages(
    read: ReadSnapshot, cycle: str, ballot: str
) -> list[TrusteeShare] | None:
    """
    Return the messages that each key holder (trustee) published while generating a secret ballot's key.

    They are ordered by trustee number. Return ``None`` if there is no such secret ballot.
    """
    if read.first(elections, cycle=cycle, ballot=ballot) is None:
        return None
    return [
        TrusteeShare(
            owner=row["trustee"],
            source=row["source"],
            office=row["office"],
            committed=row["committed"],
            published=row["key_published"],
            sealed=row["shared_out"],
            confirmed=row["key_confirmed"],
            drilled=row["drilled"],
            decrypted=row["decryption"] is not None,
            destroyed=row["destroyed"],
        )
        for row in read.rows(key_shares, cycle=cycle, ballot=ballot)
    ]


def _trustee_key_data_text(read: ReadSnapshot, row: Row) -> str:
    """
    Return the key data of a secret ballot's key holders (trustees), exactly as the ballot's export file has it.

    The data comes from the ballot for which the keys were generated.
    """
    while row["keys_of"] is not None:
        earlier = read.first(elections, cycle=row["cycle"], ballot=row["keys_of"])
        if earlier is None:
            break
        row = earlier
    name = row["ballot"]
    rounds: tuple[dict[int, Any], dict[int, Any], dict[int, Any]] = ({}, {}, {})
    kinds: tuple[type[EventData], ...] = (
        s.TrusteePublished,
        s.TrusteeSharesSealed,
        s.TrusteeKeyConfirmed,
    )
    columns = ("key_published", "shared_out", "key_confirmed")
    for share in read.rows(key_shares, cycle=row["cycle"], ballot=name):
        for kind, column, messages in zip(kinds, columns, rounds, strict=True):
            fields = {"ballot": name, "owner": share["trustee"], **share[column]}
            messages[share["trustee"]] = kind.model_validate(fields, strict=False)
    groups = [
        s.TrusteeGroup.model_validate(group, strict=False) for group in row["trustees_wanted"]
    ]
    return trustees_of(BELENIOS_2048, places(groups), *rounds).text


def cycles_with_secret_ballots(read: ReadSnapshot) -> set[str]:
    """Return the cycles in which a secret ballot has been prepared."""
    return {cycle for (cycle,) in read.values(elections, "cycle")}


def list_secret_vote_positions(read: ReadSnapshot, cycle: str, ballot: str) -> list[int]:
    """Return the log positions of a secret ballot's encrypted votes."""
    return [row["position"] for row in read.rows(secret_votes, cycle=cycle, ballot=ballot)]


def questions_registered_for_since(read: ReadSnapshot, cycle: str, position: int) -> set[str]:
    """Return the titles and offices for whose secret ballot a voter has registered after *position*."""
    questions = dict(read.values(elections, "ballot", "about", cycle=cycle))
    registrations = read.values(credentials, "ballot", "position", cycle=cycle)
    return {questions[ballot] for ballot, registered in registrations if registered > position}
