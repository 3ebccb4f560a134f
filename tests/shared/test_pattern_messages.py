"""A text in the wrong format is explained in words, for every format that a contract requires."""

import re

import pytest
from pydantic import ValidationError
from pydantic_core import SchemaValidator, core_schema

from thidua.client.pattern_messages import GENERIC
from thidua.client.validation import faults_in
from thidua.contracts import CONTRACTS


def patterns_in(schema):
    if isinstance(schema, dict):
        # The decimal types, which come with examples, have validators and messages of their own.
        if "pattern" in schema and "examples" not in schema:
            yield schema["pattern"]
        yield from schema.get("patternProperties", ())
        schema = list(schema.values())
    if isinstance(schema, list | tuple):
        for part in schema:
            yield from patterns_in(part)


PATTERNS = sorted(
    {
        pattern
        for contract in CONTRACTS.values()
        for pattern in patterns_in(contract.data.model_json_schema())
    }
)


def fault_for(pattern):
    with pytest.raises(ValidationError) as raised:
        SchemaValidator(core_schema.str_schema(pattern=pattern)).validate_python("Sông Xanh (1)")
    [fault] = faults_in(raised.value)
    return fault


def test_every_pattern_of_the_contracts_has_its_own_message_without_a_regular_expression():
    assert len(PATTERNS) > 15
    for pattern in PATTERNS:
        fault = fault_for(pattern)
        assert (fault.vi, fault.en) != GENERIC, pattern
        assert not re.search(r"[\^$\[\]{}\\|]", fault.vi + fault.en), pattern


def test_the_examples_in_a_message_have_the_required_format():
    checked = 0
    for pattern in PATTERNS:
        fault = fault_for(pattern)
        for examples in re.findall(
            r"(?:ví dụ|such as) ([^,;]+)$", f"{fault.vi}\n{fault.en}", re.MULTILINE
        ):
            for example in re.split(" hoặc | or ", examples):
                assert re.fullmatch(pattern, example), (pattern, example)
                checked += 1
    assert checked > 20


def test_a_pattern_without_a_message_is_not_shown_either():
    fault = fault_for("^x+$")
    assert (fault.vi, fault.en) == GENERIC
