"""A unit's desk and the text that it shows."""

from collections.abc import Callable

import pytest

from tests.portal.support.html import Page
from tests.portal.support.open_desk import stopped_before
lazy from services.tools.demo.format import Line


async def desk_of(
    unit: str, factory: pytest.TempPathFactory, before: Callable[[Line], bool]
) -> str:
    """The desk of *unit* before a line of the seed year."""
    return await shown(f"/ban-lam-viec/{unit}", factory, before)


async def shown(
    path: str,
    factory: pytest.TempPathFactory,
    before: Callable[[Line], bool],
    typed: dict[str, str] | None = None,
) -> str:
    """A page before a line of the seed year; with *typed* what comes of a form."""
    year = stopped_before(factory.getbasetemp() / before.__name__, before)
    async with year.visitor() as visitor:
        answer = await visitor.request("POST" if typed else "GET", path, data=typed)
    assert Page.read(answer.text).faults == []
    return answer.text
