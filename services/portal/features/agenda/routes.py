"""The routes of a unit's tasks and deadlines for other programs."""

from __future__ import annotations

from pathlib import Path
from typing import Final

from services.portal.agenda_api import agenda_api
from services.portal.core.routing import Feature

FEATURE: Final = Feature(Path(__file__).parent, live_api=[agenda_api])
