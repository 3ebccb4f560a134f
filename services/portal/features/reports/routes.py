"""The routes of reports and other submissions."""

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.features.reports.reports_api import reports_api
from services.portal.features.reports.submission_pages import submission_pages

FEATURE: Final = Feature(Path(__file__).parent, api=[reports_api], desk=[submission_pages])
