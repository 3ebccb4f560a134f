"""The client that ``thidua.connect`` returns."""

import math
import os
import time
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import closing, contextmanager
from dataclasses import replace
from datetime import date
from functools import partial
from pathlib import Path
from typing import Any, Final, Literal, Self, TypedDict, Unpack, overload

import httpx

from thidua.client.call import note_queued, on_cancellation, pause
from thidua.client.cursor_trail import CursorTrail
from thidua.client.door_client import DoorClient
from thidua.client.feed import (
    Feed,
    FeedEvent,
    FeedFilter,
    FeedUnavailableError,
    UnreadableEventError,
)
from thidua.client.holds import Hold
from thidua.client.identity import NAMES, PROJECT_FILE, Identity, SettingValueError, find_identity
from thidua.client.outgoing import EventId, Outgoing
from thidua.client.publisher_client import PublisherClient
from thidua.client.reading import Reading, SiteBehindError, fetch_document, items_of
from thidua.client.rehearsal import Rehearsal, Trial, find_undoing, rehearse_events
from thidua.client.results import (
    Recorded,
    Refused,
    Result,
    Undone,
    earlier_refusal_reason,
    result_of,
    time_waited,
    undone_reason,
)
from thidua.client.trial import try_event
from thidua.client.validation import FormFault, FormFaultsError
from thidua.contracts import EventData
from thidua.errors import RejectError, RetryError, ThiduaError
from thidua.journal import LockedError
from thidua.language import both
from thidua.network import CertificateError
from thidua.refusals import Code
lazy from thidua import reads
lazy from thidua.client import typed_reads as routes
lazy from thidua.client.outbox import Item
lazy from thidua.client.typed_reads import AsOf, Route, query_of
lazy from thidua.client.uploading import File, upload
lazy from thidua.client.uploads import EvidenceClient
lazy from thidua.contracts.base import EvidenceV3

_POLL_SECONDS: Final = 0.05
_RESPONSE_SECONDS: Final = 2.0
"""The time for a response to arrive, after the server has waited for a decision."""
_ANOTHER_WORKER: Final = both(
    "Một tiến trình khác đang gửi. Sự kiện vẫn nằm trong hộp gửi, và sẽ đi trong lần gửi này hoặc lần sau.",
    "Another worker is sending. The event is safe in the outbox; that worker or the next flush sends it.",
)


class Attributes(TypedDict, total=False):
    event_id: EventId | None
    correction: str | None
    replaces: str | None
    onbehalfof: str | None
    document: str | None
    stated: date | str | None


type Step = tuple[EventData, str] | tuple[EventData, str, Attributes]
"""An event with its subject, and optionally the keywords that ``publish`` would get."""


class _NotJoinedError(RejectError):
    remedy = both(
        "Hãy đưa cho connect() thư mục đã chạy thidua key join.",
        "Give connect() the folder in which you ran thidua key join.",
    )


@contextmanager
def _noting_remedy() -> Iterator[None]:
    """Add an error's remedy to its traceback."""
    try:
        yield
    except ThiduaError as error:
        error.add_note(error.diagnostics())
        raise


@_noting_remedy()
def connect(
    folder: str | os.PathLike[str] = ".",
    *,
    timeout: float = 10.0,
    **settings: str | os.PathLike[str],
) -> Client:
    """
    Return a client for the ``thidua.toml`` in *folder*. No request is made yet, so this works in an outage.

    *timeout* is the number of seconds for which a call waits for a decision. *settings*, such as ``url``,
    take precedence over the environment and the file. Raise ``RejectError`` if the settings are unusable.
    """
    for name in settings:
        if name not in NAMES:
            raise SettingValueError("connect()", ", ".join(NAMES), name)
    given = {name: os.fspath(value) for name, value in settings.items()}
    working = Path(folder).expanduser().absolute()
    if os.path.isfile(working):  # noqa: PTH113 - Path.is_file raises for another account's folder
        raise _NotJoinedError(
            both(
                f"{working} là tệp; cần thư mục chứa {PROJECT_FILE}.",
                f"{working} is a file; expected the folder that holds {PROJECT_FILE}.",
            )
        )
    identity = find_identity(given, os.environ, working)  # noqa: TID251 - a program's entry point
    path = working / PROJECT_FILE
    if not identity.values.keys() & {"url", "key_file"} and not path.exists():
        raise _NotJoinedError(both(f"Không có tệp {path}.", f"{path} is missing."))
    return Client(identity, timeout=timeout)


