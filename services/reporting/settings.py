"""Settings of the processes that only read the archive."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

from pydantic import Field

from thidua.service.settings import Settings


class ArchiveReaderSettings(Settings):
    """The settings of processes that only read the archive (projector and portal): common settings plus its location."""

    archive_dir: Path = Path("thidua-archive")
    """The archive directory. Its ``archive/`` subdirectory may be published."""

    voting_page: Annotated[str, Field(pattern=r"^(/|https?://[A-Za-z0-9.:\[\]-]+)?$")] = ""
    """
    The base URL at which browsers reach the voting page (the ballots service).

    Use ``/`` for the same origin as the portal. If empty, no page links to the voting page.
    """
