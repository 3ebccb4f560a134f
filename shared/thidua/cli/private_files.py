"""Writing a command's secret output, such as a key, to a new file."""

import os
from pathlib import Path

import typer

from thidua.cli.answers import Exit, note
from thidua.language import both, concat
from thidua.operating_system import open_private


def write_new(path: Path, content: bytes) -> None:
    """Create a file that only its owner can read; exit with code 2 if it exists or cannot be written."""
    try:
        descriptor = open_private(path, new=True)
    except FileExistsError:
        note(both(f"{path} đã có, không ghi đè", f"{path} exists and is not overwritten"))
        raise typer.Exit(Exit.USAGE) from None
    except OSError as error:
        note(concat(both(f"không ghi được {path}", f"cannot write {path}"), f": {error.strerror}"))
        raise typer.Exit(Exit.USAGE) from None
    with os.fdopen(descriptor, "wb") as file:
        file.write(content)
        file.flush()
        os.fsync(file.fileno())
