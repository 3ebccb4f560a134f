"""Remarks and cell comments. They change nothing, but the user must decide about one that speaks of discipline or revocation."""

import re
from collections.abc import Iterator
from typing import Final, NamedTuple

from services.portal.importing.answers import digest
from services.portal.staff_honours import spellings as words
from services.portal.staff_honours.conduct_cells import (
    EFFECTS,
    apply_effect,
    denies_sanction,
    describe_sanction,
    severity_in,
)
from services.portal.staff_honours.source_cells import parse_years
from thidua.excel.layout import normalise_words
from thidua.words.codes import Word
lazy from services.portal.importing.account import Account
lazy from services.portal.importing.cells import Cell
lazy from thidua.honours.records import Record
lazy from thidua.words.years import YearKind

_SERIOUS: Final = re.compile(
    rf"\b(?:{words.SANCTIONS.replace(', ', '|')}|kl|khai tru|vi pham|(?:bi|xu) phat|phat tu|an treo|dinh chi|khoi to"
    r"|tam giam|(?:bi|dang) (?:thanh|dieu) tra"
    r"|(?P<revoked>thu hoi|huy bo|bi tuoc|(?:huy|tuoc) (?:danh hieu|quyet dinh)|(?:khong|chua) (?:duoc )?cong nhan))\b"
)


class Remark(NamedTuple):
    """A text about a record, with the cell that has or carries it and the year of its row."""

    record: Record
    cell: Cell
    text: str
    year: int


def settle_remark(account: Account, remark: Remark, decided_year: int, kind: YearKind) -> None:
    """Make the user decide about a serious remark, and apply the answer. Call it once all titles are read."""
    record, text = remark.record, remark.text
    found = list(_SERIOUS.finditer(normalise_words(text)))
    stated, rest = parse_years(text, kind) if found else ([], text)
    if not found or denies_sanction(rest):
        return
    years = [year for year in (*stated, remark.year, decided_year) if year <= decided_year]
    is_revoked = any(each["revoked"] for each in found)
    held = dict(_revocable(record, kind)) if is_revoked else {}
    severity = severity_in(text)
    sanctions = {str(year): describe_sanction(year, severity, kind) for year in years}
    options = {
        **{name: Word(f"Không tính: {name}", f"Does not count: {name}") for name in held},
        **{key: Word(f"Bị {each.vi}", each.en.capitalize()) for key, each in sanctions.items()},
        **EFFECTS,
    }
    problem = remark.cell.problem(
        f"Ghi chú về {record.name}: “{text}”. Xét thế nào?",
        f"A remark on {record.name} says “{text}”. What follows from it?",
    )
    key = f"hoi/{digest('remark', text.casefold(), years, is_revoked and (record.name, *held))}"
    answer = account.ask(problem, options, key, "")
    apply_effect(record, answer, decided_year)
    if answer in held:
        items, revoked = held[answer]
        for item in revoked:
            items.remove(item)
    elif answer in sanctions:
        record.add_discipline(int(answer), severity)


def _revocable(record: Record, kind: YearKind) -> Iterator[tuple[str, tuple[list[str], list[str]]]]:
    """Yield a name for each title, year's titles and initiative, with the list that has it and the items to remove."""
    for year, titles in sorted(record.titles.items(), reverse=True):
        for group in filter(None, (*([title] for title in titles), [*titles])):
            yield f"{', '.join(group)} {kind.span(year) if year else ''}".strip(), (titles, group)
    for year, reaches in sorted(record.initiatives.items(), reverse=True):
        for reach in reaches:
            yield f"sáng kiến {words.LEVEL_NAMES[reach]} {kind.span(year)}", (reaches, [reach])  # type: ignore[misc]
