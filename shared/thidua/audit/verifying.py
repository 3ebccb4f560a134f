"""Full verification of an untrusted archive folder against a policy, running all checks in parallel processes."""

import gc
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import Future, as_completed
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Any, Final

from thidua.audit import workers as parts
from thidua.audit.caveats import Caveat, Severity
from thidua.audit.checks import CHECKS, Result, Verdict
from thidua.audit.disclosed import DisclosedTo, RowFound, hold
from thidua.audit.findings import Done, Findings
from thidua.audit.honours import check_workbooks
from thidua.audit.newer_key import find_newer_key
from thidua.audit.paper_review import PaperCheck, check_texts
from thidua.audit.receipt_review import unused_file_caveats
from thidua.audit.registered_keys import KeyLine, keys_of
from thidua.audit.review import NO_EVIDENCE, OnBehalf, PublisherEvidence
from thidua.audit.secret_ballots import hold_secret_ballots, telling_part
from thidua.audit.summaries import results_of_log, summarise
from thidua.audit.unknown_entries import UnknownEntry, find_unknown_entry
from thidua.audit.verified_archive import hold as hold_archive
from thidua.audit.workers import Held, Rebuilding, WorkerFindings
from thidua.contracts.envelope import EnvelopeError, FormError
from thidua.errors import ThiduaError
from thidua.given_files import read_file
from thidua.honours.frozen import FrozenSheet
from thidua.language import both, concat, english, message_of
from thidua.os_errors import os_reason
from thidua.text_files import as_utf8
from thidua.tlog.faults import ArchiveCutError, ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.kept_notes import KeptNote, KeptNotes
from thidua.tlog.log_keys import read_log_keys
from thidua.tlog.notes import MOST_NOTE_BYTES, Checkpoint, read_checkpoint
from thidua.tlog.policy import Policy, PolicyFileError, Quorum, read_policy
from thidua.tlog.prints import FOLDER, PublishedPrints, compare, read_prints
from thidua.tlog.release_ranges import UPGRADE_ADVICE, name_release_range
from thidua.tlog.tiles import CHECKPOINT, KEPT, WIDTH, TileFolder, read_inside
from thidua.worker_pools import reporting_lost_workers, usable_cores
lazy from thidua.audit.coverage import OfficeCoverage
lazy from thidua.audit.inspection import Inspecting, Step, Year
lazy from thidua.deciding import Judge

SHARE: Final = 4096
"""The number of entries in one unit of work; a multiple of the bundle width."""
SELDOM: Final = 50_000, 20, 20
"""The garbage collection thresholds for workers, as arguments to ``gc.set_threshold``."""

Progress = Callable[[int, int], None]
Parts = WorkerFindings | tuple[WorkerFindings, ...]


