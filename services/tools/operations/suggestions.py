"""The commands that ``thidua status`` and the alerts suggest, written for the installation that they describe."""

from __future__ import annotations

import shlex
import sys
from dataclasses import dataclass
from enum import Enum
from pathlib import Path
from typing import TYPE_CHECKING, Final, Self

from thidua._language import Bilingual, Message, both, join

if TYPE_CHECKING:
    from collections.abc import Mapping

FOLDER: Final = "FOLDER"
"""Stands for a folder that only the operator can choose. The commands refuse it, and ``PLACE``, unless it is replaced."""
_PLACE: Final = Bilingual("NƠI CẤT", "WHERE IT IS")
PLACE: Final = both(*_PLACE)
PLACE_WORDINGS: Final = (PLACE, *_PLACE)
_COMPOSE: Final = "docker compose -f deploy/compose.yaml"
_OPERATOR: Final = "run --rm --no-deps operator"
_HOME: Final = "--home /secrets/founding"


class Suggestion(Enum):
    """
    A command for the operator: its arguments to ``thidua``, and those to ``docker compose``.

    ``{folder}`` and ``{place}`` are filled in, each as one word.
    """

    STATUS = "status", f"{_OPERATOR} status --inside"
    RUN_BACKUPS = "backups run", "exec caretaker thidua backups run"
    COPY_KEYS = (
        "backups copy-keys {folder}",
        f"{_OPERATOR} backups copy-keys /keys/{{folder}} --secrets /secrets {_HOME}",
    )
    CONFIRM_KEYS = (
        "backups confirm-copy {folder} --place {place}",
        f"{_OPERATOR} backups confirm-copy /keys/{{folder}} --place {{place}} {_HOME}",
    )
    # A container cannot see the copy, so under Compose the original is checked in its place.
    CONFIRM_BACKUP = (
        f"backups confirm-copy {FOLDER} --place {{place}}",
        f"{_OPERATOR} backups confirm-copy {{folder}} --place {{place}} {_HOME}",
    )
    LIST_PARKED = "parked list --from-database", f"{_OPERATOR} parked list --from-database"
    SHOW_DELIVERIES = "notifications status", "exec notifications thidua notifications status"
    TEST_ALERTS = "alerts test", "exec caretaker thidua alerts test"
    SHOW_FINDING = "alerts acknowledge", f"{_OPERATOR} alerts acknowledge"

    def __init__(self, arguments: str, compose_arguments: str) -> None:
        self.arguments = arguments
        self.compose_arguments = compose_arguments


@dataclass(frozen=True, slots=True)
class Installation:
    """
    The way in which the operator reaches an installation: through Compose, through ``thidua admin``, or directly.

    ``data`` is the data folder of ``thidua serve``. ``pages_url`` is where a direct command finds the pages.
    """

    is_compose: bool = False
    data: str | None = None
    program: str = "thidua"
    pages_url: str | None = None

    @classmethod
    def from_environment(cls, environment: Mapping[str, str]) -> Self:
        """Describe the installation to which the process with this environment belongs."""
        # The full path, because the environment of a service or a new terminal is seldom activated.
        program = Path(sys.executable).with_name("thidua")
        flag = environment.get("THIDUA_INSIDE_COMPOSE", "").lower()
        return cls(
            is_compose=flag in {"1", "on", "t", "true", "y", "yes"},
            data=environment.get("THIDUA_DATA") or None,
            program=str(program) if program.exists() else "thidua",
        )

    def command(self, suggestion: Suggestion, folder: str = FOLDER) -> str:
        """Return the line to paste into a shell. Under Compose it runs in the folder that contains ``deploy``."""
        prefix, template = [self.program], suggestion.arguments
        if self.is_compose:
            prefix, template = _COMPOSE.split(), suggestion.compose_arguments
        elif self.data is not None:
            prefix += ["admin", "--data", self.data]
        elif suggestion is Suggestion.LIST_PARKED and self.pages_url is not None:
            # The processes may run elsewhere, and then their database is out of reach.
            return shlex.join([*prefix, "parked", "list", "--reporting", self.pages_url])

        def line(place: str) -> str:
            words = [word.format(folder=folder, place=place) for word in template.split()]
            return shlex.join([*prefix, *words])

        return Message(*map(line, PLACE_WORDINGS))

    def repair_command(self, *options: str) -> str:
        """Return the line that runs ``thidua repair``. Under Compose a script also stops and starts Redis for it."""
        if self.data is None:
            return shlex.join(["deploy/repair", *options])
        return shlex.join([self.program, "admin", "--data", self.data, "repair", *options])


DIRECT: Final = Installation()


def with_commands(text: str, *commands: str) -> str:
    """Return *text* followed by each command on a line of its own, so that it can be copied whole."""
    return join("\n      ", (text, *commands))
