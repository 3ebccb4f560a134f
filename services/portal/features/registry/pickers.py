"""The search routes for pickers: search boxes that replace a drop-down or checkbox list with hundreds of choices."""

from datetime import date
from typing import Final, Literal, NamedTuple

from fastapi import APIRouter, Response
from fastapi.responses import JSONResponse

from services.portal.core.desk.request_context import ROOT, DeskPages
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.features.registry.registry_tables import (
    SearchText,
    matches_search,
    matching_units,
)
from thidua.clock import local_day
from thidua.deciding.registry import Unit, name_on
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer

_PATH: Final = f"{ROOT}/lua-chon"
_MAX_MATCHES: Final = 20
RegistryKind = Literal["unit", "cluster"]


class Match(NamedTuple):
    """A choice that matches the search text."""

    value: str
    name: str


def autocomplete_routes(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the search routes used by pickers, the search boxes that replace very long drop-down lists."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _AutocompleteRoutes(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{_PATH}/owner.json", pages.search_key_owners)
        routes.add_api_route(f"{prefix}{_PATH}/{{code}}/{{kind}}.json", pages.search_registry)
    return routes


def registry_search_urls(root: str, authority: str) -> dict[str, str]:
    """Return the URL that searches an authority's registry for each kind of choice; *root* is the language prefix."""
    return {kind: f"{root}{_PATH}/{authority}/{kind}.json" for kind in ("unit", "cluster")}


class _AutocompleteRoutes(DeskPages):
    """The handlers for one language."""

    def search_registry(
        self, code: given.Code, kind: RegistryKind, search: SearchText = ""
    ) -> Response:
        """Return an authority's units or clusters that match the search text."""
        ledger = self.live.latest_snapshot()
        require_found(code in ledger.authorities() or None, code)
        registry = ledger.registry(code)
        if kind == "cluster":
            clusters = ledger.clusters(code).items()
            return _respond([Match(*pair) for pair in clusters if matches_search(search, *pair)])
        day = local_day(ledger.now(self.clock.now()))
        units = matching_units(registry.units.values(), search, day)
        return _respond([Match(unit.code, self._unit_name(unit, day)) for unit in units])

    def search_key_owners(self, search: SearchText = "") -> Response:
        """Return the authorities and existing units that match the search text, identified by their event source."""
        ledger = self.live.latest_snapshot()
        day = local_day(ledger.now(self.clock.now()))
        authorities = [
            Match(f"/authorities/{code}", name)
            for code, name in ledger.registry(ledger.root_authority).authorities.items()
            if matches_search(search, code, name)
        ]
        existing = (
            unit
            for code in ledger.authorities()
            for unit in ledger.registry(code).directly_registered_units.values()
            if unit.ended is None or day < unit.ended
        )
        units = matching_units(existing, search, day)
        return _respond(
            [
                *authorities,
                *(Match(f"/units/{unit.code}", self._unit_name(unit, day)) for unit in units),
            ]
        )

    def _unit_name(self, unit: Unit, day: date) -> str:
        name = name_on(unit.names, day)
        return (self.language == "en" and name.name_en) or name.name_vi


def _respond(matches: list[Match]) -> Response:
    body = {"total": len(matches), "matches": [match._asdict() for match in matches[:_MAX_MATCHES]]}
    return JSONResponse(body, headers={"cache-control": "no-store"})
