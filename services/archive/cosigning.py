"""
Collection of cosignatures from witnesses, which are independent servers that confirm that the log only grows.

Each witness receives a proof that the latest checkpoint extends the last one that it saw.
"""

import asyncio
from http import HTTPStatus
from typing import Final

import httpx
import structlog

from thidua.network import failure_reason
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.witness import SIZE_TYPE, write_request
from thidua_server.service.background import BackgroundTask
lazy from services.archive.store import Archive, SealedLog
lazy from thidua.tlog.notes import Checkpoint
lazy from thidua.tlog.policy import Policy

log = structlog.get_logger(__name__)

POLL_SECONDS: Final = 10.0
RESPONSE_TIMEOUT_SECONDS: Final = 10.0
EXCHANGE_TIMEOUT_SECONDS: Final = 30.0
"""The limit for a whole exchange, because the other timeout starts again with every byte."""
MAX_ATTEMPTS: Final = 3
DAY_SECONDS: Final = 86_400.0


class WitnessPoller:
    """
    A client that asks independent servers (witnesses) how much of the log they have seen.

    The attribute ``seen_sizes`` holds the log size that each responding witness has seen, and ``diverged``
    lists the witnesses that have seen a different history.

    The attribute ``ahead`` lists the witnesses that have seen more than the archive contains. If there are
    any, the archive was restored from an old copy or forked. It must not continue until an operator has
    investigated.
    """

    def __init__(self, archive: SealedLog, policy: Policy, client: httpx.AsyncClient) -> None:
        self.archive = archive
        self.policy = policy
        self.ahead: dict[str, int] = {}
        self.seen_sizes: dict[str, int] = {}
        self.diverged: set[str] = set()
        self._client = client
        self._seen: dict[str, int] = {}

    @property
    def largest_log_size_seen_by_witnesses(self) -> int:
        """The largest log size that an independent server (witness) has seen beyond the archive's end, or 0 if none has."""
        return max(self.ahead.values(), default=0)

    async def query_witnesses(self) -> dict[str, str]:
        """
        Ask the independent servers that countersign the log (witnesses) how much of it they have seen.

        This submits the latest checkpoint to them, before anything is written. Return each witness's
        signature line by name, omitting witnesses that have seen more than the archive contains. The
        signatures are not stored.
        """
        checkpoint = self.archive.checkpoint()
        if checkpoint is None:
            return {}
        bare = checkpoint.only([checkpoint.origin])
        urls = dict(self._witness_urls())
        lines = await asyncio.gather(
            *(self._submit_checkpoint(name, url, bare) for name, url in urls.items())
        )
        return {name: line for name, line in zip(urls, lines, strict=True) if line is not None}

    async def close(self) -> None:
        """Close the HTTP client."""
        await self._client.aclose()

    def _witness_urls(self) -> list[tuple[str, str]]:
        return [item for item in self.policy.urls.items() if item[0] in self.policy.witnesses]

    async def _submit_checkpoint(self, name: str, url: str, checkpoint: Checkpoint) -> str | None:
        files = self.archive.tile_folder(checkpoint.size)
        for _ in range(MAX_ATTEMPTS):
            old = self._seen.get(name, 0)
            body = await asyncio.to_thread(write_request, files, checkpoint, old)
            try:
                async with asyncio.timeout(EXCHANGE_TIMEOUT_SECONDS):
                    response = await self._client.post(
                        f"{url.rstrip('/')}/add-checkpoint",
                        content=body,
                        timeout=RESPONSE_TIMEOUT_SECONDS,
                    )
            # A mistyped port raises no HTTPError, and must not stop the other witnesses.
            except (httpx.HTTPError, httpx.InvalidURL, ExceptionGroup, TimeoutError) as error:
                log.warning("witness_away", witness=name, error=failure_reason(error))
                return None
            response_text = response.text.strip()
            if response.status_code == HTTPStatus.OK:
                self.seen_sizes[name] = checkpoint.size
                self._seen[name] = checkpoint.size
                self.ahead.pop(name, None)
                return response.text
            is_size = response.headers.get("content-type", "").startswith(SIZE_TYPE)
            if (
                response.status_code == HTTPStatus.CONFLICT
                and is_size
                and response_text.isdecimal()
            ):
                seen = self.seen_sizes[name] = int(response_text)
                if seen == old:
                    self.diverged.add(name)
                if seen > checkpoint.size or seen == old:
                    self.ahead[name] = seen
                    if seen != old and self.archive.has_peers:
                        # Another host was faster. The gate still closes if the log in Redis is shorter too.
                        log.info("witness_ahead", witness=name, seen=seen, ours=checkpoint.size)
                    else:
                        log.critical(
                            "witness_saw_another_log", witness=name, seen=seen, ours=checkpoint.size
                        )
                    return None
                self._seen[name] = seen
                continue
            if response.status_code == HTTPStatus.UNPROCESSABLE_ENTITY:
                self.diverged.add(name)
                if old == checkpoint.size:
                    # Same size, different history: continuing would fork the log that the witness has seen.
                    self.seen_sizes[name] = self.ahead[name] = old
            log.critical("witness_refused", witness=name, status=response.status_code)
            return None
        return None


class CosignatureCollector(WitnessPoller):
    """A client that asks independent servers (witnesses) to sign the log's checkpoints, and stores their signatures."""

    def __init__(self, archive: Archive, policy: Policy, client: httpx.AsyncClient) -> None:
        super().__init__(archive, policy, client)
        self._final_size: int | None = None
        self._idle_seconds = 0.0
        self.task = BackgroundTask("witnesses", self._collect_if_due, POLL_SECONDS)
        self._writer_archive = archive

    async def collect(self, checkpoint: Checkpoint) -> Checkpoint:
        """Ask all witness servers to sign a checkpoint of the log, then store and return it with the signatures received."""
        urls = dict(self._witness_urls())
        bare = checkpoint.only([checkpoint.origin])
        lines = await asyncio.gather(
            *(self._submit_checkpoint(name, url, bare) for name, url in urls.items())
        )
        cosigned = checkpoint
        for name, line in zip(urls, lines, strict=True):
            if line is None:
                continue
            try:
                cosigned = cosigned.cosigned(line, self.policy.witnesses[name])
            except ArchiveFaultError as error:
                log.warning("witness_signed_wrongly", witness=name, reason=str(error))
        if cosigned != checkpoint:
            await asyncio.to_thread(self._writer_archive.store_cosigned_checkpoint, cosigned)
        quorum = self.policy.check(cosigned)
        level = log.info if quorum.reached else log.warning
        level(
            "checkpoint_cosigned",
            size=checkpoint.size,
            by=len(quorum.cosigned),
            final=quorum.reached,
        )
        return cosigned

    async def _collect_if_due(self) -> None:
        """
        Ask the witness servers to sign the latest checkpoint, unless enough of them have signed it.

        While the log is idle, the signatures are renewed daily.
        """
        self._idle_seconds += POLL_SECONDS
        checkpoint = self._writer_archive.checkpoint() if self._writer_archive.is_writer else None
        if checkpoint is not None and (
            checkpoint.size != self._final_size or self._idle_seconds >= DAY_SECONDS
        ):
            is_final = self.policy.check(await self.collect(checkpoint)).reached
            self._final_size, self._idle_seconds = checkpoint.size if is_final else None, 0.0
