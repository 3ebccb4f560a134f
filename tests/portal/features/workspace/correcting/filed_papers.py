"""The check that a filed paper is marked if and only if its text differs. It shares no code with the product's comparison."""

import re
from collections import Counter

from services.portal.core.rendering.formatting import Formatter
from services.portal.features.awards.proposal_documents import build_award_proposal_letter
from services.portal.features.conference.minutes import conference_minutes
from services.portal.papers.document_data import DocumentData
from tests.portal.features.workspace.office import CYCLE
from thidua_server.rules.body_names import SHORT_BLANK

_PAPERS = {
    "minutes": ("to-trinh/bien-ban", conference_minutes, "hoi-nghi-1"),
    "cluster-report": ("to-trinh/tep", build_award_proposal_letter, "ca-nam"),
}


class FilingCabinet:
    """The text that each paper of a *year* had when its file was attached."""

    def __init__(self, year):
        self.year, self.filed = year, {}
        self.check()

    def check(self):
        """Keep the text of each new file, and compare the marks with the texts. Call this after every signature."""
        now = dict(self._texts())
        self.filed = {paper: self.filed.get(paper, text) for paper, text in now.items()}
        marks = {mark["kind"]: mark for mark in self.year.marks() if mark["kind"] in _PAPERS}
        for (kind, file), text in now.items():
            gone, new = self.filed[kind, file] - text, text - self.filed[kind, file]
            # The signed original had its blanks filled in by hand.
            blanks = sum(count for clause, count in gone.items() if SHORT_BLANK in clause)
            differs = not blanks == gone.total() >= new.total()
            mark = marks.pop(kind, None)
            assert bool(mark) == differs, f"{kind}: {[*gone]} became {[*new]}; the mark is {mark}"
        assert not marks, f"marked, but not filed: {marks}"

    def _texts(self):
        cells = self.year.cells()
        with self.year.site.read_models.open_snapshot() as read:
            for kind, (key, build, about) in _PAPERS.items():
                if key in cells and cells[key].recorded_text:
                    paper = build(
                        DocumentData(read, CYCLE, about, Formatter("vi", read, CYCLE), None)
                    )
                    yield (kind, cells[key].recorded_text), Counter(_lines(paper))


def _lines(paper):
    for block in paper.blocks if paper else ():
        if block.shape == "table":
            # The rows' running numbers state nothing.
            start = block.columns[0].heading == "TT"
            yield from (" | ".join(row[start:]) for row in block.rows)
        elif block.shape != "notice":
            for text in re.findall(r"'((?:[^'\\]|\\.)*)'", repr(block)):
                yield from text.split(", ")
