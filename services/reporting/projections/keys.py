"""The read model of signing keys: each key's owner, its validity period and the latest events that it signed."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from services.reporting.columns import (
    code,
    day,
    event_hash,
    log_dependent,
    moment,
    number,
    position,
    read_model,
    text,
)
from services.reporting.projected_entry import format_log_time
from services.reporting.projection import Projection
from thidua.contracts import units as u

if TYPE_CHECKING:
    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import Rows
    from services.reporting.snapshot import ReadSnapshot
    from thidua.contracts import EventData

keys = read_model(
    "keys",
    "Khóa ký",
    "Keys",
    code("kid", key=True),
    text("owner", "bên giữ khóa", "owner of the key"),
    code("alg", "thuật toán chữ ký", "signature algorithm"),
    text("spki", "khóa công khai", "public key"),
    code("status"),
    moment("since", "từ lúc", "since"),
    moment("ended", "lúc hết hiệu lực", "end of validity"),
    text("reason"),
    day("suspect_from", "nghi lộ từ ngày", "date from which compromise is suspected"),
    text("replaces", "thay cho khóa", "key that it replaces"),
    text("replaced_by"),
    code("use", "dùng để ký hay để soạn", "key usage: signing or preparing drafts"),
    position(),
)
chains = read_model(
    "chains",
    "Chuỗi sự kiện của từng khóa",
    "Event chains of each key",
    code("kid", key=True),
    code("service", "dịch vụ", "service", key=True),
    number("seq"),
    event_hash(),
    log_dependent(moment("rx")),
    position(),
)

KEYS = Projection("keys", "Khóa ký", "Keys", 2, keys, chains)


@KEYS.on_all
def _update_chain_head(entry: ProjectedEntry, _: EventData | None, rows: Rows) -> None:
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
def _on_log_opened(entry: ProjectedEntry, data: u.LogOpened, rows: Rows) -> None:
    _put_key(entry, rows, data.root_kid, entry.source, data.root_alg, data.root_spki)


@KEYS.on(u.KeyRegisteredV2)
def _on_key_registered(entry: ProjectedEntry, data: u.KeyRegisteredV2, rows: Rows) -> None:
    _put_key(entry, rows, data.kid, data.owner, data.alg, data.spki, use=data.use)


@KEYS.on(u.InvitationAccepted)
def _on_invitation_accepted(entry: ProjectedEntry, data: u.InvitationAccepted, rows: Rows) -> None:
    if not data.pending:
        _put_key(entry, rows, data.kid, entry.source, data.alg, data.spki, use=data.use)


@KEYS.on(u.KeyRotated)
def _on_key_rotated(entry: ProjectedEntry, data: u.KeyRotated, rows: Rows) -> None:
    before = rows.get(keys, data.kid) or {"use": "sign"}
    new = (data.new_kid, entry.source, data.alg, data.spki)
    _put_key(entry, rows, *new, replaces=data.kid, use=before["use"])
    rows.upsert(keys, data.kid, status="rotated", ended=entry.rx, replaced_by=data.new_kid)


@KEYS.on(u.KeyRevoked)
def _on_key_revoked(entry: ProjectedEntry, data: u.KeyRevoked, rows: Rows) -> None:
    rows.upsert(
        keys,
        data.kid,
        status="revoked",
        ended=entry.rx,
        reason=data.reason,
        suspect_from=format_log_time(data.suspect_from),
    )


def _put_key(
    entry: ProjectedEntry,
    rows: Rows,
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
