"""The seed year filled in on the desk: whatever somebody said in it can be said by a form, and comes out as it was."""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any, Final

import pytest

from services.portal.core.desk.form_validation import input_field_specs, validate_form
from services.portal.core.desk.tasks import Task, available_tasks
from services.portal.core.forms.form_parsing import to_form_input
from services.portal.core.ledger.dry_run import try_event
from services.portal.core.ledger.ledger import Ledger, empty_ledger, load_service_rules
from services.tools.demo.format import Line, read_scenario
from services.tools.demo.sandbox import plan_sandbox_log
from tests.support.paths import SEED
from thidua.clock import from_ms
from thidua.contracts import CONTRACTS, Event
from thidua.deciding.genesis import founding_events

pytestmark = pytest.mark.slow

AT: Final = from_ms(0)
FREE: Final = frozenset({"protest", "adjustment", "conference", "ballot", "example", "inspection"})
"""Names of new things, which the desk chooses."""


def test_whatever_is_said_in_the_seed_year_can_be_filled_in_on_the_desk(
    tmp_path: Path,
) -> None:
    scenario = read_scenario(SEED)
    ministry = scenario.setup.authority.code
    founding = plan_sandbox_log(scenario, tmp_path)
    ledger = empty_ledger(load_service_rules()).with_events_applied(
        Event(str(place), "", f"/authorities/{ministry}", ministry, AT, AT, "", data)
        for place, data in enumerate(founding_events(founding))
    )
    said: set[str] = set()
    for line in scenario.lines:
        source = f"/{'authorities' if line.publisher == ministry else 'units'}/{line.publisher}"
        data = CONTRACTS[line.type].parse(json.dumps({"data": line.data}).encode())
        want = data.model_dump(mode="json", exclude_unset=True)
        if line.expect is None and source.startswith("/units/"):
            assert want.items() <= _filled(ledger, source, line, want).items(), line
            said.add(data.word())
        ledger = try_event(ledger, source, line.subject, data, line.arrival_time).ledger
    assert said


def _filled(ledger: Ledger, source: str, line: Line, want: Mapping[str, Any]) -> dict[str, Any]:
    """What the desk would have *source* sign when it types what the line says."""
    for task in available_tasks(ledger, source, line.arrival_time):
        if not _is_about(task, line, want):
            continue
        filled = validate_form(
            ledger, task, to_form_input(input_field_specs(task), want), line.arrival_time
        )
        if filled.event is not None and filled.refusal is None:
            free = {name: want[name] for name in FREE & want.keys()}
            return {**filled.event.data, **free, **_files(want)}
    pytest.fail(f"no form takes {line}")


def _is_about(task: Task, line: Line, want: Mapping[str, Any]) -> bool:
    known = task.offer.data.model_dump(mode="json", exclude_none=True)
    fixed = {name: one for name, one in known.items() if name not in task.offer.asked | FREE}
    same = (task.event_name, task.offer.subject) == (line.type.split(".")[2], line.subject)
    return same and all(want.get(name, one) == one for name, one in fixed.items())


def _files(want: Mapping[str, Any]) -> dict[str, Any]:
    """Files as the line calls them; the desk gives them names that tell of nobody."""
    return {"evidence": want["evidence"]} if want.get("evidence") else {}
