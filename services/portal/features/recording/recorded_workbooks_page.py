"""The page on which one person uploads the Excel score sheets of many units and signs them on those units' behalf."""

from __future__ import annotations

import asyncio
from decimal import Decimal
from hashlib import sha256
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from fastapi import APIRouter, Request, Response

from services.portal.core.desk.request_context import EDIT_FIELD, submission_time
from services.portal.core.forms.form_parsing import FieldError, parse_form
from services.portal.core.forms.record_source import SOURCE_FILE, STATED, paper_record_attributes
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.signing.batch_plan import BatchFile, EventBatchPlan
from services.portal.features.excel.excel_rules import form_rules
from services.portal.features.recording.claimed_points import CLAIMS, ClaimsParameter, parse_claims
from services.portal.features.recording.recorded_workbooks import (
    ParsedWorkbook,
    Workbook,
    read_workbook,
)
from services.portal.features.recording.recording_pages import (
    OVERVIEW,
    OnBehalfEntryPages,
    sandbox_time_field,
)
from services.portal.features.recording.workbook_uploads import (
    KEPT,
    LEAVE_OUT,
    MAX_BYTES,
    previously_uploaded_file_input,
    read_uploads,
)
from thidua.contracts.units import ScoreSheetSubmittedV3

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from services.portal.core.forms.form_parsing import FormInput
    from services.portal.core.history_cache import ReadModelProvider
    from services.portal.core.ledger.ledger import LiveLedger
    from services.portal.core.rendering.renderer import Renderer
    from services.portal.features.recording.recording_steps import OnBehalfRecorder

_SUFFIX: Final = "/tu-cham"
_FILES: Final = "tep"
_EXTENSIONS: Final = (".xlsx", ".xls", ".ods", ".docx")
"""The formats that can be read and that the evidence store accepts."""
_MAX_ERRORS_PER_FILE: Final = 10
_NO_FILE: Final = FieldError(_FILES, "Chưa chọn tệp nào.", "No file is chosen.")
_TOO_MUCH: Final = FieldError(
    _FILES,
    f"Không nhận được các tệp. Mỗi lần hãy gửi không quá {MAX_BYTES // 1_000_000} MB.",
    f"The files did not arrive. Send at most {MAX_BYTES // 1_000_000} MB at a time.",
)


class CheckedFile(NamedTuple):
    """An uploaded Excel file, its parsed content, and the total points of each unit's score sheet in it."""

    workbook: Workbook
    parsed: ParsedWorkbook
    totals: dict[str, Decimal]
    errors: list[str]


def recorded_workbook_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the page for uploading many units' scores. Register them before those of ``recording_pages``."""
    routes, one_at_a_time = APIRouter(), asyncio.Semaphore(1)
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _RecordedWorkbookPages(read_models, renderer, live, language)
        pages.parsing = one_at_a_time
        routes.add_api_route(f"{prefix}{OVERVIEW}{_SUFFIX}", pages.show_form)
        routes.add_api_route(f"{prefix}{OVERVIEW}{_SUFFIX}", pages.submit, methods=["POST"])
    return routes


