"""The page on which an office reports a leaked key and revokes what came from it."""

import asyncio
from collections.abc import Iterator
from datetime import date
from typing import Final

from fastapi import APIRouter, Request, Response

from services.portal.core.desk.issued_tokens import valid_tokens
from services.portal.core.desk.request_context import (
    BACK_TO_FORM_FIELD,
    ROOT,
    DeskPages,
    DeskRequest,
    read_form,
)
from services.portal.core.rendering import parameters as given
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.batch_review import render_batch_review
from services.portal.core.signing.findings import Question
from services.portal.features.key_leaks.tracing import trace_leak
from thidua.clock import local_day
from thidua.contracts.units import KeyRevoked
lazy from services.portal.core.forms.form_parsing import FormInput
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer
lazy from thidua.client.key_leak import KeyLeak
lazy from thidua.deciding.registry import Key

_PATH: Final = "khoa-bi-lo"
_KEY_FIELD: Final = "khoa"
_DAY_FIELD: Final = "tu-ngay"
_CHOSEN_FIELD: Final = "thu-hoi"
_SIGN_FIELD: Final = "ky"


def leak_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes of the page that reports a leaked key."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _LeakPages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{_PATH}", pages.show_form)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{_PATH}", pages.submit, methods=["POST"])
    return routes


class _LeakPages(DeskPages):
    """The page's handlers for one language."""

    def show_form(self, code: given.Code) -> Response:
        return self._render(code, {})

    async def submit(self, request: Request, code: given.Code) -> Response:
        """Show what came from the chosen key, or the review of the revocations."""
        return await asyncio.to_thread(self._render, code, await read_form(request))

    def _render(self, code: str, typed: FormInput) -> Response:
        kid = typed.get(_KEY_FIELD, ("",))[0]
        day_text = typed.get(_DAY_FIELD, ("",))[0]
        chosen = typed.get(_CHOSEN_FIELD, ())
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            keys = _reportable_keys(request, code)
            since = _parse_past_day(day_text, local_day(request.now))
            leak = trace_leak(read, self.live, kid, since) if since and kid in keys else None
            problem = None
            if leak and _SIGN_FIELD in typed and BACK_TO_FORM_FIELD not in typed:
                plan = EventBatchPlan(request)
                refusals = (plan.add(*event) for event in leak.revocations(chosen))
                if refused := next(filter(None, refusals), None):
                    facts = {"code": refused.code, "facts": refused.facts}
                    problem = request.formatter.explain_refusal(facts)
                else:
                    title = request.formatter.t("Báo lộ khóa", "Report a leaked key")
                    label = request.formatter.t(
                        "Xem các mục cần xem lại", "See the entries that need review"
                    )
                    events = (request.formatter.timeline_url(), label)
                    return render_batch_review(
                        self,
                        request,
                        plan,
                        title=title,
                        back=_PATH,
                        typed=typed,
                        next_page=events,
                        own_findings=_kept_tokens(request, self.live, plan),
                    )
            response = self.render_page(
                "key_leak.html",
                f"{ROOT}/{code}/{_PATH}",
                read,
                request.ledger,
                code=code,
                founder=request.ledger.root_authority,
                keys=keys,
                key_offices=request.ledger.registry(code).key_offices,
                kid=kid,
                day_text=day_text,
                has_key_error=bool(typed) and kid not in keys,
                has_day_error=bool(typed) and since is None,
                leak=leak,
                offices=_offices_with_suspect_keys(leak, keys[kid]) if leak else [],
                signer=request.source,
                time=None,
                chosen=chosen,
                problem=problem,
            )
            response.status_code = 422 if problem or (typed and leak is None) else 200
            return response


def _kept_tokens(
    request: DeskRequest, live: LiveLedger, plan: EventBatchPlan
) -> Iterator[Question]:
    """Ask about each read token that outlives the key which issued it."""
    t = request.formatter.t
    events = (one.envelope for one in plan.events)
    revoked = {one["data"]["kid"] for one in events if one["type"] == KeyRevoked.TYPE}
    for one in valid_tokens(request.read, live, local_day(request.now)):
        is_ended = plan.ledger.registry(one.authority).read_tokens[one.digest].is_revoked
        if one.kid in revoked and not is_ended:
            text = t(
                "mã xem này vẫn dùng được sau khi thu hồi khóa đã cấp nó. Muốn chấm dứt, hãy thu hồi ở trang Quyền xem sổ.",
                "this read token goes on working after its issuer's revocation. To end it, revoke it under Read access.",
            )
            yield Question(f"{one.token.name} ({one.kid}): {text}", t("Giữ mã xem này", "Keep it"))


def _reportable_keys(request: DeskRequest, code: str) -> dict[str, Key]:
    """Return the office's own keys and, for an authority, those of the offices in its registry."""
    return {
        key.kid: key
        for authority in request.ledger.authorities()
        for key in request.ledger.registry(authority).keys.values()
        if (key.owner == request.source or authority == code)
        and not key.owner.startswith("/services/")
    }


def _offices_with_suspect_keys(leak: KeyLeak, leaked: Key) -> list[str]:
    owners = {leaked.owner, *(one.holder for one in leak.credentials if one.kind == "key")}
    return sorted(owner.rpartition("/")[2] for owner in owners)


def _parse_past_day(text: str, today: date) -> date | None:
    try:
        day = date.fromisoformat(text)
    except ValueError:
        return None
    return day if day <= today else None