@dataclass(frozen=True, slots=True)
class Verified:
    """A verification report: the log that was verified and the result of every numbered check."""

    origin: str
    size: int
    root: str
    results: tuple[Result, ...]
    counts: Mapping[str, int] = field(default_factory=dict)
    disclosed: tuple[RowFound, ...] = ()
    caveats: tuple[Caveat, ...] = ()
    on_behalf: tuple[OnBehalf, ...] = ()
    summary: str = field(default="", kw_only=True)
    """The main reason why the log did not pass, in a plain sentence."""
    coverage: tuple[OfficeCoverage, ...] = ()
    """How many of each office's events have a kept receipt. It is empty if the replay stopped at a fault."""
    papers: tuple[PaperCheck, ...] = ()
    year_results: tuple[Year, ...] | None = None
    """Each year's results, if they were asked for and the log's decisions could be replayed."""
    described_entries: Mapping[int, Step] = field(default_factory=dict)
    """The first and last entries and those of ``on_behalf`` in words, under the same condition."""
    key_replacements: int = 0
    """How often the log's key was replaced, by the archive's own list."""

    @property
    def fails(self) -> bool:
        """Whether any check failed."""
        return any(result.verdict is Verdict.FAILS for result in self.results)

    @property
    def holds(self) -> bool:
        """Whether every check ran and passed."""
        good = (Verdict.HOLDS, Verdict.NOTHING)
        return self.size > 0 and all(result.verdict in good for result in self.results)

    @property
    def passes(self) -> bool:
        """Whether every check passed, and so did the text of every paper."""
        return self.holds and all(check.passes for check in self.papers)

    @property
    def log_verdict(self) -> Verdict:
        """The verdict on the log as it stands, whatever a restore lost."""
        if self.fails:
            return Verdict.FAILS
        log = replace(self, results=tuple(results_of_log(self.results, self.caveats)))
        return Verdict.HOLDS if log.holds else Verdict.NOT_CHECKED

    @property
    def losses(self) -> list[Caveat]:
        """The findings on the restores. Those on a loss that a receipt shows are more than warnings."""
        return [caveat for caveat in self.caveats if caveat.is_verdict_on_loss]

    def document(self) -> dict[str, Any]:
        """Return the report as a JSON-serialisable dict."""
        return {
            "schema_version": 1,
            "origin": self.origin,
            "size": self.size,
            "root": self.root,
            "holds": self.holds,
            "passes": self.passes,
            "fails": self.fails,
            "log": str(self.log_verdict),
            "loss": [
                one.document() | one.detail | {"items": [item.document() for item in one.concerns]}
                for one in self.losses
            ],
            "key_replacements": self.key_replacements,
            "counts": dict(self.counts),
            "disclosed": [row._asdict() for row in self.disclosed],
            "caveats": [caveat.document() for caveat in self.caveats],
            "on_behalf": [entry._asdict() for entry in self.on_behalf],
            "coverage": [office._asdict() for office in self.coverage],
            "papers": [paper.document() for paper in self.papers],
            "checks": [
                {
                    **{name: value for name, value in asdict(result).items() if name != "detail"},
                    "verdict": str(result.verdict),
                    "title": CHECKS[result.check].title_en,
                }
                for result in self.results
            ],
        }


@dataclass(frozen=True, slots=True)
class Task:
    """
    The input and options of a log verification.

    Three fields come from the installed services package. ``judges`` holds the rules that accept or refuse
    events, ``rebuilding`` rebuilds the read models from the log, and ``inspecting`` its papers and results.
    """

    folder: Path
    policy: Policy
    judges: Sequence[Judge[Any]] = ()
    rebuilding: Rebuilding | None = None
    signatures: bool = True
    jobs: int = 0
    resume: Path | None = None
    disclosures: Sequence[DisclosedTo] = ()
    evidence: PublisherEvidence = NO_EVIDENCE
    honours: Sequence[FrozenSheet] = ()
    inspecting: Inspecting | None = None
    with_years: bool = False


def policy_in(path: Path, folder: Path) -> Policy:
    """
    Read a trust policy file; raise :class:`PolicyFileError` if it is unusable.

    A policy inside the archive folder is rejected, because an archive cannot vouch for itself.
    """
    if path.resolve().is_relative_to(folder.resolve()):
        raise PolicyFileError(path, both("nằm trong chính kho lưu", "it is inside the archive"))
    try:
        return read_policy(as_utf8(read_file(path)).decode())
    except OSError as error:
        raise PolicyFileError(path, os_reason(error)) from None
    except UnicodeDecodeError:
        raise PolicyFileError(path, both("không phải UTF-8", "it is not UTF-8")) from None
    except ArchiveFaultError as error:
        raise PolicyFileError(path, message_of(error)) from None


