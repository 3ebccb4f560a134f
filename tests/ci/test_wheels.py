"""Nothing that is installed needs a compiler."""

import os
import re
import subprocess
import sys
import tarfile
import zipfile

import pytest

from tests.support.paths import ROOT

NAMES = ("run", "dev", "make")
X86, ARM = "cp315-cp315-manylinux_2_35_x86_64", "cp315-cp315-manylinux_2_28_aarch64"
METADATA = "Metadata-Version: 2.2\nName: {}\nVersion: 1.0\n"


def publish(folder, name, *tags):
    """Write a package's source archive, and a wheel for each tag."""
    (folder / "PKG-INFO").write_text(METADATA.format(name))
    with tarfile.open(folder / f"{name}-1.0.tar.gz", "w:gz") as source:
        source.add(folder / "PKG-INFO", f"{name}-1.0/PKG-INFO")
    for tag in tags:
        with zipfile.ZipFile(folder / f"{name}-1.0-{tag}.whl", "w") as wheel:
            wheel.writestr(f"{name}-1.0.dist-info/METADATA", METADATA.format(name))


def lock(folder, needing, tags):
    """Run ``make lock`` without an index, on requirements of which one file needs a compiled package."""
    publish(folder, "pure", "py3-none-any")
    publish(folder, "compiled", *tags)
    for name in NAMES:
        (folder / f"{name}.in").write_text("compiled" if name == needing else "pure")
        (folder / f"{name}.lock").touch()
    settings = folder / "uv.toml"
    settings.write_text(f'no-index = true\nno-cache = true\nfind-links = ["{folder}"]\n')
    command = ["make", "lock", f"REQUIREMENTS={folder}", f"VENV={sys.prefix}"]
    return subprocess.run(
        [*command, f"--old-file={sys.prefix}/.made-from"],
        cwd=ROOT,
        env={"PATH": os.environ["PATH"], "UV_CONFIG_FILE": str(settings)},
        capture_output=True,
        text=True,
        check=False,
    )


def test_a_package_with_a_wheel_for_both_processors_is_locked(tmp_path):
    done = lock(tmp_path, "run", (X86, ARM))

    assert done.returncode == 0, done.stderr
    assert "compiled==1.0" in (tmp_path / "run.lock").read_text()


@pytest.mark.parametrize(
    ("needing", "tags", "platform"),
    [
        ("run", (X86.replace("2_35", "2_36"), ARM), "x86_64"),
        ("dev", (X86,), "aarch64"),
        ("make", (X86, ARM.replace("2_28", "2_39")), "aarch64"),
        ("run", (), "x86_64"),
    ],
    ids=["not for Ubuntu 22.04", "not for Arm", "not for Debian 12 on Arm", "only source"],
)
def test_a_missing_wheel_is_named_and_no_lock_changes(tmp_path, needing, tags, platform):
    done = lock(tmp_path, needing, tags)

    assert done.returncode != 0
    assert "compiled==1.0" in done.stderr
    assert f"{needing}.lock cannot be installed from wheels on {platform}" in done.stderr
    assert [path.read_text() for path in tmp_path.glob("*.lock")] == ["", "", ""]


def test_every_command_that_installs_dependencies_takes_only_wheels():
    files = (ROOT / "Makefile", ROOT / "deploy/Dockerfile", ROOT / "README.md")
    commands = [
        command
        for path in (*files, *(ROOT / "docs").rglob("*.md"))
        for command in re.findall(r"pip install [^`\n]+", path.read_text(encoding="utf-8"))
    ]

    assert commands
    assert [one for one in commands if not re.search("--only-binary.:all:|--no-deps", one)] == []
