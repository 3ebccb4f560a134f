"""The temporary web server whose set-up form asks the first user for the authority, the recording office and who may read the site."""

import os
import secrets
import socket
import threading
import unicodedata
from collections.abc import Callable, Mapping
from concurrent.futures import Future
from http import HTTPStatus
from pathlib import Path
from typing import Annotated, Final

import uvicorn
from jinja2 import Environment, FileSystemLoader, StrictUndefined
from pydantic import BaseModel, Field, ValidationError
from starlette.applications import Starlette
from starlette.responses import (
    HTMLResponse,
    JSONResponse,
    PlainTextResponse,
    RedirectResponse,
    Response,
)
from starlette.routing import Route
lazy from starlette.requests import Request

from services.caretaker.health.awaited_setup import NOT_SET_UP, SHOW_LINK
from services.common.access.mode import ACCESS, Mode
from services.common.installation.suggestions import Installation
from services.portal.core import rendering
from services.tools.installing.setup.identity import (
    AUTHORITY,
    NAME,
    OFFICE,
    ORIGIN,
    InvalidIdentityError,
    complete_identity,
)
from thidua.client.invitation import JOIN_PATH, SETUP_PATH
from thidua.contracts.units import RecordingOfficeNamed
from thidua.language import Language, in_language
from thidua.release import development_warning
lazy from thidua.client.invitation_link import InvitationLink

_HERE: Final = Path(__file__).parent
_STYLESHEET: Final = Path(rendering.__file__).parent / "static" / "thidua.css"
_MAX_BODY_BYTES: Final = 8192


class _SetupAnswers(BaseModel):
    """The fields of the form."""

    name: Annotated[str, Field(alias=NAME)]
    authority: Annotated[str, Field(alias=AUTHORITY)] = ""
    access: Annotated[Mode, Field(alias=ACCESS)] = "members"
    office: str = ""
    parent: str = ""
    place: str = ""
    symbol: str = ""

    def recording_office(self, authority: str) -> dict[str, str]:
        """Return the answer about the office, if any. A letterhead without an office is that of the *authority* itself."""
        typed = {"name_vi": self.office, **self.model_dump(include={"parent", "place", "symbol"})}
        fields = {
            name: unicodedata.normalize("NFC", " ".join(text.split()))
            for name, text in typed.items()
            if text.strip()
        }
        try:
            event = RecordingOfficeNamed.model_validate({"name_vi": authority, **fields})
        except ValidationError as error:
            raise InvalidIdentityError(OFFICE, self.office, str(error)) from None
        return {OFFICE: event.model_dump_json()} if fields else {}


def ask_in_browser(
    address: tuple[str, int],
    link: InvitationLink,
    given: Mapping[str, str],
    on_listening: Callable[[], None],
) -> dict[str, str]:
    """Serve the set-up form at *address* until the user who has *link* submits it; return the log's identity, office and access mode."""
    identity: Future[dict[str, str]] = Future()
    config = uvicorn.Config(
        setup_app(link, given, identity),
        lifespan="off",
        ws="none",
        log_config=None,
        log_level="critical",
        server_header=False,
        timeout_graceful_shutdown=2,
    )
    server = uvicorn.Server(config)
    with socket.create_server(address) as listening:
        # A thread leaves the stop signals to the caller.
        serving = threading.Thread(target=server.run, args=([listening],), name="set-up")
        serving.start()
        try:
            on_listening()
            return identity.result()
        finally:
            server.should_exit = True
            serving.join()


def setup_app(
    link: InvitationLink, given: Mapping[str, str], identity: Future[dict[str, str]]
) -> Starlette:
    """
    Return the web app of the set-up form, which asks only for the settings that are not in *given*.

    The first valid submission is stored in *identity*.
    """
    templates = Environment(
        loader=FileSystemLoader(_HERE), autoescape=True, undefined=StrictUndefined
    )
    is_sandbox = given.get(ORIGIN, "").startswith("sandbox/")
    is_compose = Installation.from_environment(os.environ).is_compose  # noqa: TID251 - describes this process

    def show_first_page(request: Request) -> Response:
        if not is_compose or identity.done():
            return RedirectResponse(request.url.path.rstrip("/") + SETUP_PATH)
        lines = [in_language(NOT_SET_UP.summary, language) for language in Language]
        text = "\n".join([*lines, "", f"    {SHOW_LINK}", ""])
        return PlainTextResponse(text, HTTPStatus.SERVICE_UNAVAILABLE)

    def show(request: Request) -> Response:
        is_english, nonce = request.url.path.startswith("/en/"), secrets.token_hex(16)
        page = templates.get_template("setup.html").render(
            t=lambda vietnamese, english: english if is_english else vietnamese,
            nonce=nonce,
            stylesheet=_STYLESHEET.read_text(encoding="utf-8"),
            asks_code=AUTHORITY not in given,
            asks_access=ACCESS not in given,
            is_sandbox=is_sandbox,
            is_compose=is_compose,
            link_command=SHOW_LINK,
            setup_path=SETUP_PATH,
            development_warning=None if is_sandbox else development_warning(),
        )
        policy = (
            f"default-src 'none'; script-src 'nonce-{nonce}'; style-src 'nonce-{nonce}'; "
            "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
        )
        headers = {"content-security-policy": policy, "cache-control": "no-store"}
        return HTMLResponse(page, headers=headers)

    async def submit(request: Request) -> Response:
        # The reference proves possession of the link until the invitation is published.
        bearer = request.headers.get("authorization", "").encode()
        if not secrets.compare_digest(bearer, f"Bearer {link.public_reference}".encode()):
            return JSONResponse({"error": "link"}, HTTPStatus.FORBIDDEN)
        body = await request.body()
        try:
            answers = _SetupAnswers.model_validate_json(
                body if len(body) <= _MAX_BODY_BYTES else b""
            )
            code = (
                {AUTHORITY: answers.authority.strip().upper()} if answers.authority.strip() else {}
            )
            chosen = complete_identity({NAME: answers.name, **code, **given})
            chosen |= answers.recording_office(chosen[NAME])
        except ValidationError:
            return JSONResponse({"error": NAME}, HTTPStatus.UNPROCESSABLE_ENTITY)
        except InvalidIdentityError as error:
            return JSONResponse({"error": error.setting}, HTTPStatus.UNPROCESSABLE_ENTITY)
        if not identity.done():
            identity.set_result({**chosen, ACCESS: given.get(ACCESS, answers.access)})
        return JSONResponse({"invitation": f"{JOIN_PATH}/{link.public_reference}.json"})

    return Starlette(
        routes=[
            Route(SETUP_PATH, show),
            Route(f"/en{SETUP_PATH}", show),
            Route(SETUP_PATH, submit, methods=["POST"]),
            *(Route(path, show_first_page) for path in ("/", "/en", "/en/")),
        ]
    )
