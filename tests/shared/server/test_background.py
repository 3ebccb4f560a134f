"""Background tasks survive any error, and report repeated failures and missed runs."""

import asyncio
import errno
import io

import pytest
import structlog
from structlog.testing import capture_logs

from tests.support.waiting import until
from thidua_server.service import logs
from thidua_server.service.background import (
    ACTIVE_SECONDS,
    FAILING_SECONDS,
    PATIENCE_SECONDS,
    RETRY_SECONDS,
    BackgroundTask,
)
from thidua_server.service.metrics import Figures

CRASH = ValueError("redis://caretaker:hunter2@redis")
FULL = OSError(errno.ENOSPC, "No space left on device")


class Script:
    """A task whose runs each take *duration* on its own clock and have the given outcomes."""

    def __init__(self, *outcomes, duration=0.0, seconds=30.0, **options):
        self.outcomes, self.duration, self.now = list(outcomes), duration, 0.0
        self.task = BackgroundTask("demo", self.step, seconds, clock=lambda: self.now, **options)

    async def step(self):
        self.now += self.duration
        outcome = self.outcomes.pop(0) if self.outcomes else None
        if isinstance(outcome, BaseException):
            raise outcome
        return outcome

    async def failing_after_each_run(self):
        states = []
        while self.outcomes:
            pause = await self.task.run_once()
            states.append(self.task.is_failing)
            self.now += pause
        return states


class FullDisk(io.StringIO):
    def write(self, _):
        raise FULL

    def flush(self):
        raise FULL


@pytest.fixture
def logging_restored(monkeypatch):
    monkeypatch.setattr("logging.root.handlers", [])
    monkeypatch.setattr("logging.root.level", 30)
    configuration = structlog.get_config()
    yield
    structlog.configure(**configuration)
    structlog.contextvars.clear_contextvars()


async def test_a_task_is_failing_from_its_third_error_in_a_row_until_it_succeeds():
    script = Script(CRASH, CRASH, None, CRASH, FULL, CRASH, CRASH, None)
    states = await script.failing_after_each_run()
    assert [run for run, is_failing in enumerate(states, 1) if is_failing] == [6, 7]


async def test_a_quick_task_is_not_failing_during_a_short_outage():
    states = await Script(*[FULL] * 50, seconds=0.01).failing_after_each_run()
    assert states.index(True) == FAILING_SECONDS / RETRY_SECONDS


async def test_an_error_is_logged_again_only_after_another_outcome_and_is_not_quoted():
    with capture_logs() as lines:
        await Script(CRASH, CRASH, FULL, None, None, FULL).failing_after_each_run()
    assert [line["event"] for line in lines] == [
        "task_failed",
        "task_failed",
        "task_recovered",
        "task_failed",
    ]
    assert "in step" in lines[0]["stack"][-1]
    assert "hunter2" not in str(lines)
    assert "No space left" in lines[1]["reason"]


@pytest.mark.parametrize(
    ("outcome", "duration", "pause"), [(None, 1, 30), (True, 0, 0), (None, 5, 50), (FULL, 5, 50)]
)
async def test_an_expensive_run_is_followed_by_a_long_pause_even_if_it_fails(
    outcome, duration, pause
):
    assert await Script(outcome, duration=duration, rest_ratio=10).task.run_once() == pause


@pytest.mark.usefixtures("logging_restored")
@pytest.mark.parametrize("error", [FULL, asyncio.CancelledError()])
async def test_a_task_goes_on_although_its_error_cannot_be_logged(error):
    structlog.configure(logger_factory=structlog.WriteLoggerFactory(FullDisk()))
    script, figures = Script(error, None, None, seconds=0), Figures()
    figures.tasks.add(script.task)
    async with figures.tasks.running():
        await until(lambda: not script.outcomes, "the runs after the error")


@pytest.mark.usefixtures("logging_restored")
async def test_a_step_that_logs_to_a_full_disk_does_its_work():
    logs.set_up("test", stream=FullDisk())
    done = []

    async def step():
        logs.logger().error("something_happened")
        done.append(True)

    await BackgroundTask("demo", step, 1).run_once()
    assert done


async def test_a_task_that_hangs_is_overdue_and_does_not_hold_up_the_others():
    hanging, other, figures = Script(), Script(None, None, seconds=0), Figures()
    hanging.task.step, other.task.name = asyncio.Event().wait, "other"
    figures.tasks.add(hanging.task, other.task)
    async with figures.tasks.running():
        await until(lambda: not other.outcomes, "the other task's runs")
        assert b'thidua_task_overdue{task="demo"} 0.0' in figures.page()
        hanging.now += PATIENCE_SECONDS + 1
        assert b'thidua_task_overdue{task="demo"} 1.0' in figures.page()


async def test_a_long_pause_is_not_a_missed_run():
    script = Script(seconds=10 * PATIENCE_SECONDS)
    script.now = await script.task.run_once()
    assert not script.task.is_overdue


async def test_a_wake_up_ends_the_pause():
    wake_up, figures = asyncio.Event(), Figures()
    script = Script(None, None, seconds=3600, wake_up=wake_up)
    figures.tasks.add(script.task)
    async with figures.tasks.running():
        await until(lambda: len(script.outcomes) == 1, "the first run")
        wake_up.set()
        await until(lambda: not script.outcomes, "the second run")


async def test_a_task_polls_quickly_only_for_a_while_after_it_was_woken():
    wake_up = asyncio.Event()
    script = Script(wake_up=wake_up, active_seconds=0.02)
    pauses = [await script.task.run_once()]
    wake_up.set()
    for _ in range(3):
        pauses.append(await script.task.run_once())
        script.now += ACTIVE_SECONDS / 2
    assert pauses == [30, 0.02, 0.02, 30]
