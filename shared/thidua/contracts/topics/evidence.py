"""Events about evidence files and signed papers."""

from typing import Annotated, ClassVar, Literal

from pydantic import Field, SerializeAsAny

from thidua.contracts.about import About
from thidua.contracts.base import Code, EventData, Evidence, EvidenceV2, Moment, Role, Sha256, Value
from thidua.contracts.remedy import OFFICERS, YEAR_OPEN, Bilingual, NoRemedy, Remedy
from thidua.words.field_words import FieldWords

SignatureState = Literal["trusted", "intact", "revoked", "partial", "changed", "unreadable"]
"""The verification result of a digital signature in a file; :class:`EvidenceStoredV2` explains each value."""


class EvidenceStored(EventData):
    """
    The evidence store holds a file for *unit* (a member or the authority); a file counts as present only after this event.

    Only the store publishes it, with the key of the door, once the file is complete and
    has passed its checks. ``name`` gives only the file type; the original file name is kept outside the log,
    where it can be erased.
    """

    TYPE: ClassVar[str] = "thidua.units.evidence-stored.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.SERVICE,)
    unit: Code
    evidence: Evidence


class EvidenceStoredV2(EvidenceStored):
    """
    The evidence store holds a file for *unit*; *signatures* gives the status of each digital signature in the file.

    ``intact``: unchanged since signing. ``trusted``: intact, and the operator trusts the certificate's
    issuer. ``revoked``: intact, but one of the operator's revocation lists contains the certificate.
    ``partial``: content added later is not signed. ``changed``: modified since signing. ``unreadable``: the
    signature cannot be read. Signers' names stay in the file. If *signatures* is absent, the file was not
    checked.
    """

    TYPE: ClassVar[str] = "thidua.units.evidence-stored.v2"
    SINCE: ClassVar[int] = 2
    evidence: SerializeAsAny[EvidenceV2]
    signatures: tuple[SignatureState, ...] | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="lưu tệp kiểm chứng",
            vi="Kho tài liệu đã lưu một tệp kiểm chứng của {unit}",
            en="An evidence file of {unit} was stored",
            remedy=NoRemedy(
                Bilingual(
                    "Sự kiện do kho tài liệu ghi. Nếu gửi nhầm tệp, hãy đính chính sự kiện dẫn đến tệp đó.",
                    "The evidence store publishes it. To replace a wrong file, correct the event that cites it.",
                )
            ),
        )


class SignatureCheck(Value):
    """
    The three separate results of validating one digital signature in a file.

    *validity*: whether the signature matches the bytes that it covers. *trust*: whether the certificate leads
    to an issuer that the operator trusts. *changes*: what was added after signing: nothing, further
    signatures or seals, values in form fields, or other content; ``unchecked`` if that was not determined.
    """

    validity: Literal["valid", "invalid", "unsupported", "unreadable"]
    trust: Literal["trusted", "unverified", "revoked"] = "unverified"
    changes: Literal["none", "signatures", "form", "content", "unchecked"] = "unchecked"

    @property
    def state(self) -> SignatureState:
        """The results summarised as in ``evidence-stored``; unchecked additions count as ``partial``."""
        if self.validity != "valid":
            return "changed" if self.validity == "invalid" else "unreadable"
        if self.trust == "revoked":
            return "revoked"
        if self.changes in {"content", "unchecked"}:
            return "partial"
        return "trusted" if self.trust == "trusted" else "intact"

    @property
    def finding_codes(self) -> tuple[str, ...]:
        """The codes of the labels that describe the results to a reader."""
        if self.validity != "valid":
            return ("changed" if self.validity == "invalid" else self.validity,)
        trust = "intact" if self.trust == "unverified" else self.trust
        if self.changes == "none":
            return (trust,)
        return trust, "partial" if self.changes == "content" else f"later-{self.changes}"


class EvidenceChecked(EventData):
    """
    The evidence store has validated the digital signatures in a file that it holds for *unit*.

    The result replaces earlier ones, including the summary in ``evidence-stored``. It changes no decision, so
    it is also accepted in a closed year.
    """

    TYPE: ClassVar[str] = "thidua.units.evidence-checked.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.SERVICE,)
    unit: Code
    sha256: Sha256
    signatures: tuple[SignatureCheck, ...]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="kiểm tra chữ ký số",
            vi="Kho tài liệu đã kiểm tra chữ ký số trong một tệp của {unit}",
            en="The digital signatures in a file of {unit} were checked",
            remedy=NoRemedy(
                Bilingual(
                    "Sự kiện do kho tài liệu ghi. Lần kiểm tra sau thay cho lần trước.",
                    "The evidence store publishes it. A later check replaces the result.",
                )
            ),
        )


class EvidenceDeleted(EventData):
    """
    The evidence store no longer holds a file for *unit* in this cycle: the tombstone of ``evidence-stored``.

    The owner deleted the file before citing it, or the authority took it down. *uploaded* is the time of the
    deleted upload, which distinguishes it from a later upload of the same content.
    """

    TYPE: ClassVar[str] = "thidua.units.evidence-deleted.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.SERVICE,)
    unit: Code
    sha256: Sha256
    uploaded: Moment

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="xóa tệp",
            vi="Kho đã xóa một tệp của {unit}",
            en="The store deleted a file of {unit}",
            remedy=NoRemedy(
                Bilingual(
                    "Do kho tệp công bố. Tệp xóa nhầm thì gửi lại.",
                    "The evidence store publishes it. Upload a wrongly deleted file again.",
                )
            ),
            labels={
                "sha256": FieldWords("Tệp", "File"),
                "uploaded": FieldWords("Gửi lên lúc", "Uploaded at"),
            },
        )


class PaperAttached(EventData):
    """
    A signed document (a scan or a signed PDF) is attached, by its hash, to the event from which it was generated.

    *event* is the hash of a registration, report, score sheet, cross-check or ranking. That event's publisher
    attaches the file; for a ranking, which the service computes, the chair or deputy does. A further file is
    added and does not replace the earlier one. Pledges, minutes and dossiers reference their documents in
    their own events.
    """

    TYPE: ClassVar[str] = "thidua.units.paper-attached.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER, Role.CHAIR, Role.DEPUTY)
    event: Annotated[str, Field(pattern=r"^[A-Za-z0-9_-]{43}$")]
    document: Sha256

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="gửi bản đã ký",
            vi="{who} gửi bản đã ký của văn bản",
            en="{who} attached a signed document",
            remedy=Remedy(
                key=("event", "document"),
                withdrawn_by=(Role.MEMBER, *OFFICERS),
                until=YEAR_OPEN,
                effect=Bilingual(
                    "Tệp không còn được nêu là bản đã ký.",
                    "The file is no longer listed as a signed copy.",
                ),
            ),
            document=Bilingual("Bản đã ký", "Signed paper"),
            cites="event",
            labels={
                "event": FieldWords("Văn bản của sự kiện", "Event that the document belongs to"),
                "document": FieldWords("Bản scan hoặc PDF đã ký", "Scan or signed PDF"),
            },
        )
