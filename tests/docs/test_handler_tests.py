"""The manual's tests of a subscriber's handlers pass, without a server."""

import sys
from importlib import import_module

import pytest

from tests.docs.consumer_programs import program_with
from tests.docs.markdown_pages import ROOT


@pytest.fixture
def manual_tests(tmp_path, monkeypatch):
    """Provide the manual's tests, beside the two services that they import."""
    (tmp_path / "service.py").write_text(program_with("subscribe(app"), encoding="utf-8")
    (tmp_path / "test_service.py").write_text(program_with("def test_"), encoding="utf-8")
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.syspath_prepend(ROOT / "examples")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("REDIS_URL", "redis://subscriber-so-noi-vu@redis.invalid")
    monkeypatch.setenv("THIDUA_URL", "http://site.invalid")
    yield vars(import_module("test_service"))
    del sys.modules["test_service"], sys.modules["service"], sys.modules["subscriber"]


def test_the_test_of_a_handler_given_to_subscribe_passes(manual_tests, capsys):
    manual_tests["test_handle"](capsys)


async def test_the_test_of_a_typed_handler_passes(manual_tests, capsys):
    await manual_tests["test_typed_handler"](capsys)
