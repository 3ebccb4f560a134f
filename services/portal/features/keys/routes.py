"""The routes of keys, invitations and signing in."""

from pathlib import Path
from typing import Final

from fastapi import APIRouter

from services.portal.core.api_responses import Answer
from services.portal.core.routing import Feature, Site
from services.portal.features.keys.access_pages import access_pages
from services.portal.features.keys.invitation_pages import invitation_pages
from services.portal.features.keys.key_pages import key_pages
from services.reporting.read_models.keys.keys import RegisteredKey, all_keys


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get("/keys", summary="Các khóa ký / keys")
    def keys() -> Answer[list[RegisteredKey]]:
        """List every signing key ever registered, with its status and the latest event that it signed for each service."""
        with site.read_models.open_snapshot() as read:
            return site.answer(read, all_keys(read))

    return routes


FEATURE: Final = Feature(
    Path(__file__).parent, api=[_api], desk=[access_pages, key_pages, invitation_pages]
)
