"""The files under ``/static``, whose addresses change with their content, so that a browser can keep them."""

import hashlib
from functools import lru_cache
from pathlib import Path
from typing import Final
lazy import os

from starlette.datastructures import QueryParams
from starlette.staticfiles import StaticFiles
lazy from starlette.responses import Response
lazy from starlette.types import Scope

STATIC: Final = Path(__file__).parent / "static"
_VERSION_DIGITS: Final = 12


def static_url(name: str) -> str:
    """Return the present address of a file in ``STATIC``."""
    return versioned_url(f"/static/{name}", STATIC / name)


def versioned_url(path: str, file: Path) -> str:
    """Return the address *path* with the version of the *file* that it serves."""
    return f"{path}?v={_version(file)}"


def cache_control(file: Path, query: QueryParams) -> str:
    """Return how long a browser may keep a *file*. Any other version's address gets the present content, to be revalidated."""
    if query.get("v") == _version(file):
        return "max-age=31536000, immutable"
    return "no-cache"


class VersionedFiles(StaticFiles):
    def file_response(
        self,
        full_path: str | os.PathLike[str],
        stat_result: os.stat_result,
        scope: Scope,
        status_code: int = 200,
    ) -> Response:
        response = super().file_response(full_path, stat_result, scope, status_code)
        query = QueryParams(scope["query_string"])
        response.headers["cache-control"] = cache_control(Path(full_path), query)
        return response


def _version(file: Path) -> str:
    # An operator may replace or remove the logo while the site runs.
    try:
        status = file.stat()
        return _digest(file, status.st_mtime_ns, status.st_size)
    except OSError:
        return "0"


@lru_cache(maxsize=32)
def _digest(file: Path, _modified_ns: int, _size: int) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest()[:_VERSION_DIGITS]
