"""The routes of an application, for tests that must try each one."""

import re

from fastapi import FastAPI
from fastapi.routing import iter_route_contexts
from starlette.routing import Mount


def routes_of(app):
    """Yield the method, the path pattern and an example path of each route."""
    if not isinstance(app, FastAPI):
        for path, handler in app.routes:
            # A guarded route hides its handler; a test below sends it other methods.
            yield from ((method, path, path) for method in getattr(handler, "methods", ["GET"]))
        return
    for route in iter_route_contexts(app.routes):
        if isinstance(route.original_route, Mount):
            yield "GET", route.path, f"{route.path}/tile/entries/000"
        else:
            example = re.sub(r"{\w+(:\w+)?}", "1", route.path)
            yield from ((method, route.path, example) for method in route.methods)
