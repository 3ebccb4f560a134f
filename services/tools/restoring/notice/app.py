"""The notice's web application. It reads no log, so no key or token that a lost entry revoked can read anything."""

import html
from importlib.resources import files
from string import Template
from typing import Final

from starlette.responses import HTMLResponse, JSONResponse, Response
lazy from starlette.types import ASGIApp, Receive, Scope, Send

from thidua.refusals import Code, problem
from thidua_server.browser import script

_SCRIPTS_PATH: Final = "/khoi-phuc/"
_HEADERS: Final = {
    "cache-control": "no-store",
    "content-security-policy": "default-src 'none'; script-src 'self'; style-src 'unsafe-inline'; frame-ancestors 'none'",
    "x-content-type-options": "nosniff",
}
_DETAIL_VI: Final = "Sổ đang được khôi phục, và người vận hành cần biên nhận của cơ quan bạn."
_PROBLEM: Final = problem(Code.BUSY, {"seconds": 60}) | {
    "detail": _DETAIL_VI,
    "detail_vi": _DETAIL_VI,
    "detail_en": "The log is being recovered, and its operator needs your office's receipts.",
    "fix_vi": "Hãy gửi người vận hành tệp do lệnh thidua outbox receipts ghi ra.",
    "fix_en": "Send the operator the output of thidua outbox receipts.",
}


def create_notice_app(origin: str) -> ASGIApp:
    """Return an app that answers every address of the log *origin* with the notice, which programs take for an outage."""
    template = Template(files(__package__).joinpath("notice.html").read_text(encoding="utf-8"))
    page = template.substitute(origin=html.escape(origin))
    saving = files("services.portal").joinpath("core/desk/static/receipt_export.js")
    scripts = {
        "notice.js": b'import { offerReceipts } from "./receipt_export.js";\nofferReceipts();\n',
        "receipt_export.js": saving.read_bytes(),
        "faults.js": script("faults.js"),
        "store.js": script("store.js"),
    }

    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            return
        response: Response = HTMLResponse(page, 503, _HEADERS | {"retry-after": "60"})
        if scope["path"].startswith("/v1/"):
            response = JSONResponse(
                _PROBLEM, 503, _HEADERS | {"retry-after": "60"}, "application/problem+json"
            )
        if content := scripts.get(scope["path"].removeprefix(_SCRIPTS_PATH)):
            response = Response(content, headers=_HEADERS, media_type="text/javascript")
        await response(scope, receive, send)

    return app
