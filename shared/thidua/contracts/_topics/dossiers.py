"""Events about the dossier of a unit that is proposed for an award."""

from __future__ import annotations

from datetime import date
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from thidua.contracts.base import (
    Code,
    EventData,
    Name,
    Reason,
    Role,
    Sha256,
    Slug,
    Value,
)


class Document(Value):
    """A document in a dossier, identified by kind, name and hash."""

    kind: Slug
    name: Name
    sha256: Sha256


class DossierSubmitted(EventData):
    """
    A unit sends its award dossier to the authority.

    The authority later confirms the day of sending with a ``dossier-received`` event.
    """

    TYPE: ClassVar[str] = "thidua.ballots.dossier-submitted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    titles: Annotated[tuple[Slug, ...], Field(min_length=1)]
    documents: Annotated[tuple[Document, ...], Field(min_length=1)]


class DossierReceived(EventData):
    """
    The authority confirms the dates on which a dossier was posted and received.

    The deadline's ``counts`` setting selects which of the two dates must be on time.
    """

    TYPE: ClassVar[str] = "thidua.ballots.dossier-received.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    postmark: date
    received_on: date


class DossierReturned(EventData):
    """The authority returns an incomplete dossier; the regulation sets the working days allowed for completing it."""

    TYPE: ClassVar[str] = "thidua.ballots.dossier-returned.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    missing: Annotated[tuple[Name, ...], Field(min_length=1)]
    reason: Reason


class DossierCompleted(EventData):
    """A unit submits the missing documents of its returned dossier."""

    TYPE: ClassVar[str] = "thidua.ballots.dossier-completed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    documents: Annotated[tuple[Document, ...], Field(min_length=1)]


class DossierAppraised(EventData):
    """The authority's department has appraised a dossier as qualified or not qualified."""

    TYPE: ClassVar[str] = "thidua.ballots.dossier-appraised.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    result: Literal["qualified", "not-qualified"]
    reason: Reason | None = None
