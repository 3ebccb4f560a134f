"""The page of staff titles. Names exist only in the page and in the request that is being answered."""

import asyncio
import json
import secrets
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from importlib.resources import files
from typing import Any, Final

from fastapi import APIRouter, Request, Response
from pydantic import ValidationError

from services.portal.core.desk.request_context import ROOT, DeskPages, DeskRequest, read_form
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import InvalidDetailError
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.batch_review import render_batch_review
from services.portal.features.importing import import_form as form
from services.portal.features.importing.import_page import (
    OLD_RULES,
    problem_from_refusal,
    problem_from_upload_error,
)
from services.portal.features.rulebook.honour_rules import honour_rules_for
from services.portal.importing.cells import Grid, Problem
from services.portal.importing.excel_files import ACCEPTED_EXTENSIONS, WorkbookReader
from services.portal.importing.review import Review, review_upload
from services.portal.importing.source_view import SourceView
from services.portal.papers.certificates import LAYOUTS, Printing, certificates_file
from services.portal.papers.details import Details
from services.portal.papers.packing import MEDIA
from services.portal.papers.provenance import Provenance
from services.portal.staff_honours import reasons
from services.portal.staff_honours.conduct_cells import DISCIPLINE
from services.portal.staff_honours.details import LABELS
from services.portal.staff_honours.documents import DOCUMENTS, Papers
from services.portal.staff_honours.signing_questions import ask_before_signing
from services.portal.staff_honours.sitting import (
    MAX_PERSONS,
    REVIEWING,
    Sitting,
    TooManyPersonsError,
    home_registry,
)
from services.portal.staff_honours.staff_preview import STAFF, preview_of
from services.portal.staff_honours.workbook import write_workbook
from services.reporting.read_models.registry.year_kinds import staff_year
from thidua.clock import LOCAL, local_day
from thidua.contracts import taken_by, upcast
from thidua.contracts import units as u
from thidua.deciding.rule_versions import STAFF_TITLES_SINCE
from thidua.excel.faults import WorkbookError
from thidua.honours.evaluation import votes_needed
from thidua.honours.frozen import read_frozen
lazy from services.portal.core.forms.form_parsing import FormInput
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer
lazy from services.portal.importing.account import Account
lazy from services.portal.papers.blocks import OfficialDocument
lazy from services.portal.papers.word import to_word  # keeps office libraries out of startup
lazy from services.portal.papers.workbook import (
    to_workbook,  # keeps office libraries out of startup
)

_PAGE: Final = "ca-nhan"
_ACTION: Final = "viec"
_SEED: Final = "hat-giong"
_ROWS_PER_PAGE: Final = 100
_TOO_MANY: Final = Problem(
    f"Mỗi sổ có nhiều nhất {MAX_PERSONS} người. Hãy chia theo đơn vị trực thuộc.",
    f"A workbook holds at most {MAX_PERSONS} persons. Divide it by subordinate office.",
)
_TOO_LARGE: Final = Problem(
    "Thêm trang đã chốt này thì sổ lớn quá, không mở lại được. Hãy lưu sổ, xóa các trang “Chốt” của những năm trước rồi mở lại.",
    "With this frozen sheet the workbook would be too large to open. Save it, delete the frozen sheets of earlier years, and open it again.",
)
_NOBODY_PROPOSED: Final = Problem(
    "Chưa có ai để trình cấp trên. Hãy đánh dấu “Trình” trong bảng, và ghi số phiếu nếu cần.",
    "Nobody is proposed yet. Tick “Propose” in the table, and enter the votes if they are needed.",
)
_NO_FILE: Final = Problem(
    "Chưa thấy bảng nào. Hãy chọn tệp có danh sách cán bộ.",
    "No table was found. Choose a file with the list of staff.",
)


