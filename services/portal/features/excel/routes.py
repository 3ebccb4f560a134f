"""The routes of the Excel forms."""

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.features.excel.excel_pages import excel_pages
from services.portal.features.excel.workbook_page import workbook_pages

FEATURE: Final = Feature(Path(__file__).parent, pages=[excel_pages], desk=[workbook_pages])
