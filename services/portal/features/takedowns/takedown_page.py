"""The form on which an authority hides a log entry's text or removes its attached files, and undoes either action."""

import asyncio
import unicodedata
from typing import Final, NamedTuple

from fastapi import APIRouter, Request, Response
from pydantic import TypeAdapter, ValidationError

from services.portal.core.desk.request_context import (
    BACK_TO_FORM_FIELD,
    ROOT,
    DeskPages,
    DeskRequest,
    read_form,
)
from services.portal.core.desk.submissions import submissions_at_positions
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.batch_review import render_batch_review
from services.reporting.read_models.log.timeline import TimelineEntry, find_timeline_entry
from thidua.contracts import units as u
from thidua.contracts.base import Reason
from thidua.contracts.remedies import identifying_fields
from thidua.contracts.subject import parse_subject
lazy from services.portal.core.forms.form_parsing import FormInput
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer
lazy from thidua.contracts import EventData

_REASON: Final[TypeAdapter[str]] = TypeAdapter(Reason)


class _TakedownCheckbox(NamedTuple):
    """
    A checkbox for hiding or restoring one of a log entry's files, or its text.

    The submitted value names the action, so resubmitting an outdated form does not reverse it.
    """

    label: str
    sha256: str | None
    is_in_force: bool

    @property
    def value(self) -> str:
        return f"{'hien' if self.is_in_force else 'go'}-{self.sha256 or 'chu'}"

    def build_event(self, position: int, reason: str) -> EventData:
        takedown = (
            u.FileTakenDown(file=self.sha256, reason=reason)
            if self.sha256
            else u.TextWithheld(position=position, reason=reason)
        )
        if not self.is_in_force:
            return takedown
        return u.RegistryEventWithdrawn(
            event=takedown.word(), item=identifying_fields(takedown), reason=reason
        )


def takedown_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the form, in both languages."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _TakedownPages(read_models, renderer, live, language)
        path = f"{prefix}{ROOT}/{{code}}/go-bo/{{position}}"
        routes.add_api_route(path, pages.show_form)
        routes.add_api_route(path, pages.submit, methods=["POST"])
    return routes


class _TakedownPages(DeskPages):
    """The handlers for one language."""

    def show_form(self, code: given.Code, position: given.Position) -> Response:
        """Render the empty form for hiding a log entry's text or removing its files."""
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            return self._render(request, _require_entry_of_own_authority(request, position), {}, {})

    async def submit(
        self, request: Request, code: given.Code, position: given.Position
    ) -> Response:
        """Handle the form for hiding text or removing files: show it again with errors, or show the page for signing."""
        typed = await read_form(request)
        return await asyncio.to_thread(self._render_review, code, position, typed)

    def _render_review(self, code: str, position: int, typed: FormInput) -> Response:
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            entry, t = _require_entry_of_own_authority(request, position), request.formatter.t
            if BACK_TO_FORM_FIELD in typed or not _is_takedown_supported(request):
                return self._render(request, entry, typed, {})
            ticked = typed.get("chon", ())
            chosen = [
                choice
                for choice in self._build_checkboxes(request, entry)
                if choice.value in ticked
            ]
            reason = unicodedata.normalize("NFC", " ".join("".join(typed.get("ly-do", ())).split()))
            errors = (
                {}
                if chosen
                else {"chon": t("Hãy chọn ít nhất một việc.", "Choose at least one action.")}
            )
            try:
                _REASON.validate_python(reason)
            except ValidationError:
                errors["ly-do"] = t(
                    "Hãy ghi lý do, từ 5 đến 2.000 ký tự.",
                    "Give a reason of 5 to 2,000 characters.",
                )
            plan = EventBatchPlan(request)
            if not errors:
                for choice in chosen:
                    if plan.add(code, choice.build_event(position, reason)):
                        errors["chon"] = t(
                            "Sổ không nhận việc này. Hãy kiểm tra lý do rồi thử lại.",
                            "The log would refuse this. Check the reason and try again.",
                        )
            if errors:
                return self._render(request, entry, typed, errors)
            return render_batch_review(
                self,
                request,
                plan,
                title=t("Ẩn nội dung, gỡ tệp", "Withhold text or take down a file"),
                back=f"go-bo/{position}",
                typed=typed,
                next_page=(
                    f"{request.formatter.root}/su-kien/{position}",
                    t("Xem lại mục này", "See the entry"),
                ),
                template="takedown_review.html",
                entry=entry,
                chosen=chosen,
                reason=reason,
            )

    def _build_checkboxes(
        self, request: DeskRequest, entry: TimelineEntry
    ) -> list[_TakedownCheckbox]:
        registry, t = request.ledger.registry(request.code), request.formatter.t
        is_withheld = entry.position in registry.withheld_entries
        label = (
            t("Hiển thị lại phần chữ", "Show the text again")
            if is_withheld
            else t("Ẩn phần chữ", "Withhold the text")
        )
        choices = [_TakedownCheckbox(label, None, is_withheld)]
        submissions = submissions_at_positions(
            self.live, request.read, request.formatter, [entry.position]
        )
        files = {file.sha256: file.label for submission in submissions for file in submission.files}
        if entry.record and entry.record.is_file:
            files.setdefault(entry.record.document, t("Văn bản gốc", "Source document"))
        for sha256, name in files.items():
            is_down = sha256 in registry.files_taken_down
            action = (
                t("Cho phép gửi lại tệp", "Allow this file again")
                if is_down
                else t("Xóa hẳn tệp", "Delete the file for good")
            )
            choices.append(_TakedownCheckbox(f"{action}: {name}", sha256, is_down))
        return choices

    def _render(
        self, request: DeskRequest, entry: TimelineEntry, typed: FormInput, errors: dict[str, str]
    ) -> Response:
        response = self.render_page(
            "takedown.html",
            f"{ROOT}/{request.code}/go-bo/{entry.position}",
            request.read,
            request.ledger,
            code=request.code,
            entry=entry,
            choices=self._build_checkboxes(request, entry),
            is_available=_is_takedown_supported(request),
            typed=typed,
            errors=errors,
        )
        if errors:
            response.status_code = 422
        return response


def _require_entry_of_own_authority(request: DeskRequest, position: int) -> TimelineEntry:
    """Return the log entry at a position, or respond with a 404 if it belongs to another authority."""
    entry = find_timeline_entry(request.read, position=position)
    is_own = entry is not None and parse_subject(entry.subject).authority == request.code
    own_entry: TimelineEntry = require_found(entry if is_own else None, position)
    return own_entry


def _is_takedown_supported(request: DeskRequest) -> bool:
    return request.ledger.units.version() >= u.TextWithheld.SINCE
