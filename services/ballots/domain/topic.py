"""The type of a topic of the ballots service."""

from typing import TypeAlias

from thidua_server.rules import topic
from thidua_server.rules.topic import DataT
lazy from services.ballots.domain.event_context import EventContext
lazy from services.ballots.domain.state import Cycle

Topic: TypeAlias = topic.Topic["Cycle", "EventContext", DataT]
