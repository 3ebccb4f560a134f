"""The search for the document that an auditor's paper is, among those that the log gives at its checkpoint."""

from __future__ import annotations

import re
from dataclasses import astuple
from itertools import pairwise
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.core.documents.ballot_archives import BallotArchiveCache
from services.portal.core.documents.provenance import provenance_at_position
from services.portal.features.documents.catalogue import (
    DOCUMENT_KINDS,
    available_documents,
    build_document,
)
from services.portal.features.documents.files import file_extensions, render_file
from services.reporting.projections.year.cycles import all_cycles
from thidua.audit._inspection import RebuiltPaper
from thidua.audit._paper_files import read_content
from thidua.excel.container import unpacked

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.portal.core.documents.blocks import OfficialDocument
    from services.reporting.snapshot import ReadSnapshot
    from thidua.audit._paper_files import Content
    from thidua.audit.verified_archive import HeldFolder

_MIN_RESEMBLANCE: Final = 0.25
_MAX_RENDERED: Final = 4


class _Candidate(NamedTuple):
    cycle: str
    kind: str
    about: str
    document: OfficialDocument
    word_pairs: set[tuple[str, str]]


class PaperFinder:
    """The documents at one log position. Offices rename their files, so a paper is found by its words."""

    def __init__(self, archive: HeldFolder, read: ReadSnapshot) -> None:
        origin = archive.checkpoint.origin
        self._read = read
        self._boxes = BallotArchiveCache(lambda: archive.size, archive.entries)
        self._footer = provenance_at_position(
            archive.files, origin, read.position, sandbox=origin.startswith("sandbox/")
        )
        self._by_cycle: dict[str, list[_Candidate]] = {}

    def find(self, content: Content) -> RebuiltPaper | None:
        """Return the document that equals *content*, or else the one that resembles it most, if any does."""
        pairs = _word_pairs(content.lines)

        def resemblance(candidate: _Candidate) -> float:
            shared = len(pairs & candidate.word_pairs) / len(pairs | candidate.word_pairs)
            return shared + _MIN_RESEMBLANCE * (candidate.document.title == content.title)

        ranked = sorted(self._candidates(content), key=resemblance, reverse=True)
        nearest = None
        for candidate in ranked[:_MAX_RENDERED]:
            rebuilt = self._render(candidate, content.ending)
            if rebuilt.content.digest == content.digest:
                return rebuilt
            if nearest is None and resemblance(candidate) >= _MIN_RESEMBLANCE:
                nearest = rebuilt
        return nearest

    def _candidates(self, content: Content) -> Iterator[_Candidate]:
        text = " ".join((content.title, *content.lines))
        cycles = all_cycles(self._read)
        named = [cycle for cycle in cycles if str(cycle.year) in text]
        for cycle in named or cycles:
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
                    pairs = _word_pairs(astuple(document))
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
