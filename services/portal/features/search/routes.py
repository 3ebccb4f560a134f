"""The routes of the search page."""

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.features.search.search_pages import search_pages

FEATURE: Final = Feature(Path(__file__).parent, pages=[search_pages])
