"""The event log: immutable entries at consecutive positions, written by atomic appends."""

from thidua.log.entry import (
    Entry,
    EntryError,
    read_entry,
    write_recorded,
    write_refused,
    write_schema_refusal,
)
from thidua.log.event_log import (
    Admission,
    AdmitAnswer,
    Admitted,
    AppendAnswer,
    Appended,
    AppendRequest,
    Behind,
    ChainMoved,
    ClockJumped,
    Drain,
    EventLog,
    Fenced,
    FirstEntries,
    Gate,
    GateClosed,
    IdUsed,
    InboxFull,
    NewEntry,
    Outline,
    Receipt,
    Shrunk,
    UnloggedAnswer,
)
from thidua.log.names import Names

__all__ = [
    "Admission",
    "AdmitAnswer",
    "Admitted",
    "AppendAnswer",
    "AppendRequest",
    "Appended",
    "Behind",
    "ChainMoved",
    "ClockJumped",
    "Drain",
    "Entry",
    "EntryError",
    "EventLog",
    "Fenced",
    "FirstEntries",
    "Gate",
    "GateClosed",
    "IdUsed",
    "InboxFull",
    "Names",
    "NewEntry",
    "Outline",
    "Receipt",
    "Shrunk",
    "UnloggedAnswer",
    "read_entry",
    "write_recorded",
    "write_refused",
    "write_said",
    "write_schema_refusal",
]


# Former names, which released programs import.
write_said = write_schema_refusal
