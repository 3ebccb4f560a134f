"""
The test of whether an HTTP response is the product's own answer.

Gateways, firewalls and sign-in portals answer in its place with any status, so only the body counts: the
expected document, or a problem with one of our refusal codes. Every release has answered in these shapes.
"""

from collections.abc import Callable
from email.utils import parsedate_to_datetime
from http import HTTPStatus
from typing import Any, Final

lazy import httpx

from thidua.client.access import ACCESS_HEADER, READ_TOKEN_PREFIX
from thidua.client.retry_after import parse_retry_after
from thidua.clock import WallClock
from thidua.errors import RetryError
from thidua.language import both, concat
from thidua.network import CertificateError
from thidua.refusals import Code

_CLOCK_TOLERANCE_SECONDS: Final = 120
_CREDENTIALS: Final = both(
    "Hãy đề nghị quản trị mạng cho phép truy cập địa chỉ này, và kiểm tra thông tin đăng nhập của proxy.",
    "Ask the network's administrator to allow this address, and check the proxy's credentials.",
)
_WHAT_TO_CHECK: Final[dict[int, str]] = {
    HTTPStatus.MULTIPLE_CHOICES: both(
        "Chương trình không đi theo chuyển hướng: hãy kiểm tra địa chỉ (http hay https), và mạng có đòi đăng nhập hay không.",
        "Redirects are not followed: check the address (http or https), and whether the network asks for a sign-in.",
    ),
    HTTPStatus.UNAUTHORIZED: _CREDENTIALS,
    HTTPStatus.FORBIDDEN: _CREDENTIALS,
    HTTPStatus.NOT_FOUND: both(
        "Hãy kiểm tra địa chỉ có đúng là trang chủ của hệ thống hay không.",
        "Check that the address is the site's home page.",
    ),
    HTTPStatus.REQUEST_ENTITY_TOO_LARGE: both(
        "Hãy đề nghị quản trị mạng nâng giới hạn dung lượng gửi lên, hoặc gửi ít hơn trong một lần.",
        "Ask the network's administrator to raise the size limit, or send less at a time.",
    ),
}
_TRY_AGAIN: Final = both(
    "Hãy thử lại sau; nếu vẫn vậy, kiểm tra địa chỉ và proxy.",
    "Try again later; if it persists, check the address and the proxy.",
)


class NoVerdictError(RetryError):
    """
    A response that decides nothing. Each client raises its own public error with this one's ``reason``.

    ``needs_attention`` is true if waiting will not help.
    """

    denied_code: str | None = None
    """The code of the product's own denial, if this machine's clock explains it."""

    def __init__(self, response: httpx.Response, reason: str, *, needs_attention: bool) -> None:
        super().__init__(reason)
        self.reason = reason
        self.status = response.status_code
        self.needs_attention = needs_attention
        self.seconds = parse_retry_after(response.headers)


def foreign_answer(response: httpx.Response) -> NoVerdictError:
    """Return the error for a response that did not come from the product."""
    status = response.status_code
    advice = _WHAT_TO_CHECK.get(status if not 300 <= status < 400 else 300)  # noqa: PLR2004 - redirects
    what = both(
        f"HTTP {status}, không phải trả lời của thidua.", f"HTTP {status}, not thidua's own answer."
    )
    reason = concat(what, " ", advice or _TRY_AGAIN)
    return NoVerdictError(response, reason, needs_attention=advice is not None)


def naming_certificate[Error: RetryError](error: Error, url: str, cause: Exception) -> Error:
    """Return *error*, reworded if its *cause* is an untrusted certificate. Programs still catch the same class."""
    if isinstance(cause, CertificateError):
        error.args = (concat(f"{url}: ", cause),)
        error.remedy = both(
            "Khắc phục lỗi chứng thư rồi chạy lại.", "Fix the certificate problem, then try again."
        )
    return error


def is_problem(document: object) -> bool:
    """Return whether *document* is one of the product's refusals."""
    return (
        isinstance(document, dict)
        and document.get("type") == f"/v1/refusals/{document.get('code')}"
    )


def has_fields(*names: str) -> Callable[[Any], bool]:
    """Return a test for a JSON object with all these fields."""
    return lambda document: isinstance(document, dict) and document.keys() >= {*names}


def read_answer(response: httpx.Response, is_expected: Callable[[Any], bool] | None = None) -> Any:
    """
    Return the product's problem, or a successful response's document if *is_expected* accepts it.

    Raise :class:`NoVerdictError` for anything else, and for a denial that this machine's clock explains.
    """
    try:
        document = response.json()
    except ValueError, RecursionError:
        raise foreign_answer(response) from None
    if is_problem(document):
        if _is_signature_denied(response, document) and (clock := wrong_clock(response)):
            error = NoVerdictError(response, clock, needs_attention=True)
            error.denied_code = document["code"]
            raise error
        return document
    if response.is_success and is_expected is not None and is_expected(document):
        return document
    raise foreign_answer(response)


def wrong_clock(response: httpx.Response) -> str | None:
    """
    Return a message if this machine's clock differs from the response's ``Date``.

    That header is not authenticated, so it is only ever shown, and nothing is signed with it.
    """
    try:
        server_seconds = parsedate_to_datetime(response.headers.get("date", "")).timestamp()
    except ValueError:
        return None
    ahead = WallClock().now_ms() / 1000 - server_seconds
    if abs(ahead) <= _CLOCK_TOLERANCE_SECONDS:
        return None
    hours, minutes = divmod(round(abs(ahead) / 60), 60)
    vi, en = ("nhanh", "ahead of") if ahead > 0 else ("chậm", "behind")
    return both(
        f"Đồng hồ máy này {vi} hơn máy chủ {hours} giờ {minutes} phút. Hãy kiểm tra giờ và múi giờ của máy này; nếu đã đúng, hãy báo người vận hành máy chủ.",
        f"This machine's clock is {hours} h {minutes} min {en} the server's. Check its time and time zone; if they are right, tell the server's operator.",
    )


def _is_signature_denied(response: httpx.Response, problem: dict[str, Any]) -> bool:
    """Return whether the server denied a session or a statement, both of which carry an expiry time."""
    if problem["code"] == Code.SIGN_IN_REQUIRED:
        access = response.request.headers.get(ACCESS_HEADER, READ_TOKEN_PREFIX)
        return not access.startswith(READ_TOKEN_PREFIX)
    return bool(problem["code"] == Code.STATEMENT_EXPIRED)
