"""The creation of a new log: its keys on disk, its genesis entries in Redis and the record of both."""

import asyncio
import json
from contextlib import closing
from pathlib import Path
from typing import Final

import typer

from services.common.installation.home_folder import (
    CHECKPOINT_KEY,
    POLICY_FILE,
    RECORD,
    load_or_create_key,
)
from services.common.installation.partition import configured_names, require_default_partition
from services.common.installation.redis_connection import ANSWER_SECONDS
from services.common.installation.suggestions import operator_command, with_commands
from thidua.atomic_files import write_whole
from thidua.cli.answers import note
from thidua.client.door_client import Publisher
from thidua.client.receipts import DOOR
from thidua.clock import WallClock, from_ms, parse_rfc3339, to_ms
from thidua.contracts import SERVICES, EventData
from thidua.contracts.units import InvitationIssued, LogOpened, RecordingOfficeNamed
from thidua.deciding.genesis import BY, FirstEntry, Founding, first_entries
from thidua.deciding.log_index import id_key, recorded_event
from thidua.errors import ThiduaError
from thidua.file_presence import exists
from thidua.language import both, concat
from thidua.log import FirstEntries, Names, write_recorded
from thidua.release import development_warning
from thidua.signing import Algorithm, parse_jws
from thidua.signing.chain_head import ChainHead
from thidua.tlog.key_fingerprint import key_fingerprint
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy, write_policy
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.commit_point import IDENTITY
from thidua_server.service.object_store import StoreAddress, open_store
from thidua_server.service.settings import Settings
from thidua_server.service.stream_reader import new_client, wait_for_redis

_SET_UP_IDS: Final[dict[type[EventData], str]] = {
    InvitationIssued: "first-invitation",
    RecordingOfficeNamed: "first-office",
}
SIGNING_SERVICES: Final = (*SERVICES, DOOR)
"""The services that sign log entries with their own key; the door signs to confirm stored evidence."""

MAX_GENESIS_ENTRIES: Final = 2 + len(SERVICES) + len(SIGNING_SERVICES)
"""The maximum number of genesis entries: the opening, the authority, the judge versions and the service keys."""


class LogLostError(ThiduaError):
    """A log was initialised from this folder, but Redis no longer contains it."""

    def __init__(self, origin: str, record: Path, command: str | None = None) -> None:
        super().__init__(
            concat(
                f"{origin}: ",
                both(
                    f"đã từng khởi tạo ({record}) nhưng Redis không còn gì; hãy khôi phục, không khởi tạo đè",
                    "the log was initialised before but Redis is empty: restore it; nothing was written",
                ),
                ". ",
                with_commands(both("Hãy chạy:", "Run:"), command or operator_command("recover")),
            )
        )


class CommitPointInUseError(ThiduaError):
    """A new log cannot be initialised, because the commit point already holds one."""

    def __init__(self, address: StoreAddress) -> None:
        restore = operator_command("recover")
        super().__init__(
            f"{address}: "
            + both(
                f"điểm chốt đã có một sổ; hãy khôi phục bằng {restore}, hoặc chọn thư mục trống cho sổ mới",
                f"the commit point already holds a log: restore it with {restore}, or name an empty folder for a new log; nothing was written",
            )
        )


class NotASandboxError(ThiduaError):
    """An error raised when a custom initialisation time is given for a production log. Only a sandbox accepts one."""

    def __init__(self, origin: str) -> None:
        super().__init__(
            f"{origin}: "
            + both(
                "chỉ sổ thử (sandbox/…) được chọn thời điểm khởi tạo",
                "only a sandbox/… log may set its start time",
            )
        )


class LogInUseError(ThiduaError):
    """The log cannot be initialised because it is not empty."""

    def __init__(self, origin: str) -> None:
        super().__init__(
            both(
                f"nhật ký {origin} đã có nội dung, không khởi tạo lại",
                "the log is not empty: nothing was written",
            )
        )


def plan_new_log(
    home: Path, *, origin: str, authority: str, name_vi: str, name_en: str | None, rx_ms: int
) -> Founding:
    """Return the parameters for initialising a new log, creating any missing keys in ``home/keys``."""
    require_default_partition(configured_names().partition)
    keys = home / "keys"
    load_or_create_key(keys / CHECKPOINT_KEY, Algorithm.EDDSA)
    return Founding(
        origin=origin,
        authority=authority,
        name_vi=name_vi,
        name_en=name_en,
        root=load_or_create_key(keys / "root.pem", Algorithm.ES256),
        services={
            service: load_or_create_key(keys / f"{service}.pem", Algorithm.EDDSA)
            for service in SIGNING_SERVICES
        },
        rx_ms=rx_ms,
    )


