"""Events about a cluster's chair and deputy."""

from __future__ import annotations

from datetime import date
from typing import ClassVar, Literal

from thidua.contracts.base import (
    Code,
    Count,
    EventData,
    LegalBasis,
    OwnEvent,
    Reason,
    Role,
    Slug,
    Year,
    next_year,
)

Office = Literal["chair", "deputy"]


class OfficerCarriedOver(EventData):
    """
    The authority names an officer for this year while the office is vacant.

    The unit was elected before the log began, or replaces an officer whose unit has merged or left.
    *elected_on* is the date of that election or decision.
    """

    TYPE: ClassVar[str] = "thidua.ballots.officer-carried-over.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    office: Office
    unit: Code
    elected_on: date
    basis: LegalBasis


class Elected(OwnEvent):
    """Base class for the election of an officer for *for_year*; the event also changes that year's cycle."""

    unit: Code
    for_year: Year
    ballot: Slug
    votes: Count

    def touches(self, subject: str) -> tuple[str, ...]:
        """Return the cycle of the year of office if it differs from *subject*."""
        other = next_year(subject, self.for_year)
        return () if other == subject else (other,)


class ChairElected(Elected):
    """The conference elected the chair (*Cụm trưởng*) of a year; the authority has yet to recognise it."""

    TYPE: ClassVar[str] = "thidua.ballots.chair-elected.v1"


class DeputyElected(Elected):
    """The conference elected the deputy (*Cụm phó*) of a year; the authority has yet to recognise it."""

    TYPE: ClassVar[str] = "thidua.ballots.deputy-elected.v1"


class OfficerElectionAnnulled(OwnEvent):
    """
    An officer loses the office because the authority annulled the ballot or tie decision that elected it.

    The field *for_year* is the year of office.
    """

    TYPE: ClassVar[str] = "thidua.ballots.officer-election-annulled.v1"
    SINCE: ClassVar[int] = 3

    office: Office
    unit: Code
    for_year: Year
    ballot: Slug

    def touches(self, subject: str) -> tuple[str, ...]:
        """Return the cycle of the year of office if it differs from *subject*."""
        other = next_year(subject, self.for_year)
        return () if other == subject else (other,)


class OfficerRecognised(EventData):
    """The authority recognises the elected officer of this year (TT 07/2019 Art 6(2))."""

    TYPE: ClassVar[str] = "thidua.ballots.officer-recognised.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    office: Office
    unit: Code
    decision: LegalBasis
    decided_on: date


class RecognitionRefused(EventData):
    """The authority refuses to recognise the elected officer; the members hold a new election by written ballot."""

    TYPE: ClassVar[str] = "thidua.ballots.recognition-refused.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    office: Office
    unit: Code
    reason: Reason
    decided_on: date
