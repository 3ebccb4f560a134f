"""The commands that ``thidua status`` and the alerts suggest, written for the installation that they describe."""

import os
import shlex
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from enum import Enum
from pathlib import Path
from typing import Final, Self

from thidua.language import Bilingual, Message, both, join

FOLDER: Final = "FOLDER"
"""Stands for a folder that only the operator can choose. The commands refuse it, and ``PLACE``, unless it is replaced."""
_PLACE: Final = Bilingual("NƠI CẤT", "WHERE IT IS")
PLACE: Final = both(*_PLACE)
PLACE_WORDINGS: Final = (PLACE, *_PLACE)
_COMPOSE_ADMIN: Final = "deploy/admin"


class Suggestion(Enum):
    """
    A command for the operator: its arguments to ``thidua``.

    ``{folder}`` and ``{place}`` are filled in, each as one word.
    """

    STATUS = "status"
    INVITE = "log invite"
    RUN_BACKUPS = "backups run"
    COPY_KEYS = "backups copy-keys {folder} --place {place}"
    CONFIRM_COPY = "backups confirm-copy {folder} --place {place}"
    LIST_PARKED = "parked list --from-database"
    REMOVE_STRAYS = "log remove-strays --yes"
    SHOW_DELIVERIES = "notifications status"
    TEST_ALERTS = "alerts test"
    SHOW_FINDING = "alerts acknowledge"


@dataclass(frozen=True, slots=True)
class Installation:
    """
    The way in which the operator reaches an installation: through ``deploy/admin`` or ``thidua admin``, or directly.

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
        prefix = [self.program]
        if self.is_compose:
            prefix = [_COMPOSE_ADMIN]
        elif self.data is not None:
            prefix += ["admin", "--data", self.data]
        elif suggestion is Suggestion.LIST_PARKED and self.pages_url is not None:
            # The processes may run elsewhere, and then their database is out of reach.
            return shlex.join([*prefix, "parked", "list", "--reporting", self.pages_url])

        def line(place: str) -> str:
            words = [word.format(folder=folder, place=place) for word in suggestion.value.split()]
            return shlex.join([*prefix, *words])

        return Message(*map(line, PLACE_WORDINGS))

    def repair_command(self, *options: str) -> str:
        """Return the line that runs ``thidua repair``. Under Compose a script also stops and starts Redis for it."""
        return self._admin_command("repair", *options)

    def recover_command(self, *arguments: str) -> str:
        """Return the line that brings back a lost log, its keys or its settings."""
        return self._admin_command("recover", *arguments)

    def replace_keys_command(self) -> str:
        """Return the line that replaces the log's keys, for a start that has stopped."""
        return self._admin_command("log", "replace-keys", "--yes")

    def pasteable(self, *words: str) -> str:
        """Return the line that runs any operator command on this installation."""
        if self.is_compose or self.data is not None:
            return self._admin_command(*words)
        return shlex.join([self.program, *words])

    def _admin_command(self, *words: str) -> str:
        if self.data is None:
            return shlex.join([_COMPOSE_ADMIN, *words])
        return shlex.join([self.program, "admin", "--data", self.data, *words])


DIRECT: Final = Installation()


def operator_command(arguments: str) -> str:
    """Return a command as the operator of this process's installation types it, to name within a sentence."""
    installation = Installation.from_environment(os.environ)  # noqa: TID251 - describes this process
    if installation.is_compose:
        return f"{_COMPOSE_ADMIN} {arguments}"
    if installation.data is not None:
        return f"thidua admin {arguments}"
    return f"thidua {arguments}"


def restart_after_mounting() -> Bilingual:
    """Return the step that makes this process's installation use a folder that was mounted again."""
    if Installation.from_environment(os.environ).is_compose:  # noqa: TID251 - describes this process
        return Bilingual("chạy make up", "run make up")
    return Bilingual("khởi động lại hệ thống", "restart the system")


def with_commands(text: str, *commands: str) -> str:
    """Return *text* followed by each command on a line of its own, so that it can be copied whole."""
    return join("\n      ", (text, *commands))
