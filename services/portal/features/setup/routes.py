"""The routes of the set-up of a cluster's year."""

from __future__ import annotations

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.features.setup.setup_pages import setup_pages

FEATURE: Final = Feature(Path(__file__).parent, desk=[setup_pages])
