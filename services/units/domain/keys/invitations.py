"""Rules for invitations: one-time keys with which an invitee registers a personal key."""

from collections.abc import Iterable
from typing import Final

from services.units.domain.event_context import RegistryContext, check_unit_exists
from services.units.domain.keys.signing_keys import check_key_owner, check_key_prefix, check_new_key
from services.units.domain.topic import RegistryTopic
from thidua.contracts import EventData
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.registry import Registry
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase


def needs_confirmation(owner: str, registries: Iterable[Registry]) -> bool:
    """
    Return whether a key registered by invitation must wait for the inviter's confirmation.

    Confirmation is needed if *owner* already has an active key. The log's root key does not count, because it
    belongs to the server rather than to a person.
    """
    for registry in registries:
        is_genesis_authority = (
            bool(registry.origin) and owner == f"/authorities/{registry.authority}"
        )
        root_kid = f"{registry.authority}/root" if is_genesis_authority else None
        for key in registry.keys.values():
            if (key.owner, key.status) == (owner, "active") and key.kid != root_kid:
                return True
    return False


def decide_invitation_issued(data: u.InvitationIssued, context: RegistryContext) -> Judgement:
    """
    Validate an invitation to register a signing key.

    The authority may invite anyone for whom it may register keys. Any other key owner may invite only its own
    staff.
    """
    _, kind, code = data.owner.split("/")
    if kind == "services":
        return Refused(Code.UNIT_UNKNOWN, {"given": code, "date": str(context.day)})
    return (
        _check_inviter(data.owner, context)
        or check_key_owner(data.owner, context)
        # A unit cannot publish before its start date, so it could not accept.
        or (check_unit_exists(context.registry, code, context.day) if kind == "units" else None)
        or check_key_prefix(data.kid, data.owner)
        or check_new_key(context, data.kid, data.alg, data.spki, data.proof)
        or Recorded()
    )


def decide_invitation_accepted(data: u.InvitationAccepted, context: RegistryContext) -> Judgement:
    """
    Validate the acceptance of an invitation to register a signing key.

    The event must be signed with the invitation's one-time key, which must be unused and unexpired, and must
    match the invitation's terms.
    """
    invitation = context.registry.invitations.get(data.invitation)
    if invitation is None:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.INVITATION, "given": data.invitation}
        )
    event, key = context.event, invitation.key
    if (event.kid, event.source) != (key.kid, key.owner):
        facts = {"required": [Phrase.SIGNATURE_OF(key.kid)], "held": [event.kid]}
        return Refused(Code.ROLE_REQUIRED, facts)
    if key.status != "active" or key.has_expired(context.rx):
        return state_fault(Phrase.INVITATION_ENDED(key.kid), Phrase.OPEN_INVITATION)
    if data.use != invitation.use:
        return Refused(
            Code.KEY_INVALID, {"kid": data.kid, "given": data.use, "expected": invitation.use}
        )
    if not data.pending and needs_confirmation(key.owner, context.all):
        return state_fault(Phrase.HAS_ACTIVE_KEY(key.owner.rpartition("/")[2]), Phrase.PENDING_KEY)
    return (
        check_key_prefix(data.kid, key.owner)
        or check_new_key(context, data.kid, data.alg, data.spki, data.proof)
        or Recorded()
    )


def decide_invitation_revoked(data: u.InvitationRevoked, context: RegistryContext) -> Judgement:
    """Validate the revocation of an invitation: it must be unused, or the key registered with it must still await confirmation."""
    invitation = context.registry.invitations.get(data.invitation)
    if invitation is None:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.INVITATION, "given": data.invitation}
        )
    if refusal := _check_inviter(invitation.key.owner, context):
        return refusal
    is_pending = (
        invitation.requested is not None and invitation.requested not in context.registry.keys
    )
    if invitation.key.status != "active" and not is_pending:
        return state_fault(Phrase.INVITATION_ENDED(data.invitation), Phrase.OPEN_INVITATION)
    return Recorded()


def _check_inviter(owner: str, context: RegistryContext) -> Refused | None:
    authority = Phrase.AUTHORITY_SOURCE(context.registry.authority)
    if context.event.source in {authority, owner}:
        return None
    facts = {"required": [authority, owner], "held": [context.event.source]}
    return Refused(Code.ROLE_REQUIRED, facts)


TOPIC: Final[RegistryTopic[EventData]] = RegistryTopic[EventData](
    rules={
        u.InvitationIssued: decide_invitation_issued,
        u.InvitationAccepted: decide_invitation_accepted,
        u.InvitationRevoked: decide_invitation_revoked,
    }
)
