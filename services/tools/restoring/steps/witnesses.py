"""
A check before a restore that the backup is not missing any log entries.

It asks the witnesses, which are independent servers that keep track of the log's length and hash.
"""

import base64
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from http import HTTPStatus
from pathlib import Path

import httpx

from services.archive.cosigning import RESPONSE_TIMEOUT_SECONDS, WitnessPoller
from services.archive.store import SealedLog
from thidua.errors import RetryError, StopError
from thidua.language import both, concat, english
from thidua.network import AsyncTransport
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.policy import NONE, Policy


class EntriesLostError(StopError):
    """A witness has seen more log entries than the backup contains; nothing was written."""

    remedy = both(
        "Tìm bản sao lưu mới hơn, hoặc bản lưu trữ do các tỉnh giữ (docs/vi/van-hanh/khoi-phuc.md). Không còn bản nào: --accept-loss.",
        "Find a newer backup, or a province's copy of the archive (docs/operate/recover.md). If there is none, use --accept-loss.",
    )

    def __init__(self, ours: int, seen: Mapping[str, int]) -> None:
        most = max(seen.values())
        names = ", ".join(f"{name} {size}" for name, size in sorted(seen.items()))
        positions = f"{ours + 1}" if most == ours + 1 else f"{ours + 1}–{most}"
        super().__init__(
            concat(
                both("mất các vị trí", "positions lost"),
                f": {positions}; ",
                both("nhân chứng đã thấy", "witnesses have seen"),
                f": {names}",
            )
        )
        self.ours = ours
        self.most = most


class WitnessesUnreachableError(RetryError):
    """An error raised when too few witnesses responded to confirm that the backup contains the whole log."""

    remedy = both(
        "Họ có thể đã thấy nhiều hơn. Hỏi lại sau, hoặc --accept-loss.",
        "They may have seen more. Try again later, or use --accept-loss.",
    )

    def __init__(self, silent: tuple[str, ...]) -> None:
        super().__init__(
            both("nhân chứng không trả lời", "do not answer", en_alone="witnesses do not answer")
            + f": {', '.join(silent)}"
        )


@dataclass(frozen=True, slots=True)
class WitnessResponses:
    """The witnesses, grouped by response: those that confirmed the backup, saw a longer log, or did not respond."""

    vouching: tuple[str, ...]
    beyond: Mapping[str, int]
    silent: tuple[str, ...]


async def query_witnesses(
    backup: Path, policy: Policy, size: int, transport: httpx.AsyncBaseTransport | None = None
) -> WitnessResponses:
    """
    Ask every witness (an independent server that tracks the log) to confirm the backup, and group the responses.

    The argument *size* is the number of entries to be restored. Raise :class:`ArchiveFaultError` if a witness
    has seen different entries, which means that the log has forked.
    """
    archive = SealedLog(backup)
    async with httpx.AsyncClient(transport=transport or AsyncTransport()) as client:
        poller = WitnessPoller(archive, policy, client)
        lines = await poller.query_witnesses()
    if poller.diverged:
        names = ", ".join(sorted(poller.diverged))
        raise ArchiveFaultError(
            english(f"witness {names}", vi_alone=f"nhân chứng {names}"),
            english("this history", vi_alone="lịch sử này"),
            both("lịch sử khác", "another one"),
        )
    checkpoint = archive.checkpoint()
    vouching = []
    for name, line in lines.items():
        # Only a valid cosignature proves that the witness saw nothing later, because the connection is not
        # trusted. Any other response counts as no response.
        with suppress(ArchiveFaultError):
            if checkpoint is not None:
                checkpoint.cosigned(line, policy.witnesses[name])
                vouching.append(name)
    within = {name for name, seen in poller.ahead.items() if seen <= size}
    beyond = {name: seen for name, seen in poller.ahead.items() if seen > size}
    silent = policy.witnesses.keys() - set(vouching) - within - beyond.keys()
    return WitnessResponses(tuple(sorted(vouching)), beyond, tuple(sorted(silent)))


async def read_witnesses(backup: Path, policy: Policy, size: int) -> WitnessResponses:
    """Ask the witnesses how many entries they have seen, without changing them. None can vouch that way."""
    checkpoint = SealedLog(backup).checkpoint()
    seen: dict[str, int] = {}
    if checkpoint is not None:
        # No proof can follow the size 0, so a witness refuses this, and says its own size unless that is 0.
        proof = base64.b64encode(checkpoint.root).decode()
        request = f"old 0\n{proof}\n\n{checkpoint.only([checkpoint.origin]).note}"
        async with httpx.AsyncClient(transport=AsyncTransport()) as client:
            for name, url in policy.urls.items():
                with suppress(httpx.HTTPError, ValueError):
                    response = await client.post(
                        f"{url.rstrip('/')}/add-checkpoint",
                        content=request,
                        timeout=RESPONSE_TIMEOUT_SECONDS,
                    )
                    if response.status_code == HTTPStatus.CONFLICT:
                        seen[name] = int(response.text)
                    elif response.status_code == HTTPStatus.UNPROCESSABLE_ENTITY:
                        seen[name] = 0
    beyond = {name: entries for name, entries in seen.items() if entries > size}
    return WitnessResponses((), beyond, tuple(sorted(policy.witnesses.keys() - seen.keys())))


def check_no_entries_lost(answers: WitnessResponses, policy: Policy, size: int) -> None:
    """
    Raise an error unless the witnesses (independent servers that track the log) confirm that the backup is complete.

    Raise :class:`EntriesLostError` if a witness has seen more than *size* log entries. Raise
    :class:`WitnessesUnreachableError` if too many witnesses did not respond, because those witnesses could have
    signed a longer log without the others.
    """
    if answers.beyond:
        raise EntriesLostError(size, answers.beyond)
    if policy.quorum != NONE and policy.suffices(set(answers.silent)):
        raise WitnessesUnreachableError(answers.silent)
