"""The rules that define a cycle's Excel forms, loaded from the read models."""

from __future__ import annotations

import json
from datetime import date
from typing import TYPE_CHECKING

from services.reporting.projections.pledge.pledge_queries import Pledge, find_pledge
from services.reporting.projections.registry.organisations import read_cluster_terminology
from services.reporting.projections.registry.unit_queries import (
    get_name_lookup,
    list_cluster_members,
)
from services.reporting.projections.rulebook.rules import cycle_regulation, find_rulebook
from services.reporting.projections.year.cycles import find_cycle
from thidua.clock import LOCAL, parse_instant
from thidua.contracts import pledges as p
from thidua.excel.rules import Kind, Named, Rules, RulesMissingError, rules_of

if TYPE_CHECKING:
    from services.reporting.snapshot import ReadSnapshot


def form_rules(read: ReadSnapshot, kind: Kind, cycle: str) -> Rules | None:
    """Return the rules for one kind of Excel form, or ``None`` if the cycle has not adopted them yet."""
    summary = find_cycle(read, cycle)
    if summary is None or not summary.opened:
        return None
    book, drafted, unit_names = (
        find_rulebook(read, cycle),
        find_pledge(read, cycle),
        get_name_lookup(read),
    )
    # A cycle may be opened before its year starts.
    first_day = date(summary.year, read_cluster_terminology(read, cycle).first_month, 1)
    day = max(parse_instant(summary.opened).astimezone(LOCAL).date(), first_day)
    units = list_cluster_members(read, summary.authority, summary.cluster, day)
    try:
        return rules_of(
            kind,
            cycle,
            rulebook=book.rules if book else None,
            regulation=cycle_regulation(read, summary.cycle),
            pledge=_pledge_as_event(drafted) if drafted else None,
            revised={},
            units=tuple(
                Named(code=code, name=unit_names.short_name(code), full=unit_names.full_name(code))
                for code in units
            ),
        )
    except RulesMissingError:
        return None


def _pledge_as_event(drafted: Pledge) -> p.PledgeDraftedV3 | None:
    if not drafted.targets:
        return None
    targets = [
        {
            "target": target.target,
            "name_vi": target.name_vi,
            "measure": target.measure,
            "value": target.value,
            "sense": target.sense,
            "of": target.of,
        }
        for target in drafted.targets
    ]
    document = {"version": drafted.version, "theme": drafted.theme, "text": drafted.text}
    return p.PledgeDraftedV3.model_validate_json(json.dumps({**document, "targets": targets}))
