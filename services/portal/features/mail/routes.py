"""The routes of mail addresses and the links in mails."""

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.features.mail.mail_pages import mail_pages

FEATURE: Final = Feature(Path(__file__).parent, desk=[mail_pages])
