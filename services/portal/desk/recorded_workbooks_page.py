"""The page on which a recorder uploads all units' score workbooks and signs them after one review."""

from __future__ import annotations

import asyncio
from decimal import Decimal
from hashlib import sha256
from typing import TYPE_CHECKING, Any, Final

from fastapi import APIRouter, Request, Response
from starlette.datastructures import UploadFile
from starlette.exceptions import HTTPException
from starlette.formparsers import MultiPartException

from services.portal.desk.batch_plan import BatchFile, BatchPlan
from services.portal.desk.excel_rules import form_rules
from services.portal.desk.form_parsing import FieldError, parse_form
from services.portal.desk.record_source import SOURCE_FILE, STATED, paper_record_attributes
from services.portal.desk.recorded_workbooks import Workbook, read_workbook
from services.portal.desk.recording_pages import OVERVIEW, RecordingPages, sandbox_time_field
from services.portal.desk.request_context import EDIT_FIELD, submission_time
from services.portal.rendering import parameters as given
from services.portal.rendering.errors import require_found
from thidua.contracts.units import ScoreSheetSubmittedV3
from thidua.excel.container import MAX_FILE
from thidua.excel.rules import Named

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from starlette.types import Message

    from services.portal.desk.form_parsing import FormInput
    from services.portal.desk.ledger import LiveLedger
    from services.portal.desk.recording_steps import OnBehalfRecorder
    from services.portal.history_cache import ReadModelProvider
    from services.portal.rendering.renderer import Renderer

_SUFFIX: Final = "/tu-cham"
_FILES: Final = "tep"
"""The field for any unit's files; ``tep/CODE`` is the field in one unit's row."""
_EXTENSIONS: Final = (".xlsx", ".xls", ".ods", ".docx")
"""The formats that can be read and that the evidence store accepts."""
_MAX_FILES: Final = 130
_MAX_BYTES: Final = 2 * MAX_FILE
_UPLOAD_TIMEOUT_SECONDS: Final = 120
_MAX_ERRORS_PER_FILE: Final = 10
_NO_FILE: Final = FieldError(_FILES, "Chưa chọn tệp nào.", "No file is chosen.")
_TOO_MUCH: Final = FieldError(
    _FILES,
    f"Không nhận được các tệp. Mỗi lần hãy gửi không quá {_MAX_BYTES // 1_000_000} MB.",
    f"The files did not arrive. Send at most {_MAX_BYTES // 1_000_000} MB at a time.",
)


def recorded_workbook_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the page's routes. Register them before the other recording pages."""
    routes, one_at_a_time = APIRouter(), asyncio.Semaphore(1)
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _RecordedWorkbookPages(read_models, renderer, live, language)
        pages.parsing = one_at_a_time
        routes.add_api_route(f"{prefix}{OVERVIEW}{_SUFFIX}", pages.show_form)
        routes.add_api_route(f"{prefix}{OVERVIEW}{_SUFFIX}", pages.submit, methods=["POST"])
    return routes


class _RecordedWorkbookPages(RecordingPages):
    """The handlers for one language."""

    parsing: asyncio.Semaphore
    """Limits concurrency, because parsing uses much memory and CPU."""

    def show_form(self, code: given.Code, cycle: given.Cycle) -> Response:
        """Render the upload form."""
        with self.read_models.open_snapshot() as read:
            return self._render_form(self.load_recorder(code, cycle, read), {})

    async def submit(self, request: Request, code: given.Code, cycle: given.Cycle) -> Response:
        """Read the uploaded workbooks, and show their errors or the review."""
        typed, workbooks = await _read_uploads(request)
        async with self.parsing:
            return await asyncio.to_thread(self._handle_uploads, code, cycle, typed, workbooks)

    def _handle_uploads(
        self, code: str, cycle: str, typed: FormInput, workbooks: Sequence[Workbook] | None
    ) -> Response:
        with self.read_models.open_snapshot() as read:
            recorder = self.load_recorder(code, cycle, read)
            if EDIT_FIELD in typed or recorder.frame.rulebook is None:
                return self._render_form(recorder, typed)
            if not workbooks:
                return self._render_form(
                    recorder, typed, [_TOO_MUCH if workbooks is None else _NO_FILE]
                )
            parsed, at = parse_form((STATED,), typed), submission_time(recorder.request, typed)
            if isinstance(at, FieldError):
                return self._render_form(recorder, typed, [at])
            if isinstance(missing := paper_record_attributes(None, parsed.data, "file"), list):
                return self._render_form(recorder, typed, parsed.faults or missing)
            plan = BatchPlan(recorder.request, at)
            sheets = _add_sheets(recorder, plan, workbooks, parsed.data)
            if recorder.errors:
                return self._render_form(recorder, typed, recorder.errors)
            title = recorder.request.formatter.t("Bảng tự chấm điểm", "Self-assessed scores")
            return self.render_review(recorder, plan, title, _SUFFIX, typed, sheets=sheets)

    def _render_form(
        self, recorder: OnBehalfRecorder, typed: FormInput, errors: Iterable[FieldError] = ()
    ) -> Response:
        english = recorder.request.formatter.english
        wrong = [(error.field, "", error.en if english else error.vi) for error in errors]
        response = self.render(
            "recording_workbooks.html",
            recorder,
            _SUFFIX,
            units=require_found(recorder.units or None, recorder.cycle),
            pending=recorder.pending_units("self-score"),
            has_rulebook=recorder.frame.rulebook is not None,
            stated=typed.get(STATED.name, ("",))[0],
            stated_words=STATED.words,
            accept=",".join(_EXTENSIONS),
            wrong=wrong,
            faults={field: text for field, _, text in wrong},
            clock=sandbox_time_field(recorder.request, typed),
        )
        response.status_code = 422 if wrong else 200
        return response


