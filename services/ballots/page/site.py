"""HTTP routes of the voting page: static files, public ballot and vote data, and QR codes. No route accepts a vote."""

import json
import re
from base64 import b64encode
from collections.abc import Awaitable, Callable, Mapping
from functools import partial
from hashlib import sha256
from io import BytesIO
from pathlib import Path
from typing import Any, Final, TypeAlias
from urllib.parse import parse_qs

from faststream.asgi import AsgiResponse
lazy import segno
lazy from faststream.asgi.types import ASGIApp, Receive, Scope, Send

from thidua.refusals import Code, problem
from thidua_server import browser

STATIC: Final = Path(__file__).parent / "static"
ROOT: Final = "/bo-phieu"
SetupFinder: TypeAlias = Callable[[str, str], dict[str, Any] | None]
"""A function that returns a ballot's public data by cycle subject and ballot name, or ``None`` if not found."""
BallotLister: TypeAlias = Callable[[], list[dict[str, Any]]]
"""A function that lists the ballots that currently accept registrations or votes."""

VoteFinder: TypeAlias = Callable[[str, str, str], dict[str, Any] | None]
"""A function that looks up a vote by cycle subject, ballot name and tracker; it returns ``None`` for an unknown ballot."""

ResponseRunner: TypeAlias = Callable[[Callable[[], AsgiResponse]], Awaitable[AsgiResponse]]
"""A function that runs a response builder, first loading a closed year's state if the builder needs it."""


async def respond_without_loading_state(answer: Callable[[], AsgiResponse]) -> AsgiResponse:
    """
    Call *answer* and return its HTTP response, without first loading any year's state.

    This suits callers that keep every year's state in memory.
    """
    return answer()


_MEDIA_TYPES: Final = {
    ".html": "text/html; charset=utf-8",
    ".css": "text/css; charset=utf-8",
    ".js": "text/javascript; charset=utf-8",
    ".svg": "image/svg+xml",
}
_METHODS: Final = ("GET", "HEAD")
_TRACKER: Final = re.compile(r"[A-Za-z0-9+/]{43}")
_MAX_ECHOED_LENGTH: Final = 64
_LOADING_TURNS: Final = range(2, 6)
"""The folders under which the page's loader asks for the scripts again, because a browser remembers a module that failed."""


def page_routes(
    find: SetupFinder,
    find_progress: SetupFinder,
    find_vote: VoteFinder,
    running: BallotLister,
    door_url: str,
    respond: ResponseRunner = respond_without_loading_state,
) -> list[tuple[str, ASGIApp]]:
    """
    Return the voting page's routes.

    *door_url* is the URL at which browsers reach the door, or empty for the page's own origin.
    The files are read once and are identical for every voter, so that anybody can compare them.
    """
    headers = _security_headers(door_url)
    routes: list[tuple[str, ASGIApp]] = [
        (f"{ROOT}/{name}", _static_file_endpoint(name, content, headers))
        for name, content in static_files().items()
    ]
    routes += [
        (f"{ROOT}/{turn}/{path.removeprefix(f'{ROOT}/')}", endpoint)
        for path, endpoint in routes
        if path.endswith(".js")
        for turn in _LOADING_TURNS
    ]
    routes.append(
        (ROOT, _static_file_endpoint("index.html", static_files()["index.html"], headers))
    )
    routes.append((f"{ROOT}/cuoc.json", _ballot_setup_endpoint(find, headers, respond)))
    routes.append(
        (f"{ROOT}/dien-bien.json", _ballot_setup_endpoint(find_progress, headers, respond))
    )
    routes.append((f"{ROOT}/hom.json", _vote_lookup_endpoint(find_vote, headers, respond)))
    routes.append((f"{ROOT}/cac-cuoc.json", _ballot_list_endpoint(running, headers)))
    routes.append((f"{ROOT}/ma-theo-doi.svg", _qr_code_endpoint(headers)))
    return routes


def _security_headers(door_url: str) -> dict[str, str]:
    connect_sources = f"'self' {door_url}".strip()
    page = (STATIC / "index.html").read_bytes()
    loader = page.partition(b"<script>")[2].partition(b"</script>")[0]
    loader_hash = b64encode(sha256(loader).digest()).decode()
    return {
        "content-security-policy": (
            f"default-src 'none'; script-src 'self' 'sha256-{loader_hash}'; worker-src 'self'; style-src 'self'; "
            f"img-src 'self'; connect-src {connect_sources}; "
            "base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
        ),
        "cross-origin-opener-policy": "same-origin",
        "cross-origin-resource-policy": "same-origin",
        "permissions-policy": "camera=(), geolocation=(), microphone=()",
        "referrer-policy": "no-referrer",
        "x-content-type-options": "nosniff",
        "cache-control": "no-cache",
    }


