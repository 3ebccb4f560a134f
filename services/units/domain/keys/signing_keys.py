"""Rules for signing keys, read tokens, delegates and direct Redis access. A key can never be registered twice."""

from collections.abc import Container, Iterator
from typing import Final

from services.units.domain.event_context import (
    RegistryContext,
    build_action_with_editable_fields,
    check_root_authority,
    check_unit_exists,
)
from services.units.domain.topic import RegistryTopic
from thidua.contracts import SERVICES, EventData, Role
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused, role_required, state_fault
from thidua.deciding.log_index import service_key_id
from thidua.deciding.offers import HASH, TEXT, Offer, free_name
from thidua.deciding.registry import roles_held
from thidua.deciding.rule_versions import LEAK_NOT_IN_FUTURE_SINCE, SERVICE_KEYS_IRREVOCABLE_SINCE
from thidua.errors import MalformedError, SignatureError
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua.signing import check_possession
from thidua.signing.keys import VerifyingKey
from thidua_server.rules.key_revocation import is_revocation_new

_SERVICES_WITH_KEYS: Final = (*SERVICES, "reporting", "door")
_MAX_KID_PREFIX: Final = 58
"""Maximum length of a key id's prefix, which leaves room for a numeric suffix."""
_PLACEHOLDER_KEY: Final = {"alg": "EdDSA", "spki": "A" * 60, "proof": "A" * 60}


def decide_key_registered(data: u.KeyRegisteredV2, context: RegistryContext) -> Judgement:
    """
    Validate a new key: its owner must exist, and the event must prove possession of the private key.

    The authority registers keys. From version 2 of the event, an owner may also register further keys for
    itself; their ids must start with the owner's code.
    """
    if refusal := _check_key_publisher(data, context) or check_key_owner(data.owner, context):
        return refusal
    return check_new_key(context, data.kid, data.alg, data.spki, data.proof) or Recorded()


def decide_key_rotated(data: u.KeyRotated, context: RegistryContext) -> Judgement:
    """Validate a key rotation: the event must be signed with the active key that is being replaced."""
    key = context.registry.keys.get(data.kid)
    if key is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.KEY, "given": data.kid})
    if context.event.kid != data.kid or context.event.source != key.owner:
        return Refused(
            Code.ROLE_REQUIRED,
            {"required": [Phrase.SIGNATURE_OF(data.kid)], "held": [context.event.kid]},
        )
    if key.status != "active":
        return state_fault(Phrase.KEY_WITH_STATUS(data.kid, key.status), Phrase.ACTIVE)
    return check_new_key(context, data.new_kid, data.alg, data.spki, data.proof) or Recorded()


def decide_key_revoked(data: u.KeyRevoked, context: RegistryContext) -> Judgement:
    """Validate a key revocation by the owner or the authority; an authority must keep one active signing key."""
    key = context.registry.keys.get(data.kid)
    if key is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.KEY, "given": data.kid})
    authority = Phrase.AUTHORITY_SOURCE(context.registry.authority)
    if context.event.source not in {authority, key.owner}:
        return Refused(
            Code.ROLE_REQUIRED, {"required": [authority, key.owner], "held": [context.event.source]}
        )
    is_future = data.suspect_from is not None and data.suspect_from > context.day
    if is_future and context.version >= LEAK_NOT_IN_FUTURE_SINCE:
        facts = {"given": str(data.suspect_from), "expected": Phrase.UNTIL_DAY(context.day)}
        return Refused(Code.DATE_INVALID, facts)
    if not is_revocation_new(key, data.suspect_from, context.version):
        return Refused(Code.ALREADY_DONE, {"what": Phrase.KEY_WITH_STATUS(data.kid, key.status)})
    # Such a service always signs with its first key, and auditors reject whatever a revoked key signs.
    if context.version >= SERVICE_KEYS_IRREVOCABLE_SINCE and data.kid in map(
        service_key_id, SERVICES
    ):
        return state_fault(Phrase.IRREPLACEABLE_KEY(data.kid), Phrase.REPLACEABLE_KEY)
    signing_key_owners = [
        other_key.owner
        for registry in context.all
        for other_key in registry.keys.values()
        if (other_key.status, other_key.use) == ("active", "sign")
    ]
    is_of_authority = key.owner.startswith("/authorities/") and key.use == "sign"
    if is_of_authority and key.status == "active" and signing_key_owners.count(key.owner) == 1:
        facts = {
            "state": Phrase.LAST_KEY_OF(data.kid, key.owner),
            "needed": Phrase.ANOTHER_ACTIVE_KEY,
        }
        return Refused(Code.STATE_FORBIDS, facts)
    return Recorded()


