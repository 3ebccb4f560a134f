"""The reasons for which a service's events stay in the outbox, and whether waiting helps."""

from dataclasses import dataclass
from typing import Any, Final

from thidua.language import both, concat
from thidua.refusals import Code

_SIGNER_FAULTS: Final = frozenset(
    {
        Code.AUDIENCE_WRONG,
        Code.CLIENT_UNPROVEN,
        Code.KEY_EXPIRED,
        Code.KEY_UNKNOWN,
        Code.READ_TOKEN_INVALID,
        Code.SIGN_IN_REQUIRED,
        Code.SIGNATURE_INVALID,
        Code.UNIT_ENDED,
    }
)
STAYS_QUEUED: Final = both(
    "Sự kiện vẫn nằm trong hộp gửi. Khắc phục xong, hãy chạy: thidua outbox flush",
    "The event stays in the outbox. After the repair, run: thidua outbox flush",
)


@dataclass(frozen=True, slots=True)
class Hold:
    """Why a service's events were not delivered. Programs read ``summary`` in ``Flushed.held``, and people ``reason``."""

    summary: str
    reason: str
    signer_fault: str | None = None
    """The refusal code, if no event can be delivered until somebody repairs the publisher's key, settings or clock."""
    retry: bool = True
    after: float = 0.0


PENDING: Final = Hold(
    "pending",
    both(
        "Máy chủ đã nhận sự kiện nhưng chưa xét xong.",
        "The server has received the event, but has not decided on it yet.",
    ),
)
COMMIT_POINT: Final = "commit-point"
"""The ``waits_for`` of a pending event while the server cannot reach its second place."""
_AWAITS_COMMIT_POINT: Final = both(
    "Máy chủ đã nhận sự kiện và giữ nguyên thời điểm nhận, nhưng chưa ghi sổ được vì nơi lưu thứ hai không trả lời. Hãy báo người vận hành; sự kiện sẽ tự được xét khi nơi đó trả lời.",
    "The server has received the event and keeps its arrival time, but cannot record it while its second place does not answer. Tell the operator; the event is then decided by itself.",
)


def is_signer_fault(problem: dict[str, Any] | None) -> bool:
    """Return whether a refusal is about the publisher's key or settings, and not about one event."""
    return problem is not None and problem.get("code") in _SIGNER_FAULTS


def hold_of(problem: dict[str, Any], *, retry: bool, after: float = 0.0) -> Hold:
    """Return the hold that the server's refusal causes."""
    code = str(problem.get("code"))
    if is_signer_fault(problem):
        return Hold(code, problem_reason(problem), code, retry, after)
    return Hold(code, problem_reason(problem), None, retry, after)


def problem_reason(problem: dict[str, Any]) -> str:
    """Return what a problem document says is wrong, and how to fix it."""
    fix_vi = problem.get("fix_vi")
    fix_en = problem.get("fix_en")
    # The server's advice for these two is meant for a browser, or for a program that signs by itself.
    if problem.get("code") == Code.AUDIENCE_WRONG:
        fix_vi = "Hãy sửa origin hoặc url trong thidua.toml; nếu sự kiện dành cho sổ khác, hãy bỏ sự kiện đó."
        fix_en = (
            "Correct origin or url in thidua.toml, or drop an event that is meant for another log."
        )
    elif problem.get("code") == Code.SIGN_IN_REQUIRED:
        fix_vi = "Hãy kiểm tra origin, kid và key_file trong thidua.toml."
        fix_en = "Check origin, kid and key_file in thidua.toml."
    detail_vi = f"{problem.get('detail_vi')}"
    detail_en = f"{problem.get('detail_en')}"
    # A form shows a rule's refusal beside its field, so the sentence does not name the field.
    if (path := problem.get("path")) and path.startswith("/data/") and path not in detail_en:
        detail_vi += f" Trường: {path}."
        detail_en += f" Field: {path}."
    return both(f"{detail_vi} {fix_vi}", f"{detail_en} {fix_en}")


def busy_hold(code: str, after: float) -> Hold:
    """Return the hold for a temporary failure, or for a pending event."""
    if code == PENDING.summary:
        return Hold(code, PENDING.reason, after=after)
    if code == COMMIT_POINT:
        return Hold(PENDING.summary, _AWAITS_COMMIT_POINT, after=after)
    busy = both("Máy chủ tạm thời chưa phục vụ được", "The server is unavailable just now")
    return Hold(code, concat(busy, f" ({code})."), after=after)
