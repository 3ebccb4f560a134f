"""What the topics of the units service have in common."""

from dataclasses import dataclass
from typing import TypeAlias

from thidua.deciding.registry import Frame
from thidua_server.rules import topic
from thidua_server.rules.topic import DataT
lazy from services.units.domain.event_context import CycleContext, RegistryContext
lazy from services.units.domain.state import Cycle

Topic: TypeAlias = topic.Topic["Cycle", "CycleContext", DataT]
RegistryTopic: TypeAlias = topic.Topic["Cycle", "RegistryContext", DataT]


@dataclass(frozen=True, kw_only=True)
class SharedState:
    """The part of a cycle's state that every topic reads."""

    frame: Frame
    scoring_closed: bool = False
