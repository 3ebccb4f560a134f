"""
The rule for filed papers: one is outdated if and only if it would now state something else than when it was filed.

The paper is built as of both times and compared, so the rule needs no list of the facts that each kind prints.
"""

from __future__ import annotations

from contextlib import closing
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

from services.portal.core.documents.facts import DocumentData
from services.portal.core.documents.history import facts_at, source_positions
from services.portal.core.documents.statements import Statements, read_statements
from services.portal.core.documents.subjects import YEAR
from services.portal.core.rendering.formatting import Formatter
from services.portal.features.awards.proposal_documents import build_award_proposal_letter
from services.portal.features.conference.minutes import conference_minutes
from services.reporting.filed_papers import FiledPaper, list_filed_papers
from services.reporting.projections.typing_errors import list_typing_errors
from services.reporting.projections.voting.outdated import OutdatedResult, TextChange

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from services.portal.core.documents.ballot_archives import BallotArchiveCache
    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.snapshot import ReadSnapshot

_BUILDERS: Final = {"minutes": conference_minutes, "cluster-report": build_award_proposal_letter}
_MAX_STOPS: Final = 16
"""The number of versions that one replay builds in search of a change. A replay costs about as much as they do."""


@dataclass(frozen=True, slots=True)
class FiledPapers:
    """The comparison of filed papers with their present text, from the entries of an *archive*."""

    archive: BallotArchiveCache

    def outdated(self, read: ReadSnapshot, cycle: str) -> list[OutdatedResult]:
        """Return the filed papers whose text has changed."""
        papers = list_filed_papers(read, cycle)
        facts = self._facts(read, cycle)
        positions = source_positions(facts) if papers else []
        if not positions:
            return []
        return self.archive.remember(
            ("outdated papers", cycle, positions[-1], read.position, read.mask or None),
            lambda: _compare(facts, [x for x in papers if x.filed_at < positions[-1]], positions),
        )

    def outdated_by(
        self, read: ReadSnapshot, cycle: str, planned: Sequence[ProjectedEntry]
    ) -> list[OutdatedResult]:
        """Return the filed papers whose text the *planned* entries would change."""
        facts, found = self._facts(read, cycle), []
        filed = _as_filed(facts, list_filed_papers(read, cycle))
        if not filed:
            return []
        for position, then in facts_at(facts, [planned[-1].position], planned):
            if _right_in_originals(then) != _right_in_originals(facts):
                continue
            staying = {paper.filed_at for paper in list_filed_papers(then.read, cycle)}
            for paper in (one for one in filed if one.filed_at in staying):
                known = _changes(filed[paper], facts, paper)
                if new := tuple(x for x in _changes(filed[paper], then, paper) if x not in known):
                    found.append(_mark(paper, position, new))
        return found

    def _facts(self, read: ReadSnapshot, cycle: str) -> DocumentData:
        return DocumentData(read, cycle, YEAR, Formatter("vi", read, cycle), self.archive)


def _compare(
    facts: DocumentData, papers: list[FiledPaper], positions: list[int]
) -> list[OutdatedResult]:
    filed = _as_filed(facts, papers)
    changes = {paper: found for paper in filed if (found := _changes(filed[paper], facts, paper))}
    if not changes:
        return []

    def is_changed(paper: FiledPaper, then: DocumentData) -> bool:
        return any(one in changes[paper] for one in _changes(filed[paper], then, paper))

    first = min(paper.filed_at for paper in changes)
    later = [position for position in positions if position > first]
    since = facts.boxes.remember(
        ("changed at", *changes.items()), lambda: _changed_at(facts, [*changes], later, is_changed)
    )
    return [_mark(x, since[x] if since else positions[-1], changes[x]) for x in changes]


def _mark(paper: FiledPaper, since: int, changes: tuple[TextChange, ...]) -> OutdatedResult:
    return OutdatedResult(paper.kind, paper.name, None, "text", paper.position, since, changes)


def _statements(facts: DocumentData, paper: FiledPaper) -> Statements:
    facts = replace(facts, about=paper.name or YEAR)
    return read_statements(facts, _BUILDERS[paper.kind](facts))


def _changes(filed: Statements, facts: DocumentData, paper: FiledPaper) -> tuple[TextChange, ...]:
    """Return what *facts* change in a paper. Its blanks were filled in by hand, so recording one changes nothing."""
    differences = filed.differences(_statements(facts, paper))
    return tuple(TextChange(x.place, x.before, x.after) for x in differences if not x.fills_blank)


def _right_in_originals(facts: DocumentData) -> tuple[tuple[int, int], ...]:
    """Return the first and last position of each typing error that, as its signer states, the filed papers do not have."""
    return tuple(
        (error.position, error.confirmed_at)
        for error in list_typing_errors(facts.read, facts.cycle)
        if error.confirmed_at and error.filed_originals_right
    )


def _as_filed(facts: DocumentData, papers: list[FiledPaper]) -> dict[FiledPaper, Statements]:
    """Return what the signed originals state. The answer is empty until the archive has the entries."""
    errors = _right_in_originals(facts)
    filings = tuple(paper.filed_at for paper in papers)
    stops = {*filings, *(position for error in errors for position in error)}
    if not papers or max(stops) > facts.boxes.size():
        return {}

    def replay() -> list[Statements]:
        versions = {
            (paper, stop): _statements(then, paper)
            for stop, then in facts_at(facts, stops)
            for paper in papers
            if paper.filed_at <= stop
        }
        filed = {paper: versions[paper, paper.filed_at] for paper in papers}
        for first, last in errors:
            for paper in (one for one in papers if one.filed_at < first):
                filed[paper] = filed[paper].amended(versions[paper, first], versions[paper, last])
        return [*filed.values()]

    key = "filed papers", filings, errors, facts.read.mask or None
    return dict(zip(papers, facts.boxes.remember(key, replay), strict=True))


def _changed_at(
    facts: DocumentData,
    papers: list[FiledPaper],
    among: list[int],
    is_changed: Callable[[FiledPaper, DocumentData], bool],
) -> dict[FiledPaper, int] | None:
    """Return the position of the entry that changed each paper, or ``None`` if the archive still lacks one."""
    step = len(among) // _MAX_STOPS + 1
    found: dict[FiledPaper, int] = {}
    with closing(facts_at(facts, among[::-step])) as versions:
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
    return _changed_at(facts, papers, sorted(nearer), is_changed)
