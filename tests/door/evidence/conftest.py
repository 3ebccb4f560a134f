from __future__ import annotations

import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
import pytest_asyncio
from pydantic import SecretStr

from services.tools.operations.init import load_or_create_key
from tests.door.evidence.sender import Sender
from tests.door.stack import DoorStack, play_until_cross_check, running_stack
from thidua.signing import Algorithm

if TYPE_CHECKING:
    from collections.abc import AsyncIterator

STUB = """
import pathlib, sys, time
content = open(sys.argv[1], "rb").read()
if b"HOLD-ON" in content and not pathlib.Path(__file__).with_name("go").exists():
    sys.exit(2)
sys.exit(1 if b"EICAR-STANDARD" in content else 0)
"""


def store_settings(folder: Path) -> dict[str, Any]:
    """Return door settings for an evidence store in *folder*, with a stub scanner that can be made to stall."""
    stub = folder / "stub.py"
    stub.write_text(STUB, encoding="utf-8")
    key = load_or_create_key(folder / "keys" / "door.pem", Algorithm.EDDSA)
    return {
        "evidence_folder": folder / "evidence",
        "evidence_scan": f"{sys.executable} {stub}",
        "evidence_max_bytes": 2_000_000,
        "evidence_quota": 9_000_000,
        "signing_key": SecretStr(key.to_pem().decode()),
    }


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
