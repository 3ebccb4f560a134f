"""
Assessment of the system's health from the HTTP responses of its processes, without any I/O.

Some processes cannot be reached from the operator's machine. They are reported as ``unseen``, which is not a
problem. Lag is assessed from two snapshots: a process that read further in the log between them is working,
and one that did not is stuck.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Any, Final, Literal

from services.backups.backup_marker import BackupMarker
from services.backups.backup_report import (
    LATEST_GONE,
    NOT_COPIED,
    STATE_UNKNOWN,
    BackupReport,
    ExtraBackups,
    Uncopied,
)
from services.caretaker.health.judge_warning import outdated_judge_warnings, undecided_judge_problem
from services.caretaker.health.key_changes import recent_key_changes
from services.caretaker.health.key_warnings import key_warnings
from services.caretaker.health.problems import Kind, Problem
from services.caretaker.health.readiness_words import with_vietnamese
from services.common.access.mode import Mode
from services.common.installation.suggestions import DIRECT, Installation, Suggestion, with_commands
from thidua.clock import LOCAL, from_ms
from thidua.deciding.judge_versions import NEWEST
from thidua.language import Language, both, concat, fill, in_language, join
from thidua_server.redis_log.stray_entries import STRAY_ENTRY
from thidua_server.service.optional_settings import FEATURES

DECIDING: Final = ("units", "ballots", "pledges")
REPORTING: Final = ("projector", "archive", "web")
COMBINED_REPORTING: Final = "reporting"
"""The process name used when the projector, the archive and the web pages run as one process."""
NOTIFICATIONS: Final = "notifications"
CARETAKER: Final = "caretaker"
OPTIONAL: Final = (NOTIFICATIONS, CARETAKER)
"""The processes that are listed only if they respond or are expected to."""
PROCESSES: Final = ("door", *DECIDING, *REPORTING, *OPTIONAL)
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
REPLICAS_WARNING: Final = concat(
    both(
        "Redis có bản sao nhưng chưa đặt điểm chốt: chuyển sang bản sao có thể làm mất sự kiện đã ghi",
        "Redis has replicas but no commit point is configured: a failover can lose recorded events",
    ),
    "; ",
    both("xem", "see"),
    " THIDUA_COMMIT_POINT_URL",
)
_INTEGRITY_MESSAGES: Final[tuple[tuple[Kind, str, str, str], ...]] = (
    (
        "self-check",
        "failed_checks",
        "thidua_self_check_failures",
        concat(
            both("tự kiểm không đạt: {0}", "the self-check fails: {0}"),
            "; ",
            both("xem", "see"),
            " /kiem-tra",
        ),
    ),
    (
        "tables",
        "differing_tables",
        "thidua_differing_read_models",
        both(
            "số liệu đang hiển thị khác sổ: {0}", "the tables being served differ from the log: {0}"
        ),
    ),
    (
        "restore",
        "unannounced_restores",
        "thidua_unannounced_restores",
        (
            both(
                "sổ đã khôi phục đến vị trí {0}, có thể mất mục; cơ quan chủ trì cần ghi nhận trên bàn làm việc",
                "the log was restored to position {0} and may have lost entries; the authority must publish log-restored",
            )
        ),
    ),
)
_ROLLBACK_MESSAGE: Final = concat(
    both(
        "{0} đã thấy những mục mà sổ không có (V11). Nếu máy chủ đã quay về bản chụp, cơ quan chủ trì cần ghi nhận việc khôi phục trên bàn làm việc; nếu không, có thể sổ bị can thiệp hoặc phần mềm gửi bị lỗi",
        "{0} saw entries that the log lacks (V11). If the machine returned to a snapshot, the authority must record the restore at its desk; if not, suspect tampering or a faulty client",
    ),
    "; ",
    both("xem", "see"),
    " docs/operate/recover.md#returning-to-a-snapshot",
)
_TASK_MESSAGES: Final = {
    "thidua_task_failing": both("tác vụ {0} lỗi liên tiếp", "the {0} task keeps failing"),
    "thidua_task_overdue": both("tác vụ {0} lỡ lượt chạy", "the {0} task has missed its run"),
}
_SETTING_FILES: Final = {
    "THIDUA_ALERTS": "secrets/alerts.toml (THIDUA_ALERTS)",
    "THIDUA_WEBHOOKS": "secrets/webhooks.toml (THIDUA_WEBHOOKS)",
    "THIDUA_SMTP_URL": "secrets/smtp_url (THIDUA_SMTP_URL)",
    "THIDUA_BACKUP_BUCKET_URL": "secrets/backup_bucket_url (THIDUA_BACKUP_BUCKET_URL)",
    "THIDUA_NOTIFICATION_ROOTS": "secrets/notification_roots.pem (THIDUA_NOTIFICATION_ROOTS)",
    "THIDUA_SIGNATURE_ROOTS": "secrets/signature_roots.pem (THIDUA_SIGNATURE_ROOTS)",
}

Figures = Mapping[tuple[str, str], float]
"""Values from ``/metrics``, keyed by metric name and label value (empty for a metric without a label)."""


@dataclass(frozen=True, slots=True)
class CaretakerStatus:
    """The state of the scheduled backups and of the alerts, as the caretaker reports it."""

    backups: BackupReport
    alerts_reach_somebody: bool
    failing_recipients: tuple[str, ...] = ()
    damage: tuple[str, ...] = ()
    """The warnings about damaged files that a start has found."""
    uncopied: Uncopied | None = None
    retired_keys: tuple[str, ...] = ()
    """The public keys that must end because the log's key was replaced."""
    retired_passwords: tuple[str, ...] = ()
    keeps_judge: bool = False
    """Whether the operator has recorded that the log keeps an older judge version."""

    def in_language(self, language: Language | None) -> CaretakerStatus:
        """Return the status with its messages in one language, because JSON keeps only one wording of each."""
        problems = {key: in_language(text, language) for key, text in self.backups.problems.items()}
        warnings = {key: in_language(text, language) for key, text in self.backups.warnings.items()}
        return replace(
            self,
            backups=self.backups.model_copy(update={"problems": problems, "warnings": warnings}),
            damage=tuple(in_language(text, language) for text in self.damage),
        )