def decide_key_office_named(data: u.KeyOfficeNamed, context: RegistryContext) -> Judgement:
    """Validate the office of a key, which must be an active key or an unused invitation of the authority itself."""
    key = context.registry.event_key(data.kid)
    if key is None or key.owner != context.event.source:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.KEY, "given": data.kid})
    if key.status != "active":
        return state_fault(Phrase.KEY_WITH_STATUS(data.kid, key.status), Phrase.ACTIVE)
    if data.unit is not None and data.unit not in context.registry.units:
        return Refused(Code.UNIT_UNKNOWN, {"given": data.unit, "date": str(context.day)})
    return Recorded()


def decide_read_token_issued(data: u.ReadTokenIssued, context: RegistryContext) -> Judgement:
    """Validate the issue of a read-only access token: no authority may have issued it before, and it must not have expired."""
    if any(data.digest in registry.read_tokens for registry in context.all):
        return Refused(Code.ALREADY_DONE, {"what": Phrase.READ_TOKEN})
    if data.valid_to is not None and data.valid_to < context.day:
        facts = {"given": str(data.valid_to), "expected": Phrase.FROM_DAY(context.day)}
        return Refused(Code.DATE_INVALID, facts)
    return Recorded()


def decide_read_token_revoked(data: u.ReadTokenRevoked, context: RegistryContext) -> Judgement:
    """Validate the revocation of a read token by the authority that issued it."""
    token = context.registry.read_tokens.get(data.digest)
    if token is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.READ_TOKEN, "given": data.digest})
    if token.is_revoked:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.READ_TOKEN_REVOCATION})
    return Recorded()


def decide_delegate_appointed(data: u.DelegateAppointed, context: RegistryContext) -> Judgement:
    """Validate a delegate's appointment: a unit appoints only its own delegates, each under a unique name."""
    if context.event.unit != data.unit:
        return Refused(
            Code.ROLE_REQUIRED,
            {"required": [Phrase.UNIT_SOURCE(data.unit)], "held": [context.event.source]},
        )
    if (data.unit, data.delegate) in context.registry.delegates:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.DELEGATE_OF(data.delegate, data.unit)})
    if data.valid_to is not None and data.valid_to < data.valid_from:
        return Refused(
            Code.DATE_INVALID,
            {"given": str(data.valid_to), "expected": Phrase.FROM_DAY(data.valid_from)},
        )
    return Recorded()


def decide_access_granted(data: u.AccessGranted, context: RegistryContext) -> Judgement:
    """Validate a grant of direct Redis access: the unit must exist and not have access yet."""
    if refusal := check_unit_exists(context.registry, data.unit, context.day):
        return refusal
    if data.unit in context.registry.direct:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.REDIS_ACCESS_OF(data.unit)})
    return Recorded()


def decide_access_revoked(data: u.AccessRevoked, context: RegistryContext) -> Judgement:
    """
    Validate the revocation of a unit's direct access to Redis.

    The access must have been granted. It can be revoked even if the unit no longer exists.
    """
    if data.unit not in context.registry.direct:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.REDIS_ACCESS, "given": data.unit})
    return Recorded()


def _check_key_publisher(data: u.KeyRegisteredV2, context: RegistryContext) -> Refused | None:
    source = context.event.source
    roles = roles_held(source, context.registry, None, None, context.day)
    if Role.AUTHORITY in roles:
        return None
    if context.event.since == 1 or data.owner != source:
        return role_required((Role.AUTHORITY,), roles)
    return check_key_prefix(data.kid, source)


def check_key_prefix(kid: str, owner: str) -> Refused | None:
    """Refuse a key id that does not start with its owner's code, so that nobody takes another owner's ids."""
    owner_code = owner.rpartition("/")[2]
    if kid.startswith(f"{owner_code}/"):
        return None
    facts = {"kid": kid, "given": kid, "expected": f"{owner_code}/…"}
    return Refused(Code.KEY_INVALID, facts)


def check_key_owner(owner: str, context: RegistryContext) -> Refused | None:
    """Refuse *owner* if it is not a unit, authority or service whose keys this authority's registry may hold."""
    _, kind, code = owner.split("/")
    if kind == "services":
        unknown_service = (
            None
            if code in _SERVICES_WITH_KEYS
            else Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.SERVICE, "given": code})
        )
        return check_root_authority(context) or unknown_service
    if kind == "authorities":
        if code == context.registry.authority:
            return None
        established = code in context.root.authorities
        unknown = (
            None
            if established
            else Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.AUTHORITY, "given": code})
        )
        return check_root_authority(context) or unknown
    unit = context.registry.units.get(code)
    if unit is not None and context.day < unit.valid_from:
        # A unit may get keys before its start date; it has no role until then.
        return None
    return check_unit_exists(context.registry, code, context.day)


