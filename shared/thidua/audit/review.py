"""The extra audits that run during a replay of the log: of what only the operator vouches for, and of publishers' evidence."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final, NamedTuple

from thidua.audit.causes import Causes
from thidua.audit.caveats import Caveat, CaveatList, Severity, short_type
from thidua.audit.coverage import Coverage, OfficeCoverage
from thidua.audit.file_review import FileReview
from thidua.audit.internal_errors import naming_internal_errors
from thidua.audit.paper_review import PaperCheck, check_checkpoint
from thidua.audit.power_review import PowerReview
from thidua.audit.receipt_review import ReceiptReview, needed_keys
from thidua.audit.repair.review import AuditedLog, loss_caveat
from thidua.audit.repair.wording import describe_unexamined
from thidua.audit.seen_review import SeenReview
from thidua.audit.timing_review import TimingReview
from thidua.client.receipt_files import KeptReceipts
from thidua.log.entry import Entry, arrival_of
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.tiles import WIDTH, TileFolder
lazy from thidua.audit.authentic import Authenticity
lazy from thidua.audit.paper_files import Paper
lazy from thidua.deciding.log_index import Opened
lazy from thidua.deciding.state import Folded


@dataclass(frozen=True, slots=True)
class PublisherEvidence:
    """What publishers hold outside the archive: their receipts, files with the SHA-256 of each, and papers."""

    receipts: KeptReceipts = field(default_factory=KeptReceipts)
    files: Mapping[Path, str] = field(default_factory=dict)
    papers: "Sequence[Paper]" = ()  # noqa: UP037 - defining the class would import the readers of papers
    is_of_one_office: bool = False
    """Whether an office checks its own receipts, and so cannot be asked for the others'."""

    @property
    def checks(self) -> tuple[str, ...]:
        """The ids of the verification checks that can be performed with this evidence."""
        return ("V11", *(["V17"] if self.files else []), *(["V18"] if self.receipts else []))


NO_EVIDENCE: Final = PublisherEvidence()


class OnBehalf(NamedTuple):
    """An entry that was recorded on a unit's behalf, and the document (a reference or a file's SHA-256) that it cites."""

    position: int
    subject: str
    type: str
    unit: str
    recorder: str
    stated: str
    document: str


