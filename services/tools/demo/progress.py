"""The demo's progress messages, written to a terminal, a file or a pipe."""

import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TextIO

from thidua.language import Language, in_language


@dataclass(slots=True)
class Progress:
    """A writer of progress messages, each prefixed with the elapsed seconds."""

    to: TextIO
    now: Callable[[], float] = time.monotonic
    language: Language = Language.EN
    _started: float = field(init=False)

    def __post_init__(self) -> None:
        self._started = self.now()

    def print_message(self, text: str) -> None:
        """Print a message on its own line."""
        self.to.write(f"[{self.now() - self._started:3.0f} s] {text}\n")
        self.to.flush()

    def say(self, message: str) -> None:
        """Print a message in the chosen language."""
        self.print_message(in_language(message, self.language))
