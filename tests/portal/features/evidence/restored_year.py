"""A year whose log is restored, with real judges, to which a test sends events that were signed at any time."""

from dataclasses import replace
from datetime import datetime, timedelta
from hashlib import sha256

from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from thidua.client.door_client import Publisher
from thidua.client.receipts import DOOR_KID, hash_in
from thidua.clock import LOCAL
from thidua.contracts import service_of
from thidua.contracts import units as u
from thidua.contracts.base import EvidenceV2, EvidenceV3
from thidua.log.entry import read_entry

CYCLE = "BVHTTDL/BGPB/2020"
NEXT = "BVHTTDL/BGPB/2021"
DOOR = "door"
CONTENT = b"%PDF-1.7\nbao cao"
FILE = sha256(CONTENT).hexdigest()
OTHER_FILE = "cd" * 32
LOST = datetime(2020, 7, 1, 8, tzinfo=LOCAL)
"""A time between the backup and the first restore."""


def report(*files, name="Báo cáo sáu tháng.pdf"):
    evidence = tuple(EvidenceV3(sha256=file, bytes=len(CONTENT), name=name) for file in files)
    return u.ReportSubmittedV3(unit="LCA", kind="half-year", summary="Sơ kết", evidence=evidence)


class RestoredYear(OpenDesk):
    """The seed year before its first report. Each event arrives a minute after the one before."""

    def __init__(self, folder):
        super().__init__(folder, lambda line: "report-submitted" in line.type)
        self.now = LOST + timedelta(hours=1)

    def send(self, office, data, subject=CYCLE, signed=None, **attributes):
        """Record an event that was signed now or at *signed*, and return its position."""
        self.now += timedelta(minutes=1)
        publisher = self._publisher(office)
        service = service_of(data.TYPE)
        publisher.heads[service] = self.door.head(publisher.kid, service)
        fields = data.model_dump(mode="json", exclude_none=True)
        jws = publisher.sign(data.TYPE, subject, fields, time=signed or self.now, **attributes)
        position = len(self.door.raw) + 1
        reply = self.door.send(jws, arrival=self.now)
        assert reply.outcome == "recorded", reply.document
        self._archive_and_project()
        return position

    def last_event_hash(self):
        return hash_in(read_entry(len(self.door.raw), self.door.raw[-1]))

    def restore(self, kept=None):
        """Announce a restore that kept the entries up to *kept*, by default all of them."""
        data = u.LogRestored(position=kept or len(self.door.raw), reason="Hỏng ổ đĩa")
        self.send(AUTHORITY, data, AUTHORITY)

    def store(self, office, file=FILE, cycle=CYCLE):
        """Announce an upload, as the door does."""
        evidence = EvidenceV2(sha256=file, bytes=len(CONTENT), name=f"{file[:16]}.pdf")
        self.send(DOOR, u.EvidenceStoredV2(unit=office, evidence=evidence), cycle)

    async def uploads(self, unit="LCA", language="en"):
        """Return the tasks of the API that ask a unit for a file."""
        async with self.visitor() as client:
            response = await client.get(f"/v1/units/{unit}/tasks", params={"lang": language})
        return [task for task in response.json()["data"] if task["file"]]

    def _publisher(self, office):
        if office == DOOR:
            key = self.founding.services[DOOR]
            return Publisher(self.founding.origin, "/services/door", DOOR_KID, key)
        return replace(self._player._publishers[office], heads={})
