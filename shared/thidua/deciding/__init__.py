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
    S,
    S_co,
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
    "Facts",
    "Judge",
    "Judgement",
    "Own",
    "Recorded",
    "RefusalFacts",
    "Refused",
    "S",
    "S_co",
    "View",
    "check_not_merged",
    "check_required_role",
    "merged_fault",
    "naming_officers",
    "role_fault",
    "role_required",
    "stale_fault",
    "state_fault",
    "with_officer_names",
]


# Former names, which released programs import.
Facts = RefusalFacts
Own = DerivedEvent
merged_fault = check_not_merged
role_fault = check_required_role
naming_officers = with_officer_names
