"""The progress of long work, shown only on a terminal."""

import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager

lazy from rich import console, progress

from thidua.cli.terminal import localised


@contextmanager
def progress_bar(
    label: str, *, quiet: bool = False, animated: bool = True
) -> Iterator[Callable[[int, int], None]]:
    """
    Show a bar on standard error until the block ends, and yield a function that takes the work done and its total.

    Until that is called, the bar shows only the elapsed time. A bar that is not *animated* starts no thread,
    and is drawn at each call.
    """
    if quiet or not sys.stderr.isatty():
        yield lambda _done, _total: None
        return

    with progress.Progress(
        localised(label),
        progress.BarColumn(),
        progress.TaskProgressColumn(),
        progress.TimeElapsedColumn(),
        console=console.Console(stderr=True),
        auto_refresh=animated,
        transient=True,
        redirect_stdout=False,
    ) as bar:
        row = bar.add_task("", total=None)
        yield lambda done, total: bar.update(row, completed=done, total=total, refresh=not animated)
