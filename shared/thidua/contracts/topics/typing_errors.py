"""The two events that enclose the corrections of a typing error."""

from typing import Annotated, ClassVar, Final

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import EventData, Name, Reason, Role, Text, Value
from thidua.contracts.remedy import Bilingual, NoRemedy
from thidua.words.field_words import FieldWords

_STAYS: Final = NoRemedy(
    Bilingual(
        "Lời khai được giữ nguyên trong sổ. Nếu giá trị vẫn sai, hãy sửa lại giá trị đó.",
        "A statement stays in the log. If a value is still wrong, correct it again.",
    )
)


class MistypedValue(Value):
    """One value in the publisher's words, as it was typed and as the original has it. A blank is left out."""

    label: Name
    before: Text | None = None
    after: Text | None = None


class TypingErrorStated(EventData):
    """
    The publisher states that it mistyped *values*, and that the signed *original* has the right ones.

    Its corrections follow, and then ``typing-error-confirmed``, within an hour. Meanwhile its closing of scoring
    keeps the ranking's version, and the authority can correct a recorded count, if their outcome is the same.
    """

    TYPE: ClassVar[str] = "thidua.units.typing-error-stated.v1"
    SINCE: ClassVar[int] = 6
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.MEMBER)
    original: Reason
    values: Annotated[tuple[MistypedValue, ...], Field(min_length=1, max_length=200)]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="khai lỗi đánh máy",
            vi="{who} khai đã gõ nhầm so với bản gốc: {original}",
            en="{who} stated a typing error; the original is: {original}",
            remedy=_STAYS,
            is_task=False,
            labels={
                "original": FieldWords("Bản gốc đã ký", "Signed original"),
                "values": FieldWords("Các giá trị gõ nhầm", "Mistyped values"),
                "values.label": FieldWords("Nội dung", "Value"),
                "values.before": FieldWords("Đã gõ", "Typed"),
                "values.after": FieldWords("Theo bản gốc", "In the original"),
            },
        )


class TypingErrorConfirmed(EventData):
    """
    The publisher's corrections since its ``typing-error-stated`` are complete, and count as a typing error.

    It is refused if an outcome of the year has changed since that statement. With *filed_originals_right*, the
    publisher also states that the papers which were filed already have the right values.
    """

    TYPE: ClassVar[str] = "thidua.ballots.typing-error-confirmed.v1"
    SINCE: ClassVar[int] = 6
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.MEMBER)
    filed_originals_right: bool = False

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="xác nhận đã sửa lỗi đánh máy",
            vi="{who} đã sửa xong lỗi đánh máy; các kết quả không thay đổi",
            en="{who} finished correcting a typing error; no outcome changed",
            remedy=_STAYS,
            is_task=False,
            labels={
                "filed_originals_right": FieldWords(
                    "Văn bản đã nộp ghi đúng", "The filed papers are right"
                )
            },
        )
