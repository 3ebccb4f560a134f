"""The ordinary judges, deciding on the end of a log that no service is running on."""

from pathlib import Path
from typing import Any
lazy from collections.abc import Mapping

from services.tools.restoring.putting_back.arrivals import Arrival
from thidua.clock import to_ms
from thidua.contracts import SERVICES
from thidua.deciding.batch import BatchDecider, InboxItem, ReadItem, Signer, read_item
from thidua.deciding.derived_events import derived_id
from thidua.deciding.log_index import Chain, Opened, ServiceState, id_key
from thidua.deciding.state import touched
from thidua.log import read_entry
from thidua.refusals import Code
from thidua.signing import SigningKey
lazy from services.backups.verified_log import LogToRestore
lazy from thidua.contracts import Event, EventData
lazy from thidua.contracts.envelope import Envelope
lazy from thidua.deciding.batch import DecidedBatch


def load_signers(log: LogToRestore, keys: Path) -> dict[str, Signer] | None:
    """Return each service's signer from the folder *keys*, or ``None`` unless *log* accepts all their signatures."""
    signers = {}
    for service in SERVICES:
        path = keys / f"{service}.pem"
        kid = log.find_kid(service, path)
        if kid is None or log.registered_keys()[kid].status == "revoked":
            return None
        signers[service] = Signer(service, log.origin, SigningKey.from_pem(path.read_bytes()))
    return signers


class OfflineJudges:
    """
    The services' deciders on the states of a verified *log*, which checks each new entry as an audit does.

    ``recorded`` has the events that were appended, including the derived ones.
    """

    def __init__(self, log: LogToRestore, signers: Mapping[str, Signer]) -> None:
        self.recorded: list[Event] = []
        self._log = log
        self._signers = signers
        self._authentic = log.rejudging.authentic
        self._alarms: dict[tuple[str, str], int] = {}
        """The time at which each service next looks for due events in each year."""
        self._set_alarms("", max(log.kept.clock.values()))

    def decide(self, service: str, read: ReadItem, envelope: Envelope) -> DecidedBatch[Any]:
        """Decide on an event that is its key's next one. Nothing changes until the batch is appended."""
        decider = self._new_decider(service)
        if read.parsed is not None:
            self._show_key(decider, read.parsed.kid)
        if read.event is not None and self._authentic.is_used(Opened(read.event, envelope)):
            decider.state.ids.add(id_key(envelope.source, envelope.id))
        return decider.decide([read])

    def append(self, batch: DecidedBatch[Any]) -> None:
        for entry in batch.entries:
            self._log.add(entry.new.raw)
            if entry.event is not None:
                self.recorded.append(entry.event)
                for subject in touched(entry.event):
                    self._set_alarms(subject.rpartition("/")[0], to_ms(entry.event.rx))

    def record_as_root(
        self, root: SigningKey, subject: str, data: EventData, purpose: str, at_ms: int
    ) -> bool:
        """
        Append an event of the *root* key if the judge accepts it, and return whether it is in force.

        Its ID is derived from *purpose*.
        """
        log = self._log
        rx_ms = max(at_ms, log.kept.clock["units"])
        event_id = str(derived_id(f"{log.origin}\0{purpose}"))
        arrival = Arrival.of(log.sign_as_root(root, subject, data, event_id, rx_ms), rx_ms)
        if arrival is None:
            return False
        batch = self.decide("units", arrival.read, arrival.envelope)
        for entry in batch.entries:
            if refusal := read_entry(1, entry.new.raw).refused:
                return bool(refusal["code"] == Code.ALREADY_DONE)
        self.append(batch)
        return bool(batch.entries)

    def wake(self, limits: Mapping[str, int], last_position: float) -> None:
        """
        Append the derived events that each service owes by its time in *limits*, those of a deadline at its own time.

        The log grows no further than to *last_position*, because the real services were then later than this.
        """
        while due := [(at, year) for year, at in self._alarms.items() if at <= limits[year[0]]]:
            at_ms, (service, subject) = min(due)
            rx_ms = max(at_ms, self._authentic.arrivals.least(service))
            decider = self._new_decider(service)
            batch = decider.decide([read_item(InboxItem("0-0", rx_ms, wake=subject))])
            if self._log.kept.position + len(batch.entries) > last_position:
                return
            del self._alarms[service, subject]
            deadline = decider.judge.next_deadline(batch.fold.view(), subject)
            if deadline is not None and to_ms(deadline) > rx_ms:
                self._alarms[service, subject] = to_ms(deadline)
            self.append(batch)

    def _set_alarms(self, cluster: str, at_ms: int) -> None:
        """Have every year of a changed *cluster* looked at, because judges read its neighbours. An empty one means all."""
        for service, fold in self._log.rejudging.folds.items():
            for subject in fold.active():
                if cluster in ("", subject.rpartition("/")[0]):
                    self._alarms[service, subject] = at_ms

    def _new_decider(self, service: str) -> BatchDecider[Any]:
        fold = self._log.rejudging.folds[service]
        state = ServiceState(fold.judge)
        state.fold = fold
        state.arrivals = self._authentic.arrivals
        decider = BatchDecider(state, self._signers[service])
        self._show_key(decider, decider.find_kid(fold) or "")
        return decider

    def _show_key(self, decider: BatchDecider[Any], kid: str) -> None:
        state = decider.state
        state.chains[kid] = Chain(before=self._authentic.head(state.service, kid))
        for authority, registry in self._authentic.registries().items():
            if registry.event_key(kid) is not None:
                state.keys_in[kid] = authority
