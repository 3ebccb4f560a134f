"""``thidua verify`` as a release has it whose officers' read model is another; run with one of the changes and the command's own words."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING, Any

from services.reporting import columns

if TYPE_CHECKING:
    from sqlalchemy import Column, Table

CHANGE, *WORDS = sys.argv[1:]
READ_MODEL = columns.read_model


def changed(name: str, vi: str, en: str, *given: Column[Any], appended: bool = False) -> Table:
    """The table as its module declares it, but for the officers' column that was added or removed."""
    if name == "officer_steps" and CHANGE == "column-added":
        given = (*given, columns.text("colour", "màu", "colour"))
    if name == "officer_steps" and CHANGE == "column-removed":
        given = tuple(column for column in given if column.name != "basis")
    return READ_MODEL(name, vi, en, *given, appended=appended)


columns.read_model = changed
from services.reporting import projections  # noqa: E402 - after the change above
from services.reporting.projection import Projection  # noqa: E402 - after the change above
from services.reporting.projections.officers import OFFICERS  # noqa: E402 - after the change above
from thidua.cli.app import main  # noqa: E402 - after the change above

if CHANGE == "model-added":
    new = Projection(
        "colours",
        "Màu",
        "Colours",
        1,
        READ_MODEL("colours", "Màu", "Colours", columns.text("unit", key=True)),
    )
    projections.ALL = (*projections.ALL, new)
elif CHANGE == "model-gone":
    projections.ALL = tuple(one for one in projections.ALL if one is not OFFICERS)
elif CHANGE.startswith("meaning"):
    OFFICERS.handlers.clear()
    OFFICERS.version += CHANGE == "meaning-changed"

sys.argv[1:] = WORDS
main()
