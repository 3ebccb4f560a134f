"""The verification jobs that run in worker processes; each needs only the archive folder."""

import multiprocessing
import sys
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import Executor, ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass, field
from itertools import islice
from pathlib import Path
from typing import Any, NamedTuple, Protocol

from thidua.audit.authentic import Authenticity, NotAuthenticError
from thidua.audit.caveats import Caveat
from thidua.audit.coverage import OfficeCoverage
from thidua.audit.internal_errors import UNEXPECTED_ERRORS, naming_internal_errors
from thidua.audit.paper_review import PaperCheck
from thidua.audit.registered_keys import KeyLine
from thidua.audit.rejudging import NotFollowingError, Rejudging
from thidua.audit.review import NO_EVIDENCE, OnBehalf, PublisherEvidence, Review
from thidua.audit.summaries import office_names
from thidua.deciding import Judge
from thidua.deciding.log_index import Opened
from thidua.errors import RejectError, StopError
from thidua.language import both, message_of
from thidua.log.entry import Entry, EntryError, read_entry
from thidua.signing import VerifyingKey, parse_jws
from thidua.tlog.faults import ArchiveCutError, ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.merkle import leaf_hash
from thidua.tlog.tiles import WIDTH, TileFolder, check_levels
from thidua.worker_pools import limit_workers

AUTHENTIC = ("V07", "V08", "V09", "V10", "V12", "V20")
JUDGED = (*AUTHENTIC, "V13", "V14")


class Rebuild(Protocol):
    """An in-progress rebuild of the application's read models, fed one log entry at a time."""

    @property
    def versions(self) -> Mapping[str, str]:
        """The version of the code (projection) that builds each read model, keyed by the model's name."""

    def take(self, entry: Entry, opened: Opened | None = None) -> None:
        """
        Apply the next log entry to the read models.

        If the caller has already decoded the entry's event, it can pass the event as the argument *opened*.
        """

    def prints(self) -> Mapping[str, str]:
        """Return a hash (fingerprint) of each read model's current content."""


Rebuilding = Callable[[], AbstractContextManager[Rebuild]]
"""A factory for a read-model rebuild, registered by the application and called in the worker process."""


class Fault(NamedTuple):
    """A failed check: its number, the log position and a description of the failure."""

    check: str
    position: int | None
    what: str


def workers(jobs: int) -> Executor:
    """Return an executor with *jobs* worker processes, or with a single thread if *jobs* is 1."""
    if jobs == 1:
        return ThreadPoolExecutor(1)
    # Forking avoids re-importing modules, which takes longer than verifying a small log, but is unsafe with
    # other threads.
    can_fork = sys.platform == "linux" and threading.active_count() == 1
    context = multiprocessing.get_context("fork" if can_fork else "spawn")
    return ProcessPoolExecutor(limit_workers(jobs), mp_context=context)


@dataclass(slots=True)
class WorkerFindings:
    """
    The results of one worker process: the checks that passed, the checks that failed and any read error.

    A check that is listed in *checks* but neither passed nor failed did not finish.
    """

    checks: tuple[str, ...]
    held: dict[str, int | None] = field(default_factory=dict)
    faults: list[Fault] = field(default_factory=list)
    unreadable: str | None = None
    counts: dict[str, int] = field(default_factory=dict)
    prints: Mapping[str, str] = field(default_factory=dict)
    versions: Mapping[str, str] = field(default_factory=dict)
    caveats: Sequence[Caveat] = ()
    on_behalf: Sequence[OnBehalf] = ()
    names: Mapping[str, str] = field(default_factory=dict)
    coverage: Sequence[OfficeCoverage] = ()
    papers: Sequence[PaperCheck] = ()

    @property
    def is_whole(self) -> bool:
        """Whether the worker found no failure and no unreadable file."""
        return not self.faults and self.unreadable is None


class Held(NamedTuple):
    """
    The inputs for replaying a log.

    They are the decision rules, the log's identifier, the trusted root key, and the log position at which the
    read-model fingerprints were published. ``evidence`` is compared with the log on the way. The replay ends
    at the position ``until``, if that is given.
    """

    judges: Sequence[Judge[Any]]
    origin: str
    root_spki: str | None = None
    published: int = 0
    evidence: PublisherEvidence = NO_EVIDENCE
    until: int | None = None


_CHECK_BY_RULE = {
    "signature": "V06",
    "key": "V07",
    "chain": "V08",
    "id": "V09",
    "arrival": "V10",
    "audience": "V12",
    "form": "V12",
    "judge": "V20",
}


