"""The routes of takedowns."""

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.features.takedowns.takedown_page import takedown_pages

FEATURE: Final = Feature(Path(__file__).parent, desk=[takedown_pages])
