"""
Assessment of the system's health from the HTTP responses of its processes, without any I/O.

Some processes cannot be reached from the operator's machine. They are reported as ``unseen``, which is not a
problem. Lag is assessed from two snapshots: a process that read further in the log between them is working,
and one that did not is stuck.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from typing import Any, Final, Literal

DECIDING: Final = ("units", "ballots", "pledges")
REPORTING: Final = ("projector", "archive", "web")
COMBINED_REPORTING: Final = "reporting"
"""The process name used when the projector, the archive and the web pages run as one process."""
NOTIFICATIONS: Final = "notifications"
"""An optional process, which is listed only if it responds or is expected to."""
PROCESSES: Final = ("door", *DECIDING, *REPORTING, NOTIFICATIONS)
FOLLOWERS: Final = (*DECIDING, "projector", "archive")
MIN_DISK_FREE: Final = 0.10
"""The minimum free fraction of a disk."""
DISK_FULL: Final = 0.01
MAX_MEMORY_USED: Final = 0.85
"""The maximum fraction of its memory limit that Redis may use; at the limit, all writes fail."""
BACKUP_HOURS: Final = 26
CLOCK_SECONDS: Final = 2.0
CERTIFICATE_DAYS: Final = 14
DELIVERY_FAILURES: Final = 6
"""The number of consecutive failures of a mail server or webhook, about half a minute's worth, that is reported."""
_INTEGRITY_MESSAGES: Final = (
    (
        "failed_checks",
        "thidua_self_check_failures",
        "tự kiểm không đạt: {0} / the self-check fails: {0}; xem / see /kiem-tra",
    ),
    (
        "differing_tables",
        "thidua_differing_read_models",
        "số liệu đang hiển thị khác sổ: {0} / the tables being served differ from the log: {0}",
    ),
    (
        "unannounced_restores",
        "thidua_unannounced_restores",
        (
            "sổ đã khôi phục đến vị trí {0}, có thể mất mục; cơ quan chủ trì cần ghi nhận trên bàn làm việc / "
            "the log was restored to position {0} and may have lost entries; the authority must publish log-restored"
        ),
    ),
)

Figures = Mapping[tuple[str, str], float]
"""Values from ``/metrics``, keyed by metric name and label value (empty for a metric without a label)."""


@dataclass(frozen=True, slots=True)
class HealthSnapshot:
    """
    The responses of all processes at one moment; processes that did not respond are omitted.

    ``ready`` maps each process to its readiness and status text. ``backup_hours`` is the age of the latest
    backup.
    """

    ready: Mapping[str, tuple[bool, str]] = field(default_factory=dict)
    figures: Mapping[str, Figures] = field(default_factory=dict)
    door: Mapping[str, Any] | None = None
    archive: Mapping[str, Any] | None = None
    entries: Mapping[str, int] | None = None
    parked: int | None = None
    now: float = 0.0
    backup_hours: float | None = None
    backup_asked: bool = False
    backup: Backup | None = None
    ways: tuple[EntryPointStatus, ...] = ()


@dataclass(frozen=True, slots=True)
class EntryPointStatus:
    """The result of probing a public URL: whether it reaches the gateway, and the days until its certificate expires."""

    name: str
    leads: bool
    days: float | None = None


@dataclass(frozen=True, slots=True)
class Backup:
    """
    The latest backup: the log position that it covers, and the time and result of its last verification.

    The field ``proof`` holds the result: ``tree`` (hashes verified), ``whole`` (fully verified) or ``fails``.
    """

    folder: str
    position: int
    proof: str
    proved: str


@dataclass(frozen=True, slots=True)
class Process:
    """
    A process's state and status text.

    An unreachable process is ``down`` if it is expected to respond, and ``unseen`` otherwise.
    """

    name: str
    state: Literal["ready", "not ready", "unseen", "down"]
    words: str = ""


@dataclass(frozen=True, slots=True)
class Disk:
    """The free and total bytes of the disk that contains a data folder."""

    folder: str
    free: int
    size: int


@dataclass(frozen=True, slots=True)
class HealthReport:
    """
    A health report; ``None`` marks a value that could not be observed.

    ``needs`` lists the problems that require an operator, each in Vietnamese and English.
    """

    processes: tuple[Process, ...]
    position: int | None
    last_event: str | None
    gate: str | None
    gate_reason: str | None
    lag: Mapping[str, int]
    waiting: Mapping[str, int]
    sealed: int | None
    recorded: int | None
    refused: int | None
    parked: int | None
    disks: tuple[Disk, ...]
    redis_memory: float | None
    backup_hours: float | None
    backup: Backup | None
    needs: tuple[str, ...]

    def to_json_dict(self) -> dict[str, Any]:
        """Return the report as a JSON-serialisable dictionary."""
        return {"good": not self.needs, **asdict(self)}


