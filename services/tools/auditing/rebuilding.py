"""The search for the document that an auditor's paper is, among those that the log gives at its checkpoint."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import astuple, replace
from itertools import pairwise
from typing import Final, NamedTuple

from services.portal.features.papers.catalogue import (
    DOCUMENT_KINDS,
    available_documents,
    build_document,
)
from services.portal.features.papers.files import file_extensions, render_file
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.reporting.read_models.year.cycles import Cycle, all_cycles
from services.tools.auditing.paper_blanks import BlankSearch
from thidua.audit.inspection import RebuiltPaper
from thidua.audit.paper_files import Content, read_content
from thidua.excel.container import unpacked
lazy from services.portal.papers.blocks import OfficialDocument
lazy from services.portal.papers.details import Details
lazy from services.portal.papers.provenance import Provenance
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.audit.office_package import Line

_MIN_RESEMBLANCE: Final = 0.25
_MAX_RENDERED: Final = 4
_NEARLY: Final = 0.9
"""The share of the best resemblance at which a document of another kind is compared too."""


class _Candidate(NamedTuple):
    cycle: str
    kind: str
    about: str
    document: OfficialDocument
    word_pairs: set[tuple[str, str]]


class FoundPaper(NamedTuple):
    """A rebuilt paper, and its document with the dates and amounts of the auditor's copy."""

    rebuilt: RebuiltPaper
    document: OfficialDocument
    about: str
    """Which paper of its kind it is, such as a ballot's name."""


class PaperFinder:
    """The documents at one log position. Offices rename their files, so a paper is found by its words."""

    def __init__(self, read: ReadSnapshot, boxes: BallotArchiveCache, footer: Provenance) -> None:
        self._read = read
        self._boxes = boxes
        self._footer = footer
        self._by_cycle: dict[str, list[_Candidate]] = {}

    def find(self, content: Content) -> FoundPaper | None:
        """Return the document that equals *content*, or else the one that differs least from it, if any resembles it."""
        text = " ".join(line.text for line in content.lines)
        cycles = all_cycles(self._read)
        # A school year's paper may name only the calendar year in which it ends.
        named = [one for one in cycles if str(one.year) in text or str(one.year + 1) in text]
        # The year itself may be what was changed.
        return self._find_among(content, named) or self._find_among(content, cycles)

    def _find_among(self, content: Content, cycles: Sequence[Cycle]) -> FoundPaper | None:
        pairs = _word_pairs([line.text for line in content.lines])

        def resemblance(candidate: _Candidate) -> float:
            shared = len(pairs & candidate.word_pairs)
            # Typed text can be far longer than the outline that it fills.
            of_outline = shared / len(candidate.word_pairs)
            of_both = shared / len(pairs | candidate.word_pairs)
            return (of_outline + of_both) / 2

        ranked = sorted(self._candidates(content, cycles), key=resemblance, reverse=True)[
            :_MAX_RENDERED
        ]
        nearest = []
        for candidate in ranked:
            # With a typed date, a paper can cite the same laws as that of another year.
            is_rival = (
                candidate.kind == ranked[0].kind
                or resemblance(candidate) >= resemblance(ranked[0]) * _NEARLY
            )
            if not is_rival or resemblance(candidate) < _MIN_RESEMBLANCE:
                continue
            rebuilt = self._render(candidate, content.ending)
            if rebuilt.content.digest == content.digest:
                return FoundPaper(rebuilt, candidate.document, candidate.about)
            nearest.append((candidate, rebuilt))
        compared = []
        for candidate, rebuilt in nearest:
            compared.append(self._compare(content, candidate, rebuilt))
            if not compared[-1].rebuilt.differences:
                break
        return min(compared, key=lambda one: len(one.rebuilt.differences), default=None)

    def _compare(self, content: Content, found: _Candidate, rebuilt: RebuiltPaper) -> FoundPaper:
        def build(details: Details) -> OfficialDocument:
            kind = DOCUMENT_KINDS[found.kind]
            built = build_document(self._read, self._boxes, kind, found.cycle, found.about, details)
            return built or found.document

        def render(document: OfficialDocument) -> Sequence[Line]:
            return self._render(found._replace(document=document), content.ending).content.lines

        search = BlankSearch(content.lines, rebuilt.content.lines, build, render)
        blanks, differences = search.compare()
        return FoundPaper(
            rebuilt._replace(blanks=blanks, differences=differences), search.document, found.about
        )

    def _candidates(self, content: Content, cycles: Sequence[Cycle]) -> Iterator[_Candidate]:
        for cycle in cycles:
            if cycle.cycle not in self._by_cycle:
                self._by_cycle[cycle.cycle] = list(self._build_documents(cycle.cycle))
            for candidate in self._by_cycle[cycle.cycle]:
                if content.ending in file_extensions(DOCUMENT_KINDS[candidate.kind]):
                    yield candidate

    def _build_documents(self, cycle: str) -> Iterator[_Candidate]:
        for kind, subjects in available_documents(self._read, self._boxes, cycle):
            for about in subjects:
                document = build_document(self._read, self._boxes, kind, cycle, about)
                if document is not None:
                    pairs = _word_pairs(astuple(replace(document, grants=())))
                    yield _Candidate(cycle, kind.code, about, document, pairs)

    def _render(self, found: _Candidate, ending: str) -> RebuiltPaper:
        kind = DOCUMENT_KINDS[found.kind]
        file = render_file(found.document, kind, found.cycle, found.about, self._footer, ending)
        content = read_content(unpacked(file.content))
        return RebuiltPaper(found.cycle, found.kind, file.name, file.content, content)


def _word_pairs(texts: object) -> set[tuple[str, str]]:
    return set(pairwise(_words(texts)))


def _words(value: object) -> Iterator[str]:
    if isinstance(value, str):
        yield from re.findall(r"\w+", value.lower())
    elif isinstance(value, tuple | list):
        for item in value:
            yield from _words(item)
