"""A whole audit in one call, which ``thidua report`` and programs share."""

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from itertools import count
from pathlib import Path
from typing import Final

from thidua.audit.download import CopyNotContinuedError
from thidua.audit.installed import task_with_installed_rules
from thidua.audit.paper_files import (
    Paper,
    is_paper_file,
    list_evidence,
    parse_codes,
    read_paper_file,
    read_papers,
)
from thidua.audit.printable_report import REBUILT_FOLDER, Scope, render_report
from thidua.audit.review import PublisherEvidence
from thidua.audit.verdict import format_answer
from thidua.audit.verifying import Verified, verify
from thidua.cli.archive_source import (
    EXIT_FAILS,
    TrustAnchor,
    copy_archive,
    is_url,
    open_archive,
    verdict_exit_code,
)
from thidua.cli.progress import progress_bar
from thidua.client.receipt_files import read_receipt_files
from thidua.clock import LOCAL, WallClock
from thidua.errors import RejectError
from thidua.file_presence import exists, may_exist
from thidua.language import Language, both, concat, in_language, message_of
from thidua.tlog.faults import ArchiveFaultError, GivenFileUnreadableError
from thidua.tlog.key_fingerprint import parse_key_fingerprint
from thidua.tlog.log_keys import read_log_keys, update_policy_file
from thidua.tlog.tiles import CHECKPOINT
lazy from thidua.tlog.policy import Policy

_ARCHIVE_FOLDER: Final = "archive"
_POLICY_FILE: Final = "policy.txt"


@dataclass(frozen=True, slots=True)
class AuditReport:
    """
    The result of :func:`audit_log`, which is true only if the log passed, and every paper was compared and is the log's.

    ``path`` is the printable report. ``verified`` has each check, warning and paper; it is ``None`` if the log
    failed while it was being copied.
    """

    exit_code: int
    conclusion: str
    path: Path
    verified: Verified | None

    def __bool__(self) -> bool:
        """Return whether every check that had input passed."""
        return self.exit_code == 0


def audit_log(
    source: str | Path,
    fingerprint: str,
    into: str | Path,
    *,
    evidence: str | Path | Iterable[str | Path] = (),
    read_token_file: str | Path | None = None,
    policy: str | Path | None = None,
    language: str = "vi",
    jobs: int = 1,
) -> AuditReport:
    """
    Copy a site's log into the folder *into*, verify it fully, and write a printable report there.

    *source* may also be an archive's folder or ZIP file. *evidence* names papers, receipts, folders with both,
    and texts of QR codes. A log that fails is a result; ``ThiduaError`` means that the audit could not start.
    With more *jobs* than one, or 0 for one per core, call this under ``if __name__ == "__main__":``.
    """
    chosen = Language(language)
    folder = Path(into)
    fingerprint = parse_key_fingerprint(fingerprint)
    trust = TrustAnchor(_optional_path(policy), fingerprint)
    held = _read_evidence(evidence, folder)
    folder.mkdir(parents=True, exist_ok=True)
    copy = Path(source)
    has_earlier_copy = False
    if is_url(str(source)):
        copy = folder / _ARCHIVE_FOLDER
        has_earlier_copy = may_exist(copy / CHECKPOINT)
    now = WallClock().now().astimezone(LOCAL)
    scope = Scope(str(source), fingerprint, now, str(copy), has_earlier_copy)
    try:
        with _open(str(source), trust, _optional_path(read_token_file), folder) as (archive, keys):
            task = task_with_installed_rules(archive, keys)
            task = replace(task, evidence=held, jobs=jobs, with_years=True)
            with progress_bar(both("Kiểm tra", "verifying"), animated=False) as progress:
                verified = verify(task, progress)
    except ArchiveFaultError as error:
        failure = concat(both("KHÔNG ĐÚNG", "Failed"), ": ", message_of(error), ".")
        if isinstance(error, CopyNotContinuedError):
            failure = concat(failure, " ", error.remedy)
        path = _save_report(folder, scope, render_report(scope, failure, chosen))
        return AuditReport(EXIT_FAILS, in_language(failure, chosen), path, None)
    _save_rebuilt_papers(folder, verified)
    path = _save_report(folder, scope, render_report(scope, verified, chosen))
    conclusion = in_language(format_answer(verified, lists_warnings=False), chosen)
    return AuditReport(verdict_exit_code(verified), conclusion, path, verified)


def _optional_path(path: str | Path | None) -> Path | None:
    return None if path is None else Path(path)


class _ReportAmongEvidenceError(RejectError):
    """The next audit would take the papers that this one rebuilds from the log for evidence about it."""

    remedy = both("Hãy chọn thư mục khác cho --into.", "Choose another folder for --into.")

    def __init__(self, into: Path) -> None:
        vi = "không ghi báo cáo vào thư mục tài liệu cần kiểm tra"
        super().__init__(concat(f"{into}: ", both(vi, "the report must not go among the evidence")))


def _read_evidence(given: str | Path | Iterable[str | Path], into: Path) -> PublisherEvidence:
    if isinstance(given, str | Path):
        given = [given]
    papers: list[Paper] = []
    named: list[Path] = []
    found: list[Path] = []
    for item in given:
        path = Path(item)
        if parse_codes(str(item)):
            papers += read_papers([item])
        elif not path.exists():
            fault = both(
                "không phải tệp, thư mục hay nội dung mã QR",
                "is no file, folder or text of a QR code",
            )
            raise GivenFileUnreadableError(str(item), fault)
        elif path.is_dir():
            files, unopened = _list_evidence_folder(path, into)
            papers += unopened
            for file in files:
                if is_paper_file(file):
                    papers += read_paper_file(file, file.relative_to(path).as_posix())
                else:
                    found.append(file)
        elif is_paper_file(path):
            papers += read_paper_file(path, path.name)
        else:
            named.append(path)
    return PublisherEvidence(read_receipt_files(named, found=found), papers=papers)


def _list_evidence_folder(folder: Path, into: Path) -> tuple[list[Path], list[Paper]]:
    if into.resolve().is_relative_to(folder.resolve()):
        raise _ReportAmongEvidenceError(into)
    files, unopened = list_evidence(folder)
    if files or unopened:
        return files, unopened
    raise GivenFileUnreadableError(str(folder), both("thư mục trống", "the folder is empty"))


@contextmanager
def _open(
    source: str, trust: TrustAnchor, token: Path | None, folder: Path
) -> Iterator[tuple[Path, Policy]]:
    """Yield the archive and its policy. A site's copy is kept, so that the next audit proves that the log continues it."""
    if not is_url(source):
        with open_archive(source, trust, token) as opened:
            yield opened
        return
    policy, _ = copy_archive(source, folder / _ARCHIVE_FOLDER, trust, token)
    update_policy_file(folder / _POLICY_FILE, policy, read_log_keys(folder / _ARCHIVE_FOLDER))
    yield folder / _ARCHIVE_FOLDER, policy


def _save_rebuilt_papers(folder: Path, verified: Verified) -> None:
    for check in verified.papers:
        if check.rebuilt is not None and not check.is_text_confirmed:
            (folder / REBUILT_FOLDER).mkdir(exist_ok=True)
            (folder / REBUILT_FOLDER / check.rebuilt.name).write_bytes(check.rebuilt.raw)


def _save_report(folder: Path, scope: Scope, page: str) -> Path:
    """Write the report under a new name, because an earlier one may have been filed."""
    paths = (folder / f"bao-cao-{scope.made:%Y-%m-%d}-{number}.html" for number in count(1))
    path = next(path for path in paths if not exists(path))
    path.write_text(page, encoding="utf-8", errors="replace")
    return path
