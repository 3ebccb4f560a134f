"""Settings of the processes that only read the archive."""

import re
from pathlib import Path
from typing import Annotated, Final

from pydantic import Field, field_validator

from services.common.access.settings import AccessSettings
from thidua.language import both

_IMAGE_TYPES: Final = (
    ("image/png", {".png"}, rb"\x89PNG"),
    ("image/jpeg", {".jpg", ".jpeg"}, rb"\xff\xd8\xff"),
    ("image/svg+xml", {".svg"}, rb"(?s).{0,4096}<svg\b"),
)


def image_type(path: Path) -> str | None:
    """Return the media type of a readable logo. Compose mounts it without its suffix, so then its content decides."""
    try:
        content = path.read_bytes()
    except OSError:
        return None
    for media_type, suffixes, start in _IMAGE_TYPES:
        if path.suffix.lower() in suffixes or (not path.suffix and re.match(start, content)):
            return media_type
    return None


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

    verifier_url: Annotated[str, Field(pattern=r"^(https://[^\s/]+\S*)?$", max_length=500)] = ""
    """Where visitors get the offline verifier, from somebody other than the operator. If empty, the audit page says whom to ask."""

    mail_from: Annotated[str, Field(max_length=254)] = ""
    """The address from which notifications are sent. If empty, the pages state that no mail is sent."""

    notices_dir: Path | None = None
    """The folder in which the caretaker leaves notices for the authority's desk."""

    start_after: Annotated[str, Field(pattern=r"^([\w.-]+:\d{1,5} *)*$")] = ""
    """The ``host:port`` of the projector and of the archive. A starting ``web`` waits up to a minute until they have caught up."""

    @field_validator("site_logo")
    @classmethod
    def _require_image_file(cls, path: str) -> str:
        if path and not image_type(Path(path)):
            message = both(
                "cần đường dẫn đến một tệp PNG, JPEG hoặc SVG có sẵn, cho phép đọc",
                "must be the path of an existing, readable PNG, JPEG or SVG file",
            )
            raise ValueError(message)
        return path
