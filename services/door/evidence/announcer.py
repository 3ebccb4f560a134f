"""
Publication of ``evidence-stored`` for each uploaded file, and of ``evidence-checked`` for its signatures.

An event is signed with the door's key and is queued for the ``units`` service like any other. Its bytes
depend only on the file's usage record and on the previous event signed with that key. A retry after a crash
therefore produces the same event, and the log records it once.

The doors of several hosts share the key but no lock. Each reads the key's last event, then reads the log,
and only then decides what to publish. If another door publishes first, the event no longer follows the
key's last one, so the judge drops it without a log entry and the decision is taken again.
"""

import asyncio
import fcntl
import json
import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime
from operator import attrgetter
from pathlib import Path
from typing import Any, Final, Literal

import structlog

from services.common.failing_items import FailingItems
from services.door.admission import AuthenticatedEvent, NotAdmittedError
from services.door.evidence.citations import FileCitationIndex
from services.door.evidence.recheck import PdfRecheckRequest, PdfRecheckResult
from services.door.evidence.store import FileUsageRecord, StoreFullError, StoreUnavailableError
from thidua.client.door_client import Publisher
from thidua.clock import from_ms, to_ms
from thidua.contracts import EventData, event_of, taken_by
from thidua.contracts.base import EvidenceV2
from thidua.contracts.units import (
    EvidenceChecked,
    EvidenceDeleted,
    EvidenceStoredV2,
    SignatureCheck,
)
from thidua.deciding.derived_events import derived_id
from thidua.deciding.log_index import service_source
from thidua.signing import SigningKey, header_of, parse_jws
from thidua.signing.chain_head import ChainHead
lazy from services.door.door import Door
lazy from services.door.evidence.signatures import SignatureReader
lazy from thidua.log import Entry

log = structlog.get_logger(__name__)

SOURCE: Final = service_source("door")
PAGE: Final = 1000
WAIT_SECONDS: Final = 10.0
UseKey = tuple[str, str, str]
"""The subject, unit and file hash that identify one ``evidence-stored`` event."""