class Client:
    """
    A client that publishes through the outbox, uploads files, reads the site's API and follows its feed.

    Each call has its own connection, so threads and forked workers can share a client.
    """

    _transport: httpx.BaseTransport | None = None

    def __init__(self, identity: Identity, *, timeout: float = 10.0) -> None:
        self._identity = identity
        self._url = identity.url
        self._timeout = timeout
        self._upload_patience = timeout
        # An unreadable key should stop a program at its start. A client that only reads needs none.
        if "key_file" in identity.values:
            identity.publisher()
        proof = identity.proof()
        # Loading the trusted certificates costs more than a request does.
        self._proof = replace(proof, tls=httpx.create_ssl_context(proof.verify))
        self._feeds: set[Feed] = set()
        self.trail = CursorTrail()
        self._written_position = 0
        self._read_position = 0

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """End the running :meth:`follow` calls. The client stays usable, and waiting events stay in the outbox."""
        for feed in tuple(self._feeds):
            feed.close()

    @property
    def unit(self) -> str:
        """The code of the office that signs, such as ``LCA``."""
        with _noting_remedy():
            return self._identity.need("source").rpartition("/")[2]

    @_noting_remedy()
    def publish(
        self,
        event: EventData,
        subject: str,
        *,
        again: bool = False,
        **attributes: Unpack[Attributes],
    ) -> Result:
        """
        Validate an event, store it in the outbox, send it and wait for the decision.

        A refusal or an outage is a result. A ``RejectError`` means that nothing was queued. Repeating a call
        is safe, and returns the first one's current result; without an ID, that is ``Undone`` once the event is
        out of force. The other keywords are those of
        ``PublisherClient.publish``.
        """
        check_attributes("publish", attributes)
        deadline = time.monotonic() + self._timeout
        with self._open_sender(self._timeout) as sender:
            item = sender.queue(type_name(event), subject, event, again=again, **attributes)
            note_queued()
            earlier = None
            if item.signed is not None:
                earlier = sender.outbox.stored_answer(item.n)
            delay = _deliver(sender, item, deadline)
            result = self._note_result(sender, sender.outbox.item(item.n), delay)
            is_guessed = item.is_repeat and attributes.get("event_id") is None
            if is_guessed and (undone_by := find_undoing(sender, item)):
                result = Undone(item.id, undone_by, str(undone_reason(undone_by)))
        result = replace(result, is_repeat=item.is_repeat)
        if isinstance(result, Refused) and result.receipt == earlier:
            return replace(result, reason=str(earlier_refusal_reason(result.receipt)))
        return result

    @_noting_remedy()
    def dry_run(self, event: EventData, subject: str, **attributes: Unpack[Attributes]) -> Trial:
        """Ask what :meth:`publish` would give, and change nothing. Raise ``RetryError`` in an outage."""
        check_attributes("dry_run", attributes)
        outgoing = Outgoing.of(type_name(event), subject, event, **attributes)
        with self._open_sender(self._timeout) as sender:
            trial = try_event(sender, outgoing)
        return _with_plain_texts(trial)

    @_noting_remedy()
    def rehearse(self, steps: Iterable[Step]) -> Rehearsal:
        """
        Ask what publishing several events in order would give, and change nothing.

        Each step is ``(event, subject)``, or ``(event, subject, keywords)`` with the keywords of :meth:`dry_run`
        in a dictionary. Raise ``RetryError`` in an outage.
        """
        events = [_checked_step(*step) for step in steps]
        with self._open_sender(2 * self._timeout) as sender:
            rehearsal = rehearse_events(sender, events, self._timeout)
        return replace(
            rehearsal,
            trials=tuple(map(_with_plain_texts, rehearsal.trials)),
            obstacles=tuple(map(str, rehearsal.obstacles)),
            questions=tuple(map(str, rehearsal.questions)),
            information=tuple(map(str, rehearsal.information)),
        )

    @_noting_remedy()
    def flush(
        self, *, patience: float = 0.0, resend: Collection[str] = (), give_up: Collection[str] = ()
    ) -> list[Result]:
        """
        Send the waiting events, retrying for *patience* seconds, and return the result of each.

        Each event that a restore has lost is ``Rejected``, until a person names its ID in *resend* or *give_up*.
        """
        with self._open_sender(patience + self._timeout) as sender:
            numbers = {item.n for item in sender.outbox.unsent}
            delay = None
            missing_files = {}
            try:
                flushed = sender.flush(patience=patience, resend=resend, give_up=give_up)
                missing_files = flushed.missing_files
                numbers.update(
                    item.n for item in (*flushed.settled, *flushed.unsent, *flushed.lost)
                )
            except LockedError:
                delay = _ANOTHER_WORKER
            results = []
            for item in map(sender.outbox.item, sorted(numbers)):
                result = self._note_result(sender, item, delay)
                if isinstance(result, (Recorded, Refused)):
                    result = replace(result, waited=time_waited(item, sender.now()))
                if isinstance(result, Recorded):
                    result = replace(result, missing_files=missing_files.get(item.n, ()))
                results.append(result)
            return results

    @_noting_remedy()
    def read(self, path: str, /, **query: str | int) -> Reading:
        """
        Fetch a route such as ``/v1/cycles``, once the site shows the events that this client has published.

        Raise ``ReadError`` if the site refuses, and ``RetryError`` in an outage.
        """
        with closing(self._open_door(self._timeout)) as door:
            is_current = self._await_own_events(door)
            document = fetch_document(door, path, query)
        return Reading(document.get("data", document), is_current, document)

    def read_all(self, path: str, /, **query: str | int) -> Iterator[Any]:
        """Yield the items of a list such as ``/v1/timeline``, fetching each further page when it is needed."""
        reading: Reading | None = self.read(path, **query)
        while reading is not None:
            yield from items_of(path, reading)
            following = reading.document.get("next")
            reading = self.read(following) if following else None

    def read_reports(
        self, subject: str, *, unit: str | None = None, as_of: AsOf = None
    ) -> reads.Rows[reads.Report]:
        """Return the current reports of a *unit*, by default this client's, in the year *subject*."""
        return self._read_typed(
            routes.REPORTS, query_of(as_of), subject=subject, unit=unit or self.unit
        )

    def read_ranking(self, subject: str, *, as_of: AsOf = None) -> reads.Ranking | None:
        """Return the newest ranking of the year *subject*, or ``None`` until scoring has been closed."""
        return self._read_typed(routes.RANKING, query_of(as_of), subject=subject)

    def read_ballots(self, subject: str, *, as_of: AsOf = None) -> reads.Rows[reads.Ballot]:
        """Return the ballots of the year *subject*."""
        return self._read_typed(routes.BALLOTS, query_of(as_of), subject=subject)

    def read_officers(self, subject: str, *, as_of: AsOf = None) -> reads.Officers:
        """Return the chair and the deputies of the year *subject*."""
        return self._read_typed(routes.OFFICERS, query_of(as_of), subject=subject)

    def read_unit(self, unit: str | None = None, *, as_of: AsOf = None) -> reads.Unit:
        """Return a *unit*, by default this client's, with its awards."""
        return self._read_typed(routes.UNIT, query_of(as_of), unit=unit or self.unit)

    def read_pledge(self, subject: str, *, as_of: AsOf = None) -> reads.Pledge | None:
        """Return the pledge of the year *subject*, or ``None`` until it has been drafted."""
        return self._read_typed(routes.PLEDGE, query_of(as_of), subject=subject)

    def read_tasks(
        self, *, unit: str | None = None, lang: Literal["vi", "en"] = "vi"
    ) -> reads.Rows[reads.Task]:
        """Return what a *unit* or an authority, by default this client's, must or may do now, the most urgent first."""
        return self._read_typed(routes.TASKS, {"lang": lang}, unit=unit or self.unit)

    @_noting_remedy()
    def upload(
        self,
        file: str | os.PathLike[str] | bytes,
        subject: str,
        *,
        name: str | None = None,
        criterion: str | None = None,
        onbehalfof: str | None = None,
    ) -> EvidenceV3:
        """
        Upload a file for the year *subject*, and return the ``Evidence`` with which an event cites it.

        *file* is a path, or the content together with a *name*. Without a *name*, the citation gets a neutral
        one, because it stays in the log. Raise ``RejectError`` if the file is refused.
        An upload has no outbox: after a ``RetryError``, repeat the call, which resumes it.
        """
        identity = self._identity.after_rotation()
        store = EvidenceClient(
            self._url,
            identity.need("origin"),
            identity.need("kid"),
            identity.key(),
            patience=self._upload_patience,
            proof=self._proof,
        )
        store.transport = self._transport
        store.timeout = self._timeout + _RESPONSE_SECONDS
        return upload(
            store,
            File(file, name),
            unit=onbehalfof or self.unit,
            subject=subject,
            criterion=criterion,
            wait=self._timeout,
        )

    @overload
    def follow[EventT: EventData](
        self,
        kind: type[EventT],
        /,
        *,
        after: str | int = ...,
        clusters: Collection[str] = ...,
        units: Collection[str] = ...,
        wait: bool = ...,
    ) -> Iterator[FeedEvent[EventT]]: ...

    @overload
    def follow(
        self,
        *types: type[EventData],
        after: str | int = ...,
        clusters: Collection[str] = ...,
        units: Collection[str] = ...,
        wait: bool = ...,
    ) -> Iterator[FeedEvent[Any]]: ...

    def follow(
        self,
        *types: type[EventData],
        after: str | int = "0",
        clusters: Collection[str] = (),
        units: Collection[str] = (),
        wait: bool = True,
    ) -> Iterator[FeedEvent[Any]]:
        """
        Yield the recorded events after a cursor, in order; only those of *types*, if any are given.

        If *wait* is true, wait for new events and through outages, until the client is closed. Otherwise stop
        at the end of the feed, which an event reaches a moment after its receipt.

        Raise ``UnreadableEventError`` for an event of *types* for which this release has no model.
        """
        wanted = FeedFilter([kind.word() for kind in types], clusters, units)
        with (
            _noting_remedy(),
            Feed(self._url, proof=self._proof, transport=self._transport) as feed,
        ):
            feed.trail = self.trail
            self._feeds.add(feed)
            on_cancellation(feed.close)
            try:
                for event in feed.follow(
                    after, wanted=wanted, wait=wait, on_retry=_raise_if_untrusted
                ):
                    if types and not isinstance(event.data, EventData):
                        raise UnreadableEventError(event)
                    yield event
            finally:
                self._feeds.discard(feed)

    def _await_own_events(self, door: DoorClient) -> bool:
        """Wait until the site shows the events that this client has published, and return whether it does."""
        deadline = time.monotonic() + self._timeout
        written = self._written_position
        while self._read_position < written and time.monotonic() < deadline:
            # The wanted route may answer 404, which has no position, until the site has caught up.
            self._read_position = fetch_document(door, "/v1/clusters", {})["position"]
            if self._read_position >= written:
                break
            if (end := door.status()["position"]) < written:
                # A restore has shortened the log, so the site would never get there.
                written = self._written_position = end
            pause(4 * _POLL_SECONDS)
        return self._read_position >= written

    @_noting_remedy()
    def _read_typed[DataT](
        self, route: Route[DataT], query: Mapping[str, str | int], **parts: str
    ) -> DataT:
        path = route.path(**parts)
        reading = self.read(path, **query)
        if not reading.is_current:
            raise SiteBehindError(path)
        return route.parse(path, reading.document)

    def _open_door(self, seconds: float) -> DoorClient:
        door = DoorClient(self._url, proof=self._proof, transport=self._transport)
        door.deadline = time.monotonic() + seconds + _RESPONSE_SECONDS
        return door

    @contextmanager
    def _open_sender(self, seconds: float) -> Iterator[PublisherClient]:
        identity = self._identity.after_rotation()
        sender = identity.client_with(
            partial(self._open_door, seconds), wait=math.ceil(self._timeout)
        )
        sender.trusts_receipts = True
        sender.sleep = pause
        with closing(sender.door):
            yield sender

    def _note_result(self, sender: PublisherClient, item: Item, delay: str | None) -> Result:
        """Return an item's result, and remember its position for :meth:`read`."""
        hold = sender.held_back.get(item.service)
        if delay is not None:
            hold = Hold(delay, delay)
        result = result_of(item, sender.outbox.blocker_of(item), hold)
        if isinstance(result, Recorded):
            self._written_position = max(self._written_position, result.position)
        return result