def share_part(
    folder: Path,
    size: int,
    first: int,
    last: int,
    keys: Mapping[str, KeyLine] | None,
    until: int | None = None,
) -> WorkerFindings:
    """
    Check a range of log entries against their stored Merkle hashes (verification check V01).

    Entries are stored in numbered files, and the arguments *first* and *last* select the range of files. If
    public *keys* are given, also verify the entries' signatures (check V06), up to the position *until*.
    """
    part, files = (
        WorkerFindings(("V01",) if keys is None else ("V01", "V06")),
        TileFolder(folder, size),
    )
    count = signatures = 0
    with _catch_and_record_errors(part):
        for index in range(first, last):
            hashes, before = files.tile(0, index), index * WIDTH
            try:
                entries = files.bundle(index)
            except ArchiveCutError as error:
                # An altered entry is a more significant finding than the truncation that follows it.
                _check_leaf_hashes(part, error.entries, hashes, before)
                raise
            _check_leaf_hashes(part, entries, hashes, before)
            count += len(entries)
            if keys is not None:
                known = entries if until is None else entries[: max(0, until - before)]
                signatures += _verify_signatures(part, known, before, keys)
            if part.faults:
                return part
    if part.is_whole:
        part.held = {"V01": count, "V06": signatures}
        part.counts = {"entries": count, "signatures": signatures}
        if keys is None:
            del part.held["V06"], part.counts["signatures"]
    return part


def _check_leaf_hashes(
    part: WorkerFindings, entries: Sequence[bytes], hashes: Sequence[bytes], after: int
) -> None:
    """Record a failure for the first entry of a file that does not match its stored Merkle hash."""
    for offset, entry in enumerate(entries):
        if leaf_hash(entry) != hashes[offset]:
            what = both("mục khác lá", "the entry differs from its leaf")
            part.faults.append(Fault("V01", after + offset + 1, what))
            return


def _verify_signatures(
    part: WorkerFindings, entries: Sequence[bytes], after: int, keys: Mapping[str, KeyLine]
) -> int:
    """Verify the signatures in one file of log entries and return the number of valid ones, stopping at the first invalid one."""
    count = 0
    for position, raw in enumerate(entries, after + 1):
        token = read_entry(position, raw).jws
        if token is None:
            continue
        try:
            parsed = parse_jws(token)
        except RejectError as error:
            part.faults.append(Fault("V12", position, message_of(error)))
            break
        key = keys.get(parsed.kid)
        if key is None:
            part.faults.append(
                Fault("V06", position, both("khóa lạ", "unknown key") + f" {parsed.kid}")
            )
            break
        try:
            parsed.verify(VerifyingKey.from_spki(key.spki, key.alg))
        except RejectError as error:
            part.faults.append(Fault("V06", position, message_of(error)))
            break
        count += 1
    return count


def root_part(folder: Path, size: int, root: bytes) -> WorkerFindings:
    """Check that the stored Merkle tree hashes are consistent with each other and with the signed root (check V02)."""
    part, files = WorkerFindings(("V02",)), TileFolder(folder, size)
    try:
        check_levels(files)
        if files.root() != root:
            part.faults.append(
                Fault(
                    "V02", None, both("gốc khác gốc đã ký", "the root differs from the signed root")
                )
            )
        else:
            part.held["V02"] = None
    except ArchiveFaultError as error:
        part.faults.append(Fault("V02", None, message_of(error)))
    except ArchiveUnreadableError as error:
        part.unreadable = message_of(error)
    return part


def judged_part(folder: Path, size: int, to: Held) -> WorkerFindings:
    """Check each entry's authenticity and replay every decision (checks V07 to V14)."""
    return _replay_decisions(folder, size, to, lambda *_: None)


def judged_and_rebuilt_parts(
    folder: Path, size: int, to: Held, rebuilding: Rebuilding
) -> tuple[WorkerFindings, WorkerFindings]:
    """Replay the decisions and rebuild the read models in one pass over the log, parsing each event only once."""
    rebuilt = WorkerFindings(("V15",))
    with _catch_and_record_errors(rebuilt), rebuilding() as rebuild:

        def on_entry(entry: Entry, opened: Opened | None) -> None:
            if entry.position <= to.published and rebuilt.is_whole:
                try:
                    rebuild.take(entry, opened)
                except StopError as error:
                    rebuilt.unreadable = message_of(error)

        judged = _replay_decisions(folder, size, to, on_entry)
        if judged.is_whole and rebuilt.is_whole:
            rebuilt.prints, rebuilt.versions = dict(rebuild.prints()), dict(rebuild.versions)
    # An error that stopped the replay may not affect the read models, so rebuild them separately.
    return judged, rebuilt if judged.is_whole else rebuilt_part(folder, size, to, rebuilding)


