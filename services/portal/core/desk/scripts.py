"""The routes that serve the workspace's scripts, which are self-hosted and identical for every visitor."""

from __future__ import annotations

import re
from functools import cache
from typing import TYPE_CHECKING, Final

from fastapi import APIRouter, Response

from services.portal.core.desk.request_context import ROOT
from services.portal.core.rendering.errors import require_found
from thidua_server.browser import FILES, MEDIA_TYPE, script

if TYPE_CHECKING:
    from collections.abc import Iterable
    from pathlib import Path

_DOC_COMMENT: Final = re.compile(rb"^/\*\*(?:(?!\*/|@license).)*\*/\n", re.MULTILINE | re.DOTALL)
"""The comments on top-level names, which are a fifth of the scripts that a phone must load."""


def script_routes(folders: Iterable[Path]) -> APIRouter:
    """Return routes that serve the workspace's scripts and the shared ones under one path, ``tep/``, so they can import each other."""
    routes = APIRouter()
    desk_scripts = {
        path.name: path.read_bytes() for folder in folders for path in folder.glob("*.js")
    }
    sources = {**{name: script(name) for name in FILES}, **desk_scripts}

    # The numbered path lets a browser retry a module whose failed load it has cached.
    @routes.get(f"{ROOT}/tep/{{turn:int}}/{{name}}")
    @routes.get(f"{ROOT}/tep/{{name}}")
    def serve_script(name: str) -> Response:
        headers = {"cache-control": "no-cache", "x-content-type-options": "nosniff"}
        content = _without_doc_comments(require_found(sources.get(name), name))
        return Response(content, media_type=MEDIA_TYPE, headers=headers)

    return routes


@cache
def _without_doc_comments(source: bytes) -> bytes:
    return _DOC_COMMENT.sub(b"", source)
