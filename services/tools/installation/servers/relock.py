"""
Rewrite the lock file from the channel's index: ``python -m services.tools.installation.servers.relock``.

To upgrade a server, edit its ``version`` in the lock file first. A platform for which the channel
has no build is reported and left out.
"""

import asyncio

import typer
from rattler.exceptions import SolverError

from services.tools.installation.servers.pins import LOCK_FILE, Lock
from services.tools.installation.servers.resolver import OLDEST_SYSTEMS, resolve_packages


def main() -> None:
    lock = Lock.read()
    for name, server in lock.servers.items():
        server.platforms.clear()
        for platform in OLDEST_SYSTEMS:
            try:
                server.platforms[platform] = asyncio.run(
                    resolve_packages(lock.channel, server, platform)
                )
            except SolverError:
                typer.echo(f"{name}: no build for {platform}", err=True)
    LOCK_FILE.write_text(
        lock.model_dump_json(indent=1, exclude_defaults=True) + "\n", encoding="utf-8"
    )


if __name__ == "__main__":
    main()
