"""A locally running log with everything a publisher needs: Redis, the door, the units service and the archive."""

import asyncio
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Final

from services.tools.installation.new_log import plan_new_log, write_genesis_entries
from services.tools.installation.runtime.processes import System
from tests.faults.running import becomes_ready
from tests.support.clock import real_now
from thidua.clock import to_ms
from thidua_server.service.embedded_redis import RedisServer
lazy from thidua.deciding.genesis import Founding

# The archive in the reporting process reopens the log for writing after each Redis restart.
PROCESSES: Final = ("reporting", "units", "door")
PATIENCE: Final = 300.0


@contextmanager
def running_log(folder: Path, *, origin: str, authority: str) -> Iterator[tuple[System, Founding]]:
    """Start the services on a newly initialised log that is ready for publishing."""
    founding = plan_new_log(
        folder,
        origin=origin,
        authority=authority,
        name_vi="Bộ",
        name_en=None,
        rx_ms=to_ms(real_now()),
    )
    valkey = RedisServer(folder / "valkey")
    environment = {
        "THIDUA_ACCESS": "public",
        "THIDUA_ORIGIN": origin,
        "THIDUA_REDIS_URL": valkey.url,
        "THIDUA_DATABASE_URL": f"sqlite:///{folder / 'reporting.sqlite3'}",
    }
    with System(folder, environment, valkey) as system:
        valkey.start()
        asyncio.run(write_genesis_entries(founding, valkey.url))
        for name in PROCESSES:
            system.launch(name)
        for name in PROCESSES:
            assert becomes_ready(system, name, PATIENCE), folder / f"{name}.log"
        yield system, founding
