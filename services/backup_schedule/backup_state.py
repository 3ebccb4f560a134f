"""The files in the backup folder that record the scheduler's progress and the copies made by the operator."""

from datetime import datetime
from pathlib import Path
from typing import Annotated, Final, Literal, get_args

from pydantic import AwareDatetime, BaseModel, ConfigDict, Field, ValidationError

from services.backup_schedule.running_time import RunningTime
from services.backups.history import LogEnd
from thidua.atomic_files import write_whole

COPIES_FILE: Final = "copies.json"
EVIDENCE_FILE: Final = "evidence.json"
BUCKET_FILE: Final = "bucket.json"
WORK_FOLDER: Final = ".work"
"""The subfolder for everything unfinished. It is deleted before and after each task."""
UNVERIFIED_FOLDER: Final = "unverified"
"""The latest backup that failed verification. It is kept until one passes, as it may hold the only copy of new entries."""
DAMAGED_FOLDER: Final = "damaged"
"""The subfolder for backups whose manifest has changed, once a new one has all their entries."""

Task = Literal["backup", "bucket", "vault"]
"""Backing up the log, copying that backup to the bucket, or backing up the vault."""
ExtraTask = Literal["extra-backup", "extra-bucket"]
"""Backing up the log after a change, or copying that extra backup to the bucket."""
AnyTask = Task | ExtraTask


class _Record(BaseModel):
    model_config = ConfigDict(frozen=True)


class Failure(_Record):
    """The latest of ``count`` consecutive failed attempts. ``is_invalid`` means that a backup failed verification."""

    at: AwareDatetime
    count: int
    reason: str
    is_invalid: bool = False


class Contents(_Record):
    """What a backup holds: the log up to ``end``, and the undecided events and evidence files that were counted before it."""

    end: LogEnd
    waiting: int = 0
    files: int = 0


class TaskState(_Record):
    """
    The progress of a task that has written to ``target`` from the time ``since``.

    ``saved`` is the time of the newest data that the task has stored there, and ``contents`` describes that data
    if it is known. The last successful run took ``seconds``, used ``cpu_seconds`` and finished at ``ended``.
    """

    target: str
    since: AwareDatetime
    saved: AwareDatetime | None = None
    failure: Failure | None = None
    contents: Contents | None = None
    seconds: float = 0
    cpu_seconds: float = 0
    ended: AwareDatetime | None = None

    def succeeded(
        self,
        saved: datetime,
        contents: Contents | None,
        began: datetime,
        ended: datetime,
        cpu_seconds: float,
    ) -> TaskState:
        """Return the state after a successful run."""
        return TaskState(
            target=self.target,
            since=self.since,
            saved=saved,
            contents=contents,
            seconds=max(0.0, (ended - began).total_seconds()),
            cpu_seconds=cpu_seconds,
            ended=ended,
        )


class Schedule(_Record):
    """The progress of the tasks for the log whose genesis record has the hash ``log``."""

    log: str
    series: Annotated[str, Field(pattern=r"^[0-9a-f]{8}$")]
    tasks: dict[Task, TaskState] = {}
    extra_tasks: dict[ExtraTask, TaskState] = {}
    """Apart from ``tasks``, because release 0.11.0 would discard the file, and its series, for an unknown task."""
    running_time: RunningTime | None = None
    """``None`` in the file of a release before 0.13.0."""

    @property
    def all_tasks(self) -> dict[AnyTask, TaskState]:
        return dict([*self.tasks.items(), *self.extra_tasks.items()])

    def with_task(self, task: AnyTask, state: TaskState) -> Schedule:
        if task in get_args(ExtraTask):
            return self.model_copy(update={"extra_tasks": {**self.extra_tasks, task: state}})
        return self.model_copy(update={"tasks": {**self.tasks, task: state}})

    def after_success(self, task: AnyTask, state: TaskState) -> Schedule:
        """Return the schedule after a task has succeeded. A regular backup makes up for failed extra ones."""
        schedule = self.with_task(task, state)
        if task != "backup":
            return schedule
        for extra_task, extra in self.extra_tasks.items():
            changes = dict.fromkeys(["failure", "ended"])
            if extra_task == "extra-backup":
                changes |= dict.fromkeys(["saved", "contents"])
            schedule = schedule.with_task(extra_task, extra.model_copy(update=changes))
        return schedule


class BackupCopy(_Record):
    """The operator's statement that the backup made at ``made`` is stored at ``place``. Release 0.11.0 recorded no ``end``."""

    made: AwareDatetime
    place: str
    end: LogEnd | None = None
    same_disk: bool = False
    """Whether the folder that was checked lay on the log's own disk."""


class KeysCopy(_Record):
    """
    The operator's statement that the key files with these hashes are stored at ``place``.

    ``commit_point`` is the hash of the commit point's URL, if the copy has one. ``secrets`` has the digests of
    the other files that the operator supplied; release 0.3.0 recorded none.
    """

    digests: frozenset[str]
    place: str
    commit_point: str | None = None
    secrets: frozenset[str] = frozenset()
    same_disk: bool = False

    def names_former_commit_point(self, current: set[str]) -> bool:
        """
        Return whether the copy has a URL that is not among the *current* hashes, which are empty if unknown.

        A key that was taken off the machine is harmless in a copy, but a former URL makes a restore fail.
        """
        return bool(current) and self.commit_point is not None and self.commit_point not in current


class VaultCopy(_Record):
    """The operator's statement that the vault's backup with the rows ``refs``, made at ``made``, is stored at ``place``."""

    made: AwareDatetime
    place: str
    refs: frozenset[str]
    same_disk: bool = False


class Copies(_Record):
    """The copies off this machine that the operator has confirmed for the log whose genesis record has the hash ``log``."""

    log: str
    backup: BackupCopy | None = None
    keys: KeysCopy | None = None
    vault: VaultCopy | None = None
    by_hand: bool = False
    """Whether the office has decided to copy its backups by hand, instead of setting up a second place."""


class EvidenceGaps(_Record):
    """
    The hashes of the evidence files that the store could not supply for the latest backup of the log ``log``.

    The ``recovered`` ones were taken from the previous backup; the backup lacks the ``missing`` ones.
    """

    log: str
    missing: tuple[str, ...] = ()
    recovered: tuple[str, ...] = ()


class BucketRotation(_Record):
    """The reason why the bucket's old backups of the log ``log`` could not be deleted, if any."""

    log: str
    failure: str | None = None


def read_record[R: (Schedule, Copies, EvidenceGaps, BucketRotation)](
    kind: type[R], path: Path, log: str
) -> R | None:
    """Read a record, or return ``None`` if it is missing, invalid or about another log. Other read errors propagate."""
    try:
        record = kind.model_validate_json(path.read_bytes())
    except FileNotFoundError, NotADirectoryError, ValidationError:
        return None
    return record if record.log == log else None


def write_record(path: Path, record: Schedule | Copies | EvidenceGaps | BucketRotation) -> None:
    """Replace a record atomically."""
    write_whole(path, record.model_dump_json(indent=1).encode())
