"""Events about signing keys, invitations, read tokens and direct access."""

from datetime import date
from typing import Annotated, ClassVar, Final, Literal

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    Kid,
    LegalBasis,
    Name,
    Reason,
    RegistryEvent,
    Role,
    Slug,
    Source,
    Value,
)
from thidua.contracts.remedy import ANY_TIME, NO_EFFECT, Bilingual, Remedy
from thidua.words.field_words import FieldWords

_KEY_REPLACED: Final = Bilingual(
    "Sự kiện đã ký bằng khóa cũ vẫn được lưu và được sửa riêng từng sự kiện.",
    "Events signed with the old key stay in the log; each has its own remedy.",
)

Algorithm = Literal["ES256", "EdDSA", "RS256", "PS256"]
Spki = Annotated[str, Field(pattern=r"^[A-Za-z0-9_-]{40,1200}$")]
Proof = Annotated[str, Field(pattern=r"^[A-Za-z0-9_-]{60,1200}$")]
KeyUse = Literal["sign", "prepare"]
"""A key's purpose: signing events, or preparing drafts for another key to sign."""
_TokenDigest = Annotated[str, Field(pattern=r"^[A-Za-z0-9_-]{43}$")]


class KeyRegistered(RegistryEvent):
    """A public key of a unit, an authority or a service, with the new key's proof of possession."""

    TYPE: ClassVar[str] = "thidua.units.key-registered.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    kid: Kid
    owner: Source
    alg: Algorithm
    spki: Spki
    proof: Proof


class KeyRegisteredV2(KeyRegistered):
    """
    A public key of a unit, an authority or a service, with proof of possession; use one key per person or system.

    The authority can register a key for any owner, such as a unit's first key. An owner that has a key can
    register further keys, with ids that start with its code (``LCA/van-thu``), so that a lost key can be
    revoked with another. A ``prepare`` key uploads files and submits drafts; the only event that it can sign
    is its own rotation.
    """

    TYPE: ClassVar[str] = "thidua.units.key-registered.v2"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.OWNER)
    use: KeyUse = "sign"

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="đăng ký khóa",
            vi="{who} đăng ký khóa {kid} của {owner}",
            en="{who} registered the key {kid} of {owner}",
            remedy=Remedy(superseded_by=(KeyRevoked,), until=ANY_TIME, effect=_KEY_REPLACED),
            is_task=False,
        )


class KeyHead(Value):
    """The sequence number and hash of the last event that a key has signed for one service."""

    service: Slug
    seq: Annotated[int, Field(ge=0)]
    hash: Annotated[str, Field(pattern=r"^[A-Za-z0-9_-]{43}$")]


class KeyRotated(RegistryEvent):
    """The owner replaces a key; the old key signs the event, and the new key provides the proof of possession."""

    TYPE: ClassVar[str] = "thidua.units.key-rotated.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.OWNER,)
    kid: Kid
    new_kid: Kid
    alg: Algorithm
    spki: Spki
    proof: Proof
    heads: tuple[KeyHead, ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thay khóa",
            vi="{who} thay khóa {kid} bằng khóa {new_kid}",
            en="{who} replaced the key {kid} by {new_kid}",
            remedy=Remedy(superseded_by=(cls, KeyRevoked), until=ANY_TIME, effect=_KEY_REPLACED),
            is_task=False,
        )


class KeyRevoked(RegistryEvent):
    """
    A signing key is revoked.

    The entries that it signed from the date *suspect_from* are flagged for review, but none is removed.
    """

    TYPE: ClassVar[str] = "thidua.units.key-revoked.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.OWNER)
    kid: Kid
    reason: Reason
    suspect_from: date | None = None
    heads: tuple[KeyHead, ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thu hồi khóa",
            vi="{who} thu hồi khóa {kid}: {reason}",
            en="{who} revoked the key {kid}: {reason}",
            remedy=Remedy(
                superseded_by=(KeyRegisteredV2,),
                until=ANY_TIME,
                effect=Bilingual(
                    "Khóa đã thu hồi không dùng lại được; chủ khóa ký bằng khóa mới.",
                    "A revoked key stays revoked; its owner signs with the new key.",
                ),
            ),
            labels={
                "kid": FieldWords("Khóa", "Key"),
                "suspect_from": FieldWords("Nghi bị lộ từ ngày", "Possibly leaked since"),
            },
            is_task=False,
        )


class InvitationIssued(RegistryEvent):
    """
    An invitation to register one key for *owner*: the public half of a one-time key, with proof of possession.

    The private half travels in a link and can sign only ``invitation-accepted``. It expires *days* after this
    event arrives, or when the key that signed this event is revoked. *use* is the purpose of the key to be
    registered. The authority invites any of its units; an owner invites its own staff.
    """

    TYPE: ClassVar[str] = "thidua.units.invitation-issued.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.OWNER)
    kid: Kid
    owner: Source
    alg: Algorithm
    spki: Spki
    proof: Proof
    use: KeyUse = "sign"
    days: Annotated[int, Field(ge=1, le=7)] = 7

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="mời tham gia",
            vi="{who} lập giấy mời cho {owner}",
            en="{who} issued an invitation for {owner}",
            labels={"days": FieldWords("Có hiệu lực trong (ngày)", "Valid for (days)")},
            remedy=Remedy(
                superseded_by=(InvitationRevoked,),
                until=Bilingual("Đến khi khóa mới có hiệu lực.", "Until the new key takes effect."),
                effect=NO_EFFECT,
            ),
            is_task=False,
        )