def static_files() -> dict[str, bytes]:
    """Return the content of the voting page's static files and the shared browser scripts, keyed by file name."""
    page_files = {path.name: path.read_bytes() for path in sorted(STATIC.iterdir())}
    return page_files | {name: browser.script(name) for name in browser.FILES}


def _static_file_endpoint(name: str, content: bytes, headers: Mapping[str, str]) -> ASGIApp:
    response = AsgiResponse(
        content, 200, {**headers, "content-type": _MEDIA_TYPES[Path(name).suffix]}
    )
    return _wrap_get_handler(lambda _scope: response, headers)


def _ballot_setup_endpoint(
    find: SetupFinder, headers: Mapping[str, str], respond: ResponseRunner
) -> ASGIApp:
    def serve_ballot_setup(scope: Scope) -> AsgiResponse:
        subject, ballot = _query_parameter(scope, "nam"), _query_parameter(scope, "phieu")
        return _json_or_not_found(find(subject, ballot), subject, ballot, headers)

    return _wrap_get_handler(serve_ballot_setup, headers, respond)


def _vote_lookup_endpoint(
    find_vote: VoteFinder, headers: Mapping[str, str], respond: ResponseRunner
) -> ASGIApp:
    def serve_vote_lookup(scope: Scope) -> AsgiResponse:
        subject, ballot, tracker = (
            _query_parameter(scope, name) for name in ("nam", "phieu", "ma")
        )
        if not _TRACKER.fullmatch(tracker):
            return _invalid_tracker_response(tracker, headers)
        return _json_or_not_found(find_vote(subject, ballot, tracker), subject, ballot, headers)

    return _wrap_get_handler(serve_vote_lookup, headers, respond)


def _ballot_list_endpoint(running: BallotLister, headers: Mapping[str, str]) -> ASGIApp:
    return _wrap_get_handler(
        lambda _scope: _json_response(200, {"running": running()}, headers), headers
    )


def _qr_code_endpoint(headers: Mapping[str, str]) -> ASGIApp:
    def serve_qr_code(scope: Scope) -> AsgiResponse:
        tracker = _query_parameter(scope, "ma")
        if not _TRACKER.fullmatch(tracker):
            return _invalid_tracker_response(tracker, headers)

        svg = BytesIO()
        segno.make(tracker, error="m", micro=False).save(
            svg, kind="svg", scale=4, border=4, light="#fff", svgclass=None, lineclass=None
        )
        return AsgiResponse(svg.getvalue(), 200, {**headers, "content-type": _MEDIA_TYPES[".svg"]})

    return _wrap_get_handler(serve_qr_code, headers)


def _json_or_not_found(
    document: Mapping[str, Any] | None, subject: str, ballot: str, headers: Mapping[str, str]
) -> AsgiResponse:
    if document is None:
        facts = {"given": f"{subject}/{ballot}"[:_MAX_ECHOED_LENGTH]}
        return _json_response(404, problem(Code.NOT_FOUND, facts), headers)
    return _json_response(200, document, headers)


def _invalid_tracker_response(tracker: str, headers: Mapping[str, str]) -> AsgiResponse:
    facts = {"path": "ma", "given": tracker[:_MAX_ECHOED_LENGTH], "expected": _TRACKER.pattern}
    return _json_response(400, problem(Code.REQUEST_INVALID, facts), headers)


def _wrap_get_handler(
    answer: Callable[[Scope], AsgiResponse],
    headers: Mapping[str, str],
    respond: ResponseRunner = respond_without_loading_state,
) -> ASGIApp:
    """
    Turn the handler passed as *answer* into an ASGI application for GET and HEAD requests.

    Exceptions propagate, so that the server logs them.
    """

    async def handle_get_request(scope: Scope, receive: Receive, send: Send) -> None:
        if scope["method"] in _METHODS:
            response = await respond(partial(answer, scope))
        else:
            facts = {"given": scope["method"], "expected": ", ".join(_METHODS)}
            refusal = problem(Code.METHOD_UNKNOWN, facts)
            response = _json_response(405, refusal, {**headers, "allow": ", ".join(_METHODS)})
        await response(scope, receive, send)

    return handle_get_request


def _json_response(
    status: int, document: Mapping[str, Any], headers: Mapping[str, str]
) -> AsgiResponse:
    body = json.dumps(document, ensure_ascii=False, separators=(",", ":")).encode()
    media = "application/json" if status < 400 else "application/problem+json"  # noqa: PLR2004 - the lowest HTTP error status
    return AsgiResponse(body, status, {**headers, "content-type": media})


def _query_parameter(scope: Scope, name: str) -> str:
    """Return a query parameter's value, or an empty string if it is missing or repeated."""
    values = parse_qs(scope["query_string"].decode("latin-1")).get(name, [])
    return values[0] if len(values) == 1 else ""
