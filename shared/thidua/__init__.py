"""
The library for sending signed events to, and auditing, the tamper-evident log of an emulation cluster.

An emulation cluster (*cụm thi đua*) is a group of Vietnamese organisations that are scored and ranked each
year. A program starts with :func:`connect`, and an auditor with :func:`audit_log`.
"""

from importlib import import_module
from typing import TYPE_CHECKING

__all__ = [
    "AsyncClient",
    "AuditReport",
    "Client",
    "Code",
    "Dropped",
    "FormFaultsError",
    "HistoryLostError",
    "IdUsedError",
    "ReadError",
    "Reading",
    "Recorded",
    "Refused",
    "RejectError",
    "Rejected",
    "Result",
    "RetryError",
    "StopError",
    "ThiduaError",
    "Trial",
    "UnreadableEventError",
    "Waiting",
    "audit_log",
    "connect",
    "events",
    "reads",
    "testing",
]

if TYPE_CHECKING:
    from thidua import events, reads, testing
    from thidua.cli.audit_log import AuditReport, audit_log
    from thidua.client.async_client import AsyncClient
    from thidua.client.client import Client, connect
    from thidua.client.feed import HistoryLostError, UnreadableEventError
    from thidua.client.outbox import IdUsedError
    from thidua.client.reading import ReadError, Reading
    from thidua.client.results import Dropped, Recorded, Refused, Rejected, Result, Waiting
    from thidua.client.trial import Trial
    from thidua.client.validation import FormFaultsError
    from thidua.errors import RejectError, RetryError, StopError, ThiduaError
    from thidua.refusals import Code
else:
    # Every command and service imports this package, so a name is loaded on first use. Type checkers must
    # not see __getattr__, or they would accept a misspelt name.
    _EXPORTS = {
        "cli.audit_log": ("AuditReport", "audit_log"),
        "client.async_client": ("AsyncClient",),
        "client.client": ("Client", "connect"),
        "client.reading": ("ReadError", "Reading"),
        "client.results": ("Dropped", "Recorded", "Refused", "Rejected", "Result", "Waiting"),
        "client.trial": ("Trial",),
        "client.feed": ("HistoryLostError", "UnreadableEventError"),
        "client.outbox": ("IdUsedError",),
        "client.validation": ("FormFaultsError",),
        "errors": ("RejectError", "RetryError", "StopError", "ThiduaError"),
        "refusals": ("Code",),
    }

    def __getattr__(name: str) -> object:
        for module, names in _EXPORTS.items():
            if name in names:
                return getattr(import_module(f"thidua.{module}"), name)
        if name in __all__:
            return import_module(f"thidua.{name}")
        message = f"module 'thidua' has no attribute {name!r}"
        raise AttributeError(message)

    def __dir__() -> list[str]:
        return sorted({*globals(), *__all__})
