"""The invitations read model: whom each invitation is for, and whether and when it was used."""

from dataclasses import dataclass, fields
from datetime import datetime, timedelta
from typing import Literal

from services.reporting.engine.columns import (
    code_column,
    define_table,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from thidua.clock import parse_instant
from thidua.contracts import units as u
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

invitations = define_table(
    "invitations",
    "Giấy mời",
    "Invitations",
    code_column("kid", key=True),
    code_column("authority"),
    code_column(
        "reference",
        "số giấy mời, tính được từ đường dẫn",
        "the part of the id that the link determines",
    ),
    text_column("owner", "bên được mời", "invited unit or authority"),
    code_column("alg", "thuật toán chữ ký", "signature algorithm"),
    text_column("spki", "khóa công khai dùng một lần", "one-time public key"),
    code_column("use", "khóa mới dùng để ký hay để soạn", "usage of the key to be registered"),
    code_column("issued_with", "khóa của người mời", "the inviter's key"),
    code_column("status"),
    timestamp_column("issued", "lúc mời", "time of issue"),
    timestamp_column("expires", "lúc hết hạn", "time of expiry"),
    timestamp_column("used", "lúc dùng", "time of use"),
    code_column("new_kid", "khóa của người được mời", "the invitee's key"),
    json_column(
        "request", "khóa công khai của người được mời", "the invitee's public key and proof"
    ),
    position_column(),
)

INVITATIONS = Projection("invitations", "Giấy mời", "Invitations", 1, invitations)

Status = Literal["open", "pending", "used", "revoked", "expired"]


@INVITATIONS.on(u.InvitationIssued)
def _on_invitation_issued(
    entry: ProjectedEntry, data: u.InvitationIssued, rows: BufferedRows
) -> None:
    rows.put(
        invitations,
        kid=data.kid,
        authority=entry.subject,
        reference=data.kid.rpartition("-")[2],
        owner=data.owner,
        alg=data.alg,
        spki=data.spki,
        use=data.use,
        issued_with=entry.kid,
        status="open",
        issued=entry.rx,
        expires=format_log_time(parse_instant(entry.rx) + timedelta(days=data.days)),
        position=entry.position,
    )


@INVITATIONS.on(u.InvitationAccepted)
def _on_invitation_accepted(
    entry: ProjectedEntry, data: u.InvitationAccepted, rows: BufferedRows
) -> None:
    rows.upsert(
        invitations,
        data.invitation,
        status="pending" if data.pending else "used",
        used=entry.rx,
        new_kid=data.kid,
        request={"alg": data.alg, "spki": data.spki, "proof": data.proof},
    )


@INVITATIONS.on(u.InvitationRevoked)
def _on_invitation_revoked(
    _entry: ProjectedEntry, data: u.InvitationRevoked, rows: BufferedRows
) -> None:
    rows.upsert(invitations, data.invitation, status="revoked")


@INVITATIONS.on(u.KeyRegisteredV2)
def _on_key_registered(_entry: ProjectedEntry, data: u.KeyRegisteredV2, rows: BufferedRows) -> None:
    for row in rows.where(invitations, new_kid=data.kid, status="pending"):
        # If another key took the requested id, the request can never be confirmed.
        status = "used" if row["request"]["spki"] == data.spki else "revoked"
        rows.upsert(invitations, row["kid"], status=status)


@INVITATIONS.on(u.KeyRevoked)
def _on_key_revoked(entry: ProjectedEntry, data: u.KeyRevoked, rows: BufferedRows) -> None:
    issued = rows.where(invitations, authority=entry.subject, issued_with=data.kid, status="open")
    for row in issued:
        rows.upsert(invitations, row["kid"], status="revoked")


@dataclass(frozen=True, slots=True)
class Invitation:
    """An invitation; ``pending`` means that the invitee's key awaits the inviter's confirmation."""

    kid: str
    authority: str
    owner: str
    alg: str
    spki: str
    use: str
    issued_with: str
    status: Status
    issued: str
    expires: str
    used: str | None
    new_kid: str | None
    request: dict[str, str] | None


def find_invitations(read: ReadSnapshot, now: datetime, **equals: str) -> list[Invitation]:
    """Return the invitations whose columns have the given values, newest first, with their status at *now*."""
    if not read.has_table(invitations):
        return []
    found = []
    for row in sorted(read.rows(invitations, **equals), key=lambda row: -row["position"]):
        values = {field.name: row[field.name] for field in fields(Invitation)}
        if row["status"] == "open" and parse_instant(row["expires"]) <= now:
            values["status"] = "expired"
        found.append(Invitation(**values))
    return found
