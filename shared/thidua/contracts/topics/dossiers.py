"""Events about the dossier of a unit that is proposed for an award."""

from datetime import date
from typing import Annotated, ClassVar, Final, Literal

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import Code, EventData, Name, Reason, Role, Sha256, Slug, Value
from thidua.contracts.remedy import AUTHORITY, MEMBER, Bilingual, Remedy

_NOT_APPRAISED: Final = Bilingual(
    "Khi hồ sơ chưa được thẩm định, hoặc kết quả thẩm định đã được rút lại.",
    "While the dossier is not appraised, or after the appraisal is withdrawn.",
)


class Document(Value):
    """A document in a dossier, identified by kind, name and hash."""

    kind: Slug
    name: Name
    sha256: Sha256


class DossierSubmitted(EventData):
    """
    A unit sends its award dossier to the authority.

    The authority later confirms the day of sending with a ``dossier-received`` event.
    """

    TYPE: ClassVar[str] = "thidua.ballots.dossier-submitted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    titles: Annotated[tuple[Slug, ...], Field(min_length=1)]
    documents: Annotated[tuple[Document, ...], Field(min_length=1)]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="nộp hồ sơ",
            vi="{unit} nộp hồ sơ đề nghị: {titles}",
            en="{unit} submitted its dossier: {titles}",
            remedy=Remedy(
                key=("unit",),
                correctable=True,
                withdrawn_by=MEMBER,
                until=Bilingual(
                    "Đính chính khi hồ sơ chưa được thẩm định; rút lại khi cơ quan chủ trì chưa tiếp nhận.",
                    "Correct it while the dossier is not appraised; withdraw it while the authority has not received it.",
                ),
                effect=Bilingual(
                    "Bản đính chính giữ ngày gửi và ngày tiếp nhận ban đầu.",
                    "A correction keeps the original dates of sending and receipt.",
                ),
            ),
            mending=Bilingual(
                "Bổ sung được khi cơ quan chủ trì trả lại hồ sơ và nêu văn bản còn thiếu.",
                "It can be completed when the authority returns it and names what is missing.",
            ),
            document=Bilingual("Hồ sơ đề nghị khen thưởng", "Award dossier"),
        )


class DossierReceived(EventData):
    """
    The authority confirms the dates on which a dossier was posted and received.

    The deadline's ``counts`` setting selects which of the two dates must be on time.
    """

    TYPE: ClassVar[str] = "thidua.ballots.dossier-received.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    postmark: date
    received_on: date

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="nhận hồ sơ",
            vi="{who} nhận hồ sơ của {unit} ngày {received_on}, dấu bưu điện {postmark}",
            en="{who} received the dossier of {unit} on {received_on}, postmark {postmark}",
            remedy=Remedy(
                key=("unit",),
                correctable=True,
                withdrawn_by=AUTHORITY,
                until=Bilingual(
                    "Đính chính đến khi kết thúc năm thi đua; rút lại khi hồ sơ chưa bị trả lại và chưa được thẩm định.",
                    "Correct it until the year is closed; withdraw it while the dossier is neither returned nor appraised.",
                ),
                effect=Bilingual(
                    "Các thời hạn được tính theo ngày đã sửa.",
                    "Deadlines follow the corrected dates.",
                ),
            ),
            answers=(DossierSubmitted, DossierReturned, DossierCompleted),
            shared_fields=("unit",),
        )


class DossierReturned(EventData):
    """The authority returns an incomplete dossier; the regulation sets the working days allowed for completing it."""

    TYPE: ClassVar[str] = "thidua.ballots.dossier-returned.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    missing: Annotated[tuple[Name, ...], Field(min_length=1)]
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="trả hồ sơ",
            vi="{who} trả hồ sơ của {unit} để bổ sung: {missing}",
            en="{who} returned the dossier of {unit}, missing: {missing}",
            remedy=Remedy(
                key=("unit",),
                correctable=True,
                withdrawn_by=AUTHORITY,
                until=Bilingual(
                    "Khi hồ sơ chưa được bổ sung và chưa được thẩm định.",
                    "While the dossier is neither completed nor appraised.",
                ),
                effect=Bilingual(
                    "Đính chính không làm thay đổi hạn bổ sung; rút lại thì đơn vị không phải bổ sung.",
                    "A correction keeps the time limit; after a withdrawal, the unit has nothing to add.",
                ),
            ),
            answers=(DossierSubmitted, cls, DossierCompleted),
            shared_fields=("unit",),
        )


class DossierCompleted(EventData):
    """A unit submits the missing documents of its returned dossier."""

    TYPE: ClassVar[str] = "thidua.ballots.dossier-completed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    documents: Annotated[tuple[Document, ...], Field(min_length=1)]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="bổ sung hồ sơ",
            vi="{unit} bổ sung hồ sơ",
            en="{unit} completed its dossier",
            remedy=Remedy(
                key=("unit",),
                correctable=True,
                withdrawn_by=MEMBER,
                until=_NOT_APPRAISED,
                effect=Bilingual(
                    "Bản đính chính giữ ngày bổ sung; rút lại thì hồ sơ vẫn chờ bổ sung.",
                    "A correction keeps the date; after a withdrawal, the dossier is incomplete again.",
                ),
            ),
            dated_after=(DossierSubmitted,),
            document=Bilingual("Hồ sơ bổ sung", "Addition to the dossier"),
            answers=(DossierSubmitted, DossierReturned, cls),
            shared_fields=("unit",),
        )


class DossierAppraised(EventData):
    """The authority's department has appraised a dossier as qualified or not qualified."""

    TYPE: ClassVar[str] = "thidua.ballots.dossier-appraised.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    result: Literal["qualified", "not-qualified"]
    reason: Reason | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thẩm định hồ sơ",
            vi="{who} thẩm định hồ sơ của {unit}: {result}",
            en="{who} appraised the dossier of {unit}: {result}",
            remedy=Remedy(
                key=("unit",),
                correctable=True,
                withdrawn_by=AUTHORITY,
                superseded_by=(cls,),
                until=Bilingual(
                    "Khi việc sửa không làm mất căn cứ của quyết định khen thưởng đang có hiệu lực.",
                    "While no award in force loses its basis.",
                ),
                effect=Bilingual(
                    "Chỉ hồ sơ đủ điều kiện mới được xét khen thưởng.",
                    "Only a qualified dossier leads to an award.",
                ),
            ),
            answers=(DossierSubmitted, DossierReturned, DossierCompleted),
            shared_fields=("unit",),
        )
