"""
The rule for filed papers: one is outdated if and only if it would now state something else than when it was filed.

The paper is built as of both times and compared, so the rule needs no list of the values that each kind prints.
"""

from collections.abc import Callable, Sequence
from contextlib import closing
from dataclasses import dataclass, replace
from typing import Final

from services.portal.core.rendering.formatting import Formatter
from services.portal.papers.document_data import DocumentData
from services.portal.papers.history import data_at_positions, source_positions
from services.portal.papers.statements import Statements, read_statements
from services.portal.papers.subjects import YEAR
from services.reporting.engine.outdated_marks import FiledPaper, OutdatedResult, TextChange
from services.reporting.read_models.filed_papers import list_filed_papers
from services.reporting.read_models.typing_errors import list_typing_errors
lazy from services.portal.features.awards.proposal_documents import build_award_proposal_letter
lazy from services.portal.features.conference.minutes import conference_minutes
lazy from services.portal.papers.ballot_archives import BallotArchiveCache
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.snapshot import ReadSnapshot

_MAX_STOPS: Final = 16
"""The number of versions that one replay builds in search of a change. A replay costs about as much as they do."""


@dataclass(frozen=True, slots=True)
class FiledPapers:
    """The comparison of filed papers with their present text, from the entries of an *archive*."""

    archive: BallotArchiveCache

    def outdated(self, read: ReadSnapshot, cycle: str) -> list[OutdatedResult]:
        """Return the filed papers whose text has changed."""
        papers = list_filed_papers(read, cycle)
        data = self._data(read, cycle)
        positions = source_positions(data) if papers else []
        if not positions:
            return []
        return self.archive.remember(
            ("outdated papers", cycle, positions[-1], read.position, read.mask or None),
            lambda: _compare(data, [x for x in papers if x.filed_at < positions[-1]], positions),
        )

    def outdated_by(
        self, read: ReadSnapshot, cycle: str, planned: Sequence[ProjectedEntry]
    ) -> list[OutdatedResult]:
        """Return the filed papers whose text the *planned* entries would change."""
        data, found = self._data(read, cycle), []
        filed = _as_filed(data, list_filed_papers(read, cycle))
        if not filed:
            return []
        for position, then in data_at_positions(data, [planned[-1].position], planned):
            if _right_in_originals(then) != _right_in_originals(data):
                continue
            staying = {paper.filed_at for paper in list_filed_papers(then.read, cycle)}
            for paper in (one for one in filed if one.filed_at in staying):
                known = _changes(filed[paper], data, paper)
                if new := tuple(x for x in _changes(filed[paper], then, paper) if x not in known):
                    found.append(_mark(paper, position, new))
        return found

    def changed_before_filing(
        self,
        read: ReadSnapshot,
        cycle: str,
        papers: Sequence[FiledPaper],
        planned: Sequence[ProjectedEntry],
    ) -> list[OutdatedResult]:
        """Return what the *planned* entries change in the drafts of *papers* that are filed after them."""
        data = self._data(read, cycle)
        drafts = {x: draft for x in papers if planned and (draft := _statements(data, x)).texts}
        if not drafts:
            return []
        return [
            _mark(paper, position, changes)
            for position, then in data_at_positions(data, [planned[-1].position], planned)
            for paper, draft in drafts.items()
            if (changes := _changes(draft, then, paper))
        ]

    def _data(self, read: ReadSnapshot, cycle: str) -> DocumentData:
        return DocumentData(read, cycle, YEAR, Formatter("vi", read, cycle), self.archive)


def _compare(
    data: DocumentData, papers: list[FiledPaper], positions: list[int]
) -> list[OutdatedResult]:
    filed = _as_filed(data, papers)
    changes = {paper: found for paper in filed if (found := _changes(filed[paper], data, paper))}
    if not changes:
        return []

    def is_changed(paper: FiledPaper, then: DocumentData) -> bool:
        return any(one in changes[paper] for one in _changes(filed[paper], then, paper))

    first = min(paper.filed_at for paper in changes)
    later = [position for position in positions if position > first]
    since = data.boxes.remember(
        ("changed at", *changes.items()), lambda: _changed_at(data, [*changes], later, is_changed)
    )
    return [_mark(x, since[x] if since else positions[-1], changes[x]) for x in changes]


def _mark(paper: FiledPaper, since: int, changes: tuple[TextChange, ...]) -> OutdatedResult:
    return OutdatedResult(paper.kind, paper.name, None, "text", paper.position, since, changes)


class _OwnYearKind(Formatter):
    """Names every year as its own, so that choosing the next year's kind outdates no filed paper."""

    def year(self, year: int) -> str:
        return self.terms.year(year)


def _statements(data: DocumentData, paper: FiledPaper) -> Statements:
    formatter = _OwnYearKind("vi", data.read, data.cycle)
    data = replace(data, about=paper.name or YEAR, formatter=formatter)
    builders = {"minutes": conference_minutes, "cluster-report": build_award_proposal_letter}
    return read_statements(data, builders[paper.kind](data))


def _changes(filed: Statements, data: DocumentData, paper: FiledPaper) -> tuple[TextChange, ...]:
    """Return what *data* change in a paper. Its blanks were filled in by hand, so recording one changes nothing."""
    differences = filed.differences(_statements(data, paper))
    return tuple(TextChange(x.place, x.before, x.after) for x in differences if not x.fills_blank)


def _right_in_originals(data: DocumentData) -> tuple[tuple[int, int], ...]:
    """Return the first and last position of each typing error that, as its signer states, the filed papers do not have."""
    return tuple(
        (error.position, error.confirmed_at)
        for error in list_typing_errors(data.read, data.cycle)
        if error.confirmed_at and error.filed_originals_right
    )


def _as_filed(data: DocumentData, papers: list[FiledPaper]) -> dict[FiledPaper, Statements]:
    """Return what the signed originals state. The answer is empty until the archive has the entries."""
    errors = _right_in_originals(data)
    filings = tuple(paper.filed_at for paper in papers)
    stops = {*filings, *(position for error in errors for position in error)}
    if not papers or max(stops) > data.boxes.size():
        return {}

    def replay() -> list[Statements]:
        versions = {
            (paper, stop): _statements(then, paper)
            for stop, then in data_at_positions(data, stops)
            for paper in papers
            if paper.filed_at <= stop
        }
        filed = {paper: versions[paper, paper.filed_at] for paper in papers}
        for first, last in errors:
            for paper in (one for one in papers if one.filed_at < first):
                filed[paper] = filed[paper].amended(versions[paper, first], versions[paper, last])
        return [*filed.values()]

    key = "filed papers", filings, errors, data.read.mask or None
    return dict(zip(papers, data.boxes.remember(key, replay), strict=True))


def _changed_at(
    data: DocumentData,
    papers: list[FiledPaper],
    among: list[int],
    is_changed: Callable[[FiledPaper, DocumentData], bool],
) -> dict[FiledPaper, int] | None:
    """Return the position of the entry that changed each paper, or ``None`` if the archive still lacks one."""
    step = len(among) // _MAX_STOPS + 1
    found: dict[FiledPaper, int] = {}
    with closing(data_at_positions(data, among[::-step])) as versions:
        for at, then in versions:
            waiting = [paper for paper in papers if paper not in found and paper.filed_at < at]
            found |= {paper: at for paper in waiting if is_changed(paper, then)}
            if len(found) == len(papers):
                break
        else:
            return None
    if step == 1:
        return found
    nearer = {at for last in found.values() for at in among[: among.index(last) + 1][-step:]}
    if len(nearer) == len(among):
        return found
    return _changed_at(data, papers, sorted(nearer), is_changed)
