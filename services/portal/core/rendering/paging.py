"""Splitting of long lists into numbered pages."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated

from fastapi import Query

PageNumber = Annotated[int, Query(alias="trang", ge=1)]


@dataclass(frozen=True, slots=True)
class ListPage[T]:
    """One page of a list: its items, its number, the number of pages and the length of the whole list."""

    items: Sequence[T]
    number: int
    pages: int
    total: int


def paginate[T](items: Sequence[T], number: int, size: int) -> ListPage[T]:
    """Return the page with the given number, or the last page if the list is shorter."""
    pages = max(1, -(-len(items) // size))
    number = min(number, pages)
    return ListPage(items[(number - 1) * size : number * size], number, pages, len(items))
