"""The decision framework: the interface of a judge (decider), the state it reads, and batch processing; no I/O."""

from thidua.deciding.judge import (
    Facts,
    Judge,
    Judgement,
    Own,
    Recorded,
    Refused,
    S,
    S_co,
    View,
    merged_fault,
    naming_officers,
    role_fault,
    role_required,
    stale_fault,
    state_fault,
)

__all__ = [
    "Facts",
    "Judge",
    "Judgement",
    "Own",
    "Recorded",
    "Refused",
    "S",
    "S_co",
    "View",
    "merged_fault",
    "naming_officers",
    "role_fault",
    "role_required",
    "stale_fault",
    "state_fault",
]