class InvitationAccepted(RegistryEvent):
    """
    The invitee's own key, with proof of possession; the one-time key *invitation* signs this event and is used up.

    An owner's first key takes effect at once. If the owner already has a key, *pending* must be true: the new
    key then takes effect only when the inviter has compared its check code and published ``key-registered``.
    """

    TYPE: ClassVar[str] = "thidua.units.invitation-accepted.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.OWNER,)
    invitation: Kid
    kid: Kid
    alg: Algorithm
    spki: Spki
    proof: Proof
    use: KeyUse = "sign"
    pending: bool = False

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="nhận lời mời",
            vi="{who} dùng giấy mời và tạo khóa {kid}",
            en="{who} accepted an invitation with the key {kid}",
            remedy=Remedy(
                superseded_by=(KeyRevoked, InvitationRevoked), until=ANY_TIME, effect=_KEY_REPLACED
            ),
            is_task=False,
        )


class InvitationRevoked(RegistryEvent):
    """An unused invitation is revoked, or the key that awaits confirmation under it is declined."""

    TYPE: ClassVar[str] = "thidua.units.invitation-revoked.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.OWNER)
    invitation: Kid

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thu hồi giấy mời",
            vi="{who} thu hồi giấy mời {invitation}",
            en="{who} revoked the invitation {invitation}",
            labels={"invitation": FieldWords("Giấy mời", "Invitation")},
            remedy=Remedy(superseded_by=(InvitationIssued,), until=ANY_TIME, effect=NO_EFFECT),
            is_task=False,
        )


class KeyOfficeNamed(RegistryEvent):
    """
    The unit whose secretary holds one of the authority's keys, or is invited to one.

    What *kid* signs from now on is credited to *unit*, and so is what the keys that later come from it sign. A
    key without a unit belongs to the office of ``recording-office-named``.
    """

    TYPE: ClassVar[str] = "thidua.units.key-office-named.v1"
    SINCE: ClassVar[int] = 7
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    kid: Kid
    unit: Code | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ghi đơn vị giữ khóa",
            vi="{who} ghi đơn vị giữ khóa {kid}",
            en="{who} named the office that holds the key {kid}",
            remedy=Remedy(
                superseded_by=(cls,),
                until=ANY_TIME,
                effect=Bilingual(
                    "Các nội dung đã ký vẫn mang tên đơn vị giữ khóa lúc ký.",
                    "Earlier entries stay credited to the office that held the key then.",
                ),
            ),
            is_task=False,
        )


class ReadTokenIssued(RegistryEvent):
    """
    An auditor or a program may read a members-only installation, until the end of *valid_to* if that is given.

    The secret token is ``thidua-read-`` followed by 32 random bytes in base64url, and is handed over outside
    the log. *digest* is the SHA-256 digest of its whole text, in base64url without padding. A read
    token can neither publish nor open evidence files. One with the purpose ``calendar`` reads only the units'
    calendars.
    """

    TYPE: ClassVar[str] = "thidua.units.read-token-issued.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    digest: _TokenDigest
    name: Name
    purpose: Literal["auditor", "program", "calendar"]
    valid_to: date | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="cấp mã xem",
            vi="{who} cấp mã xem cho {name}",
            en="{who} issued a read token to {name}",
            remedy=Remedy(superseded_by=(ReadTokenRevoked,), until=ANY_TIME, effect=NO_EFFECT),
            is_task=False,
        )


class ReadTokenRevoked(RegistryEvent):
    """A read token is revoked for good."""

    TYPE: ClassVar[str] = "thidua.units.read-token-revoked.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    digest: _TokenDigest

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thu hồi mã xem",
            vi="{who} thu hồi một mã xem",
            en="{who} revoked a read token",
            labels={"digest": FieldWords("Mã băm của mã xem", "The read token's hash")},
            remedy=Remedy(superseded_by=(ReadTokenIssued,), until=ANY_TIME, effect=NO_EFFECT),
            is_task=False,
        )


class AccessGranted(RegistryEvent):
    """
    A unit's system may publish directly to Redis, on the unit's own stream ``in:<unit>``.

    The operator enables the access with ``thidua access grant``; the door reads the
    stream from this entry on.
    """

    TYPE: ClassVar[str] = "thidua.units.access-granted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    basis: LegalBasis

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="cho phép phần mềm của đơn vị kết nối trực tiếp",
            vi="{who} cho phép phần mềm của {unit} kết nối trực tiếp: {basis}",
            en="{who} allowed the software of {unit} to connect directly: {basis}",
            remedy=Remedy(superseded_by=(AccessRevoked,), until=ANY_TIME, effect=NO_EFFECT),
        )


class AccessRevoked(RegistryEvent):
    """A unit's direct Redis stream is no longer read; the unit can still publish through the door."""

    TYPE: ClassVar[str] = "thidua.units.access-revoked.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thôi cho phép phần mềm của đơn vị kết nối trực tiếp",
            vi="{who} thôi cho phép phần mềm của {unit} kết nối trực tiếp: {reason}",
            en="{who} no longer allows the software of {unit} to connect directly: {reason}",
            remedy=Remedy(superseded_by=(AccessGranted,), until=ANY_TIME, effect=NO_EFFECT),
        )
