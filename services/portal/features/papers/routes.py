"""The routes of the drafts of official documents and of certificates."""

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.features.papers.certificate_pages import (
    certificate_files,
    certificate_pages,
)
from services.portal.features.papers.document_pages import document_files, document_pages

FEATURE: Final = Feature(
    Path(__file__).parent,
    files=[certificate_files, document_files],
    pages=[certificate_pages, document_pages],
)
