"""What a topic gives to the workspace, and the plan of a whole draft."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from services.portal.core.workspace.cells import Table
    from services.portal.core.workspace.planner import Planner


class Tab(NamedTuple):
    """
    The tables of one topic. *slug* ends the tab's address.

    *build* declares the tab's cells, plans the events for those that changed, and returns its tables.
    """

    slug: str
    build: Callable[[Planner], Sequence[Table]]


def build_tabs(year: Planner, tabs: Sequence[Tab], shown: str | None = None) -> Sequence[Table]:
    """
    Plan the draft of *year* through all *tabs*, in order, and return the tables of the tab *shown*.

    Without a draft, only that tab is built, unless the year has yet to be set up from suggested values.
    """
    is_set_up = year.frame.opened and year.regulation is not None
    is_quiet = shown is not None and not year.draft and (is_set_up or not year.is_authority)
    tables: list[Table] = []
    for tab in tabs:
        if tab.slug == shown or not is_quiet:
            year.tab = tab.slug
            built = tab.build(year)
            tables += built if tab.slug == shown else ()
    return tables
