"""One vote from the door to its row, with every call watched: the way that the manual draws is the way it takes."""

from __future__ import annotations

import re
import sys
from contextlib import contextmanager
from itertools import groupby
from pathlib import Path
from typing import TYPE_CHECKING, Final

import pytest_asyncio

from services.reporting.database import open_engine
from services.reporting.following import Projector
from services.tools.scenarios.format import read_scenario
from tests.door.stack import APPS, THREE, DoorStack, events_for_line, running_stack
from thidua.contracts.ballots import VoteCast

if TYPE_CHECKING:
    from collections.abc import Iterator
    from types import FrameType

    import pytest

ROOT: Final = Path(__file__).parents[2]
BEGINNINGS: Final = {"routes.<locals>.publish", "Judging.consume", "Projector.apply"}
MOST_FILES: Final = 49
"""Every file with a call counts, also those of metrics, clocks and names."""
Stacks = list[list[str]]


def _stack(frame: FrameType | None) -> list[str]:
    """Our files between a call and the beginning of its process's work, the innermost first."""
    files = []
    while frame is not None:
        name = frame.f_code.co_filename.removeprefix(f"{ROOT}/")
        if name.startswith(("services/", "shared/")):
            files.append(name)
        if frame.f_code.co_qualname in BEGINNINGS:
            return [name for name, _ in groupby(files)]
        frame = frame.f_back
    return []


@contextmanager
def _watched(stacks: Stacks) -> Iterator[None]:
    def note(frame: FrameType, event: str, _: object) -> None:
        if event == "call" and (stack := _stack(frame)):
            stacks.append(stack)

    sys.setprofile(note)
    try:
        yield
    finally:
        sys.setprofile(None)


async def _second_vote(house: DoorStack) -> str:
    """Play the year up to its second vote, which is signed and not sent; the first one has built what is built once."""
    votes = 0
    for line in (line for line in read_scenario(THREE).lines if line.expect is None):
        house.now = line.arrival
        for wire_type, data in events_for_line(house, line):
            jws = house.sign(line.publisher, wire_type, data, subject=line.subject)
            votes += wire_type == VoteCast.TYPE
            if votes == 2:
                return jws
            (await house.send(line.publisher, jws)).raise_for_status()
    raise AssertionError("nobody votes")


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def stacks(tmp_path_factory: pytest.TempPathFactory) -> Stacks:
    found: Stacks = []
    folder = tmp_path_factory.mktemp("way")
    async with running_stack(folder, origin="sandbox/three-2023", judges=tuple(APPS)) as house:
        vote = await _second_vote(house)
        with _watched(found):
            position = (await house.post(vote)).raise_for_status().json()["position"]
        entries = [(entry.position, entry.raw) for entry in await house.entries()]
    projector = Projector(open_engine("sqlite://"))
    projector.start()
    projector.apply(entries[: position - 1])
    with _watched(found):
        projector.apply(entries[:position])
    projector.engine.dispose()
    return found


def test_a_vote_passes_the_files_that_the_manual_names_in_their_order(stacks: Stacks) -> None:
    page = (ROOT / "docs" / "architecture.md").read_text(encoding="utf-8")
    named = re.findall(
        r"`(\S+\.py)`(?=.*\|$)", page.partition("## The way of one vote")[2], re.MULTILINE
    )
    passed = dict.fromkeys(stack[0] for stack in stacks)
    assert [name for name in passed if name in named] == named != []


def test_no_call_leads_back_into_a_file_that_it_came_from(stacks: Stacks) -> None:
    assert [stack for stack in stacks if len(set(stack)) < len(stack)] == []


def test_the_way_grows_no_longer_unnoticed(stacks: Stacks) -> None:
    passed = dict.fromkeys(stack[0] for stack in stacks)
    assert len(passed) <= MOST_FILES, "\n".join(passed)