def _replay_decisions(
    folder: Path, size: int, context: Held, on_entry: Callable[[Entry, Opened | None], None]
) -> WorkerFindings:
    rejudging = Rejudging(
        context.judges,
        origin=context.origin,
        root_spki=context.root_spki,
        signatures=False,
        one_reading=True,
    )
    authentic, part = rejudging.authentic, WorkerFindings((*JUDGED, *context.evidence.checks))
    review = Review(authentic, rejudging.folds, TileFolder(folder, size), context.evidence)
    rejudging.observe_with(review.observe)
    with _catch_and_record_errors(part):
        for entry in _prefetch_entries(authentic, folder, size, context.until):
            review.before_entry(entry)
            try:
                opened = rejudging.take(entry)
            except UNEXPECTED_ERRORS as error:
                # Judges trust recorded events, so an event that they cannot apply was never accepted by them.
                what = (
                    both("bộ xét không nhận", "the judges cannot apply this event")
                    + f": {type(error).__name__}"
                )
                part.faults.append(Fault("V13", authentic.position, what))
                break
            on_entry(entry, opened)
        else:
            rejudging.finish()
    counts = rejudging.counts
    part.names = office_names(authentic)
    _mark_checks_passed(part, JUDGED, authentic.position - counts.said)
    _finish_review(part, review)
    part.counts = {
        "reached": authentic.position,
        "recorded": counts.recorded,
        "refused": counts.refused,
        "own": counts.own,
        "said": counts.said,
        **authentic.record_counts(),
        **{f"judge-{version}": number for version, number in sorted(counts.versions.items())},
    }
    return part


def authentic_part(
    folder: Path,
    size: int,
    origin: str,
    root_spki: str | None,
    evidence: PublisherEvidence = NO_EVIDENCE,
    until: int | None = None,
) -> WorkerFindings:
    """
    Check each entry's authenticity without replaying decisions (checks V07 to V12).

    This is used when the package with the decision rules is not installed.
    """
    part, schema_refusals = WorkerFindings((*AUTHENTIC, *evidence.checks)), 0
    authentic = Authenticity(origin, root_spki, one_reading=True)
    review = Review(authentic, {}, TileFolder(folder, size), evidence)
    with _catch_and_record_errors(part):
        for entry in _prefetch_entries(authentic, folder, size, until):
            review.before_entry(entry)
            opened = authentic.take(entry, signatures=False)
            review.observe(entry, opened)
            schema_refusals += opened is None
    part.names = office_names(authentic)
    _mark_checks_passed(part, AUTHENTIC, authentic.position - schema_refusals)
    _finish_review(part, review)
    part.counts = {"reached": authentic.position, **authentic.record_counts()}
    return part


def _mark_checks_passed(part: WorkerFindings, checks: Sequence[str], events: int) -> None:
    """
    Mark the given verification checks as passed, unless the worker found a failure or an unreadable file.

    The argument *events* is the number of events that the report shows for check V12 (event format).
    """
    if part.is_whole:
        part.held = {**dict.fromkeys(checks), "V12": events}


def _finish_review(part: WorkerFindings, review: Review) -> None:
    """
    Add the findings of the extra audits to a worker's results.

    They need the whole log, so they are left out if the replay stopped early.
    """
    part.on_behalf = review.on_behalf
    if part.is_whole:
        part.held.update(review.finish())
        part.caveats = review.caveats.finish()
        part.coverage = review.coverage
        part.papers = review.papers


@contextmanager
def _catch_and_record_errors(part: WorkerFindings) -> Iterator[None]:
    """Catch errors from reading and verifying log entries, and add them to the worker's results."""
    try:
        # Another process would get the error without its place in the code.
        with naming_internal_errors():
            yield
    except NotAuthenticError as error:
        part.faults.append(Fault(_CHECK_BY_RULE[error.check], error.position, error.what))
    except NotFollowingError as error:
        part.faults.append(Fault("V14" if error.left_out else "V13", error.position, error.what))
    except EntryError as error:
        part.faults.append(Fault("V12", error.position, message_of(error)))
    except ArchiveFaultError as error:
        part.faults.append(Fault("V01", None, message_of(error)))
    except StopError as error:
        part.unreadable = message_of(error)


def rebuilt_part(folder: Path, size: int, to: Held, rebuilding: Rebuilding) -> WorkerFindings:
    """
    Rebuild the read models and return their fingerprints, for comparison with the published ones (check V15).

    The rebuild stops at the log position for which the fingerprints were published.
    """
    part = WorkerFindings(("V15",))
    with _catch_and_record_errors(part), rebuilding() as rebuild:
        for entry in entries_of(folder, size, until=to.published):
            rebuild.take(entry)
        part.prints, part.versions = dict(rebuild.prints()), dict(rebuild.versions)
    return part


def _prefetch_entries(
    authentic: Authenticity, folder: Path, size: int, until: int | None
) -> Iterator[Entry]:
    entries = TileFolder(folder, size).entries(0, until)
    while bundle := [*islice(entries, WIDTH)]:
        yield from authentic.read_ahead(bundle)


def entries_of(
    folder: Path, size: int, after: int = 0, until: int | None = None
) -> Iterator[Entry]:
    """Yield the parsed entries of an archive folder."""
    for position, raw in TileFolder(folder, size).entries(after, until):
        yield read_entry(position, raw)
