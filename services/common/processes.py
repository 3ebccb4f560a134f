"""The application factory of each service process, and the imports that the processes share."""

from importlib import import_module
from typing import Final

from thidua.garbage_collection import collect_seldom
lazy from thidua.contracts.envelope import validator_for_type
lazy from thidua.contracts.registry import CONTRACTS

PROCESSES: Final = {
    "door": "services.door.app:create_app",
    "units": "services.units.app:create_app",
    "ballots": "services.ballots.app:create_app",
    "pledges": "services.pledges.app:create_app",
    "reporting": "services.combined.app:create_app",
}
"""The application factory of each process, by name."""

APART: Final = {
    "projector": "services.reporting.app:create_projector",
    "archive": "services.archive.app:create_archive",
    "web": "services.portal.app:create_web",
}
"""The application factories for running ``reporting`` as three separate processes."""

OPTIONAL: Final = {
    "notifications": "services.notifications.app:create_app",
    "caretaker": "services.caretaker.app:create_app",
}
"""The application factories of the processes that ``all`` leaves out, because nothing else needs them."""

FACTORIES: Final = PROCESSES | APART | OPTIONAL

_IMPORTED_ON_DEMAND: Final = (
    "anyio._backends._asyncio",
    "pydantic.v1",
    "uvicorn.lifespan.on",
    "uvicorn.loops.uvloop",
    "thidua_server.service.sentinel_client",
    "thidua_server.service.http_heads",
    "thidua_server.service.http_server",
)
"""Modules that several processes would otherwise each import while they start."""


def import_services() -> None:
    """Import every service and build the event validators. This reads no setting and starts no thread."""
    collect_seldom()
    for target in (*_IMPORTED_ON_DEMAND, *FACTORIES.values()):
        import_module(target.partition(":")[0])

    for contract in CONTRACTS.values():
        validator_for_type(contract.data)
    # The collector writes to the objects that it visits, which would copy their pages into each fork.
    collect_seldom()
