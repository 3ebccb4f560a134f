import shutil
from collections.abc import Callable
from pathlib import Path

import pytest

from services.archive.store import PUBLIC
from services.common.installation.home_folder import CHECKPOINT_KEY, load_or_create_key
from services.tools.demo.format import read_scenario
from tests.audit.copies import Copy
from tests.audit.sealed import sealed
from tests.support.paths import SEED
from tests.support.played import played
from tests.support.waiting import wait_until
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy
from thidua.tlog.prints import FOLDER
lazy from services.tools.demo.sandbox import Sandbox


@pytest.fixture(scope="session")
def year_home(made_once: Callable[[str, Callable[[Path], object]], Path]) -> Path:
    """Play the seed year through the pure judges; return a folder with its ``keys/`` and sealed ``archive/``."""

    def seal(home: Path) -> None:
        founding, raw = played(SEED, home)
        sealed(founding, raw, home, home)

    return made_once("year", seal)


@pytest.fixture(scope="session")
def sealed_year(year_home: Path) -> Copy:
    """Return the seed year's archive, which tests must not modify."""
    return held_in(year_home, year_home / PUBLIC)


@pytest.fixture
def copy(sealed_year: Copy, tmp_path: Path) -> Copy:
    """Return a copy of the seed year's archive that a test may tamper with."""
    return sealed_year.copied(tmp_path / "archive")


@pytest.fixture(scope="module")
def real_year(seed_year: Sandbox, tmp_path_factory: pytest.TempPathFactory) -> Copy:
    """Return the archive that the running services sealed for the seed year, once its figures are published."""
    folder = seed_year.system.folder
    wanted = folder / "archive" / PUBLIC / FOLDER / f"{len(seed_year.entries()):012d}"
    wait_until(wanted.exists, f"figures published at {wanted.name}")
    archive = tmp_path_factory.mktemp("sealed") / "archive"
    shutil.copytree(folder / "archive" / PUBLIC, archive)
    return held_in(folder, archive)


def held_in(home: Path, archive: Path) -> Copy:
    """Return a ``Copy`` for an archive of the seed year, using the keys stored in *home*."""
    signer = NoteSigner(
        read_scenario(SEED).setup.origin,
        load_or_create_key(home / "keys" / CHECKPOINT_KEY, Algorithm.EDDSA),
    )
    root = SigningKey.from_pem((home / "keys" / "root.pem").read_bytes()).verifying_key.spki
    return Copy(archive, signer, Policy(signer.public, root_spki=root))
