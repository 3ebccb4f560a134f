"""The rules by which an office evaluates its staff and divisions, before and after it has recorded any."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

from thidua.contracts import units as u
from thidua.law.in_force import _read_json_text

if TYPE_CHECKING:
    from thidua.deciding.registry import Registry


def honour_rules_for(registry: Registry, office: str, year: int) -> u.HonourRulesSet:
    """Return the rules in force, or else a copy of the latest earlier ones, or else of the template."""
    if in_force := registry._honour_rules_of(office, year):
        return in_force
    for earlier in sorted({of for _, of in registry.honour_rules if of < year}, reverse=True):
        if rules := registry._honour_rules_of(office, earlier):
            return rules.model_copy(update={"unit": office, "year": year})
    return honour_template(office, year)


def honour_template(office: str, year: int) -> u.HonourRulesSet:
    """Return the rules that are shipped as a starting point."""
    fields = {**json.loads(_read_json_text("honours")), "unit": office, "year": year}
    return u.HonourRulesSet.model_validate_json(json.dumps(fields))
