"""A reason that the log would not take is named before anything is verified or written."""

from pathlib import Path

import pytest
lazy import typer

from services.tools.log_app import app
from tests.tools.backing_up.houses import RESTORE, RUN


@pytest.mark.parametrize(("command", "name"), [(app, ["restore"]), (RESTORE, [])])
@pytest.mark.parametrize("reason", ["hỏng", "x" * 2001])
def test_a_reason_that_is_too_short_or_too_long_is_named(
    tmp_path: Path, command: typer.Typer, name: list[str], reason: str
) -> None:
    done = RUN.invoke(command, [*name, str(tmp_path), "--reason", reason])
    assert done.exit_code == 1
    assert "5 to 2000 characters" in done.output
