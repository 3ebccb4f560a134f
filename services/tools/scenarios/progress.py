"""The demo's progress messages, written to a terminal, a file or a pipe."""

from __future__ import annotations

import time
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final, TextIO

from thidua._language import Language, in_language

if TYPE_CHECKING:
    from collections.abc import Callable

EVERY_SECONDS: Final = 3.0
"""The interval between progress lines in a file or pipe; a terminal's last line is updated for every event."""


@dataclass(slots=True)
class Progress:
    """A writer of progress messages, each prefixed with the elapsed seconds."""

    to: TextIO
    now: Callable[[], float] = time.monotonic
    language: Language = Language.EN
    _started: float = field(init=False)
    _last_printed: float = field(init=False)
    _line_is_open: bool = False

    def __post_init__(self) -> None:
        self._started = self._last_printed = self.now()

    def print_message(self, text: str) -> None:
        """Print a message on its own line."""
        self._write("\n" if self._line_is_open else "", text, "\n")
        self._line_is_open = False

    def say(self, message: str) -> None:
        """Print a message in the chosen language."""
        self.print_message(in_language(message, self.language))

    def report_lines_played(self, done: int, total: int, _what: str = "") -> None:
        """Report how many of the scenario's lines have been played, out of the total."""
        text = f"{self.language.choose('Đang phát dòng', 'playing line')} {done}/{total}"
        if self.to.isatty():
            self._write("\r", text, "")
            self._line_is_open = True
        elif done == total or self.now() - self._last_printed >= EVERY_SECONDS:
            self._write("", text, "\n")

    def _write(self, before: str, text: str, after: str) -> None:
        self._last_printed = self.now()
        self.to.write(f"{before}[{self._last_printed - self._started:3.0f} s] {text}{after}")
        self.to.flush()
