"""An office's rules for the titles of its staff, and its yearly decision."""

import json
from datetime import date
from types import SimpleNamespace

import pytest

from services.portal.features.rulebook.honour_rules import honour_template
from tests.rules.recording import MINISTRY, NOW, REASON, granted_year, send
from thidua.contracts import units as u
from thidua_server.rules.corrections import check_correction_allowed

AUTHORITY, OFFICE = "BVHTTDL", "/units/AAA"
RULES = honour_template("AAA", 2019)


def count(name, granted, paid):
    return u.HonourCount(name_vi=name, recipient="individual", granted=granted, paid=paid)


# 0.3 of 1,490,000 is rounded up to 450,000.
DECISION = u.HonoursDecidedV2(
    unit="AAA",
    year=2019,
    name_vi="Sở A",
    decision="12/QĐ-SA",
    decided_on=date(2019, 12, 18),
    rules=RULES.digest,
    council_size=9,
    counts=(count("Lao động tiên tiến", 3, 2), count("Chiến sĩ thi đua cơ sở", 1, 1)),
    salary=1_490_000,
    reward=2 * 450_000 + 1_490_000,
    root="A" * 43,
)


@pytest.fixture
def log():
    log = granted_year().branch()
    log.accepts(NOW, OFFICE, RULES)
    return log


def withdrawal(kind, unit="AAA", **more):
    item = {"unit": unit, "year": "2019", **more}
    return u.RegistryEventWithdrawn(event=kind.word(), item=item, reason=REASON)


def test_a_decision_stands_until_it_is_corrected_or_withdrawn(log):
    other = DECISION.model_copy(update={"root": "B" * 43})
    assert send(log, OFFICE, other, correction=REASON) == "ITEM_UNKNOWN"
    assert send(log, OFFICE, DECISION) == "recorded"
    assert send(log, OFFICE, other) == "ALREADY_DONE"
    assert send(log, OFFICE, other, correction=REASON) == "recorded"
    assert send(log, OFFICE, withdrawal(u.HonoursDecided)) == "recorded"
    assert send(log, MINISTRY, DECISION) == "recorded"


SECOND = DECISION.model_copy(
    update={"part": 2, "decision": "13/QĐ-SA", "root": "B" * 43, "others": (DECISION.root,)}
)


@pytest.mark.parametrize(
    ("change", "code"),
    [
        ({}, "recorded"),
        ({"decision": "12/qđ-sa"}, "ALREADY_DONE"),
        ({"decision": "12/QĐ-SA", "decided_on": date(2020, 1, 3)}, "recorded"),
        ({"root": DECISION.root}, "ALREADY_DONE"),
        ({"others": ()}, "STATE_FORBIDS"),
        ({"deducted": 450_000}, "REWARD_MISMATCH"),
        ({"deducted": 450_000, "reward": DECISION.reward - 450_000}, "recorded"),
    ],
)
def test_a_further_decision_has_its_own_number_and_cites_the_others(log, change, code):
    log.accepts(NOW, OFFICE, DECISION)
    assert send(log, OFFICE, SECOND.model_copy(update=change)) == code


def test_each_decision_is_corrected_or_withdrawn_alone(log):
    log.accepts(NOW, OFFICE, DECISION)
    log.accepts(NOW, OFFICE, SECOND)
    renumbered = DECISION.model_copy(update={"decision": "11/QĐ-SA"})
    assert send(log, OFFICE, renumbered, correction=REASON) == "recorded"
    refrozen = DECISION.model_copy(update={"root": "C" * 43})
    assert send(log, OFFICE, refrozen, correction=REASON) == "STATE_FORBIDS"
    assert send(log, OFFICE, withdrawal(u.HonoursDecided, part="3")) == "ITEM_UNKNOWN"
    assert send(log, OFFICE, withdrawal(u.HonoursDecided, part="2")) == "recorded"
    assert send(log, OFFICE, refrozen, correction=REASON) == "recorded"


