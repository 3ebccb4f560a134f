"""The desk's pages of keys: open one, make one, register somebody else's, revoke a lost one. No private key comes in here."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final, NamedTuple

from fastapi import APIRouter, Response
from fastapi.responses import HTMLResponse, JSONResponse

from services.portal.rendering.speech import Speech
from thidua.clock import WallClock, format_instant, local_day

if TYPE_CHECKING:
    from collections.abc import Callable

    from services.portal.desk.ledger import Ledger, LiveLedger
    from services.portal.history_cache import Moments
    from services.portal.rendering.renderer import Renderer

PATH: Final = "/khoa"
TEMPLATES: Final = {
    "": "keys.html",
    "/moi": "key_new.html",
    "/dang-ky": "key_register.html",
    "/thu-hoi": "key_revoke.html",
}


class Owner(NamedTuple):
    """Who may have a key: its source and name, and the authority in whose registry it stands."""

    source: str
    name: str
    authority: str


def key_pages(
    root: str, policy: str, moments: Moments, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """
    The pages of keys under *root*, in Vietnamese and English; they stand before whatever else has an address there.

    *policy* is the desk's content security policy.
    """
    routes = APIRouter(default_response_class=HTMLResponse, include_in_schema=False)
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _Pages(root, policy, moments, renderer, live, language)
        for path, template in TEMPLATES.items():
            routes.add_api_route(f"{prefix}{root}{PATH}{path}", pages.showing(path, template))
        routes.add_api_route(f"{prefix}{root}{PATH}/da-dang-ky.json", pages.registered)
    return routes


@dataclass(frozen=True, slots=True)
class _Pages:
    """The pages in one language."""

    root: str
    policy: str
    moments: Moments
    renderer: Renderer
    live: LiveLedger
    language: str
    clock: WallClock = field(default_factory=WallClock)

    def showing(self, path: str, template: str) -> Callable[[], Response]:
        """What answers at one address."""

        def show() -> Response:
            ledger = self.live.newest()
            with self.moments.reading() as read:
                made = self.renderer.page(
                    template,
                    self.language,
                    f"{self.root}{PATH}{path}",
                    read,
                    desk=self.root,
                    log={"origin": ledger.origin, "root": ledger.root_spki},
                    time=format_instant(ledger.clock) if ledger.is_sandbox else None,
                    owners=self._owners(ledger, Speech(self.language, read)),
                )
            made.headers["content-security-policy"] = self.policy
            made.headers["cache-control"] = "no-store"
            return made

        return show

    def registered(self) -> Response:
        """Every key of a unit or an authority, and who may have one: public, and read by the pages' scripts."""
        ledger = self.live.newest()
        with self.moments.reading() as read:
            speech = Speech(self.language, read)
            owners = self._owners(ledger, speech)
            keys = [
                {
                    "kid": key.kid,
                    "source": key.owner,
                    "name": speech.full(key.owner.rpartition("/")[2]),
                    "authority": authority,
                    "alg": key.alg,
                    "spki": key.spki,
                    "use": key.use,
                    "status": key.status,
                }
                for authority in ledger.authorities()
                for key in ledger.registry(authority).keys.values()
                if not key.owner.startswith("/services/")
            ]
        told = {"keys": keys, "owners": [one._asdict() for one in owners]}
        return JSONResponse(told, headers={"cache-control": "no-store"})

    def _owners(self, ledger: Ledger, speech: Speech) -> list[Owner]:
        """The authorities, then all units that exist, by name."""
        day = local_day(ledger.now(self.clock.now()))
        registries = [ledger.registry(code) for code in ledger.authorities()]
        authorities = [
            Owner(f"/authorities/{one.authority}", speech.full(one.authority), one.authority)
            for one in registries
        ]
        units = [
            Owner(f"/units/{code}", speech.full(code), one.authority)
            for one in registries
            for code, unit in one.units.items()
            if unit.ended is None or day < unit.ended
        ]
        return [*authorities, *sorted(units, key=lambda owner: owner.name)]
