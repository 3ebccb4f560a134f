"""Typed path and query parameters. A request with an invalid value results in a 404, or in a 400 for an event type."""

from dataclasses import dataclass
from typing import Annotated, Final

from fastapi import Depends, Path, Query, Request

from services.portal.core.rendering.errors import InvalidParameterError
from thidua.contracts import CONTRACTS

CODE: Final = r"^[A-Z0-9-]{2,16}$"
SUBJECT: Final = r"^([A-Z0-9-]{2,16}(/[A-Z0-9-]{2,16}/[0-9]{4})?)?$"
"""The pattern of a subject filter, which may be empty because forms submit blank fields."""
CYCLE: Final = r"^[A-Z0-9-]{2,16}/[A-Z0-9-]{2,16}/[0-9]{4}$"
_MAX_POSITION: Final = 2**53


def _types_by_spelling() -> dict[str, set[str]]:
    spellings: dict[str, set[str]] = {}
    for wire_type in CONTRACTS:
        versions = spellings.setdefault(wire_type.split(".")[2], set())
        versions.add(wire_type)
        spellings[wire_type] = versions
        spellings[wire_type.rpartition(".")[0]] = versions
    return spellings


EVENT_TYPES: Final = _types_by_spelling()
"""All versions of an event type, by each way of writing it in a filter: short, full, and full with any version."""

Code = Annotated[str, Path(pattern=CODE)]
Year = Annotated[str, Path(pattern=r"^(19|20|21)[0-9]{2}$")]
Slug = Annotated[str, Path(pattern=r"^[a-z0-9][a-z0-9.-]{0,63}$")]
Position = Annotated[int, Path(ge=1, le=_MAX_POSITION)]
Version = Annotated[int | None, Query(ge=1, le=_MAX_POSITION)]
FilterText = Annotated[str | None, Query(max_length=300)]


async def _cycle_from_path(authority: Code, cluster: Code, year: Year) -> str:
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

    @property
    def filters(self) -> dict[str, str]:
        """The filters that were given, as query parameters."""
        given = {"subject": self.subject, "unit": self.unit, "type": self.type}
        return {name: value for name, value in given.items() if value is not None}

    @property
    def wire_types(self) -> set[str] | None:
        """Every version of the type, or ``None`` if there is no such filter."""
        return EVENT_TYPES.get(self.type or "")


async def _parse_list_query(
    request: Request,
    subject: Annotated[str | None, Query(pattern=SUBJECT)] = None,
    unit: Annotated[str | None, Query(pattern=r"^([A-Z0-9-]{2,16})?$")] = None,
    type: Annotated[str | None, Query(max_length=80, examples=["report-submitted"])] = None,  # noqa: A002 - the query parameter's name
    before: Annotated[int | None, Query(ge=1, le=_MAX_POSITION)] = None,
    most: Annotated[int, Query(ge=1, le=500)] = 100,
) -> ListQuery:
    if type and type not in EVENT_TYPES:
        raise InvalidParameterError.suggesting("type", type, EVENT_TYPES)
    query = ListQuery(subject or None, unit or None, type or None, before, most)
    for name, value in query.filters.items():
        # The feed takes several values, whereas these lists would silently use the last.
        values = request.query_params.getlist(name)
        if len(set(values)) > 1:
            raise InvalidParameterError(name, ", ".join(values), f"{name}={value}")
    return query


ListParameters = Annotated[ListQuery, Depends(_parse_list_query)]
