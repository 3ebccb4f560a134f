"""A log that is no sandbox: arrivals are the server's, and time alone closes a ballot."""

import asyncio
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
lazy import redis

from services.tools.installation.new_log import plan_new_log, write_genesis_entries
from services.tools.installation.runtime.processes import System
from tests.support.clock import real_now, this_year
from tests.support.waiting import judged, wait_until
from thidua.client.door_client import DoorClient, Publisher, Reply
from thidua.clock import format_instant, to_ms
from thidua.signing import Algorithm, SigningKey, parse_jws, possession_proof
from thidua_server.service.embedded_redis import RedisServer

pytestmark = pytest.mark.system

ORIGIN = "log.test/p0"
YEAR = this_year()
CYCLE = f"BNV/KHOI/{YEAR}"
UNITS = ("SOA", "SOB", "SOC")


class Cluster:
    """Three units and their authority on a running system."""

    def __init__(self, system: System, root: SigningKey) -> None:
        self.system = system
        self.door = DoorClient(system.url("door"))
        self.speakers = {"BNV": Publisher(ORIGIN, "/authorities/BNV", "BNV/root", root)}
        self.speakers["BNV"].heads["units"] = self.door.head("BNV/root", "units")

    def say(self, who: str, name: str, data: dict[str, Any], subject: str = CYCLE) -> Reply:
        speaker = self.speakers[who]
        jws = speaker.sign(f"thidua.{name}.v1", subject, data)
        reply = judged(self.door, jws)
        if reply.in_log:
            speaker.entered(f"thidua.{name}.v1", jws)
        return reply

    def must(self, who: str, name: str, data: dict[str, Any], subject: str = CYCLE) -> None:
        reply = self.say(who, name, data, subject)
        assert reply.outcome == "recorded", reply.document

    def settled(self) -> dict[str, Any]:
        wait_until(lambda: self.door.status()["quiet"], lambda: f"rest: {self.door.status()}")
        return self.door.status()

    def reaches(self, position: int) -> None:
        """Return when everybody has followed at least to a position."""
        wait_until(
            lambda: self.settled()["position"] >= position,
            lambda: f"position {position}: {self.door.status()}",
        )


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    folder: Path = tmp_path_factory.mktemp("real")
    founding = plan_new_log(
        folder,
        origin=ORIGIN,
        authority="BNV",
        name_vi="Bộ",
        name_en=None,
        rx_ms=to_ms(real_now()),
    )
    valkey = RedisServer(folder / "valkey")
    valkey.start()
    environment = {
        "THIDUA_ACCESS": "public",
        "THIDUA_ORIGIN": ORIGIN,
        "THIDUA_REDIS_URL": valkey.url,
        "THIDUA_DATABASE_URL": f"sqlite:///{folder / 'reporting.sqlite3'}",
    }
    with System(folder, environment, valkey) as system:
        asyncio.run(write_genesis_entries(founding, valkey.url))
        system.start()
        cluster = Cluster(system, founding.root)
        prepare(cluster)
        yield cluster
        cluster.door.close()


def prepare(cluster: Cluster) -> None:
    since, basis = "2015-01-01", "QĐ 1"
    formed = {"cluster": "KHOI", "name_vi": "Khối", "valid_from": since, "basis": basis}
    cluster.must("BNV", "units.cluster-formed", formed, "BNV")
    for unit in UNITS:
        key = SigningKey.generate(Algorithm.ES256)
        kid = f"{unit}/1"
        data: dict[str, Any] = {
            "unit": unit,
            "name_vi": f"Sở {unit}",
            "short_vi": unit,
            "kind": "other",
            "province": unit,
            "valid_from": since,
            "basis": basis,
        }
        cluster.must("BNV", "units.unit-registered", data, "BNV")
        registered = {
            "kid": kid,
            "owner": f"/units/{unit}",
            "alg": "ES256",
            "spki": key.verifying_key.spki,
            "proof": possession_proof(key, ORIGIN, kid),
        }
        cluster.must("BNV", "units.key-registered", registered, "BNV")
        member = {"cluster": "KHOI", "unit": unit, "valid_from": since, "basis": basis}
        cluster.must("BNV", "units.membership-started", member, "BNV")
        cluster.speakers[unit] = Publisher(ORIGIN, f"/units/{unit}", kid, key)
    cluster.must("BNV", "units.cycle-opened", {})
    carried = {"office": "chair", "unit": "SOA", "elected_on": f"{YEAR - 1}-12-01", "basis": basis}
    cluster.must("BNV", "ballots.officer-carried-over", carried)
    half = {"num": 1, "den": 2, "op": "more-than"}
    rulebook = {
        "version": 1,
        "adopted_on": f"{YEAR}-01-01",
        "basis": basis,
        "scoring": {
            "total": "10",
            "step": "1",
            "criteria": [{"code": "A", "group": "A", "name_vi": "Nhiệm vụ", "maximum": "10"}],
        },
        "ties": [],
        "voting": {
            "quorum": {"num": 2, "den": 3},
            "self_vote": True,
            "written_opinions": False,
            "suspended_vote": True,
            "questions": [
                {
                    "about": "chair",
                    "form": "agree",
                    "threshold": half,
                    "base": "members",
                    "places": 1,
                }
            ],
        },
        "requirements": {},
    }
    cluster.must("SOA", "units.rulebook-adopted", rulebook)


