"""A site on the events of a rule's story."""

import re
from collections.abc import Callable, Sequence
from datetime import date
from pathlib import Path

lazy import httpx
lazy from fastapi import FastAPI

from services.reporting.engine.database import open_engine
from tests.portal.support.html import Page
from tests.portal.support.sites import site_on
from tests.reporting.entries import CYCLE, MINISTRY, Entries
from tests.reporting.year import founding, spring
from tests.support.empty_read_models import start_projector
from thidua.contracts import units as u

DAY = date(2020, 11, 21)


async def told(
    folder: Path,
    visit: Callable[[FastAPI], httpx.AsyncClient],
    *events: tuple[str, object],
    under: Sequence[str] = ("", "/bo-phieu"),
    after: Sequence[Callable[[Entries], None]] = (spring,),
) -> list[str]:
    """What pages of the year say after these seasons of 2020 and these *events* of the conference's day."""
    log = Entries()
    founding(log)
    for service in ("units", "ballots", "pledges"):
        activated = u.JudgeActivatedV2(service=service, version=2, at_once=True)
        log.publish_event(MINISTRY, activated)
    log.judge = 2
    for season in after:
        season(log)
    for source, data in events:
        log.publish_event(source, data, at="2020-11-21 08:00")
    engine = open_engine(f"sqlite:///{folder}/read.sqlite3")
    projector = start_projector(engine)
    projector.apply(log.raw)
    async with visit(site_on(engine)) as reader:
        pages = [
            Page.read((await reader.get(f"/nam/{CYCLE}{address}")).text).text for address in under
        ]
    engine.dispose()
    return [re.sub(r" ([.,:;)])", r"\1", page) for page in pages]
