"""The plan of a draft as a typing error. The judges decide whether it is one."""

from collections.abc import Sequence
from dataclasses import replace
from textwrap import shorten
from typing import Final

from services.ballots import queries as ballots
from services.portal.core.rendering.formatting import Formatter
from services.portal.core.workspace.cells import YES, Cell, format_value
from services.portal.core.workspace.draft import Change
from services.portal.core.workspace.editor import TYPING_ERROR_KEY, YearEditor
from services.portal.core.workspace.planner import Planner
from services.portal.core.workspace.tabs import PlannedYear, Tab, plan_year
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.base import EvidenceV3

FILED_RIGHT_KEY: Final = "ky/ban-nop-dung"
"""The key of the statement that the filed papers have the right values."""
_LABEL_LENGTH: Final = 300
_HASH_LENGTH: Final = 8


def is_ticked(year: YearEditor, key: str) -> bool:
    return key in year.draft and year.draft[key].typed == YES


def plan_typing_error(ordinary: PlannedYear, tabs: Sequence[Tab]) -> PlannedYear | None:
    """Plan a draft again, between the statement of a typing error and its confirmation. Return ``None`` if it is none."""
    seen = ordinary.year
    request = seen.request
    state = request.ledger.ballots
    is_stated = seen.is_resuming and ballots.has_stated_typing_error(
        state, seen.cycle, request.source, request.now
    )
    # Before the first result, no correction leaves a mark.
    has_results = ballots.has_results(state, seen.cycle)
    if not is_stated and not (has_results and ordinary.planner.changed):
        return None
    draft = {**seen.draft, TYPING_ERROR_KEY: Change(YES)}
    year = YearEditor(request, seen.live, seen.cycle, draft, seen.unit, seen.page)
    year.is_typing_error = True
    planner = Planner(year)
    if not is_stated:
        values = _mistyped_values(ordinary, tabs)
        if not planner.add_statement(
            u.TypingErrorStated, original=planner.ask_for_original(), values=values
        ):
            return None
    planned = plan_year(year, tabs, planner=planner)
    is_confirmed = not year.invalid_cells and planner.add_statement(
        b.TypingErrorConfirmed, filed_originals_right=is_ticked(year, FILED_RIGHT_KEY)
    )
    return planned if is_confirmed else None


def _mistyped_values(planned: PlannedYear, tabs: Sequence[Tab]) -> list[dict[str, str]]:
    """Return the changed values with their labels, in Vietnamese whatever the page's language, because they are signed."""
    seen = planned.year
    if seen.formatter.english:
        formatter = Formatter("vi", seen.request.read)
        request = replace(seen.request, formatter=formatter, _names_by_subject={})
        planned = plan_year(
            YearEditor(request, seen.live, seen.cycle, seen.draft, seen.unit, None), tabs
        )
    cells = planned.year.cells.values()
    moved = (cell for cell in cells if cell.changes_with_source and not cell.lock_reason)
    return [_mistyped(cell) for cell in (*planned.planner.changed, *moved)]


def _mistyped(cell: Cell) -> dict[str, str]:
    texts = {
        "label": shorten(cell.label, _LABEL_LENGTH, placeholder="…"),
        "before": _logged(cell, cell.recorded_copy_text or cell.recorded_text),
        "after": _logged(cell, cell.text or format_value(cell.kind, cell.value))
        or cell.placeholder,
    }
    return {name: text for name, text in texts.items() if text}


def _logged(cell: Cell, text: str) -> str:
    """Return a value as the log shows it. A file is identified by its hash, because its name could be a person's."""
    if cell.kind == "file" and text:
        return f"{cell.display(text)} {EvidenceV3.model_validate_json(text).sha256[:_HASH_LENGTH]}"
    return cell.display(text)
