"""The routes that serve the workspace's scripts, which are self-hosted and identical for every visitor."""

from __future__ import annotations

from pathlib import Path
from typing import Final

from fastapi import APIRouter, Response

from services.portal.rendering.errors import require_found
from thidua.browser import FILES, MEDIA_TYPE, script

STATIC: Final = Path(__file__).parent / "static"


def script_routes(root: str) -> APIRouter:
    """Return routes that serve the workspace's scripts and the shared ones under one path, ``tep/``, so they can import each other."""
    routes = APIRouter()
    desk_scripts = {path.name: path.read_bytes() for path in sorted(STATIC.glob("*.js"))}
    scripts = {**{name: script(name) for name in FILES}, **desk_scripts}

    # The numbered path lets a browser retry a module whose failed load it has cached.
    @routes.get(f"{root}/tep/{{turn:int}}/{{name}}")
    @routes.get(f"{root}/tep/{{name}}")
    def serve_script(name: str) -> Response:
        headers = {"cache-control": "no-cache", "x-content-type-options": "nosniff"}
        return Response(
            require_found(scripts.get(name), name), media_type=MEDIA_TYPE, headers=headers
        )

    return routes
