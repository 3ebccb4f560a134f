"""
The library for sending signed events to, and auditing, the tamper-evident log of an emulation cluster.

An emulation cluster (*cụm thi đua*) is a group of Vietnamese organisations that are scored and ranked each
year. A program starts with :func:`connect`, and an auditor with :func:`audit_log`.
"""

# Every command and service imports this package, so a name is loaded on first use.
lazy from thidua import events, reads, testing
lazy from thidua.cli.audit_log import AuditReport, audit_log
lazy from thidua.client.access import new_read_token
lazy from thidua.client.async_client import AsyncClient
lazy from thidua.client.client import Client, connect
lazy from thidua.client.feed import HistoryLostError, UnreadableEventError
lazy from thidua.client.outbox import IdUsedError
lazy from thidua.client.reading import ReadError, Reading
lazy from thidua.client.rehearsal import Rehearsal, Trial
lazy from thidua.client.results import Dropped, Recorded, Refused, Rejected, Result, Undone, Waiting
lazy from thidua.client.validation import FormFaultsError
lazy from thidua.errors import RejectError, RetryError, StopError, ThiduaError
lazy from thidua.refusals import Code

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
    "Rehearsal",
    "RejectError",
    "Rejected",
    "Result",
    "RetryError",
    "StopError",
    "ThiduaError",
    "Trial",
    "Undone",
    "UnreadableEventError",
    "Waiting",
    "audit_log",
    "connect",
    "events",
    "new_read_token",
    "reads",
    "testing",
]
