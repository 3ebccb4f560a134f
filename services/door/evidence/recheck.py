"""
An operator's request to validate all stored PDFs again, and its result.

Both are files in the evidence folder, so the request needs no key and survives a restart of the gateway.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pathlib import Path


@dataclass(slots=True)
class RecheckResult:
    """The numbers of files checked, of new verdicts recorded and of files skipped."""

    checked: int = 0
    changed: int = 0
    skipped: int = 0
    recordable: bool = True
    """Whether the log's judge version accepts new verdicts."""


class RecheckRequest:
    """The request and result files in the evidence folder *folder*."""

    def __init__(self, folder: Path) -> None:
        self._request = folder / "recheck.request"
        self._result = folder / "recheck.result"

    def submit(self) -> None:
        """Ask the gateway to check every stored PDF."""
        self._request.touch()

    def is_pending(self) -> bool:
        """Return whether a request awaits its result."""
        return self._request.exists()

    def finish(self, result: RecheckResult) -> None:
        """Store the result and remove the request."""
        self._result.write_text(json.dumps(asdict(result)), encoding="utf-8")
        self._request.unlink(missing_ok=True)

    def result(self) -> RecheckResult:
        """Return the result of the last finished request."""
        return RecheckResult(**json.loads(self._result.read_bytes()))
