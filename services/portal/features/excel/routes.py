"""The routes of the Excel forms."""

from __future__ import annotations

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.desk.workbook_page import workbook_pages
from services.portal.pages.excel_pages import excel_pages

FEATURE: Final = Feature(Path(__file__).parent, pages=[excel_pages], desk=[workbook_pages])
