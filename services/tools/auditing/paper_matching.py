"""
The comparison of a paper's lines with those of a rebuilt paper that has a mark in each blank.

Only the rebuilt paper's marks count. A blank ends with its paragraph, unless it is one for running text.
"""

import heapq
import re
from collections.abc import Container, Iterator, Sequence
from functools import cache
from itertools import zip_longest
from typing import Final, NamedTuple

from thidua.audit.office_package import Line
from thidua.audit.paper_differences import Difference
from thidua_server.rules.body_names import SHORT_BLANK

_MAX_STEPS: Final = 200_000
"""The work after which the search for the fewest differences ends, and the remaining lines are paired in order."""
_MAX_PARAGRAPHS: Final = 200
_Contents = tuple[tuple[int, str], ...]


class Marks:
    """
    The texts that stand for a paper's blanks, by number.

    The *secret* digits keep a text in the log from passing for a mark. The slash makes a document's number
    count as typed in full, with its symbol.
    """

    def __init__(self, secret: int) -> None:
        self._start = f"⟦{secret}/"
        # The builder adds a full stop only if the typed text lacks one.
        self.pattern = re.compile(rf"{self._start}(\d+)⟧(?:[.;]$)?")

    def of(self, number: int) -> str:
        return f"{self._start}{number}⟧"

    def as_dots(self, line: Line) -> Line:
        cells = (tuple(self.pattern.sub(SHORT_BLANK, text) for text in cell) for cell in line.cells)
        return line._replace(cells=tuple(cells))


class Match(NamedTuple):
    """The number and content of each blank, in order, and the lines that differ outside the blanks."""

    contents: _Contents
    differences: tuple[Difference, ...]


class _Step(NamedTuple):
    """A move to the next line of the rebuilt paper, of the held one, or of both."""

    rebuilt: int
    held: int
    cost: int = 0
    contents: _Contents = ()
    difference: Difference | None = None


def match_lines(
    held: Sequence[Line], rebuilt: Sequence[Line], marks: Marks, running: Container[int]
) -> Match:
    """Pair the lines in order, with the fewest differences. The *running* blanks may hold several paragraphs."""
    return _Matcher(held, rebuilt, marks, running).search()


class _Matcher:
    def __init__(
        self, held: Sequence[Line], rebuilt: Sequence[Line], marks: Marks, running: Container[int]
    ) -> None:
        self._held = held
        self._rebuilt = rebuilt
        self._marks = marks
        self._running = running
        self._paragraph = cache(self._match_paragraph)
        self._words = cache(lambda line: set(line.text.casefold().split()))

    def search(self) -> Match:
        """Find the cheapest way through both papers, by Dijkstra's method."""
        end = (len(self._rebuilt), len(self._held))
        reached: dict[tuple[int, int], tuple[tuple[int, int], _Step]] = {}
        queue = [(0, 0, (0, 0), _Step(0, 0))]
        work = 0
        while end not in reached and work < _MAX_STEPS:
            cost, _, origin, step = heapq.heappop(queue)
            at = (step.rebuilt, step.held)
            if at in reached:
                continue
            reached[at] = (origin, step)
            for following in self._steps(*at):
                work += 1
                heapq.heappush(queue, (cost + following.cost, work, at, following))
        at = max(reached)
        rest = zip_longest(self._held[at[1] :], map(self._marks.as_dots, self._rebuilt[at[0] :]))
        steps: list[_Step] = []
        while at != (0, 0):
            at, step = reached[at]
            steps.append(step)
        steps.reverse()
        differences = [step.difference for step in steps if step.difference]
        differences += (Difference(*pair) for pair in rest)
        return Match(tuple(one for step in steps for one in step.contents), tuple(differences))

    def _steps(self, row: int, at: int) -> Iterator[_Step]:
        if at < len(self._held):
            yield _Step(row, at + 1, 2, difference=Difference(self._held[at], None))
        if row == len(self._rebuilt):
            return
        rebuilt = self._rebuilt[row]
        shown = self._marks.as_dots(rebuilt)
        if self._match_line(rebuilt, Line(rebuilt.place, ())) is None:
            yield _Step(row + 1, at, 2, difference=Difference(None, shown))
        else:
            yield _Step(row + 1, at)
        if at == len(self._held):
            return
        held = self._held[at]
        contents = self._match_line(rebuilt, held)
        if contents is not None:
            yield _Step(row + 1, at + 1, contents=contents)
        elif 2 * len(self._words(held) & self._words(shown)) >= len(self._words(shown)):
            yield _Step(row + 1, at + 1, 1, difference=Difference(held, shown))
        if rebuilt.place == held.place == "body":
            yield from self._running_steps(row, at)

    def _running_steps(self, row: int, at: int) -> Iterator[_Step]:
        """Yield each way in which a blank for running text can begin in one paragraph and end in a later one."""
        text = self._rebuilt[row].text
        for mark in self._marks.pattern.finditer(text):
            number = int(mark[1])
            head = self._paragraph(text[: mark.end()], self._held[at].text)
            if number not in self._running or head is None:
                continue
            for last in range(at + 1, len(self._held)):
                line = self._held[last]
                if line.place != "body":
                    break
                tail = self._paragraph(text[mark.start() :], line.text)
                if tail is not None:
                    yield _Step(row + 1, last + 1, contents=head + tail)
                head += ((number, line.text),)
                if len(head) > _MAX_PARAGRAPHS:
                    break

    def _match_line(self, rebuilt: Line, held: Line) -> _Contents | None:
        if rebuilt.place != held.place and {rebuilt.place, held.place} != {"body", "row"}:
            return None
        contents: _Contents = ()
        for expected, cell in zip_longest(rebuilt.cells, held.cells, fillvalue=()):
            found = self._match_cell(expected, cell)
            if found is None:
                return None
            contents += found
        return contents

    def _match_cell(self, rebuilt: Sequence[str], held: Sequence[str]) -> _Contents | None:
        """Match paragraph by paragraph. One that is only a blank may have been left empty."""
        spare = len(rebuilt) - len(held)
        kept = []
        for text in reversed(rebuilt):
            if spare > 0 and self._marks.pattern.fullmatch(text):
                spare -= 1
            else:
                kept.append(text)
        if spare:
            return None
        contents: _Contents = ()
        for expected, text in zip(reversed(kept), held, strict=True):
            found = self._paragraph(expected, text)
            if found is None:
                return None
            contents += found
        return contents

    def _match_paragraph(self, rebuilt: str, held: str) -> _Contents | None:
        """Find the fixed texts one after the other, because one pattern with many blanks could take very long."""
        first, *rest = self._marks.pattern.split(rebuilt)
        if not rest:
            if rebuilt.casefold() == held.casefold():
                return ()
            return None
        found = re.match(_fixed(first), held, re.IGNORECASE)
        patterns = [_fixed(text) for text in rest[1::2]]
        patterns[-1] += "$"
        contents = []
        for number, pattern in zip(rest[::2], patterns, strict=True):
            if found is None:
                return None
            start = found.end()
            found = re.compile(pattern, re.IGNORECASE).search(held, start)
            if found is not None:
                contents.append((int(number), held[start : found.start()].strip()))
        if found is None:
            return None
        return tuple(contents)


def _fixed(text: str) -> str:
    """Return the pattern of a text between blanks. A blank must not lengthen the text's first or last word."""
    text = text.strip()
    pattern = re.escape(text)
    if text[:1].isalnum():
        pattern = rf"\b{pattern}"
    if text[-1:].isalnum():
        pattern = rf"{pattern}\b"
    return pattern
