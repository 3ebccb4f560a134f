"""The results collected during a log verification, and the resume file that records completed work."""

import json
from pathlib import Path

from thidua.atomic_files import replacing
from thidua.audit.caveats import Caveat, Severity
from thidua.audit.checks import CHECKS, Result, Verdict
from thidua.errors import StopError
from thidua.language import both, concat
from thidua.os_errors import os_reason
lazy from thidua.audit.coverage import OfficeCoverage
lazy from thidua.audit.paper_review import PaperCheck
lazy from thidua.audit.review import OnBehalf
lazy from thidua.tlog.notes import Checkpoint


class Findings:
    """A collector of check results. A failed check stays failed, and a skipped check never passes."""

    def __init__(self) -> None:
        self._results: dict[str, Result] = {}
        self.caveats: list[Caveat] = []
        self.on_behalf: list[OnBehalf] = []
        self.coverage: list[OfficeCoverage] = []
        self.papers: list[PaperCheck] = []
        self.names: dict[str, str] = {}

    def holds(self, check: str, count: int | None = None, vi: str = "", en: str = "") -> None:
        """Record that a verification check passed for *count* more items, with an optional note in Vietnamese and English."""
        previous = self._results.get(check)
        if previous is None:
            self._results[check] = Result(check, Verdict.HOLDS, vi, en, count=count)
        elif previous.verdict is Verdict.HOLDS and count is not None:
            self._results[check] = Result(check, Verdict.HOLDS, count=(previous.count or 0) + count)

    def fails(self, check: str, position: int | None, what: str) -> None:
        """Record that *check* failed, keeping the earliest failing position."""
        previous = self._results.get(check)
        is_first = previous is None or previous.verdict is not Verdict.FAILS
        is_earlier = position is not None and (
            previous is None or previous.position is None or position < previous.position
        )
        if is_first or is_earlier:
            self._results[check] = Result(check, Verdict.FAILS, what, what, position)

    def nothing(self, check: str, what: str, en: str | None = None) -> None:
        """
        Record that the log contained nothing for a verification check to examine.

        The argument *what* gives the reason in both Vietnamese and English. Alternatively, pass the
        Vietnamese text as *what* and the English text as *en*.
        """
        self._results.setdefault(check, Result(check, Verdict.NOTHING, what, en or what))

    def not_checked(self, check: str, vi: str, en: str) -> None:
        """Record that *check* could not be run, with the reason."""
        previous = self._results.get(check)
        if previous is None or previous.verdict is not Verdict.FAILS:
            self._results[check] = Result(check, Verdict.NOT_CHECKED, vi, en)

    def add_caveat(self, caveat: Caveat) -> None:
        """
        Record an audit finding (caveat).

        Unless it is only a warning, the verification check that it belongs to does not pass.
        """
        self.caveats.append(caveat)
        previous = self._results.get(caveat.check)
        if caveat.severity is Severity.FAILURE:
            self.fails(caveat.check, caveat.position, both(caveat.vi, caveat.en))
        elif caveat.severity is Severity.INCONCLUSIVE and (
            previous is None or previous.verdict is Verdict.HOLDS
        ):
            self._results[caveat.check] = Result(
                caveat.check, Verdict.NOT_CHECKED, caveat.vi, caveat.en, caveat.position
            )

    def unreadable(self, check: str, what: str) -> None:
        """Record that *check* could not be run because a required file is unreadable."""
        self.not_checked(check, concat("không đọc được: ", what), concat("cannot be read: ", what))

    def cut_short(self, check: str) -> None:
        """Record that *check* did not finish because another check failed."""
        self.not_checked(check, "dừng ở lỗi nêu trên", "stopped at an error reported above")

    def results(self) -> tuple[Result, ...]:
        """Return a result for every check, in order."""
        return tuple(self._result(check) for check in CHECKS)

    def _result(self, check: str) -> Result:
        result = self._results.get(check)
        if result is None:
            return Result(check, Verdict.NOT_CHECKED, "chưa kiểm", "not checked")
        if result.verdict is Verdict.HOLDS and result.count == 0:
            return Result(check, Verdict.NOTHING, "không có gì để so", "there was no input")
        return result


class ResumeFileError(StopError):
    """The ``--resume`` file cannot be read or written. This does not indicate a problem with the archive."""

    remedy = both("Chọn tệp khác cho --resume.", "Choose another file for --resume.")

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(concat(f"{path}: ", both("không dùng được", "not usable"), ": ", fault))


class Done:
    """
    The progress file of a log verification: the ranges of entries whose signatures are already verified.

    The saved progress applies only while the log has the same Merkle root hash.
    """

    def __init__(self, path: Path | None, head: str, shares: set[str]) -> None:
        self.shares = shares
        self._path = path
        self._head = head

    @classmethod
    def at(cls, path: Path | None, checkpoint: Checkpoint) -> Done:
        """Load the completed ranges from *path*, ignoring a file that was written for another checkpoint."""
        head = f"{checkpoint.origin} {checkpoint.size} {checkpoint.root.hex()}"
        shares: set[str] = set()
        if path is not None and path.exists():
            try:
                state = json.loads(path.read_text(encoding="utf-8"))
                shares = set(state["shares"]) if state.get("head") == head else set()
            except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
                raise ResumeFileError(path, f"{error}") from None
        return cls(path, head, shares)

    def note(self, share: str) -> None:
        """Mark a range of entries as verified and save the file."""
        self.shares.add(share)
        if self._path is not None:
            state = {"head": self._head, "shares": sorted(self.shares)}
            try:
                with replacing(self._path.resolve()) as file:
                    file.write(json.dumps(state).encode())
            except OSError as error:
                raise ResumeFileError(self._path, os_reason(error)) from None
