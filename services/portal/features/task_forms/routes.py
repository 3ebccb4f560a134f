"""The routes of the form and review of any task, alone or in a batch."""

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.features.task_forms.batch_page import batch_pages
from services.portal.features.task_forms.form_page import form_pages

FEATURE: Final = Feature(Path(__file__).parent, desk=[batch_pages, form_pages])
