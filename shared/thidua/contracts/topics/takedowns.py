"""Events that erase personal data, withhold text or take down a file."""

from typing import Annotated, ClassVar, Literal

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    Commitment,
    CycleSubject,
    LegalBasis,
    Reason,
    RegistryEvent,
    Role,
    Sha256,
)
from thidua.contracts.remedy import ANY_TIME, AUTHORITY, Bilingual, NoRemedy, Remedy
from thidua.words.field_words import FieldWords

ErasureGround = Literal["request", "purpose-fulfilled", "retention-over", "decision", "agreement"]
"""The legal ground for an erasure: a request, purpose fulfilled, retention expired, an authority's decision, or agreement."""


class PersonalDataErased(RegistryEvent):
    """
    The personal data behind a hash commitment of *unit* is erased; the commitment stays but can no longer be opened.

    *cycle* is the cycle that contains the commitment, as for a member of a counting board; omit it for a
    delegate, who is stored in the registry. *ground* is the legal ground (Luật 91/2025/QH15 Điều 14). It is a
    fixed value because free text could name a person.
    """

    TYPE: ClassVar[str] = "thidua.units.personal-data-erased.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.OWNER)
    unit: Code
    commitment: Commitment
    cycle: CycleSubject | None = None
    ground: ErasureGround
    basis: LegalBasis

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="xóa dữ liệu cá nhân",
            vi="{who} xóa dữ liệu cá nhân sau một cam kết của {unit}: {basis}",
            en="{who} erased the personal data behind a commitment of {unit}: {basis}",
            remedy=NoRemedy(
                Bilingual("Dữ liệu đã xóa không khôi phục được.", "Erased data cannot be restored.")
            ),
            is_task=False,
        )


class TextWithheld(RegistryEvent):
    """
    The free text of the entry at *position* is no longer shown, exported, searched or delivered.

    It applies only to an entry under the same authority. Scores, votes, dates and the names of units
    and clusters stay visible, and the signed entry stays in the archive.
    """

    TYPE: ClassVar[str] = "thidua.units.text-withheld.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    position: Annotated[int, Field(ge=1, le=2**53)]
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ẩn nội dung",
            vi="{who} ẩn phần chữ của mục {position}: {reason}",
            en="{who} withheld the text of entry {position}: {reason}",
            remedy=Remedy(
                key=("position",),
                withdrawn_by=AUTHORITY,
                until=ANY_TIME,
                effect=Bilingual("Nội dung được hiển thị lại.", "The text is shown again."),
            ),
            labels={"position": FieldWords("Mục số", "Entry")},
        )


class FileTakenDown(RegistryEvent):
    """
    The evidence store deletes a file from all of this authority's cycles and does not accept it again.

    The store confirms each deletion with ``evidence-deleted``. Events that cite the file stay in force.
    """

    TYPE: ClassVar[str] = "thidua.units.file-taken-down.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    file: Sha256
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="gỡ tệp",
            vi="{who} gỡ một tệp: {reason}",
            en="{who} took down a file: {reason}",
            remedy=Remedy(
                key=("file",),
                withdrawn_by=AUTHORITY,
                until=ANY_TIME,
                effect=Bilingual(
                    "Tệp đã xóa không tự khôi phục, nhưng đơn vị được gửi lại.",
                    "The deleted file does not come back, but its owner may upload it again.",
                ),
            ),
            labels={"file": FieldWords("Tệp", "File")},
        )
