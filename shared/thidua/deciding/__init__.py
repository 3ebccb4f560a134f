"""
The framework for accepting or refusing events: the interface of decision rules, their state and batch processing.

This package performs no I/O.
"""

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
