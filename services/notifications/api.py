"""The HTTP API with which units manage their mail addresses and cluster officers send reminders. Requests are signed."""

import asyncio
import secrets
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime
from typing import Annotated, Any, Final, NamedTuple

from fastapi import APIRouter, Depends, Request
from pydantic import BaseModel, ConfigDict, ValidationError
from starlette.requests import ClientDisconnect

from services.notifications.address_book import (
    MAX_ADDITIONS_PER_DAY,
    MAX_ADDRESSES,
    Address,
    TooManyAddressesError,
    add_address,
    erase_addresses,
    find_addresses,
)
from services.notifications.authentication import RequestRefusedError, authenticate
from services.notifications.cluster_roles import managed_owners, running_cycles, units_in_care_of
from services.notifications.deadlines import write_reminder
from services.notifications.letters import welcome_letter
from services.notifications.outbox import enqueue
from services.notifications.rules import code_of
from services.notifications.smtp import is_address
from services.notifications.store import addresses
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from thidua.clock import from_ms, local_day, to_ms
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape
lazy from services.common.access.guard import AccessConfiguration
lazy from services.notifications.mailer import Mailer
lazy from services.reporting.engine.snapshot import ReadSnapshot

PATH: Final = "/v1/notifications"
_MAX_BODY_BYTES: Final = 2000
_BODY_SECONDS: Final = 20


class _NewAddress(BaseModel):
    model_config = ConfigDict(extra="forbid")

    owner: str
    address: str


class _Reminder(BaseModel):
    model_config = ConfigDict(extra="forbid")

    cycle: str
    unit: str


class _AuthenticatedCaller(NamedTuple):
    code: str
    read: ReadSnapshot
    log_time: datetime

    @property
    def owners(self) -> list[str]:
        return managed_owners(self.read, self.code, self.log_time)


async def read_body(request: Request) -> bytes:
    """Return a small request body; raise :class:`RequestRefusedError` if it is too large or too slow."""
    body = b""
    try:
        async with asyncio.timeout(_BODY_SECONDS):
            async for chunk in request.stream():
                body += chunk
                if len(body) > _MAX_BODY_BYTES:
                    facts: dict[str, object] = {
                        "given": Shape.MORE_BYTES_THAN(_MAX_BODY_BYTES),
                        "expected": Shape.BYTES_OR_FEWER(_MAX_BODY_BYTES),
                    }
                    raise RequestRefusedError(Code.TOO_LARGE, facts)
    except TimeoutError, ClientDisconnect:
        raise RequestRefusedError(Code.REQUEST_TOO_SLOW, {"seconds": _BODY_SECONDS}) from None
    return body


Body = Annotated[bytes, Depends(read_body)]


