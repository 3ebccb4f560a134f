"""
The search for the details with which the log gives an auditor's paper.

A builder asks for each blank by key, so a mark typed into each shows where the blanks are. Some details also
change other text: a date decides the salary, a tick adds a total, and a deputy signs below a further line. For
those, values from the paper are tried. A value counts only as far as the paper rebuilt with it then matches.
"""

import re
import secrets
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from difflib import SequenceMatcher
from itertools import groupby
from operator import itemgetter
from typing import Final

from services.portal.core.rendering.errors import InvalidDetailError
from services.portal.papers.blocks import DraftingInstruction, OfficialDocument, Signature
from services.portal.papers.dates import format_date
from services.portal.papers.details import TICK, Blank, Details
from services.tools.auditing.paper_matching import Marks, Match, match_lines
from thidua.audit.office_package import Line, make_lines
from thidua.audit.paper_differences import Difference, FilledBlank
from thidua.excel.cells import day_of
from thidua_server.rules.body_names import SHORT_BLANK

_DAY: Final = re.compile(r"ngày (\d\d?) tháng (\d\d?) năm (20\d\d)")
_AMOUNT: Final = re.compile(r"\b\d{1,3}(?:\.\d{3}){1,3}\b|\b\d{1,3}(?= đồng)")
_DOTS: Final = re.compile(f"(?:{SHORT_BLANK})+")
_SAMPLES: Final = {"day": "31/12/2099", "amount": "1"}
"""The kinds of detail that cannot take a mark. Their blanks are the dots that such a value replaces."""
_MAX_VALUES: Final = 8
_MAX_WORDS: Final = 1_000
_MAX_TRIALS: Final = 400


@dataclass(frozen=True, slots=True)
class _Trial:
    typed: Mapping[str, str]
    lines: Sequence[Line]
    match: Match
    distance: int


