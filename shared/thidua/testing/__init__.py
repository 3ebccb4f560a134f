"""Test helpers: a client for a program's unit tests and, in the submodules, stories and servers for contributors."""

from thidua.testing._fake_client import FakeClient

__all__ = ["FakeClient"]