def api_routes(
    mailer: Mailer, access: AccessConfiguration, now: Callable[[], datetime], *, sends_mail: bool
) -> APIRouter:
    """Return the routes under ``/v1/notifications``. An address appears only in bodies, never in a URL."""
    routes, store = APIRouter(prefix=PATH), mailer.store

    @contextmanager
    def signed(request: Request, body: bytes) -> Iterator[_AuthenticatedCaller]:
        with mailer.reading() as read:
            log_time = mailer.log_time(read, now())
            key = authenticate(request, body, read, access, now=now(), log_time=log_time)
            yield _AuthenticatedCaller(code_of(key.owner), read, log_time)

    def listing(caller: _AuthenticatedCaller) -> dict[str, Any]:
        name = get_name_lookup(caller.read)
        with store.reading() as connection:
            owners = [
                {
                    "code": code,
                    "name": name.full_name(code),
                    "addresses": [
                        _address_to_json(address, name.short_name(address.added_by))
                        for address in find_addresses(connection, owner=code)
                    ],
                }
                for code in caller.owners
            ]
        return {"owners": owners}

    @routes.get("/addresses")
    def list_addresses(request: Request) -> dict[str, Any]:
        with signed(request, b"") as caller:
            return listing(caller)

    @routes.post("/addresses")
    def add(request: Request, body: Body) -> dict[str, Any]:
        with signed(request, body) as caller:
            new = _parse_request_body(_NewAddress, body)
            if new.owner not in caller.owners:
                raise RequestRefusedError(Code.MAIL_FORBIDDEN)
            register_address(mailer, caller.read, new.owner, new.address, caller.code, now())
            return listing(caller)

    @routes.delete("/addresses/{address_id}")
    def erase(request: Request, address_id: str) -> dict[str, Any]:
        with signed(request, b"") as caller:
            is_theirs = addresses.c.owner.in_(caller.owners)
            if not erase_addresses(store, addresses.c.id == address_id, is_theirs):
                raise RequestRefusedError(Code.NOT_FOUND, {"given": address_id[:40]})
            return listing(caller)

    @routes.post("/reminders")
    def remind(request: Request, body: Body) -> dict[str, str]:
        with signed(request, body) as caller:
            reminder = _parse_request_body(_Reminder, body)
            if not _may_send_reminder(caller, reminder):
                raise RequestRefusedError(Code.MAIL_FORBIDDEN)
            if not sends_mail:
                return {"outcome": "mail-off"}
            outcome = write_reminder(
                store,
                caller.read,
                cycle=reminder.cycle,
                unit=reminder.unit,
                sender=caller.code,
                log_time=caller.log_time,
                now=now(),
            )
            return {"outcome": outcome}

    return routes


def register_address(
    mailer: Mailer, read: ReadSnapshot, owner: str, text: str, added_by: str, now: datetime
) -> None:
    """
    Add a mail address and queue its welcome mail.

    Raise :class:`RequestRefusedError` if the address is invalid or would exceed the unit's limit.
    """
    if not is_address(text := text.strip()):
        raise RequestRefusedError(Code.ADDRESS_INVALID)
    address = Address(
        secrets.token_hex(12), owner, text, secrets.token_urlsafe(18), added_by, to_ms(now)
    )
    letter = welcome_letter(
        owner, get_name_lookup(read).full_name(owner), get_name_lookup(read).full_name(added_by)
    )
    try:
        with mailer.store.writing() as connection:
            if add_address(connection, address):
                enqueue(connection, "welcome", "", letter, now, id=address.id)
    except TooManyAddressesError:
        limits: dict[str, object] = {"expected": MAX_ADDRESSES, "count": MAX_ADDITIONS_PER_DAY}
        raise RequestRefusedError(Code.ADDRESSES_FULL, limits) from None


def _may_send_reminder(caller: _AuthenticatedCaller, reminder: _Reminder) -> bool:
    if reminder.cycle not in {cycle.cycle for cycle in running_cycles(caller.read)}:
        return False
    return reminder.cycle.startswith(f"{caller.code}/") or reminder.unit in units_in_care_of(
        caller.read, reminder.cycle, caller.code, caller.log_time
    )


def _address_to_json(address: Address, added_by_name: str) -> dict[str, str]:
    state = "refused" if address.error else "active"
    return {
        "id": address.id,
        "address": address.address,
        "added_by": added_by_name,
        "added_by_code": address.added_by,
        "added_on": local_day(from_ms(address.added_at)).isoformat(),
        "state": state if address.is_subscribed else "unsubscribed",
    }


def _parse_request_body[M: BaseModel](model: type[M], body: bytes) -> M:
    try:
        return model.model_validate_json(body)
    except ValidationError as error:
        first = error.errors(include_url=False, include_context=False, include_input=False)[0]
        path = "/".join(map(str, first["loc"]))
        facts: dict[str, object] = {
            "path": path,
            "given": Shape.OTHER_VALUE,
            "expected": first["msg"],
        }
        raise RequestRefusedError(Code.REQUEST_INVALID, facts) from None
