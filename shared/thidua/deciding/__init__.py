"""
The framework for accepting or refusing events: the interface of decision rules, their state and batch processing.

This package performs no I/O.
"""

from thidua.deciding.judge import (
    DerivedEvent,
    Judge,
    Judgement,
    Recorded,
    RefusalFacts,
    Refused,
    View,
    check_not_merged,
    check_required_role,
    role_required,
    stale_fault,
    state_fault,
    with_officer_names,
)

__all__ = [
    "DerivedEvent",
    "Judge",
    "Judgement",
    "Recorded",
    "RefusalFacts",
    "Refused",
    "View",
    "check_not_merged",
    "check_required_role",
    "role_required",
    "stale_fault",
    "state_fault",
    "with_officer_names",
]
