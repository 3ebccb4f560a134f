"""The type of a topic of the pledges service."""

from __future__ import annotations

from typing import TYPE_CHECKING, TypeAlias

from thidua.deciding import _topic
from thidua.deciding._topic import DataT

if TYPE_CHECKING:
    from services.pledges.domain.context import Context
    from services.pledges.domain.state import Cycle

Topic: TypeAlias = _topic.Topic["Cycle", "Context", DataT]
