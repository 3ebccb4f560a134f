"""
Events that grant and end the permission to enter events on a unit's behalf, and that confirm or dispute such entries.

An event entered on a unit's behalf is called a *record*. It is an ordinary event with the envelope attributes
``onbehalfof``, ``document`` and ``stated``.
"""

from typing import Annotated, ClassVar, Final, Literal

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import Code, EventData, EventHash, LegalBasis, Reason, Role, Sha256
from thidua.contracts.remedy import NOTHING_DEPENDS, YEAR_OPEN, Bilingual, Remedy
from thidua.words.field_words import FieldWords

_UNANSWERED: Final = Bilingual("Khi kiến nghị chưa được trả lời.", "Until a dispute is answered.")

_RECORD: Final = FieldWords("Nội dung nhập thay", "Record")


class RecordingGranted(EventData):
    """
    The authority allows *recorder* to record the acts of *units* in this cycle, including their acts as officers.

    The recorder is a member of the cluster or the authority itself. A further grant adds units.
    """

    TYPE: ClassVar[str] = "thidua.units.recording-granted.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    recorder: Code
    units: Annotated[tuple[Code, ...], Field(min_length=1, max_length=64)]
    basis: LegalBasis | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="giao nhập thay",
            vi="{who} giao {recorder} nhập thay cho {units}",
            en="{who} allowed {recorder} to record on behalf of {units}",
            remedy=Remedy(
                key=("recorder",),
                superseded_by=(RecordingEnded,),
                until=Bilingual("Bất cứ lúc nào.", "At any time."),
                effect=Bilingual(
                    "Các nội dung đã nhập thay vẫn có hiệu lực.",
                    "What was recorded stays in force.",
                ),
            ),
            labels={"units": FieldWords("Nhập thay cho", "On behalf of", known="unit")},
        )


class RecordingEnded(EventData):
    """
    The right of *recorder* to record for *units* ends; what it has recorded stays in force.

    The authority may name any units, and a member only itself.
    """

    TYPE: ClassVar[str] = "thidua.units.recording-ended.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.MEMBER)
    recorder: Code
    units: Annotated[tuple[Code, ...], Field(min_length=1, max_length=64)]
    reason: Reason | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="chấm dứt việc nhập thay",
            vi="{who} chấm dứt việc {recorder} nhập thay cho {units}",
            en="{who} ended the right of {recorder} to record on behalf of {units}",
            remedy=Remedy(
                key=("recorder",),
                superseded_by=(RecordingGranted,),
                until=YEAR_OPEN,
                effect=NOTHING_DEPENDS,
            ),
            labels={"units": FieldWords("Thôi nhập thay cho", "No longer for", known="unit")},
        )


class RecordConfirmed(EventData):
    """
    A unit confirms, with its own key, what was recorded on its behalf; this ends its unanswered dispute of it.

    *record* is the hash of the recorded event.
    """

    TYPE: ClassVar[str] = "thidua.units.record-confirmed.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    record: EventHash

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="xác nhận nội dung nhập thay",
            vi="{unit} xác nhận một nội dung được nhập thay",
            en="{unit} confirmed a record made on its behalf",
            remedy=Remedy(
                key=("unit", "record"),
                superseded_by=(RecordDisputed,),
                until=_UNANSWERED,
                effect=Bilingual(
                    "Kiến nghị phải được trả lời trước khi chốt chấm điểm.",
                    "The dispute needs an answer before scoring is closed.",
                ),
            ),
            cites="record",
            labels={"record": _RECORD},
        )


class RecordDisputed(EventData):
    """
    A unit disputes, with its own key, what was recorded on its behalf.

    *record* is the hash of the recorded event. Until the dispute is answered, scoring cannot be closed and a
    published ranking is shown as contested.
    """

    TYPE: ClassVar[str] = "thidua.units.record-disputed.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    record: EventHash
    reason: Reason
    evidence: tuple[Sha256, ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="kiến nghị về nội dung nhập thay",
            vi="{unit} kiến nghị về một nội dung được nhập thay: {reason}",
            en="{unit} disputed a record made on its behalf: {reason}",
            remedy=Remedy(
                key=("unit", "record"),
                superseded_by=(RecordConfirmed,),
                until=_UNANSWERED,
                effect=Bilingual(
                    "Kiến nghị không cần trả lời nữa.", "The dispute needs no answer."
                ),
            ),
            cites="record",
            labels={"record": _RECORD},
        )


class DisputeAnswered(EventData):
    """
    The authority, or an officer that is neither the recorder nor *unit*, answers the dispute of a record.

    From judge version 4, upholding the dispute withdraws the record if it is still in force. The authority may
    replace an earlier answer.
    """

    TYPE: ClassVar[str] = "thidua.units.dispute-answered.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY, Role.AUTHORITY)
    unit: Code
    record: EventHash
    outcome: Literal["upheld", "rejected"]
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="trả lời kiến nghị về nội dung nhập thay",
            vi="{who} {outcome} kiến nghị của {unit} về nội dung nhập thay: {reason}",
            en="{who} {outcome} the dispute of a record by {unit}: {reason}",
            remedy=Remedy(
                key=("unit", "record"),
                superseded_by=(cls,),
                until=Bilingual(
                    "Bất cứ lúc nào; chỉ cơ quan chủ trì trả lời lại được.",
                    "At any time; only the authority can answer again.",
                ),
                effect=Bilingual(
                    "Nội dung đã bị rút theo câu trả lời trước không tự có hiệu lực lại; phải nhập lại.",
                    "A record that an earlier answer withdrew does not return; it is entered again.",
                ),
            ),
            answers=(RecordDisputed,),
            shared_fields=("unit", "record"),
            labels={"record": _RECORD},
        )
