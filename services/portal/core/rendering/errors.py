"""Error handling: problem documents (RFC 9457) for the API and error pages for browsers."""

from collections.abc import Callable, Collection
from difflib import get_close_matches
from typing import Any, Final

import structlog
from sqlalchemy.exc import SQLAlchemyError
lazy from fastapi import FastAPI, Request
lazy from fastapi.exceptions import RequestValidationError
lazy from fastapi.responses import JSONResponse, Response
lazy from starlette.exceptions import HTTPException
lazy from starlette.types import ASGIApp, Receive, Scope, Send

from services.archive.pending_takedowns import TakedownsPendingError
from services.reporting.engine.snapshot import NoReadModelsError
from thidua.errors import RejectError, RetryError, ThiduaError
from thidua.refusals import Code, problem
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua_server.service.store_faults import StoreRefusedError
lazy from services.portal.core.history_cache import InvalidAsOfError, StillRebuildingError

log = structlog.get_logger(__name__)

PROBLEM: Final = "application/problem+json"
RETRY_SECONDS: Final = 5
_UNAVAILABLE_MESSAGES: Final = {
    "title": "Tạm thời chưa xem được số liệu",
    "title_vi": "Tạm thời chưa xem được số liệu",
    "title_en": "The figures cannot be read just now",
    "detail": "Việc gửi sự kiện không bị ảnh hưởng.",
    "detail_vi": "Việc gửi sự kiện không bị ảnh hưởng.",
    "detail_en": "Sending events is not affected.",
    "fix_vi": f"Hãy mở lại trang này sau {RETRY_SECONDS} giây.",
    "fix_en": f"Open this page again in {RETRY_SECONDS} seconds.",
}
"""The messages that replace the door's for the ``BUSY`` code, because those are about submitting events."""
_FORM_TOO_LARGE: Final = {
    "status": 413,
    "retryable": False,
    "path": None,
    "title_vi": "Nội dung quá dài, chưa gửi được",
    "title_en": "The form is too long to send",
    "fix_vi": "Hãy bấm nút Quay lại của trình duyệt, rút ngắn nội dung và đưa phần dài vào tệp đính kèm.",
    "fix_en": "Press your browser's Back button, shorten the text and attach the long part as a file.",
}


class NotFoundError(ThiduaError):
    """The error raised when the requested object does not exist in the read models."""

    def __init__(self, given: str) -> None:
        self.given = given
        super().__init__(f"there is no {given!r}")


class InvalidParameterError(ThiduaError):
    """The error raised for a query parameter that cannot be applied, with an example of what is *expected*."""

    def __init__(self, name: str, given: object, expected: str) -> None:
        super().__init__(name)
        self.facts = {"path": _shortened(name), "given": _shortened(given), "expected": expected}

    @classmethod
    def suggesting(cls, name: str, given: str, known: Collection[str]) -> InvalidParameterError:
        """Return the error for a mistyped filter, which names the closest of the *known* values."""
        spellings = {value.lower(): value for value in known}
        closest = get_close_matches(_shortened(given).lower(), spellings, 1, cutoff=0)
        if not closest:
            return cls(name, given, "–")
        return cls(name, given, f"{name}={spellings[closest[0]]}")


def _shortened(value: object) -> str:
    return str(value)[:80].encode("utf-8", "replace").decode()


class FormTooLargeError(ThiduaError):
    """The error raised when a submitted form exceeds the size that the portal accepts."""

    def __init__(self, most_bytes: int, most_fields: int) -> None:
        super().__init__("the form is too large")
        size = most_bytes // 1000
        self.details = {
            "detail_vi": f"Biểu mẫu nhận nhiều nhất {size} kB và {most_fields} ô. Chưa có gì được ký hay ghi nhận.",
            "detail_en": f"A form holds at most {size} kB and {most_fields} fields. Nothing was signed or recorded.",
        }


class InvalidDetailError(RejectError):
    """The error raised for a document's detail that is not of its kind. It never repeats the text, which may be a name."""

    def __init__(self, key: str, label: str, fix_vi: str, fix_en: str) -> None:
        super().__init__(f"{key} ({label}): {fix_vi} / {fix_en}")
        self.sentences = f"{label}: {fix_vi}", f"{label}: {fix_en}"
        self.problem = {
            "status": 422,
            "retryable": False,
            "path": key,
            "title_vi": "Chưa lập được văn bản",
            "title_en": "The document was not made",
            "detail_vi": f"Không đọc được ô “{label}”.",
            "detail_en": f"The field “{label}” cannot be read.",
            "fix_vi": f"Bấm nút Quay lại của trình duyệt. {fix_vi}",
            "fix_en": f"Press your browser's Back button. {fix_en}",
        }


class LogLoadingError(RetryError):
    """The error raised while the process is still loading the log for the first time."""

    def __init__(self) -> None:
        super().__init__("the log is still being read")


