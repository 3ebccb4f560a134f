"""The run of the suite: rounds of faults under continuous publishing, then the final checks and a restore."""

import re
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import dataclass, field

from redis import RedisError

from services.common.installation.home_folder import POLICY_FILE
from services.reporting.engine.database import open_engine
from services.reporting.projector.fingerprint import compute_fingerprints
from tests.failover.checker import Acknowledgement, SignedRoot, find_violations, longest_pause
from tests.failover.faults import FAULTS, Round
from tests.failover.installation import FailedError, Installation, run_command
from tests.failover.publishers import ContinuousPublisher, prepare_publishers
from thidua.client.door_client import DoorClient
from thidua.tlog.kept_notes import KeptNotes
from thidua.tlog.notes import read_checkpoint
from thidua.tlog.tiles import KEPT
lazy from tests.failover.hosts import Host

MAX_PAUSE_SECONDS = 30


@dataclass(slots=True)
class FaultResult:
    """The pause in each completed round of a fault, and what became of the events acknowledged in its rounds."""

    pauses: list[float] = field(default_factory=list)
    acknowledged: int = 0
    lost: int = 0
    doubled: int = 0


@dataclass(slots=True)
class Report:
    faults: dict[str, FaultResult]
    entries: int = 0
    checkpoints: int = 0
    sizes_with_two_roots: int = 0
    receipts_after_restore: int = 0
    failures: list[str] = field(default_factory=list)


