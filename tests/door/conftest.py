from collections.abc import AsyncIterator

import pytest_asyncio
lazy import pytest

from tests.door.stack import APPS, REAL, DoorStack, play_until_cross_check, running_stack


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def year(tmp_path_factory: pytest.TempPathFactory) -> AsyncIterator[DoorStack]:
    """Yield a sandbox in the middle of a year: units registered, scores submitted and the cross-check planned."""
    folder = tmp_path_factory.mktemp("year")
    async with running_stack(folder, origin="sandbox/three-2023", judges=tuple(APPS)) as house:
        await play_until_cross_check(house)
        yield house


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def house(tmp_path_factory: pytest.TempPathFactory) -> AsyncIterator[DoorStack]:
    """Yield a production-mode log with the door and the units service running."""
    async with running_stack(
        tmp_path_factory.mktemp("real"), origin=REAL, judges=("units",)
    ) as house:
        yield house
