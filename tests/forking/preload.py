"""What the fork server loads once, before it forks any service."""

from importlib import import_module

from services.__main__ import APART, OPTIONAL, PROCESSES
from thidua.contracts.envelope import _validator_for_type
from thidua.contracts.registry import CONTRACTS
from thidua.service.garbage_collection import collect_seldom

_IMPORTED_ON_DEMAND = (
    "anyio._backends._asyncio",
    "botocore.session",
    "pydantic.v1",
    "uvicorn.lifespan.on",
    "uvicorn.loops.uvloop",
    "thidua.service._sentinel_client",
    "thidua.service.http_heads",
    "thidua.service.http_server",
    "tests.forking.processes",
)

collect_seldom()
for _target in (*_IMPORTED_ON_DEMAND, *(PROCESSES | APART | OPTIONAL).values()):
    import_module(_target.partition(":")[0])
for _contract in CONTRACTS.values():
    _validator_for_type(_contract.data)
collect_seldom()