class _RecordedWorkbookPages(OnBehalfEntryPages):
    """The handlers for one language."""

    parsing: asyncio.Semaphore
    """Limits concurrency, because parsing uses much memory and CPU."""

    def show_form(
        self, code: given.Code, cycle: given.Cycle, claims: ClaimsParameter = ""
    ) -> Response:
        """Render the upload form."""
        with self.read_models.open_snapshot() as read:
            return self._render_form(self.load_recorder(code, cycle, read), {CLAIMS: (claims,)})

    async def submit(self, request: Request, code: given.Code, cycle: given.Cycle) -> Response:
        """Parse the uploaded Excel score sheets, and show either their errors or the page for reviewing and signing them."""
        typed, workbooks = await read_uploads(request)
        async with self.parsing:
            return await asyncio.to_thread(self._handle_uploads, code, cycle, typed, workbooks)

    def _handle_uploads(
        self, code: str, cycle: str, typed: FormInput, workbooks: Sequence[Workbook] | None
    ) -> Response:
        with self.read_models.open_snapshot() as read:
            recorder = self.load_recorder(code, cycle, read)
            if not workbooks or recorder.frame.rulebook is None:
                error = _TOO_MUCH if workbooks is None else _NO_FILE
                return self._render_form(recorder, typed, [] if EDIT_FIELD in typed else [error])
            parsed, at = parse_form((STATED,), typed), submission_time(recorder.request, typed)
            attributes = paper_record_attributes(None, parsed.data, "file")
            errors = [*(parsed.faults or attributes)] if isinstance(attributes, list) else []
            errors += [at] if isinstance(at, FieldError) else []
            files = _read_files(recorder, workbooks)
            plan = EventBatchPlan(recorder.request, None if isinstance(at, FieldError) else at)
            for file in () if errors else files:
                _add_sheets(recorder, plan, file, parsed.data)
            if errors or EDIT_FIELD in typed or any(file.errors for file in files):
                return self._render_form(recorder, typed, errors, files)
            claims = parse_claims(typed.get(CLAIMS, ("",))[0]) | {
                (unit, kind): points
                for file in files
                for unit in file.totals
                for kind, points in file.parsed.adjustments.items()
            }
            return self.render_review(
                recorder,
                plan,
                recorder.request.formatter.t("Bảng tự chấm điểm", "Self-assessed scores"),
                _SUFFIX,
                {**typed, **previously_uploaded_file_input(workbooks)},
                board_steps=("self-score",),
                claims=claims,
                files=files,
            )

    def _render_form(
        self,
        recorder: OnBehalfRecorder,
        typed: FormInput,
        errors: Iterable[FieldError] = (),
        files: Sequence[CheckedFile] = (),
    ) -> Response:
        english = recorder.request.formatter.english
        wrong = [(error.field, "", error.en if english else error.vi) for error in errors]
        wrong += [
            (f"{KEPT}/{index}/unit", file.workbook.name, file.errors[0])
            for index, file in enumerate(files)
            if file.errors
        ]
        response = self.render(
            "recording_workbooks.html",
            recorder,
            _SUFFIX,
            units=require_found(recorder.units or None, recorder.cycle),
            recorded=recorder.recorded_steps(("self-score",)),
            has_rulebook=recorder.frame.rulebook is not None,
            stated=typed.get(STATED.name, ("",))[0],
            stated_words=STATED.words,
            claims=(CLAIMS, typed.get(CLAIMS, ("",))[0]),
            files=files,
            kept=previously_uploaded_file_input([file.workbook for file in files]),
            kept_prefix=KEPT,
            leave_out=LEAVE_OUT,
            max_errors=_MAX_ERRORS_PER_FILE,
            accept=",".join(_EXTENSIONS),
            wrong=wrong,
            faults={field: text for field, _, text in wrong},
            clock=sandbox_time_field(recorder.request, typed),
        )
        response.status_code = 422 if wrong else 200
        return response


def _read_files(recorder: OnBehalfRecorder, workbooks: Iterable[Workbook]) -> list[CheckedFile]:
    """Parse each uploaded workbook, and check that no unit has more than one score sheet."""
    formatter, rulebook = recorder.request.formatter, recorder.frame.rulebook
    rules = form_rules(recorder.request.read, "tu-cham", recorder.cycle)
    if rules is None or rulebook is None:
        return []
    rules = rules.model_copy(update={"units": recorder.named_units})
    files: list[CheckedFile] = []
    for workbook in workbooks:
        parsed = read_workbook(workbook, rules, rulebook, english=formatter.english)
        file = CheckedFile(workbook, parsed, {}, list(parsed.errors))
        files.append(file)
        if not file.errors and not workbook.name.lower().endswith(_EXTENSIONS):
            file.errors.append(
                formatter.t("Hãy lưu tệp này ở dạng .xlsx.", "Save this file as .xlsx.")
            )
        for sheet in () if file.errors else parsed.sheets:
            unit, name = sheet["unit"], formatter.name(sheet["unit"])
            if other := next((item.workbook.name for item in files if unit in item.totals), None):
                file.errors.append(
                    formatter.t(
                        f"{name} đã có bảng điểm trong tệp {other}. Hãy chọn đơn vị khác, hoặc bỏ một tệp.",
                        f"{name} already has a sheet in {other}. Choose another unit, or remove one file.",
                    )
                )
            else:
                file.totals[unit] = sum(
                    (Decimal(mark["points"]) for mark in sheet["marks"]), Decimal(0)
                )
    return files


def _add_sheets(
    recorder: OnBehalfRecorder, plan: EventBatchPlan, file: CheckedFile, values: dict[str, Any]
) -> None:
    """Add a file's score sheets to the batch *plan*. If one would be refused, add the reason to the file's errors."""
    request, workbook = recorder.request, file.workbook
    source = {**values, SOURCE_FILE.name: sha256(workbook.content).hexdigest()}
    for index, sheet in enumerate(() if file.errors else file.parsed.sheets):
        upload = [] if index else [BatchFile(workbook.name, workbook.content, request.code)]
        if not recorder.add_event_on_behalf(
            plan, sheet["unit"], ScoreSheetSubmittedV3, sheet, source, field=_FILES, files=upload
        ):
            error = recorder.errors[-1]
            file.errors.append(request.formatter.t(error.vi, error.en))
