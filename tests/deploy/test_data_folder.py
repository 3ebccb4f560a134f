"""``deploy/data-folder`` lets only the checkout that owns the data start it, with its settings and its image."""

import shutil
import subprocess
from pathlib import Path

import pytest

from tests.deploy.stack import DEPLOY

SETTINGS = "COMPOSE_PROFILES=tls\n"


def write(path: Path, text: str = "data") -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8")


@pytest.fixture
def root(tmp_path: Path) -> Path:
    """Return a folder that is laid out like the container of ``provision`` before the first start."""
    for name in ("compose.yaml", "Dockerfile"):
        write(tmp_path / "deploy" / name)
        write(tmp_path / "built-from" / name)
    write(tmp_path / "deploy/.env", SETTINGS)
    for name in ("installation/secrets", "last-start"):
        (tmp_path / name).mkdir(parents=True)
    (tmp_path / "secrets").symlink_to("installation/secrets")
    return tmp_path


def run(
    root: Path, action: str = "start", project: str = "thidua", command: str = "echo ran"
) -> subprocess.CompletedProcess[str]:
    words = [action, project, str(root / "installation"), "", *command.split()]
    return subprocess.run(
        [DEPLOY / "data-folder", *words], cwd=root, capture_output=True, text=True, check=False
    )


def refusal(root: Path, project: str = "thidua") -> str:
    def files() -> dict[Path, bytes]:
        return {path: path.read_bytes() for path in root.rglob("*") if path.is_file()}

    before = files()
    result = run(root, project=project)
    assert result.returncode
    assert (result.stdout, files()) == ("", before)
    return result.stderr


def test_only_the_first_start_names_the_folder_and_each_saves_the_settings(root: Path) -> None:
    assert str(root / "installation") in run(root).stderr
    assert (root / "deploy/secrets").readlink() == root / "installation/secrets"
    write(root / "deploy/.env", "THIDUA_BACKUPS=/mnt/nas\n")
    second = run(root)
    assert (second.returncode, second.stdout, second.stderr) == (0, "ran\n", "")
    assert (root / "installation/thidua.env").read_text() == "THIDUA_BACKUPS=/mnt/nas\n"


def test_refused_settings_do_not_replace_the_saved_ones(root: Path) -> None:
    run(root)
    write(root / "deploy/.env", "THIDUA_ORIGIN=another/p0\n")
    assert run(root, command="false").returncode == 1
    assert (root / "installation/thidua.env").read_text() == SETTINGS


@pytest.mark.parametrize("name", [".env", ".owner"])
def test_a_checkout_that_has_lost_a_file_is_sent_to_recover(root: Path, name: str) -> None:
    run(root)
    (root / "deploy" / name).unlink()
    assert f"deploy/admin recover {root}/installation" in refusal(root)


def test_a_copy_of_the_checkout_starts_only_by_taking_the_folder_from_the_original(
    root: Path,
) -> None:
    run(root)
    shutil.copytree((root / "deploy").rename(root / "original"), root / "deploy", symlinks=True)
    assert "another installation" in refusal(root)
    run(root, "adopt")
    assert run(root).returncode == 0
    (root / "deploy").rename(root / "copy")
    (root / "original").rename(root / "deploy")
    assert "another installation" in refusal(root)


def test_a_second_project_cannot_use_the_folder(root: Path) -> None:
    run(root)
    assert "another installation" in refusal(root, project="practice")


@pytest.mark.parametrize(
    "name", ["former/archive/archive/checkpoint", "former/vault/db", "deploy/secrets/founding/key"]
)
def test_no_log_is_founded_beside_an_earlier_releases_data(root: Path, name: str) -> None:
    write(root / name)
    assert "deploy/admin upgrade" in refusal(root)


def test_no_log_is_founded_in_place_of_a_folder_that_is_not_mounted(root: Path) -> None:
    write(root / "last-start/folder", "/mnt/disk/thidua\n")
    assert "deploy/admin recover /mnt/disk/thidua" in refusal(root)


def test_nothing_starts_during_a_move(root: Path) -> None:
    run(root)
    write(root / "installation/moving", "move-data --back\narchive\n")
    assert refusal(root).endswith("deploy/admin move-data --back\n")


@pytest.mark.parametrize("name", ["compose.yaml", "Dockerfile"])
def test_an_outdated_image_is_refused(root: Path, name: str) -> None:
    write(root / "deploy" / name, "a later release")
    assert "make up" in refusal(root)
