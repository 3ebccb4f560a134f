"""Clients for consuming events: one for the HTTP feed, and one that uses the feed to fill gaps in a Redis stream."""

from collections.abc import Callable, Collection, Iterator
from contextlib import suppress
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any, Final, Protocol, Self

import httpx
from pydantic import BaseModel, ConfigDict, ValidationError

from thidua.client.answers import (
    NoVerdictError,
    has_fields,
    is_problem,
    naming_certificate,
    read_answer,
)
from thidua.client.client_proof import ClientProof
from thidua.client.cursor_trail import CursorTrail, position_of
from thidua.client.feed_event import FeedEvent, of_type
from thidua.client.long_polls import LongPolls
from thidua.client.retry_after import parse_retry_after
from thidua.errors import RejectError, RetryError, StopError, ThiduaError
from thidua.language import Language, both, concat, in_language
from thidua.network import Transport
lazy from thidua.contracts.units import LogRestored

__all__ = [
    "Feed",
    "FeedEvent",
    "FeedFilter",
    "FeedPage",
    "FeedRequestError",
    "FeedUnavailableError",
    "GapFiller",
    "HistoryLostError",
    "UnreadableEventError",
    "of_type",
]

_WAIT_SECONDS: Final = 25
_TIMEOUT_SECONDS: Final = 20.0
"""The time allowed for a response, in addition to the time that the server was asked to wait."""
_MAX_RETRY_SECONDS: Final = 30.0
_MAX_RETRY_AFTER_SECONDS: Final = 300.0
"""A gateway's maintenance page may ask for hours, although the site is back sooner."""
_UNREADABLE: Final = both(
    "Không đọc được một sự kiện; hãy cài bản thư viện mới hơn.",
    "An event cannot be read; install a newer release of the library.",
)


class HistoryLostError(StopError):
    """
    An error raised when a feed cursor refers to entries that the log no longer has, usually after a restore from a backup.

    ``position`` is the last position that survived, or ``None`` until the log records such a restore.
    """

    remedy = both(
        "Sổ đã được khôi phục: bỏ các sự kiện đã nhận sau vị trí ghi trong log-restored rồi đọc lại từ vị trí đó.",
        "The log was restored: discard what you received after the position in log-restored, and read on from there.",
    )

    def __init__(self, cursor: str, position: int | None = None) -> None:
        super().__init__(
            f"{cursor}: " + both("không có trong sổ hiện tại", "is not in the log's history")
        )
        self.cursor = cursor
        self.position = position


class UnreadableEventError(StopError):
    """An event of a wanted type does not fit this release's model. ``event`` has its data as a dictionary."""

    remedy = both(
        "Hãy cài bản thư viện mới hơn, hoặc tự xử lý error.event rồi đọc tiếp sau error.event.cursor.",
        "Install a newer release of the library, or handle error.event yourself and follow on after error.event.cursor.",
    )

    def __init__(self, event: FeedEvent[Any]) -> None:
        fault = both("không có mẫu phù hợp cho sự kiện này", "no model fits this event")
        super().__init__(f"{event.position} {event.type}: " + fault)
        self.event = event


class FeedUnavailableError(RetryError):
    """The feed did not answer, or is temporarily unavailable. ``seconds`` is any delay that was requested."""

    def __init__(self, url: str, reason: str, seconds: float = 0.0) -> None:
        self.seconds = seconds
        super().__init__(
            concat(both("máy chủ không trả lời", "the feed does not answer"), f": {url}: ", reason)
        )


class FeedRequestError(RejectError):
    """The server refused the request, for example for an unknown filter or missing credentials."""

    def __init__(self, problem: dict[str, Any]) -> None:
        self.code = str(problem.get("code"))
        super().__init__(
            f"{self.code}: " + both(f"{problem.get('detail_vi')}", f"{problem.get('detail_en')}")
        )
        self.remedy = both(f"{problem.get('fix_vi')}", f"{problem.get('fix_en')}")


class NoFeedVerdictError(FeedRequestError):
    """The site did not refuse the request, but waiting will not help either, as when a gateway redirects it."""


class _FilterableEvent(Protocol):
    @property
    def type(self) -> str: ...
    @property
    def cluster(self) -> str | None: ...
    @property
    def units(self) -> tuple[str, ...]: ...


@dataclass(frozen=True, slots=True)
class FeedFilter:
    """
    A selection of events. An event must match one value of each field that is not empty.

    A type, such as ``chair-elected`` or ``thidua.ballots.chair-elected.v1``, matches all of its versions. A
    cluster is written ``<authority>/<cluster>``.
    """

    types: Collection[str] = ()
    clusters: Collection[str] = ()
    units: Collection[str] = ()

    def matches(self, event: _FilterableEvent) -> bool:
        """Return whether *event* passes this filter."""
        return (
            (
                not self.types
                or _short_event_type_name(event.type) in map(_short_event_type_name, self.types)
            )
            and (not self.clusters or event.cluster in self.clusters)
            and (not self.units or any(unit in event.units for unit in self.units))
        )


