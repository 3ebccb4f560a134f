"""The routes of the voting page, which read the state of the ballots service."""

from collections.abc import Callable
from typing import Annotated, Any

from pydantic import Field
lazy from faststream.asgi.types import ASGIApp

from services.ballots.page.queries import find_progress, find_running_ballots, find_setup, find_vote
from services.ballots.page.site import ResponseRunner, page_routes, respond_without_loading_state
from services.common.access.guard import PUBLIC, AccessConfiguration, AccessControlMiddleware
from services.common.access.readers import KeyDirectory
from services.common.access.settings import AccessSettings
from thidua.clock import WallClock
from thidua.deciding.log_index import ServiceState, datetime_from_ms
from thidua_server.service.app import ServiceSettings
lazy from services.ballots.domain.state import Cycle
lazy from thidua_server.service.loop import DecisionLoop


class BallotsSettings(ServiceSettings, AccessSettings):
    """The settings common to all deciding services, plus the public URL of the door."""

    door_url: Annotated[str, Field(pattern=r"^(https?://[A-Za-z0-9.:\[\]-]+)?$")] = ""
    """The URL at which browsers reach the door; empty if one proxy serves the door and the voting page at the same origin."""


def build_voting_page_routes(
    get_state: Callable[[], ServiceState[Cycle]],
    respond: ResponseRunner = respond_without_loading_state,
    *,
    origin: str,
    sandbox: bool,
    door_url: str = "",
    access: AccessConfiguration = PUBLIC,
) -> list[tuple[str, ASGIApp]]:
    """Return the routes of the voting page, which read the service's current state."""

    def ballot_setup_json(subject: str, ballot: str) -> dict[str, Any] | None:
        state = get_state()
        setup = find_setup(state.fold, datetime_from_ms(state.clock_ms), subject, ballot)
        if setup is None:
            return None
        return setup.to_json_dict(origin=origin, sandbox=sandbox, door_url=door_url)

    def progress_json(subject: str, ballot: str) -> dict[str, Any] | None:
        progress = find_progress(get_state().fold, subject, ballot)
        if progress is None:
            return None
        return progress.to_json_dict()

    def vote_lookup_json(subject: str, ballot: str, tracker: str) -> dict[str, Any] | None:
        state = get_state()
        lookup = find_vote(state.fold, state.position, subject, ballot, tracker)
        return None if lookup is None else lookup.to_json_dict()

    def running_ballots_json() -> list[dict[str, Any]]:
        return [
            running_ballot.to_json_dict()
            for running_ballot in find_running_ballots(get_state().fold)
        ]

    async def build_key_directory() -> KeyDirectory:
        state = get_state()
        fold = state.fold
        authorities = dict.fromkeys(
            (fold.root_authority, *fold.registry(fold.root_authority).authorities)
        )
        now = datetime_from_ms(state.clock_ms) if sandbox else WallClock().now()
        return KeyDirectory([fold.registry(code) for code in authorities], now)

    routes = page_routes(
        ballot_setup_json, progress_json, vote_lookup_json, running_ballots_json, door_url, respond
    )
    return [
        (path, AccessControlMiddleware(route, access, build_key_directory))
        for path, route in routes
    ]


def routes_of_service(
    loop: DecisionLoop[Cycle], settings: BallotsSettings
) -> list[tuple[str, ASGIApp]]:
    return build_voting_page_routes(
        lambda: loop.state,
        loop.with_cycles_loaded,
        origin=settings.origin,
        sandbox=settings.is_sandbox,
        door_url=settings.door_url,
        access=AccessConfiguration.from_settings(settings),
    )
