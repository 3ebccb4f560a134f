"""What the operator has decided about a recovery."""

from dataclasses import dataclass

lazy from services.tools.restoring.putting_back.ending import Collected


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
