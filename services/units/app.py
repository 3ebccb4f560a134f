"""Composition root of the units service: connects its judge (decider) to the event inbox."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.units.domain import JUDGE
from thidua.service.app import ServiceSettings, deciding_app

if TYPE_CHECKING:
    from faststream.asgi import AsgiFastStream


def create_app(settings: ServiceSettings | None = None) -> AsgiFastStream:
    """Create the ASGI application; *settings* default to those in the environment."""
    return deciding_app(JUDGE, settings or ServiceSettings.from_environment())
