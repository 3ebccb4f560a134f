from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.ballots.clients.town import Reached, VotingEnvironment, gone_on, new_environment


@pytest.fixture(scope="session")
def at_opening(tmp_path_factory: pytest.TempPathFactory) -> Reached:
    """Return the stage at which all trustees have confirmed, all units have registered and voting is open."""
    folder = tmp_path_factory.mktemp("opening")
    with new_environment(folder) as town:
        town.make_keys()
        town.confirm()
        town.register()
        town.open()
        town.house.archive.stop()
        return Reached(folder, town.house.stage, town.closes)


@pytest.fixture(scope="session")
def at_closing(at_opening: Reached, tmp_path_factory: pytest.TempPathFactory) -> Reached:
    """Return the stage at which every unit has voted (the first one twice) and voting is closed."""
    folder = tmp_path_factory.mktemp("closing")
    with gone_on(folder, at_opening.folder, at_opening.stage, at_opening.closes) as town:
        trackers = town.vote_all()
        town.close()
        town.house.archive.stop()
        return Reached(folder, town.house.stage, town.closes, tuple(trackers))


@pytest.fixture
def opened(at_opening: Reached, tmp_path: Path) -> Iterator[VotingEnvironment]:
    """Yield a test environment in which voting is open."""
    with gone_on(tmp_path, at_opening.folder, at_opening.stage, at_opening.closes) as town:
        yield town


@pytest.fixture
def closed(at_closing: Reached, tmp_path: Path) -> Iterator[VotingEnvironment]:
    """Yield a test environment in which voting is closed and nothing has been decrypted."""
    with gone_on(tmp_path, at_closing.folder, at_closing.stage, at_closing.closes) as town:
        yield town
