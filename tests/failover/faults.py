"""
The faults. Each injects itself, checks that it took effect, waits for writing to resume, and is then undone.

A fault returns the time from which the pause in writing is measured. Faults of a host hit the primary's.
"""

import signal
import threading
import time
from dataclasses import dataclass

from redis import ResponseError

from services.tools.installation.provisioning.replication import PRIMARY_NAME
from tests.failover.checker import logged_event
from tests.failover.installation import FailedError, Installation
from tests.failover.network import OUTSIDE
from thidua.clock import format_ms
lazy from tests.failover.hosts import Host
lazy from tests.failover.publishers import ContinuousPublisher

GIVE_UP_SECONDS = 60
"""Twice the permitted pause, so that a pause that is too long is still measured."""
OUTAGE_SECONDS = 12
"""Longer than a request to the store takes to time out twice."""
IN_FLIGHT_SECONDS = 4
"""The time in which a batch that was committed just before an outage reaches Redis."""
LAG_SECONDS = 5
LAG_ATTEMPTS = 4


@dataclass(frozen=True, slots=True)
class Round:
    """One round of a fault. Rounds are numbered from 1, and some faults vary with the number."""

    installation: Installation
    publishers: list[ContinuousPublisher]
    number: int

    def kill_host(self) -> float:
        victim = self._primary()
        start = self._power_off(victim)
        self._wait_for_failover(victim)
        self._power_on(victim)
        return start

    def freeze_host(self) -> float:
        victim, start = self._primary(), time.monotonic()
        victim.send_signal(signal.SIGSTOP)
        self._wait_for_failover(victim)
        victim.send_signal(signal.SIGCONT)
        return start

    def partition(self) -> float:
        """Cut the primary's host off from the others. In odd rounds, the publishers and the store still reach it."""
        victim, start = self._primary(), time.monotonic()
        for other in self.installation.others(victim):
            victim.node.block(other.node.address)
        if self.number % 2 == 0:
            victim.node.block(OUTSIDE)
        self._wait_for_failover(victim)
        if self.number % 2:
            with victim.redis() as client:
                _require(client.role()[0] == b"master", "there were never two primaries")
        victim.node.unblock()
        return start

    def promote_lagging_replica(self) -> float:
        """Stop replication until the replicas lack an acknowledged event, then kill the primary's host."""
        for _ in range(LAG_ATTEMPTS):
            victim, start = self._primary(), time.monotonic()
            if self._let_replicas_fall_behind(victim):
                break
            victim.node.unblock()
            self.installation.wait_until_healthy()
            self.wait_for_writing()
        self._power_off(victim)
        _require(self._replicas_are_behind(victim), "the replicas had every acknowledged event")
        self._wait_for_failover(victim)
        victim.node.unblock()
        self._power_on(victim)
        return start

    def switch_primary(self) -> float:
        victim = self._primary()
        requests = []

        def request_failover() -> list[str]:
            requests.append(time.monotonic())
            try:
                with self.installation.hosts[self.number % 3].sentinel() as sentinel:
                    sentinel.execute_command("SENTINEL", "FAILOVER", PRIMARY_NAME)
            except ResponseError as error:
                return [f"Sentinel refuses the switch: {error}"]
            return []

        self.installation.wait_until(request_failover)
        self._wait_for_failover(victim)
        return requests[-1]

    def lose_store(self) -> float:
        """Drop all packets to the store or, in even rounds, freeze it, so that it executes stale requests later."""
        installation, store = self.installation, self.installation.store
        primary = installation.primary()
        if self.number % 2:
            for host in installation.hosts:
                host.node.block(store.host, store.port)
        else:
            store.freeze()
        start = time.monotonic()
        threading.Event().wait(IN_FLIGHT_SECONDS)
        length = primary.log_length()
        threading.Event().wait(OUTAGE_SECONDS - IN_FLIGHT_SECONDS)
        sizes = [primary.log_length(), self._last_acknowledged_position()]
        sizes += [host.archive.position for host in installation.hosts]
        _require(max(sizes) == length, f"the log grew from {length} without its store: {sizes}")
        end = time.monotonic()
        store.wake()
        for host in installation.hosts:
            host.node.unblock()
        self.wait_for_writing()
        self._check_events_waited(start, end, length)
        return end

    def wait_for_writing(self) -> None:
        """Wait until every publisher has an acknowledgement of an event that it has yet to create."""
        now = time.monotonic()

        def blocked_publishers() -> list[str]:
            for publisher in self.publishers:
                _require(publisher.error is None, f"{publisher.name}: {publisher.error!r}")
            return [
                f"{publisher.name} cannot write"
                for publisher in self.publishers
                if not any(event.created > now for event in publisher.progress)
            ]

        self.installation.wait_until(blocked_publishers, GIVE_UP_SECONDS)

    def _primary(self) -> Host:
        self.installation.wait_for_voting_sentinels()
        return self.installation.primary()

    def _wait_for_failover(self, victim: Host) -> None:
        """Wait until another host is the primary, and every publisher writes again."""
        survivors = self.installation.others(victim)

        def not_replaced() -> list[str]:
            is_replaced = self.installation.primary(survivors) in survivors
            return [] if is_replaced else [f"{victim} is still the primary"]

        self.installation.wait_until(not_replaced, GIVE_UP_SECONDS)
        self.wait_for_writing()

    def _power_off(self, host: Host) -> float:
        # Unplug first: a machine that dies does not close its connections.
        start = time.monotonic()
        host.node.unplug()
        host.stop()
        return start

    def _power_on(self, host: Host) -> None:
        host.node.plug_in()
        host.start_replication(self.installation.addresses)
        host.start_services()

    def _let_replicas_fall_behind(self, primary: Host) -> bool:
        """Block only the replication links. Return whether an event was acknowledged before the primary refused writes."""
        with primary.redis() as client:
            for replica in client.client_list("replica"):
                address, port = replica["addr"].split(":")
                primary.node.block(address, int(port))
        deadline = time.monotonic() + 2 * LAG_SECONDS
        while not self._replicas_are_behind(primary):
            if time.monotonic() > deadline:
                return False
            time.sleep(0.2)
        return True

    def _replicas_are_behind(self, primary: Host) -> bool:
        acknowledged = self._last_acknowledged_position()
        return all(host.log_length() < acknowledged for host in self.installation.others(primary))

    def _last_acknowledged_position(self) -> int:
        return max(
            receipt.position
            for publisher in self.publishers
            for receipt in list(publisher.acknowledgements)
        )

    def _check_events_waited(self, start: float, end: float, length: int) -> None:
        """Check that the events of an outage were logged after it, with the arrival times that the doors reported."""
        entries = self.installation.entries(self.installation.primary())
        logged = {logged_event(entry).event_hash: format_ms(entry.rx_ms) for entry in entries}
        pending = {}
        for publisher in self.publishers:
            for event in list(publisher.progress):
                if start < event.created < end:
                    _require(event.position > length, f"{event.position} was logged in the outage")
            for event_hash, (reported, arrival) in list(publisher.arrivals.items()):
                if start < reported < end:
                    pending[event_hash] = arrival
        _require(pending, "no event was reported as pending during the outage")
        for event_hash, arrival in pending.items():
            _require(
                logged.get(event_hash) == arrival,
                f"{event_hash} arrived at {arrival}, but the log has {logged.get(event_hash)}",
            )


FAULTS = {
    "killed": Round.kill_host,
    "partition": Round.partition,
    "lagging": Round.promote_lagging_replica,
    "switch": Round.switch_primary,
    "frozen": Round.freeze_host,
    "store": Round.lose_store,
}


def _require(condition: object, failure: str) -> None:
    if not condition:
        raise FailedError(failure)
