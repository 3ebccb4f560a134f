"""A service with a new key waits only where it must sign, loses nothing, and never blocks that key's registration."""

import json
from contextlib import suppress
from datetime import timedelta

import pytest

from services.tools.demo.sandbox import JUDGES
from tests.audit.both_verifiers import both_verifiers
from tests.audit.copies import Copy
from tests.audit.dishonest import CYCLE, ORIGIN, HonestYear, Operator, at, payload
from tests.audit.restoring import restored, run
from thidua.client.key_request import KeyRequest
from thidua.clock import from_ms, to_ms
from thidua.contracts import SERVICES
from thidua.deciding.batch import Signer
from thidua.deciding.log_index import judged_by, recorded_event
from thidua.errors import RetryError
from thidua.log import read_entry
from thidua.signing import Algorithm, SigningKey
from thidua_server.service.commit_point import CommitPoint
from thidua_server.service.committing_log import CommittingLog
from thidua_server.service.loop import DecisionLoop, inbox_item

pytestmark = pytest.mark.foreign

DAY = timedelta(days=1)


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return HonestYear(tmp_path_factory.mktemp("year"), end=at("12-31 00:00"))


def is_derived(entry, service):
    return entry.is_recorded and recorded_event(entry).source == f"/services/{service}"


class Services:
    """The three decision loops on a Redis log, each with a new key."""

    def __init__(self, log):
        self.log = log
        self.keys = {service: SigningKey.generate(Algorithm.EDDSA) for service in SERVICES}
        signers = {name: Signer(name, ORIGIN, key) for name, key in self.keys.items()}
        self.loops = {
            judge.service: DecisionLoop(judge, log, signers[judge.service], sandbox=False)
            for judge in JUDGES
        }

    async def start(self):
        await self.log.open_gate((await self.log.gate()).run_id)
        for loop in self.loops.values():
            await loop.start()

    def registration(self, authority, service, time):
        owner, kid = f"/services/{service}", f"services/{service}-2"
        data = KeyRequest.of(self.keys[service], origin=ORIGIN, owner=owner, kid=kid).key
        return authority.sign(data.TYPE, "BVHTTDL", data.model_dump(mode="json"), time=time)

    async def queue(self, jws, arrival, field="jws"):
        names = self.log.names
        number = await self.log.client.hincrby(names.offsets, "last:units")
        fields = {"rx": to_ms(arrival), field: jws}
        await self.log.client.xadd(names.inbox("units"), fields, id=f"{number}-0")

    async def consume(self, service, most=None):
        inbox = await self.log.client.xrange(self.log.names.inbox(service), count=most)
        await self.loops[service].consume([inbox_item(name.decode(), item) for name, item in inbox])

    async def answers(self):
        stream = await self.log.client.xrange(self.log.names.answers)
        return [json.loads(fields[b"answer"]) for _, fields in stream]


def continue_log(operator, folder, redis_url, act, bucket=None):
    """Put the operator's log into Redis, let *act* go on with it, and return the new entries once both verifiers pass them."""
    copy = Copy(operator.seal(folder / "before"), operator.signer, operator.policy)
    size = restored(copy, redis_url)

    async def go_on(log):
        if bucket is not None:
            log = CommittingLog(log.client, log.names, None, CommitPoint(bucket, ORIGIN))
            await log.synchronise()
        services = Services(log)
        await services.start()
        await act(services)
        return await log.read(size, 1000)

    added = run(redis_url, go_on)
    operator.raw += [entry.raw for entry in added]
    (folder / "after").mkdir()
    with both_verifiers(folder / "after") as verify:
        reports = verify(operator)["alone"]
    assert [report.exit_code for report in reports] == [0, 0], reports
    return added


def test_the_registration_goes_ahead_of_an_event_that_waits_for_it(year, tmp_path, redis_url):
    sent = year.last("scoring-closed", "LCH")
    operator = Operator(year, sent.size)

    async def act(services):
        await services.queue(sent.jws, sent.arrival, "dry")
        await services.queue(sent.jws, sent.arrival)
        with pytest.raises(RetryError, match="not registered"):
            await services.consume("units")
        assert [one["trial"]["outcome"] for one in await services.answers()] == ["recorded"]
        assert await services.log.tail() == sent.size
        later = sent.arrival + DAY
        await services.queue(
            services.registration(operator.publisher("BVHTTDL"), "units", later), later
        )
        # The reader hands over only a page of the inbox, which need not reach the registration.
        await services.consume("units", most=1)
        await services.consume("units")
        assert await services.log.pending("units") == 0

    registration, event, derived, *rest = continue_log(operator, tmp_path, redis_url, act)
    assert recorded_event(registration).data.kid == recorded_event(derived).kid
    assert (event.jws.decode(), event.rx_ms) == (sent.jws, to_ms(sent.arrival))
    assert all(is_derived(entry, "units") for entry in rest)


