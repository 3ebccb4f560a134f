from collections.abc import AsyncIterator
from pathlib import Path

import pytest
import pytest_asyncio

from tests.door.evidence.sender import Sender
from tests.door.evidence.store_settings import store_settings
from tests.door.stack import DoorStack, play_until_cross_check, running_stack


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return the folder for the door's key, stub scanner and evidence store."""
    return tmp_path_factory.mktemp("evidence")


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def house(folder: Path) -> AsyncIterator[DoorStack]:
    """Yield a sandbox in the middle of a year whose door accepts evidence files."""
    judges = ("units", "ballots", "pledges")
    settings = store_settings(folder)
    async with running_stack(
        folder, origin="sandbox/three-2023", judges=judges, **settings
    ) as house:
        await play_until_cross_check(house)
        yield house


@pytest.fixture
def sender(house: DoorStack) -> Sender:
    """Return an upload client for a member unit."""
    return Sender(house, "SOA")
