"""What the demo is doing, said on standard error as it happens: to a terminal, a file or a pipe."""

from __future__ import annotations

import time
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final, TextIO

if TYPE_CHECKING:
    from collections.abc import Callable

EVERY_SECONDS: Final = 3.0
"""So often a file or a pipe is told how far the year is; a terminal's last line moves with every event."""


@dataclass(slots=True)
class Progress:
    """Lines with the seconds since the start before them."""

    to: TextIO
    now: Callable[[], float] = time.monotonic
    _begun: float = field(init=False)
    _told: float = field(init=False)
    _line_is_open: bool = False

    def __post_init__(self) -> None:
        self._begun = self._told = self.now()

    def say(self, text: str) -> None:
        """Say a whole line."""
        self._write("\n" if self._line_is_open else "", text, "\n")
        self._line_is_open = False

    def play(self, done: int, total: int, _what: str = "") -> None:
        """Say that *done* of *total* lines of the year are played."""
        text = f"Đang phát dòng / playing line {done}/{total}"
        if self.to.isatty():
            self._write("\r", text, "")
            self._line_is_open = True
        elif done == total or self.now() - self._told >= EVERY_SECONDS:
            self._write("", text, "\n")

    def _write(self, before: str, text: str, after: str) -> None:
        self._told = self.now()
        self.to.write(f"{before}[{self._told - self._begun:3.0f} s] {text}{after}")
        self.to.flush()
