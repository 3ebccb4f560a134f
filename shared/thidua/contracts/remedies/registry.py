"""Remedies for the registry events of the units service."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from collections.abc import Mapping

    from thidua.contracts.base import EventData
    from thidua.contracts.remedies.remedy import NoRemedy, Remedy

REMEDIES: Final[Mapping[type[EventData], Remedy | NoRemedy]] = {}
