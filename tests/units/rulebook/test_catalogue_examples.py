"""The rulebooks that the event catalogue offers as examples."""

import json

import pytest

from services.common.event_examples import example_events
from tests.units.scenarios import ruled
from thidua.contracts import CONTRACTS


@pytest.mark.parametrize("wire_type", [name for name in CONTRACTS if ".rulebook-adopted." in name])
def test_the_judge_records_the_example(wire_type):
    text = json.dumps(example_events()[wire_type]["data"])
    # The scenario asserts that the judge records its rulebook.
    ruled(CONTRACTS[wire_type].data.model_validate_json(text))
