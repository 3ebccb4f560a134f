"""``status`` and ``upgrade`` name a judge version that is not the newest."""

import pytest

from services.caretaker.health.assessment import HealthSnapshot, assess_health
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
