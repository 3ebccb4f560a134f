"""A publisher finds a contract without the registry, and finds the same one."""

import pytest

from thidua.client import type_names
from thidua.contracts import CONTRACTS, event_of


def test_every_type_is_found_without_the_registry(monkeypatch):
    monkeypatch.setattr(type_names, "CONTRACTS", {})

    assert {name: type_names.find_contract(name) for name in CONTRACTS} == CONTRACTS
    for name in CONTRACTS:
        newest = event_of(name)
        assert type_names.full_type(newest.word(), None) == newest.TYPE


@pytest.mark.parametrize(
    "name", ["", "evidence", "Report-Submitted", "thidua.ballots.report-submitted"]
)
def test_a_name_that_only_resembles_a_type_is_unknown(name):
    assert type_names.full_type(name, {}) == name
    assert type_names.find_contract(f"{name}.v1") is None
