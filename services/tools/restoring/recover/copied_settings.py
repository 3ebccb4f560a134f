"""Prints the settings in a copy of the keys. ``deploy/recover`` needs them first, because they name the folders that it mounts."""

import sys
from pathlib import Path

import typer

from services.backups.manifest import SETTINGS_COPY
from services.common.installation.exits import exit_on_error
from services.tools.restoring.recover.keys_copy import open_keys
from thidua.file_presence import is_file


def print_settings(keys: Path) -> None:
    """Print the settings in the copy *keys*, or nothing if it has none."""
    with exit_on_error(), open_keys(keys, None) as copy:
        settings = copy.folder / SETTINGS_COPY
        if is_file(settings):
            sys.stdout.buffer.write(settings.read_bytes())


if __name__ == "__main__":
    typer.run(print_settings)
