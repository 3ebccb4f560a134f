"""The installation-specific details shown on pages: the logo, whom to contact, the sender of mails and the verifier's address."""

from dataclasses import dataclass
from pathlib import Path
from typing import Final

lazy from services.reporting.settings import ArchiveReaderSettings

LOGO_URL: Final = "/static/logo"
_DEFAULT_LOGO: Final = Path(__file__).parent / "static" / "emblem.svg"


@dataclass(frozen=True, slots=True)
class Branding:
    """The image in the page header, the contact details in the footer, and the sender's address if mail is sent."""

    logo: Path = _DEFAULT_LOGO
    contact: str = ""
    mail_from: str = ""
    verifier_url: str = ""

    @classmethod
    def from_settings(cls, settings: ArchiveReaderSettings) -> Branding:
        """Return the configured branding, with the default logo if none is set."""
        return cls(
            Path(settings.site_logo or _DEFAULT_LOGO),
            settings.site_contact,
            settings.mail_from,
            settings.verifier_url,
        )
