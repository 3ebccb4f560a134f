"""Lookup of the uploaded files that an event refers to. Such a reference makes a private file visible to the cluster."""

import re
from collections.abc import Iterator
from functools import cache
from typing import Final, get_args

from pydantic import BaseModel

from thidua.contracts.base import EventData, Role

FILE_HASH: Final = re.compile(r"[0-9a-f]{64}")
_FILE_FIELDS: Final = frozenset({"evidence", "document", "documents"})


def cited_files_by_owner(
    data: EventData, source: str, document: str | None
) -> set[tuple[str, str]]:
    """
    Return the (uploader's code, file hash) of each private upload that an event makes visible by referring to it.

    Only uploads of the event's own signer become visible. File hashes are public in the log, so anyone else
    could otherwise open a unit's private file by referring to it. Events that services publish, such as
    ``evidence-stored``, make nothing visible.
    """
    if document is None and not _fields_with_files(type(data)):
        return set()
    if Role.SERVICE in data.ROLES:
        return set()
    office = source.rpartition("/")[2]
    texts = (document, *_file_values(data))
    return {(office, text) for text in texts if text and FILE_HASH.fullmatch(text)}


def _file_values(model: BaseModel) -> Iterator[str]:
    # A failing attribute lookup on a pydantic model costs more than the rest of this function.
    fields = vars(model)
    if sha256 := fields.get("sha256"):
        yield sha256
    for name in _fields_with_files(type(model)):
        value = fields[name]
        for item in value if isinstance(value, tuple) else (value,):
            if isinstance(item, str):
                yield item
            elif isinstance(item, BaseModel):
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
