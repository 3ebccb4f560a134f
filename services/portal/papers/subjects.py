"""
Helpers for the queries that list the subjects for which a kind of official document can be built.

A subject is what a document is about, such as a unit, a ballot or the whole year. The queries are cheap, so
that listing the documents is fast.
"""

from collections.abc import Iterable
from typing import Final

from services.reporting.read_models.year.audiences import list_participants
lazy from services.portal.papers.document_data import DocumentData

YEAR: Final = "ca-nam"
"""The subject of a document that covers the whole year."""


def year_subject_if(condition: object) -> list[str]:
    return [YEAR] if condition else []


def without_duplicates(codes: Iterable[str]) -> list[str]:
    return list(dict.fromkeys(codes))


def current_and_former_members(data: DocumentData) -> list[str]:
    """Return the cluster's member units, including those that took part in the year and have since left."""
    return data.sort_as_listed(list_participants(data.read, data.cycle, data.document_date))
