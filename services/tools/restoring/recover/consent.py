"""What the operator has decided about a recovery."""

from dataclasses import dataclass
from typing import Final

lazy from services.tools.restoring.putting_back.ending import Collected

USUAL_REASON: Final = "Khôi phục sau khi mất dữ liệu của máy chủ"


@dataclass(frozen=True, slots=True)
class Consent:
    """
    What the operator has allowed beyond the plan, and her reason for the log.

    ``collected`` is ``None`` until she gives the offices' receipts, or goes on without them.
    """

    reason: str
    loss: bool
    former_key: bool
    heartbeat_matches: bool = False
    collected: Collected | None = None
    skips_questions: bool = False
    without_root_key: bool = False
