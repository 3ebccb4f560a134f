"""The routes of the home pages."""

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.features.home.decided_results import decided_results_page
from services.portal.features.home.desk_home import home_pages
from services.portal.features.home.guide_pages import guide_pages
from services.portal.features.home.home_page import home_page

FEATURE: Final = Feature(
    Path(__file__).parent,
    pages=[home_page, decided_results_page],
    desk=[guide_pages, home_pages],
)