def verify(task: Task, progress: Progress = lambda *_: None) -> Verified:
    """
    Run every check on the archive folder. Invalid content is reported in the result, never raised.

    Raise ``RetryError`` if a worker process is killed.

    If ``resume`` names a progress file, signatures that an earlier run verified for the same checkpoint are
    skipped.
    """
    findings = Findings()
    checkpoint, quorum = _check_checkpoint(task, findings)
    if checkpoint is None:
        for check in CHECKS:
            if check != "V03":
                findings.not_checked(
                    check, "không có mã xác nhận đọc được", "no checkpoint could be read"
                )
        results = findings.results()
        # The other checks only repeat that there is no checkpoint.
        summary = summarise([one for one in results if one.check == "V03"], (), {}, None)
        return Verified(
            task.policy.log.name, 0, "", results, summary=summary, papers=_unchecked_papers(task)
        )
    if checkpoint.size == 0:
        findings.fails("V01", None, both("sổ trống, không có gì để kiểm", "the log is empty"))
    if quorum is not None:
        _report_witness_quorum(task, quorum, findings)
    _check_stored_checkpoints(task, checkpoint, findings)
    files = TileFolder(task.folder, checkpoint.size)
    unknown = find_unknown_entry(files)
    published = _read_published_fingerprints(task, checkpoint, findings, unknown)
    counts = _run_workers(task, checkpoint, published, findings, progress, unknown)
    if unknown is not None:
        _report_unknown_entry(task, unknown, findings)
        task = replace(task, honours=(), disclosures=())
    findings.nothing("V17", both("không đưa tệp nào", "no files were given"))
    findings.nothing("V18", both("không đưa biên nhận nào", "no receipts were given"))
    for caveat in unused_file_caveats(task.evidence.receipts):
        findings.add_caveat(caveat)
    check_workbooks(task.honours, task.folder, checkpoint.size, findings)
    rows = hold(task.disclosures, task.folder, checkpoint.size, task.policy.log.name, findings)
    years, records = _inspect(task, findings)
    root = checkpoint.root.hex()
    return Verified(
        checkpoint.origin,
        checkpoint.size,
        root,
        findings.results(),
        counts,
        rows,
        tuple(findings.caveats),
        tuple(findings.on_behalf),
        tuple(findings.coverage),
        tuple(findings.papers) or _unchecked_papers(task),
        years,
        records,
        len(read_log_keys(task.folder)[1:]),
        summary=summarise(findings.results(), findings.caveats, findings.names, files),
    )


def _inspect(task: Task, findings: Findings) -> tuple[tuple[Year, ...] | None, dict[int, Step]]:
    """Compare the papers' text with the log, and return the years and the records if the task asks for them."""
    verdicts = {result.check: result.verdict for result in findings.results()}
    # Documents and explanations trust the entries, so they are built only from a log that follows the rules.
    is_sound = verdicts["V03"] is not Verdict.FAILS and all(
        verdicts[check] is Verdict.HOLDS for check in ("V01", "V02", "V06", "V13")
    )
    years = None
    records: dict[int, Step] = {}
    if task.inspecting is not None and is_sound and (findings.papers or task.with_years):
        archive = hold_archive(task.folder, Policy(task.policy.log))
        with task.inspecting(archive) as inspection:
            findings.papers = check_texts(findings.papers, inspection)
            if task.with_years:
                years = inspection.years()
                entered = (record.position for record in findings.on_behalf)
                records = inspection.describe({1, archive.size, *entered})
    for check in findings.papers:
        if check.needs_text_caveat:
            findings.add_caveat(check.text_caveat())
    return years, records


def _unchecked_papers(task: Task) -> tuple[PaperCheck, ...]:
    return tuple(PaperCheck(paper) for paper in task.evidence.papers if paper.attachment is None)


def _report_unknown_entry(task: Task, unknown: UnknownEntry, findings: Findings) -> None:
    """Withhold a pass from every check that must understand all entries. What failed before that entry stays failed."""
    findings.add_caveat(unknown.caveat)
    disclosed = ["V19"] if task.honours or task.disclosures else []
    for check in ("V06", *parts.JUDGED, "V15", "V16", *task.evidence.checks, *disclosed):
        findings.not_checked(
            check,
            f"chỉ kiểm tra được các mục trước mục {unknown.position}",
            f"only the entries before entry {unknown.position} could be checked",
        )