def test_time_alone_closes_a_roll_call_and_a_later_vote_is_refused(cluster: Cluster) -> None:
    closes = real_now() + timedelta(seconds=2)
    opened = {
        "ballot": "truong",
        "about": "chair",
        "mode": "roll-call",
        "nominees": ["SOB"],
        "for_year": YEAR + 1,
        "closes": format_instant(closes),
    }
    cluster.must("SOA", "ballots.ballot-opened", opened)
    for unit in UNITS[:2]:
        cluster.must(unit, "ballots.vote-cast", {"ballot": "truong", "marks": {"SOB": "yes"}})
    before = cluster.door.status()["position"]

    cluster.reaches(before + 4)
    assert real_now() >= closes

    late = cluster.say("SOC", "ballots.vote-cast", {"ballot": "truong", "marks": {"SOB": "no"}})
    assert late.document["code"] == "BALLOT_CLOSED"
    assert late.in_log


def test_a_real_log_takes_no_arrival_from_a_publisher(cluster: Cluster) -> None:
    jws = cluster.speakers["SOB"].sign("thidua.pledges.movement-launched.v1", CYCLE, {})
    reply = cluster.door.send(jws, arrival=datetime(2020, 1, 1, tzinfo=UTC))
    assert (reply.status, reply.in_log) == (400, False)


def test_the_clock_of_a_real_log_cannot_be_advanced(cluster: Cluster) -> None:
    to = {"to": format_instant(real_now() + timedelta(days=1))}
    reply = cluster.say("BNV", "units.clock-advanced", to, "BNV")
    assert reply.document["code"] == "STATE_FORBIDS"


def test_an_event_drained_from_a_publishers_own_stream_is_judged_like_one_over_http(
    cluster: Cluster,
) -> None:
    access = {"unit": "SOC", "basis": "QĐ 2"}
    cluster.must("BNV", "units.access-granted", access, "BNV")
    speaker = cluster.speakers["SOC"]
    with redis.Redis.from_url(cluster.system.redis_url) as client:
        client.xadd("{p0}:in:SOC", {"other": "field"})
        client.xadd("{p0}:in:SOC", {"e": b"\xff\x00 garbage"})
        launch = {"about": "chair", "nominee": "SOB", "for_year": YEAR + 1}
        jws = speaker.sign("thidua.ballots.nomination-submitted.v1", CYCLE, launch)
        client.xadd("{p0}:in:SOC", {"e": jws})
        wait_until(lambda: not client.xlen("{p0}:in:SOC"), "the stream is drained")
        wait_until(
            lambda: cluster.door.receipt(jws_hash(jws)).outcome == "recorded",
            lambda: f"recorded: {cluster.door.receipt(jws_hash(jws)).document}",
        )
        answers = [
            fields for _, fields in client.xrange("{p0}:receipts:SOC") if b"answer" in fields
        ]
        assert len(answers) == 2
    speaker.entered("thidua.ballots.nomination-submitted.v1", jws)


def test_a_pledge_is_concluded_when_units_says_that_its_silent_member_has_left(
    cluster: Cluster,
) -> None:
    target = {"target": "x", "name_vi": "X", "measure": "%", "value": "1", "sense": "at-least"}
    draft = {"version": 1, "theme": "Giao ước", "text": "Cam kết", "targets": [target]}
    cluster.must("SOA", "pledges.pledge-drafted", draft)
    cluster.settled()
    for unit in ("SOA", "SOB"):
        answer = {"unit": unit, "version": 1, "signer_role": "Giám đốc"}
        cluster.must(unit, "pledges.pledge-signed", answer)
    before = cluster.settled()["position"]
    left = {"cluster": "KHOI", "unit": "SOC", "last_day": f"{YEAR - 1}-12-31", "basis": "QĐ 2"}

    cluster.must("BNV", "units.membership-ended", left, "BNV")

    cluster.reaches(before + 2)
    sent = cluster.say("SOA", "pledges.pledge-sent", {"version": 1})
    assert sent.outcome == "recorded", sent.document


def jws_hash(jws: str) -> str:
    return parse_jws(jws).hash
