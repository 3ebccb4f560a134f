"""The search for the first entry that only a newer release can read, and what remains provable before it."""

import json
from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Final, NamedTuple

from thidua.audit.caveats import Caveat, Severity, printable, short_type
from thidua.contracts import CONTRACTS, wire_names
from thidua.contracts import units as u
from thidua.contracts.envelope import type_of
from thidua.deciding.judge_versions import NEWEST
from thidua.errors import ThiduaError
from thidua.language import both
from thidua.log.entry import Entry, read_entry
from thidua.signing import payload_of
lazy from thidua.tlog.tiles import TileFolder

_ACTIVATIONS: Final = wire_names(u.JudgeActivatedV2)
_POSSIBLE_CAUSES: Final = frozenset(
    short_type(data.TYPE) for data in (u.LogRestored, u.ClockCorrected, u.KeyRevoked)
)
"""The events that can explain a difference in the entries before them."""


class UnknownEntry(NamedTuple):
    """The first entry with an unknown event type or judge version, and whether a possible cause of a loss follows it."""

    position: int
    name: str
    precedes_cause: bool

    @property
    def caveat(self) -> Caveat:
        """The finding that tells the auditor what to do."""
        vi = f"bản cài này không đọc được {self.name}, nên chỉ kiểm tra được các mục trước đó; hãy cài bản mới hơn"
        en = f"this release cannot read {self.name}, so only the earlier entries were checked; install a newer one"
        summary = both(
            f"Sổ dùng {self.name} từ mục {self.position}, mà bản cài này chưa biết. Hãy cài bản mới hơn.",
            f"Entry {self.position} uses {self.name}, which this release does not know. Install a newer one.",
        )
        severity = Severity.INCONCLUSIVE
        return Caveat("unknown-entry", "V12", self.position, vi, en, (), severity, summary=summary)

    def limit(self, caveats: Iterable[Caveat]) -> Iterator[Caveat]:
        """Yield the findings about the earlier entries that still hold although the log continues."""
        for caveat in caveats:
            is_failure = caveat.severity is Severity.FAILURE
            if caveat.check in {"V14", "V17"} or (caveat.check == "V18" and not is_failure):
                continue
            if is_failure and self.precedes_cause:
                yield replace(caveat, severity=Severity.INCONCLUSIVE)
            else:
                yield caveat


def find_unknown_entry(files: TileFolder) -> UnknownEntry | None:
    """Return the first entry that this release cannot read. A damaged entry ends the search; other checks report it."""
    found, activated = None, NEWEST
    try:
        for position, raw in files.entries():
            entry = read_entry(position, raw)
            kind = "" if entry.jws is None else type_of(payload_of(entry.jws))
            if found is not None:
                if short_type(kind) in _POSSIBLE_CAUSES:
                    return found._replace(precedes_cause=True)
            # A version that nobody activated is known to be wrong (V20).
            elif NEWEST < int(entry.by.partition("/")[2]) <= activated:
                found = UnknownEntry(position, entry.by, precedes_cause=False)
            elif kind and kind not in CONTRACTS:
                found = UnknownEntry(position, printable(kind), precedes_cause=False)
            elif kind in _ACTIVATIONS and entry.is_recorded:
                activation = _read_activation(entry)
                activated = max(activated, activation.version)
                if activation.version > NEWEST and activation.at_once:
                    name = f"{activation.service}/{activation.version}"
                    found = UnknownEntry(position, name, precedes_cause=False)
    except ThiduaError, ValueError, KeyError:
        pass
    return found


def _read_activation(entry: Entry) -> u.JudgeActivatedV2:
    return u.JudgeActivatedV2.model_validate(json.loads(payload_of(entry.jws or b""))["data"])
