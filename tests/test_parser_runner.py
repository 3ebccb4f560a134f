"""A parser that exceeds a limit is stopped, and the next file is parsed as usual."""

import os

import pytest

from services.common.parser_runner import (
    MEBIBYTE,
    ParserFailedError,
    ParserLimitError,
    ParserRunner,
)

pytestmark = pytest.mark.slow


@pytest.fixture
def runner():
    runner = ParserRunner(memory_bytes=64 * MEBIBYTE, cpu_seconds=1, wait_seconds=120)
    yield runner
    runner.close()


def test_the_subprocess_is_reused_and_gets_no_settings(runner, monkeypatch):
    monkeypatch.setenv("THIDUA_SIGNING_KEY", "secret")
    assert runner.run(os.getpid) == runner.run(os.getpid) != os.getpid()
    assert runner.run(os.getenv, "THIDUA_SIGNING_KEY") is None


@pytest.mark.parametrize(
    ("call", "limit"), [((bytearray, 100 * MEBIBYTE), "memory"), ((sum, range(10**15)), "time")]
)
def test_a_limit_stops_only_that_call(runner, call, limit):
    with pytest.raises(ParserLimitError) as caught:
        runner.run(*call)
    assert caught.value.limit == limit
    assert runner.run(len, b"next") == 4


REFUSED_MEMORY_LIMIT = """
import resource
plain = resource.setrlimit
def setrlimit(kind, limits):
    if kind == resource.RLIMIT_DATA:
        raise ValueError("current limit exceeds maximum limit")
    plain(kind, limits)
resource.setrlimit = setrlimit
"""


def test_without_a_memory_limit_files_are_parsed_under_the_time_limit_with_a_warning(
    runner, tmp_path, monkeypatch, caplog
):
    (tmp_path / "sitecustomize.py").write_text(REFUSED_MEMORY_LIMIT)
    monkeypatch.syspath_prepend(tmp_path)

    assert runner.run(len, b"file") == 4
    with pytest.raises(ParserLimitError, match="time"):
        runner.run(sum, range(10**15))
    assert caplog.messages == ["parser_has_no_memory_limit"]


def test_a_failure_is_no_limit_and_does_not_quote_the_file(runner):
    with pytest.raises(ParserFailedError, match="ValueError") as caught:
        runner.run(int, "private text")
    assert "private" not in str(caught.value)
