"""Queries that look up secret ballots and votes in the service's state for the voting page."""

import json
from collections.abc import Iterator, Sequence
from datetime import date, datetime
from typing import Final, Literal

from services.ballots.domain.secret_ballots.drafting import voting_round_number
from services.ballots.domain.secret_ballots.progress import trustees_awaited_for_key
from services.ballots.page.setup import (
    CREDENTIAL_DIGITS,
    BallotBoxVote,
    BallotProgress,
    BallotSetup,
    OtherBallot,
    RunningBallot,
    VoteLookup,
    Voter,
    VoteStatus,
)
from thidua.clock import local_day
from thidua.deciding.namesakes import distinct_name
from thidua.deciding.registry import Frame, Key, Registry, regulation_in_force
from thidua.deciding.state import Folded, registry_of
from thidua.voting.group import BELENIOS_2048
from thidua.voting.rounds import trustees_of
lazy from services.ballots.domain.secret_ballots.elections import Election
lazy from services.ballots.domain.state import Cycle
lazy from services.ballots.domain.voting.ballot import Ballot

_OPEN_STATE: Final = "open"
_OFFICE_LABELS: Final = {
    "chair": ("Bầu Cụm trưởng", "Election of the chair"),
    "deputy": ("Bầu Cụm phó", "Election of the deputy"),
}


def find_setup(fold: Folded[Cycle], clock: datetime, subject: str, name: str) -> BallotSetup | None:
    """
    Return the public data of the secret ballot *name* in the cycle (cluster year) *subject*.

    *fold* is the service's current state, and *clock* is the time of the last log entry applied to it. Return
    ``None`` if there is no such ballot. Also return ``None`` until the trustees have generated their keys,
    because the election's definition includes them.
    """
    election = _find_election(fold, subject, name)
    if election is None or election.fixed is None:
        return None
    fixed, keys, ballot = election.fixed, election.keys, fold.cycle(subject).ballots.get(name)
    parameters = json.loads(fixed.election)
    registry = fold.registry(registry_of(subject))
    units: Sequence[str] = parameters["x_roll"]
    return BallotSetup(
        subject=subject,
        ballot=name,
        matter=_question_labels(registry, subject, election.draft.about),
        state=_election_status(election, ballot),
        clock=clock,
        closes=None if ballot is None else ballot.closes,
        repeat=parameters["x_revote"],
        election=fixed.election,
        trustees=trustees_of(
            BELENIOS_2048, keys.seats, keys.published, keys.sealed, keys.confirmed
        ).text,
        fingerprint=fixed.fingerprint,
        roll=[
            Voter(
                unit,
                _unit_name(registry, unit, local_day(clock)),
                election.credentials.get(unit),
                len(election.votes.get(unit, ())),
            )
            for unit in units
        ],
        keys={
            unit: _active_signing_keys(fold.registry(registry.home_authority(unit)), unit)
            for unit in units
        },
        authority=_authority_name(fold, registry),
        cluster=_cluster_and_year(registry, subject),
        root_spki=next((key.spki for key in fold.registry(fold.root_authority).keys.values()), ""),
    )


def find_progress(fold: Folded[Cycle], subject: str, name: str) -> BallotProgress | None:
    """Return the present state of the secret ballot *name*, or ``None`` if :func:`find_setup` would."""
    election = _find_election(fold, subject, name)
    if election is None or election.fixed is None:
        return None
    cycle = fold.cycle(subject)
    ballot = cycle.ballots.get(name)
    closes = None
    if ballot is not None:
        closes = ballot.closes
    others = _running_ballots_of_year(fold.registry(registry_of(subject)), cycle, subject)
    return BallotProgress(
        state=_election_status(election, ballot),
        closes=closes,
        credentials={unit: key[-CREDENTIAL_DIGITS:] for unit, key in election.credentials.items()},
        votes={unit: len(votes) for unit, votes in election.votes.items()},
        others=[other for other in others if other.ballot != name],
        awaited_trustees=trustees_awaited_for_key(election, ballot),
    )


def _find_election(fold: Folded[Cycle], subject: str, name: str) -> Election | None:
    if subject not in fold.subjects():
        return None
    return fold.cycle(subject).elections.get(name)


