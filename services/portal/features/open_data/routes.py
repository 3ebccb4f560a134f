"""The routes of open data."""

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.features.open_data.open_data_pages import open_data_files, open_data_pages

FEATURE: Final = Feature(Path(__file__).parent, files=[open_data_files], pages=[open_data_pages])
