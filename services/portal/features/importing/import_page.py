"""The import pages, on which a user uploads a file or pastes rows, checks how they were parsed, and signs the events."""

from __future__ import annotations

import asyncio
import unicodedata
from typing import TYPE_CHECKING, Any, Final
from urllib.parse import urlencode

from fastapi import APIRouter, Request, Response
from pydantic import ValidationError

from services.portal.core.desk.request_context import EDIT_FIELD, ROOT, DeskPages, read_form
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.batch_review import render_batch_review
from services.portal.core.tables.cells import Problem, format_number
from services.portal.core.tables.excel_files import ACCEPTED_EXTENSIONS, WorkbookReader
from services.portal.core.tables.parsers import read_grids
from services.portal.core.tables.tables import missing_columns
from services.portal.features.importing.import_cycle_kinds import (
    SCORING,
    STEPS,
    TARGETS,
    reason_import_is_blocked,
)
from services.portal.features.importing.import_form import (
    GRIDS_FIELD,
    SEEN_FIELD,
    choose_tables,
    decode_grids,
    encode_grids,
)
from services.portal.features.importing.import_kinds import (
    AWARDS,
    CLUSTER_SETTING,
    UNITS,
    ImportContext,
)
from services.portal.features.rulebook.rulebook_summary import summarise_rulebook
from thidua.contracts import units as u
from thidua.excel.cells import CellFaultError, day_of
from thidua.excel.container import MAX_FILE
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.refusals import Code
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Mapping

    from services.portal.core.forms.form_parsing import FormInput
    from services.portal.core.history_cache import ReadModelProvider
    from services.portal.core.ledger.ledger import LiveLedger
    from services.portal.core.rendering.renderer import Renderer
    from services.portal.features.importing.import_kinds import ImportKind, ImportSetting, Preview
    from thidua.deciding import Refused

KINDS: Final = (UNITS, AWARDS, SCORING, TARGETS)
_MAX_LENGTH: Final = {"line": 300, "text": 8000}
_MAX_PROBLEMS: Final = 50
_MAX_PREVIEW_ROWS: Final = 300
_OLD_RULES: Final = Word(
    "Sổ đang dùng bộ quy tắc cũ. Cơ quan chủ trì cần áp dụng phiên bản mới trước khi nhập nội dung này.",
    "The log uses older rules. The authority must activate the new version before this can be imported.",
)
_UNREADABLE: Final = Problem(
    "Không đọc được tệp này. Hãy dùng tệp Excel, CSV hoặc Word (.docx). Với tệp .doc hay PDF, hãy sao chép bảng rồi dán vào ô bên dưới.",
    "This file cannot be read. Use Excel, CSV or Word (.docx). For a .doc or PDF file, copy the table and paste it below.",
)
_NO_TABLE: Final = Problem(
    "Chưa thấy bảng nào. Hãy chọn tệp có bảng, hoặc dán các dòng vào ô bên dưới.",
    "No table was found. Choose a file with a table, or paste the rows below.",
)
_TOO_LARGE: Final = Problem(
    "Bảng dài quá mức sổ nhận. Hãy rút ngắn phần chữ, hoặc không dùng cột hướng dẫn.",
    "The table exceeds the log's size limit. Shorten its texts, or do not use the column of guidance.",
)


