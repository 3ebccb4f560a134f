"""A year whose free texts are marked and then withheld."""

from dataclasses import replace
from functools import cache

from pydantic import BaseModel

from services.reporting.engine.free_text import text_fields
from tests.reporting.entries import Entries
from tests.rules.mistakes.extra_lines import HONOUR_RULES
from tests.rules.mistakes.years import year_named
from thidua.clock import LOCAL
from thidua.contracts import units as u

MARKER = "zzdauvet"
NAMING = (
    u.UnitRegistered,
    u.UnitRenamed,
    u.ClusterFormed,
    u.ClusterOrganised,
    u.AuthorityEstablished,
)
REASON = "Theo đề nghị của đơn vị"


def marked(value):
    if isinstance(value, str):
        return f"{MARKER} {value}"
    if isinstance(value, u.HonoursDecided):
        value = value.model_copy(update={"rules": marked(HONOUR_RULES).digest})
    if isinstance(value, BaseModel):
        names = [
            n for n in text_fields(type(value)) if n == "basis" or not isinstance(value, NAMING)
        ]
        return value.model_copy(
            update={n: marked(getattr(value, n)) for n in names if getattr(value, n)}
        )
    if isinstance(value, dict):
        return {key: marked(item) for key, item in value.items()}
    return tuple(map(marked, value)) if isinstance(value, tuple) else value


@cache
def withheld_year(name):
    """Return the marked year's log with every marked entry of a person withheld, and its length before that."""
    year = year_named(name)
    year = replace(year, steps=tuple(step._replace(data=marked(step.data)) for step in year.steps))
    log, positions = Entries(judge=3), []
    for event in year.play()[-1].events:
        at = event.rx.astimezone(LOCAL).strftime("%Y-%m-%d %H:%M")
        log.publish_event(event.source, event.data, event.subject, at)
        if MARKER in event.data.model_dump_json() and not event.source.startswith("/services/"):
            positions.append(len(log.raw))
    before = len(log.raw)
    for position in positions:
        log.publish_event(
            f"/authorities/{year.authority}",
            u.TextWithheld(position=position, reason=REASON),
            year.authority,
        )
    return year, log, before, positions