def _short_event_type_name(event_type: str) -> str:
    return event_type.split(".")[2] if event_type.count(".") > 1 else event_type


_EVERYTHING: Final = FeedFilter()
_NO_PROOF: Final = ClientProof()


class FeedPage(BaseModel):
    """
    One page of consecutive events from the feed.

    ``cursor`` advances even if no event matched the filter, and ``more`` is false at the end of the log.
    """

    model_config = ConfigDict(frozen=True, extra="ignore")

    events: tuple[FeedEvent[Any], ...]
    cursor: str
    more: bool


class Feed:
    """
    A client for the feed of the site at *url*. Use it as a context manager, or call :meth:`close`.

    *proof* holds the credentials for a members-only installation.
    """

    def __init__(
        self,
        url: str,
        *,
        proof: ClientProof = _NO_PROOF,
        transport: httpx.BaseTransport | None = None,
    ) -> None:
        self.url = url.rstrip("/")
        self._http = httpx.Client(
            base_url=self.url, auth=proof.auth, transport=transport or Transport(proof.verify)
        )
        self._polls = LongPolls(self._http)
        self.trail = CursorTrail()

    def __enter__(self) -> Self:
        """Return the client."""
        return self

    def __exit__(self, *_: object) -> None:
        """Close the connection."""
        self.close()

    def close(self) -> None:
        """Close the connection. A :meth:`follow` that waits in another thread ends at once."""
        self._polls.close()

    def page(
        self,
        after: str | int = "0",
        *,
        wanted: FeedFilter = _EVERYTHING,
        limit: int = 100,
        wait: int = 0,
    ) -> FeedPage:
        """
        Fetch the events after a cursor, a position or ``latest``, waiting up to *wait* seconds for the first.

        Raise :class:`HistoryLostError`, :class:`FeedRequestError` or :class:`FeedUnavailableError`.
        """
        after = str(after)
        if after.isdecimal():
            self.trail.forget_after(int(after))
        try:
            page = self._fetch_unless_lost(after, wanted, limit, wait)
        except HistoryLostError as error:
            # The caller asks again later, and then meets any outage itself.
            with suppress(ThiduaError):
                error.position = self._find_surviving_position(after)
            raise
        self.trail.add(after)
        self.trail.add(page.cursor)
        return page

    def _fetch_unless_lost(self, after: str, wanted: FeedFilter, limit: int, wait: int) -> FeedPage:
        try:
            return self._fetch(after, wanted, limit, wait)
        except FeedUnavailableError as error:
            # The feed asks to wait for any position beyond the archive. Only the door knows where the log ends.
            if error.seconds and after.isdecimal() and self._ends_before(int(after)):
                raise HistoryLostError(after) from None
            raise

    def _ends_before(self, position: int) -> bool:
        """Return whether the log is known to have fewer entries than *position*."""
        try:
            response = self._polls.get("/v1/status", httpx.QueryParams(), _TIMEOUT_SECONDS)
            status = read_answer(response, has_fields("position"))
        except httpx.HTTPError, NoVerdictError:
            return False
        return response.is_success and status["position"] < position

    def _find_surviving_position(self, lost: str) -> int | None:
        """Return the lowest position to which a restore has returned, of those that may have taken the cursor *lost*."""
        for position in sorted(self._read_restored_positions()):
            if position >= position_of(lost):
                break
            if not self._has_followed(position):
                return position
        return None

    def _read_restored_positions(self) -> Iterator[int]:
        page = FeedPage(events=(), cursor="0", more=True)
        while page.more:
            page = self._fetch(page.cursor, FeedFilter(types=(LogRestored.word(),)), 100, 0)
            yield from (
                one.data.position for one in page.events if isinstance(one.data, LogRestored)
            )

    def _has_followed(self, position: int) -> bool:
        """Return whether this consumer is known to have read the log as it continues after a restore to *position*."""
        cursor = self.trail.first_after(position)
        if cursor is None:
            return False
        try:
            self._fetch(cursor, _EVERYTHING, 1, 0)
        except HistoryLostError:
            return False
        return True

    def _fetch(self, after: str, wanted: FeedFilter, limit: int, wait: int) -> FeedPage:
        query = httpx.QueryParams(
            after=after,
            limit=limit,
            wait=wait,
            type=list(wanted.types),
            cluster=list(wanted.clusters),
            unit=list(wanted.units),
        )
        try:
            response = self._polls.get("/v1/feed", query, wait + _TIMEOUT_SECONDS)
            document = read_answer(response, has_fields(*FeedPage.model_fields))
        except httpx.HTTPError as error:
            unavailable = FeedUnavailableError(self.url, str(error) or type(error).__name__)
            raise naming_certificate(unavailable, self.url, error) from error
        except NoVerdictError as error:
            if error.needs_attention:
                raise NoFeedVerdictError(_as_problem(self.url, error)) from None
            raise FeedUnavailableError(self.url, error.reason, error.seconds) from None
        status = response.status_code
        if status == HTTPStatus.GONE:
            raise HistoryLostError(after)
        if response.is_server_error or status == HTTPStatus.TOO_MANY_REQUESTS:
            raise FeedUnavailableError(
                self.url, f"HTTP {status}", parse_retry_after(response.headers)
            )
        if is_problem(document):
            raise FeedRequestError(document)
        try:
            return FeedPage.model_validate_json(response.content)
        except ValidationError:
            unreadable = NoVerdictError(response, _UNREADABLE, needs_attention=True)
            raise FeedRequestError(_as_problem(self.url, unreadable)) from None

    def follow(
        self,
        after: str | int = "0",
        *,
        wanted: FeedFilter = _EVERYTHING,
        wait: bool = True,
        on_retry: Callable[[FeedUnavailableError], object] | None = None,
    ) -> Iterator[FeedEvent[Any]]:
        """
        Yield every matching event after a cursor, in log order.

        If *wait* is true, only :meth:`close` ends the iterator: it waits for new events, and retries while the
        server is unavailable, calling *on_retry* each time. Otherwise it stops at the end of the log, and raises
        :class:`FeedUnavailableError` if it is closed before it has fetched that.
        """
        for page in self.pages(after, wanted=wanted, wait=wait, on_retry=on_retry):
            for event in page.events:
                if wait and self._polls.is_closed:
                    return
                yield event

    def pages(
        self,
        after: str | int = "0",
        *,
        wanted: FeedFilter = _EVERYTHING,
        wait: bool = True,
        on_retry: Callable[[FeedUnavailableError], object] | None = None,
    ) -> Iterator[FeedPage]:
        """
        Yield the feed page by page, where :meth:`follow` yields it event by event.

        This lets a consumer save its cursor even after a page with no matching events.
        """
        delay = 0.0
        while True:
            # "latest" is resolved at once, so that no event is missed if the connection drops during a wait.
            seconds = _WAIT_SECONDS if wait and after != "latest" else 0
            try:
                page = self.page(after, wanted=wanted, wait=seconds)
            except FeedUnavailableError as error:
                if not wait:
                    raise
                if self._polls.is_closed:
                    return
                if on_retry is not None:
                    on_retry(error)
                self._polls.pause(max(delay, min(error.seconds, _MAX_RETRY_AFTER_SECONDS)))
                delay = min(2 * delay or 0.5, _MAX_RETRY_SECONDS)
                continue
            yield page
            after, delay = page.cursor, 0.0
            if not wait and not page.more:
                return