@pytest.mark.parametrize("item", [{"part": "2"}, {"month": "2"}])
def test_judge_version_4_knows_no_running_number(item):
    event = SimpleNamespace(correction=None, data=withdrawal(u.HonoursDecided, **item))
    refusal = check_correction_allowed(event, 4)
    assert (refusal.code, refusal.facts["fields"]) == ("ITEM_INVALID", ["unit", "year"])


def test_a_unit_acts_only_for_itself(log):
    log.accepts(NOW, MINISTRY, honour_template(AUTHORITY, 2019))
    assert send(log, "/units/BBB", DECISION) == "ROLE_REQUIRED"
    assert send(log, OFFICE, honour_template(AUTHORITY, 2020)) == "ROLE_REQUIRED"
    assert send(log, OFFICE, withdrawal(u.HonourRulesSetV2, AUTHORITY)) == "ROLE_REQUIRED"
    assert send(log, MINISTRY, honour_template("ZZZ", 2019)) == "UNIT_UNKNOWN"


def test_the_rules_of_the_authority_apply_only_to_a_unit_without_its_own(log):
    general = honour_template(AUTHORITY, 2019)
    log.accepts(NOW, MINISTRY, general)
    citing = DECISION.model_copy(update={"rules": general.digest})
    assert send(log, OFFICE, citing) == "REFERENCE_UNKNOWN"
    log.accepts(NOW, OFFICE, withdrawal(u.HonourRulesSetV2))
    assert send(log, OFFICE, DECISION) == "REFERENCE_UNKNOWN"
    assert send(log, OFFICE, citing) == "recorded"


@pytest.mark.parametrize(
    ("change", "code"),
    [
        ({"reward": DECISION.reward + 1}, "REWARD_MISMATCH"),
        ({"counts": (count("Lao động tiên tiến", 1, 2),), "reward": 900_000}, "REWARD_MISMATCH"),
        ({"counts": (count("Giấy khen", 2, 1),), "reward": 450_000}, "REWARD_MISMATCH"),
        ({"counts": (count("Bằng khen", 1, 1),), "reward": 0}, "REFERENCE_UNKNOWN"),
        ({"counts": (count("Giấy khen", 1, 1),) * 2, "reward": 900_000}, "REFERENCE_UNKNOWN"),
        ({"decided_on": date(2018, 12, 31)}, "DATE_INVALID"),
        ({"decided_on": date(2030, 1, 1)}, "DATE_INVALID"),
    ],
)
def test_a_decision_needs_right_amounts_titles_and_dates(log, change, code):
    assert send(log, OFFICE, DECISION.model_copy(update=change)) == code


def test_the_salary_is_the_one_that_the_authority_recorded(log):
    salary = u.BaseSalarySet(amount=1_500_000, valid_from=date(2019, 12, 1), basis="NĐ 1")
    log.accepts(NOW, MINISTRY, salary)
    assert send(log, OFFICE, DECISION) == "REWARD_MISMATCH"


@pytest.mark.parametrize(
    ("table", "row", "change"),
    [
        ("titles", 1, {"short": "LĐTT"}),
        ("titles", 1, {"name_vi": "Lao động tiên tiến"}),
        ("titles", 0, {"multiple": "-1"}),
        ("conditions", -1, {"short": "X"}),
        ("conditions", 1, {"kind": "holds"}),
        ("conditions", 0, {"minimum": None}),
        ("conditions", 0, {"members": 50}),
        ("conditions", 0, {"kind": "holds", "held": "CSTĐCS"}),
        ("conditions", 11, {"members": None}),
        ("quotas", 0, {"base": "BK"}),
    ],
)
def test_rules_that_cannot_be_evaluated_are_refused(log, table, row, change):
    fields = RULES.model_dump(mode="json")
    fields[table][row] |= change
    rules = u.HonourRulesSetV2.model_validate_json(json.dumps(fields))
    assert send(log, OFFICE, rules) == "RULEBOOK_INVALID"


def test_a_title_without_a_condition_is_refused(log):
    rules = RULES.model_copy(update={"conditions": RULES.conditions[2:]})
    assert send(log, OFFICE, rules) == "RULEBOOK_INVALID"
