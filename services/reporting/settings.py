"""Settings of the processes that only read the archive."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

from pydantic import Field

from thidua.service.settings import Settings


class ReadingSettings(Settings):
    """The settings of who only reads the archive, projector and pages: the common ones, and where it is."""

    archive_dir: Path = Path("thidua-archive")
    """Folder of the archive; its part ``archive/`` may be published."""

    voting_page: Annotated[str, Field(pattern=r"^(/|https?://[A-Za-z0-9.:\[\]-]+)?$")] = ""
    """Where browsers reach the voting page (the ballots service): ``/`` at the pages' own address; empty: no page links to it."""