async def write_genesis_entries(founding: Founding, redis_url: str, *set_up: EventData) -> int:
    """
    Write a new log's first entries and return their number. Raise :class:`LogInUseError` if the log is not empty.

    The events of the *set_up*, such as the first user's invitation, are appended in the same write, so that no
    service has to be running.
    """
    if not founding.is_sandbox and (warning := development_warning()):
        note(both(*warning))
    client = new_client(redis_url)
    try:
        await wait_for_redis(client, seconds=ANSWER_SECONDS)
        entries, head = first_entries(founding)
        for data in set_up:
            entries.append(_sign_set_up_event(founding, head, data))
            head = ChainHead(head.seq + 1, entries[-1].hash)
        first = FirstEntries(
            origin=founding.origin,
            sandbox=founding.is_sandbox,
            entries=[
                (entry.raw, id_key(entry.source, entry.event_id), entry.subject)
                for entry in entries
            ],
            chain=f"units/{founding.root_kid}",
            chain_head=head.text(),
        )
        if not await RedisLog(client, Names(founding.partition)).found(first):
            raise LogInUseError(founding.origin)
    finally:
        await client.aclose()
    return len(entries)


def _sign_set_up_event(founding: Founding, head: ChainHead, data: EventData) -> FirstEntry:
    """
    Build the log entry for an event of the set-up, exactly as the units service would write it.

    Verifiers check this entry like any other.
    """
    source = f"/authorities/{founding.authority}"
    event_id = _SET_UP_IDS[type(data)]
    root = Publisher(founding.origin, source, founding.root_kid, founding.root, {"units": head})
    jws = root.sign(
        data.TYPE,
        founding.authority,
        data.model_dump(mode="json"),
        time=from_ms(founding.rx_ms),
        event_id=event_id,
    )
    raw = write_recorded(founding.rx_ms, f"units/{founding.judges}", jws.encode())
    return FirstEntry(raw, founding.authority, source, event_id, parse_jws(jws).hash)


async def existing_log_name(redis_url: str) -> str | None:
    """Return the name of the log in Redis, or ``None`` if none has been initialised."""
    client = new_client(redis_url)
    try:
        await wait_for_redis(client, seconds=ANSWER_SECONDS)
        return (await RedisLog(client, Names()).meta()).get("origin")
    finally:
        await client.aclose()


def write_genesis_record(
    home: Path, origin: str, entries: int, root_kid: str, root_spki: str
) -> str:
    """Write the genesis record and the policy file to *home*, and return the record's JSON text."""
    archive_key = load_or_create_key(home / "keys" / CHECKPOINT_KEY, Algorithm.EDDSA)
    policy = Policy(NoteSigner(origin, archive_key).public, root_spki=root_spki)
    write_whole(home / POLICY_FILE, write_policy(policy).encode())
    record = json.dumps(
        {
            "origin": origin,
            "entries": entries,
            "root_kid": root_kid,
            "root_spki": root_spki,
            "archive_vkey": policy.log.vkey,
            "key_fingerprint": key_fingerprint(policy),
            "keys": str(home / "keys"),
        },
        ensure_ascii=False,
        indent=1,
    )
    write_whole(home / RECORD, f"{record}\n".encode())
    return record


async def recreate_genesis_record(home: Path, redis_url: str) -> None:
    """Recreate the genesis record from the log's first entries, if present, after an interrupted initialisation."""
    client = new_client(redis_url)
    try:
        entries = await RedisLog(client, Names()).read(0, MAX_GENESIS_ENTRIES + len(_SET_UP_IDS))
    finally:
        await client.aclose()
    first = [
        entry
        for entry in entries
        if entry.by == BY
        or (entry.is_recorded and recorded_event(entry).id in _SET_UP_IDS.values())
    ]
    if not first or first[0].position != 1:
        return
    opened = recorded_event(first[0]).data
    if isinstance(opened, LogOpened):
        write_genesis_record(home, opened.origin, len(first), opened.root_kid, opened.root_spki)


def is_log_initialised(
    origin: str, redis_url: str, record: Path, recovery: str | None = None
) -> bool:
    """
    Return whether the log exists.

    Raise an error if Redis contains a different log, or if this log was initialised but is no longer in
    Redis. That error names the command *recovery*.
    """
    existing = asyncio.run(existing_log_name(redis_url))
    if existing == origin:
        return True
    if existing is not None:
        raise LogInUseError(existing)
    if exists(record):
        raise LogLostError(origin, record, recovery)
    return False


def check_commit_point_unused(address: StoreAddress | None) -> None:
    """Raise :class:`CommitPointInUseError` if a commit point is configured and holds a log. Call this before creating keys."""
    if address is not None:
        with closing(open_store(address)) as store:
            if store.read(IDENTITY) is not None:
                raise CommitPointInUseError(address)


def genesis_time_ms(requested: str | None, settings: Settings) -> int:
    """Return the genesis time in milliseconds: the current time, or the one requested for a sandbox."""
    if not requested:
        return WallClock().now_ms()
    if not settings.is_sandbox:
        raise NotASandboxError(settings.origin)
    try:
        return to_ms(parse_rfc3339(requested))
    except ValueError:
        raise typer.BadParameter(
            "--founded-at: "
            + both(
                "cần thời điểm",
                "a timestamp is needed, such as 2020-01-01T00:00:00+07:00",
                vi_alone="cần thời điểm như 2020-01-01T00:00:00+07:00",
            )
        ) from None
