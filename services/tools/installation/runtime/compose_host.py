"""The requests that a command in a container makes to the script on the host, which alone can start and stop containers."""

import time
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from thidua.atomic_files import write_whole
from thidua.errors import StopError
from thidua.language import both, concat

_POLL_SECONDS: Final = 0.2


class HostRequestError(StopError):
    """The script on the host could not do what it was asked to."""

    remedy = both(
        "Khắc phục xong, hãy chạy lại lệnh này.", "Correct that, and run this command again."
    )

    def __init__(self, request: str, output: str) -> None:
        fault = both("Bước này không thành công", "This step failed")
        super().__init__(concat(output.strip(), "\n", fault, f": {request}"))


@dataclass(frozen=True, slots=True)
class ComposeHost:
    """
    The script that has started this container, and has included ``deploy/requests``.

    The two exchange files in the folder ``exchange``, so that keys and passphrases never leave the container.
    """

    exchange: Path

    def ask(self, request: str) -> None:
        """Have the script run its function for *request*, and wait for that; raise :class:`HostRequestError` if it fails."""
        answer = self.exchange / "answer"
        answer.unlink(missing_ok=True)
        self.send("request", request)
        while not answer.exists():
            time.sleep(_POLL_SECONDS)
        if answer.read_text(encoding="ascii").strip() != "0":
            raise HostRequestError(request, self.read("output") or "")

    def send(self, name: str, text: str) -> None:
        # The folder is private to the operator, who need not be root.
        write_whole(self.exchange / name, text.encode())
        (self.exchange / name).chmod(0o644)

    def read(self, name: str) -> str | None:
        """Return what the script has written under *name*, if anything."""
        path = self.exchange / name
        return path.read_text(encoding="utf-8", errors="replace") if path.is_file() else None
