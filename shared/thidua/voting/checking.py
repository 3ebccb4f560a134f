"""Parallel verification of encrypted votes in multiple processes."""

import multiprocessing
from collections.abc import Sequence
from concurrent.futures import ProcessPoolExecutor
from typing import Final

from thidua.voting.ballots import Ballot, check_ballot, read_ballot
from thidua.voting.election import read_election
from thidua.voting.faults import BallotFaultError
from thidua.worker_pools import limit_workers, reporting_lost_workers, usable_cores

_MIN_BALLOTS_PER_PROCESS: Final = 32
"""The number of votes whose verification takes longer than starting a process."""


def jobs_for(ballots: int) -> int:
    """Return how many processes to start on this machine to verify a given number of encrypted votes."""
    return max(1, min(usable_cores(), ballots // _MIN_BALLOTS_PER_PROCESS))


def check_ballots(election_text: str, texts: Sequence[str], jobs: int) -> dict[str, Ballot]:
    """
    Verify *texts* in parallel and return the valid votes, keyed by text.

    Invalid votes are omitted; use `read_ballot` and `check_ballot` to get their errors.
    """
    batches = [texts[offset::jobs] for offset in range(jobs)]
    context = multiprocessing.get_context("spawn")
    with (
        reporting_lost_workers(),
        ProcessPoolExecutor(limit_workers(jobs), mp_context=context) as pool,
    ):
        results = list(pool.map(_valid_ballots, [election_text] * jobs, batches))
    return {ballot.text: ballot for batch in results for ballot in batch}


def _valid_ballots(election_text: str, texts: Sequence[str]) -> list[Ballot]:
    election = read_election(election_text).prepared()
    valid = []
    for text in texts:
        try:
            ballot = read_ballot(election, text)
            check_ballot(election, ballot)
        except BallotFaultError:
            continue
        valid.append(ballot)
    return valid
