"""Events about the log itself: its opening, restores, judge versions and clock."""

from datetime import datetime
from typing import Annotated, ClassVar, Final, Literal

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import Kid, Reason, RegistryEvent, Role, Slug
from thidua.contracts.remedy import Bilingual, NoRemedy
from thidua.contracts.topics.keys import Algorithm, Spki
from thidua.words.field_words import FieldWords

_ARRIVALS_FIXED: Final = NoRemedy(
    Bilingual(
        "Giờ đến của các sự kiện sau đã được tính theo sự kiện này.",
        "The arrival times of later entries depend on it.",
    )
)


class LogOpened(RegistryEvent):
    """
    The first entry of every log, with the log's identifier (origin), its format and its root key.

    A verifier obtains the root key from an independent source.
    """

    TYPE: ClassVar[str] = "thidua.units.log-opened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    origin: Annotated[str, Field(pattern=r"^[a-z0-9][a-z0-9./-]{2,120}$")]
    format: Literal[1]
    partition: Slug
    sandbox: bool
    root_kid: Kid
    root_alg: Algorithm
    root_spki: Spki

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="mở nhật ký",
            vi="{who} mở nhật ký “{origin}”",
            en="{who} opened the log “{origin}”",
            remedy=NoRemedy(
                Bilingual(
                    "Mọi chữ ký và mốc kiểm chứng đều dựa vào mục đầu tiên. Nếu sai, phải mở nhật ký mới.",
                    "Every signature and checkpoint depends on the first entry. Start a new log instead.",
                )
            ),
        )


class LogRestored(RegistryEvent):
    """The first entry after a data loss: the position up to which the log was restored, and the reason."""

    TYPE: ClassVar[str] = "thidua.units.log-restored.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    position: Annotated[int, Field(ge=1)]
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="khôi phục nhật ký",
            vi="{who} khôi phục nhật ký đến vị trí {position}: {reason}",
            en="{who} restored the log up to position {position}: {reason}",
            labels={
                "position": FieldWords("Mục cuối cùng còn giữ được", "Last entry that survived")
            },
            remedy=NoRemedy(
                Bilingual(
                    "Đây là thông báo mất dữ liệu mà người kiểm tra phải luôn thấy được.",
                    "It announces a data loss, which auditors must always be able to see.",
                )
            ),
            is_task=False,
        )


class JudgeActivated(RegistryEvent):
    """Activates a new version of a service's decision rules; earlier entries are still verified with their own version."""

    TYPE: ClassVar[str] = "thidua.units.judge-activated.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    service: Slug
    version: Annotated[int, Field(ge=1)]


class JudgeActivatedV2(JudgeActivated):
    """
    Activates a new version of a service's decision rules.

    If ``at_once`` is true, the version applies from the service's very next log entry. The first software
    release supported only version 1. After an activation without ``at_once``, it kept using that version
    until a later release took over the log.
    """

    TYPE: ClassVar[str] = "thidua.units.judge-activated.v2"
    at_once: bool = False

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="áp dụng phiên bản bộ quy tắc xét",
            vi="{who} áp dụng phiên bản {version} của bộ quy tắc xét “{service}”",
            en="{who} activated version {version} of the judge of “{service}”",
            remedy=NoRemedy(
                Bilingual(
                    "Các sự kiện sau đã được xét theo phiên bản mới; không quay lại phiên bản cũ được.",
                    "Later entries were decided by the new version, and versions never go back.",
                )
            ),
            is_task=False,
        )


class ClockAdvanced(RegistryEvent):
    """Advances a sandbox log's clock, which triggers the events that are due by then."""

    TYPE: ClassVar[str] = "thidua.units.clock-advanced.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    to: datetime

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="chuyển đồng hồ thử nghiệm",
            vi="{who} chuyển đồng hồ thử nghiệm đến {to}",
            en="{who} moved the sandbox clock to {to}",
            remedy=_ARRIVALS_FIXED,
            mending=Bilingual(
                "Đồng hồ không lùi lại được.",
                "The clock cannot be moved back.",
            ),
            labels={
                "to": FieldWords(
                    "Chuyển đến",
                    "Move it to",
                    "Ví dụ 08:10 21/11/2020. Việc gì đến hạn trước giờ này thì xảy ra, như kết quả của cuộc bỏ phiếu đã đến giờ đóng.",
                    "Such as 08:10 2020-11-21. Everything due before that time takes place, including the outcome of a ballot that has reached its closing time.",
                )
            },
        )


class ClockCorrected(RegistryEvent):
    """
    The server's clock was far ahead and has been corrected; the event's ``time`` is the correct time.

    Arrival times can decrease only after this event, and only once per service: back to that time, but never
    before the last arrival that preceded the clock's jump. *reason* explains what happened.
    """

    TYPE: ClassVar[str] = "thidua.units.clock-corrected.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="báo đồng hồ máy chủ đã đúng lại",
            vi="{who} báo đồng hồ máy chủ chạy sai đã đúng lại: {reason}",
            en="{who} declared that the server's clock had been wrong and is right again: {reason}",
            remedy=_ARRIVALS_FIXED,
            is_task=False,
        )
