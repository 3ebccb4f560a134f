"""The condition of a system that needs no attention."""

from typing import Any, Final

from services.backups.backup_marker import BackupMarker
from services.backups.backup_report import BackupReport
from services.caretaker.health.assessment import (
    FOLLOWERS,
    PROCESSES,
    CaretakerStatus,
    HealthSnapshot,
)

DOOR: Final[dict[str, Any]] = {
    "position": 90,
    "clock": "2024-01-02T01:00:00.000Z",
    "gate": "open",
    "followed": dict.fromkeys(FOLLOWERS, 90),
    "inboxes": {"units": 0, "ballots": 0, "pledges": 0},
}
HOST: Final = frozenset({"door", "web"})
DISK: Final = {
    ("thidua_disk_free_bytes", "archive"): 50.0,
    ("thidua_disk_size_bytes", "archive"): 100.0,
}
MEMORY: Final = {
    ("thidua_redis_memory_bytes", ""): 40.0,
    ("thidua_redis_memory_most_bytes", ""): 100.0,
}
LATEST: Final = BackupMarker(
    folder="night",
    made="2024-01-02T00:00:00.000Z",
    position=90,
    sealed=90,
    sha256="",
    proof="whole",
    proved="2024-01-02T00:01:00.000Z",
)
BACKED_UP: Final = BackupReport(problems={}, warnings={}, latest=LATEST, hours=1.0)
WELL: Final = HealthSnapshot(
    ready=dict.fromkeys(PROCESSES, (True, "position=90")),
    figures={"archive": {**DISK, **MEMORY}},
    door=DOOR,
    archive={"position": 90, "is_open": True, "reason": None},
    entries={"recorded": 80, "refused": 7, "said": 3},
    parked=0,
    now=1_704_157_300.0,
    caretaker=CaretakerStatus(BACKED_UP, alerts_reach_somebody=True),
)