class EvidenceEventPublisher:
    """
    The publisher of events for stored evidence files. It submits them in order, one at a time.

    ``recorded`` maps the announced files to their log positions, and ``refused`` maps refused ones to their
    refusal codes. ``changed_files`` maps the hashes of stored or deleted files to the last such position,
    until the reader of the store removes them.
    """

    def __init__(
        self, door: Door, key: SigningKey, folder: Path, signatures: SignatureReader
    ) -> None:
        self._door = door
        self._key = key
        self._signatures = signatures
        self._lock = folder / "announcing.lock"
        self._position = 0
        self._sent: str | None = None
        self._warned_no_key = False
        self._attempts: dict[UseKey, int] = {}
        self._request = PdfRecheckRequest(folder)
        self._recheck: tuple[list[FileUsageRecord], PdfRecheckResult] | None = None
        self._summarised: set[UseKey] = set()
        self._verdicts: dict[UseKey, tuple[SignatureCheck, ...]] = {}
        self._verdict_events: dict[UseKey, int] = {}
        self.recorded: dict[UseKey, int] = {}
        self.refused: dict[UseKey, str] = {}
        self.changed_files: dict[str, int] = {}
        self.cited = FileCitationIndex()
        self._tombstones: set[tuple[UseKey, int]] = set()
        self._reading = asyncio.Lock()
        self._unread_new = FailingItems["FileUsageRecord"](attrgetter("id"))
        self._unread_stored = FailingItems["FileUsageRecord"](attrgetter("id"))

    def allow_retry(self, key: UseKey) -> None:
        """
        Forget that the event announcing a file was refused, so that the event is sent again.

        The reason for the refusal may no longer apply.
        """
        self.refused.pop(key, None)

    async def publish_events_for_new_files(self, uses: list[FileUsageRecord]) -> None:
        """
        Publish an ``evidence-stored`` event for each of the given files that the log does not mention yet.

        Stop early if an event is neither accepted nor refused, because the next event depends on it.
        """
        await self.read_new_entries()
        todo = self._unread_new.in_turn(use for use in uses if self._is_unannounced(use))
        if not todo:
            return
        kid = self._registered_key_id()
        if kid is None:
            if not self._warned_no_key:
                log.warning("evidence_key_unregistered", owner=SOURCE)
            self._warned_no_key = True
            return
        self._warned_no_key = False
        with _try_signing_lock(self._lock) as acquired:
            if acquired:
                for use in todo:
                    if not await self._publish_file_stored_event(use, kid):
                        return
                    await self.read_new_entries()

    def _is_unannounced(self, use: FileUsageRecord) -> bool:
        return not (
            use.key in self.recorded or use.key in self.refused or self.must_file_be_deleted(use)
        )

    def is_taken_down(self, subject: str, sha256: str) -> bool:
        """Return whether the supervising authority has ordered the removal of an evidence file."""
        registry = self._door.registries.registry(subject.partition("/")[0])
        return registry is not None and sha256 in registry.files_taken_down

    def must_file_be_deleted(self, use: FileUsageRecord) -> bool:
        """Return whether an uploaded file must be deleted: the authority ordered its removal, or the log lists it as deleted."""
        return (use.key, use.at_ms) in self._tombstones or self.is_taken_down(
            use.subject, use.sha256
        )

    async def delete(self, use: FileUsageRecord, remove: Callable[[FileUsageRecord], None]) -> bool:
        """
        Record in the log that an upload is deleted, then call *remove* to delete it. Return ``False`` if a retry is needed.

        In this order, the log never lists a file that is gone. If the log does not list the upload, nothing
        is recorded.
        """
        with _try_signing_lock(self._lock) as acquired:
            if not acquired:
                return False
            kid = self._registered_key_id()
            head = await self._catch_up_to_chain_head(kid)
            if self._is_unannounced(use):
                # Its announcement may be on its way to the log.
                return False
            if use.key in self.recorded and (use.key, use.at_ms) not in self._tombstones:
                data = EvidenceDeleted(
                    unit=use.unit, sha256=use.sha256, uploaded=from_ms(use.at_ms)
                )
                identity = ("deleted", *use.key, str(self._attempts.get(use.key, 0)))
                if kid is None or not await self._publish(data, use, kid, head, identity):
                    return False
                await self.read_new_entries()
                if use.key in self.recorded:
                    return False
            await asyncio.to_thread(remove, use)
            self.refused.pop(use.key, None)
            return True

    async def _publish_file_stored_event(self, use: FileUsageRecord, kid: str) -> bool:
        """Submit the event for one file unless the log has it, and return whether the next file may follow."""
        if not self._is_unannounced(use):
            return True
        name = f"{use.sha256[:16]}.{use.kind}"
        evidence = EvidenceV2(sha256=use.sha256, bytes=use.size, name=name)
        try:
            signatures = await asyncio.to_thread(self._signatures.read_signatures, use)
        except (StoreUnavailableError, StoreFullError) as error:
            # The storage task reports an outage. The file is announced once it can be read again.
            _move_back(self._unread_new, use, error)
            return False
        except FileNotFoundError:
            # Another door has deleted the file, or is about to put it back.
            return True
        head = await self._catch_up_to_chain_head(kid)
        if not self._is_unannounced(use):
            return True
        states = (
            None if signatures is None else tuple(signature.check.state for signature in signatures)
        )
        stored = EvidenceStoredV2(unit=use.unit, evidence=evidence, signatures=states)
        data = taken_by(stored, self._door.registries.judge_version("units"))
        attempt = str(self._attempts.get(use.key, 0))
        return await self._publish(data, use, kid, head, ("evidence", *use.key, attempt))

    async def publish_next_signature_check(self, uses: list[FileUsageRecord]) -> None:
        """
        Validate the digital signatures of one stored PDF, and publish the result unless the log already has it.

        The PDF is either one for which the log has only a summary of the signatures, or one that the operator
        asked to have checked again. Handling one PDF at a time keeps new uploads from waiting.
        """
        is_recordable = self._door.registries.judge_version("units") >= EvidenceChecked.SINCE
        if self._recheck is None and self._request.is_pending():
            pdfs = [use for use in uses if use.kind == "pdf" and use.key in self.recorded]
            self._recheck = (
                pdfs if is_recordable else [],
                PdfRecheckResult(recordable=is_recordable),
            )
        kid = self._registered_key_id()
        if is_recordable and kid is not None:
            await self._check_next_pdf(uses, kid)
        if self._recheck is not None and not self._recheck[0]:
            self._request.finish(self._recheck[1])
            self._recheck = None

    async def _check_next_pdf(self, uses: list[FileUsageRecord], kid: str) -> None:
        summarised = [use for use in uses if use.key in self._summarised]
        requested = [] if self._recheck is None else self._recheck[0]
        queue = self._unread_stored.in_turn((*summarised, *reversed(requested)))
        if not queue:
            return
        use = queue[0]
        # The file may have been deleted since the request.
        outcome = await self._publish_signature_check_event(use, kid) if use in uses else None
        if outcome == "retry":
            return
        if use in summarised:
            self._summarised.discard(use.key)
        elif self._recheck is not None:
            requested.remove(use)
            result = self._recheck[1]
            result.checked += outcome in {"same", "changed"}
            result.changed += outcome == "changed"
            result.skipped += outcome == "skipped"

    async def _publish_signature_check_event(
        self, use: FileUsageRecord, kid: str
    ) -> Literal["same", "changed", "skipped", "retry"]:
        with _try_signing_lock(self._lock) as acquired:
            if not acquired:
                return "retry"
            try:
                signatures = await asyncio.to_thread(self._signatures.read_signatures, use)
            except (StoreUnavailableError, StoreFullError) as error:
                _move_back(self._unread_stored, use, error)
                return "retry"
            except FileNotFoundError:
                return "skipped"
            if signatures is None:
                # The machine was too busy to read them.
                return "retry"
            checks = tuple(signature.check for signature in signatures)
            head = await self._catch_up_to_chain_head(kid)
            if use.key not in self.recorded:
                return "skipped"
            known = self._verdicts.get(use.key)
            if checks == known:
                return "same"
            if known is None and not checks:
                # The file was stored before judge version 2 and is unsigned: no page would change.
                return "same"
            data = EvidenceChecked(unit=use.unit, sha256=use.sha256, signatures=checks)
            attempt = str(self._verdict_events.get(use.key, 0))
            if not await self._publish(data, use, kid, head, ("verdict", *use.key, attempt)):
                return "retry"
            await self.read_new_entries()
            return "changed" if checks == self._verdicts.get(use.key) else "skipped"

    async def _catch_up_to_chain_head(self, kid: str | None) -> ChainHead:
        """Return the key's last event, having read the log at least as far as that event."""
        chain = "" if kid is None else await self._door.log.chain(f"units/{kid}")
        await self.read_new_entries()
        seq, _, last = chain.partition(" ")
        return ChainHead(int(seq), last) if seq else ChainHead()

    async def _publish(
        self,
        data: EventData,
        use: FileUsageRecord,
        kid: str,
        head: ChainHead,
        identity: tuple[str, ...],
    ) -> bool:
        """
        Submit an event about a file, with an id derived from *identity*, and return whether it reached the log.

        The next event cannot be signed until it has, because each event contains the hash of the previous
        one.
        """
        publisher = Publisher(self._door.origin, SOURCE, kid, self._key, {"units": head})
        event_id = str(derived_id("\0".join((self._door.origin, *identity))))
        moment = from_ms(use.at_ms)
        jws = publisher.sign(
            data.TYPE,
            use.subject,
            data.model_dump(mode="json", exclude_none=True),
            time=moment,
            event_id=event_id,
        )
        event_hash = parse_jws(jws).hash
        if self._sent != event_hash:
            event = AuthenticatedEvent(
                hash=event_hash,
                kid=kid,
                jws=jws.encode(),
                service="units",
                subject=use.subject,
                type=data.TYPE,
                id=event_id,
                seq=head.seq + 1,
                publisher="door",
                time=moment,
            )
            try:
                # A sandbox log uses the given arrival time, which must not be earlier than its clock.
                [rejection] = await self._door.store_in_inboxes(
                    [(event, self._door.recent.clock_ms)]
                ) or [None]
            except NotAdmittedError as error:
                rejection = error
            if rejection is not None:
                log.info("evidence_not_admitted", code=str(rejection.code))
                return False
            self._sent = event_hash
        offset = await self._door.log.offset("units")
        await self._door.outcomes.wait_for_outcomes([event_hash], WAIT_SECONDS)
        is_logged = event_hash in await self._door.log_reader.find_positions([event_hash])
        answered = is_logged or self._door.outcomes.find_unlogged_response(event_hash) is not None
        # A failover may lose the queued event. Do not queue copies, though, while the judge is not working.
        if (
            answered
            or await self._door.log.pending("units") == 0
            or await self._door.log.offset("units") != offset
        ):
            self._sent = None
        return is_logged

    def _registered_key_id(self) -> str | None:
        spki = self._key.verifying_key.spki
        for key in self._door.registries.list_owner_keys(SOURCE):
            if key.spki == spki and key.status == "active":
                return key.kid
        return None

    async def read_new_entries(self) -> None:
        """Read new log entries, and note which evidence files they record, refuse, cite or delete."""
        async with self._reading:
            await self._door.log_reader.catch_up()
            await self._read_log_pages()

    async def _read_log_pages(self) -> None:
        until = self._door.recent.position
        while self._position < until:
            page = await self._door.log.read(self._position, min(PAGE, until - self._position))
            keys = self._door.registries.list_owner_keys(SOURCE)
            prefixes = tuple(f"{header_of(key.alg, key.kid)}.".encode() for key in keys)
            for entry in page:
                if entry.jws is not None and entry.jws.startswith(prefixes):
                    self._apply_entry(entry)
                else:
                    self.cited.apply_entry(entry)
                self._position = entry.position

    def _apply_signature_check(self, entry: Entry, subject: str, data: dict[str, Any]) -> None:
        key = (subject, data["unit"], data["sha256"])
        self._summarised.discard(key)
        self._verdict_events[key] = self._verdict_events.get(key, 0) + 1
        if entry.refused is None:
            self._verdicts[key] = tuple(SignatureCheck(**fields) for fields in data["signatures"])

    def _apply_file_deletion_event(self, entry: Entry, subject: str, data: dict[str, Any]) -> None:
        key = (subject, data["unit"], data["sha256"])
        self.changed_files[data["sha256"]] = entry.position
        # A later upload of the same file needs new event ids.
        self._attempts[key] = self._attempts.get(key, 0) + 1
        if entry.refused is None:
            self._tombstones.add((key, to_ms(datetime.fromisoformat(data["uploaded"]))))
            self.recorded.pop(key, None)
            self._summarised.discard(key)
            self._verdicts.pop(key, None)

    def _apply_entry(self, entry: Entry) -> None:
        payload: dict[str, Any] = json.loads(parse_jws(entry.jws or b"").payload)
        if payload["type"] == EvidenceChecked.TYPE:
            self._apply_signature_check(entry, payload["subject"], payload["data"])
        if payload["type"] == EvidenceDeleted.TYPE:
            self._apply_file_deletion_event(entry, payload["subject"], payload["data"])
        if event_of(payload["type"]) is not EvidenceStoredV2:
            return
        data = payload["data"]
        key = (payload["subject"], data["unit"], data["evidence"]["sha256"])
        self.changed_files[data["evidence"]["sha256"]] = entry.position
        if entry.refused is None:
            self.recorded[key] = entry.position
            if data.get("signatures") == []:
                self._verdicts[key] = ()
            elif data["evidence"]["name"].endswith(".pdf"):
                self._summarised.add(key)
            self.refused.pop(key, None)
        else:
            self._attempts[key] = self._attempts.get(key, 0) + 1
            self.refused[key] = str(entry.refused["code"])
            log.warning("evidence_refused", position=entry.position, code=self.refused[key])


def _move_back(
    failing: FailingItems[FileUsageRecord], use: FileUsageRecord, error: Exception
) -> None:
    if failing.move_back(use, type(error).__name__):
        log.warning("evidence_not_read", upload=use.id, error=str(error))


@contextmanager
def _try_signing_lock(lock: Path) -> Iterator[bool]:
    """Try to take this host's lock on the door's key, which avoids futile races, and yield whether it was acquired."""
    descriptor = os.open(lock, os.O_RDWR | os.O_CREAT, 0o600)
    try:
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            yield False
        else:
            yield True
    finally:
        os.close(descriptor)
