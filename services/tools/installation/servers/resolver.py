"""Lookup of the packages of a server version, with their hashes, in a conda channel's index."""

from typing import Final

from rattler import GenericVirtualPackage, PackageName, Subdir, Version, solve
from rattler.package import BuildString

from services.tools.installation.servers.pins import Package, Server

_LINUX: Final = {"__unix": "0", "__linux": "4.18", "__glibc": "2.17"}
_MACOS: Final = {"__unix": "0", "__osx": "11.0"}
OLDEST_SYSTEMS: Final = {
    "linux-64": _LINUX,
    "linux-aarch64": _LINUX,
    "osx-64": _MACOS,
    "osx-arm64": _MACOS,
}
"""The oldest system on which the packages of each platform must run, as conda virtual packages."""


async def resolve_packages(channel: str, server: Server, platform: str) -> list[Package]:
    """Return the packages that *server* needs on *platform*; raise ``SolverError`` if it has no build."""
    records = await solve(
        [channel],
        [f"{server.package or server.program}=={server.version}"],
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
