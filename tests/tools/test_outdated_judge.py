"""``status`` and ``upgrade`` name a judge version that is not the newest, until somebody has decided about it."""

import pytest

from services.backups.backup_report import BackupReport
from services.caretaker.health.assessment import CaretakerStatus, HealthSnapshot, assess_health
from services.common.installation.kept_judge import DECLINED_FILE, is_judge_kept, keep_judge
from services.tools.installing.upgrading import _upgrade_report
from services.tools.monitoring.status_report import format_report
from thidua.deciding.judge_versions import NEWEST

pytestmark = pytest.mark.parametrize("version", [8, NEWEST])
DOOR = {"position": 1, "followed": {}, "inboxes": {}}
WARNING = "still judged by version 8"


def test_the_status_names_an_outdated_version(version):
    snapshot = HealthSnapshot(ready={"door": (True, "")}, door=DOOR | {"judge_version": version})
    lines = "\n".join(format_report(assess_health(snapshot, snapshot, frozenset())))
    assert (WARNING in lines) == ("judge-version" in lines) == (version < NEWEST)


def test_an_upgrade_names_an_outdated_version(version):
    result = {"backup": "b", "sha256": "0", "judged": 1, "position": 1, "changed": False}
    lines = "\n".join(_upgrade_report(result | {"judge_version": version}))
    assert (WARNING in lines) == ("judge-version" in lines) == (version < NEWEST)


def test_the_status_fails_until_the_newest_version_is_active_or_declined(version, tmp_path):
    def fails():
        caretaker = CaretakerStatus(BackupReport(), True, keeps_judge=is_judge_kept(tmp_path))
        door = DOOR | {"judge_version": version}
        snapshot = HealthSnapshot(ready={"door": (True, "")}, door=door, caretaker=caretaker)
        problems = assess_health(snapshot, snapshot, frozenset()).problems
        return any(problem.kind == "judge-version" for problem in problems)

    assert fails() == (version < NEWEST)
    (tmp_path / DECLINED_FILE).write_text(f"{NEWEST - 1}\n")
    assert fails() == (version < NEWEST)
    keep_judge(tmp_path)
    assert not fails()
