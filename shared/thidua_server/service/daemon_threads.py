"""Threads for calls that may never return, such as those into a share whose server is silent."""

import threading
from collections.abc import Callable
from concurrent.futures import Future


def start_thread[T](work: Callable[[], T]) -> Future[T]:
    """Run *work* in a new thread. Unlike an executor's, it does not keep the process from ending."""
    outcome: Future[T] = Future()
    outcome.set_running_or_notify_cancel()

    def run() -> None:
        try:
            outcome.set_result(work())
        except BaseException as error:  # noqa: BLE001 - raised again by whoever asks for the result
            outcome.set_exception(error)

    threading.Thread(target=run, name="folder", daemon=True).start()
    return outcome
