"""A running production log with a door, the units service and one unit, for testing client programs and commands."""

import asyncio
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

from services.tools.installation.new_log import plan_new_log, write_genesis_entries
from services.tools.installation.runtime.processes import System
from tests.support.clock import real_now
from thidua.client.door_client import DoorClient, Publisher
from thidua.clock import to_ms
from thidua.signing import Algorithm, SigningKey, possession_proof
from thidua_server.service.embedded_redis import RedisServer
lazy from thidua.deciding.genesis import Founding

ORIGIN: Final = "so.example.vn/p0"
AUTHORITY: Final = "BVHTTDL"


@dataclass
class OneUnit:
    """The log's processes, its authority, and the unit LCA, whose key files are in *folder*."""

    system: System
    founding: Founding
    folder: Path
    authority: Publisher
    door: DoorClient

    def must(self, name: str, data: dict[str, Any]) -> None:
        """Publish an event as the authority and assert that it is recorded."""
        wire_type = f"thidua.units.{name}.v1"
        jws = self.authority.sign(wire_type, AUTHORITY, data)
        reply = self.door.send(jws)
        assert reply.outcome == "recorded", reply.document
        self.authority.entered(wire_type, jws)

    def register(self, kid: str, name: str) -> None:
        """Generate a key for LCA, save it in the file *name*, and register it."""
        key = SigningKey.generate(Algorithm.ES256)
        (self.folder / name).write_bytes(key.to_pem())
        registered = {"kid": kid, "owner": "/units/LCA", "alg": "ES256"}
        registered |= {"spki": key.verifying_key.spki, "proof": possession_proof(key, ORIGIN, kid)}
        self.must("key-registered", registered)


@contextmanager
def one_unit[T: OneUnit](folder: Path, kind: type[T], **settings: str) -> Iterator[T]:
    """Run a log with LCA registered and yield it as an instance of *kind*."""
    founding = plan_new_log(
        folder,
        origin=ORIGIN,
        authority=AUTHORITY,
        name_vi="Bộ Văn hóa, Thể thao và Du lịch",
        name_en=None,
        rx_ms=to_ms(real_now()),
    )
    valkey = RedisServer(folder / "redis")
    valkey.start()
    environment = {
        "THIDUA_ACCESS": "public",
        "THIDUA_ORIGIN": ORIGIN,
        "THIDUA_REDIS_URL": valkey.url,
        **settings,
    }
    with System(folder, environment, valkey) as system:
        asyncio.run(write_genesis_entries(founding, valkey.url))
        system.start("door", "units")
        authority = Publisher(ORIGIN, f"/authorities/{AUTHORITY}", founding.root_kid, founding.root)
        with closing(DoorClient(system.url("door"))) as door:
            door.sign_in(authority)
            authority.heads["units"] = door.head(founding.root_kid, "units")
            running = kind(system, founding, folder, authority, door)
            unit = {"unit": "LCA", "name_vi": "Sở VHTTDL Lào Cai", "short_vi": "Lào Cai"}
            unit |= {"kind": "culture-sports-tourism", "province": "LCA", "basis": "QĐ 1"}
            running.must("unit-registered", {**unit, "valid_from": "2015-01-01"})
            yield running