def _running_ballots_of_year(
    registry: Registry, cycle: Cycle, subject: str
) -> Iterator[OtherBallot]:
    for name, ballot in cycle.ballots.items():
        if ballot.state == _OPEN_STATE:
            matter = _question_labels(registry, subject, ballot.about)
            yield OtherBallot(name, matter, ballot.round, "open", ballot.mode == "secret")
    for name, election in cycle.elections.items():
        is_fixed = election.fixed is not None
        if is_fixed and _election_status(election, cycle.ballots.get(name)) == "registering":
            matter = _question_labels(registry, subject, election.draft.about)
            number = voting_round_number(election.draft, cycle)
            yield OtherBallot(name, matter, number, "registering", is_secret=True)


def find_running_ballots(fold: Folded[Cycle]) -> list[RunningBallot]:
    """Return the secret ballots that accept registrations or votes, ignoring closed years."""
    return [
        RunningBallot(
            subject,
            name,
            _question_labels(registry, subject, election.draft.about),
            state,
            _authority_name(fold, registry),
            _cluster_and_year(registry, subject),
        )
        for subject in fold.active()
        if not fold.cycle(subject).frame.closed
        for registry in [fold.registry(registry_of(subject))]
        for name, election in fold.cycle(subject).elections.items()
        if election.fixed is not None and not election.is_voided
        if (state := _ballot_status_for_page(fold.cycle(subject).ballots.get(name))) != "closed"
    ]


def find_vote(
    fold: Folded[Cycle], position: int, subject: str, name: str, tracker: str
) -> VoteLookup | None:
    """
    Look up a vote by its tracking code *tracker* in the secret ballot *name*. Return ``None`` if the ballot is unknown.

    *fold* is the service's current state, and *position* is the log position that it has reached.
    """
    election = _find_election(fold, subject, name)
    if election is None or election.fixed is None:
        return None
    return VoteLookup(
        election.fixed.fingerprint, position, _find_vote_by_tracking_code(election, tracker)
    )


def _find_vote_by_tracking_code(election: Election, tracker: str) -> BallotBoxVote | None:
    for unit, votes in election.votes.items():
        for vote in votes:
            if vote.tracker == tracker:
                state_if_valid: VoteStatus = "counts" if vote is votes[-1] else "replaced"
                state: VoteStatus = "void" if election.is_voided else state_if_valid
                checked = tracker in election.checked
                return BallotBoxVote(unit, vote.sequence, state, checked, vote.vote)
    return None


def _election_status(
    election: Election, ballot: Ballot | None
) -> Literal["registering", "open", "closed"]:
    if election.is_voided:
        return "closed"
    return _ballot_status_for_page(ballot)


def _ballot_status_for_page(ballot: Ballot | None) -> Literal["registering", "open", "closed"]:
    if ballot is None:
        return "registering"
    return "open" if ballot.state == _OPEN_STATE else "closed"


def _question_labels(registry: Registry, subject: str, about: str) -> tuple[str, str]:
    """Return the Vietnamese and English names of the office or award being voted on, or its code if it has no name."""
    _, cluster, year = subject.split("/")
    if about in _OFFICE_LABELS:
        vietnamese, english = _OFFICE_LABELS[about]
        return registry.terms(cluster, int(year)).say(vietnamese), english
    regulation = regulation_in_force(registry, Frame(subject))
    titles = regulation.titles if regulation else ()
    names = ((title.name_vi, title.name_en) for title in titles if title.code == about)
    return next(names, (about, about))


def _authority_name(fold: Folded[Cycle], registry: Registry) -> str:
    return fold.registry(fold.root_authority).authorities.get(
        registry.authority, registry.authority
    )


def _cluster_and_year(registry: Registry, subject: str) -> str:
    frame = Frame(subject)
    year = registry.terms(frame.cluster, frame.year).year(frame.year)
    return f"{registry.clusters[frame.cluster]}, năm {year}"


def _unit_name(registry: Registry, unit: str, day: date) -> str:
    # A unit that was registered by mistake may have been withdrawn after the roll was fixed.
    if unit not in registry.units:
        return unit
    return distinct_name(registry, unit, day).name_vi


def _active_signing_keys(registry: Registry, unit: str) -> list[Key]:
    source = f"/units/{unit}"
    unit_keys = (key for key in registry.keys.values() if key.owner == source)
    return [key for key in unit_keys if (key.status, key.use) == ("active", "sign")]
