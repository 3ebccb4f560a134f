"""What an Excel form of a year is made from, out of the read models."""

from __future__ import annotations

import json
from datetime import date
from typing import TYPE_CHECKING

from services.reporting.projections.cycles import cycle_of
from services.reporting.projections.pledge_queries import Pledge, pledge
from services.reporting.projections.rules import regulation, rulebook
from services.reporting.projections.unit_queries import members, names
from thidua.clock import LOCAL, parse_instant
from thidua.contracts import pledges as p
from thidua.excel.rules import Kind, Named, Rules, RulesMissingError, rules_of

if TYPE_CHECKING:
    from services.reporting.reading import Reading


def form_rules(read: Reading, kind: Kind, cycle: str) -> Rules | None:
    """What a form of the cycle is made from, out of the read models; ``None`` while it is not decided."""
    one = cycle_of(read, cycle)
    if one is None or not one.opened:
        return None
    book, drafted, named = rulebook(read, cycle), pledge(read, cycle), names(read)
    # A cycle may be opened in the year before it.
    day = max(parse_instant(one.opened).astimezone(LOCAL).date(), date(one.year, 1, 1))
    units = members(read, one.authority, one.cluster, day)
    try:
        return rules_of(
            kind,
            cycle,
            rulebook=book.rules if book else None,
            regulation=regulation(read, one.authority, one.year),
            pledge=_draft(drafted) if drafted else None,
            revised={},
            units=tuple(
                Named(code=code, name=named.short(code), full=named.full(code)) for code in units
            ),
        )
    except RulesMissingError:
        return None


def _draft(drafted: Pledge) -> p.PledgeDraftedV2 | None:
    if not drafted.targets:
        return None
    targets = [
        {
            "target": one.target,
            "name_vi": one.name_vi,
            "measure": one.measure,
            "value": one.value,
            "sense": one.sense,
            "of": one.of,
        }
        for one in drafted.targets
    ]
    document = {"version": drafted.version, "theme": drafted.theme, "text": drafted.text}
    return p.PledgeDraftedV2.model_validate_json(json.dumps({**document, "targets": targets}))
