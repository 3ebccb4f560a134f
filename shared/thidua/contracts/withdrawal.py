"""The base class of the events that withdraw an earlier event."""

from typing import Annotated, ClassVar

from pydantic import Field, StringConstraints

from thidua.contracts.base import EventData, Reason, Slug

_FieldName = Annotated[str, StringConstraints(pattern=r"^[a-z][a-z_]{0,31}$")]
_KeyValue = Annotated[str, StringConstraints(pattern=r"^[A-Za-zĐđ0-9_./-]{1,64}$")]


class Withdrawal(EventData):
    """
    Base class for the withdrawal of an event that should not have been published.

    *event* is the short name of its type, such as ``points-adjusted``. *item* gives the values of the fields
    that identify it within its subject, such as ``{"unit": "LCA", "adjustment": "late-report"}``. The
    withdrawn event stays in the log.
    """

    SINCE: ClassVar[int] = 3

    event: Slug
    item: Annotated[dict[_FieldName, _KeyValue], Field(max_length=4)] = {}
    reason: Reason