class Suite:
    """One run on *installation*. Each publisher creates an event every *interval* seconds."""

    def __init__(
        self,
        installation: Installation,
        faults: Sequence[str],
        interval: float,
        show: Callable[[str], None],
    ) -> None:
        self.installation = installation
        self.report = Report({name: FaultResult() for name in faults})
        self._interval = interval
        self._show = show
        self._publishers: list[ContinuousPublisher] = []
        self._round_starts: list[tuple[float, str]] = []
        self._fingerprints: dict[str, str] = {}

    def run(self, rounds: int) -> Report:
        with self._step("three hosts are running"):
            self.installation.start()
            self._publishers = prepare_publishers(self.installation, self._interval)
        if self.report.failures:
            return self.report
        with self._step("the archives and read models of all hosts are equal"):
            try:
                self._inject_faults(rounds)
            finally:
                for publisher in self._publishers:
                    publisher.finishing.set()
            self.installation.wait_until(self._differences_between_hosts)
            self._compare_read_models(self.installation.service_hosts)
        # These figures are wanted most when a round has failed.
        with self._step("the log agrees with every receipt and checkpoint"):
            self._check_log()
        if not self.report.failures:
            with self._step("thidua verify accepts the archive and the signed receipts"):
                self._verify()
            with self._step("a restore from the store answers every receipt"):
                self._restore()
        return self.report

    @contextmanager
    def _step(self, outcome: str) -> Iterator[None]:
        try:
            yield
        except (FailedError, RedisError) as error:
            self.report.failures.append(str(error))
        else:
            self._show(outcome)

    def _inject_faults(self, rounds: int) -> None:
        for publisher in self._publishers:
            publisher.start()
        for number in range(1, rounds + 1):
            current = Round(self.installation, self._publishers, number)
            for name, result in self.report.faults.items():
                self._round_starts.append((time.monotonic(), name))
                try:
                    pause = self._play(current, name)
                except FailedError as error:
                    raise FailedError(f"{name}, round {number}: {error}") from error
                result.pauses.append(round(pause, 1))
                outcome = f"{name}, round {number}: writing paused for {pause:.1f} s"
                self._show(outcome)
                if pause > MAX_PAUSE_SECONDS:
                    self.report.failures.append(outcome)

    def _play(self, current: Round, fault: str) -> float:
        """Play one round, and return the longest pause of any publisher until the installation is whole again."""
        if len(self._round_starts) == 1:
            current.wait_for_writing()
        start = FAULTS[fault](current)
        self.installation.wait_until_healthy()
        current.wait_for_writing()
        return max(
            longest_pause([event[:2] for event in list(publisher.progress)], start)
            for publisher in self._publishers
        )

    def _differences_between_hosts(self) -> list[str]:
        for publisher in self._publishers:
            if publisher.error is not None:
                raise FailedError(f"{publisher.name}: {publisher.error!r}")
        if busy := [publisher.name for publisher in self._publishers if publisher.is_alive()]:
            return [f"{name} has unsent events" for name in busy]
        return _positions_differ(self.installation.service_hosts)

    def _compare_read_models(self, hosts: Sequence[Host]) -> None:
        self._fingerprints = _fingerprints(hosts[0])
        if differing := [
            str(host) for host in hosts[1:] if _fingerprints(host) != self._fingerprints
        ]:
            raise FailedError(f"the read models of {hosts[0]} differ from those of {differing}")

    def _acknowledgements(self) -> dict[Acknowledgement, float]:
        return {
            receipt: moment
            for publisher in self._publishers
            for receipt, moment in list(publisher.acknowledgements.items())
        }

    def _check_log(self) -> None:
        report, acknowledgements = self.report, self._acknowledgements()
        checkpoints = {
            root for host in self.installation.service_hosts for root in _signed_roots(host)
        }
        if (primary := self.installation.primary()) is None:
            raise FailedError("there is no primary whose log could be checked")
        entries = self.installation.entries(primary)
        violations = find_violations(entries, acknowledgements, checkpoints)
        report.entries, report.checkpoints = len(entries), len(checkpoints)
        report.sizes_with_two_roots = len(violations.forked)
        for receipt, moment in acknowledgements.items():
            result = self._result_at(moment)
            result.acknowledged += 1
            result.lost += receipt in violations.lost
        for position in violations.doubled:
            later = [at for receipt, at in acknowledgements.items() if receipt.position >= position]
            self._result_at(min(later, default=time.monotonic())).doubled += 1
        if violations.lost or violations.doubled or violations.forked:
            lost = sorted(receipt.position for receipt in violations.lost)
            raise FailedError(
                f"positions lost: {lost}; doubled: {list(violations.doubled)}; "
                f"signed with another root: {list(violations.forked)}"
            )

    def _result_at(self, moment: float) -> FaultResult:
        """Return the result of the fault whose round was being played at *moment*."""
        begun = [name for start, name in self._round_starts if start <= moment]
        return self.report.faults[begun[-1] if begun else self._round_starts[0][1]]

    def _verify(self) -> None:
        receipts = self.installation.folder / "receipts.txt"
        lines = [line for publisher in self._publishers for line in publisher.receipts()]
        receipts.write_text("\n".join(lines) + "\n", encoding="utf-8")
        policy = self.installation.home / POLICY_FILE
        archive = self.installation.hosts[0].archive.public
        run_command("verify", archive, "--policy", policy, "--receipts", receipts, "--jobs", "1")

    def _restore(self) -> None:
        signed = self.installation.hosts[0].archive.checkpoint()
        host = self.installation.restore_on_one_host()
        self.installation.wait_until(lambda: _positions_differ([host]))
        if host.archive.checkpoint() != signed or _fingerprints(host) != self._fingerprints:
            raise FailedError("the restored archive or read models differ from the deleted ones")
        with closing(DoorClient(host.url("door"))) as door:
            door.sign_in(self._publishers[0].key)
            for receipt in self._acknowledgements():
                answer = door.receipt(receipt.event_hash).document
                if (answer.get("position"), answer.get("outcome")) != receipt[1:]:
                    raise FailedError(f"after the restore, {receipt} is answered with {answer}")
                self.report.receipts_after_restore += 1


def _positions_differ(hosts: Sequence[Host]) -> list[str]:
    """Describe the positions of each host's Redis, archive and read models, unless they are all equal."""
    positions = {
        str(host): (host.log_length(), host.archive.position, _projected_position(host))
        for host in hosts
    }
    is_equal = len({position for each in positions.values() for position in each}) == 1
    return [] if is_equal else [f"Redis, archive and read models are at {positions}"]


def _projected_position(host: Host) -> int | None:
    _, text = host.get("projector", "/health/ready")
    match = re.search(r"position=(\d+)", text)
    return match and int(match[1])


def _fingerprints(host: Host) -> dict[str, str]:
    engine = open_engine(host.settings["THIDUA_DATABASE_URL"])
    try:
        return compute_fingerprints(engine)
    finally:
        engine.dispose()


def _signed_roots(host: Host) -> Iterator[SignedRoot]:
    """Yield every checkpoint that a host has signed; its archive keeps them all."""
    for note in KeptNotes(host.archive.public, KEPT).every():
        checkpoint = read_checkpoint(note.raw)
        yield SignedRoot(checkpoint.size, checkpoint.root)