class TooManyWaitingError(RetryError):
    """The error raised when a page cannot wait for the log or for its turn: too many do, or the process is stopping."""

    def __init__(self) -> None:
        super().__init__("this process takes no further waiting page")


_LOG_EVENTS: Final[dict[type[Exception], str]] = {TooManyWaitingError: "waiting_page_turned_away"}


def require_found(value: Any, given: object) -> Any:
    """
    Return *value*, or raise :class:`NotFoundError` if it is ``None``.

    The argument *given* is the name that was looked up.
    """
    if value is None:
        raise NotFoundError(str(given))
    return value


def _missing_parameter(name: str) -> dict[str, Any]:
    """Return the problem for a required parameter that is absent. Programs rely on its code, ``NOT_FOUND``."""
    detail = f"Yêu cầu thiếu tham số “{name}”."
    return problem(Code.NOT_FOUND, {"given": name}, path=name) | {
        "detail": detail,
        "detail_vi": detail,
        "detail_en": f"The request lacks the parameter “{name}”.",
        "fix_vi": f"Hãy thêm {name}=… vào địa chỉ.",
        "fix_en": f"Add {name}=… to the address.",
    }


def add_error_handlers(
    app: FastAPI, render_page: Callable[[Request, dict[str, Any]], Response]
) -> None:
    """Register error handlers that return a problem document under ``/v1`` or on request, and otherwise call *render_page*."""

    def render_error_response(
        request: Request, document: dict[str, Any], headers: dict[str, str] | None = None
    ) -> Response:
        is_asked_for = PROBLEM in request.headers.get("accept", "")
        if is_asked_for or request.url.path.startswith(("/v1/", "/static/")):
            response: Response = JSONResponse(document, document["status"], media_type=PROBLEM)
        else:
            response = render_page(request, document)
        response.headers.update(headers or {})
        return response

    def not_found_response(
        request: Request, given: object, *, status: int = 404, path: str | None = None
    ) -> Response:
        # A lone surrogate in the URL cannot be encoded as UTF-8.
        clean = str(given).encode("utf-8", "replace").decode()
        document = problem(Code.NOT_FOUND, {"given": clean}, path=path)
        return render_error_response(request, {**document, "status": status})

    @app.exception_handler(NotFoundError)
    async def handle_not_found(request: Request, error: NotFoundError) -> Response:
        return not_found_response(request, error.given)

    @app.exception_handler(InvalidParameterError)
    async def handle_invalid_parameter(request: Request, error: InvalidParameterError) -> Response:
        return render_error_response(request, problem(Code.PARAMETER_INVALID, error.facts))

    @app.exception_handler(FormTooLargeError)
    async def handle_form_too_large(request: Request, error: FormTooLargeError) -> Response:
        return render_error_response(request, _FORM_TOO_LARGE | error.details)

    @app.exception_handler(InvalidDetailError)
    async def handle_invalid_detail(request: Request, error: InvalidDetailError) -> Response:
        return render_error_response(request, error.problem)

    @app.exception_handler(InvalidAsOfError)
    async def handle_invalid_as_of(request: Request, error: InvalidAsOfError) -> Response:
        return not_found_response(request, error.given, path="as_of")

    @app.exception_handler(RequestValidationError)
    async def handle_malformed_request(request: Request, error: RequestValidationError) -> Response:
        first = error.errors()[0]
        name = str(first["loc"][-1])
        if first["type"] == "missing":
            return render_error_response(request, _missing_parameter(name))
        return not_found_response(request, first.get("input"), path=name)

    @app.exception_handler(HTTPException)
    async def handle_unknown_page(request: Request, error: HTTPException) -> Response:
        return not_found_response(request, request.url.path, status=error.status_code)

    async def handle_service_unavailable(request: Request, error: Exception) -> Response:
        log.warning(_LOG_EVENTS.get(type(error), "read_models_away"), error=type(error).__name__)
        document = problem(Code.BUSY, {"seconds": RETRY_SECONDS}) | _UNAVAILABLE_MESSAGES
        return render_error_response(request, document, {"retry-after": str(RETRY_SECONDS)})

    for kind in (
        NoReadModelsError,
        StillRebuildingError,
        TakedownsPendingError,
        LogLoadingError,
        TooManyWaitingError,
        SQLAlchemyError,
        StoreRefusedError,
        ArchiveFaultError,
        ArchiveUnreadableError,
    ):
        app.add_exception_handler(kind, handle_service_unavailable)
    app.add_middleware(_NulGuard, not_found_response)


class _NulGuard:
    """Middleware that answers "not found" to an address with a NUL character, which PostgreSQL would refuse in a query."""

    def __init__(self, app: ASGIApp, not_found: Callable[[Request, str], Response]) -> None:
        self._app = app
        self._not_found = not_found

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        answer = self._app
        if scope["type"] == "http" and ("\0" in scope["path"] or b"%00" in scope["query_string"]):
            printable = {**scope, "path": scope["path"].replace("\0", "%00")}
            answer = self._not_found(Request(printable), "%00")
        await answer(scope, receive, send)
