"""
The door: receives events over HTTP and from publishers' Redis streams and adds them to inboxes.

It verifies signatures, sets the arrival time, routes each event to its service and responds; it applies no
business rules. Its only key signs receipts and the events of the evidence store. An event is acknowledged
only after it has been stored.
"""

from collections.abc import Sequence
from contextlib import nullcontext, suppress
from typing import Final, Literal

import structlog
from redis.exceptions import RedisError

from services.common.access.readers import KeyDirectory, check_unit_active
from services.door.admission import (
    AuthenticatedEvent,
    NotAdmittedError,
    authenticate_events,
    check_sandbox_arrival,
    clock_backward_error,
    for_dry_run,
    parse_token,
    sandbox_arrival_ms,
)
from services.door.event_lines import AdmissionLines
from services.door.limits import ClientAuthentication, ClientCredentials, RateLimiter
from services.door.log_reader import LogReader
from services.door.metrics import DoorMetrics
from services.door.redis_errors import log_redis_error
from services.door.responses import (
    RETRY_SECONDS,
    Answer,
    busy_error,
    dry_run_response,
    error_response,
    logged_event_response,
    with_validation_errors,
)
from thidua.clock import WallClock, from_ms, local_day
from thidua.deciding.batch import dry_run
from thidua.log import Admission, Admitted, ClockJumped, Drain, Fenced, GateClosed, InboxFull
from thidua.refusals import Code
lazy from thidua.signing import ParsedJws, SigningKey
lazy from thidua_server.redis_log.redis_log import RedisLog
lazy from thidua_server.service.tracing import Tracing

log = structlog.get_logger(__name__)

ANONYMOUS: Final = ClientCredentials()


