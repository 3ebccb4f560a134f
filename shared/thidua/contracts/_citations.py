"""The stored files that an event cites, and the office that discloses them."""

from __future__ import annotations

import re
from functools import cache
from typing import TYPE_CHECKING, Final, get_args

from pydantic import BaseModel

from thidua.contracts.base import Role

if TYPE_CHECKING:
    from collections.abc import Iterator

    from thidua.contracts.base import EventData

FILE_HASH: Final = re.compile(r"[0-9a-f]{64}")
_FILE_FIELDS: Final = frozenset({"evidence", "document", "documents"})


def cited_files_by_owner(
    data: EventData, source: str, document: str | None
) -> set[tuple[str, str]]:
    """
    Return a pair of office code and file hash for each upload that a recorded event discloses.

    An event discloses only its signer's uploads. Hashes are visible in the log, so a checker, an officer or a
    recorder could otherwise open a unit's private file by citing it. Events of services, such as the store's
    announcements, cite nothing.
    """
    if document is None and not _fields_with_files(type(data)):
        return set()
    if Role.SERVICE in data.ROLES:
        return set()
    office = source.rpartition("/")[2]
    texts = (document, *_file_values(data))
    return {(office, text) for text in texts if text and FILE_HASH.fullmatch(text)}


def _file_values(value: object) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, BaseModel):
        if sha256 := getattr(value, "sha256", None):
            yield sha256
        for name in _fields_with_files(type(value)):
            yield from _file_values(getattr(value, name))
    elif isinstance(value, tuple):
        for item in value:
            yield from _file_values(item)


@cache
def _fields_with_files(model: type[BaseModel]) -> tuple[str, ...]:
    return tuple(
        name
        for name, field in model.model_fields.items()
        if name in _FILE_FIELDS or _contains_files(field.annotation)
    )


def _contains_files(annotation: object) -> bool:
    if arguments := get_args(annotation):
        return any(map(_contains_files, arguments))
    if isinstance(annotation, type) and issubclass(annotation, BaseModel):
        return "sha256" in annotation.model_fields or bool(_fields_with_files(annotation))
    return False
