"""The extra audits that run during a replay of the log: of what only the operator vouches for, and of publishers' evidence."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Final

from thidua.audit._caveats import Caveat, CaveatList, Severity
from thidua.audit._file_review import FileReview
from thidua.audit._power_review import PowerReview
from thidua.audit._receipt_review import ReceiptReview
from thidua.audit._timing_review import TimingReview
from thidua.client._receipt_files import KeptReceipts
from thidua.log.entry import arrival_of
from thidua.signing.base64url import encode_base64url
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.tiles import WIDTH

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping
    from pathlib import Path

    from thidua.audit.authentic import Authenticity
    from thidua.deciding.log_index import Opened
    from thidua.deciding.state import Folded
    from thidua.log.entry import Entry
    from thidua.tlog.tiles import TileFolder


@dataclass(frozen=True, slots=True)
class PublisherEvidence:
    """What publishers hold outside the archive: their receipts, and files with the SHA-256 of each."""

    receipts: KeptReceipts = field(default_factory=KeptReceipts)
    files: Mapping[Path, str] = field(default_factory=dict)

    @property
    def checks(self) -> tuple[str, ...]:
        """The ids of the verification checks that can be performed with this evidence."""
        return ("V11", *(["V17"] if self.files else []), *(["V18"] if self.receipts else []))


NO_EVIDENCE: Final = PublisherEvidence()
_MAX_NAMED_KEYS: Final = 10


class Review:
    """
    The set of extra audits (reviews) that run during one replay of the log.

    Call :meth:`before_entry` and :meth:`observe` for each entry, then :meth:`finish`. *folds* holds the
    services' states; without them, arrival times are not audited. The archive *tiles* must end where the
    replay ends. If *focus* names a cycle or registry, findings that affect only others are left out.
    """

    def __init__(
        self,
        authentic: Authenticity,
        folds: Mapping[str, Folded[Any]],
        tiles: TileFolder,
        evidence: PublisherEvidence,
        *,
        focus: str | None = None,
    ) -> None:
        self.caveats = CaveatList()
        report = (
            self.caveats.add
            if focus is None
            else _filter_reporter_by_result(focus, self.caveats.add)
        )
        self._authentic = authentic
        self._tiles = tiles
        self._powers = PowerReview(report, focus)
        receipts = ReceiptReview(evidence.receipts, authentic, folds, report)
        self._receipts = receipts if evidence.receipts else None
        self._files = FileReview(evidence.files, report) if evidence.files else None
        self._timing = None
        if folds:
            end_ms = _estimate_end(tiles)
            self._timing = TimingReview(authentic, folds, report, end_ms, receipts.is_confirmed)
        self._seen_count = 0
        self._last_consistent: tuple[int, str] | None = None
        self._inconsistent_count = 0
        self._shortest_inconsistent: tuple[int, int, str] | None = None
        self._inconsistent_kids: set[str] = set()

    def before_entry(self, entry: Entry) -> None:
        """Let the receipt audit inspect the next log entry before the replay applies it."""
        if self._receipts is not None:
            self._receipts.before_entry(entry)

    def observe(self, entry: Entry, opened: Opened | None) -> None:
        """Run each audit on a log entry that has been authenticated, before the entry changes the services' state."""
        event = None if opened is None else opened.event
        if event is not None and self._authentic.seen:
            self._check_seen_checkpoints(event.kid)
        if self._timing is not None:
            self._timing.observe(entry, event)
        if self._receipts is not None:
            self._receipts.observe(entry, event)
        if event is not None and entry.refused is None:
            self._powers.observe(entry, event)
            if self._files is not None:
                self._files.observe(entry, event)

    def finish(self) -> dict[str, int]:
        """Complete the audits after the last log entry, and return the number of items that passed each verification check."""
        passed = {"V11": self._seen_count}
        self._powers.finish()
        self._report_inconsistent_checkpoints()
        if self._timing is not None:
            self._timing.finish()
        if self._receipts is not None:
            self._receipts.finish(self._powers.restores)
            passed["V18"] = self._receipts.passed
        if self._files is not None:
            self._files.finish()
            passed["V17"] = self._files.passed
        return passed

    def _check_seen_checkpoints(self, kid: str) -> None:
        """
        Check that the log contains each earlier state (checkpoint) that publishers reported having seen (check V11).

        The checked checkpoints are discarded after each entry, so that they do not accumulate in memory. *kid*
        is the key that signed the current entry.
        """
        for seen, position in self._authentic.seen.items():
            size, root = seen
            if seen == self._last_consistent or (
                size < position and encode_base64url(self._tiles.root(size)) == root
            ):
                self._last_consistent = seen
                self._seen_count += 1
            else:
                self._inconsistent_count += 1
                self._inconsistent_kids.add(kid)
                found = (size, position, kid)
                self._shortest_inconsistent = min(self._shortest_inconsistent or found, found)
        self._authentic.seen.clear()

    def _report_inconsistent_checkpoints(self) -> None:
        """
        Report the checkpoints that publishers saw and that this log does not contain.

        This is only a warning if the log records a restore that lost those entries. Checking the shortest
        checkpoint is enough: a restore that explains it explains all. The finding names the signing keys,
        because one key may be a faulty client, whereas several independent ones indicate a rewritten log.
        """
        if self._shortest_inconsistent is None:
            return
        size, position, kid = self._shortest_inconsistent
        vi = f"mã xác nhận {size} mà bên gửi (khóa {kid}) đã thấy không thuộc sổ này"
        en = f"a publisher (key {kid}) saw a checkpoint of {size} entries that is not part of this log"
        if others := sorted(self._inconsistent_kids - {kid}):
            names = ", ".join(others[:_MAX_NAMED_KEYS])
            names += ", …" if len(others) > _MAX_NAMED_KEYS else ""
            vi += f"; khóa khác cũng ghi mã không thuộc sổ ({len(others)}): {names}"
            en += f"; other keys that name such a checkpoint ({len(others)}): {names}"
        severity = Severity.FAILURE
        if restores := [
            restore.position for restore in self._powers.restores if restore.kept < size
        ]:
            vi += f"; lần khôi phục ở mục {restores[-1]} có thể là nguyên nhân"
            en += f"; the restore at entry {restores[-1]} can explain this"
            severity = Severity.WARNING
        count = self._inconsistent_count
        self.caveats.add(
            Caveat("other-history", "V11", position, vi, en, (), severity, kid=kid, count=count)
        )


def _filter_reporter_by_result(
    subject: str, report: Callable[[Caveat], None]
) -> Callable[[Caveat], None]:
    subjects = {subject, subject.partition("/")[0]}

    def report_if_relevant(caveat: Caveat) -> None:
        named = {word for result in caveat.affects for word in result.split()[1:2]}
        if caveat.kid is not None or named & subjects:
            report(caveat)

    return report_if_relevant


def _estimate_end(tiles: TileFolder) -> int:
    """
    Return the latest arrival time among the log's last entries.

    Return 0 if those entries are damaged; the replay reports that separately.
    """
    try:
        return max(arrival_of(raw) for _, raw in tiles.entries(max(0, tiles.size - WIDTH)))
    except (ArchiveFaultError, ArchiveUnreadableError, ValueError):
        return 0
