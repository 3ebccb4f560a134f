"""A public name is supported for good, so none is added by accident."""

from importlib import import_module

import pytest

import thidua
from tests.released.library import _public, modules
from tests.released.listings import read_listing
from tests.released.opened import RELEASED
from tests.shared.exported_events import exported
from thidua.contracts import CONTRACTS
from thidua.former_names import MOVED

pytestmark = pytest.mark.slow

ENTRANCE = """
AsyncClient AuditReport Client Code Dropped FormFaultsError HistoryLostError IdUsedError ReadError Reading Recorded Refused
RejectError Rejected Result RetryError StopError ThiduaError Trial UnreadableEventError Waiting audit_log connect events reads testing
"""
ADDED = {"thidua.client.feed.UnreadableEventError"}
"""The public names that no recorded release has. The model of an event type needs no line."""


def test_the_package_exports_exactly_the_listed_names():
    assert sorted(thidua.__all__) == ENTRANCE.split()
    assert all(hasattr(thidua, name) for name in thidua.__all__)


def test_every_public_name_is_released_or_listed():
    known = ADDED | {f"thidua.events.{name}" for name in exported()}
    for former in MOVED:
        path, _, name = former.partition(":")
        if name:
            # Any earlier import of the former module has added this name to its successor.
            known.add(f"{import_module(path).__name__}.{name}")
    for release in RELEASED:
        for path, names in read_listing(release, "library").items():
            known.update(f"{path}.{name}" for name in names)
    models = {contract.data.__name__ for contract in CONTRACTS.values()}
    public = {
        f"{path}.{name}"
        for path in modules()
        if "._" not in path
        for name in _public(path)
        if name not in models
    }
    assert sorted(public - known) == []