def _check_checkpoint(task: Task, findings: Findings) -> tuple[Checkpoint | None, Quorum | None]:
    try:
        raw = read_inside(task.folder, CHECKPOINT, MOST_NOTE_BYTES)
        checkpoint = read_checkpoint(_reject_truncated_signed_note(raw, CHECKPOINT))
    except ArchiveFaultError as error:
        findings.fails("V03", None, message_of(error))
        return None, None
    except ArchiveUnreadableError as error:
        findings.unreadable("V03", message_of(error))
        return None, None
    if newer := find_newer_key(task.folder, task.policy.log):
        findings.add_caveat(newer)
    try:
        Policy(task.policy.log).check(checkpoint)
    except ArchiveFaultError as error:
        findings.fails("V03", None, message_of(error))
        return checkpoint, None
    findings.holds("V03", 1)
    try:
        return checkpoint, task.policy.check(checkpoint)
    except ArchiveFaultError as error:
        findings.fails("V04", None, message_of(error))
        return checkpoint, None


def _reject_truncated_signed_note(note: bytes, where: str) -> bytes:
    """Return a signed text file unchanged; raise ``ArchiveCutError`` if a missing final newline shows it is truncated."""
    if not note.endswith(b"\n"):
        raise ArchiveCutError(
            where, english("no last newline", vi_alone="thiếu dấu xuống dòng cuối")
        )
    return note


def _report_witness_quorum(task: Task, quorum: Quorum, findings: Findings) -> None:
    if not task.policy.witnesses:
        findings.nothing(
            "V04", both("chính sách không nêu nhân chứng", "the policy names no witness")
        )
    elif quorum.reached:
        findings.holds("V04", len(quorum.cosigned))
    else:
        cosigners = ", ".join(sorted(quorum.cosigned)) or "–"
        findings.fails(
            "V04", None, both("chưa đủ nhân chứng, mới có", "below quorum, only") + f": {cosigners}"
        )


def _check_stored_checkpoints(task: Task, newest: Checkpoint, findings: Findings) -> None:
    """
    Check that the archive's older checkpoints (signed Merkle roots) agree with its latest one.

    Each must also be signed with the log's key. This is verification check V05.
    """
    files, count = TileFolder(task.folder, newest.size), 0
    try:
        for note in KeptNotes(task.folder, KEPT).every():
            if _is_from_later_growth(task, newest, note):
                break
            _check_checkpoint_is_prefix(task, note, files)
            count += 1
    except ArchiveFaultError as error:
        findings.fails("V05", None, message_of(error))
    except ArchiveUnreadableError as error:
        findings.unreadable("V05", message_of(error))
    else:
        findings.holds("V05", count)


def _is_from_later_growth(task: Task, verified: Checkpoint, note: KeptNote) -> bool:
    """Return whether a signed file was added to the archive by a running server after this verification read the checkpoint."""
    if note.position <= verified.size:
        return False
    return (
        read_checkpoint(read_inside(task.folder, CHECKPOINT, MOST_NOTE_BYTES)).size > verified.size
    )


def _check_checkpoint_is_prefix(task: Task, note: KeptNote, files: TileFolder) -> None:
    where, size = note.where, note.position
    checkpoint = read_checkpoint(_reject_truncated_signed_note(note.raw, where))
    if size != checkpoint.size or checkpoint.size > files.size:
        raise ArchiveFaultError(
            where,
            english(
                f"size {size}, at most {files.size}", vi_alone=f"{size} mục, tối đa {files.size}"
            ),
            f"{checkpoint.size}",
        )
    if checkpoint.origin != task.policy.log.name or not checkpoint.signed_by(task.policy.log)[0]:
        raise ArchiveFaultError(
            where,
            english(
                f"a signature of {task.policy.log.name}",
                vi_alone=f"chữ ký của {task.policy.log.name}",
            ),
            english("none", vi_alone="không có"),
        )
    if files.root(checkpoint.size) != checkpoint.root:
        raise ArchiveFaultError(
            where,
            english("a prefix of this log", vi_alone="phần đầu của sổ này"),
            english("another history", vi_alone="lịch sử khác"),
        )


