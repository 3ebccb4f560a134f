"""The status and the alerts suggest commands only through ``Installation``, and check the same things everywhere."""

import ast
import inspect
import re
from dataclasses import replace
from datetime import UTC, datetime

import pytest

from services.backup_schedule import backup_rules
from services.caretaker.alerts import message
from services.caretaker.alerts.rules import Alert, Incident
from services.caretaker.health import assessment, problems
from services.caretaker.health.assessment import HealthSnapshot, assess_health
from services.caretaker.health.polling import create_poller
from services.common.installation.suggestions import Installation, Suggestion

NOW = datetime(2026, 1, 2, tzinfo=UTC)
SERVE = Installation(data="/srv/sổ thi đua")
ADMIN = "thidua admin --data '/srv/sổ thi đua'"


@pytest.mark.parametrize("module", [assessment, problems, backup_rules, message])
def test_no_message_spells_out_a_command(module):
    nodes = list(ast.walk(ast.parse(inspect.getsource(module))))
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    texts = [n.value for n in nodes if isinstance(n, ast.Constant) and n not in docstrings]
    assert [text for text in texts if re.search(r"`|\b(thidua|make|docker) ", str(text))] == []


def test_an_alert_has_the_commands_of_its_installation_on_lines_of_their_own():
    snapshot = HealthSnapshot(parked=2, installation=SERVE)
    [problem] = assess_health(snapshot, snapshot, frozenset()).problems
    alert = Alert("problem", {problem.key: Incident(problem.summary, problem.remedy, NOW)})
    text = message.AlertMessage("id", alert, "thidua.test/p0", "host", NOW, SERVE).text
    lines = {line.strip() for line in text.splitlines()}
    assert {f"{ADMIN} parked list --from-database", f"{ADMIN} status"} <= lines


def test_without_an_installation_parked_entries_are_read_where_the_pages_were_found():
    direct = Installation(pages_url="http://127.0.0.1:9")
    assert direct.command(Suggestion.LIST_PARKED).endswith("--reporting http://127.0.0.1:9")
    assert replace(direct, data="d").command(Suggestion.LIST_PARKED).endswith("--from-database")


def test_the_site_is_checked_under_serve_as_it_is_under_compose():
    under_serve, _ = create_poller(["site=https://127.0.0.1:9"], inside=False, profiles="")
    under_compose, _ = create_poller([], inside=True, profiles="")
    assert under_serve.ways.keys() == under_compose.ways.keys() == {"site"}
    assert "site" not in under_serve.addresses
