"""What tells a phone in the hall whether the shared stage is enough, or its own screen may have changed."""

import hashlib
from typing import Final, NamedTuple

from services.ballots import queries as ballots
from services.reporting.read_models.log.latest_entries import (
    last_positions_by_unit,
    last_recorded_position,
)
from thidua.contracts import wire_names
from thidua.contracts.ballots import VoteCast
from thidua.contracts.base import next_year
from thidua.contracts.secret_ballots import SecretVoteCast
from thidua.contracts.subject import parse_subject
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.portal.features.conference.conference import ConferenceView
lazy from services.portal.features.conference.headline import Announcement
lazy from services.reporting.engine.snapshot import ReadSnapshot

_VOTES: Final = {*wire_names(VoteCast), *wire_names(SecretVoteCast)}


class LastEntries(NamedTuple):
    """The positions of the last entry that can change a conference's screen, and of the last that is no vote."""

    any: int
    step: int


class Changes(NamedTuple):
    """
    The state of a hall, reduced to what a phone compares.

    ``phase`` changes with what the stage is about, and a screen of another phase may have wrong buttons.
    ``version`` changes whenever anybody's own screen may have. If ``are_votes_shared``, a vote changes only the
    stage and its voter's screen. ``votes`` then has the position of each unit's last vote since the last step.
    """

    phase: str
    version: str
    are_votes_shared: bool
    votes: dict[str, int]


def read_last_entries(read: ReadSnapshot, cycle: str) -> LastEntries:
    subject = parse_subject(cycle)
    year = int(cycle.rpartition("/")[2])
    # Eligibility depends on the year before, and the pledge and the officers belong to the year after.
    others = (subject.authority, next_year(cycle, year - 1), next_year(cycle, year + 1))
    elsewhere = max(last_recorded_position(read, other) for other in others)
    return LastEntries(
        any=max(elsewhere, last_recorded_position(read, cycle)),
        step=max(elsewhere, last_recorded_position(read, cycle, except_types=_VOTES)),
    )


def read_changes(
    read: ReadSnapshot,
    ledger: Ledger,
    cycle: str,
    view: ConferenceView,
    state: ballots.YearEndState,
    announcement: Announcement | None,
) -> Changes:
    last = read_last_entries(read, cycle)
    running = view.running_ballot
    phase = _digest(
        view.conference and (view.conference.conference, view.conference.state),
        view.current_ballot
        and (view.current_ballot.ballot.ballot, view.current_ballot.ballot.state),
        announcement and announcement.result.position,
        [(secret.draft.ballot, secret.stage) for secret in state.secret_ballots],
    )
    if running and _is_counting_votes(state, ledger.judge_version):
        # A unit's own vote replaces its hand, and every screen lists the hands.
        version = _digest(last.step, ledger.position >= last.step, sorted(running.hands))
        votes = last_positions_by_unit(read, cycle, after=last.step)
        return Changes(phase, version, are_votes_shared=True, votes=votes)
    # The buttons come from the ledger, which may be a moment behind the read models.
    version = _digest(last.any, ledger.position >= last.any)
    return Changes(phase, version, are_votes_shared=False, votes={})


def _is_counting_votes(state: ballots.YearEndState, version: int) -> bool:
    """Return whether the stage shows the only open ballot, which still awaits somebody."""
    conference = state.conference
    if conference is None or conference.state != "open":
        return False
    match [ballot for ballot in state.ballots if ballot.state == "open"]:
        case [ballot] if ballot.mode == "roll-call":
            return bool(ballots.units_awaited(ballot, conference, version))
        case [ballot] if ballot.mode == "secret":
            return any(secret.ballot and secret.awaited_voters for secret in state.secret_ballots)
    return False


def _digest(*values: object) -> str:
    return hashlib.sha256(repr(values).encode()).hexdigest()[:16]
