"""The routes of reports and other submissions."""

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.features.reports.replacement_notices import check_replacements
from services.portal.features.reports.report_checks import (
    check_closing,
    check_reports,
    check_year_of_reports,
)
from services.portal.features.reports.reports_api import reports_api
from services.portal.features.reports.submission_pages import submission_pages

FEATURE: Final = Feature(
    Path(__file__).parent,
    api=[reports_api],
    desk=[submission_pages],
    checks=[check_year_of_reports, check_reports, check_closing, check_replacements],
)
