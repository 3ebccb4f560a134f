"""The routes of the drafts of official documents."""

from __future__ import annotations

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.features.documents.document_pages import document_files, document_pages

FEATURE: Final = Feature(Path(__file__).parent, files=[document_files], pages=[document_pages])
