"""The rules by which an office evaluates its staff and divisions, before and after it has recorded any."""

import json
from typing import cast

from services.portal.core.field_names import with_fields
from thidua.contracts import taken_by, upcast
from thidua.contracts import units as u
from thidua.deciding.rule_versions import STAFF_TITLES_SINCE
from thidua_server.law.in_force import read_json_text
lazy from thidua.deciding.registry import Registry


def honour_rules_for(
    registry: Registry, office: str, year: int, version: int
) -> u.HonourRulesSetV2:
    """Return the rules in force, or else a copy of the latest earlier ones, or else the template as judge *version* accepts it."""
    if in_force := registry.honour_rules_of(office, year):
        return in_force
    for earlier in sorted({of for _, of in registry.honour_rules if of < year}, reverse=True):
        if rules := registry.honour_rules_of(office, earlier):
            return with_fields(rules, {"unit": office, "year": year})
    accepted = taken_by(honour_template(office, year), max(version, STAFF_TITLES_SINCE))
    return cast("u.HonourRulesSetV2", upcast(accepted))


def honour_template(office: str, year: int) -> u.HonourRulesSetV2:
    """Return the rules that are shipped as a starting point."""
    fields = {**json.loads(read_json_text("honours")), "unit": office, "year": year}
    return u.HonourRulesSetV2.model_validate_json(json.dumps(fields))
