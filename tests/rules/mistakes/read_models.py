"""The results of a year according to the read models."""

from contextlib import ExitStack
from tempfile import TemporaryDirectory
from typing import Any

from services.reporting.engine.database import (
    create_bookkeeping_tables,
    create_generation,
    open_engine,
    write_transaction,
)
from services.reporting.engine.projected_entry import ProjectedEntry
from services.reporting.engine.projection import ProjectionPlan
from services.reporting.engine.rows import BufferedRows
from services.reporting.read_models.catalogue import ALL
from services.reporting.read_models.outcome import read_cycle_outcome
from thidua.clock import format_instant
from thidua.contracts.contract import service_of
from thidua.deciding.judge_versions import NEWEST
lazy from tests.system.together import Together
lazy from thidua.contracts import Event


def projected_outcome(log: Together, cycle: str) -> dict[str, Any]:
    """
    Project *log* into a temporary SQLite file and return the cycle's ranking, officers and awards in force.

    An event that the projector would park raises ``UnprojectableError``.
    """
    plan = ProjectionPlan(ALL)
    with TemporaryDirectory() as folder, ExitStack() as stack:
        engine = open_engine(f"sqlite:///{folder}/read.sqlite3")
        stack.callback(engine.dispose)
        create_bookkeeping_tables(engine)
        with write_transaction(engine, durable=False) as connection:
            rows = BufferedRows(
                create_generation(connection, "live", plan.version).number, plan.tables
            )
            rows.use_connection(connection)
            plan.project_batch(
                [projected_entry(n, event) for n, event in enumerate(log.events, 1)], rows
            )
            rows.flush()
        found = read_cycle_outcome(engine, cycle)
    return {
        **{
            name: found.get(name)
            for name in ("ranking", "classes", "chair", "signatures", "reward_total")
        },
        "deputies": sorted(found["deputies"]),
        "awards": sorted(tuple(award.values()) for award in found["awards"]),
    }


def projected_entry(position: int, event: Event) -> ProjectedEntry:
    return ProjectedEntry(
        position=position,
        rx=format_instant(event.rx),
        by=f"{service_of(event.type)}/{NEWEST}",
        outcome="recorded",
        hash=event.hash,
        kid=event.kid,
        seq=position,
        id=event.id,
        source=event.source,
        type=event.type,
        subject=event.subject,
        time=format_instant(event.time),
        data=event.data,
        correction=event.correction,
    )
