"""``thidua verify`` as run by a simulated release with changed read models; the first argument selects the change."""

import sys
from typing import Any

lazy from sqlalchemy import Column, Table

from services.reporting.engine import columns

CHANGE, *WORDS = sys.argv[1:]
READ_MODEL = columns.define_table


def changed(name: str, vi: str, en: str, *declared: Column[Any], appended: bool = False) -> Table:
    """Declare a read model, adding or removing a column of an eligibility table if that change is selected."""
    if name == "eligibility_findings" and CHANGE == "column-added":
        declared = (*declared, columns.text_column("colour", "màu", "colour"))
    if name == "eligibility_findings" and CHANGE == "column-removed":
        declared = tuple(column for column in declared if column.name != "fact")
    return READ_MODEL(name, vi, en, *declared, appended=appended)


columns.define_table = changed
from services.reporting.engine.projection import Projection  # noqa: E402 - after the change above
from services.reporting.read_models import catalogue  # noqa: E402 - after the change above
from services.reporting.read_models.log import timeline  # noqa: E402 - after the change above
from services.reporting.read_models.nominations import ELIGIBILITY  # noqa: E402 - after the change above
from thidua.cli.app import main  # noqa: E402 - after the change above

if CHANGE == "model-added":
    new = Projection(
        "colours",
        "Màu",
        "Colours",
        1,
        READ_MODEL("colours", "Màu", "Colours", columns.text_column("unit", key=True)),
    )
    catalogue.ALL = (*catalogue.ALL, new)
elif CHANGE == "model-gone":
    catalogue.ALL = tuple(one for one in catalogue.ALL if one is not ELIGIBILITY)
elif CHANGE == "meaning-changed":
    ELIGIBILITY.handlers.clear()
    ELIGIBILITY.version += 1
elif CHANGE == "meaning-changed-unsaid":
    # Only a read model that has the same version in every release is compared with them all.
    timeline._FACT_NAMES.clear()

sys.argv[1:] = WORDS
main()
