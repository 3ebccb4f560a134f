"""The page on which a trustee makes, uses and destroys her share. Her device does the work, and checks the log itself."""

from typing import NamedTuple

from fastapi import APIRouter, Response
from fastapi.responses import HTMLResponse

from services.ballots import queries as ballots
from services.portal.core.desk.request_context import ROOT, DeskPages, DeskRequest
from services.portal.core.ledger.dry_run import try_event
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.reporting.read_models.secret_ballots.secret_queries import (
    SecretElection,
    TrusteeShare,
    find_secret_election,
    list_key_generation_messages,
)
from thidua.clock import local_day
from thidua.contracts.secret_ballots import KeyShareDestroyed
from thidua.contracts.subject import parse_subject
from thidua.refusals import Code
from thidua.voting.setup import label
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.formatting import Formatter
lazy from services.portal.core.rendering.renderer import Renderer


class _Seat(NamedTuple):
    owner: int
    office: str
    may_destroy: bool


def trustee_path(code: str, cycle: str, ballot: str) -> str:
    """Return the path of the page with an office's seats as a trustee of a ballot."""
    return f"{ROOT}/{code}/giu-khoa/{cycle}/{ballot}"


def trustee_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the trustee's page."""
    routes = APIRouter(default_response_class=HTMLResponse, include_in_schema=False)
    path = trustee_path("{code}", "{authority}/{cluster}/{year}", "{ballot}")
    for language, prefix in (("vi", ""), ("en", "/en")):
        routes.add_api_route(
            prefix + path, _TrusteePage(read_models, renderer, live, language).show
        )
    return routes


def ballot_title(formatter: Formatter, state: ballots.YearEndState, ballot: str, about: str) -> str:
    """Return what a secret ballot is about, with its round unless that is the first."""
    title = formatter.title_or_office_name(about)
    for secret in state.secret_ballots:
        if secret.draft.ballot == ballot and secret.round > 1:
            return f"{title}, {formatter.t('vòng', 'round')} {secret.round}"
    return title


class _TrusteePage(DeskPages):
    def show(self, code: given.Code, cycle: given.Cycle, ballot: given.Slug) -> Response:
        """Render the page of an office that the ballot's draft names as a trustee."""
        with self.read_models.open_snapshot() as read:
            desk = self.build_request_context(code, read)
            election = require_found(find_secret_election(read, cycle, ballot), ballot)
            keys = election
            while keys.keys_of is not None:
                keys = require_found(find_secret_election(read, cycle, keys.keys_of), keys.keys_of)
            seats = [
                _Seat(share.owner, share.office, _may_destroy(desk, keys, share))
                for share in list_key_generation_messages(read, cycle, keys.ballot) or ()
                if share.source == desk.source
            ]
            formatter = desk.formatter.for_cycle(cycle)
            members = desk.ledger.members(cycle, local_day(desk.now))
            offices = (parse_subject(cycle).authority, *members)
            names = {office: formatter.name(office) for office in offices}
            # A label whose name and code do not belong together is shown as it is.
            for unit in members:
                names[label(unit, formatter.full_name(unit))] = names[unit]
            names[election.about] = formatter.title_or_office_name(election.about)
            state = ballots.YearEndState(desk.ledger.ballots, cycle, desk.now)
            return self.render_page(
                "trustee.html",
                trustee_path(code, cycle, ballot),
                read,
                desk.ledger,
                code=code,
                cycle=cycle,
                draft=election,
                ballot_title=ballot_title(formatter, state, ballot, election.about),
                keys_uuid=keys.uuid,
                seats=require_found(seats or None, code),
                names=names,
                is_member=code in members,
            )


def _may_destroy(desk: DeskRequest, keys: SecretElection, share: TrusteeShare) -> bool:
    """Return whether the device may delete its secrets; *keys* is the ballot for which they were made."""
    if share.confirmed is None:
        return keys.state == "void"
    statement = KeyShareDestroyed(
        ballot=keys.ballot, owner=share.owner, statement="Đã hủy phần khóa."
    )
    refused = try_event(desk.ledger, desk.source, keys.cycle, statement, desk.now).refused
    return refused is None or refused.code is Code.ALREADY_DONE
