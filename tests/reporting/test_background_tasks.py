"""The background tasks of the processes that consume the log."""

import errno

from structlog.testing import capture_logs

from services.reporting.log_process import restart_on_error


async def test_a_task_that_fails_is_reported_and_started_again_until_it_returns():
    faults = [OSError(errno.ENOSPC, "full"), ValueError("wrong")]

    async def job():
        if faults:
            raise faults.pop()

    with capture_logs() as logs:
        await restart_on_error(job, pause=0)
    assert not faults
    assert [line["event"] for line in logs] == ["background_task_failed"] * 2
