"""Runs code that calls ``asyncio.run`` while Playwright occupies the test thread's event loop."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import override

from services.tools.demo.sandbox import Sandbox, sandbox
lazy from services.tools.demo.format import Scenario


def in_thread(function, *arguments):
    """Call *function* in another thread and return its result."""
    with ThreadPoolExecutor(1) as pool:
        return pool.submit(function, *arguments).result()


class _ThreadedSandbox(Sandbox):
    @override
    def entries(self):
        return in_thread(super().entries)


@contextmanager
def browser_sandbox(
    scenario: Scenario, folder: Path, database_url: str | None = None
) -> Iterator[Sandbox]:
    """Run a sandbox, served at one address, that a browser test can use."""
    with ThreadPoolExecutor(1) as pool, ExitStack() as stack:
        starting = sandbox(scenario, folder, port=0, database_url=database_url)
        box = pool.submit(stack.enter_context, starting).result()
        yield _ThreadedSandbox(box.scenario, box.system, box.founding, box.site)
