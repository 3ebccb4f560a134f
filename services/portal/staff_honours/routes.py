"""The routes of an office's yearly titles for its staff and divisions."""

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.staff_honours.page import honour_pages

FEATURE: Final = Feature(Path(__file__).parent, desk=[honour_pages])
