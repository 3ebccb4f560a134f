"""The log output of the services' code, while an operator's command runs it."""

import logging
import sys
from collections.abc import Iterator
from contextlib import contextmanager, redirect_stdout

import structlog


@contextmanager
def only_warnings() -> Iterator[None]:
    """Drop the services' lines of progress, of which each batch has one, and keep their warnings out of the result."""
    before = structlog.get_config()["wrapper_class"]
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.WARNING))
    try:
        with redirect_stdout(sys.stderr):
            yield
    finally:
        structlog.configure(wrapper_class=before)