def assess_health(
    before: HealthSnapshot, now: HealthSnapshot, expected: frozenset[str]
) -> HealthReport:
    """
    Build a health report from two consecutive snapshots of the processes' status.

    The argument *expected* lists the processes that must respond. If any other process does not respond, it
    is reported as ``unseen``, which does not count as a problem.
    """
    reporting = (COMBINED_REPORTING,) if COMBINED_REPORTING in now.ready else REPORTING
    optional = {NOTIFICATIONS} & {*now.ready, *expected}
    names = ("door", *DECIDING, *reporting, *optional)
    processes = tuple(_process_status(name, now, expected) for name in names)
    lag, waiting = _lag_by_consumer(now), _inbox_sizes(now)
    door, archive = now.door or {}, now.archive or {}
    disks = _disk_usage(now)
    memory = _redis_memory_fraction(now)
    counts = now.entries
    gate = door.get("gate")
    needs = [
        # List root causes first: a full disk stops Redis, and then no process is ready.
        *(
            _disk_problem(item)
            for item in disks
            if item.size and item.free / item.size < MIN_DISK_FREE
        ),
        *(_process_problem(item) for item in processes if item.state in ("down", "not ready")),
        *_public_url_problems(now),
        *_write_gate_problems(gate, archive),
        *_integrity_problems(now),
        *_describe_stuck_processes(before, now),
        *_skipped_entry_problems(now.parked),
        *_store_problems(now, memory),
        *_delivery_problems(now.figures.get(NOTIFICATIONS, {})),
        *_backup_problems(now),
    ]
    return HealthReport(
        processes=processes,
        position=door.get("position"),
        last_event=door.get("clock"),
        gate=gate,
        gate_reason=archive.get("reason"),
        lag=lag,
        waiting=waiting,
        sealed=archive.get("position"),
        recorded=None if counts is None else counts["recorded"],
        refused=None if counts is None else counts["refused"] + counts["said"],
        parked=now.parked,
        disks=disks,
        redis_memory=memory,
        backup_hours=now.backup_hours,
        backup=now.backup,
        needs=tuple(needs),
    )


def _process_status(name: str, now: HealthSnapshot, expected: frozenset[str]) -> Process:
    if name not in now.ready:
        return Process(name, "down" if name in expected else "unseen")
    is_ready, status_text = now.ready[name]
    return Process(name, "ready" if is_ready else "not ready", status_text)


def _process_problem(process: Process) -> str:
    if process.state == "down":
        return f"{process.name}: không trả lời / does not answer"
    return f"{process.name}: chưa sẵn sàng / not ready: {process.words}"


def _lag_by_consumer(snapshot: HealthSnapshot) -> dict[str, int]:
    if snapshot.door is None:
        return {}
    followed, tail = snapshot.door["followed"], snapshot.door["position"]
    return {name: max(0, tail - followed.get(name, 0)) for name in FOLLOWERS}


def _inbox_sizes(snapshot: HealthSnapshot) -> dict[str, int]:
    return {} if snapshot.door is None else dict(snapshot.door["inboxes"])


def _describe_stuck_processes(before: HealthSnapshot, now: HealthSnapshot) -> list[str]:
    """Return a message for each process that is behind and made no progress between the two snapshots."""
    if before.door is None or now.door is None:
        return []
    needs = []
    for name, behind in _lag_by_consumer(now).items():
        moved = now.door["followed"].get(name, 0) != before.door["followed"].get(name, 0)
        if behind and _lag_by_consumer(before)[name] and not moved:
            needs.append(
                f"{name}: đứng lại, còn {behind} mục chưa đọc / stuck, {behind} entries not read"
            )
    for name, waiting in _inbox_sizes(now).items():
        idle = now.door["position"] == before.door["position"]
        if waiting and waiting >= _inbox_sizes(before)[name] > 0 and idle:
            needs.append(
                f"{name}: {waiting} sự kiện chờ mà không được xét / {waiting} entries are waiting and not being judged"
            )
    return needs


def _public_url_problems(snapshot: HealthSnapshot) -> list[str]:
    needs = []
    for entry_point in snapshot.ways:
        # If the door itself is down, every entry point fails; do not report those separately.
        if not entry_point.leads and snapshot.door is not None:
            needs.append(
                f"{entry_point.name}: người dùng không gửi được / users cannot submit: the route to the door is broken"
            )
        if entry_point.days is not None and entry_point.days < CERTIFICATE_DAYS:
            days_left = f"{entry_point.days:.0f}"
            needs.append(
                f"{entry_point.name}: chứng thư còn {days_left} ngày / the certificate expires in {days_left} days"
            )
    return needs


def _write_gate_problems(gate: str | None, archive: Mapping[str, Any]) -> list[str]:
    reason = archive.get("reason")
    if gate == "open" and archive.get("is_open", True):
        return []
    if gate is None and archive.get("is_open") is not False:
        return []
    return [
        f"cổng ghi đóng / the gate is closed: {reason or 'lý do ở / see the archive for the reason'}"
    ]


