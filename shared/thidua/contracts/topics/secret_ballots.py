"""
Events of a secret ballot (*phiếu kín*): trustees, credentials, encrypted votes and the count.

Opening, extending, voiding, closing, tally and outcome use the events common to all ballots
(`thidua.contracts.ballots`). Group elements are decimal strings, as in the ``.bel`` archive, and a record is
the exact text stored in that archive. No event contains a plaintext choice, randomness, a secret credential
or a private key.
"""

from typing import Annotated, ClassVar, Final, Literal

from pydantic import Field, StringConstraints

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    Count,
    DerivedEventData,
    EventData,
    Reason,
    Role,
    Sha256,
    Slug,
    Value,
    Year,
)
from thidua.contracts.remedy import BALLOT_OPEN, Bilingual, NoRemedy, Remedy
from thidua.contracts.topics.voting import BallotVoided
from thidua.words.field_words import FieldWords

_KEY_STEP: Final = NoRemedy(
    Bilingual(
        "Bước mật mã này do máy tính ra và được kiểm chứng khi ghi; các bước sau dựa vào nó. Nếu có sai sót, hủy cuộc bỏ phiếu và chuẩn bị lại.",
        "This cryptographic step is computed, verified when recorded, and later steps build on it. To start again, void the ballot and draft a new one.",
    )
)

Record = Annotated[str, StringConstraints(min_length=2, max_length=47_000)]
"""The exact text of an election archive record: compact JSON that must be preserved byte for byte."""
Element = Annotated[str, StringConstraints(pattern=r"^[1-9][0-9]{0,616}$")]
"""An element of the cryptographic group, as a decimal string."""
Scalar = Annotated[str, StringConstraints(pattern=r"^(0|[1-9][0-9]{0,77})$")]
"""An integer modulo the order of the cryptographic group, as a decimal string."""
Digest = Annotated[str, StringConstraints(pattern=r"^[A-Za-z0-9+/]{43}$")]
"""A SHA-256 hash in standard base64 without padding, used for election fingerprints and vote trackers."""
Uuid = Annotated[str, StringConstraints(pattern=r"^[1-9A-HJ-NP-Za-km-z]{14}$")]
"""An election's identifier: 14 random Base58 characters."""
Owner = Annotated[int, Field(ge=1, le=100)]
"""A trustee's number, counted from 1 across all groups in the order of the election draft."""


class Proof(Value):
    """A zero-knowledge proof of knowledge, as a challenge and a response."""

    challenge: Scalar
    response: Scalar


class Holder(Value):
    """
    A trustee that holds one share of the decryption key; *source* publishes its events.

    *office* distinguishes trustees of the same source, whose shares are kept in separate places.
    """

    source: Annotated[
        str, StringConstraints(pattern=r"^/(units|authorities)/[A-Z0-9][A-Z0-9-]{1,15}$")
    ]
    office: Slug


class TrusteeGroup(Value):
    """
    A group of trustees, who each hold a share of a secret ballot's decryption key.

    The field *threshold* is the number of the group's trustees needed to decrypt. Every group must take part.
    """

    threshold: Annotated[int, Field(ge=1, le=100)]
    holders: Annotated[tuple[Holder, ...], Field(min_length=1, max_length=100)]


class ElectionDrafted(EventData):
    """
    The draft of a secret ballot: its question, its nominees and the trustees who can decrypt the tally.

    Voting is not possible yet; the ballot is opened like any other and must match the draft. *form* ``each``
    asks for agree, disagree or no opinion on every nominee; ``list`` asks voters to mark names. With
    *keys_of*, the trustees reuse their keys from that earlier ballot of the cycle. Nothing is decrypted if
    there are fewer than *min_ballots* votes. A tally that is not decrypted within *decrypt_hours* of closing
    is void. Key shares are destroyed no earlier than *complaint_days* days after the minutes are issued.
    """

    TYPE: ClassVar[str] = "thidua.ballots.election-drafted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING, Role.CHAIR, Role.DEPUTY)
    ballot: Slug
    conference: Slug | None = None
    about: Slug
    nominees: Annotated[tuple[Code, ...], Field(min_length=1)]
    for_year: Year | None = None
    previous: Slug | None = None
    uuid: Uuid
    form: Literal["each", "list"]
    trustees: Annotated[tuple[TrusteeGroup, ...], Field(min_length=1, max_length=10)]
    keys_of: Slug | None = None
    min_ballots: Annotated[int, Field(ge=3, le=1000)]
    decrypt_hours: Annotated[int, Field(ge=1, le=8760)]
    complaint_days: Annotated[int, Field(ge=0, le=3660)]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="chuẩn bị phiếu kín",
            vi="{who} chuẩn bị phiếu kín {ballot} về “{about}” với {nominees}",
            en="{who} prepared the secret ballot {ballot} on “{about}” among {nominees}",
            remedy=Remedy(
                key=("ballot",),
                superseded_by=(BallotVoided,),
                until=BALLOT_OPEN,
                effect=Bilingual(
                    "Hủy rồi chuẩn bị phiếu kín mới; có thể dùng lại các khóa đã lập.",
                    "Void it and draft a new secret ballot, which may reuse the keys.",
                ),
            ),
            creates="ballot",
            labels={"form": FieldWords("Cách hỏi", "Question format", codes="secret form")},
        )