@dataclass(frozen=True, slots=True)
class HealthSnapshot:
    """
    The responses of all processes at one moment; processes that did not respond are omitted.

    ``ready`` maps each process to its readiness and status text. The ``backup`` fields describe the marker
    file of a manual backup, and ``caretaker`` the scheduled ones.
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
    caretaker: CaretakerStatus | None = None
    counts_need_sign_in: bool = False
    installation: Installation = DIRECT


@dataclass(frozen=True, slots=True)
class EntryPointStatus:
    """The result of probing a public URL: whether it reaches the door, and the days until its certificate expires."""

    name: str
    leads: bool
    days: float | None = None
    missing_name: str | None = None
    """The configured domain, if the certificate is for another."""


@dataclass(frozen=True, slots=True)
class Backup:
    """
    The latest backup: the log position that it covers, and the time and result of its last verification.

    The field ``proof`` holds the result: ``tree`` (hashes verified), ``whole`` (fully verified) or ``fails``.
    It is ``abandoned`` instead of a pass if the log does not continue the backup.
    """

    folder: str
    position: int
    proof: str
    proved: str

    @classmethod
    def from_marker(
        cls, marker: BackupMarker | None, *, is_abandoned: bool = False
    ) -> Backup | None:
        if marker is None:
            return None
        proof = "abandoned" if is_abandoned else marker.proof
        return cls(marker.folder, marker.position, proof, marker.proved)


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
class CommitPointStatus:
    """Whether the commit point is in use and reachable, and the last position that it is known to contain."""

    state: Literal["off", "up", "failing"]
    position: int | None = None


@dataclass(frozen=True, slots=True)
class HealthReport:
    """
    A health report; ``None`` marks a value that could not be observed.

    ``problems`` require an operator now. ``warnings`` describe risks in the configuration, and do not make
    the system unhealthy. ``redis_memory`` is a fraction of the limit, so it is also ``None`` without a limit.
    """

    processes: tuple[Process, ...]
    position: int | None
    last_event: str | None
    gate: str | None
    gate_reason: str | None
    lag: Mapping[str, int]
    waiting: Mapping[str, int]
    sealed: int | None
    access: Mode | None
    recorded: int | None
    refused: int | None
    counts_need_sign_in: bool
    parked: int | None
    disks: tuple[Disk, ...]
    redis_memory: float | None
    redis_memory_bytes: int | None
    backup_hours: float | None
    backup: Backup | None
    never_backed_up: bool
    lacks_copy_elsewhere: bool
    extra_backups: ExtraBackups | None
    uncopied: Uncopied | None
    commit_point: CommitPointStatus | None
    problems: tuple[Problem, ...]
    warnings: tuple[str, ...]

    @property
    def needs(self) -> tuple[str, ...]:
        """The description of each problem, in Vietnamese and English."""
        return tuple(map(str, self.problems))

    def to_json_dict(self) -> dict[str, Any]:
        """Return the report as a JSON-serialisable dictionary."""
        fields = asdict(self)
        del fields["problems"]
        return {"good": not self.problems, **fields, "needs": self.needs}


def assess_health(
    before: HealthSnapshot, now: HealthSnapshot, expected: frozenset[str]
) -> HealthReport:
    """
    Build a health report from two consecutive snapshots of the processes' status.

    The argument *expected* lists the processes that must respond. If any other process does not respond, it
    is reported as ``unseen``, which does not count as a problem.
    """
    reporting = (COMBINED_REPORTING,) if COMBINED_REPORTING in now.ready else REPORTING
    optional = (name for name in OPTIONAL if name in now.ready or name in expected)
    names = ("door", *DECIDING, *reporting, *optional)
    processes = tuple(_process_status(name, now, expected) for name in names)
    lag, waiting = _lag_by_consumer(now), _inbox_sizes(now)
    door, archive = now.door or {}, now.archive or {}
    disks = _disk_usage(now)
    memory = _redis_memory_fraction(now)
    counts = now.entries
    gate = door.get("gate")
    commit_point = _commit_point_status(now)
    outages = tuple(_unreachable_store_problems(now, commit_point))
    problems = (
        # List root causes first: a full disk stops Redis, and then no process is ready.
        *(
            _disk_problem(item)
            for item in disks
            if item.size and item.free / item.size < MIN_DISK_FREE
        ),
        *outages,
        *_process_problems(processes, now, commit_point),
        *_public_url_problems(now),
        *_write_gate_problems(gate, archive),
        *_integrity_problems(now),
        *_stuck_process_problems(before, now),
        # Most tasks fail while a store is down, which would only bury the cause.
        *_task_problems(now, only=CARETAKER if outages else None),
        *setting_problems(now),
        *_skipped_entry_problems(now),
        *_store_problems(now, memory),
        *_delivery_problems(now),
        *_scheduled_backup_problems(now.caretaker),
        *_backup_problems(now),
        *_judge_problems(now),
    )
    extra_backups = None
    uncopied = None
    lacks_copy_elsewhere = False
    if now.caretaker is not None:
        warned = now.caretaker.backups.warnings
        lacks_copy_elsewhere = not NOT_COPIED.isdisjoint(warned)
        extra_backups = now.caretaker.backups.extra
        uncopied = now.caretaker.uncopied
    scheduled = None if now.backup_asked or now.caretaker is None else now.caretaker.backups
    return HealthReport(
        processes=processes,
        position=door.get("position"),
        last_event=door.get("clock"),
        gate=gate,
        gate_reason=archive.get("reason"),
        lag=lag,
        waiting=waiting,
        sealed=archive.get("position"),
        access=archive.get("access"),
        recorded=None if counts is None else counts["recorded"],
        refused=None if counts is None else counts["refused"] + counts["said"],
        counts_need_sign_in=now.counts_need_sign_in,
        parked=now.parked,
        disks=disks,
        redis_memory=memory,
        redis_memory_bytes=int(max(_values(now, "thidua_redis_memory_bytes"), default=0)) or None,
        backup_hours=now.backup_hours if scheduled is None else scheduled.hours,
        backup=now.backup
        if scheduled is None
        else Backup.from_marker(scheduled.latest, is_abandoned=scheduled.is_abandoned),
        never_backed_up=scheduled is not None
        and scheduled.latest is None
        and STATE_UNKNOWN not in scheduled.problems
        and LATEST_GONE not in scheduled.warnings,
        lacks_copy_elsewhere=lacks_copy_elsewhere,
        extra_backups=extra_backups,
        uncopied=uncopied,
        commit_point=commit_point,
        problems=problems,
        warnings=tuple(_warnings(now, commit_point)),
    )


def _process_status(name: str, now: HealthSnapshot, expected: frozenset[str]) -> Process:
    if name not in now.ready:
        return Process(name, "down" if name in expected else "unseen")
    is_ready, status_text = now.ready[name]
    return Process(name, "ready" if is_ready else "not ready", with_vietnamese(status_text))


def _process_problems(
    processes: Iterable[Process], snapshot: HealthSnapshot, commit_point: CommitPointStatus | None
) -> Iterator[Problem]:
    is_failing = commit_point is not None and commit_point.state == "failing"
    for process in processes:
        if process.state in ("down", "not ready"):
            problem = _process_problem(process, snapshot)
            # The commit point is reported once, and not again for each judge that waits for it.
            if not (is_failing and problem.kind == "process" and "commit point" in process.words):
                yield problem


def _process_problem(process: Process, snapshot: HealthSnapshot) -> Problem:
    name = process.name
    if process.state == "down":
        return Problem("process", f"{name}: " + both("không trả lời", "does not answer"), name)
    if STRAY_ENTRY in process.words:
        summary = both(
            "hàng chờ xét có mục lạc; hãy chạy lệnh sau, rồi khởi động lại theo hướng dẫn của lệnh",
            "its inbox has a stray entry; run the command below, then restart what it names",
        )
        remove = snapshot.installation.command(Suggestion.REMOVE_STRAYS)
        return Problem("halted", f"{name}: " + summary, name, process.words, (remove,))
    figures = snapshot.figures.get(name, {})
    if any(value for (metric, _), value in figures.items() if metric == "thidua_halted"):
        return Problem(
            "halted", f"{name}: " + both("đã tự dừng", "has halted"), name, process.words
        )
    return Problem("process", f"{name}: " + both("chưa sẵn sàng", "not ready"), name, process.words)


def _values(snapshot: HealthSnapshot, metric: str) -> list[float]:
    """Return the value of an unlabelled metric in each process that reports it."""
    return [figures[metric, ""] for figures in snapshot.figures.values() if (metric, "") in figures]


def _commit_point_status(snapshot: HealthSnapshot) -> CommitPointStatus | None:
    """Return ``None`` if no observed process knows whether there is a commit point."""
    position = int(max(_values(snapshot, "thidua_commit_point_position"), default=0)) or None
    if is_up := _values(snapshot, "thidua_commit_point_up"):
        return CommitPointStatus("up" if all(is_up) else "failing", position)
    if position is not None:
        # A judge without the setting cannot append to a log that uses a commit point.
        has_judge = any(name in snapshot.figures for name in DECIDING)
        return CommitPointStatus("failing" if has_judge else "up", position)
    return CommitPointStatus("off") if any(_values(snapshot, "thidua_redis_up")) else None


def _unreachable_store_problems(
    snapshot: HealthSnapshot, commit_point: CommitPointStatus | None
) -> Iterator[Problem]:
    redis, database = _values(snapshot, "thidua_redis_up"), _values(snapshot, "thidua_database_up")
    if redis and not any(redis):
        yield Problem("redis", both("Redis không trả lời", "Redis does not answer"))
    if database and not any(database):
        yield Problem(
            "database", both("không đọc được cơ sở dữ liệu", "the database cannot be read")
        )
    if commit_point is not None and commit_point.state == "failing":
        disable = snapshot.installation.pasteable("commit-point", "disable")
        yield Problem(
            "commit-point",
            both(
                f"không dùng được điểm chốt, sự kiện mới phải chờ; sổ tự ghi tiếp khi nơi lưu thứ hai trả lời. Nếu không chờ được, đừng khởi động lại mà hãy chạy {disable}",
                f"the commit point is failing, new events stay pending; recording resumes when the second place answers. If you cannot wait, do not restart, but run {disable}",
            ),
        )


def _lag_by_consumer(snapshot: HealthSnapshot) -> dict[str, int]:
    if snapshot.door is None:
        return {}
    followed, tail = snapshot.door["followed"], snapshot.door["position"]
    return {name: max(0, tail - followed.get(name, 0)) for name in FOLLOWERS}


def _inbox_sizes(snapshot: HealthSnapshot) -> dict[str, int]:
    return {} if snapshot.door is None else dict(snapshot.door["inboxes"])


def _stuck_process_problems(before: HealthSnapshot, now: HealthSnapshot) -> Iterator[Problem]:
    """Yield a problem for each process that is behind and made no progress between the two snapshots."""
    if before.door is None or now.door is None:
        return
    for name, behind in _lag_by_consumer(now).items():
        moved = now.door["followed"].get(name, 0) != before.door["followed"].get(name, 0)
        if behind and _lag_by_consumer(before)[name] and not moved:
            yield Problem(
                "stuck",
                f"{name}: "
                + both(f"đứng lại, còn {behind} mục chưa đọc", f"stuck, {behind} entries not read"),
                name,
            )
    for name, waiting in _inbox_sizes(now).items():
        idle = now.door["position"] == before.door["position"]
        if waiting and waiting >= _inbox_sizes(before)[name] > 0 and idle:
            yield Problem(
                "stuck",
                f"{name}: "
                + both(
                    f"{waiting} sự kiện chờ mà không được xét",
                    f"{waiting} entries are waiting and not being judged",
                ),
                f"{name}-inbox",
            )


def _task_problems(snapshot: HealthSnapshot, only: str | None) -> Iterator[Problem]:
    """Yield a problem for each background task that keeps failing or has missed its run, in every process or *only* in one."""
    for process, figures in snapshot.figures.items():
        for (metric, task), value in figures.items():
            if value and metric in _TASK_MESSAGES and only in (None, process):
                summary = f"{process}: " + fill(_TASK_MESSAGES[metric], task)
                yield Problem("task", summary, f"{process}:{task}")


def setting_problems(snapshot: HealthSnapshot) -> Iterator[Problem]:
    """Yield a problem for each invalid setting and the feature that it turned off, however many processes report it."""
    labels = {
        label
        for figures in snapshot.figures.values()
        for metric, label in figures
        if metric == "thidua_setting_rejected"
    }
    for label in sorted(labels):
        key, *reason, setting = label.split("\t")
        # During an upgrade, a process may know a feature that this release does not.
        vi, en = (FEATURES[key].vi, FEATURES[key].en) if key in FEATURES else (key, key)
        is_served = snapshot.installation.data is not None
        place = _SETTING_FILES.get(setting, f"settings.env ({setting})" if is_served else setting)
        summary = both(
            f"đã tắt {vi} vì {place} sai", f"turned off {en} because of a mistake in {place}"
        )
        yield Problem("setting", summary, f"{key}:{setting}", " ".join(reason))


def _public_url_problems(snapshot: HealthSnapshot) -> Iterator[Problem]:
    for entry_point in snapshot.ways:
        name = entry_point.name
        # If the door itself is down, every entry point fails; do not report those separately.
        if not entry_point.leads and snapshot.door is not None:
            yield Problem(
                "entry-point",
                f"{name}: "
                + both(
                    "người dùng không gửi được",
                    "users cannot submit: the route to the door is broken",
                    vi_alone="người dùng không gửi được: đường đến cổng tiếp nhận bị hỏng",
                ),
                name,
            )
        if domain := entry_point.missing_name:
            mismatch = both(
                f"chứng thư không cấp cho {domain}", f"the certificate is not for {domain}"
            )
            yield Problem("certificate", f"{name}: " + mismatch, name)
        elif entry_point.days is not None and entry_point.days < CERTIFICATE_DAYS:
            days_left = f"{entry_point.days:.0f}"
            yield Problem(
                "certificate",
                f"{name}: "
                + both(
                    f"chứng thư còn {days_left} ngày",
                    f"the certificate expires in {days_left} days",
                ),
                name,
            )


def _write_gate_problems(gate: str | None, archive: Mapping[str, Any]) -> Iterator[Problem]:
    if gate == "open" and archive.get("is_open", True):
        return
    if gate is None and archive.get("is_open") is not False:
        return
    reason = with_vietnamese(archive.get("reason") or "") or both(
        "lý do ở", "see the archive for the reason", vi_alone="xem lý do ở archive"
    )
    yield Problem("gate", both("cổng ghi đóng", "the gate is closed"), detail=reason)


def _integrity_problems(snapshot: HealthSnapshot) -> Iterator[Problem]:
    """
    Yield the integrity problems that the archive has found.

    The details come from the portal. If the portal is down, the archive's metrics still show how many of
    each kind exist. That number is the subject, so that a further finding is a new problem.
    """
    named = (snapshot.archive or {}).get("problems", {})
    if (signs := named.get("rollback")) and "V11" in named["failed_checks"]:
        yield Problem("rollback", fill(_ROLLBACK_MESSAGE, ", ".join(signs["offices"])))
    for kind, name, metric, message in _INTEGRITY_MESSAGES:
        count = len(named.get(name, ())) if named else max(_values(snapshot, metric), default=0)
        if count:
            names = ", ".join(map(str, named.get(name, "?")))
            show = snapshot.installation.command(Suggestion.SHOW_FINDING)
            commands = (show,) if "V11" in names else ()
            yield Problem(kind, fill(message, names), f"{count:.0f}", commands=commands)


def _skipped_entry_problems(snapshot: HealthSnapshot) -> Iterator[Problem]:
    if snapshot.parked:
        command = snapshot.installation.command(Suggestion.LIST_PARKED)
        summary = f"{snapshot.parked} " + both("mục để riêng", "entries parked")
        yield Problem("parked", summary, commands=(command,))


def _disk_usage(snapshot: HealthSnapshot) -> tuple[Disk, ...]:
    disks = {}
    for figures in snapshot.figures.values():
        for (name, folder), free in figures.items():
            if name == "thidua_disk_free_bytes":
                size = figures.get(("thidua_disk_size_bytes", folder), 0)
                disks[folder] = Disk(folder, int(free), int(size))
    return tuple(disks[name] for name in sorted(disks))


def _disk_problem(disk: Disk) -> Problem:
    folder, percent = disk.folder, f"{100 * disk.free / disk.size:.0f} %"
    if disk.free / disk.size < DISK_FULL:
        summary = both(
            f"ổ đĩa của {folder} đầy, không ghi được nữa",
            f"the disk of {folder} is full, nothing can be written",
        )
        return Problem("disk-full", summary, folder)
    summary = both(
        f"ổ đĩa của {folder} còn {percent}", f"{percent} of the disk of {folder} is free"
    )
    return Problem("disk", summary, folder)


def _redis_memory_fraction(snapshot: HealthSnapshot) -> float | None:
    for figures in snapshot.figures.values():
        limit = figures.get(("thidua_redis_memory_most_bytes", ""), 0)
        if limit:
            return figures[("thidua_redis_memory_bytes", "")] / limit
    return None


def _store_problems(snapshot: HealthSnapshot, memory: float | None) -> Iterator[Problem]:
    if memory is not None and memory > MAX_MEMORY_USED:
        percent = f"{100 * memory:.0f} %"
        yield Problem(
            "redis-memory",
            both(f"Redis dùng {percent} bộ nhớ", f"Redis uses {percent} of its memory"),
        )
    # A process that has never reached Redis reports 0 too.
    if any(
        figures.get(("thidua_redis_writes_ok", "")) == 0 and figures.get(("thidua_redis_up", ""), 1)
        for figures in snapshot.figures.values()
    ):
        yield Problem(
            "redis-disk", both("Redis không ghi được xuống đĩa", "Redis cannot write to its disk")
        )
    if any(_values(snapshot, "thidua_evidence_blocked")):
        yield Problem(
            "evidence",
            both(
                "có tệp kiểm chứng chưa cất được hoặc chưa quét vi-rút được",
                "one or more evidence files cannot be stored or scanned",
            ),
        )
    if stuck := sum(_values(snapshot, "thidua_direct_streams_stuck")):
        yield Problem(
            "stream",
            f"{stuck:.0f} " + both("dòng gửi thẳng bị kẹt", "publishers' own streams are stuck"),
        )
    offset = max(map(abs, _values(snapshot, "thidua_clock_offset_seconds")), default=0)
    last = max(_values(snapshot, "thidua_last_arrival_timestamp_seconds"), default=0)
    if jump := max(map(abs, _values(snapshot, "thidua_clock_jump_seconds")), default=0):
        yield Problem(
            "clock",
            both(
                f"đồng hồ nhảy {jump:.0f} giây, cổng tạm giữ mọi sự kiện đến",
                f"the clock jumped by {jump:.0f} s, arrivals are held",
            ),
        )
    elif offset > CLOCK_SECONDS:
        yield Problem("clock", both("đồng hồ sai", "a clock is wrong"))
    elif last > snapshot.now + CLOCK_SECONDS:
        until = f"{from_ms(round(last * 1000)).astimezone(LOCAL):%H:%M %d/%m/%Y}"
        yield Problem(
            "arrival-time",
            both(
                f"đồng hồ từng chạy nhanh hoặc đang chạy chậm, nên từ nay đến {until} sự kiện mới đều được ghi là nhận lúc đó",
                f"the clock was ahead or is now behind, so until {until} new events get that as their arrival time",
            ),
        )


def _delivery_problems(snapshot: HealthSnapshot) -> Iterator[Problem]:
    limits = {
        "thidua_smtp_failures": DELIVERY_FAILURES,
        "thidua_webhook_failures": DELIVERY_FAILURES,
        "thidua_webhook_suspended": 1,
    }
    failing = {
        f"webhook {endpoint}" if endpoint else "SMTP"
        for (name, endpoint), value in snapshot.figures.get(NOTIFICATIONS, {}).items()
        if name in limits and value >= limits[name]
    }
    commands = (snapshot.installation.command(Suggestion.SHOW_DELIVERIES),)
    for target in sorted(failing):
        summary = f"{target}: " + both("không gửi được", "deliveries fail")
        yield Problem("delivery", summary, target, commands=commands)


def _scheduled_backup_problems(caretaker: CaretakerStatus | None) -> Iterator[Problem]:
    if caretaker:
        for key, message in caretaker.backups.problems.items():
            # The output of the failed command follows the colon.
            summary, _, detail = message.partition(": ")
            yield Problem("backup", summary, key, detail)


def _backup_problems(snapshot: HealthSnapshot) -> Iterator[Problem]:
    if not snapshot.backup_asked:
        return
    if snapshot.backup is not None and snapshot.backup.proof == "fails":
        summary = both(
            f"bản sao lưu {snapshot.backup.folder} hỏng",
            "the last backup failed verification",
            en_alone=f"the last backup, {snapshot.backup.folder}, failed verification",
        )
        yield Problem("backup", summary)
    elif snapshot.backup_hours is None:
        yield Problem("backup", both("không thấy bản sao lưu nào", "no backup was found"))
    elif snapshot.backup_hours > BACKUP_HOURS:
        hours = f"{snapshot.backup_hours:.0f}"
        yield Problem(
            "backup",
            both(f"bản sao lưu cuối đã {hours} giờ", f"the last backup is {hours} hours old"),
        )


def _checkpoint_warnings(problems: Mapping[str, Any]) -> Iterator[str]:
    """Yield the warning about checkpoints that the log lacks, if they do not make V11 fail."""
    if (signs := problems.get("rollback")) and "V11" not in problems["failed_checks"]:
        yield fill(_ROLLBACK_MESSAGE, ", ".join(signs["offices"]))
        return
    for office in problems.get("doubted_by", ()):
        yield (
            both(
                f"{office} nêu một mã xác nhận không thuộc sổ (V11); đề nghị {office} kiểm tra phần mềm gửi",
                f"{office} named a checkpoint that is not part of the log (V11); ask {office} to check its client",
            )
        )


def _judge_version(snapshot: HealthSnapshot) -> int:
    """Return the log's judge version, or the newest while it is unknown."""
    is_door_ready, _ = snapshot.ready.get("door", (False, ""))
    # A door that is still reading the log has not seen every activation, and an older release's states no version.
    return int((is_door_ready and (snapshot.door or {}).get("judge_version")) or NEWEST)


