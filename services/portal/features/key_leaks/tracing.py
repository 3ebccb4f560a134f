"""The search for the keys, invitations and read tokens that came from a leaked key."""

from datetime import date
from functools import partial
from typing import Final, Literal

from services.portal.core.desk.issued_tokens import entries_of_types
from thidua.client.key_leak import Credential, KeyLeak
from thidua.clock import format_instant, local_day
from thidua.contracts import Event, wire_names
from thidua.contracts import units as u
from thidua.deciding.judge_versions import NEWEST
from thidua_server.rules.key_revocation import is_revocation_new
lazy from services.portal.core.ledger.ledger import Ledger, LiveLedger
lazy from services.reporting.engine.snapshot import ReadSnapshot

_GRANTING_TYPES: Final = wire_names(
    u.KeyRegisteredV2, u.KeyRotated, u.InvitationIssued, u.InvitationAccepted, u.ReadTokenIssued
)


def trace_leak(read: ReadSnapshot, live: LiveLedger, kid: str, since: date) -> KeyLeak | None:
    """Return what came from the key *kid* since a day, or ``None`` if the log has no such key."""
    ledger = live.latest_snapshot()
    authority = next(
        (code for code in ledger.authorities() if kid in ledger.registry(code).keys), None
    )
    if authority is None:
        return None
    found: dict[str, Credential] = {}
    for position, signer in entries_of_types(read, live, ledger, _GRANTING_TYPES):
        if signer != kid and signer not in found:
            continue
        event = live.recorded_event(position)
        # The arrival time counts, because whoever holds the key chooses the stated one.
        if event is None or local_day(event.rx) < since:
            continue
        if credential := _credential_from(event, position, ledger, since):
            found.setdefault(credential.id, credential)

    key = ledger.registry(authority).keys[kid]
    report: Literal["possible", "recorded", "needs-judge-version"] = "recorded"
    if is_revocation_new(key, since, ledger.units.version()):
        report = "possible"
    elif is_revocation_new(key, since, NEWEST):
        report = "needs-judge-version"
    return KeyLeak(kid, authority, since, report, tuple(found.values()))


def _credential_from(event: Event, position: int, ledger: Ledger, since: date) -> Credential | None:
    registry = ledger.registry(event.subject)
    credential = partial(
        Credential,
        authority=event.subject,
        signed_with=event.kid,
        position=position,
        created=format_instant(event.rx),
    )
    match event.data:
        case (
            u.KeyRegisteredV2(kid=kid, spki=spki)
            | u.KeyRotated(new_kid=kid, spki=spki)
            | u.InvitationAccepted(kid=kid, spki=spki)
        ):
            key = registry.keys.get(kid)
            if key is None or key.spki != spki:
                # It was never confirmed, so its invitation stands for it.
                return None
            is_revocable = is_revocation_new(key, since, ledger.units.version())
            return credential("key", kid, key.owner, is_revocable=is_revocable)
        case u.InvitationIssued(kid=kid, owner=owner):
            invitation = registry.invitations[kid]
            is_pending = invitation.requested not in {None, *registry.keys}
            is_revocable = invitation.key.status == "active" or is_pending
            return credential("invitation", kid, owner, is_revocable=is_revocable)
        case u.ReadTokenIssued(digest=digest, name=name):
            is_revocable = not registry.read_tokens[digest].is_revoked
            return credential("read-token", digest, name, is_revocable=is_revocable)
        case _:
            return None