def _as_problem(url: str, error: NoVerdictError) -> dict[str, str]:
    return {
        "code": f"HTTP {error.status}",
        "detail_vi": f"{url} không trả về dòng sự kiện.",
        "detail_en": f"{url} did not return a feed.",
        "fix_vi": in_language(error.reason, Language.VI),
        "fix_en": in_language(error.reason, Language.EN),
    }


class _FeedPageSource(Protocol):
    def page(self, after: str, /) -> FeedPage: ...


class GapFiller:
    """
    An adapter that delivers each event of a Redis stream once and in order. It skips repeats and fetches missed events over HTTP.

    ``cursor`` belongs to the last event that the caller has finished with: it advances when the caller asks
    for the next one. An event whose handler raised is therefore yielded again. Store each event's ``cursor``
    with its effect, and pass it here after a restart.
    """

    def __init__(self, feed: _FeedPageSource, cursor: str = "0") -> None:
        self.cursor = feed.page(cursor).cursor if cursor == "latest" else cursor
        self._feed = feed
        self._last_repeat: str | None = None

    def receive(self, event: FeedEvent[Any]) -> Iterator[FeedEvent[Any]]:
        """
        Yield any events that the stream skipped before *event*, and then *event* itself.

        Yield nothing if it was already delivered.

        Raise :class:`HistoryLostError` if the log no longer contains the cursor.
        """
        is_repeat = event.position <= position_of(self.cursor)
        if event.previous == self.cursor:
            yield event
            self.cursor = event.cursor
        elif not (is_repeat and event.previous == self._last_repeat):
            # Only the feed can tell a repeat from another history. One request covers a whole run of repeats.
            yield from self.catch_up()
        self._last_repeat = event.cursor if is_repeat else None

    def catch_up(self) -> Iterator[FeedEvent[Any]]:
        """Yield all events from the HTTP feed that come after the current cursor."""
        after, more = self.cursor, True
        while more:
            page = self._feed.page(after)
            for event in page.events:
                yield event
                self.cursor = event.cursor
            after, more = page.cursor, page.more
