"""
The pages on which an inviter issues invitations and an invitee accepts one.

The secret in an invitation link never reaches the server.
"""

from dataclasses import asdict
from typing import Annotated, Final, NamedTuple

from fastapi import APIRouter, Query, Request, Response
from fastapi.responses import JSONResponse

from services.portal.core.desk.request_context import ROOT, DeskPages, DeskRequest
from services.portal.core.rendering.formatting import Formatter
from services.portal.core.rendering.page_route import request_address
from services.portal.core.rendering.paging import PageNumber, paginate
from services.portal.features.officers.hand_over import latest_hand_over
from services.portal.features.officers.secretaries import has_secretary
from services.portal.features.registry.registry_tables import matching_units
from services.reporting.read_models.keys.invitations import (
    Invitation,
    find_invitations,
    invitations,
)
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.units.queries import needs_confirmation
from thidua.client.invitation import SETUP_PATH
from thidua.clock import format_instant, local_day
from thidua.contracts.units import InvitationIssued
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import Ledger, LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer
lazy from services.reporting.engine.snapshot import ReadSnapshot

JOIN_PATH: Final = "/tham-gia"
"""The path of the set-up link, which becomes the first user's invitation once the log exists."""
_NO_STORE: Final = {"cache-control": "no-store"}
_INVITEES_PER_PAGE: Final = 100


class Invitee(NamedTuple):
    """A unit or authority that can be invited, with its active keys as (id, registry) and its invitations, newest first."""

    source: str
    name: str
    keys: list[tuple[str, str]]
    invitations: list[Invitation]


def invitation_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the invitation pages."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _InvitationPages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{JOIN_PATH}", pages.show_join_page)
        routes.add_api_route(f"{prefix}{SETUP_PATH}", pages.show_setup_page)
        routes.add_api_route(f"{prefix}{JOIN_PATH}/{{reference}}.json", pages.get_invitation_json)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/moi", pages.show_invite_page)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/moi.json", pages.list_staff_invitations)
    return routes


