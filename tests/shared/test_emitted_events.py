"""The page on rules says when a service emits each event of its own."""

from __future__ import annotations

import re
from pathlib import Path
from typing import get_args

import pytest

from thidua.contracts import EventData, ballots, pledges, units
from thidua.contracts.base import DerivedEventData

RULES = (Path(__file__).parents[2] / "docs" / "rules.md").read_text(encoding="utf-8")
TYPES: dict[str, tuple[type[EventData], ...]] = {
    "units": get_args(units.UnitsEvent),
    "ballots": get_args(ballots.BallotsEvent),
    "pledges": get_args(pledges.PledgesEvent),
}


def names(service: str, base: type[EventData]) -> set[str]:
    """The words of the service's types that extend *base*."""
    return {kind.word() for kind in TYPES[service] if issubclass(kind, base)}


def said(service: str) -> set[str]:
    """The hyphenated words in code marks of the page's table for *service*."""
    found = re.search(rf"^### By {service}\n(.*?)(?=^##)", RULES, re.MULTILINE | re.DOTALL)
    assert found is not None, service
    return set(re.findall(r"`([a-z]+(?:-[a-z]+)+)`", found[1]))


@pytest.mark.parametrize("service", TYPES)
def test_the_page_names_every_event_that_the_service_emits_itself(service: str) -> None:
    told = said(service)
    assert names(service, DerivedEventData) <= told <= names(service, EventData)
