"""The installation that a command's options name."""

import os
from pathlib import Path

from services.common.installation.founding_record import GenesisRecord
from services.tools.installation.compose import ComposeInstallation
from services.tools.installation.protocol import Installation
from services.tools.installation.served.data_folder import DataFolder
from services.tools.installation.served.installation import ServedInstallation


def choose_installation(data: Path, exchange: Path | None) -> Installation:
    """Return the Compose stack whose host answers in *exchange*, or else the folder *data* of ``thidua serve``."""
    if exchange:
        return ComposeInstallation(exchange)
    return ServedInstallation(DataFolder(data.expanduser().resolve()))


def enter_installation(data: Path, exchange: Path | None) -> Installation:
    """Choose an installation that has a log, and let this process read that installation's settings."""
    installation = choose_installation(data, exchange)
    GenesisRecord.read(installation.home)
    os.environ.update(installation.environment())  # noqa: TID251 - points this process at the installation
    return installation
