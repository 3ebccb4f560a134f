"""
Service processes that are forked from a server which has already imported the code.

Importing is most of the cost of starting a service, and the suite starts dozens.
"""

from __future__ import annotations

import ctypes
import multiprocessing
import os
from typing import TYPE_CHECKING

from services.__main__ import APART, PROCESSES, run

if TYPE_CHECKING:
    from pathlib import Path

    from tests.failover.network import Node

SERVICES = ("door", "units", "ballots", "pledges", "projector", "archive")
_CLONE_NEWNET = 0x40000000
_CONTEXT = multiprocessing.get_context("forkserver")
_CONTEXT.set_forkserver_preload(
    [
        __name__,
        *(factory.partition(":")[0] for factory in map((PROCESSES | APART).get, SERVICES)),
        *("uvicorn", "botocore.session", "thidua.service._sentinel_client"),
    ]
)


class ServiceProcess:
    """``python -m services run NAME`` on a host, in its own process group. It has the methods of ``Popen`` that the suite uses."""

    def __init__(self, name: str, node: Node, settings: dict[str, str], log: Path) -> None:
        self._process = _CONTEXT.Process(target=_serve, args=(name, node, settings, log))
        self._process.start()
        self.pid = self._process.pid

    def poll(self) -> int | None:
        return self._process.exitcode

    def wait(self) -> None:
        self._process.join()


def _serve(name: str, node: Node, settings: dict[str, str], log: Path) -> None:
    os.setsid()
    with node.namespace.open() as namespace:
        # os.setns needs Python 3.12.
        if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), _CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), f"cannot enter {node.namespace}")
    with log.open("ab") as output:
        os.dup2(output.fileno(), 1)
        os.dup2(output.fileno(), 2)
    os.environ.update(settings)
    run(name, host=node.address)
