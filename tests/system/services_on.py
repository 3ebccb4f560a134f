"""The services' processes on a Redis that is already running."""

import asyncio
from contextlib import contextmanager

from services.tools.demo.sandbox import Sandbox, plan_sandbox_log
from services.tools.installation.new_log import write_genesis_entries
from services.tools.installation.runtime.processes import System
from thidua_server.service.embedded_redis import RedisServer


@contextmanager
def services_on(redis_url, database_url, scenario, folder):
    """Found the sandbox log of *scenario* in that Redis, and run the door and the four services on it."""
    founding = plan_sandbox_log(scenario, folder)
    asyncio.run(write_genesis_entries(founding, redis_url))
    environment = {
        "THIDUA_ACCESS": "public",
        "THIDUA_ORIGIN": founding.origin,
        "THIDUA_REDIS_URL": redis_url,
        "THIDUA_ROOT_SPKI": founding.root.verifying_key.spki,
        "THIDUA_DATABASE_URL": database_url,
        "THIDUA_EVIDENCE_FOLDER": str(folder / "evidence"),
    }
    never_started = RedisServer(folder / "redis")
    with System(folder, environment, never_started) as system:
        system.start()
        yield Sandbox(scenario, system, founding)