class _InvitationPages(DeskPages):
    """The handlers for one language."""

    def show_join_page(self) -> Response:
        """Render the page on which an invitation is accepted. Its HTML is the same for every invitation link."""
        return self._render_join_page(None)

    def show_setup_page(self) -> Response:
        """
        Render the invitation page for an installation's first user.

        It also shows the fingerprint of the log's keys, to be kept on paper.
        """
        return self._render_join_page(self.renderer.key_fingerprint())

    def _render_join_page(self, key_fingerprint: str | None) -> Response:
        with self.read_models.open_snapshot() as read:
            ledger = self.live.latest_snapshot()
            return self.render_page(
                "join.html",
                JOIN_PATH,
                read,
                ledger,
                time=_sandbox_time(ledger),
                key_fingerprint=key_fingerprint,
            )

    def get_invitation_json(self, reference: str) -> Response:
        """Return the public data that the invitee's page needs to accept an invitation."""
        ledger = self.live.latest_snapshot()
        with self.read_models.open_snapshot() as read:
            found = find_invitations(read, ledger.now(self.clock.now()), reference=reference)
            # References are public, so a later invitation that repeats one must not take over its link.
            if not found or found[-1].kid not in ledger.registry(found[-1].authority).invitations:
                return JSONResponse({}, 404, _NO_STORE)
            invitation, formatter = found[-1], Formatter(self.language, read)
            code = invitation.owner.rpartition("/")[2]
            registries = [ledger.registry(authority) for authority in ledger.authorities()]
            used_kids = [kid for registry in registries for kid in registry.keys]
            used_kids += [
                other.new_kid
                for other in find_invitations(read, ledger.clock, owner=invitation.owner)
                if other.new_kid
            ]
            has_other_key = any(
                key.owner == invitation.owner
                and key.status == "active"
                and key.kid != invitation.new_kid
                and key.spki != ledger.root_spki
                for registry in registries
                for key in registry.keys.values()
            )
            body = {
                **asdict(invitation),
                "origin": ledger.log_name,
                "root": ledger.root_spki,
                "name": formatter.full_name(code),
                "needs_confirmation": needs_confirmation(invitation.owner, registries),
                # Nobody but the operator could replace this key.
                "must_save": code in ledger.authorities() and not has_other_key,
                "used_kids": [kid for kid in used_kids if kid.startswith(f"{code}/")],
                "next": f"{formatter.root}{ROOT}/{self._first_page(read, ledger, invitation)}",
            }
        return JSONResponse(body, headers=_NO_STORE)

    def _first_page(self, read: ReadSnapshot, ledger: Ledger, invitation: Invitation) -> str:
        """Return where an invitee begins, below the desks' root. A secretary whose unit is unknown begins with the hand-over."""
        code = invitation.owner.rpartition("/")[2]
        registry = ledger.registry(invitation.authority)
        if code != registry.authority or not has_secretary(registry):
            return code
        latest = latest_hand_over(self.build_request_context(code, read))
        if latest is None:
            return code
        if unit := registry.key_offices.get(invitation.kid):
            return f"{code}/nam/{latest.cycle}" if unit == latest.chair else code
        is_in_doubt = registry.key_offices or latest.is_under_way or latest.can_pass_role
        return f"{latest.path}?moi=1" if is_in_doubt else code

    def show_invite_page(
        self,
        http_request: Request,
        code: str,
        cluster: Annotated[str, Query(alias="cum")] = "",
        unit: Annotated[str, Query(alias="don-vi")] = "",
        page: PageNumber = 1,
    ) -> Response:
        """Render the page for issuing invitations, which lists whom the user can invite and the status of earlier invitations."""
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            ledger = request.ledger
            is_authority = request.source.startswith("/authorities/")
            authority = code if is_authority else _home_authority(ledger, code)
            clusters = ledger.clusters(authority) if is_authority else {}
            sources = _invitable_sources(request, cluster if cluster in clusters else "")
            chosen = [source for source in sources if source == f"/units/{unit}"]
            shown = paginate(chosen or sources, page, _INVITEES_PER_PAGE)
            listed = chosen or [*shown.items, request.source]
            # A key that awaits confirmation is shown on every page, so that it is not overlooked.
            pending = {item.owner for item in find_invitations(read, request.now, status="pending")}
            waiting = [item for item in chosen or (*sources, request.source) if item in pending]
            invitees = _load_invitees(request, {*listed, *waiting})
            return self.render_page(
                "invite.html",
                f"{ROOT}/{code}/moi",
                read,
                ledger,
                code=code,
                inviter=request.source,
                authority=authority,
                clusters=clusters,
                key_offices=ledger.registry(authority).key_offices,
                chosen_cluster=cluster,
                invitees=[invitees[source] for source in listed],
                waiting=[invitees[source] for source in waiting],
                page=shown,
                page_address=request_address(http_request),
                is_available=ledger.units.version() >= InvitationIssued.SINCE,
                time=_sandbox_time(ledger),
            )

    def list_staff_invitations(self, code: str) -> Response:
        """Return the invitations for the staff of a unit or authority, for ``thidua log invite``."""
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            staff = _load_invitees(request, {request.source})[request.source]
        kids = {"active_kids": [kid for kid, _ in staff.keys]}
        return JSONResponse([asdict(item) | kids for item in staff.invitations], headers=_NO_STORE)


def _sandbox_time(ledger: Ledger) -> str | None:
    return format_instant(ledger.now(ledger.clock)) if ledger.is_sandbox else None


def _home_authority(ledger: Ledger, unit: str) -> str:
    """Return the authority whose registry holds the keys of *unit*."""
    return next(
        code
        for code in ledger.authorities()
        if unit in ledger.registry(code).directly_registered_units
    )


def _invitable_sources(request: DeskRequest, cluster: str) -> list[str]:
    """
    Return whom the user can invite: an authority's own units, optionally of one *cluster* only, and then other authorities.

    The list is empty if the user is a unit.
    """
    if not request.source.startswith("/authorities/"):
        return []
    registry, day = request.ledger.registry(request.code), local_day(request.now)
    own_units = registry.directly_registered_units
    codes = registry.members(cluster, day) if cluster else own_units
    units = matching_units((own_units[code] for code in codes if code in own_units), "", day)
    return [
        *(f"/units/{unit.code}" for unit in units if unit.exists(day)),
        *(f"/authorities/{code}" for code in registry.authorities if code != request.code),
    ]


def _load_invitees(request: DeskRequest, sources: set[str]) -> dict[str, Invitee]:
    """Return the invitees with the given event sources, with their names, keys and invitations."""
    ledger, codes = request.ledger, {source: source.rpartition("/")[2] for source in sources}
    get_name_lookup(request.read).load(codes.values())
    invitees = {
        source: Invitee(source, request.formatter.full_name(code), [], [])
        for source, code in codes.items()
    }
    root_spki = ledger.root_spki
    for authority in ledger.authorities():
        for key in ledger.registry(authority).keys.values():
            if key.owner in invitees and key.status == "active" and key.spki != root_spki:
                invitees[key.owner].keys.append((key.kid, authority))
    request.read.preload(invitations, "owner", sources)
    for source, invitee in invitees.items():
        invitee.invitations.extend(find_invitations(request.read, request.now, owner=source))
    return invitees
