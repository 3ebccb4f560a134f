"""The classes that describe whether and how a mistaken event can be corrected or withdrawn, and the terms that topics share."""

from dataclasses import dataclass
from typing import Final

from thidua.contracts.base import EventData, Role
from thidua.language import Bilingual as Bilingual


@dataclass(frozen=True, slots=True, kw_only=True)
class Remedy:
    """The rules for correcting or withdrawing a mistaken event of one type, which the service for that type enforces."""

    key: tuple[str, ...] = ()
    """The fields that identify one item of this type within its subject. A correction cannot change them."""
    correctable: bool = False
    """Whether a publisher of this type may publish the item again with the envelope attribute ``correction``."""
    correctable_since: int = 3
    """The first judge version that accepts the correction."""
    withdrawn_by: tuple[Role, ...] = ()
    """The roles that may withdraw the item. A member or key owner withdraws only its own."""
    withdrawable_since: int = 3
    """The first judge version that accepts the withdrawal."""
    superseded_by: tuple[type[EventData], ...] = ()
    """Ordinary events that put the mistake right, such as ``award-revoked``, or a later one of the same type."""
    until: Bilingual
    """The condition under which the remedy is still available."""
    effect: Bilingual
    """The consequence for results that depend on the item."""


@dataclass(frozen=True, slots=True)
class NoRemedy:
    """The reason why an event type can be neither corrected nor withdrawn."""

    reason: Bilingual


AUTHORITY: Final = (Role.AUTHORITY,)
ANY_TIME: Final = Bilingual("Bất cứ lúc nào.", "At any time.")
NO_EFFECT: Final = Bilingual("Không làm thay đổi kết quả nào.", "No result changes.")
OFFICERS: Final = (Role.CHAIR, Role.DEPUTY, Role.AUTHORITY)
YEAR_OPEN: Final = Bilingual("Khi năm thi đua chưa kết thúc.", "While the year is open.")
NOTHING_DEPENDS: Final = Bilingual("Không ảnh hưởng đến kết quả nào.", "No result depends on it.")
MEMBER: Final = (Role.MEMBER, Role.AUTHORITY)
ALWAYS: Final = Bilingual(
    "Bất cứ lúc nào, kể cả sau khi kết thúc năm thi đua.",
    "At any time, even after the year is closed.",
)
UNTIL_YEAR_CLOSED: Final = Bilingual("Đến khi kết thúc năm thi đua.", "Until the year is closed.")
BALLOT_OPEN: Final = Bilingual(
    "Đến khi cuộc bỏ phiếu kết thúc; sau đó cơ quan chủ trì phải hủy kết quả để bỏ phiếu lại.",
    "Until the ballot closes; afterwards the authority must annul the ballot so that it can be held again.",
)
NOTHING_CHANGES: Final = Bilingual("Không kết quả nào thay đổi.", "No result changes.")
RESTORED: Final = Bilingual(
    "Rút lại thì quyết định khen thưởng ban đầu có hiệu lực trở lại.",
    "A withdrawal puts the original award back in force.",
)
QUOTA_HAS_ROOM: Final = Bilingual(
    "Bất cứ lúc nào; chỉ rút lại được khi chỉ tiêu khen thưởng vẫn còn.",
    "At any time; a withdrawal needs a free place in the quota.",
)
WITHDRAWN_WHILE_SCORING_OPEN: Final = Bilingual(
    "Đính chính đến khi kết thúc năm thi đua. Chỉ rút lại khi chưa kết thúc chấm điểm hoặc đã mở lại việc chấm điểm.",
    "Correct it until the year is closed. Withdraw it while scoring is open or reopened.",
)


def correctable_by_authority(*key: str, until: Bilingual, effect: Bilingual) -> Remedy:
    """Return the rule for an event type that the authority can both correct and withdraw."""
    return Remedy(key=key, correctable=True, withdrawn_by=AUTHORITY, until=until, effect=effect)


def correctable_by_publisher(
    by: tuple[Role, ...],
    *key: str,
    until: Bilingual = UNTIL_YEAR_CLOSED,
    effect: Bilingual = NO_EFFECT,
) -> Remedy:
    """
    Build the rule for an event type that its own publisher can correct.

    The argument *by* lists the roles that can withdraw such an event.
    """
    return Remedy(key=key, correctable=True, withdrawn_by=by, until=until, effect=effect)
