"""The import pages, on which a user uploads files or pastes rows, and reviews how they were read."""

import asyncio
import unicodedata
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any, Final

from fastapi import APIRouter, Request, Response
from pydantic import ValidationError

from services.portal.core.costly_requests import run_in_turn
from services.portal.core.desk.request_context import (
    BACK_TO_FORM_FIELD,
    ROOT,
    DeskPages,
    DeskRequest,
    read_form,
)
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.batch_review import render_batch_review
from services.portal.features.importing.empty_sheet import write_empty_sheet
from services.portal.features.importing.import_form import (
    GRIDS_FIELD,
    MAX_FORM_BYTES,
    SEEN_FIELD,
    UploadError,
    decode_grids,
    parse_answers,
    read_files,
)
from services.portal.features.importing.registry_imports import (
    CLUSTER_SETTING,
    REGISTRY_IMPORTS,
    UNITS,
    ImportContext,
)
from services.portal.features.importing.year_imports import (
    YEAR_IMPORTS,
    reason_import_is_blocked,
)
from services.portal.features.workspace.routes import load_year_editor, plan_draft, posted_draft
from services.portal.importing.account import Account
from services.portal.importing.answers import digest
from services.portal.importing.cells import Grid, Problem
from services.portal.importing.excel_files import ACCEPTED_EXTENSIONS, XLSX, WorkbookReader
from services.portal.importing.review import review_upload
from services.portal.importing.source_view import SourceView
from thidua.client.validation import faults_in
from thidua.contracts import units as u
from thidua.deciding.rule_versions import AWARDS_IMPORTED_SINCE
from thidua.excel.cells import CellFaultError, day_of
from thidua.excel.container import MAX_FILE
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.words.codes import Word
lazy from services.portal.core.forms.form_parsing import FormInput
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer
lazy from services.portal.features.importing.preview import ImportKind, ImportSetting, Preview
lazy from thidua.deciding import Refused

