"""After a boot, no process starts on a clock that is about to be corrected."""

import math

import pytest
from typer.testing import CliRunner

from services import __main__ as launcher
from services.common.boot_clock import BOOT_SECONDS, is_clock_unsynchronised, wait_for_clock


@pytest.mark.parametrize(
    ("started", "synchronised", "ends"),
    [(10, 35, 35), (10, 5, 10), (10, math.inf, BOOT_SECONDS), (3600, math.inf, 3600)],
)
def test_a_start_waits_for_the_clock_but_only_just_after_a_boot(started, synchronised, ends):
    times, said = [started], []
    wait_for_clock(said.append, lambda: sum(times) < synchronised, lambda: sum(times), times.append)
    assert sum(times) == ends
    assert len(said) == (ends > started)


def test_the_kernel_can_be_asked_without_privileges():
    assert is_clock_unsynchronised() in (True, False)


def test_a_process_waits_before_it_starts(monkeypatch):
    def wait(_):
        raise TimeoutError

    monkeypatch.setattr(launcher, "wait_for_clock", wait)
    monkeypatch.setattr(launcher.faulthandler, "enable", lambda: None)
    result = CliRunner().invoke(launcher.app, ["run", "door", "--port", "0"])
    assert isinstance(result.exception, TimeoutError)