class Door:
    """
    One replica of the door for one log. Any number of replicas may run.

    The attribute ``most_waiting`` limits the number of events queued for each service (0 means no limit).
    *key* signs receipts, but only if it is registered in the log.
    """

    def __init__(
        self,
        event_log: RedisLog,
        *,
        origin: str,
        sandbox: bool,
        rates: RateLimiter | None = None,
        proofs: ClientAuthentication | None = None,
        most_waiting: int = 0,
        key: SigningKey | None = None,
        metrics: DoorMetrics | None = None,
        tracing: Tracing | None = None,
        has_commit_point: bool = False,
    ) -> None:
        self.log = event_log
        self.origin = origin
        self.sandbox = sandbox
        self.log_reader = LogReader(
            event_log, origin=origin, sandbox=sandbox, key=key, has_commit_point=has_commit_point
        )
        self.recent = self.log_reader.recent
        self.registries = self.recent.registries
        self.outcomes = self.recent.outcomes
        self.rates = rates or RateLimiter()
        self.proofs = proofs or ClientAuthentication()
        self.most_waiting = most_waiting
        self.metrics = metrics or DoorMetrics()
        self.tracing = tracing
        self.lines = AdmissionLines()

    def cached_key_directory(self) -> KeyDirectory:
        """Return the registered signing keys, as far as this replica has read the log."""
        now = from_ms(self.recent.clock_ms) if self.sandbox else WallClock().now()
        return KeyDirectory(self.registries.list_registries(), now)

    async def current_key_directory(self) -> KeyDirectory:
        """Read to the end of the log and return the registered signing keys, so that a new key works at once."""
        with suppress(RedisError, OSError):
            await self.log_reader.catch_up()
        return self.cached_key_directory()

    async def authenticate_tokens(
        self, tokens: Sequence[bytes], *, allow_trial: bool = False
    ) -> list[AuthenticatedEvent | NotAdmittedError]:
        """Authenticate each signed event in *tokens*, and return the event or the reason for rejecting it."""
        results: dict[int, AuthenticatedEvent | NotAdmittedError] = {}
        parsed_tokens: dict[int, ParsedJws] = {}
        for index, token in enumerate(tokens):
            try:
                parsed_tokens[index] = parse_token(token, allow_trial=allow_trial)
            except NotAdmittedError as error:
                results[index] = error
        kids = {jws.kid for jws in parsed_tokens.values()}
        if any(self.registries.find_event_signing_key(kid) is None for kid in kids):
            await self.log_reader.catch_up()
        keys = {kid: self.registries.find_event_signing_key(kid) for kid in kids}
        directory = self.cached_key_directory()
        for index, event in authenticate_events(parsed_tokens, tokens, keys, self.origin).items():
            results[index] = event
            if isinstance(event, AuthenticatedEvent) and (key := keys[event.kid]):
                results[index] = self.dissolved_unit_error(event, key.owner, directory) or event
        return _results_in_request_order(results)

    def dissolved_unit_error(
        self, event: AuthenticatedEvent, owner: str, directory: KeyDirectory
    ) -> NotAdmittedError | None:
        """
        Return an error if the sending unit no longer exists, and otherwise ``None``.

        A service could refuse the event too, but refused events are stored in the log, and a dissolved unit
        must not be able to add entries.
        """
        # In a sandbox, the event's own time advances the clock.
        now = max(directory.now, event.time) if self.sandbox else directory.now
        denied = check_unit_active(owner, directory.registries, local_day(now))
        return None if denied is None else NotAdmittedError(*denied, event=event.hash)

    async def authenticate_with_client(
        self,
        tokens: Sequence[bytes],
        client: ClientCredentials,
        arrival: str | None,
        *,
        allow_trial: bool = False,
    ) -> list[tuple[AuthenticatedEvent, int] | NotAdmittedError]:
        """
        Authenticate each token and apply the client's credential checks and rate limits.

        Return, for each token, its event and arrival time or the reason for rejecting it.
        """
        results: list[tuple[AuthenticatedEvent, int] | NotAdmittedError] = []
        for event in await self.authenticate_tokens(tokens, allow_trial=allow_trial):
            try:
                results.append(
                    event
                    if isinstance(event, NotAdmittedError)
                    else (event, self._check_client(event, client, arrival))
                )
            except NotAdmittedError as error:
                results.append(error)
        if client.request_trace is not None:
            client.request_trace.record_verification(results)
        return results

    def _check_client(
        self, event: AuthenticatedEvent, client: ClientCredentials, arrival: str | None
    ) -> int:
        """Check the client's credentials and rate limit for an event, and return the event's arrival time."""
        self.proofs.check(event.publisher, client, event.hash)
        self.rates.consume_allowance(event.publisher, len(event.jws), event.hash)
        return self.sandbox_arrival_time(event, arrival)

    def sandbox_arrival_time(self, event: AuthenticatedEvent, header: str | None = None) -> int:
        """
        Return an event's arrival time in a sandbox log, or raise :class:`NotAdmittedError` if the log cannot have that time.

        A production log sets the time when it stores the event.
        """
        rx_ms = sandbox_arrival_ms(
            header,
            event,
            sandbox=self.sandbox,
            clock_ms=self.recent.clock_ms,
            advanced_ms=self.registries.advanced_ms(event.subject),
        )
        if self.sandbox:
            check_sandbox_arrival(event, rx_ms, self.recent.founded_ms)
        return rx_ms

    async def store_in_inboxes(
        self, events: Sequence[tuple[AuthenticatedEvent, int]], drain: Drain | None = None
    ) -> list[NotAdmittedError | None] | None:
        """
        Queue events, with their arrival times, in the inboxes of the services that will decide on them.

        Return a list with one item per event: its error, or ``None`` if it was stored. Return ``None``
        instead of a list if another replica has already taken the same events from their publisher's Redis
        stream. Raise :class:`NotAdmittedError` (``GATE_CLOSED`` or ``BUSY``) if nothing could be stored.
        """
        for event, _ in events:
            self.outcomes.discard_response(event.hash)
        admitted = await self._add_to_inboxes(events, "jws", drain)
        if admitted is None:
            return None
        places = admitted.places
        stored = [
            item for place, item in zip(places, events, strict=True) if isinstance(place, str)
        ]
        self.metrics.count_accepted([event.service for event, _ in stored])
        self.lines.admitted(event for event, _ in stored)
        self.outcomes.mark_pending(
            (event.hash, rx_ms if self.sandbox else admitted.arrivals[event.service])
            for event, rx_ms in stored
        )
        return [
            clock_backward_error(place, event, rx_ms) if isinstance(place, int) else None
            for place, (event, rx_ms) in zip(places, events, strict=True)
        ]

    async def _add_to_inboxes(
        self,
        events: Sequence[tuple[AuthenticatedEvent, int]],
        kind: Literal["jws", "dry"],
        drain: Drain | None = None,
    ) -> Admitted | None:
        items = [
            Admission(event.service, event.subject, kind, event.jws, rx_ms, event.trace)
            for event, rx_ms in events
        ]
        try:
            with self.metrics.admit.time():
                answer = await self.log.admit(
                    items, sandbox=self.sandbox, drain=drain, most=self.most_waiting
                )
        except (RedisError, OSError) as error:
            log_redis_error(error)
            raise busy_error() from None
        match answer:
            case Admitted():
                return answer
            case Fenced():
                return None
            case ClockJumped(apart_ms=apart_ms):
                log.error("clock_jumped", apart_ms=apart_ms)
                raise busy_error()
            case InboxFull(service=service, waiting=waiting):
                log.warning("inbox_full", service=service, waiting=waiting)
                raise busy_error()
            case GateClosed():
                raise NotAdmittedError(Code.GATE_CLOSED, {"seconds": RETRY_SECONDS})

    async def submit(
        self,
        tokens: Sequence[bytes],
        *,
        wait: float,
        arrival: str | None = None,
        client: ClientCredentials = ANONYMOUS,
        signed: bool = False,
    ) -> list[Answer]:
        """
        Submit signed events and return an HTTP status and body for each: a receipt, an error, or a URL to poll.

        With *signed*, each receipt also contains its signed form.
        """
        results: dict[int, Answer] = {}
        sent: dict[int, tuple[AuthenticatedEvent, int]] = {}
        for index, checked in enumerate(
            await self.authenticate_with_client(tokens, client, arrival)
        ):
            if isinstance(checked, NotAdmittedError):
                self.lines.rejected(tokens[index], checked)
                results[index] = self._reject_event(checked)
            else:
                sent[index] = checked
        logged = await self.log_reader.find_logged_events([event for event, _ in sent.values()])
        new_events = {
            event_index: item for event_index, item in sent.items() if item[0].hash not in logged
        }
        if new_events:
            events = [*new_events.values()]
            with (
                client.request_trace.trace_admission(events)
                if client.request_trace
                else nullcontext(events) as traced
            ):
                errors = await self.store_in_inboxes(traced)
            for index, error in zip(new_events, errors or (), strict=True):
                if error is not None:
                    self.lines.rejected(tokens[index], error)
                    results[index] = self._reject_event(error)
                    del sent[index]
        arrivals: dict[str, int | None] = {}
        if wait > 0:
            awaited = [event.hash for event, _ in sent.values() if event.hash not in logged]
            # An event that is logged just after the timeout is no longer pending, but still gets a 202.
            arrivals = {name: self.outcomes.pending_since(name) for name in awaited}
            await self.outcomes.wait_for_outcomes(awaited, wait)
            logged |= await self.log_reader.entries_by_hash(awaited)
        for index, (event, _) in sent.items():
            entry = logged.get(event.hash)
            response = self.log_reader.build_outcome_response(event.hash, entry)
            results[index] = with_validation_errors(
                response or self.log_reader.pending_response(event.hash, arrivals.get(event.hash)),
                event.jws,
            )
            if (
                signed
                and entry
                and (token := self.log_reader.sign_entry_receipt(event.hash, entry))
            ):
                results[index][1]["signed_receipt"] = token
        return _results_in_request_order(results)

    def _reject_event(self, error: NotAdmittedError) -> Answer:
        self.metrics.count_rejected(error.code)
        return error_response(error)

    async def dry_run_events(
        self,
        tokens: Sequence[bytes],
        *,
        wait: float,
        arrival: str | None = None,
        client: ClientCredentials = ANONYMOUS,
    ) -> list[Answer]:
        """
        Return the response that each signed event would get if it were submitted now (a dry run).

        Nothing is recorded and no sequence number is used up. The responsible service checks each event
        against its current state. The result is ``BUSY`` if that service does not respond.
        """
        results: dict[int, Answer] = {}
        sent: dict[int, tuple[AuthenticatedEvent, int]] = {}
        for index, checked in enumerate(
            await self.authenticate_with_client(tokens, client, arrival, allow_trial=True)
        ):
            if isinstance(checked, NotAdmittedError):
                results[index] = error_response(checked)
            else:
                event, rx_ms = checked
                sent[index] = for_dry_run(event), rx_ms
        logged = await self.log_reader.find_logged_events([event for event, _ in sent.values()])
        new_events: list[tuple[int, AuthenticatedEvent, int]] = []
        for index, (event, rx_ms) in sent.items():
            entry = logged.get(event.hash)
            if entry is None:
                new_events.append((index, event, rx_ms))
            else:
                results[index] = logged_event_response(
                    event.hash, entry, self.registries.terminology_for_entry(entry)
                )
        runs: dict[int, tuple[str, AuthenticatedEvent]] = {}
        if new_events:
            admitted = await self._add_to_inboxes(
                [(event, rx_ms) for _, event, rx_ms in new_events], "dry"
            )
            places = () if admitted is None else admitted.places
            for (index, event, rx_ms), place in zip(new_events, places, strict=True):
                if isinstance(place, int):
                    results[index] = error_response(clock_backward_error(place, event, rx_ms))
                else:
                    runs[index] = dry_run(event.service, place), event
        await self.outcomes.wait_for_outcomes([run for run, _ in runs.values()], wait)
        for index, (run, event) in runs.items():
            results[index] = await self._dry_run_response(run, event)
        return [
            (status, {**body, "dry_run": True})
            for status, body in _results_in_request_order(results)
        ]

    async def _dry_run_response(self, run: str, event: AuthenticatedEvent) -> Answer:
        result = self.outcomes.find_unlogged_response(run)
        self.outcomes.discard_response(run)
        # A restored log reuses inbox ids, so check that the result is for this event.
        if result is None or result.trial is None or result.trial["hash"] != event.hash:
            return error_response(busy_error(event.hash))
        match result.trial["outcome"]:
            case "known":
                await self.log_reader.catch_up()
                return await self._current_event_outcome(event.hash)
            case "answered":
                return error_response(
                    NotAdmittedError(Code(result.code), result.facts, event=event.hash)
                )
            case _:
                terms = self.registries.terminology_for_subject(event.subject)
                return with_validation_errors(
                    dry_run_response(event.hash, result, terms), event.jws
                )

    async def _current_event_outcome(self, event_hash: str) -> Answer:
        return await self.log_reader.event_outcome(event_hash) or self.log_reader.pending_response(
            event_hash
        )


def _results_in_request_order[T](results: dict[int, T]) -> list[T]:
    return [results[index] for index in range(len(results))]