def honour_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes of the page and of its two starting workbooks."""
    routes, reader = APIRouter(), WorkbookReader()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages, path = (
            _HonourPages(read_models, renderer, live, language),
            f"{prefix}{ROOT}/{{code}}/{_PAGE}",
        )
        pages.reader = reader
        routes.add_api_route(path, pages.handle, methods=["GET", "POST"])
        routes.add_api_route(f"{path}/so-trong.xlsx", pages.download_template)
        routes.add_api_route(f"{path}/so-mau.xlsx", pages.download_sample)
    return routes


def _sample(year: int) -> tuple[Grid, ...]:
    """Return the tables of an invented office whose last appraisal is that of *year*."""
    text = files(__package__).joinpath("sample.tsv").read_text(encoding="utf-8")
    tables = text.format(*range(year, year - 5, -1)).split("\n\n")
    return tuple(
        Grid(name, tuple(tuple(line.split("\t")) for line in lines))
        for name, *lines in map(str.splitlines, tables)
    )


def _with_frozen_sheet(sitting: Sitting, typed: FormInput) -> FormInput:
    """Return the page's state with the sheet that is being signed, which a correction or the next decision needs."""
    grids = [
        grid
        for grid in form.decode_grids(typed[form.GRIDS_FIELD][0])
        if read_frozen(grid.name, grid.rows) is None
    ]
    grids += (
        Grid(sheet.name, tuple(tuple(map(str, line)) for line in sheet.lines))
        for sheet in sitting.final_sheets
    )
    packed = form.encode_grids(tuple(grids))
    # Reading has limits of its own.
    form.decode_grids(packed)
    return {
        **typed,
        form.GRIDS_FIELD: (packed,),
        form.ANSWERS_FIELD: (json.dumps(sitting.answers),),
    }


def _read(
    request: DeskRequest,
    grids: Sequence[Grid],
    seed: bytes,
    details: Details,
    answers: Mapping[str, str],
) -> tuple[Account, Sitting]:
    sitting = Sitting(request, grids, answers, seed, details)
    return sitting.account, sitting


def _download(content: bytes, name: str) -> Response:
    headers = {"content-disposition": f'attachment; filename="{name}"', "cache-control": "no-store"}
    return Response(content, media_type=MEDIA[name.rpartition(".")[2]], headers=headers)


