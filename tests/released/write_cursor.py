"""Writes the cursor file of a subscriber that has handled the first events of a log."""

import asyncio

from tests.portal.features.workspace.office import new_cluster
from tests.released.write_desk import _copy_log
from thidua.client.feed import Feed
from thidua.subscriber import _Delivery


async def deliver_until(desk, cursor_file, is_last):
    """Return the events that a subscriber is given, up to the first that *is_last*, which it fails to handle."""
    events = []
    reached = asyncio.Event()

    async def handle(event):
        events.append(event)
        if is_last(event):
            reached.set()
            raise ConnectionError

    with Feed(desk.url("")) as feed:
        # The handler fails while it catches up from the feed, so no stream is ever read.
        delivery = asyncio.create_task(_Delivery(feed, handle, cursor_file, "0").run(stream=None))
        async with asyncio.timeout(60):
            await reached.wait()
        delivery.cancel()
    return events


async def record_cursor(work, packed):
    with new_cluster(work).desk as desk:
        events = await deliver_until(
            desk, packed / "cursor", lambda event: "membership" in event.type
        )
    (packed / "next").write_text(events[-1].id, encoding="utf-8")
    _copy_log(work, packed)
