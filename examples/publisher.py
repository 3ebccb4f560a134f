"""
Publish a unit's report to its Redis stream with FastStream, and print the receipt.

    REDIS_URL=redis://publisher-LCA:PASSWORD@HOST:PORT python examples/publisher.py FOLDER BVHTTDL/BGPB/2021

FOLDER holds the unit's `thidua.toml`; `make demo` prints this command. Each run sends a new, permanent report.
Prefer `submit_report.py`, whose outbox keeps an event through an outage. See docs/integrate/python.md.
"""

import argparse
import asyncio
import json
import logging
import os
import sys
from pathlib import Path

from faststream.redis import RedisBroker, StreamSub
from redis import RedisError

import thidua
from thidua.client.identity import find_identity
from thidua.signing import parse_jws


async def publish(url: str, unit: str, jws: str) -> dict[str, str]:
    broker = RedisBroker(url, logger=logging.getLogger(__name__), socket_timeout=5)
    events = broker.publisher(stream=f"{{p0}}:in:{unit}")
    own_receipts: asyncio.Queue[dict[str, str]] = asyncio.Queue()

    # Reading from the start cannot miss a receipt that arrives before the first read.
    @broker.subscriber(stream=StreamSub(f"{{p0}}:receipts:{unit}", last_id="0"))
    async def on_receipt(receipt: dict[str, str]) -> None:
        if receipt["hash"] == parse_jws(jws).hash:
            await own_receipts.put(receipt)

    async with broker:
        await events.publish(jws)
        await broker.start()
        return await asyncio.wait_for(own_receipts.get(), timeout=30)


def submit(url: str, folder: Path, cycle: str) -> dict[str, str]:
    identity = find_identity({}, os.environ, folder)
    signer = identity.publisher()
    unit = signer.source.removeprefix("/units/")
    report = thidua.events.ReportSubmitted(unit=unit, kind="half-year", summary="Báo cáo sơ kết")
    # Each event names the one that its key sent to the same service before.
    head = identity.door().head(signer.kid, "units")
    signer.heads["units"] = head
    jws = signer.sign(report.TYPE, cycle, report.model_dump(mode="json", exclude_defaults=True))
    receipt = asyncio.run(publish(url, unit, jws))
    # Only for a key that an outbox uses too: it stops signing after an event that it does not know.
    outbox = identity.outbox()
    if "position" in receipt and outbox.head(signer.kid, "units") == head:
        signer.entered(report.TYPE, jws)
        outbox.adopt(signer.kid, "units", signer.heads["units"])
    return receipt


parser = argparse.ArgumentParser(description="Publish a report with FastStream; print its receipt.")
parser.add_argument("folder", type=Path, help="the folder with the unit's thidua.toml")
parser.add_argument("cycle", help="the cluster's year, such as BVHTTDL/BGPB/2021")
arguments = parser.parse_args()
try:
    result = submit(
        os.environ.get("REDIS_URL") or sys.exit(__doc__), arguments.folder, arguments.cycle
    )
except thidua.ThiduaError as error:
    sys.exit(f"{error}\n{error.diagnostics()}")
except RedisError as error:
    sys.exit(f"Cannot publish to Redis ({error}); check REDIS_URL and that Redis is running.")
except TimeoutError:
    sys.exit("No receipt yet. The report may still be recorded; check before you send another.")
print(json.dumps(result, ensure_ascii=False, indent=1))
sys.exit(result.get("outcome") != "recorded")
