"""
Rewrite the lock file from the channel's index: ``python -m services.tools.servers.relock``.

To upgrade a server, edit its ``version`` in the lock file first. A platform for which the channel
has no build is reported and left out.
"""

from __future__ import annotations

import asyncio
from typing import Final

import typer
from rattler import GenericVirtualPackage, PackageName, Subdir, Version, solve
from rattler.exceptions import SolverError
from rattler.package import BuildString

from services.tools.servers.pins import LOCK_FILE, Lock, Package, Server

_LINUX: Final = {"__unix": "0", "__linux": "4.18", "__glibc": "2.17"}
_MACOS: Final = {"__unix": "0", "__osx": "11.0"}
OLDEST_SYSTEMS: Final = {
    "linux-64": _LINUX,
    "linux-aarch64": _LINUX,
    "osx-64": _MACOS,
    "osx-arm64": _MACOS,
}
"""The oldest system on which the packages of each platform must run, as conda virtual packages."""


async def resolve(channel: str, server: Server, platform: str) -> list[Package]:
    """Return the packages that *server* needs on *platform*; raise ``SolverError`` if it has no build."""
    records = await solve(
        [channel],
        [f"{server.program}=={server.version}"],
        platforms=[Subdir(platform), Subdir("noarch")],
        virtual_packages=[
            GenericVirtualPackage(PackageName(name), Version(version), BuildString("0"))
            for name, version in OLDEST_SYSTEMS[platform].items()
        ],
    )
    return [
        Package(path=f"{record.subdir}/{record.file_name}", sha256=(record.sha256 or b"").hex())
        for record in sorted(records, key=lambda record: record.file_name)
    ]


def main() -> None:
    lock = Lock.read()
    for name, server in lock.servers.items():
        server.platforms.clear()
        for platform in OLDEST_SYSTEMS:
            try:
                server.platforms[platform] = asyncio.run(resolve(lock.channel, server, platform))
            except SolverError:
                typer.echo(f"{name}: no build for {platform}", err=True)
    LOCK_FILE.write_text(lock.model_dump_json(indent=1) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main()
