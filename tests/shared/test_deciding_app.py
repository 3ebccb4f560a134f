"""The released wiring of a deciding service, which programs use and our own services do not."""

from datetime import date

import httpx
from faststream.asgi import AsgiResponse, get
from pydantic import SecretStr

from services.tools.operations.founding.new_log import plan_new_log, write_genesis_entries
from services.units.domain.judge import JUDGE
from thidua.client.door_client import Publisher
from thidua.clock import to_ms
from thidua.deciding.batch import Signer
from thidua.deciding.genesis import first_entries
from thidua.events import ClusterFormed
from thidua.log import Admission, Names
from thidua.log.memory import MemoryLog
from thidua.log.redis_log import RedisLog
from thidua.service.app import ServiceSettings, StreamHandlers, deciding_app
from thidua.service.loop import DecisionLoop
from thidua.service.stream_reader import new_client
from thidua.signing import Algorithm, SigningKey
from thidua.testing.story import local
from thidua.testing.waiting import until

ORIGIN = "sandbox/wiring"
NOW = local("2024-01-02 08:00")


def pages(loop):
    @get
    async def position(_scope):
        return AsgiResponse(str(loop.position).encode(), 200)

    return [("/position", position)]


def new_cluster(founding):
    _, head = first_entries(founding)
    root = Publisher(ORIGIN, "/authorities/BNV", founding.root_kid, founding.root, {"units": head})
    data = ClusterFormed(cluster="K1", name_vi="Khối 1", valid_from=date(2024, 1, 1), basis="QĐ 1")
    return root.sign(data.TYPE, "BNV", data.model_dump(mode="json"), time=NOW).encode()


async def test_it_decides_its_inbox_and_serves_its_pages(redis_url, tmp_path):
    founding = plan_new_log(
        tmp_path, origin=ORIGIN, authority="BNV", name_vi="Bộ", name_en=None, rx_ms=to_ms(NOW)
    )
    founded = await write_genesis_entries(founding, redis_url)
    key = SecretStr(founding.services["units"].to_pem().decode())
    settings = ServiceSettings(origin=ORIGIN, redis_url=SecretStr(redis_url), signing_key=key)
    app = deciding_app(JUDGE, settings, pages)
    jws = new_cluster(founding)

    async with (
        new_client(redis_url) as client,
        app.start_lifespan_context(),
        httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://units") as site,
    ):
        log = RedisLog(client, Names())
        await log.admit([Admission("units", "BNV", "jws", jws, to_ms(NOW))], sandbox=True)
        [entry] = await until(lambda: log.read(founded, 10), "the decision")

        async def has_applied_it():
            return (await site.get("/position")).text == str(founded + 1)

        await until(has_applied_it, "the service's own page")
        assert (await site.get("/health/ready")).status_code == 200

    assert entry.is_recorded
    assert entry.jws == jws


async def test_a_subclass_keeps_its_own_methods_of_later_names():
    class Handlers(StreamHandlers):
        def decide_and_append(self):
            raise NotImplementedError

        def catch_up(self):
            raise NotImplementedError

    log = MemoryLog(opened_for="memory-1")
    signer = Signer("units", ORIGIN, SigningKey.generate(Algorithm.EDDSA))
    handlers = Handlers(DecisionLoop(JUDGE, log, signer, sandbox=True))
    await handlers.start()
    admitted = await log.admit([Admission("units", "BNV", "wake", b"BNV", 0)], sandbox=True)
    [place] = admitted.places

    await handlers.from_inbox([(str(place), {b"rx": b"0", b"wake": b"BNV"})])
    await handlers.from_log([("1-0", {})])

    assert handlers.loop.offset == place
