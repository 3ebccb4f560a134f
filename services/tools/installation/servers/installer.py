"""
Download and installation of the conda packages in the lock file, under ``<environment>/servers``.

py-rattler resolves the channel's name, checks each SHA-256 and relocates the files. The production image
leaves that library out, so it cannot download anything.
"""

import asyncio
import shutil
import subprocess
import sys
from collections.abc import Callable
from importlib.util import find_spec
from pathlib import Path
from typing import Final

lazy import rattler  # absent from the production image
lazy from rattler import Subdir  # absent from the production image
lazy from rattler.exceptions import GatewayError, InstallerError, SolverError
lazy from rattler.networking import RetryMiddleware
lazy from rattler.package import BuildString

from services.tools.installation.servers.pins import Lock, Package
from thidua.errors import ThiduaError
from thidua.language import both, concat
from thidua.operating_system import locked
from thidua_server.service.embedded_redis import NoServerError, installed_server
lazy from services.tools.installation.servers.resolver import (  # it imports rattler
    OLDEST_SYSTEMS,
    resolve_packages,
)

DEFAULT_SERVER: Final = "valkey-9"
RECEIPT: Final = "installed.txt"
"""The hashes of the packages that an installation was made from."""
DOWNLOAD_SECONDS: Final = 300
REASON_LENGTH: Final = 160


class InstallError(ThiduaError):
    """A pinned server could not be installed."""

    remedy = (
        both(
            "Hãy tự cài Redis hoặc Valkey rồi chạy lại",
            "install Redis or Valkey yourself, then try again",
        )
        + ": apt-get install redis-server (Debian, Ubuntu), brew install valkey (macOS)"
    )

    def __init__(self, name: str, reason: str) -> None:
        super().__init__(
            concat(both(f"Không cài được {name}", f"cannot install {name}"), ": ", reason)
        )


def ensure_server(report: Callable[[str], None]) -> Path:
    """Return the machine's Redis or Valkey, installing the pinned Valkey if there is none."""
    try:
        return installed_server()
    except NoServerError:
        return install(DEFAULT_SERVER, Lock.read(), servers_folder(), report)


def servers_folder() -> Path:
    """Return the folder in which ``installed_server`` and the test kit look for servers."""
    return Path(sys.prefix) / "servers"


def install(name: str, lock: Lock, folder: Path, report: Callable[[str], None]) -> Path:
    """
    Install the server *name* into ``folder/name`` unless it is up to date, and return its executable.

    Concurrent callers wait for each other. The installation is prepared in another folder and
    renamed when it works, so an interrupted one is never used. Raises :class:`InstallError`.
    """
    server, target = lock.servers[name], folder / name
    program = Path("bin", server.program)
    packages = _packages_for_this_platform(name, lock)
    receipt = "".join(f"{package.sha256}  {package.path}\n" for package in packages)
    staging = folder / f".{name}.part"
    try:
        with locked(folder / f".{name}.lock", wait=True):
            if (target / RECEIPT).exists() and (target / RECEIPT).read_text("utf-8") == receipt:
                return target / program
            report(
                both("Đang tải", "downloading")
                + f" {server.program} {server.version} ({lock.channel})"
            )
            shutil.rmtree(staging, ignore_errors=True)
            try:
                _download_packages(name, lock.channel, packages, staging, target)
                _check_server_runs(name, staging / "prefix" / program, server.version_argument)
                (staging / "prefix" / RECEIPT).write_text(receipt, encoding="utf-8")
                if target.exists():
                    target.rename(staging / "replaced")
                (staging / "prefix").rename(target)
            finally:
                shutil.rmtree(staging, ignore_errors=True)
    except OSError as error:
        raise InstallError(name, f"{folder}: {error.strerror}") from error
    return target / program


def _packages_for_this_platform(name: str, lock: Lock) -> list[Package]:
    """
    Return the conda packages to install on this machine.

    On a platform that the lock file does not list, only the version is pinned, and the hashes come from the
    channel's index.
    """
    if find_spec("rattler") is None:
        raise InstallError(
            name, both("bản cài này không tự tải", "downloads are disabled (no py-rattler)")
        )

    server, platform = lock.servers[name], str(Subdir.current())
    if platform in server.platforms:
        return server.platforms[platform]
    unavailable = InstallError(
        name, both("không tìm thấy gói cho", "no package was found for") + f" {platform}"
    )
    if platform not in OLDEST_SYSTEMS:
        raise unavailable
    try:
        return asyncio.run(resolve_packages(lock.channel, server, platform))
    except (GatewayError, SolverError) as error:
        raise unavailable from error


def _download_packages(
    name: str, channel: str, packages: list[Package], staging: Path, target: Path
) -> None:
    """Install *packages* into ``staging/prefix``, ready to be moved to *target*."""
    base_url = rattler.Channel(channel).base_url
    records = []
    for package in packages:
        subdir, file_name = package.path.split("/")
        stem = file_name.removesuffix(".conda").removesuffix(".tar.bz2")
        package_name, version, build = stem.rsplit("-", 2)
        digest = bytes.fromhex(package.sha256)
        record = rattler.PackageRecord(
            package_name, version, BuildString(build), 0, subdir, sha256=digest
        )
        records.append(rattler.RepoDataRecord(record, file_name, base_url + package.path, base_url))
    installation = rattler.install(
        records,
        staging / "prefix",
        alternative_target_prefix=target,
        cache_dir=staging / "cache",
        client=rattler.Client([RetryMiddleware(2)], timeout=DOWNLOAD_SECONDS),
        execute_link_scripts=False,
        show_progress=False,
    )
    try:
        asyncio.run(installation)
    except InstallerError as error:
        cause = str(error).strip().splitlines()[-1].strip()[:REASON_LENGTH]
        raise InstallError(
            name, both("tải không thành công", "the download failed") + f" ({cause})"
        ) from error


def _check_server_runs(name: str, program: Path, argument: str) -> None:
    """Raise an error if the installed server cannot run on this system, for example because glibc is missing."""
    try:
        subprocess.run([program, argument], capture_output=True, check=True)  # noqa: S603 - its hash was checked
    except (OSError, subprocess.CalledProcessError) as error:
        raise InstallError(
            name, both("không chạy được trên máy này", "it does not run here")
        ) from error
