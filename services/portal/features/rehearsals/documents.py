"""The request and the answer of a rehearsal."""

from typing import Annotated, Any, Literal

from pydantic import BaseModel, ConfigDict, Field

from thidua.client.rehearsal import MAX_EVENTS
from thidua.contracts.base import Moment

RemarkKind = Literal["obstacle", "question", "information"]


class TriedEvent(BaseModel):
    """An unsigned event. Its attributes are validated as those of a real one."""

    model_config = ConfigDict(extra="forbid")

    id: Annotated[str, Field(pattern=r"^[A-Za-z0-9._:/-]{1,64}$")]
    type: str = Field(description="The full name, such as `thidua.units.report-submitted.v3`")
    subject: str
    data: dict[str, Any]
    time: Moment | None = Field(default=None, description="When it is signed; by default now")
    correction: str | None = None
    replaces: str | None = None
    onbehalfof: str | None = None
    document: str | None = None
    stated: str | None = None


class RehearsalRequest(BaseModel):
    """One office's events, in the order of sending."""

    model_config = ConfigDict(extra="forbid")

    events: Annotated[list[TriedEvent], Field(min_length=1, max_length=MAX_EVENTS)]
    position: int = Field(
        default=0, description="The log position that the site must have reached, or it answers 503"
    )


class FollowingEvent(BaseModel):
    """An event that a service would emit, such as a ranking."""

    type: str
    subject: str
    data: dict[str, Any]


class Decision(BaseModel):
    """What sending one event would give."""

    id: str
    outcome: Literal["recorded", "refused", "repeat"]
    problem: dict[str, Any] | None = Field(default=None, description="The refusal")
    derived: list[FollowingEvent] = []
    undone_by: int | None = Field(
        default=None,
        description="For a repeat: the position of the entry that has since withdrawn or replaced it",
    )


class Remark(BaseModel):
    """What the desk's review would say about the events. The desk does not sign against an `obstacle`."""

    kind: RemarkKind
    text_vi: str
    text_en: str


class RehearsalResult(BaseModel):
    decisions: list[Decision]
    remarks: list[Remark]