def import_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes of the import pages."""
    routes, reader = APIRouter(), WorkbookReader()
    for language, prefix in (("vi", ""), ("en", "/en")):
        for kind in KINDS:
            pages = _ImportPages(read_models, renderer, live, language)
            pages.kind, pages.reader = kind, reader
            path = f"{prefix}{ROOT}/{{code}}/nhap/{kind.slug}"
            if kind.is_of_cycle:
                path += "/{authority}/{cluster}/{year}"
            handler = pages.import_into_cycle if kind.is_of_cycle else pages.import_into_registry
            routes.add_api_route(path, handler, methods=["GET", "POST"])
    return routes


class _ImportPages(DeskPages):
    """The handlers of one kind of import in one language."""

    kind: ImportKind
    reader: WorkbookReader

    async def import_into_registry(self, request: Request, code: given.Code) -> Response:
        """Handle an import into an authority's registry."""
        return await self._handle(request, code, code)

    async def import_into_cycle(
        self, request: Request, code: given.Code, cycle: given.Cycle
    ) -> Response:
        """Handle an import into a cluster's year."""
        return await self._handle(request, code, cycle)

    async def _handle(self, request: Request, code: str, subject: str) -> Response:
        submitted: FormInput | WorkbookError = {}
        if request.headers.get("content-type", "").startswith("multipart/"):
            try:
                packed = await self.reader.read(request, lambda raw: encode_grids(read_grids(raw)))
                submitted = {GRIDS_FIELD: (packed,)}
            except WorkbookError as error:
                submitted = error
        elif request.method == "POST":
            submitted = await read_form(request)
        return await asyncio.to_thread(self._respond, code, subject, submitted)

    def _respond(self, code: str, subject: str, submitted: FormInput | WorkbookError) -> Response:
        with self.read_models.open_snapshot() as read:
            context = ImportContext(self.build_request_context(code, read), subject, self.live)
            obstacle = self._reason_import_is_blocked(context)
            if isinstance(submitted, WorkbookError):
                return self._render(context, errors=[_problem_from_workbook_error(submitted)])
            if obstacle is not None or GRIDS_FIELD not in submitted:
                return self._render(context, obstacle=obstacle)
            try:
                return self._render_preview_or_review(context, submitted)
            except WorkbookError as error:
                return self._render(context, errors=[_problem_from_workbook_error(error)])

    def _reason_import_is_blocked(self, context: ImportContext) -> Word | None:
        """Return the reason why the user cannot import this table; an unknown authority or cluster results in a 404."""
        ledger, (authority, *cycle) = context.request.ledger, context.subject.split("/")
        is_known = authority in ledger.authorities() and (
            not cycle or cycle[0] in context.registry.clusters
        )
        require_found(is_known or None, context.subject)
        needed = u.UnitRegisteredV2.SINCE if self.kind is UNITS else u.AwardImported.SINCE
        if ledger.folds["units"].version() < needed:
            return _OLD_RULES
        return reason_import_is_blocked(context) if cycle else None

    def _render_preview_or_review(self, context: ImportContext, typed: FormInput) -> Response:
        kind, grids = self.kind, decode_grids(typed[GRIDS_FIELD][0])
        if not grids:
            return self._render(context, errors=[_NO_TABLE])
        choice = choose_tables(grids, kind.fields, typed, one_sheet=kind.is_of_cycle)
        cluster = _submitted_text(typed, CLUSTER_SETTING)
        preview = kind.preview(context, choice.chosen_tables, cluster)
        missing = [
            problem
            for layout in choice.layouts
            for problem in missing_columns(layout.table, kind.fields)
        ]
        errors = missing or [problem for problem in preview.problems if problem.is_error]
        seen = choice.digest()
        field_errors: dict[str, Word] = {}
        if not errors and EDIT_FIELD not in typed and typed.get(SEEN_FIELD) == (seen,):
            values, field_errors = _parse_settings(preview, typed)
            if not field_errors:
                plan = EventBatchPlan(context.request)
                errors = self._add_events_to_plan(context, plan, preview, values)
                if not errors:
                    return self._render_review(context, plan, preview, typed)
        return self._render(
            context,
            errors=errors,
            field_errors=field_errors,
            choice=choice,
            preview=preview,
            typed=typed,
            seen=seen,
            warnings=[problem for problem in preview.problems if not problem.is_error],
            can_continue=not missing and not any(problem.is_error for problem in preview.problems),
            is_unsure=bool(missing)
            or any(layout.table.header is None for layout in choice.layouts),
        )

    def _add_events_to_plan(
        self,
        context: ImportContext,
        plan: EventBatchPlan,
        preview: Preview,
        values: Mapping[str, Any],
    ) -> list[Problem]:
        """Add the imported events to the batch, and return an error at the source cell of each event that would be refused."""
        errors: list[Problem] = []
        try:
            for data, cell, attributes in preview.events(values):
                refused = plan.add(context.subject, data, attributes=attributes)
                if refused is not None:
                    errors.append(_problem_from_refusal(context, refused)._replace(place=cell))
                if len(errors) == _MAX_PROBLEMS:
                    break
        except ValidationError:
            # Each cell was checked, so only a sum or a combination can be out of range.
            errors.append(
                Problem("Có số vượt quá mức sổ nhận.", "A figure exceeds the log's limits.")
            )
        return errors

    def _page_path(self, context: ImportContext) -> str:
        return f"nhap/{self.kind.slug}" + (f"/{context.subject}" if self.kind.is_of_cycle else "")

    def _render_review(
        self, context: ImportContext, plan: EventBatchPlan, preview: Preview, typed: FormInput
    ) -> Response:
        request, formatter = context.request, context.request.formatter
        rulebook = (
            plan.ledger.shared_cycle_state(context.subject).rulebook
            if self.kind is SCORING
            else None
        )
        return render_batch_review(
            self,
            request,
            plan,
            title=formatter.t(self.kind.title.vi, self.kind.title.en),
            back=self._page_path(context),
            typed=typed,
            next_page=self._next_page(context),
            template="import_review.html",
            rules=summarise_rulebook(rulebook, formatter.for_cycle(context.subject))
            if rulebook
            else (),
            preview=preview,
        )

    def _next_page(self, context: ImportContext) -> tuple[str, str] | None:
        """Return the URL and label of the set-up step that follows this import, if there is one for the user."""
        request, formatter = context.request, context.request.formatter
        desk = f"{formatter.root}{ROOT}/{request.code}"
        if request.code == context.registry.authority and self.kind in (UNITS, SCORING):
            query = urlencode(
                dict(zip(("cum", "nam"), context.subject.split("/")[1:], strict=False))
            )
            label = formatter.t("Tiếp tục thiết lập", "Continue the set-up")
            return f"{desk}/thiet-lap{query and '?'}{query}", label
        if self.kind is TARGETS and request.ledger.shared_cycle_state(
            context.subject
        ).recording.units_granted_to(request.code):
            label = formatter.t(
                "Tiếp theo: Đăng ký thi đua và ký giao ước", "Next: Registrations and the pledge"
            )
            return f"{desk}/nhap-thay/{context.subject}/giao-uoc", label
        return None

    def _render(self, context: ImportContext, **state: Any) -> Response:
        request, path = context.request, f"{ROOT}/{context.request.code}/{self._page_path(context)}"
        others = [
            kind
            for kind in KINDS
            if kind.is_of_cycle == self.kind.is_of_cycle and kind is not self.kind
        ]
        response = self.render_page(
            "import_preview.html" if "preview" in state else "import_upload.html",
            path,
            request.read,
            request.ledger,
            **{"errors": [], "obstacle": None, **state},
            code=request.code,
            kind=self.kind,
            subject=context.subject,
            action=path,
            others=[
                (kind.title, path.replace(f"/nhap/{self.kind.slug}", f"/nhap/{kind.slug}"))
                for kind in others
            ],
            accept=f"{ACCEPTED_EXTENSIONS},.docx,.txt",
            max_megabytes=MAX_FILE // 1_000_000,
            max_problems=_MAX_PROBLEMS,
            max_rows=_MAX_PREVIEW_ROWS,
            steps=[format_number(step) for step in STEPS],
        )
        if state.get("errors") or state.get("field_errors"):
            response.status_code = 422
        return response