def _checked_step(event: EventData, subject: str, attributes: Attributes | None = None) -> Outgoing:
    attributes = attributes or {}
    check_attributes("rehearse", attributes)
    outgoing = Outgoing.of(type_name(event), subject, event, **attributes)
    outgoing.check()
    return outgoing


def _with_plain_texts(trial: Trial) -> Trial:
    return replace(trial, reason=str(trial.reason), not_checked=tuple(map(str, trial.not_checked)))


def check_attributes(method: str, attributes: Attributes) -> None:
    """Refuse an unknown keyword, and an empty ID, which ``PublisherClient`` would replace with a random one."""
    known = Attributes.__optional_keys__
    for name in attributes.keys() - known:
        message = f"{method}() got an unexpected keyword argument {name!r}; an event has {', '.join(sorted(known))}"
        raise TypeError(message)
    if attributes.get("event_id") == "":
        fault = FormFault(
            Code.SCHEMA_INVALID,
            "/id",
            '""',
            "event_id đang trống; hãy điền mã, hoặc bỏ tham số này",
            "event_id is empty; give an ID, or omit the argument",
        )
        raise FormFaultsError([fault])


def type_name(event: object) -> str:
    """Return the type without its version, so that the event is sent as the oldest version that holds it."""
    if not isinstance(event, EventData):
        message = f"expected an event such as thidua.events.ReportSubmitted(...), given {type(event).__name__}"
        raise TypeError(message)
    return event.TYPE.rpartition(".")[0]


def _deliver(sender: PublisherClient, item: Item, deadline: float) -> str | None:
    """Send the outbox once, unless another worker sends *item* first. Return the error that prevented it, if any."""
    while sender.outbox.item(item.n).is_unsent:
        sender.wait = max(0, math.ceil(deadline - time.monotonic()))
        try:
            sender.send_once(item.service)
        except LockedError:
            if time.monotonic() >= deadline:
                return _ANOTHER_WORKER
            pause(_POLL_SECONDS)
        except RetryError as error:
            return str(error)
        else:
            break
    return None


def _raise_if_untrusted(error: FeedUnavailableError) -> None:
    if isinstance(error.__cause__, CertificateError):
        raise error
