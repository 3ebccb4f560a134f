"""Settings of the processes that only read the archive."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated, Final

from pydantic import Field, field_validator

from services.access.settings import AccessSettings
from thidua._language import both

_IMAGE_SUFFIXES: Final = (".png", ".jpg", ".jpeg", ".svg")


class ArchiveReaderSettings(AccessSettings):
    """The settings of processes that only read the archive (projector and portal): common settings plus its location."""

    archive_dir: Path = Path("thidua-archive")
    """The archive directory. Its ``archive/`` subdirectory may be published."""

    voting_page: Annotated[str, Field(pattern=r"^(/|https?://[A-Za-z0-9.:\[\]-]+)?$")] = ""
    """
    The base URL at which browsers reach the voting page (the ballots service).

    Use ``/`` for the same origin as the portal. If empty, no page links to the voting page.
    """

    site_logo: str = ""
    """The path of a PNG, JPEG or SVG file to show in the page header. If empty, a plain emblem is shown."""

    site_contact: Annotated[str, Field(max_length=300)] = ""
    """Whom users can ask for help, shown on every page. If empty, the pages refer to the authority."""

    mail_from: Annotated[str, Field(max_length=254)] = ""
    """The address from which notifications are sent. If empty, the pages state that no mail is sent."""

    @field_validator("site_logo")
    @classmethod
    def _require_image_file(cls, path: str) -> str:
        if path and not (path.lower().endswith(_IMAGE_SUFFIXES) and Path(path).is_file()):
            message = both(
                "cần đường dẫn đến một tệp PNG, JPEG hoặc SVG có sẵn",
                "must be the path of an existing PNG, JPEG or SVG file",
            )
            raise ValueError(message)
        return path
