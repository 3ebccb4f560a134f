"""The rules that define a cycle's Excel forms, loaded from the read models."""

import json

from services.reporting.read_models.log.entries import snapshot_day
from services.reporting.read_models.pledge.pledge_queries import Pledge, find_pledge
from services.reporting.read_models.registry.members import list_year_members
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.rulebook.rules import cycle_regulation, find_rulebook
from services.reporting.read_models.year.cycles import find_cycle
from thidua.contracts import pledges as p
from thidua.excel.rules import Kind, Named, Rules, RulesMissingError, rules_of
lazy from services.reporting.engine.snapshot import ReadSnapshot


def form_rules(read: ReadSnapshot, kind: Kind, cycle: str) -> Rules | None:
    """Return the rules for one kind of Excel form, or ``None`` if the cycle has not adopted them yet."""
    summary = find_cycle(read, cycle)
    if summary is None or not summary.opened:
        return None
    book = find_rulebook(read, cycle)
    drafted = find_pledge(read, cycle)
    units = list_year_members(read, cycle, snapshot_day(read))
    try:
        return rules_of(
            kind,
            cycle,
            rulebook=book.rules if book else None,
            regulation=cycle_regulation(read, summary.cycle),
            pledge=_pledge_as_event(drafted) if drafted else None,
            revised={},
            units=tuple(named_unit(read, code) for code in units),
        )
    except RulesMissingError:
        return None


def named_unit(read: ReadSnapshot, code: str) -> Named:
    """Return a unit as a form lists it."""
    names = get_name_lookup(read)
    return Named(code=code, name=names.short_name(code), full=names.full_name(code))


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
            "years": target.years,
        }
        for target in drafted.targets
    ]
    document = {"version": drafted.version, "theme": drafted.theme, "text": drafted.text}
    return p.PledgeDraftedV3.model_validate_json(
        json.dumps({**document, "targets": targets, "until": drafted.until})
    )
