"""A client and events for a program's unit tests."""

from thidua.testing.fake_client import FakeClient
from thidua.testing.feed_events import feed_event
from thidua.testing.sandbox import Sandbox

__all__ = ["FakeClient", "Sandbox", "feed_event"]