def _judge_problems(snapshot: HealthSnapshot) -> Iterator[Problem]:
    """Yield the problem of an old judge version that nobody has decided to keep. Only the caretaker knows of that."""
    version = _judge_version(snapshot)
    if version < NEWEST and snapshot.caretaker and not snapshot.caretaker.keeps_judge:
        yield undecided_judge_problem(version)


def _warnings(snapshot: HealthSnapshot, commit_point: CommitPointStatus | None) -> Iterator[str]:
    if changes := recent_key_changes(snapshot):
        yield join("\n      ", [*map(str, changes), changes[0].remedy])
    yield from key_warnings(snapshot)
    if not any(_judge_problems(snapshot)):
        yield from outdated_judge_warnings(_judge_version(snapshot))
    has_replicas = any(_values(snapshot, "thidua_redis_replicas"))
    if has_replicas and commit_point == CommitPointStatus("off"):
        yield REPLICAS_WARNING
    yield from _checkpoint_warnings((snapshot.archive or {}).get("problems", {}))
    if (caretaker := snapshot.caretaker) is None:
        yield (
            both(
                "không thấy caretaker nên chưa biết có sao lưu và cảnh báo không",
                "the caretaker is not seen, so the state of backups and alerts is unknown",
            )
        )
        return
    yield from caretaker.damage
    yield from caretaker.backups.warnings.values()
    if not caretaker.alerts_reach_somebody:
        yield (
            both("có sự cố sẽ không ai được báo", "nobody would be alerted")
            + ": secrets/alerts.toml"
        )
    for name in caretaker.failing_recipients:
        yield with_commands(
            f"{name}: " + both("không gửi được cảnh báo", "alerts cannot be delivered"),
            snapshot.installation.command(Suggestion.TEST_ALERTS),
        )