def check_new_key(
    context: RegistryContext, kid: str, alg: str, spki: str, proof: str
) -> Refused | None:
    """Refuse a key whose id or material was ever used, or whose proof of possession is invalid."""
    keys = [key for registry in context.all for key in registry.keys.values()]
    keys += [item.key for registry in context.all for item in registry.invitations.values()]
    if any(kid == key.kid or spki == key.spki for key in keys):
        return Refused(Code.KEY_USED, {"kid": kid})
    try:
        key = VerifyingKey.from_spki(spki, alg)
    except MalformedError as error:
        return Refused(
            Code.KEY_INVALID, {"kid": kid, "expected": error.expected, "given": error.given}
        )
    try:
        check_possession(proof, key, context.root.origin, kid)
    except SignatureError:
        return Refused(Code.POSSESSION_UNPROVEN, {"kid": kid})
    return None


def available_own_key_actions(context: RegistryContext) -> Iterator[Offer]:
    used_names = {kid for registry in context.all for kid in registry.keys}
    for kid, key in context.registry.keys.items():
        if key.status != "active" or key.owner != context.event.source:
            continue
        new_kid = free_name(kid.rsplit("-", 1)[0][:_MAX_KID_PREFIX], used_names)
        rotated = u.KeyRotated.model_validate({"kid": kid, "new_kid": new_kid, **_PLACEHOLDER_KEY})
        yield build_action_with_editable_fields(rotated, context, "kid")
        yield build_action_with_editable_fields(u.KeyRevoked(kid=kid, reason=TEXT), context, "kid")


def available_delegate_action(context: RegistryContext, unit: str) -> Offer:
    used_names = {name for owner, name in context.registry.delegates if owner == unit}
    appointed = u.DelegateAppointed(
        unit=unit,
        delegate=free_name("dai-dien", used_names),
        role_vi=TEXT,
        commitment=HASH,
        valid_from=context.day,
    )
    return build_action_with_editable_fields(appointed, context, "unit", "delegate")


def available_first_key_actions(context: RegistryContext) -> Iterator[Offer]:
    """Yield a task to register the first key of each unit, which cannot publish without one."""
    registry = context.registry
    active = {key.owner for key in registry.keys.values() if key.status == "active"}
    for unit in registry.directly_registered_units.values():
        if unit.ended is None and f"/units/{unit.code}" not in active:
            yield build_action_with_editable_fields(
                key_registration(unit.code, registry.keys), context, "owner", is_required=True
            )


def available_key_actions(context: RegistryContext) -> Iterator[Offer]:
    """Yield the actions that register a further key, manage Redis access or add an authority."""
    registry = context.registry
    units = [
        unit.code for unit in registry.directly_registered_units.values() if unit.ended is None
    ]
    for unit in units[:1]:
        yield build_action_with_editable_fields(key_registration(unit, registry.keys), context)
    without_access = [
        code for code in registry.directly_registered_units if code not in registry.direct
    ]
    for code in without_access[:1]:
        yield build_action_with_editable_fields(u.AccessGranted(unit=code, basis=TEXT), context)
    for code in sorted(registry.direct):
        yield build_action_with_editable_fields(
            u.AccessRevoked(unit=code, reason=TEXT), context, "unit"
        )
    name = free_name("CQ", context.root.authorities)
    yield build_action_with_editable_fields(
        u.AuthorityEstablished(authority=name, name_vi=TEXT), context
    )


def key_registration(unit: str, used_names: Container[str]) -> u.KeyRegisteredV2:
    kid = free_name(f"{unit}/khoa", used_names)
    return u.KeyRegisteredV2.model_validate(
        {"kid": kid, "owner": f"/units/{unit}", **_PLACEHOLDER_KEY}
    )


TOPIC: Final[RegistryTopic[EventData]] = RegistryTopic[EventData](
    rules={
        u.KeyRegisteredV2: decide_key_registered,
        u.KeyRotated: decide_key_rotated,
        u.KeyRevoked: decide_key_revoked,
        u.KeyOfficeNamed: decide_key_office_named,
        u.ReadTokenIssued: decide_read_token_issued,
        u.ReadTokenRevoked: decide_read_token_revoked,
        u.DelegateAppointed: decide_delegate_appointed,
        u.AccessGranted: decide_access_granted,
        u.AccessRevoked: decide_access_revoked,
    }
)
