"""Check V16: verify the proofs of each secret ballot in a log and compare them with the published result."""

import re
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from thidua.audit.checks import Verdict
from thidua.audit.internal_errors import InternalError
from thidua.contracts.envelope import EnvelopeError, FormError, type_of
from thidua.deciding.log_index import recorded_event
from thidua.errors import ThiduaError
from thidua.language import both, message_of
from thidua.log.entry import Entry, read_entry
from thidua.refusals.fact_phrases import Shape
from thidua.signing import payload_of
from thidua.tlog.faults import ArchiveUnreadableError
from thidua.tlog.tiles import TileFolder
from thidua.voting.canonical import hex_hash, parse
from thidua.voting.checking import jobs_for
from thidua.voting.exporting import Archives, Exported
from thidua.voting.faults import BallotFaultError
from thidua.voting.setup import answers_of
from thidua.voting.verifying import Verified, verify_archive
from thidua.worker_pools import WorkerLostError
lazy from thidua.audit.findings import Findings

CHECK: Final = "V16"
_SECRET_BALLOT_TYPES: Final = re.compile(
    r"thidua\.ballots\.(?:election|trustee|credential|secret|tally|partially|result|roll-frozen|ballot-voided)"
)
_BALLOTS_SERVICE_MARKER: Final = b'"by":"ballots/'
NOTHING_HELD: Final = both("không có phiếu kín trong sổ", "no secret ballot in this log")


def archives_in(entries: Iterable[Entry]) -> Archives:
    """
    Build the election archives of the secret ballots in *entries*.

    Errors from parsing an entry propagate. Events that are out of order raise LookupError or
    BallotFaultError.
    """
    archives = Archives()
    for entry in entries:
        if _is_secret_ballot_entry(entry):
            archives.take(recorded_event(entry))
    return archives


def _is_secret_ballot_entry(entry: Entry) -> bool:
    """
    Return whether a log entry might belong to a secret ballot.

    This quick test avoids fully parsing the many entries that do not.
    """
    if not entry.is_recorded or not entry.by.startswith("ballots/"):
        return False
    return _SECRET_BALLOT_TYPES.match(type_of(payload_of(entry.jws or b""))) is not None


@dataclass(slots=True)
class Telling:
    """The log entries that belong to secret ballots, or the error that occurred while they were being collected."""

    entries: list[Entry] = field(default_factory=list)
    fault: str | None = None
    unreadable: str | None = None

    @contextmanager
    def noting(self, *, _is_log_sound: bool = False) -> Iterator[None]:
        """
        Catch errors raised in the ``with`` block and store their messages.

        A verification failure is stored in the attribute ``fault``, and a read error in the attribute
        ``unreadable``.
        """
        try:
            yield
        except WorkerLostError:
            # It says nothing about the log, so it must not count as a fault.
            raise
        except ArchiveUnreadableError as error:
            self.unreadable = message_of(error)
        except (ThiduaError, EnvelopeError, FormError) as error:
            self.fault = message_of(error)
        except (LookupError, ValueError, TypeError) as error:
            if _is_log_sound:
                raise InternalError(error) from error
            # The export trusts recorded events, so a sequence that it cannot process was never accepted by
            # the judge.
            name = type(error).__name__
            self.fault = (
                both("phiếu kín không theo thứ tự", "a secret ballot out of order") + f": {name}"
            )


def telling_part(folder: Path, size: int, until: int | None = None) -> Telling:
    """Collect the log entries that belong to secret ballots, without parsing other services' entries."""
    collected = Telling()
    with collected.noting():
        for position, raw in TileFolder(folder, size).entries(0, until):
            if _BALLOTS_SERVICE_MARKER in raw and _is_secret_ballot_entry(
                entry := read_entry(position, raw)
            ):
                collected.entries.append(entry)
    return collected


def hold_secret_ballots(told: Telling, found: Findings, jobs: int = 0) -> None:
    """Verify the proofs of every secret ballot in the collected log entries, and record the outcome."""
    verified_count = 0
    if told.fault is None and told.unreadable is None:
        is_sound = any(
            one.check == "V13" and one.verdict is Verdict.HOLDS for one in found.results()
        )
        with told.noting(_is_log_sound=is_sound):
            verified_count = hold_archives(archives_in(told.entries), jobs)
    if told.unreadable is not None:
        found.unreadable(CHECK, told.unreadable)
    elif told.fault is not None:
        found.fails(CHECK, None, told.fault)
    elif verified_count:
        found.holds(CHECK, verified_count)
    else:
        found.nothing(CHECK, NOTHING_HELD)


def hold_archives(archives: Archives, jobs: int = 0) -> int:
    """
    Verify every secret ballot on which voting has started, and return the number of ballots verified.

    Raise BallotFaultError for the first invalid ballot.
    """
    opened = [exported for exported in archives if exported.opened is not None]
    for exported in opened:
        _verify_ballot(exported, jobs)
    return len(opened)


def _verify_ballot(exported: Exported, jobs: int) -> None:
    """Raise BallotFaultError unless the election archive verifies and matches what the log published."""
    path = f"{exported.subject}/{exported.ballot}"
    fixed, opened, texts = exported.fixed, exported.opened, exported.texts
    if fixed is None or opened is None or texts is None:
        raise BallotFaultError(path, "election-fixed before election-opened", Shape.NOTHING)
    raw = exported.bel
    useful_jobs = jobs_for(raw.count(b'"type":"Ballot"'))
    try:
        verified = verify_archive(raw, jobs=min(jobs or useful_jobs, useful_jobs))
    except BallotFaultError as error:
        raise BallotFaultError(f"{path}/{error.path}", error.expected, error.given) from None
    comparisons = {
        "fingerprint": (verified.election.fingerprint, fixed.fingerprint),
        "opened": (verified.election.fingerprint, opened.fingerprint),
        "uuid": (verified.election.uuid, exported.draft.uuid),
        "trustees": (hex_hash(texts[1]), fixed.trustees),
        "credentials": (hex_hash(texts[2]), opened.credentials),
        "draft": (_read_election_field(texts[0], "x_log"), exported.drafted_by),
    }
    for name, (computed, logged) in comparisons.items():
        if computed != logged:
            raise BallotFaultError(f"{path}/{name}", str(computed), str(logged))
    _check_published_result(exported, verified, path)


def _check_published_result(exported: Exported, verified: Verified, path: str) -> None:
    """Check that the published vote counts equal the counts that the election's key holders (trustees) decrypted."""
    if exported.published is None:
        return
    result = verified.result
    if result is None or exported.result is None or result != exported.result.result:
        raise BallotFaultError(
            f"{path}/result", str(result), str(exported.result and exported.result.result)
        )
    counted = len(verified.trackers)
    answers = answers_of(exported.draft.form, exported.draft.nominees, result, counted)
    published = {
        unit: (marks.yes, marks.no, marks.none) for unit, marks in exported.published.marks.items()
    }
    if answers != published or exported.published.valid != counted:
        raise BallotFaultError(f"{path}/tally", str(answers), str(published))


def _read_election_field(election: str, name: str) -> object:
    return parse(election, "election").get(name)
