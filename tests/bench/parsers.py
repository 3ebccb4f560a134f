"""The benchmark of parsing large and excessive tables: time, and the memory of the server plus its subprocess."""

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import partial
from importlib import import_module
from typing import Final

import psutil

from services.common.parser_runner import MEBIBYTE
from services.portal.importing.parsers import check_form_of_any_kind, read_grids
from tests.bench.figures import Report
from tests.shared.excel.formatted_forms import wrong_score
from tests.support.large_files import large_forms, large_tables
from thidua.excel.faults import WorkbookError

COMPOSE_LIMIT_MIB: Final = 512


def _form(raw: bytes) -> str:
    checked = check_form_of_any_kind(raw, lambda *_: None)
    return f"{checked.report.faults[0].code}{', annotated' if checked.annotated else ''}"


def _table(raw: bytes) -> str:
    return f"{len(read_grids(raw)[0].rows)} rows"


def _uploads() -> Iterator[tuple[str, Callable[[], str]]]:
    yield "form, with start-up", partial(_form, wrong_score())
    for parse, files in ((_form, large_forms), (_table, large_tables)):
        for name, content in files():
            yield name, partial(parse, content)


def _resident_mebibytes(server: psutil.Process) -> float:
    total = 0
    for process in (server, *server.children()):
        with suppress(psutil.NoSuchProcess):
            total += process.memory_info().rss
    return total / MEBIBYTE


def measure_peak(server: psutil.Process, parse: Callable[[], str]) -> tuple[str, float, float]:
    """Return the outcome and seconds of *parse*, and the peak resident MiB of *server* and its subprocesses."""
    samples, finished = [_resident_mebibytes(server)], threading.Event()

    def sample() -> None:
        while not finished.wait(0.02):
            samples.append(_resident_mebibytes(server))

    sampler, started = threading.Thread(target=sample), time.monotonic()
    sampler.start()
    try:
        outcome = parse()
    except WorkbookError as error:
        outcome = error.fault.code.value
    finally:
        finished.set()
        sampler.join()
    return outcome, time.monotonic() - started, max(samples)


def uploads_parsed(report: Report) -> None:
    """Parse each upload from a process that has loaded the portal, sampling resident memory every 20 ms."""
    import_module("services.portal.app")
    for name, parse in _uploads():
        outcome, seconds, peak = measure_peak(psutil.Process(), parse)
        report.add(f"{name}: {outcome}", "s", [seconds])
        report.add("… server and subprocess", "MiB", [peak], at_most=COMPOSE_LIMIT_MIB)
