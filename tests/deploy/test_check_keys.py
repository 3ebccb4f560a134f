"""``deploy/check-keys`` tells an installation's own archive from another's, and does not mistake damage for either."""

import shutil
import subprocess
from pathlib import Path

import pytest

from tests.deploy.stack import DEPLOY
from tests.released.opened import FIRST, RELEASED, unpacked


def installation(folder: Path, release: str = RELEASED[-1]) -> Path:
    """Lay out a release's backup so that *folder* is both its archive volume and its folder of secrets."""
    unpacked("backup", folder, release)
    (folder / "backup" / "archive").rename(folder / "archive")
    (folder / "keys").rename(folder / "founding")
    (folder / "policy.txt").rename(folder / "founding" / "policy.txt")
    return folder


def is_accepted(archive: Path, secrets: Path) -> bool:
    command = [DEPLOY / "check-keys", archive, secrets, "echo", "ran"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout) in {(0, "ran\n"), (3, "")}, done.stderr
    return done.returncode == 0


@pytest.mark.parametrize("release", RELEASED)
def test_an_archive_accepts_its_own_secrets_but_not_a_fresh_clone(
    tmp_path: Path, release: str
) -> None:
    own = installation(tmp_path, release)
    assert is_accepted(own, own)
    shutil.rmtree(own / "founding")
    assert not is_accepted(own, own)


def test_the_secrets_of_another_log_of_the_same_name_are_refused(tmp_path: Path) -> None:
    assert not is_accepted(installation(tmp_path / "a", FIRST), installation(tmp_path / "b"))


@pytest.mark.parametrize(
    "name", ["archive/checkpoint", "founding/founded.json", "founding/policy.txt"]
)
def test_a_damaged_file_is_not_taken_for_another_installation(tmp_path: Path, name: str) -> None:
    own = installation(tmp_path)
    content = (own / name).read_bytes()
    for length in range(0, len(content), len(content) // 10):
        (own / name).write_bytes(content[:length].ljust(len(content), b"\0"))
        assert is_accepted(own, own), length
    (own / name).unlink()
    assert is_accepted(own, own)
