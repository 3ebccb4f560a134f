"""
The keys with which a visitor of ``thidua demo`` works as any office.

The demo's own proxy serves them in place of an empty script of the portal. No service has this code, so no
setting can make an installation serve a key.
"""

import json
import re
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Final

from starlette.responses import Response
lazy from starlette.types import ASGIApp, Receive, Scope, Send

from services.tools.demo.waiting_page import with_waiting_page
from thidua_server.browser import MEDIA_TYPE

_SCRIPT_PATH: Final = re.compile(r"/ban-lam-viec/tep/(\d+/)?demo_keys\.js")


def with_demo_keys(
    folder: Path, offices: Sequence[str], is_played: Callable[[], bool], site: ASGIApp
) -> ASGIApp:
    """
    Return *site*, extended to offer those of the offices whose key file is in *folder*.

    Signing in waits until the year is played, because a visitor's event would break the player's chain of that key.
    """
    site = with_waiting_page(is_played, site)

    def script() -> str:
        paths = {office: folder / f"{office}.pem" for office in offices}
        keys = [
            {"office": office, "pem": path.read_text(encoding="ascii")}
            for office, path in paths.items()
            if path.exists() and is_played()
        ]
        return f"export const DEMO_KEYS = {json.dumps(keys)};\n"

    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        if _SCRIPT_PATH.fullmatch(scope["path"]):
            response = Response(
                script(), headers={"cache-control": "no-store"}, media_type=MEDIA_TYPE
            )
            await response(scope, receive, send)
        else:
            await site(scope, receive, send)

    return app
