"""
Events that grant and end the permission to enter events on a unit's behalf, and that confirm or dispute such entries.

An event entered on a unit's behalf is called a *record*. It is an ordinary event with the envelope attributes
``onbehalfof``, ``document`` and ``stated``.
"""

from __future__ import annotations

from typing import Annotated, ClassVar, Literal

from pydantic import Field, StringConstraints

from thidua.contracts.base import Code, EventData, LegalBasis, Reason, Role, Sha256

_EventHash = Annotated[str, StringConstraints(pattern=r"^[A-Za-z0-9_-]{43}$")]


class RecordingGranted(EventData):
    """
    The authority allows *recorder* to record the acts of *units* in this cycle, including their acts as officers.

    The recorder is a member of the cluster or the authority itself. A further grant adds units.
    """

    TYPE: ClassVar[str] = "thidua.units.recording-granted.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    recorder: Code
    units: Annotated[tuple[Code, ...], Field(min_length=1, max_length=64)]
    basis: LegalBasis | None = None


class RecordingEnded(EventData):
    """
    The right of *recorder* to record for *units* ends; what it has recorded stays in force.

    The authority may name any units, and a member only itself.
    """

    TYPE: ClassVar[str] = "thidua.units.recording-ended.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.MEMBER)
    recorder: Code
    units: Annotated[tuple[Code, ...], Field(min_length=1, max_length=64)]
    reason: Reason | None = None


class RecordConfirmed(EventData):
    """
    A unit confirms, with its own key, what was recorded on its behalf; this ends its unanswered dispute of it.

    *record* is the hash of the recorded event.
    """

    TYPE: ClassVar[str] = "thidua.units.record-confirmed.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    record: _EventHash


class RecordDisputed(EventData):
    """
    A unit disputes, with its own key, what was recorded on its behalf.

    *record* is the hash of the recorded event. Until the dispute is answered, scoring cannot be closed and a
    published ranking is shown as contested.
    """

    TYPE: ClassVar[str] = "thidua.units.record-disputed.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    record: _EventHash
    reason: Reason
    evidence: tuple[Sha256, ...] = ()


class DisputeAnswered(EventData):
    """
    The authority, or an officer that is neither the recorder nor *unit*, answers the dispute of a record.

    The answer changes nothing by itself: a wrong record is corrected or withdrawn first. The authority may
    replace an earlier answer.
    """

    TYPE: ClassVar[str] = "thidua.units.dispute-answered.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY, Role.AUTHORITY)
    unit: Code
    record: _EventHash
    outcome: Literal["upheld", "rejected"]
    reason: Reason
