"""The review of a year's draft: what changes, what follows from it, and the events to sign."""

import json
from hashlib import sha256
from typing import Any, NamedTuple

from fastapi.responses import JSONResponse
lazy from fastapi import Response

from services.portal.core.desk.task_cells import TASK_PARAMETER
from services.portal.core.forms.personal_data import find_personal_data_in_text
from services.portal.core.signing.batch_review import envelopes_for_browser, render_batch_review
from services.portal.core.signing.findings import Finding, Information
from services.portal.core.signing.review_checks import Rehearsed, review_findings
from services.portal.core.workspace.cells import Cell, Table
from services.portal.core.workspace.draft import DRAFT_FIELD, format_draft
from services.portal.core.workspace.editor import OFFICER, TYPING_ERROR_KEY, YearEditor
from services.portal.core.workspace.tabs import Link, PlannedYear
from services.portal.features.workspace.planned_items import PlannedItem, planned_items
from services.portal.features.workspace.typing_errors import FILED_RIGHT_KEY, is_ticked
from services.reporting.read_models.filed_papers import list_filed_papers
lazy from services.portal.core.desk.request_context import DeskPages
lazy from services.portal.features.workspace.opened_task import OpenedTask


class _Assumption(NamedTuple):
    """Values of one *tab* that nobody entered, and that one tick confirms."""

    tab: str
    statement: str
    values: list[tuple[Cell, str]]


def _assumptions(year: YearEditor, pairs: list[tuple[Cell, str]]) -> list[_Assumption]:
    groups: dict[tuple[str, str], _Assumption] = {}
    for cell, text in pairs:
        key = (year.tab_of[cell.key], cell.assumption)
        groups.setdefault(key, _Assumption(*key, [])).values.append((cell, text))
    # A statement of its own marks what matters most.
    return sorted(groups.values(), key=lambda group: not group.statement)


class _Review:
    """What the review says besides the changed cells. ``consequences`` are the label and the two texts of each value that changes along."""

    def __init__(self, planned: PlannedYear, task: OpenedTask | None) -> None:
        year, notes = planned.year, planned.notes()
        events = planned.planner.batch.accepted
        moved = [cell for cell in year.cells.values() if cell.changes_with_source]
        self.consequences = [
            *(
                (c.label, c.display(c.recorded_copy_text), c.placeholder)
                for c in moved
                if not c.lock_reason and c.source_label
            ),
            *((c.label, c.display(c.recorded_text), "") for c in planned.planner.removed),
        ]
        assumed = planned.planner.assumptions
        self.assumptions = _assumptions(year, [pair for pair in assumed if pair[0].needs_tick])
        self.repeated = [pair for pair in assumed if not pair[0].needs_tick]
        self.effects = [note for note in notes if isinstance(note, Table)]
        self.results = [note for note in notes if isinstance(note, Link)]
        self.own_findings = [
            *(task.questions(year) if task and events else ()),
            *(note for note in notes if isinstance(note, Finding)),
            *(Information(year.locked_warning(cell)) for cell in moved if cell.lock_reason),
        ]
        rehearsed = Rehearsed(year.request, year.live, year.ledger, events)
        self.findings = review_findings(rehearsed, self.own_findings)


def _by_tab(year: YearEditor, pairs: list[tuple[Cell, str]]) -> dict[str, list[tuple[Cell, str]]]:
    tabs: dict[str, list[tuple[Cell, str]]] = {}
    for cell, text in pairs:
        tabs.setdefault(year.tab_of[cell.key], []).append((cell, text))
    return tabs


