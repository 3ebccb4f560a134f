"""Events about the log itself: its opening, restores, judge versions and clock."""

from __future__ import annotations

from datetime import datetime
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from thidua.contracts._topics.keys import Algorithm, Spki
from thidua.contracts.base import (
    Kid,
    Reason,
    RegistryEvent,
    Role,
    Slug,
)


class LogOpened(RegistryEvent):
    """
    The first entry of every log, with the log's identifier (origin), its format and its root key.

    A verifier obtains the root key from an independent source.
    """

    TYPE: ClassVar[str] = "thidua.units.log-opened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    origin: Annotated[str, Field(pattern=r"^[a-z0-9][a-z0-9./-]{2,120}$")]
    format: Literal[1]
    partition: Slug
    sandbox: bool
    root_kid: Kid
    root_alg: Algorithm
    root_spki: Spki


class LogRestored(RegistryEvent):
    """The first entry after a data loss: the position up to which the log was restored, and the reason."""

    TYPE: ClassVar[str] = "thidua.units.log-restored.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    position: Annotated[int, Field(ge=1)]
    reason: Reason


class JudgeActivated(RegistryEvent):
    """Activates a new version of a service's decision rules; earlier entries are still verified with their own version."""

    TYPE: ClassVar[str] = "thidua.units.judge-activated.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    service: Slug
    version: Annotated[int, Field(ge=1)]


class JudgeActivatedV2(JudgeActivated):
    """
    Activates a new version of a service's decision rules.

    If ``at_once`` is true, the version applies from the service's very next log entry. The first software
    release supported only version 1. After an activation without ``at_once``, it kept using that version
    until a later release took over the log.
    """

    TYPE: ClassVar[str] = "thidua.units.judge-activated.v2"
    at_once: bool = False


class ClockAdvanced(RegistryEvent):
    """Advances a sandbox log's clock, which triggers the events that are due by then."""

    TYPE: ClassVar[str] = "thidua.units.clock-advanced.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    to: datetime


class ClockCorrected(RegistryEvent):
    """
    The server's clock was far ahead and has been corrected; the event's ``time`` is the correct time.

    Arrival times can decrease only after this event, and only once per service: back to that time, but never
    before the last arrival that preceded the clock's jump. *reason* explains what happened.
    """

    TYPE: ClassVar[str] = "thidua.units.clock-corrected.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    reason: Reason
