"""
The routing table that maps each path of the public site to the process that serves it.

`make golden` generates the proxy configuration in `deploy/` from it; the sandbox's proxy reads it directly.
"""

from pathlib import Path
from typing import Final, Literal, NamedTuple, TypeAlias

Process: TypeAlias = Literal["web", "door", "ballots", "notifications"]


class Route(NamedTuple):
    """A route for a path and everything below it. A path with a trailing slash matches only what is below it."""

    path: str
    process: Process | None
    """The process that serves the path, or ``None`` if the path is restricted to the operator's network."""


ROUTES: Final = (
    Route("/v1/events", "door"),
    Route("/v1/evidence", "door"),
    Route("/v1/drafts", "door"),
    Route("/v1/receipts", "door"),
    Route("/v1/publishers", "door"),
    Route("/v1/keys/", "door"),  # /v1/keys itself, the list of registered keys, is answered by web
    Route("/v1/event-types", "door"),
    Route("/v1/refusals", "door"),
    Route("/v1/status", "door"),
    Route("/v1/door", "door"),
    Route("/bo-phieu", "ballots"),
    Route("/v1/notifications", "notifications"),
    Route("/thu-bao", "notifications"),
    Route("/metrics", None),
    Route("/health", None),
    Route("/asyncapi", None),
)
"""The explicit routes. ``web`` serves all other paths: the pages, the workspace, their API and the archive."""

PROXY: Final = Path(__file__).parents[2] / "deploy" / "proxy" / "routes.conf"


def process_for_path(path: str) -> Process | None:
    """Return the process that serves *path*, or ``None`` if the path is not public."""
    for route in ROUTES:
        prefix = route.path.rstrip("/")
        if path.startswith(f"{prefix}/") or path == route.path:
            return route.process
    return "web"


def nginx_map() -> str:
    """Render the routing table as the body of an nginx ``map`` from paths to processes."""
    lines = ["# Written by `make golden` out of services/common/routing.py."]
    for path, process in ROUTES:
        pattern = f"^{path}" if path.endswith("/") else f"^{path}(/|$)"
        lines.append(f'"~{pattern}" {process or "nobody"};')
    return "\n".join([*lines, "default web;", ""])


if __name__ == "__main__":
    PROXY.write_text(nginx_map(), encoding="utf-8")
