"""Functions that apply events about key invitations to an authority's registry."""

from datetime import timedelta

from thidua.deciding.frozen import replace
from thidua.deciding.registry import Invitation, Key, Registry
lazy from thidua.contracts import Event
lazy from thidua.contracts import units as u


def with_invitation_issued(registry: Registry, data: u.InvitationIssued, event: Event) -> Registry:
    """Return the registry with a new invitation to register a key, which expires a number of days after the event's arrival."""
    expires = event.rx + timedelta(days=data.days)
    key = Key(data.kid, data.owner, data.alg, data.spki, use="accept", expires=expires)
    return _with_invitation(registry, Invitation(key, data.use, event.kid))


def with_invitation_accepted(registry: Registry, data: u.InvitationAccepted) -> Registry:
    """Return the registry with an invitation marked as used and the invitee's key added, unless that key needs confirmation."""
    invitation = registry.invitations[data.invitation]
    used = replace(invitation, key=replace(invitation.key, status="rotated"))
    if data.pending:
        return _with_invitation(registry, replace(used, requested=data.kid))
    key = Key(data.kid, used.key.owner, data.alg, data.spki, use=data.use)
    return _with_invitation(replace(registry, keys={**registry.keys, key.kid: key}), used)


def with_invitation_revoked(registry: Registry, kid: str) -> Registry:
    """Revoke the invitation whose one-time key is *kid*."""
    invitation = registry.invitations[kid]
    key = replace(invitation.key, status="revoked")
    return _with_invitation(registry, replace(invitation, key=key, requested=None))


def revoke_invitations_issued_by_key(registry: Registry, issuer_kid: str) -> Registry:
    """
    Return the registry with all unused invitations that the key *issuer_kid* issued revoked.

    This is done when that key is revoked, because whoever stole it may hold the invitation links.
    """
    for kid, invitation in registry.invitations.items():
        if invitation.issued_with == issuer_kid and invitation.key.status == "active":
            registry = with_invitation_revoked(registry, kid)
    return registry


def _with_invitation(registry: Registry, invitation: Invitation) -> Registry:
    return replace(registry, invitations={**registry.invitations, invitation.key.kid: invitation})
