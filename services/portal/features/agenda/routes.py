"""The routes of a unit's tasks and deadlines for other programs."""

from pathlib import Path
from typing import Final

from services.portal.core.routing import Feature
from services.portal.features.agenda.agenda_api import agenda_api

FEATURE: Final = Feature(Path(__file__).parent, live_api=[agenda_api])
