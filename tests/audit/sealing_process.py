"""
A process that seals entries and compacts the archive immediately, for tests to kill at any moment.

Usage: ``python sealing_process.py REDIS FOLDER KEY ORIGIN``.
"""

import asyncio
import sys
from itertools import count
from pathlib import Path

from services.archive.compaction import AGE_SECONDS, ArchiveCompactor
from services.archive.sealing import LogArchiver
from services.archive.store import Archive
from thidua.audit.authentic import Authenticity
from thidua.log import Names
from thidua.signing import SigningKey
from thidua.tlog.notes import NoteSigner
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.stream_reader import new_broker, new_client, wait_for_redis


async def seal(url: str, folder: Path, key: Path, origin: str) -> None:
    """Seal entries until the process is killed."""
    signer = NoteSigner(origin, SigningKey.from_pem(key.read_bytes()))
    client, broker = new_client(url), new_broker(url, "sealing")
    log = RedisLog(client, Names())
    await wait_for_redis(client)
    archive = Archive(folder, signer, lambda: Authenticity(origin))
    sealing = LogArchiver(broker, log.names.log, archive, log, {})
    await sealing.try_become_writer()
    sealing.follower.rewind()
    await broker.start()
    # This clock advances by an hour on every call.
    shrinking = ArchiveCompactor(archive, (hour * AGE_SECONDS for hour in count()).__next__)
    shrinking.task.seconds = shrinking.task.delay = 0.02
    await asyncio.gather(sealing.task.repeat(), shrinking.task.repeat())


if __name__ == "__main__":
    asyncio.run(seal(sys.argv[1], Path(sys.argv[2]), Path(sys.argv[3]), sys.argv[4]))