def _submitted_text(typed: FormInput, name: str) -> str:
    return unicodedata.normalize("NFC", typed.get(name, ("",))[0]).replace("\r\n", "\n").strip()


def _parse_settings(preview: Preview, typed: FormInput) -> tuple[dict[str, Any], dict[str, Word]]:
    """Parse the extra values that an import asks for, and return the values and the errors, both by name."""
    parsed = {
        setting.name: _parse_setting(setting, _submitted_text(typed, setting.name))
        for setting in preview.settings
    }
    return parsed, {name: value for name, value in parsed.items() if isinstance(value, Word)}


def _parse_setting(setting: ImportSetting, text: str) -> object:
    """Parse one extra value that an import asks for, and return it or a bilingual error message (``Word``)."""
    if setting.required and not text:
        return Word("Cần điền mục này.", "This has to be filled in.")
    if setting.kind == "day":
        try:
            return day_of(text)
        except CellFaultError:
            return Word(
                "Hãy ghi ngày/tháng/năm, ví dụ 15/01/2026.",
                "Write day/month/year, such as 15/01/2026.",
            )
    if setting.kind == "step":
        known = {format_number(step): step for step in STEPS} | {
            setting.default: setting.default.replace(",", ".")
        }
        return known.get(text, Word("Hãy chọn trong danh sách.", "Choose from the list."))
    limit = _MAX_LENGTH[setting.kind]
    return (
        text
        if len(text) <= limit
        else Word(f"Dài quá {limit} ký tự.", f"Shorten it to {limit} characters.")
    )


def _problem_from_workbook_error(error: WorkbookError) -> Problem:
    fault = error.fault
    if fault.code is SheetCode.FILE_NOT_XLSX:
        return _UNREADABLE
    return Problem(f"{fault.title_vi}. {fault.fix_vi}", f"{fault.title_en}. {fault.fix_en}")


def _problem_from_refusal(context: ImportContext, refused: Refused) -> Problem:
    if refused.code is Code.TOO_LARGE:
        return _TOO_LARGE
    words = context.request.formatter.explain_refusal(
        {"code": refused.code, "facts": refused.facts}
    )
    message = f"{words['detail']} {words['fix']}"
    return Problem(message, message)
