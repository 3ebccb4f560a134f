"""The routes that serve the workspace's scripts, which are self-hosted and identical for every visitor."""

from collections.abc import Iterable
from pathlib import Path

from fastapi import APIRouter, Response

from services.portal.core.desk.request_context import ROOT
from services.portal.core.rendering.errors import require_found
from thidua_server.browser import FILES, MEDIA_TYPE, read_script, script


def script_routes(folders: Iterable[Path]) -> APIRouter:
    """Return routes that serve the workspace's scripts and the shared ones under one path, ``tep/``, so they can import each other."""
    routes = APIRouter()
    desk_scripts = {
        path.name: read_script(path) for folder in folders for path in folder.glob("*.js")
    }
    scripts = {**{name: script(name) for name in FILES}, **desk_scripts}

    # The numbered path lets a browser retry a module whose failed load it has cached.
    @routes.get(f"{ROOT}/tep/{{turn:int}}/{{name}}")
    @routes.get(f"{ROOT}/tep/{{name}}")
    def serve_script(name: str) -> Response:
        headers = {"cache-control": "no-cache", "x-content-type-options": "nosniff"}
        return Response(
            require_found(scripts.get(name), name), media_type=MEDIA_TYPE, headers=headers
        )

    return routes