class _HonourPages(DeskPages):
    """The handlers for one language."""

    reader: WorkbookReader

    def download_template(self, code: given.Code) -> Response:
        """Return an empty workbook."""
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            year = local_day(request.now).year
            kind = staff_year(read, home_registry(request).authority, code, year).kind
        return _download(write_workbook((), year, {}, (), kind=kind), "so-thi-dua-ca-nhan.xlsx")

    def download_sample(self, code: given.Code) -> Response:
        """Return the workbook of an invented office."""
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            sitting = Sitting(request, _sample(local_day(request.now).year), {}, b"")
            content = write_workbook(
                list(sitting.records.values()), sitting.year, {}, (), kind=sitting.year_kind
            )
        return _download(content, "so-mau.xlsx")

    async def handle(self, request: Request, code: given.Code) -> Response:
        """Read an upload or the page's state, and answer with the page, the review or a file."""
        typed: FormInput = {}
        errors = []
        try:
            if request.headers.get("content-type", "").startswith("multipart/"):
                typed = await form.read_files(request, self.reader)
            elif request.method == "POST":
                typed = await read_form(request, form.MAX_FORM_BYTES)
        except form.UploadError as error:
            errors.append(problem_from_upload_error(error))
        return await asyncio.to_thread(self._respond, code, dict(typed), errors)

    def _respond(
        self, code: str, typed: dict[str, tuple[str, ...]], errors: list[Problem]
    ) -> Response:
        action = typed.pop(_ACTION, ("",))[0]
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            year = local_day(request.now).year
            if action == "mau":
                typed[form.GRIDS_FIELD] = (form.encode_grids(_sample(year)),)
            seed = typed.setdefault(_SEED, (secrets.token_urlsafe(32),))[0]
            try:
                if (
                    grids := form.decode_grids(typed[form.GRIDS_FIELD][0])
                    if form.GRIDS_FIELD in typed
                    else ()
                ):
                    reader = partial(_read, request, grids, seed.encode(), Details.from_form(typed))
                    review = review_upload(form.parse_answers(typed), reader)
                    if review.doubts or not (action or review.answers.get(REVIEWING) == "no"):
                        return self._render_import_review(review, typed)
                    return self._act_or_explain(review.result, action, typed)
                errors += [_NO_FILE] * (form.GRIDS_FIELD in typed)
            except WorkbookError as error:
                errors.append(problem_from_upload_error(form.UploadError(error)))
            except TooManyPersonsError:
                errors.append(_TOO_MANY)
            registry = home_registry(request)
            decisions = [
                each
                for each in registry.honours_in_force()
                if code in {each.unit, registry.authority}
            ]
            reading_of = partial(staff_year, read, registry.authority)
            return self._render(
                request, "honours_start.html", errors, reading_of=reading_of, year_kind=reading_of(code, year).kind,
                year=year, decisions=decisions, most=MAX_PERSONS,
                rules=honour_rules_for(registry, code, year, request.ledger.units.version()), accept=f"{ACCEPTED_EXTENSIONS},.docx",
            )  # fmt: skip

    def _render_import_review(self, review: Review[Sitting], typed: FormInput) -> Response:
        sitting = review.result
        review = replace(review, answers={**review.answers, REVIEWING: "yes"})
        return self._render(
            sitting.request, "import_preview.html", [], year=sitting.year, kind=STAFF, script="honours", field_errors={},
            source=SourceView(review, STAFF.subject), preview=preview_of(sitting),
            carried={name: typed[name][0] for name in (form.GRIDS_FIELD, _SEED)},
            confirmed={**review.confirmed, REVIEWING: "no" if review.is_complete else "yes"},
        )  # fmt: skip

    def _act_or_explain(self, sitting: Sitting, action: str, typed: FormInput) -> Response:
        """Act, or show the page with the fault of a detail, because leaving it would lose the user's work."""
        try:
            return self._act(sitting, action, typed, Details.from_form(typed), [])
        except InvalidDetailError as error:
            return self._act(sitting, "", typed, Details(), [Problem(*error.sentences)])

    def _act(
        self,
        sitting: Sitting,
        action: str,
        typed: FormInput,
        details: Details,
        errors: list[Problem],
    ) -> Response:
        request, papers = sitting.request, Papers(sitting, details)
        name, _, extension = action.partition(".")
        year = sitting.year_span.replace("–", "-")
        suffix = year + f"-lan-{sitting.part}" * (sitting.part > 1)
        if action == "luu" or (action == "chot" and sitting.decision):
            mark = f"-da-chot-{sitting.request.now.astimezone(LOCAL):%Y%m%d-%H%M}" * (
                action == "chot"
            )
            content = sitting.workbook(is_final=action == "chot" or sitting.is_signed)
            return _download(content, f"so-thi-dua-ca-nhan-{year}{mark}.xlsx")
        if name in DOCUMENTS and extension in MEDIA and not sitting.decisions.missing:
            if name in papers.names:
                content = self._document(sitting, papers.build(name), extension)
                return _download(content, f"{name}-{suffix}.{extension}")
            errors.append(_NOBODY_PROPOSED)
        elif action == "ky" and sitting.decision:
            plan = EventBatchPlan(request)
            try:
                typed = _with_frozen_sheet(sitting, typed)
                errors = self._plan(sitting, sitting.decision, plan)
            except WorkbookError:
                errors = [_TOO_LARGE]
            if not errors:
                title = request.formatter.t(
                    f"Khen thưởng cá nhân, tập thể năm {sitting.year_name}",
                    f"Staff titles of {sitting.year_span}",
                )
                return render_batch_review(
                    self, request, plan, title=title, back=_PAGE, typed=typed, own_findings=ask_before_signing(sitting),
                    template="honours_review.html", script="honours_review", sitting=sitting, papers=papers, labels=LABELS,
                )  # fmt: skip
        certificates = papers.certificates()
        if action == "in":
            try:
                printing = Printing.model_validate(
                    {key: typed[key][0] for key in Printing.model_fields if key in typed}
                )
            except ValidationError:
                errors.append(
                    Problem(
                        "Hãy chọn lại khổ giấy và độ dịch, từ -20 đến 20 mm.",
                        "Choose the paper again, and offsets from -20 to 20 mm.",
                    )
                )
            else:
                only = typed.get("bang", ("",))[0]
                if chosen := [
                    each for key, each in certificates.items() if only in {"", key, each.award}
                ]:
                    content = certificates_file(chosen, printing, sandbox=request.ledger.is_sandbox)
                    return _download(content, f"giay-khen-{suffix}.docx")
        persons = [key for key, row in sitting.rows.items() if row.record.recipient == "individual"]
        starts = range(0, len(persons), _ROWS_PER_PAGE)
        first = next(
            (start for start in starts if str(start) == sitting.account.answers.get("trang")), 0
        )
        return self._render(
            request, "honours.html", errors, sitting=sitting, year=sitting.year, year_kind=sitting.year_kind, rules=sitting.rules, typed=typed,
            account=sitting.account, is_checked=action in {"ky", "chot"},
            persons=persons[first : first + _ROWS_PER_PAGE], starts=starts, first=first, person_count=len(persons),
            labels=LABELS, discipline=DISCIPLINE, documents=DOCUMENTS, papers=papers, certificates=certificates, layouts=LAYOUTS,
        )  # fmt: skip

    @staticmethod
    def _document(sitting: Sitting, paper: OfficialDocument, extension: str) -> bytes:
        write = to_word if extension == "docx" else to_workbook
        request = sitting.request
        return write(
            paper,
            Provenance(request.read.position, None, request.ledger.is_sandbox),
        )

    @staticmethod
    def _plan(
        sitting: Sitting, decision: u.HonoursDecidedV2, plan: EventBatchPlan
    ) -> list[Problem]:
        """Add the salary and the rules, if they are new, and the decision or its correction. Return why that would be refused."""
        registry, signed, refused = sitting.registry, sitting.signed, None
        if sitting.salary_choice and (salary := sitting.salary_choice.event):
            refused = plan.add(registry.authority, salary, occasion=str(plan.ledger.position))
        if refused is None and sitting.has_new_rules:
            refused = plan.add(registry.authority, taken_by(sitting.rules, sitting.version))
        # The reason is public, so it is not typed: it could name a person.
        reason = signed and (
            "Sửa thông tin của quyết định"
            if signed.root == decision.root
            else "Chốt lại danh sách khen thưởng"
        )
        if refused is None and decision != signed:
            event = taken_by(decision, sitting.version)
            refused = plan.add(registry.authority, event, attributes={"correction": reason})
        return [problem_from_refusal(sitting.request, refused)] if refused else []

    def _render(
        self, request: DeskRequest, template: str, errors: list[Problem], **context: Any
    ) -> Response:
        path, is_old = (
            f"{ROOT}/{request.code}/{_PAGE}",
            request.ledger.units.version() < STAFF_TITLES_SINCE,
        )
        registry = home_registry(request)
        tasks = request.tasks(request.now, registry.authority) if not is_old else ()
        own = (request.code, context["year"])
        edit = (
            t.name
            for t in tasks
            if isinstance(data := upcast(t.offer.data), u.HonourRulesSetV2)
            and (data.unit, data.year) == own
        )
        response = self.render_page(
            template, path, request.read, request.ledger, code=request.code, signer=request.source, action=path, errors=errors,
            obstacle=request.formatter.t(*OLD_RULES) if is_old else "", rules_task=next(edit, None), reasons=reasons,
            describe_check=partial(reasons.describe_check, english=request.formatter.english), votes_needed=votes_needed, **context,
        )  # fmt: skip
        if errors:
            response.status_code = 422
        return response
