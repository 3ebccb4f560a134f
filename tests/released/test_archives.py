"""Archives that an earlier release sealed verify with today's code."""

from pathlib import Path

import pytest
from typer.testing import CliRunner

from services.archive.compaction import AGE_SECONDS, ArchiveCompactor
from services.archive.store import Archive
from services.common.installation.home_folder import CHECKPOINT_KEY
from tests.released.opened import releases_with, unpacked
from thidua.audit.authentic import Authenticity
from thidua.cli.app import app
from thidua.signing import SigningKey
from thidua.tlog.addresses import read_address
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import read_policy
from thidua.tlog.tiles import CHECKPOINT

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("name", "archive"), [("seed-year", "archive"), ("data", "archive/archive")]
)
def test_an_archive_of_a_release_verifies(
    release: str, name: str, archive: str, tmp_path: Path
) -> None:
    folder = unpacked(name, tmp_path, release)

    assert_verifies(folder / archive, folder / "policy.txt")


@pytest.mark.parametrize("release", releases_with("secret-year"))
def test_an_archive_with_secret_ballots_verifies(release: str, tmp_path: Path) -> None:
    folder = unpacked("secret-year", tmp_path, release)

    assert_verifies(folder / "archive", folder / "policy.txt")


def test_an_archive_of_a_release_shrinks_without_loss(release: str, tmp_path: Path) -> None:
    folder = unpacked("data", tmp_path, release)
    [key] = folder.rglob(CHECKPOINT_KEY)
    policy = read_policy((folder / "policy.txt").read_text("utf-8"))
    signer = NoteSigner(policy.log.name, SigningKey.from_pem(key.read_bytes()))
    archive = Archive(folder / "archive", signer, lambda: Authenticity(policy.log.name))
    archive.start()
    before = {
        path.relative_to(archive.public).as_posix(): path.read_bytes()
        for path in archive.public.rglob("*")
        if path.is_file()
    }
    seconds = iter((0.0, AGE_SECONDS))
    shrinking = ArchiveCompactor(archive, lambda: next(seconds))

    shrinking.compact_old_files()
    assert shrinking.compact_old_files() > 0
    archive.stop()

    assert_verifies(archive.public, folder / "policy.txt")
    for address in before.keys() - {CHECKPOINT}:
        assert read_address(archive.public, address) == before[address]


def assert_verifies(archive: Path, policy: Path) -> None:
    told = CliRunner().invoke(app, ["verify", str(archive), "--policy", str(policy)])
    assert told.exit_code == 0, told.output