class BlankSearch:
    """The comparison of the *held* lines with one document. *plain* are that document's lines without any detail."""

    def __init__(
        self,
        held: Sequence[Line],
        plain: Sequence[Line],
        build: Callable[[Details], OfficialDocument],
        render: Callable[[OfficialDocument], Sequence[Line]],
    ) -> None:
        self._held = held
        self._plain = plain
        self._build = build
        self._render = render
        self._marks = Marks(secrets.randbelow(10**12))
        self._asked: dict[str, Blank] = {}
        self._instructions = {Signature(()).hand}
        """What a draft tells its reader to replace or delete, so that a paper may have it or not."""
        self._trials: dict[frozenset[tuple[str, str]], _Trial] = {}
        self.document = self._document({})
        """The document with the details that :meth:`compare` has found."""

    def compare(self) -> tuple[tuple[FilledBlank, ...], tuple[Difference, ...]]:
        """Return what the paper has in its blanks, and where else it differs."""
        if self._bare(self._held) == self._bare(self._plain):
            return (), ()
        texts = [one for one in self._asked.values() if one.kind not in {*_SAMPLES, "tick"}]
        best = self._search(
            one for one in texts if one.kind == "text" or not (one.is_optional or one.assumed)
        )
        if best.distance:
            # Some optional parts bring the paper nearer only together.
            other = self._search(one for one in texts if not one.assumed)
            best = min(best, other, key=lambda trial: trial.distance)
        if best.distance and any(one.assumed and not one.is_shared for one in texts):
            # An earlier release left dots where the log now suggests a paper's own number.
            other = self._search(one for one in texts if not (one.assumed and one.is_shared))
            best = min(best, other, key=lambda trial: trial.distance)
        self.document = self._document(best.typed)
        return tuple(dict.fromkeys(self._filled(best))), best.match.differences

    def _search(self, marked: Iterable[Blank]) -> _Trial:
        """Begin with a mark in some blanks, and change one detail at a time for as long as that helps."""
        best = self._try({blank.key: self._mark(blank.key) for blank in marked})
        before = None
        while best is not before and len(self._trials) < _MAX_TRIALS:
            before = best
            for key in sorted(self._asked, key=lambda key: self._asked[key].kind not in _SAMPLES):
                best = self._improve(best, key)
            if best.distance and not (by_hand := self._try_by_hand(best)).distance:
                return by_hand
        if best.distance:
            return self._try_by_hand(best)
        return best

    def _mark(self, key: str) -> str:
        return self._marks.of(list(self._asked).index(key))

    def _document(self, typed: Mapping[str, str]) -> OfficialDocument:
        document = self._build(Details(typed, self._asked))
        notices = (one for one in document.blocks if isinstance(one, DraftingInstruction))
        self._instructions.update(" ".join(notice.text.split()) for notice in notices)
        return document

    def _bare(self, lines: Sequence[Line]) -> list[Line]:
        bare = []
        for line in lines:
            cells = (
                "\n".join(text for text in cell if text not in self._instructions)
                for cell in line.cells
            )
            bare += make_lines(line.place, cells)
        return bare

    def _try(self, typed: Mapping[str, str]) -> _Trial:
        key = frozenset(item for item in typed.items() if item[1])
        if key not in self._trials:
            self._trials[key] = self._judge(typed, self._render(self._document(typed)))
        return self._trials[key]

    def _judge(self, typed: Mapping[str, str], lines: Sequence[Line]) -> _Trial:
        match = self._match(self._held, lines)
        return _Trial(typed, lines, match, _distance(match.differences))

    def _match(self, held: Sequence[Line], lines: Sequence[Line]) -> Match:
        running = {at for at, blank in enumerate(self._asked.values()) if blank.kind == "text"}
        return match_lines(self._bare(held), self._bare(lines), self._marks, running)

    def _improve(self, best: _Trial, key: str) -> _Trial:
        """Return the trial with the value of one detail that brings the rebuilt paper nearest to the held one."""
        for value in self._values(self._asked[key], best):
            if not best.match.differences:
                break
            try:
                trial = self._try({**best.typed, key: value})
            except InvalidDetailError:
                continue
            if trial.distance < best.distance:
                best = trial
        return best

    def _values(self, blank: Blank, best: _Trial) -> list[str]:
        lines = [one.held for one in best.match.differences if one.held]
        texts = [text for line in lines for cell in line.cells for text in cell]
        if blank.kind == "day":
            values = ["/".join(day) for text in texts for day in _DAY.findall(text)]
        elif blank.kind == "tick":
            values = ["", TICK]
        elif blank.kind == "amount":
            values = ["0", *(amount for text in texts for amount in _AMOUNT.findall(text))]
        elif blank.key.rpartition("/")[2].startswith("chuc-vu") or blank.key.startswith("chuc-vu/"):
            values = ["", *self._positions(), self._mark(blank.key)]
        elif blank.is_optional:
            values = ["", self._mark(blank.key)]
        else:
            values = [self._mark(blank.key)]
        return list(dict.fromkeys(values))[: 2 * _MAX_VALUES]

    def _positions(self) -> list[str]:
        """Return the lines in capitals that only the held paper has, from its end, where the signers' positions stand."""
        new = Counter(reversed(_paragraphs(self._held))) - Counter(_paragraphs(self._plain))
        positions = (
            text.capitalize()
            for text in new
            if text.isupper() and not text.startswith(("KT. ", "TL. "))
        )
        return list(dict.fromkeys(positions))[:_MAX_VALUES]

    def _try_by_hand(self, best: _Trial) -> _Trial:
        """Allow for a date or an amount that was written over its dots, and so changed no other text."""
        keys = [key for key, blank in self._asked.items() if blank.kind in _SAMPLES]
        typed = best.typed
        for group in dict.fromkeys([*((key,) for key in keys), tuple(keys)]):
            untyped = {key: text for key, text in typed.items() if key not in group}
            lines = self._try(untyped).lines
            for key in group:
                sample = self._try({**untyped, key: _SAMPLES[self._asked[key].kind]})
                kept = set(_paragraphs(sample.lines))
                lines = [self._mark_dots(line, key, kept) for line in lines]
            trial = self._judge(untyped, lines)
            if trial.distance < best.distance:
                best = trial
        return best

    def _mark_dots(self, line: Line, key: str, kept: set[str]) -> Line:
        def mark(text: str) -> str:
            if text in kept:
                return text
            if self._asked[key].kind == "day":
                assumed = self._asked[key].assumed
                printed = format_date(day_of(assumed) if assumed else None)
                return text.replace(printed, f"ngày {self._mark(key)}")
            # The amount in words follows the word for the currency.
            return _DOTS.sub(self._mark(key), text.replace(f"{SHORT_BLANK} đồng", SHORT_BLANK))

        return line._replace(cells=tuple(tuple(map(mark, cell)) for cell in line.cells))

    def _filled(self, best: _Trial) -> Iterator[FilledBlank]:
        blanks = list(self._asked.values())
        unfilled = set(self._match(self._plain, best.lines).contents)
        found = [
            (blanks[at], text) for at, text in best.match.contents if (at, text) not in unfilled
        ]
        found += (
            (self._asked[key], text) for key, text in best.typed.items() if text != self._mark(key)
        )
        for blank, group in groupby(found, key=itemgetter(0)):
            texts = [text for _, text in group if text.strip("….; ")]
            if texts and blank.kind == "text":
                texts = [" / ".join(texts)]
            for text in texts:
                yield FilledBlank(
                    blank.label,
                    text.rstrip(".;"),
                    blank.kind == "amount",
                    blank.kind == "text",
                    is_date=blank.kind == "day",
                    is_place=blank.key.startswith("dia-danh/"),
                )


def _paragraphs(lines: Sequence[Line]) -> list[str]:
    return [text for line in lines for cell in line.cells for text in cell]


def _distance(differences: Sequence[Difference]) -> int:
    """Return about how many words differ. It is 0 only without a difference."""
    held = " ".join(one.held.text for one in differences if one.held).casefold().split()
    rebuilt = " ".join(one.rebuilt.text for one in differences if one.rebuilt).casefold().split()
    matcher = SequenceMatcher(None, held[:_MAX_WORDS], rebuilt[:_MAX_WORDS], autojunk=False)
    shared = sum(block.size for block in matcher.get_matching_blocks())
    return len(differences) + len(held) + len(rebuilt) - 2 * shared
