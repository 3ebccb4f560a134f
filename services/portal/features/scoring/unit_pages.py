"""The pages into which the score grid of a large cluster is divided, and the units whose cells a request needs."""

from collections.abc import Collection
from math import ceil
from typing import Final

from services.portal.core.workspace.cells import Page
from services.portal.core.workspace.editor import EVERY_PAGE, YearEditor

_MOST_IN_ONE_TABLE: Final = 20
_MOST_PER_PAGE: Final = 8


def unit_pages(year: YearEditor) -> list[Page]:
    """Return the grid's pages, of which the last has all units, or nothing if the grid is one table."""
    members = year.members
    if len(members) <= _MOST_IN_ONE_TABLE or year.unit in members:
        return []
    size = ceil(len(members) / ceil(len(members) / _MOST_PER_PAGE))
    groups = {
        str(number): members[start : start + size]
        for number, start in enumerate(range(0, len(members), size), 1)
    }
    current = year.page if year.page in {*groups, EVERY_PAGE} else "1"
    pages = [
        Page(
            name,
            f"{members.index(units[0]) + 1}–{members.index(units[-1]) + 1}",
            units,
            name == current,
        )
        for name, units in groups.items()
    ]
    return [*pages, Page(EVERY_PAGE, year.t("Tất cả", "All"), members, current == EVERY_PAGE)]


def shown_units(year: YearEditor) -> list[str]:
    """Return the units that have columns in the grid, if the request shows it."""
    members = year.members
    if year.unit in members:
        return [year.unit]
    if year.page is None:
        return []
    return next((list(page.units) for page in unit_pages(year) if page.is_current), members)


def needed_units(year: YearEditor, common_keys: Collection[str]) -> list[str]:
    """
    Return the units that are shown, or whose facts the draft can change. The others' cells need not be declared.

    *common_keys* are the keys of the cells on which every unit's cells depend.
    """
    if year.page == EVERY_PAGE or year.is_affected or not year.edited_keys.isdisjoint(common_keys):
        return year.members
    needed = {part for key in year.edited_keys for part in key.split("/")}
    needed.update(shown_units(year), [year.request.code])
    return [unit for unit in year.members if unit in needed]
