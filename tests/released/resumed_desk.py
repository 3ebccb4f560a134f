"""Continues a recorded log in this process."""

from services.tools.installation.new_log import plan_new_log
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.support.played import ResumedDoor
from thidua.audit.verified_archive import hold
from thidua.audit.verifying import policy_in
from thidua_server.service.embedded_redis import free_port


class ResumedDesk(OpenDesk):
    """Today's desk on a recorded log and its keys."""

    def __init__(self, recording, folder, is_sandbox=False):
        self.port = free_port()
        self.is_sandbox = is_sandbox
        origin = policy_of(recording).log.name
        self.founding = plan_new_log(
            recording, origin=origin, authority=AUTHORITY, name_vi="Bộ", name_en=None, rx_ms=0
        )
        archive = hold(recording / "archive", policy_of(recording))
        self.door = ResumedDoor(self.founding, [raw for _, raw in archive.entries()])
        self._open(folder)


def policy_of(recording):
    return policy_in(recording / "policy.txt", recording / "archive")
