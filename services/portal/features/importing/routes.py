"""The routes of the import of offices' own tables."""

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.features.importing.import_page import import_pages

FEATURE: Final = Feature(Path(__file__).parent, desk=[import_pages])
