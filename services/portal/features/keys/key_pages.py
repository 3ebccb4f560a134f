"""The pages for unlocking, creating, registering and revoking keys. Private keys never reach the server."""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from fastapi import APIRouter, Response
from fastapi.responses import HTMLResponse, JSONResponse

from services.portal.core.desk.issued_tokens import valid_tokens
from services.portal.core.desk.request_context import POLICY, ROOT
from services.portal.core.forms.forms import MAX_LISTED_OPTIONS
from services.portal.core.rendering.formatting import Formatter
from services.reporting.engine.name_order import name_key
from thidua.clock import WallClock, format_instant, local_day
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import Ledger, LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer
lazy from thidua.deciding.registry import Key

PATH: Final = "/khoa"
TEMPLATES: Final = {
    "": "keys.html",
    "/them": "code_add.html",
    "/thay-ma": "code_replace.html",
    "/moi": "key_new.html",
    "/dang-ky": "key_register.html",
    "/thu-hoi": "key_revoke.html",
}


class KeyOwner(NamedTuple):
    """A unit or authority that may own a key, and the authority whose registry lists it."""

    source: str
    name: str
    authority: str


def key_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes of the key pages."""
    routes = APIRouter(default_response_class=HTMLResponse, include_in_schema=False)
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _KeyPages(read_models, renderer, live, language)
        for path, template in TEMPLATES.items():
            routes.add_api_route(
                f"{prefix}{ROOT}{PATH}{path}", pages.create_page_handler(path, template)
            )
        routes.add_api_route(f"{prefix}{ROOT}{PATH}/da-dang-ky.json", pages.registered_keys)
    return routes


@dataclass(frozen=True, slots=True)
class _KeyPages:
    """The key pages' handlers for one language."""

    read_models: ReadModelProvider
    renderer: Renderer
    live: LiveLedger
    language: str
    clock: WallClock = field(default_factory=WallClock)

    def create_page_handler(self, path: str, template: str) -> Callable[[], Response]:
        """Return a request handler that renders *template*."""

        def show() -> Response:
            ledger = self.live.latest_snapshot()
            with self.read_models.open_snapshot() as read:
                formatter = Formatter(self.language, read)
                response = self.renderer.render_page(
                    template,
                    self.language,
                    f"{ROOT}{PATH}{path}",
                    read,
                    desk=ROOT,
                    log={"origin": ledger.log_name, "root": ledger.root_spki},
                    time=format_instant(ledger.clock) if ledger.is_sandbox else None,
                    # Only the page that creates a key lists the owners; the others fetch them.
                    owners=self._listed_owners(ledger, formatter) if path == "/moi" else (),
                )
            response.headers["content-security-policy"] = POLICY
            response.headers["cache-control"] = "no-store"
            return response

        return show

    def registered_keys(self) -> Response:
        """Return the public keys of all units and authorities, and the possible owners, as JSON for the pages' scripts."""
        ledger = self.live.latest_snapshot()
        with self.read_models.open_snapshot() as read:
            formatter = Formatter(self.language, read)
            owners = self._possible_key_owners(ledger, formatter)
            tokens = valid_tokens(read, self.live, local_day(ledger.now(self.clock.now())))
            keys = [
                {
                    "kid": key.kid,
                    "source": key.owner,
                    "name": formatter.full_name(key.owner.rpartition("/")[2]),
                    "authority": authority,
                    "alg": key.alg,
                    "spki": key.spki,
                    "use": key.use,
                    "status": key.status,
                    "works_at": _workplace(ledger, key, formatter),
                    "tokens": [
                        {"authority": one.authority, "digest": one.digest, "name": one.token.name}
                        for one in tokens
                        if one.kid == key.kid
                    ],
                }
                for authority in ledger.authorities()
                for key in ledger.registry(authority).keys.values()
                if not key.owner.startswith("/services/")
            ]
        requested = [
            invitation.requested
            for authority in ledger.authorities()
            for invitation in ledger.registry(authority).invitations.values()
            if invitation.requested
        ]
        body = {
            "keys": keys,
            "requested": requested,
            "owners": [owner._asdict() for owner in owners],
        }
        return JSONResponse(body, headers={"cache-control": "no-store"})

    def _listed_owners(self, ledger: Ledger, formatter: Formatter) -> list[KeyOwner] | None:
        """Return the units and authorities that can own a key, or ``None`` if there are too many to list and the user must search."""
        units = sum(len(ledger.registry(code).units) for code in ledger.authorities())
        return None if units > MAX_LISTED_OPTIONS else self._possible_key_owners(ledger, formatter)

    def _possible_key_owners(self, ledger: Ledger, formatter: Formatter) -> list[KeyOwner]:
        """Return the authorities, followed by the existing units sorted by name."""
        day = local_day(ledger.now(self.clock.now()))
        registries = [ledger.registry(code) for code in ledger.authorities()]
        authorities = [
            KeyOwner(
                f"/authorities/{registry.authority}",
                formatter.full_name(registry.authority),
                ledger.root_authority,
            )
            for registry in registries
        ]
        units = [
            KeyOwner(f"/units/{code}", formatter.full_name(code), registry.authority)
            for registry in registries
            for code, unit in registry.units.items()
            if code not in registry.referenced and (unit.ended is None or day < unit.ended)
        ]
        return [*authorities, *sorted(units, key=lambda owner: name_key(owner.name))]


def _workplace(ledger: Ledger, key: Key, formatter: Formatter) -> str | None:
    """Return the unit whose secretary holds a key of the authority, which tells two secretaries apart."""
    unit = ledger.registry(key.owner.rpartition("/")[2]).key_offices.get(key.kid)
    return formatter.name(unit) if unit else None