class TrusteeCommitted(EventData):
    """Key generation, round 1: a trustee commits to the hashes of its values before any trustee reveals them."""

    TYPE: ClassVar[str] = "thidua.ballots.trustee-committed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.TRUSTEE,)
    ballot: Slug
    owner: Owner
    certificate: Sha256
    coefexps: Sha256

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="cam kết khóa kiểm phiếu",
            vi="{who} cam kết khóa kiểm phiếu số {owner} của {ballot}",
            en="{who} committed to key {owner} of the count of {ballot}",
            remedy=_KEY_STEP,
            is_task=False,
        )


class TrusteePublished(EventData):
    """Key generation, round 2: a trustee reveals its certificate and coefficients once all trustees have committed."""

    TYPE: ClassVar[str] = "thidua.ballots.trustee-published.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.TRUSTEE,)
    ballot: Slug
    owner: Owner
    certificate: Record
    coefexps: Record

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="công bố khóa kiểm phiếu",
            vi="{who} công bố khóa kiểm phiếu số {owner} của {ballot}",
            en="{who} published key {owner} of the count of {ballot}",
            remedy=_KEY_STEP,
            is_task=False,
        )


class SealedShare(Value):
    """
    A share of the decryption key, encrypted for one trustee (key holder).

    Only the private encryption key that belongs to that trustee's certificate can decrypt it.
    """

    ephemeral: Element
    box: Annotated[str, StringConstraints(pattern=r"^[A-Za-z0-9+/]{64}$")]


class TrusteeSharesSealed(EventData):
    """
    Key generation, round 3: a trustee approves its group's certificates and sends each trustee an encrypted share.

    *shares* has one item per trustee of the group, in order, including the sender.
    """

    TYPE: ClassVar[str] = "thidua.ballots.trustee-shares-sealed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.TRUSTEE,)
    ballot: Slug
    owner: Owner
    approval: Proof
    shares: Annotated[tuple[SealedShare, ...], Field(min_length=1, max_length=100)]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="gửi mảnh khóa niêm phong",
            vi="{who} gửi các mảnh khóa niêm phong của {ballot}, khóa số {owner}",
            en="{who} sent the sealed shares of {ballot} as trustee {owner}",
            remedy=_KEY_STEP,
            is_task=False,
        )


class TrusteeKeyConfirmed(EventData):
    """
    Key generation, last round: a trustee publishes its share's public key, with a proof and a signature.

    The signature is checked with the trustee's verification key.
    """

    TYPE: ClassVar[str] = "thidua.ballots.trustee-key-confirmed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.TRUSTEE,)
    ballot: Slug
    owner: Owner
    public_key: Element
    proof: Proof
    signature: Proof

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="xác nhận khóa kiểm phiếu",
            vi="{who} xác nhận khóa kiểm phiếu số {owner} của {ballot}",
            en="{who} confirmed key {owner} of the count of {ballot}",
            remedy=_KEY_STEP,
            is_task=False,
        )


class ElectionFixed(DerivedEventData):
    """
    The final election definition and its fingerprint, published when key generation is complete.

    Every vote and proof is bound to the fingerprint. *election* contains the questions, the rule, the voter
    roll, the trustees and the draft's hash. *trustees* is the hash of the trustees' record.
    """

    TYPE: ClassVar[str] = "thidua.ballots.election-fixed.v1"
    ballot: Slug
    uuid: Uuid
    fingerprint: Digest
    election: Record
    trustees: Sha256

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="chốt nội dung phiếu kín",
            vi="Nội dung phiếu kín {ballot} được chốt, mã băm {fingerprint}",
            en="The secret ballot {ballot} was fixed, fingerprint {fingerprint}",
        )


class TrusteeDrillPassed(EventData):
    """A trustee passes a decryption rehearsal on test data and confirms the election fingerprint that it computed."""

    TYPE: ClassVar[str] = "thidua.ballots.trustee-drill-passed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.TRUSTEE,)
    ballot: Slug
    owner: Owner
    fingerprint: Digest
    factor: Element
    proof: Proof

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thử khóa kiểm phiếu",
            vi="{who} đã thử khóa kiểm phiếu số {owner} của {ballot}",
            en="{who} tested key {owner} of the count of {ballot}",
            remedy=_KEY_STEP,
            is_task=False,
        )


class CredentialRegistered(EventData):
    """
    A member registers the public part of the voting credential that its own client generated.

    Registering another credential before the ballot opens replaces it; after that, the voter roll is fixed.
    """

    TYPE: ClassVar[str] = "thidua.ballots.credential-registered.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    ballot: Slug
    credential: Element
    proof: Proof

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="đăng ký thẻ cử tri",
            vi="{who} đăng ký thẻ cử tri cho phiếu kín {ballot}",
            en="{who} registered its credential for the secret ballot {ballot}",
            remedy=Remedy(
                key=("ballot",),
                superseded_by=(cls,),
                until=Bilingual("Đến khi mở cuộc bỏ phiếu.", "Until the ballot opens."),
                effect=Bilingual(
                    "Khóa bỏ phiếu đăng ký sau thay cho khóa trước.",
                    "The later credential replaces the earlier one.",
                ),
            ),
            is_task=False,
        )


