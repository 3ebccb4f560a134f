"""A stray inbox entry is named and removed as the manual says, and no admitted event is lost or reordered."""

import asyncio
import json
import re
import shlex

import httpx
import pytest
import redis
from typer.testing import CliRunner

from services.caretaker.health.assessment import HealthSnapshot, assess_health
from services.tools.demo.log_reading import read_entries
from services.tools.log_app import app
from tests.docs.markdown_pages import ROOT, text
from tests.support.waiting import judged, wait_until
from tests.system.one_unit import AUTHORITY, ORIGIN, OneUnit, one_unit
from thidua.deciding.log_index import recorded_event
from thidua.log import Names
from thidua_server.service.commit_point import CommitPoint

pytestmark = pytest.mark.system

INBOX = Names().inbox("units")
TYPE = "thidua.units.cluster-formed.v1"
[REMEDY] = re.findall(
    r"deploy/admin log (remove-strays.*)", text(ROOT / "docs" / "operate/faults.md")
)


class Site(OneUnit):
    def sign(self, name):
        data = {"cluster": name, "name_vi": "Cụm thử", "valid_from": "2015-01-01", "basis": "QĐ 1"}
        jws = self.authority.sign(TYPE, AUTHORITY, data, event_id=name)
        self.authority.entered(TYPE, jws)
        return jws

    def run(self, words):
        done = CliRunner().invoke(app, [*shlex.split(words), "--redis-url", self.system.redis_url])
        assert done.exit_code == 0, done.output
        return json.loads(done.stdout)["strays"]

    def restart(self):
        self.system.kill("units")
        self.system.start("units")

    def reports(self, stray):
        """Wait until the status report names the entry and the remedy."""

        def problems():
            try:
                answer = httpx.get(f"{self.system.url('units')}/health/ready")
            except httpx.TransportError:
                return ""
            now = HealthSnapshot(ready={"units": (answer.is_success, answer.text)})
            return " ".join(assess_health(now, now, frozenset()).needs)

        wait_until(lambda: f"stray inbox entry {stray}" in problems(), problems)
        assert f"log {REMEDY}" in problems()

    def cluster_events(self):
        entries = asyncio.run(read_entries(self.system.redis_url))
        assert all(entry.is_recorded for entry in entries)
        return [event.id for event in map(recorded_event, entries) if event.type == TYPE]


@pytest.fixture(params=["alone", "with a commit point"])
def site(request, tmp_path):
    settings = {}
    if request.param != "alone":
        settings["THIDUA_COMMIT_POINT_URL"] = request.getfixturevalue("bucket_url")
        CommitPoint(request.getfixturevalue("bucket"), ORIGIN).set_up()
    with one_unit(tmp_path, Site, **settings) as running:
        yield running


@pytest.fixture
def admin(site):
    with redis.Redis.from_url(site.system.redis_url, decode_responses=True) as client:
        yield client


def test_after_the_remedy_each_admitted_event_is_recorded_once_and_in_order(site, admin):
    site.system.kill("units")
    assert site.door.send(site.sign("K1"), wait=0).is_pending
    [(first, _)] = admin.xrevrange(INBOX, count=1)
    low = admin.xadd(INBOX, {"junk": "hello"}, id=first.replace("-0", "-1"))
    assert site.door.send(site.sign("K2"), wait=0).is_pending
    high = admin.xadd(INBOX, {"junk": "hello"})
    site.system.launch("units")
    site.reports(low)
    assert re.search(rf"{low}.*remove-strays", site.system.log_file("units").read_text())

    counters = admin.hgetall(Names().offsets)
    late = site.sign("K3")
    assert site.door.send(late).document["code"] == "BUSY"
    assert admin.hgetall(Names().offsets) == counters
    assert "equal or smaller" in site.system.log_file("door").read_text()

    assert site.run("remove-strays") == {"units": [low, high]}
    assert site.run(REMEDY) == {"units": [low, high]}
    site.restart()
    assert judged(site.door, late).outcome == "recorded"
    assert site.cluster_events() == ["K1", "K2", "K3"]
    assert site.door.status()["inboxes"]["units"] == 0
    assert site.run(REMEDY) == {}


def test_a_signed_event_under_an_unissued_id_is_not_judged_and_deleting_it_is_no_remedy(
    site, admin
):
    jws = site.sign("K1")
    stray = admin.xadd(INBOX, {"rx": admin.hget(Names().clock, "units"), "jws": jws})
    site.reports(stray)
    assert site.cluster_events() == []

    admin.xdel(INBOX, stray)
    site.system.kill("units")
    site.system.launch("units")
    site.reports(stray)
    assert site.run(REMEDY) == {"units": [stray]}
    assert judged(site.door, jws).outcome == "recorded"
    assert site.cluster_events() == ["K1"]
