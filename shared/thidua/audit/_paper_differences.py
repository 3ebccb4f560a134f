"""The lines in which a paper differs from the rebuilt one, with the edits before the blanks that were filled in."""

from __future__ import annotations

from collections import Counter
from difflib import SequenceMatcher
from typing import TYPE_CHECKING, Final, NamedTuple

from thidua._language import both, concat
from thidua.audit._caveats import printable

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

_BLANK: Final = "…"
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

    def is_filled_blank(self) -> bool:
        """Return whether only words with a blank were replaced."""
        return all(old and all(_BLANK in word for word in old) for old, _ in self.changed_words())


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
    return sorted(found, key=Difference.is_filled_blank)


def describe_differences(differences: Sequence[Difference]) -> Iterator[str]:
    """Yield the sentences about the first differences."""
    for difference in differences[:_MAX_LISTED]:
        if difference.is_filled_blank():
            yield concat(both("Điền vào chỗ trống", "Filled in"), f": {_quoted(difference.held)}")
            continue
        if difference.held and difference.rebuilt:
            changes = "; ".join(
                f"{_quoted(' '.join(old))} → {_quoted(' '.join(new))}"
                for old, new in difference.changed_words()
            )
            yield concat(both("KHÁC SỔ", "DIFFERS"), f": {changes}")
        if difference.held:
            yield concat(both("Văn bản ghi", "The paper has"), f": {_quoted(difference.held)}")
        if difference.rebuilt:
            label = both("Bản lập lại ghi", "The rebuilt one has")
            yield concat(label, f": {_quoted(difference.rebuilt)}")
    if (rest := len(differences) - _MAX_LISTED) > 0:
        yield both(f"… và {rest} dòng khác.", f"… and further lines ({rest}).")


def _quoted(text: str) -> str:
    return f"“{printable(text, 500)}”"