class Review:
    """
    The set of extra audits (reviews) that run during one replay of the log.

    Call :meth:`before_entry` and :meth:`observe` for each entry, then :meth:`finish`. *folds* holds the
    services' states; without them, arrival times are not audited. The replay ends with the archive *tiles*, or at
    the position *until*. If *focus* names a cycle or registry, findings that affect only others are left out.
    """

    def __init__(
        self,
        authentic: Authenticity,
        folds: Mapping[str, Folded[Any]],
        tiles: TileFolder,
        evidence: PublisherEvidence,
        *,
        focus: str | None = None,
        until: int | None = None,
    ) -> None:
        self.caveats = CaveatList()
        self.on_behalf: list[OnBehalf] = []
        self.coverage: list[OfficeCoverage] = []
        self.papers: list[PaperCheck] = []
        self._given_papers = evidence.papers
        self._origin = authentic.origin
        self._tiles = tiles
        self._coverage = Coverage(authentic, evidence.receipts)
        report = (
            self.caveats.add
            if focus is None
            else _filter_reporter_by_result(focus, self.caveats.add)
        )
        self._powers = PowerReview(report, focus)
        self._causes = Causes(authentic, needed_keys(evidence.receipts))
        self._seen = SeenReview(authentic, tiles, self._causes)
        receipts = ReceiptReview(
            evidence.receipts, authentic, folds, report, self._causes, self._seen.is_of_this_log
        )
        self._log = AuditedLog(authentic, tiles, folds, self._causes, self._powers.is_added_key)
        self._is_of_one_office = evidence.is_of_one_office
        self._receipts = receipts if evidence.receipts else None
        self._files = FileReview(evidence.files, report) if evidence.files else None
        self._timing = None
        if folds:
            end_ms = _estimate_end(tiles, tiles.size if until is None else until)
            self._timing = TimingReview(authentic, folds, report, end_ms, receipts.is_confirmed)

    @naming_internal_errors()
    def before_entry(self, entry: Entry) -> None:
        """Let the receipt audit inspect the next log entry before the replay applies it."""
        if self._receipts is not None:
            self._receipts.before_entry(entry)

    # The replay calls this, and takes an unexpected error for a forged event.
    @naming_internal_errors()
    def observe(self, entry: Entry, opened: Opened | None) -> None:
        """Run each audit on a log entry that has been authenticated, before the entry changes the services' state."""
        event = None if opened is None else opened.event
        self._coverage.observe(entry, event)
        if event is not None:
            self._seen.observe(event)
        if self._timing is not None:
            self._timing.observe(entry, event)
        if self._receipts is not None:
            self._receipts.observe(entry, event)
        if event is not None and entry.refused is None:
            self._powers.observe(entry, event)
            self._causes.observe(entry, event)
            if event.onbehalfof is not None:
                what = entry.position, event.subject, short_type(event.data.TYPE)
                who = event.onbehalfof, event.source.rpartition("/")[2]
                paper = str(event.stated or ""), event.document or ""
                self.on_behalf.append(OnBehalf(*what, *who, *paper))
            if self._files is not None:
                self._files.observe(entry, event)

    def finish(self) -> dict[str, int]:
        """Complete the audits after the last log entry, and return the number of items that passed each verification check."""
        passed = {"V11": self._seen.passed}
        self._powers.finish()
        if self._timing is not None:
            self._timing.finish()
        confirmed: set[str] = set()
        if self._receipts is not None:
            self._receipts.finish(self._log, is_of_one_office=self._is_of_one_office)
            confirmed = self._receipts.confirmed
            passed["V18"] = self._receipts.passed
        self._report_unexamined_restores()
        self.coverage = self._coverage.finish(confirmed)
        disproved = self._receipts is not None and self.caveats.has_failure("V18")
        if seen := self._seen.finish(has_conflicting_receipt=disproved):
            self.caveats.add(seen)
        uncited: set[Path] = set()
        if self._files is not None:
            uncited = self._files.finish({paper.attachment for paper in self._given_papers})
            passed["V17"] = self._files.passed
        for paper in self._given_papers:
            if paper.attachment is None or paper.attachment in uncited:
                self.papers.append(check_checkpoint(paper, self._origin, self._tiles, self._causes))
        for check in self.papers:
            if check.state == "continued":
                passed["V11"] += 1
            else:
                self.caveats.add(check.checkpoint_caveat())
        return passed

    def _report_unexamined_restores(self) -> None:
        receipts = self._receipts
        for restore in self._causes.restores:
            if self._is_of_one_office or (receipts and restore in receipts.examined_restores):
                continue
            silent = receipts.list_silent_offices(restore) if receipts else ()
            text = describe_unexamined(restore, has_every_office=bool(receipts and not silent))
            self.caveats.add(loss_caveat("repair-not-examined", restore, text, silent))


def is_contradicted_receipt(caveat: Caveat) -> bool:
    """Return whether *caveat* says that the log and a publisher's receipt disagree, or may disagree."""
    return caveat.check == "V18" and caveat.severity is not Severity.WARNING


def _filter_reporter_by_result(
    subject: str, report: Callable[[Caveat], None]
) -> Callable[[Caveat], None]:
    subjects = {subject, subject.partition("/")[0]}

    def report_if_relevant(caveat: Caveat) -> None:
        named = {word for result in caveat.affects for word in result.split()[1:2]}
        if caveat.kid is not None or named & subjects or is_contradicted_receipt(caveat):
            report(caveat)

    return report_if_relevant


def _estimate_end(tiles: TileFolder, until: int) -> int:
    """
    Return the latest arrival time among the last entries up to the position *until*.

    Return 0 if those entries are damaged; the replay reports that separately.
    """
    try:
        return max(arrival_of(raw) for _, raw in tiles.entries(max(0, until - WIDTH), until))
    except ArchiveFaultError, ArchiveUnreadableError, ValueError:
        return 0
