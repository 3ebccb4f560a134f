"""The routes for tracing and reporting a leaked key."""

from datetime import date
from pathlib import Path
from typing import Final

from fastapi import APIRouter

from services.portal.core.api_responses import Answer
from services.portal.core.rendering.errors import require_found
from services.portal.core.routing import Feature, Site
from services.portal.features.key_leaks.leak_page import leak_pages
from services.portal.features.key_leaks.tracing import trace_leak
from thidua.client.key_leak import KeyLeak


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get("/key-leak", summary="Những gì sinh ra từ khóa bị lộ / what came from a leaked key")
    def key_leak(kid: str, since: date) -> Answer[KeyLeak]:
        """List the keys, invitations and read tokens that came from a key since a day. Nothing is revoked."""
        with site.read_models.open_snapshot() as read:
            return site.answer(read, require_found(trace_leak(read, site.live, kid, since), kid))

    return routes


FEATURE: Final = Feature(Path(__file__).parent, api=[_api], desk=[leak_pages])