def _add_sheets(
    recorder: OnBehalfRecorder,
    plan: BatchPlan,
    workbooks: Iterable[Workbook],
    values: dict[str, Any],
) -> list[tuple[str, str, str]]:
    """Add the workbooks' score sheets to *plan*, and return the unit, file name and total of each."""
    request, formatter, rulebook = (
        recorder.request,
        recorder.request.formatter,
        recorder.frame.rulebook,
    )
    rules = form_rules(request.read, "tu-cham", recorder.cycle)
    if rules is None or rulebook is None:
        return []
    registry = request.ledger.registry(recorder.frame.authority)
    current = {code: registry.units[code].names[-1] for code in recorder.units}
    units = tuple(
        Named(code=code, name=name.short_vi, full=name.name_vi) for code, name in current.items()
    )
    rules = rules.model_copy(update={"units": units})
    found: dict[str, tuple[str, str, str]] = {}
    for workbook in workbooks:
        sheets, errors = read_workbook(workbook, rules, rulebook, english=formatter.english)
        if not errors and not workbook.name.lower().endswith(_EXTENSIONS):
            errors = [formatter.t("Hãy lưu tệp này ở dạng .xlsx.", "Save this file as .xlsx.")]
        for sheet in () if errors else sheets:
            if (unit := sheet["unit"]) in found:
                twice = formatter.t("đã có bảng điểm trong tệp", "already has a sheet in")
                errors.append(f"{formatter.name(unit)} {twice} {found[unit][1]}.")
                continue
            total = sum(Decimal(mark["points"]) for mark in sheet["marks"])
            found[unit] = (unit, workbook.name, str(total))
            source = {**values, SOURCE_FILE.name: sha256(workbook.content).hexdigest()}
            files = (
                [BatchFile(workbook.name, workbook.content, request.code)]
                if sheet is sheets[0]
                else []
            )
            recorder.add_event_on_behalf(
                plan, unit, ScoreSheetSubmittedV3, sheet, source, field=_FILES, files=files
            )
        for error in errors[:_MAX_ERRORS_PER_FILE]:
            recorder.errors.append(FieldError(_FILES, *[f"{workbook.name}: {error}"] * 2))
    return list(found.values())


async def _read_uploads(request: Request) -> tuple[FormInput, list[Workbook] | None]:
    """Return a form's texts and files; the files are ``None`` if the request is too large, too slow or malformed."""
    size = 0

    async def receive_within_limit() -> Message:
        nonlocal size
        message = await request.receive()
        size += len(message.get("body", b""))
        if size > _MAX_BYTES:
            raise MultiPartException(str(size))
        return message

    typed: dict[str, tuple[str, ...]] = {}
    workbooks = []
    try:
        async with (
            asyncio.timeout(_UPLOAD_TIMEOUT_SECONDS),
            Request(request.scope, receive_within_limit).form(
                max_files=_MAX_FILES, max_fields=_MAX_FILES
            ) as form,
        ):
            for name, value in form.multi_items():
                if not isinstance(value, UploadFile):
                    typed[name] = (value,)
                elif value.filename:
                    unit = name.partition("/")[2] or None
                    workbooks.append(Workbook(value.filename, await value.read(), unit))
    except (MultiPartException, HTTPException, TimeoutError, KeyError, ValueError):
        return typed, None
    return typed, workbooks
