"""Which criterion of a revised scoring table is which of the earlier one. A name says so, and a number does not."""

from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Mapping, Sequence

from thidua.contracts.rulebook import parents
lazy from thidua.contracts.rulebook import CriterionV3


def names_by_code(criteria: Sequence[CriterionV3]) -> dict[str, str]:
    """Return the name of each criterion and heading, in order. A heading without a row has its section's title, or none."""
    names: dict[str, str] = {}
    for line in criteria:
        title = (line.section or "").removeprefix(f"{line.group}. ")
        for heading in parents(line.code):
            names.setdefault(heading, title if heading == line.group else "")
        names[line.code] = line.name_vi
    return names


def successors(old: Mapping[str, str], new: Mapping[str, str]) -> dict[str, str]:
    """
    Return the new code of each old criterion and heading whose name is still in the table. Both are names by code.

    Equal names are told apart by the headings above them, and then by their numbers.
    """
    found: dict[str, str] = {}
    keys: tuple[Callable[[Mapping[str, str], str], Hashable], ...] = (
        lambda names, code: (_path(names, code), code),
        _path,
        lambda names, code: (_spelling(names[code]), code),
        lambda names, code: _spelling(names[code]),
    )
    for key in keys:
        taken = set(found.values())
        pairs: defaultdict[Hashable, tuple[list[str], list[str]]] = defaultdict(lambda: ([], []))
        for code, name in old.items():
            if name and code not in found:
                pairs[key(old, code)][0].append(code)
        for code, name in new.items():
            if name and code not in taken:
                pairs[key(new, code)][1].append(code)
        for before, after in pairs.values():
            if len(before) == len(after) == 1:
                found[before[0]] = after[0]
    return found


def first_reassigned(
    old: Sequence[CriterionV3], new: Sequence[CriterionV3], used: Collection[str]
) -> str | None:
    """Return a *used* code that stands for another criterion in *new*, because its own moved away or another moved in."""
    names = names_by_code(new)
    moves = {
        before: after
        for before, after in successors(names_by_code(old), names).items()
        if before != after
    }
    touched = {*moves, *moves.values()} & names.keys()
    return next((line.code for line in old if line.code in used and line.code in touched), None)


def _path(names: Mapping[str, str], code: str) -> tuple[str, ...]:
    return tuple(_spelling(names[part]) for part in (*parents(code), code))


def _spelling(name: str) -> str:
    return " ".join(name.casefold().split()).rstrip(".,;:")
