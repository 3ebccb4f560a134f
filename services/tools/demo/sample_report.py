"""The control on the events page of ``thidua demo``, which its proxy serves in place of an empty script of the portal."""

import re
from pathlib import Path
from typing import Any, Final

from starlette.responses import JSONResponse, Response
lazy from starlette.types import ASGIApp, Receive, Scope, Send

from thidua_server.browser import MEDIA_TYPE

_SCRIPT: Final = Path(__file__).with_name("demo_control.js")
_SCRIPT_PATH: Final = re.compile(r"/ban-lam-viec/tep/(\d+/)?demo_control\.js")
_SAMPLE_PATH: Final = "/demo/sample-report.json"
_HEADERS: Final = {"cache-control": "no-store"}


class SampleReport:
    """The report that the control sends. There is none while the year is being played."""

    def __init__(self) -> None:
        self._answer: dict[str, Any] = {"isPlayed": False}

    def offer(self, sample: dict[str, Any] | None) -> None:
        self._answer = {"isPlayed": True, "sample": sample}

    def add_to(self, site: ASGIApp) -> ASGIApp:
        """Return *site*, extended with the control's script and its report."""

        async def app(scope: Scope, receive: Receive, send: Send) -> None:
            responder = site
            if _SCRIPT_PATH.fullmatch(scope["path"]):
                responder = Response(_SCRIPT.read_bytes(), headers=_HEADERS, media_type=MEDIA_TYPE)
            elif scope["path"] == _SAMPLE_PATH:
                responder = JSONResponse(self._answer, headers=_HEADERS)
            await responder(scope, receive, send)

        return app
