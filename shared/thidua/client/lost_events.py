"""What a publisher is told about its events that a restore of the server has lost. None is resent by itself."""

import shlex
from typing import Final
lazy from collections.abc import Collection, Sequence

from thidua.clock import local_day, parse_rfc3339
from thidua.errors import RejectError
from thidua.language import both, concat
lazy from thidua.client.outbox_state import Item
lazy from thidua.contracts import event_of

LOST_IN_RESTORE: Final = "LOST_IN_RESTORE"
SETTLES: Final = both(
    "HÃY CHỜ: sự kiện này chốt số liệu mà sổ đang có. Hãy hỏi người vận hành cơ quan nào chưa trả lời, và chỉ gửi lại khi cơ quan đó đã gửi lại phần của mình.",
    "WAIT: this event settles the figures that the log has now. Ask the operator which offices have not answered, and resend it only after they have resent theirs.",
)


class NotLostError(RejectError):
    """An ID that was given for resending or giving up names no lost event."""

    remedy = both(
        "Xem mã của các sự kiện bị mất ở thidua outbox list.",
        "List the lost events' IDs with thidua outbox list.",
    )

    def __init__(self, event_id: str) -> None:
        super().__init__(
            both(
                f"{event_id}: không có sự kiện bị mất nào mang mã này",
                f"{event_id}: no lost event has this ID",
            )
        )


def select_lost(lost: Sequence[Item], event_ids: Collection[str]) -> list[Item]:
    """Return those of the *lost* events that have *event_ids*; raise :class:`NotLostError` for any other ID."""
    known = {item.id for item in lost}
    for event_id in event_ids:
        if event_id not in known:
            raise NotLostError(event_id)
    return [item for item in lost if item.id in event_ids]


def loss_reason(item: Item) -> str:
    """Return the message for a lost event, with the day on which it first arrived."""
    arrival = (item.answer or {}).get("rx")
    day = local_day(parse_rfc3339(arrival) if arrival else item.time)
    name = shlex.quote(item.id)
    reason = both(
        f"Sự kiện {item.id} vào sổ ngày {day:%d/%m/%Y}, nhưng đã mất khi khôi phục sổ. "
        f"Muốn gửi lại, tính là đến hôm nay, hãy chạy: thidua outbox flush --resend {name}. "
        f"Nếu cần giữ ngày cũ, hãy đề nghị cơ quan chủ trì ghi thay với ngày đó (stated: {day}), rồi dùng --give-up {name}.",
        f"The event {item.id} arrived on {day}, but was lost in a restore. "
        f"To send it again, as arriving today, run: thidua outbox flush --resend {name}. "
        f"If the day matters, ask the authority to record the act on your behalf with that day (stated: {day}), and then use --give-up {name}.",
    )
    return concat(SETTLES, " ", reason) if settles_figures(item) else reason


def settles_figures(item: Item) -> bool:
    """Return whether an event is a closing or an approval."""
    kind = event_of(item.type)
    return kind is not None and kind.SETTLES