def render_review(
    pages: DeskPages,
    planned: PlannedYear,
    tab: str,
    task: OpenedTask | None,
    *,
    offers_typing_error: bool,
) -> Response:
    """Render the review, or the list of what must be put right first. The user came from *tab*, or from its *task*."""
    year, planner, _ = planned
    request, path = year.request, f"nam/{year.cycle}"
    entered = [cell for cell in planner.changed if cell.key in year.draft or not cell.is_assumed]
    entered += [cell for cell in year.cells.values() if cell.declined_text]
    changes = _by_tab(year, [(cell, cell.display(cell.text)) for cell in entered])
    context: dict[str, Any] = {
        "cycle": year.cycle,
        "year": year,
        "planner": planner,
        "changes": changes,
        "tab": tab,
        "opened": task,
        "offers_typing_error": offers_typing_error,
        "is_mistyped": is_ticked(year, TYPING_ERROR_KEY),
        "are_filed_right": is_ticked(year, FILED_RIGHT_KEY),
        "has_filed": not year.lock_reason(OFFICER)
        and bool(list_filed_papers(request.read, year.cycle)),
    }
    if _is_blocked(planned):
        response = pages.render_page(
            "year_blocked.html",
            f"/ban-lam-viec/{request.code}/{path}",
            request.read,
            request.ledger,
            code=request.code,
            **context,
        )
        response.status_code = 422
        return response
    review = _Review(planned, task)
    back = (year.desk_url(f"{path}/{tab}"), year.t("Về năm thi đua", "Back to the year"))
    if task and task.missing:
        back = (
            f"{back[0]}?{TASK_PARAMETER}={task.name}",
            year.t("Làm tiếp việc này", "Go on with this task"),
        )
    return render_batch_review(
        pages,
        request,
        planner.batch,
        title=year.formatter.cycle_name(year.cycle),
        back=path,
        typed={
            DRAFT_FIELD: (format_draft(year.draft),),
            "the": (tab,),
            TASK_PARAMETER: (task.name if task else "",),
        },
        next_page=back,
        template="year_review.html",
        script="year_review",
        fingerprint=_fingerprint(planned, review),
        review=review,
        own_findings=review.own_findings,
        task={"source": request.source, "name": path},
        **context,
    )


class ShortReview(NamedTuple):
    """What a task's page says above its button. Without a *fingerprint*, the button leads to the full review."""

    fingerprint: str
    items: list[PlannedItem]


def short_review(planned: PlannedYear, task: OpenedTask) -> ShortReview:
    """Return the review of a task's page, which can sign only a draft that it shows in full."""
    year, planner, _ = planned
    shown = task.shown_keys
    if not planner.batch.events or _is_blocked(planned) or planner.questions or year.is_resuming:
        return ShortReview("", [])
    review = _Review(planned, task)
    needs_review = (
        review.consequences
        or review.effects
        or review.findings.texts
        or any(cell.key not in shown for cell in year.changed_cells)
        # A unit's own copies follow what it enters here, or the day of signing.
        or any(cell.key not in shown and not cell.is_copy for cell, _ in planner.assumptions)
        or any(
            [*find_personal_data_in_text(cell.text)]
            for cell in year.changed_cells
            if cell.kind in {"line", "text"}
        )
    )
    return ShortReview(
        "" if needs_review else _fingerprint(planned, review), planned_items(planned)
    )


def events_to_sign(planned: PlannedYear, task: OpenedTask | None = None) -> JSONResponse:
    """
    Return the final events of a draft that includes the answers to the review's questions.

    The browser signs them only if ``fingerprint`` is that of the review, which proves that nobody changed the
    same values or their effect in the meantime. It stores ``draft`` first, so that it can resume.
    """
    planner = planned.planner
    review = _Review(planned, task)
    is_answered = not any(
        cell.value is None or planned.year.error_of(cell) for cell in planner.questions.values()
    )
    is_ready = is_answered and not (_is_blocked(planned) or review.findings.obstacles)
    answer = {
        "fingerprint": _fingerprint(planned, review),
        "events": envelopes_for_browser(planner.batch) if is_ready else None,
        "draft": format_draft(planner.resumable_draft),
    }
    return JSONResponse(answer, headers={"cache-control": "no-store"})


def _is_blocked(planned: PlannedYear) -> bool:
    year, planner, _ = planned
    needs_file = any(
        cell.kind == "file" and cell.value is None for cell in planner.questions.values()
    )
    return bool(year.invalid_cells or year.texts_without_cell or needs_file)


def _fingerprint(planned: PlannedYear, review: _Review) -> str:
    """Return a digest of everything that the review shows. The answers count only if they look like personal data."""
    year, planner, _ = planned
    shown = (
        [(cell.key, cell.recorded_text, cell.text) for cell in year.changed_cells],
        [(cell.key, cell.declined_text) for cell in year.cells.values() if cell.declined_text],
        [event.envelope["type"] for event in planner.batch.events],
        [[cell.text for cell in row.cells] for table in review.effects for row in table.rows],
        [(cell.key, text) for cell, text in planner.assumptions],
        review.consequences,
        review.findings.texts,
        is_ticked(year, FILED_RIGHT_KEY),
        [
            [*find_personal_data_in_text(cell.text)]
            for cell in planner.questions.values()
            if cell.kind == "line"
        ],
    )
    return sha256(json.dumps(shown).encode()).hexdigest()