def _read_published_fingerprints(
    task: Task, newest: Checkpoint, findings: Findings, unknown: UnknownEntry | None
) -> PublishedPrints | None:
    """
    Return the latest fingerprints (hashes) of the read models that the operator published before any *unknown* entry.

    If they are unavailable, record the reason and return ``None``.
    """
    try:
        notes = KeptNotes(task.folder, FOLDER).every(newest_first=True)
        known = (note for note in notes if unknown is None or note.position < unknown.position)
        note = next((note for note in known if not _is_from_later_growth(task, newest, note)), None)
        if note is None:
            findings.not_checked(
                "V15",
                "kho lưu không có mã băm công bố; nếu sổ vừa được lập, hãy chờ một phút rồi chép lại",
                "no published fingerprints; if the log was just founded, copy it again in a minute",
            )
            return None
        prints = read_prints(_reject_truncated_signed_note(note.raw, note.where), task.policy.log)
    except ArchiveFaultError as error:
        findings.fails("V15", None, message_of(error))
        return None
    except ArchiveUnreadableError as error:
        findings.unreadable("V15", message_of(error))
        return None
    if prints.position > newest.size:
        findings.fails("V15", None, f"{note.where}: position {prints.position} > {newest.size}")
        return None
    return prints


def _run_workers(
    task: Task,
    checkpoint: Checkpoint,
    published: PublishedPrints | None,
    findings: Findings,
    progress: Progress,
    unknown: UnknownEntry | None,
) -> dict[str, int]:
    """Run the checks that read every entry, in parallel processes, and return their counts."""
    folder, size = task.folder, checkpoint.size
    until = None if unknown is None else unknown.position - 1
    # Starting a process takes longer than verifying a small log.
    jobs = task.jobs or 1
    if not task.jobs and size > SHARE:
        jobs = usable_cores()
    counts: dict[str, int] = {}
    futures: dict[Future[Parts], str | None] = {}
    done = Done.at(task.resume, checkpoint)
    with reporting_lost_workers(), _reduce_garbage_collection(), parts.workers(jobs) as pool:
        for work in _jobs_reading_log_in_order(task, jobs, size, until, published, findings):
            futures[pool.submit(*work)] = None
        futures[pool.submit(parts.root_part, folder, size, checkpoint.root)] = None
        ballot_entries = pool.submit(telling_part, folder, size, until)
        keys = _load_signature_verification_keys(task, size, until, findings)
        bundles, step = -(-size // WIDTH), SHARE // WIDTH
        for first in range(0, bundles, step):
            last = min(first + step, bundles)
            name = f"{first * WIDTH}-{min(last * WIDTH, size)}"
            is_done = keys is not None and name in done.shares
            if is_done:
                findings.holds("V06", min(last * WIDTH, size) - first * WIDTH)
            share_keys = None if is_done else keys
            arguments = folder, size, first, last, share_keys, until
            futures[pool.submit(parts.share_part, *arguments)] = name
        for number, future in enumerate(as_completed(futures), 1):
            share, result = futures[future], future.result()
            for part in result if isinstance(result, tuple) else (result,):
                if unknown is not None:
                    part.caveats = list(unknown.limit(part.caveats))
                _merge_findings(part, findings, counts, published)
                if share is not None and "V06" in part.held and unknown is None:
                    done.note(share)
            progress(number, len(futures))
    hold_secret_ballots(ballot_entries.result(), findings, task.jobs)
    return counts


def _jobs_reading_log_in_order(
    task: Task,
    jobs: int,
    size: int,
    until: int | None,
    published: PublishedPrints | None,
    findings: Findings,
) -> Iterator[tuple[Any, ...]]:
    """Yield the jobs that must read the entries in order: replaying decisions and rebuilding the read models."""
    folder, origin, root = task.folder, task.policy.log.name, task.policy.root_spki
    rebuilding = task.rebuilding if published is not None else None
    context = Held(
        tuple(task.judges),
        origin,
        root,
        published.position if published else 0,
        task.evidence,
        until,
    )
    if published is not None and rebuilding is None:
        findings.not_checked("V15", "cần cài thidua-services", "needs thidua-services")
    if not task.judges:
        # V10 includes the review of arrival times against deadlines, which needs the rules.
        for check in ("V10", "V13", "V14"):
            findings.not_checked(
                check, "cần cài thidua-services", "needs the application thidua-services"
            )
        yield parts.authentic_part, folder, size, origin, root, task.evidence, until
    elif root is None:
        reason = "chính sách không nêu khóa gốc", "the policy does not name the root key"
        findings.not_checked("V07", *reason)
    # One pass parses each event only once. With a second process, the replay is the longest job and runs alone.
    if task.judges and rebuilding is not None and jobs == 1:
        yield parts.judged_and_rebuilt_parts, folder, size, context, rebuilding
        return
    if task.judges:
        yield parts.judged_part, folder, size, context
    if rebuilding is not None:
        yield parts.rebuilt_part, folder, size, context, rebuilding


def _load_signature_verification_keys(
    task: Task, size: int, until: int | None, findings: Findings
) -> dict[str, KeyLine] | None:
    """
    Return the public keys for verifying event signatures.

    If signatures will not be checked, record the reason and return ``None``.
    """
    if not task.signatures:
        findings.not_checked("V06", "đã chọn không kiểm chữ ký", "left out on request")
        return None
    try:
        return keys_of(task.folder, size, until)
    except (ThiduaError, EnvelopeError, FormError) as error:
        reason = concat("no keys could be read: ", error)
        findings.not_checked("V06", concat("không đọc được khóa: ", error), reason)
        return None


@contextmanager
def _reduce_garbage_collection() -> Iterator[None]:
    """Run the garbage collector less often, here and in forked workers: parsing entries creates no reference cycles."""
    before = gc.get_threshold()
    gc.set_threshold(*SELDOM)
    try:
        yield
    finally:
        gc.set_threshold(*before)


def _merge_findings(
    part: WorkerFindings,
    findings: Findings,
    counts: dict[str, int],
    published: PublishedPrints | None,
) -> None:
    for name, number in part.counts.items():
        counts[name] = counts.get(name, 0) + number
    for fault in part.faults:
        findings.fails(fault.check, fault.position, fault.what)
    for check in part.checks:
        if check in part.held:
            findings.holds(check, part.held[check])
        elif part.unreadable is not None:
            findings.unreadable(check, part.unreadable)
        elif part.faults:
            findings.cut_short(check)
        elif published is not None:
            _compare_fingerprints(part, published, findings)
    for caveat in part.caveats:
        findings.add_caveat(caveat)
    findings.on_behalf += part.on_behalf
    findings.coverage += part.coverage
    findings.papers += part.papers
    findings.names.update(part.names)


def _compare_fingerprints(
    part: WorkerFindings, published: PublishedPrints, findings: Findings
) -> None:
    compared = compare(published, part.prints, part.versions)
    count = len(compared.equal)
    release = name_release_range(published.release)
    # An archive may be older than this release, or this release older than the archive.
    vi = "; ".join(f"{name}: {why.vi}" for name, why in compared.unlike.items())
    en = "; ".join(f"{name}: {why.en}" for name, why in compared.unlike.items())
    if compared.differing:
        names = ", ".join(compared.differing)
        what = (
            both(
                "số liệu khác",
                f"figures differ at position {published.position}",
                vi_alone=f"số liệu khác ở vị trí {published.position}",
            )
            + f": {names}"
        )
        findings.fails("V15", None, what)
    elif compared.unlike and release is None:
        vi = f"không bản phát hành nào đã biết công bố như vậy; {count} bảng số liệu khớp; không so được: {vi}; hãy cài bản mới hơn"
        en = f"published by no release known here; {count} read models agree; could not be compared: {en}; install a newer release"
        findings.add_caveat(
            Caveat(
                "unknown-read-model",
                "V15",
                None,
                vi,
                en,
                (),
                Severity.INCONCLUSIVE,
                summary=UPGRADE_ADVICE,
            )
        )
    elif release is None or published.versions == part.versions:
        findings.holds("V15", count)
    else:
        vi = f"do bản phát hành {release.vi} công bố; {count} bảng số liệu khớp; không so: {vi or '–'}"
        en = f"published by release {release.en}; {count} read models agree; not compared: {en or '–'}"
        if count:
            findings.holds("V15", count, vi, en)
        else:
            findings.nothing("V15", vi, en)