def _integrity_problems(snapshot: HealthSnapshot) -> list[str]:
    """
    Return a message for each integrity problem that the archive has found.

    The details come from the portal. If the portal is down, the archive's metrics still show which kinds of
    problem exist.
    """
    named = (snapshot.archive or {}).get("problems", {})
    needs = []
    for name, metric, message in _INTEGRITY_MESSAGES:
        is_counted = any(figures.get((metric, "")) for figures in snapshot.figures.values())
        if named.get(name) or (is_counted and not named):
            needs.append(message.format(", ".join(map(str, named.get(name, "?")))))
    return needs


def _skipped_entry_problems(parked: int | None) -> list[str]:
    if not parked:
        return []
    return [f"{parked} mục để riêng / entries parked: `thidua parked list`"]


def _disk_usage(snapshot: HealthSnapshot) -> tuple[Disk, ...]:
    disks = {}
    for figures in snapshot.figures.values():
        for (name, folder), free in figures.items():
            if name == "thidua_disk_free_bytes":
                size = figures.get(("thidua_disk_size_bytes", folder), 0)
                disks[folder] = Disk(folder, int(free), int(size))
    return tuple(disks[name] for name in sorted(disks))


def _disk_problem(disk: Disk) -> str:
    if disk.free / disk.size < DISK_FULL:
        return f"ổ đĩa của {disk.folder} đầy, không ghi được nữa / the disk of {disk.folder} is full, nothing can be written"
    percent = 100 * disk.free / disk.size
    return f"ổ đĩa của {disk.folder} còn {percent:.0f} % / {percent:.0f} % of the disk of {disk.folder} is free"


def _redis_memory_fraction(snapshot: HealthSnapshot) -> float | None:
    for figures in snapshot.figures.values():
        limit = figures.get(("thidua_redis_memory_most_bytes", ""), 0)
        if limit:
            return figures[("thidua_redis_memory_bytes", "")] / limit
    return None


def _store_problems(snapshot: HealthSnapshot, memory: float | None) -> list[str]:
    needs = []
    if memory is not None and memory > MAX_MEMORY_USED:
        percent = f"{100 * memory:.0f} %"
        needs.append(f"Redis dùng {percent} bộ nhớ / Redis uses {percent} of its memory")
    all_metrics = list(snapshot.figures.values())
    if any(metrics.get(("thidua_redis_writes_ok", ""), 1) == 0 for metrics in all_metrics):
        needs.append("Redis không ghi được xuống đĩa / Redis cannot write to its disk")
    if any(metrics.get(("thidua_evidence_blocked", ""), 0) for metrics in all_metrics):
        needs.append("tệp kiểm chứng chưa cất được / evidence files cannot be stored")
    stuck = sum(metrics.get(("thidua_direct_streams_stuck", ""), 0) for metrics in all_metrics)
    if stuck:
        needs.append(f"{stuck:.0f} dòng gửi thẳng bị kẹt / publishers' own streams are stuck")
    offset = max(
        (abs(metrics.get(("thidua_clock_offset_seconds", ""), 0)) for metrics in all_metrics),
        default=0,
    )
    last = max(
        (metrics.get(("thidua_last_arrival_timestamp_seconds", ""), 0) for metrics in all_metrics),
        default=0,
    )
    jump = max(
        (abs(metrics.get(("thidua_clock_jump_seconds", ""), 0)) for metrics in all_metrics),
        default=0,
    )
    if jump:
        needs.append(
            f"đồng hồ nhảy {jump:.0f} giây, cổng tạm giữ mọi sự kiện đến / the clock jumped by {jump:.0f} s, "
            "arrivals are held: `date -u`, `timedatectl`"
        )
    elif offset > CLOCK_SECONDS or last > snapshot.now + CLOCK_SECONDS:
        needs.append("đồng hồ sai / a clock is wrong: `date -u`, `timedatectl`")
    return needs


def _delivery_problems(figures: Figures) -> list[str]:
    limits = {
        "thidua_smtp_failures": DELIVERY_FAILURES,
        "thidua_webhook_failures": DELIVERY_FAILURES,
        "thidua_webhook_suspended": 1,
    }
    failing = {
        f"webhook {endpoint}" if endpoint else "SMTP"
        for (name, endpoint), value in figures.items()
        if name in limits and value >= limits[name]
    }
    return [
        f"{target}: không gửi được / deliveries fail: `thidua notifications status`"
        for target in sorted(failing)
    ]


def _backup_problems(snapshot: HealthSnapshot) -> list[str]:
    if not snapshot.backup_asked:
        return []
    if snapshot.backup is not None and snapshot.backup.proof == "fails":
        return [f"bản sao lưu {snapshot.backup.folder} hỏng / the last backup failed verification"]
    if snapshot.backup_hours is None:
        return ["không thấy bản sao lưu nào / no backup was found"]
    if snapshot.backup_hours > BACKUP_HOURS:
        hours = f"{snapshot.backup_hours:.0f}"
        return [f"bản sao lưu cuối đã {hours} giờ / the last backup is {hours} hours old"]
    return []
