"""
Files through which an operator asks the door to recheck the signatures in all stored PDFs, and gets the result.

Both files are in the evidence folder, so the request needs no key and survives a restart of the door.
"""

import json
from dataclasses import asdict, dataclass
from pathlib import Path


@dataclass(slots=True)
class PdfRecheckResult:
    """The result of rechecking the stored PDFs: how many were checked, got a new result in the log, or were skipped."""

    checked: int = 0
    changed: int = 0
    skipped: int = 0
    recordable: bool = True
    """Whether the log's judge version accepts new verdicts."""


class PdfRecheckRequest:
    """An operator's request to recheck all stored PDFs, and its result, both kept as files in the evidence *folder*."""

    def __init__(self, folder: Path) -> None:
        self._request = folder / "recheck.request"
        self._result = folder / "recheck.result"

    def submit(self) -> None:
        """Ask the door to check every stored PDF."""
        self._request.touch()

    def is_pending(self) -> bool:
        """Return whether a recheck of the stored PDFs has been requested and has not finished yet."""
        return self._request.exists()

    def finish(self, result: PdfRecheckResult) -> None:
        """Store the result of a recheck and delete the request file."""
        self._result.write_text(json.dumps(asdict(result)), encoding="utf-8")
        self._request.unlink(missing_ok=True)

    def result(self) -> PdfRecheckResult:
        """Return the result of the last finished recheck of the stored PDFs."""
        return PdfRecheckResult(**json.loads(self._result.read_bytes()))
