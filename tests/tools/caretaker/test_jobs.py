"""When a periodic job counts as broken, and what it logs."""

from structlog.testing import capture_logs

from services.tools.caretaker.jobs import Job

CRASH = ValueError("redis://caretaker:hunter2@redis")


async def faults_after(*errors):
    """Run a job once for each error, or successfully for ``None``, and return its fault after each run."""

    async def step():
        if error is not None:
            raise error

    job, faults = Job("backups", step, 30), []
    for error in errors:  # noqa: B007 - the step reads it
        await job.run_once()
        faults.append(job.fault)
    return faults


async def test_a_job_is_broken_from_its_third_crash_in_a_row_until_it_succeeds():
    faults = await faults_after(CRASH, CRASH, None, CRASH, CRASH, CRASH, CRASH, None)
    assert [run for run, fault in enumerate(faults, 1) if fault] == [6, 7]


async def test_the_reason_names_the_job_and_the_error_without_quoting_it():
    *_, fault = await faults_after(CRASH, CRASH, CRASH)
    assert "tác vụ backups lỗi 3 lần liên tiếp" in fault
    assert "the backups job has crashed 3 times in a row (ValueError)" in fault
    assert "hunter2" not in fault


async def test_an_error_is_logged_again_only_after_another_outcome():
    with capture_logs() as logs:
        await faults_after(CRASH, CRASH, KeyError(), None, None, KeyError())
    events = [line["event"] for line in logs]
    assert events == ["job_failed", "job_failed", "job_recovered", "job_failed"]
