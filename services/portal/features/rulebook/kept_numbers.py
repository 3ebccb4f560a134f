"""The numbers of a revised scoring table, in which a criterion that has points keeps its own."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import count
from typing import Final

from services.portal.core.field_names import with_fields
from thidua.contracts.rulebook import parents
from thidua_server.rules.revised_tables import names_by_code, successors
lazy from thidua.contracts.rulebook import CriterionV3, ScoringTableV5

_ROMAN: Final = [
    tens + units
    for tens in ("", "X", "XX", "XXX")
    for units in ("", "I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX")
][1:]


def with_kept_numbers(
    table: ScoringTableV5,
    earlier: Sequence[CriterionV3],
    used: Collection[str],
    renamed: Mapping[str, str | None] = frozendict(),
) -> ScoringTableV5:
    """
    Return *table* with the *earlier* numbers of the criteria whose codes are *used*, and other numbers for those in their way.

    Signed events name a criterion by its number, and only their signers could change them. *renamed* has the new code of a
    criterion whose name changed, or ``None`` if it is removed. Without that, a new name under an old number is a rewording.
    """
    old = names_by_code(earlier)
    new = names_by_code(table.criteria)
    same = successors(old, new) | {code: now for code, now in renamed.items() if now}
    _pair_headings(same)
    for code in (old.keys() & new.keys()) - same.keys() - renamed.keys() - {*same.values()}:
        same[code] = code
    kept = {part for code in used if code in old for part in (*parents(code), code)}
    wanted = {same[code]: code for code in kept if code in same}
    codes = {"": ""}
    taken = set(kept)
    # Those that can keep their own number choose first, and a heading before its rows.
    for depth in sorted({code.count(".") for code in new}):
        level = [code for code in new if code.count(".") == depth]
        for code in level:
            heading, number = _split(code)
            own = _joined(codes[heading], number)
            if code in wanted and _split(wanted[code])[0] == codes[heading]:
                codes[code] = wanted[code]
            elif own not in taken:
                codes[code] = own
                taken.add(own)
        for code in [other for other in level if other not in codes]:
            heading, number = _split(code)
            free = (_joined(codes[heading], other) for other in _numbers_like(number))
            codes[code] = next(other for other in free if other not in taken)
            taken.add(codes[code])
    if all(code == final for code, final in codes.items()):
        return table
    criteria = tuple(_renumbered(line, codes) for line in table.criteria)
    values = dict(table) | {"criteria": criteria, "capped": tuple(codes[x] for x in table.capped)}
    # A copy would keep the cached lines.
    return table.model_validate(
        {name: values[name] for name in {*table.model_fields_set, "capped"}}
    )


def follows_numbering(codes: Iterable[str]) -> bool:
    """Return whether a table's figures and Roman numerals rise, so that a number alone means what it does in the office's files."""
    last: dict[str, int] = {}
    parts = dict.fromkeys(part for code in codes for part in (*parents(code), code))
    for code in parts:
        heading, number = _split(code)
        place = (
            int(number)
            if number.isdecimal()
            else _ROMAN.index(number)
            if number in _ROMAN
            else None
        )
        if place is not None:
            if place < last.get(heading, 0):
                return False
            last[heading] = place
    return True


def _pair_headings(same: dict[str, str]) -> None:
    """Add the headings that have no name, or a new one, by the rows below them."""
    for before, after in list(same.items()):
        for old, new in zip(parents(before), parents(after), strict=False):
            if old not in same and new not in same.values():
                same[old] = new


def _split(code: str) -> tuple[str, str]:
    heading, _, number = code.rpartition(".")
    return heading, number


def _joined(heading: str, number: str) -> str:
    return f"{heading}.{number}" if heading else number


def _numbers_like(number: str) -> Iterator[str]:
    if number in _ROMAN:
        yield from _ROMAN
    elif number.isalpha():
        letters = "abcdđeghiklmnopqrstuvxy"
        yield from letters.upper().replace("Đ", "") if number.isupper() else letters
    yield from map(str, count(1))


def _renumbered(line: CriterionV3, codes: Mapping[str, str]) -> CriterionV3:
    group = codes.get(line.group, line.group)
    values = {"code": codes[line.code], "group": group}
    if line.section and line.section.startswith(f"{line.group}. "):
        values["section"] = group + line.section.removeprefix(line.group)
    return with_fields(line, values)