class ElectionOpened(DerivedEventData):
    """
    A secret ballot opens for voting.

    *registered* is the number of credentials on the roll, *credentials* the hash of their record, and
    *timestamp* the archive's time in seconds.
    """

    TYPE: ClassVar[str] = "thidua.ballots.election-opened.v1"
    ballot: Slug
    fingerprint: Digest
    credentials: Sha256
    registered: Count
    timestamp: Annotated[int, Field(ge=0, le=8_589_934_591)]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="mở hòm phiếu kín",
            vi="Hòm phiếu kín {ballot} mở cho {registered} đơn vị đã đăng ký",
            en="The box of the secret ballot {ballot} opened for {registered} registered units",
        )


class SecretVoteCast(EventData):
    """A member's encrypted vote; *sequence* numbers the member's votes in this ballot, starting at 1."""

    TYPE: ClassVar[str] = "thidua.ballots.secret-vote-cast.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    ballot: Slug
    vote: Record
    tracker: Digest
    sequence: Annotated[int, Field(ge=1, le=1000)]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="bỏ phiếu kín",
            vi="{who} bỏ phiếu kín {ballot}, mã tra cứu {tracker}",
            en="{who} voted in the secret ballot {ballot}, tracker {tracker}",
            remedy=NoRemedy(
                Bilingual(
                    "Không ai đọc được phiếu kín nên không ai sửa được, và rút một phiếu khỏi kết quả sẽ làm lộ phiếu đó.",
                    "Nobody can read a secret vote in order to correct it, and removing one vote from a result would reveal it.",
                )
            ),
            is_task=False,
        )


class TrackerChecked(EventData):
    """A member confirms that its own client found and verified its vote in the log; the event reveals nothing else."""

    TYPE: ClassVar[str] = "thidua.ballots.tracker-checked.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    ballot: Slug
    tracker: Digest

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="xác nhận phiếu kín có trong hòm",
            vi="{who} xác nhận đã tìm thấy phiếu của mình trong hòm phiếu kín {ballot}",
            en="{who} confirmed that its vote is in the box of the secret ballot {ballot}",
            remedy=NoRemedy(
                Bilingual(
                    "Sự kiện chỉ ghi rằng đã tìm thấy mã theo dõi phiếu; không kết quả nào dựa vào nó.",
                    "It only records that a tracker was found, and no result depends on it.",
                )
            ),
            is_task=False,
        )


class TallyEncrypted(DerivedEventData):
    """The encrypted sum of the counted votes, which is the only ciphertext that the trustees decrypt."""

    TYPE: ClassVar[str] = "thidua.ballots.tally-encrypted.v1"
    ballot: Slug
    counted: Count
    tally: Record

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="cộng phiếu đã mã hóa",
            vi="{counted} phiếu kín của {ballot} được cộng khi còn mã hóa",
            en="{counted} votes were added up in the secret ballot {ballot}, still encrypted",
        )


class PartiallyDecrypted(EventData):
    """A trustee's partial decryption of the encrypted tally, with proofs; each trustee publishes at most one."""

    TYPE: ClassVar[str] = "thidua.ballots.partially-decrypted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.TRUSTEE,)
    ballot: Slug
    owner: Owner
    decryption: Record

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="giải mã một phần",
            vi="{who} giải mã phần của khóa số {owner} cho {ballot}",
            en="{who} contributed key {owner} to the count of {ballot}",
            remedy=_KEY_STEP,
            is_task=False,
        )


class ResultPublished(DerivedEventData):
    """The decrypted result: for each question, one count per answer, starting with "no opinion" where it is allowed."""

    TYPE: ClassVar[str] = "thidua.ballots.result-published.v1"
    ballot: Slug
    counted: Count
    result: Annotated[tuple[tuple[Count, ...], ...], Field(min_length=1)]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="mở kết quả phiếu kín",
            vi="Kết quả phiếu kín {ballot} được mở từ {counted} phiếu",
            en="The result of the secret ballot {ballot} was decrypted from {counted} votes",
        )


class KeyShareDestroyed(EventData):
    """A trustee declares that it has destroyed its key share, so that no individual vote can be decrypted later."""

    TYPE: ClassVar[str] = "thidua.ballots.key-share-destroyed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.TRUSTEE,)
    ballot: Slug
    owner: Owner
    statement: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="hủy mảnh khóa",
            vi="{who} đã hủy mảnh khóa số {owner} của {ballot}: {statement}",
            en="{who} destroyed its key share {owner} of {ballot}: {statement}",
            remedy=NoRemedy(
                Bilingual(
                    "Mảnh khóa đã hủy thì không khôi phục được; cuộc bỏ phiếu sau phải lập khóa mới.",
                    "A destroyed key share cannot be restored; later ballots generate new keys.",
                )
            ),
            is_task=False,
        )
