"""Test helpers: a client and events for a program's unit tests and, in the submodules, stories and servers for contributors."""

from thidua.testing._fake_client import FakeClient
from thidua.testing._feed_events import feed_event

__all__ = ["FakeClient", "feed_event"]
