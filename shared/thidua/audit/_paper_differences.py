"""The lines in which a paper differs from the rebuilt one, with the edits before the blanks that were filled in."""

from __future__ import annotations

import re
from collections import Counter
from difflib import SequenceMatcher
from typing import TYPE_CHECKING, Final, NamedTuple

from thidua._language import both, concat
from thidua.audit._caveats import printable

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

_BLANK: Final = "…"
_DRAFT_NOTICE: Final = "BẢN NHÁP"
_NUMBER: Final = re.compile(r"-?\d+(?:[.,]\d+)*")
_MAX_LISTED: Final = 20
_MAX_COMPARED: Final = 300
"""The lines, and the words of a line, beyond which nothing is paired: that takes the square of their number."""


class Difference(NamedTuple):
    """A line of the paper and its counterpart in the rebuilt one; either can be empty."""

    held: str
    rebuilt: str

    def changed_words(self) -> list[tuple[list[str], list[str]]]:
        """Return each run of the rebuilt line's words that was replaced, with what the paper has instead."""
        old = self.rebuilt.split()
        new = self.held.split()
        if max(len(old), len(new)) > _MAX_COMPARED:
            return [(old, new)]
        steps = SequenceMatcher(None, old, new, autojunk=False).get_opcodes()
        return [(old[a:b], new[c:d]) for kind, a, b, c, d in steps if kind != "equal"]

    def edits(self) -> list[tuple[str, str]]:
        """Return the changes other than those that a draft asks for: filling its blanks and deleting its notice."""
        if not self.held and self.rebuilt.startswith(_DRAFT_NOTICE):
            return []
        return [
            (" ".join(old), " ".join(new))
            for old, new in self.changed_words()
            if not old or any(_BLANK not in word for word in old)
        ]

    def is_filled_blank(self) -> bool:
        """Return whether the line was only completed."""
        return not self.edits()

    def changes_a_figure(self) -> bool:
        """Return whether an edit changes a number, which another release's wording seldom does."""
        return any(_NUMBER.findall(old) != _NUMBER.findall(new) for old, new in self.edits())


def compare_lines(held: Sequence[str], rebuilt: Sequence[str]) -> list[Difference]:
    """Pair each line that only the paper has with the most similar one that only the rebuilt paper has."""
    added = list((Counter(held) - Counter(rebuilt)).elements())
    missing = list((Counter(rebuilt) - Counter(held)).elements())
    words = {line: set(line.split()) for line in (*added, *missing)}
    candidates = [
        (-len(shared) / len(words[new] | words[old]), new_index, old_index)
        for new_index, new in enumerate(added[:_MAX_COMPARED])
        for old_index, old in enumerate(missing[:_MAX_COMPARED])
        if (shared := words[new] & words[old]) or _BLANK in old
    ]
    unpaired = dict(enumerate(missing))
    partners: dict[int, str] = {}
    for _, new_index, old_index in sorted(candidates):
        if new_index not in partners and old_index in unpaired:
            partners[new_index] = unpaired.pop(old_index)
    found = [Difference(line, partners.get(index, "")) for index, line in enumerate(added)]
    found += [Difference("", line) for line in unpaired.values()]
    return sorted(found, key=lambda one: (not one.changes_a_figure(), one.is_filled_blank()))


def describe_differences(differences: Sequence[Difference]) -> Iterator[str]:
    """Yield the sentences about the first differences."""
    for difference in differences[:_MAX_LISTED]:
        yield from _describe(difference)
    if (rest := len(differences) - _MAX_LISTED) > 0:
        yield both(f"… và {rest} dòng khác.", f"… and further lines ({rest}).")


def _describe(difference: Difference) -> Iterator[str]:
    held = f": {_quoted(difference.held)}"
    rebuilt = f": {_quoted(difference.rebuilt)}"
    if not difference.held:
        yield concat(both("Văn bản không có dòng", "The paper lacks the line"), rebuilt)
    elif not difference.rebuilt:
        yield concat(both("Văn bản có thêm dòng", "The paper adds the line"), held)
    elif difference.is_filled_blank():
        yield concat(both("Điền vào chỗ trống", "Filled in"), held)
    else:
        label = both("Khác câu chữ (sổ → văn bản)", "Other words (log → paper)")
        if difference.changes_a_figure():
            label = both("KHÁC SỐ LIỆU (sổ → văn bản)", "OTHER FIGURES (log → paper)")
        edits = "; ".join(f"{_quoted(old)} → {_quoted(new)}" for old, new in difference.edits())
        yield concat(label, f": {edits}")
        yield concat(both("Bản lập lại ghi", "The rebuilt one has"), rebuilt)
        yield concat(both("Văn bản ghi", "The paper has"), held)


def _quoted(text: str) -> str:
    return f"“{printable(text, 500)}”"
