"""The type of a topic of the pledges service."""

from typing import TypeAlias

from thidua_server.rules import topic
from thidua_server.rules.topic import DataT
lazy from services.pledges.domain.context import Context
lazy from services.pledges.domain.state import Cycle

Topic: TypeAlias = topic.Topic["Cycle", "Context", DataT]
