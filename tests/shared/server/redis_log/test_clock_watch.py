"""A wall clock that jumps is told by time that only runs, and stamps nothing until the two agree again."""

from itertools import pairwise

import pytest

from thidua_server.redis_log.clock_watch import ClockWatch, running_ms

MINUTE = 60_000


class Running:
    """Time that only runs, moved by the test."""

    def __init__(self) -> None:
        self.ms = 0

    def __call__(self) -> int:
        return self.ms


def test_a_clock_that_nobody_can_set_runs_on() -> None:
    looks = [running_ms() for _ in range(100)]
    assert all(earlier <= later for earlier, later in pairwise(looks))


@pytest.mark.parametrize("jump", [400 * 1440 * MINUTE, -2 * MINUTE])
def test_a_jump_is_one_until_the_clock_is_back(jump: int) -> None:
    running = Running()
    watch = ClockWatch(running)
    watch.saw(1_000 * MINUTE)
    running.ms = MINUTE
    watch.saw(1_001 * MINUTE + jump)
    assert watch.apart_ms == jump
    assert "arrivals are held" in (watch.fault() or "")
    running.ms = 5 * MINUTE
    watch.saw(1_005 * MINUTE + jump)
    assert watch.apart_ms == jump
    watch.saw(1_005 * MINUTE)
    assert watch.fault() is None


def test_clocks_that_drift_apart_slowly_are_no_jump() -> None:
    running = Running()
    watch = ClockWatch(running)
    for look in range(100):
        running.ms = look * MINUTE
        watch.saw(look * MINUTE + look * 10_000)
        assert watch.fault() is None
