"""Typed path and query parameters. A request with an invalid value results in a 404."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Annotated, Final

from fastapi import Depends, Path, Query

from thidua.contracts import CONTRACTS

CODE: Final = r"^[A-Z0-9-]{2,16}$"
SUBJECT: Final = r"^([A-Z0-9-]{2,16}(/[A-Z0-9-]{2,16}/[0-9]{4})?)?$"
"""The pattern of a subject filter, which may be empty because forms submit blank fields."""
CYCLE: Final = r"^[A-Z0-9-]{2,16}/[A-Z0-9-]{2,16}/[0-9]{4}$"
_MAX_POSITION: Final = 2**53

Code = Annotated[str, Path(pattern=CODE)]
Year = Annotated[str, Path(pattern=r"^(19|20|21)[0-9]{2}$")]
Slug = Annotated[str, Path(pattern=r"^[a-z0-9][a-z0-9.-]{0,63}$")]
Position = Annotated[int, Path(ge=1, le=_MAX_POSITION)]
Version = Annotated[int | None, Query(ge=1, le=_MAX_POSITION)]
FilterText = Annotated[str | None, Query(max_length=300)]


def _cycle_from_path(authority: Code, cluster: Code, year: Year) -> str:
    return f"{authority}/{cluster}/{year}"


Cycle = Annotated[str, Depends(_cycle_from_path)]
"""The cycle identified by the authority, cluster and year in the URL."""


@dataclass(frozen=True, slots=True)
class ListQuery:
    """Filter and paging parameters for a newest-first list: up to *most* entries before position *before*."""

    subject: str | None
    unit: str | None
    type: str | None
    before: int | None
    most: int


def _parse_list_query(
    subject: Annotated[str | None, Query(pattern=SUBJECT)] = None,
    unit: Annotated[str | None, Query(pattern=r"^([A-Z0-9-]{2,16})?$")] = None,
    type: Annotated[str | None, Query(max_length=80, examples=sorted(CONTRACTS)[:1])] = None,  # noqa: A002 - the query parameter's name
    before: Annotated[int | None, Query(ge=1, le=_MAX_POSITION)] = None,
    most: Annotated[int, Query(ge=1, le=500)] = 100,
) -> ListQuery:
    # An unknown type matches no entries, so keep untrusted text out of the database query.
    known = type if not type or type in CONTRACTS else "-"
    return ListQuery(subject or None, unit or None, known or None, before, most)


ListParameters = Annotated[ListQuery, Depends(_parse_list_query)]
