"""The desk's scripts: few, the same bytes for every visitor, and from nowhere else."""

from __future__ import annotations

from pathlib import Path
from typing import Final

from fastapi import APIRouter, Response

from services.portal.rendering.faults import found
from thidua.browser import FILES, MEDIA_TYPE, script

STATIC: Final = Path(__file__).parent / "static"


def desk_files(root: str) -> APIRouter:
    """The scripts under ``tep/``: the desk's own and those that all pages share, where they load each other."""
    routes = APIRouter()
    own = {path.name: path.read_bytes() for path in sorted(STATIC.glob("*.js"))}
    known = {**{name: script(name) for name in FILES}, **own}

    # Under a number a browser asks anew for what it remembers as lost.
    @routes.get(f"{root}/tep/{{turn:int}}/{{name}}")
    @routes.get(f"{root}/tep/{{name}}")
    def file(name: str) -> Response:
        headers = {"cache-control": "no-cache", "x-content-type-options": "nosniff"}
        return Response(found(known.get(name), name), media_type=MEDIA_TYPE, headers=headers)

    return routes