_CYCLE: Final = "/{authority}/{cluster}/{year}"
_MAX_SETTING_LENGTH: Final = 300
_MAX_PROBLEMS: Final = 50
OLD_RULES: Final = (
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


def import_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes of the import pages."""
    routes, reader = APIRouter(), WorkbookReader()
    for language, prefix in (("vi", ""), ("en", "/en")):
        desk = f"{prefix}{ROOT}/{{code}}"
        for kind in (*REGISTRY_IMPORTS, *YEAR_IMPORTS):
            pages = _ImportPages(read_models, renderer, live, language)
            pages.kind, pages.reader = kind, reader
            path = f"{desk}/nhap/{kind.slug}{_CYCLE if kind.tab else ''}"
            handler = pages.import_into_year if kind.tab else pages.import_into_registry
            routes.add_api_route(path, handler, methods=["GET", "POST"])
            routes.add_api_route(f"{desk}/nhap/{kind.slug}/so-trong.xlsx", pages.download_sheet)
    return routes


class _ImportPages(DeskPages):
    """The handlers of one kind of import in one language."""

    kind: ImportKind
    reader: WorkbookReader

    async def import_into_registry(self, request: Request, code: given.Code) -> Response:
        """Handle an import into an authority's registry."""
        return await self._handle(request, code, None)

    async def import_into_year(
        self, request: Request, code: given.Code, cycle: given.Cycle
    ) -> Response:
        """Handle an import into a year's draft, which the browser posts along."""
        return await self._handle(request, code, cycle)

    def download_sheet(self, code: given.Code) -> Response:
        """Return the empty sheet."""
        with self.read_models.open_snapshot() as read:
            # An unknown code is a 404, as on every page of the desk.
            self.build_request_context(code, read)
        headers = {"content-disposition": f'attachment; filename="{self.kind.slug}.xlsx"'}
        return Response(write_empty_sheet(self.kind), media_type=XLSX, headers=headers)

    async def _handle(self, request: Request, code: str, cycle: str | None) -> Response:
        typed: FormInput = {}
        errors: list[Problem] = []
        grids: Sequence[Grid] = ()
        try:
            if request.headers.get("content-type", "").startswith("multipart/"):
                typed = await read_files(request, self.reader)
            elif request.method == "POST":
                typed = await read_form(request, MAX_FORM_BYTES)
            if GRIDS_FIELD in typed:
                grids = await asyncio.to_thread(_carried_grids, typed)
                errors = [] if grids else [_NO_TABLE]
        except UploadError as error:
            errors = [problem_from_upload_error(error)]
        # The form holds its tables compressed, so its size does not tell what they cost.
        run = run_in_turn if grids else asyncio.to_thread
        return await run(lambda: self._respond(code, cycle, typed, grids, errors))

    def _respond(
        self,
        code: str,
        cycle: str | None,
        typed: FormInput,
        grids: Sequence[Grid],
        errors: list[Problem],
    ) -> Response:
        with self.read_models.open_snapshot() as read:
            request, subject = self.build_request_context(code, read), self.kind.subject
            state: dict[str, Any] = {"errors": errors, "field_errors": {}, "typed": typed}
            cluster = _submitted_text(typed, CLUSTER_SETTING)
            if cycle is not None:
                year = load_year_editor(request, self.live, cycle, posted_draft(typed))
                # Before a file is sent, only the lock of the cell that it would fill matters.
                plan_draft(year, None if grids else self.kind.tab)
                obstacle = reason_import_is_blocked(year, self.kind)
                # The other tabs are empty until the year can be opened.
                tab = self.kind.tab if year.frame.opened else "quy-che"
                state |= {"cycle": cycle, "tab": tab, "tabs_at": f"{ROOT}/{code}/nam/{cycle}"}
                name = request.formatter.cycle_name(cycle)
                subject = Word(f"{subject.vi}: {name}", f"{subject.en}: {name}")
                reader = partial(YEAR_IMPORTS[self.kind], year)
            else:
                obstacle = self._reason_registry_is_blocked(request)
                context = ImportContext(request, self.live, cluster)
                reader = partial(REGISTRY_IMPORTS[self.kind], context)
            if obstacle or not grids:
                return self._render(request, "import_upload.html", obstacle=obstacle, **state)
            review = review_upload(parse_answers(typed), partial(_read, reader, grids))
            preview, seen = review.result, digest(sorted(review.confirmed.items()), cluster)
            is_confirmed = BACK_TO_FORM_FIELD not in typed and typed.get(SEEN_FIELD) == (seen,)
            if cycle is None and is_confirmed and not review.doubts:
                values, state["field_errors"] = _parse_settings(preview, typed)
                plan = EventBatchPlan(request)
                if not state["field_errors"] and _plan_events(
                    request, plan, preview, values, review.account
                ):
                    return self._render_review(request, plan, preview, typed)
                review = replace(review, doubts={one.key: one for one in review.account.doubts})
            # A summary that lacks the answers to held-back doubts is not the one that is signed.
            carried = {GRIDS_FIELD: typed[GRIDS_FIELD][0], SEEN_FIELD: seen * review.is_complete}
            return self._render(
                request,
                "import_preview.html",
                source=SourceView(review, subject),
                preview=preview,
                carried=carried,
                confirmed=review.confirmed,
                script="import",
                **state,
            )

    def _reason_registry_is_blocked(self, request: DeskRequest) -> str:
        """Return why nothing can be imported; a code that is not an authority's results in a 404."""
        require_found(request.code in request.ledger.authorities() or None, request.code)
        needed = u.UnitRegisteredV2.SINCE if self.kind is UNITS else AWARDS_IMPORTED_SINCE
        is_old = request.ledger.units.version() < needed
        return request.formatter.t(*OLD_RULES) if is_old else ""

    def _render_review(
        self, request: DeskRequest, plan: EventBatchPlan, preview: Preview, typed: FormInput
    ) -> Response:
        formatter = request.formatter
        home = f"{formatter.root}{ROOT}/{request.code}"
        label = formatter.t("Tiếp tục thiết lập", "Continue the set-up")
        return render_batch_review(
            self,
            request,
            plan,
            title=formatter.t(self.kind.title.vi, self.kind.title.en),
            back=f"nhap/{self.kind.slug}",
            typed=typed,
            next_page=(home, label) if self.kind is UNITS else None,
            template="import_review.html",
            preview=preview,
        )

    def _render(self, request: DeskRequest, template: str, **state: Any) -> Response:
        path = f"{ROOT}/{request.code}/nhap/{self.kind.slug}"
        path += f"/{state['cycle']}" if "cycle" in state else ""
        response = self.render_page(
            template,
            path,
            request.read,
            request.ledger,
            **state,
            code=request.code,
            kind=self.kind,
            action=path,
            accept=f"{ACCEPTED_EXTENSIONS},.docx,.txt",
            max_megabytes=MAX_FILE // 1_000_000,
        )
        if state["errors"] or state["field_errors"]:
            response.status_code = 422
        return response


def _carried_grids(typed: FormInput) -> Sequence[Grid]:
    try:
        return decode_grids(typed[GRIDS_FIELD][0])
    except WorkbookError as error:
        raise UploadError(error) from None


def _read(
    reader: Callable[[Account], Preview], grids: Sequence[Grid], answers: Mapping[str, str]
) -> tuple[Account, Preview]:
    account = Account(grids, answers)
    preview = reader(account)
    if preview.rows or not account.doubts:
        account.close()
    return account, preview


def _plan_events(
    request: DeskRequest,
    plan: EventBatchPlan,
    preview: Preview,
    values: Mapping[str, Any],
    account: Account,
) -> bool:
    """Add the imported events to the batch, and return whether all are accepted. A refusal is highlighted at its cell."""
    try:
        for data, cell in preview.events(values):
            if (refused := plan.add(request.code, data)) is not None:
                account.ask(problem_from_refusal(request, refused)._replace(place=cell))
            if len(account.doubts) == _MAX_PROBLEMS:
                break
    except ValidationError as error:
        # Each cell was checked, so only a combination can be out of range.
        fault = faults_in(error)[0]
        account.ask(
            Problem(
                f"Có số vượt quá mức sổ nhận ({fault.given}): {fault.vi}.",
                f"A figure exceeds the log's limits ({fault.given}): {fault.en}.",
            )
        )
    return not account.doubts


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
    limit = _MAX_SETTING_LENGTH
    return (
        text
        if len(text) <= limit
        else Word(f"Dài quá {limit} ký tự.", f"Shorten it to {limit} characters.")
    )


def problem_from_upload_error(error: UploadError) -> Problem:
    """Return why a file cannot be read, and what to do about it."""
    fault, name = error.fault, f"{error.name}: " if error.name else ""
    if fault.code is SheetCode.FILE_NOT_XLSX:
        return Problem(name + _UNREADABLE.vi, name + _UNREADABLE.en)
    return Problem(name + fault.advice_vi, name + fault.advice_en)


def problem_from_refusal(request: DeskRequest, refused: Refused) -> Problem:
    """Return a refusal in the page's language."""
    words = request.formatter.explain_refusal({"code": refused.code, "facts": refused.facts})
    message = f"{words['detail']} {words['fix']}"
    return Problem(message, message, refusal=refused.code)
