"""The steps of a long check, each of which is timed, printed when it ends, and listed in a final table."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field


@dataclass(slots=True)
class Steps:
    """The completed steps, each with its duration and notes."""

    done: list[tuple[str, float, str]] = field(default_factory=list)

    @contextmanager
    def step(self, name: str) -> Iterator[list[str]]:
        """Time a step and yield a list for notes to show in the table."""
        notes: list[str] = []
        begun = time.monotonic()
        try:
            yield notes
        except BaseException as error:
            notes.append(f"FAILED: {type(error).__name__}")
            raise
        finally:
            self.add(name, time.monotonic() - begun, ", ".join(notes))

    def add(self, name: str, seconds: float, words: str = "") -> None:
        """Record and print a step that was timed elsewhere."""
        self.done.append((name, seconds, words))
        print(f"{seconds:7.1f} s  {name}{f': {words}' if words else ''}", flush=True)

    def table(self) -> str:
        """Format all steps as a table."""
        width = max((len(name) for name, _, _ in self.done), default=0)
        rows = [f"{name:<{width}}  {seconds:7.1f}  {words}" for name, seconds, words in self.done]
        return "\n".join([f"{'step':<{width}}  seconds", *rows])