def test_with_a_commit_point_the_registration_goes_ahead_in_a_renumbered_inbox(
    year, tmp_path, redis_url, bucket
):
    sent = year.last("scoring-closed", "LCH")
    operator, later = Operator(year, sent.size), sent.arrival + DAY

    async def act(services):
        await services.queue(sent.jws, sent.arrival)
        await services.queue(
            services.registration(operator.publisher("BVHTTDL"), "units", later), later
        )
        # As the reader does. The first append only renumbers the restored inbox.
        for _ in range(3):
            with suppress(RetryError):
                await services.consume("units")
        assert await services.log.pending("units") == 0

    _, event, derived, *_ = continue_log(operator, tmp_path, redis_url, act, bucket)
    assert (event.jws.decode(), event.rx_ms) == (sent.jws, to_ms(sent.arrival))
    assert recorded_event(derived).kid == "services/units-2"


def with_recheck_due(year):
    """Return a log in which a member has left after the ranking, so that the units service owes an event."""
    sent = year.last("scoring-closed", "LCH")
    operator = Operator(year, sent.size)
    operator.record(sent.jws, sent.arrival)
    operator.stopped.add("units")
    ended = {"cluster": "BGPB", "unit": "DBN", "last_day": "2019-12-31", "basis": "QĐ 1"}
    operator.administer("membership-ended.v1", ended, sent.arrival)
    operator.kept.clear()
    return operator, sent


def test_a_queued_wake_up_of_the_units_service_does_not_hold_up_the_registration(
    year, tmp_path, redis_url
):
    operator, sent = with_recheck_due(year)

    async def act(services):
        await services.queue(CYCLE, sent.arrival, "wake")
        with pytest.raises(RetryError, match="not registered"):
            await services.consume("units")
        later = sent.arrival + DAY
        await services.queue(
            services.registration(operator.publisher("BVHTTDL"), "units", later), later
        )
        await services.consume("units")

    _, derived = continue_log(operator, tmp_path, redis_url, act)
    assert "ranking-rechecked" in recorded_event(derived).type


def test_a_registration_is_not_held_up_by_its_signers_own_waiting_event(year, tmp_path, redis_url):
    operator, sent = with_recheck_due(year)
    time, closing = sent.arrival, payload(sent.jws)

    async def act(services):
        authority = operator.publisher("BVHTTDL")
        waiting = authority.sign(closing["type"], closing["subject"], closing["data"], time=time)
        authority.entered(closing["type"], waiting)
        for jws in (waiting, services.registration(authority, "units", time)):
            await services.queue(jws, time)
        with pytest.raises(RetryError):
            await services.consume("units")
        codes = [answer["code"] for answer in await services.answers()]
        assert codes == ["STATE_FORBIDS", "CHAIN_EXPECTED"]
        again = services.registration(operator.publisher("BVHTTDL"), "units", time)
        await services.queue(again, time)
        await services.consume("units")

    [registration] = continue_log(operator, tmp_path, redis_url, act)
    assert recorded_event(registration).data.kid == "services/units-2"


@pytest.mark.parametrize("service", ["ballots", "pledges"])
def test_a_derived_event_that_is_due_follows_the_registration(year, tmp_path, redis_url, service):
    entries = (read_entry(position, raw) for position, raw in enumerate(year.raw, 1))
    due = next(entry for entry in entries if is_derived(entry, service))
    operator, now = Operator(year, due.position - 1), from_ms(due.rx_ms)

    async def act(services):
        loop = services.loops[service]
        await loop.wake(to_ms(now))
        assert await services.log.pending(service) == 0
        await services.queue(
            services.registration(operator.publisher("BVHTTDL"), service, now), now
        )
        await services.consume("units")
        await loop.catch_up()
        await loop.wake(to_ms(now))
        await services.consume(service)

    _, derived, *_ = continue_log(operator, tmp_path, redis_url, act)
    event = recorded_event(derived)
    assert (judged_by(derived), event.kid) == (service, f"services/{service}-2")
    assert event.type == recorded_event(due).type


def test_both_verifiers_report_a_stand_in_for_the_root_key(year, tmp_path):
    operator, time = Operator(year, len(year.raw)), at("12-31 09:00")
    for kid in ("BVHTTDL/root-2", "BVHTTDL/root-van-thu"):
        key = SigningKey.generate(Algorithm.ES256)
        data = KeyRequest.of(key, origin=ORIGIN, owner="/authorities/BVHTTDL", kid=kid).key
        operator.administer("key-registered.v2", data.model_dump(mode="json"), time)
        signer = operator.publisher("BVHTTDL")
        signer.kid, signer.key, signer.heads = kid, key, {}
        salary = {"amount": len(operator.raw), "valid_from": "2030-01-01", "basis": "NĐ 1"}
        operator.record(
            signer.sign("thidua.units.base-salary-set.v1", "BVHTTDL", salary, time=time), time
        )
    (tmp_path / "archive").mkdir()
    with both_verifiers(tmp_path / "archive") as verify:
        for report in verify(operator)["alone"]:
            named = [one["en"] for one in report.document["caveats"] if one["kind"] == "root-key"]
            assert [text.split()[3].rstrip(",") for text in named] == [
                "BVHTTDL/root",
                "BVHTTDL/root-2",
            ]
