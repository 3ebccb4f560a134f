"""The read model of signing keys: each key's owner, its validity period and the latest events that it signed."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from services.reporting.engine.columns import (
    code_column,
    date_column,
    define_table,
    event_hash_column,
    integer_column,
    mark_log_order_dependent,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from thidua.contracts import units as u
from thidua.deciding.root_keys import is_root_key_name
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts import EventData

keys = define_table(
    "keys",
    "Khóa ký",
    "Keys",
    code_column("kid", key=True),
    text_column("owner", "bên giữ khóa", "owner of the key"),
    code_column("alg", "thuật toán chữ ký", "signature algorithm"),
    text_column("spki", "khóa công khai", "public key"),
    code_column("status"),
    timestamp_column("since", "từ lúc", "since"),
    timestamp_column("ended", "lúc hết hiệu lực", "end of validity"),
    text_column("reason"),
    date_column("suspect_from", "nghi lộ từ ngày", "date from which compromise is suspected"),
    text_column("replaces", "thay cho khóa", "key that it replaces"),
    text_column("replaced_by"),
    code_column("use", "dùng để ký hay để soạn", "key usage: signing or preparing drafts"),
    position_column(),
)
chains = define_table(
    "chains",
    "Chuỗi sự kiện của từng khóa",
    "Event chains of each key",
    code_column("kid", key=True),
    code_column("service", "dịch vụ", "service", key=True),
    integer_column("seq"),
    event_hash_column(),
    mark_log_order_dependent(timestamp_column("rx")),
    position_column(),
)

KEYS = Projection("keys", "Khóa ký", "Keys", 2, keys, chains)


@KEYS.on_all
def _update_chain_head(entry: ProjectedEntry, _: EventData | None, rows: BufferedRows) -> None:
    rows.put(
        chains,
        kid=entry.kid,
        service=entry.service,
        seq=entry.seq,
        hash=entry.hash,
        rx=entry.rx,
        position=entry.position,
    )


@KEYS.on(u.LogOpened)
def _on_log_opened(entry: ProjectedEntry, data: u.LogOpened, rows: BufferedRows) -> None:
    _put_key(entry, rows, data.root_kid, entry.source, data.root_alg, data.root_spki)


@KEYS.on(u.KeyRegisteredV2)
def _on_key_registered(entry: ProjectedEntry, data: u.KeyRegisteredV2, rows: BufferedRows) -> None:
    _put_key(entry, rows, data.kid, data.owner, data.alg, data.spki, use=data.use)


@KEYS.on(u.InvitationAccepted)
def _on_invitation_accepted(
    entry: ProjectedEntry, data: u.InvitationAccepted, rows: BufferedRows
) -> None:
    if not data.pending:
        _put_key(entry, rows, data.kid, entry.source, data.alg, data.spki, use=data.use)


@KEYS.on(u.KeyRotated)
def _on_key_rotated(entry: ProjectedEntry, data: u.KeyRotated, rows: BufferedRows) -> None:
    before = rows.get(keys, data.kid) or {"use": "sign"}
    new = (data.new_kid, entry.source, data.alg, data.spki)
    _put_key(entry, rows, *new, replaces=data.kid, use=before["use"])
    rows.upsert(keys, data.kid, status="rotated", ended=entry.rx, replaced_by=data.new_kid)


@KEYS.on(u.KeyRevoked)
def _on_key_revoked(entry: ProjectedEntry, data: u.KeyRevoked, rows: BufferedRows) -> None:
    before = rows.get(keys, data.kid) or {"ended": None}
    rows.upsert(
        keys,
        data.kid,
        status="revoked",
        ended=before["ended"] or entry.rx,
        reason=data.reason,
        suspect_from=format_log_time(data.suspect_from),
    )


def _put_key(
    entry: ProjectedEntry,
    rows: BufferedRows,
    kid: str,
    owner: str,
    alg: str,
    spki: str,
    replaces: str | None = None,
    use: str = "sign",
) -> None:
    rows.put(
        keys,
        kid=kid,
        owner=owner,
        alg=alg,
        spki=spki,
        status="active",
        since=entry.rx,
        replaces=replaces,
        use=use,
        position=entry.position,
    )


@dataclass(frozen=True, slots=True)
class RegisteredKey:
    """A registered signing key, with the latest event that it signed for each service (service, seq, hash, rx, position)."""

    kid: str
    owner: str
    alg: str
    spki: str
    status: str
    since: str
    ended: str | None
    reason: str | None
    suspect_from: str | None
    replaces: str | None
    replaced_by: str | None
    use: str
    position: int
    chains: list[dict[str, Any]]


def list_authority_key_changes(read: ReadSnapshot) -> Iterator[tuple[str, str, str, str]]:
    """Yield the authority, the key, the kind and the time of each change to an authority's keys after the log's first entry."""
    for row in read.rows(keys):
        # A key whose registration was parked has no owner.
        kind, _, authority = (row["owner"] or "").rpartition("/")
        if kind != "/authorities":
            continue
        if row["position"] > 1:
            yield authority, row["kid"], "added", row["since"]
        if row["ended"]:
            change = "replaced" if row["replaced_by"] else "revoked"
            yield authority, row["kid"], change, row["ended"]


def list_server_side_keys(read: ReadSnapshot) -> Iterator[tuple[str, str, str]]:
    """Yield the name, the owner and the public key of each active signing key of an authority or a service."""
    for row in read.rows(keys):
        is_listed = (row["owner"] or "").startswith(("/authorities/", "/services/"))
        if is_listed and (row["status"], row["use"]) == ("active", "sign"):
            yield row["kid"], row["owner"], row["spki"]


def lacks_staff_key(read: ReadSnapshot) -> bool:
    """Return whether the authority that opened the log has no active signing key but its root keys."""
    rows = list(read.rows(keys))
    root = next((row for row in rows if row["position"] == 1), None)
    return root is not None and all(
        is_root_key_name(row["kid"], root["kid"])
        for row in rows
        if (row["owner"], row["status"], row["use"]) == (root["owner"], "active", "sign")
    )


def all_keys(read: ReadSnapshot) -> list[RegisteredKey]:
    """Return every key ever registered, sorted by key id."""
    chains_by_key: dict[str, list[dict[str, Any]]] = {}
    for row in read.rows(chains):
        chains_by_key.setdefault(row["kid"], []).append(dict(row))
    names = [name for name in RegisteredKey.__slots__ if name != "chains"]
    return [
        RegisteredKey(
            **{name: row[name] for name in names}, chains=chains_by_key.get(row["kid"], [])
        )
        for row in read.rows(keys)
    ]
