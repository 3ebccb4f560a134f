import json

from services.portal.core.ledger.dry_run import try_event
from services.portal.core.ledger.ledger import empty_ledger, load_service_rules
from services.tools.demo.format import read_scenario
from tests.support.paths import SEED
from thidua.contracts import CONTRACTS


def test_the_seed_year_tried_event_by_event_is_judged_as_it_was() -> None:
    scenario = read_scenario(SEED)
    ledger = empty_ledger(load_service_rules())
    ministry = scenario.setup.authority.code
    for line in scenario.lines:
        kind = "authorities" if line.publisher == ministry else "units"
        data = CONTRACTS[line.type].parse(json.dumps({"data": line.data}).encode())
        tried = try_event(
            ledger, f"/{kind}/{line.publisher}", line.subject, data, line.arrival_time
        )
        assert (tried.refused and tried.refused.code) == line.expect, line
        ledger = tried.ledger
    assert ledger.frame("BVHTTDL/BGPB/2021").chair.unit == "LCA"
    assert ledger.frame("BVHTTDL/BGPB/2021").deputy.unit == "HGI"
