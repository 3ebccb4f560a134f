"""The search for an inbox's stray entries, and their removal."""

from typing import Final

from thidua.log.names import parse_stream_id
from thidua_server.redis_log.redis_log import RedisLog, Script
from thidua_server.redis_log.stray_entries import blocking_id, is_stray, read_counter

_PAGE: Final = 500
_REMOVE_SCRIPT: Final = Script("remove_strays.lua", "services.tools.running")


async def find_strays(event_log: RedisLog, service: str) -> dict[str, bool]:
    """
    Return the IDs of an inbox's stray entries, and for each whether it is beyond the counter.

    This includes a deleted entry whose ID still blocks admissions.
    """
    strays = {}
    inbox = event_log.names.inbox(service)
    start = "-"
    while True:
        page = await event_log.client.xrange(inbox, min=start, count=_PAGE)
        # Read after the page, so that it covers the events that are being admitted meanwhile.
        counter = await read_counter(event_log, service)
        for name, fields in page:
            stream_id = name.decode()
            if is_stray(stream_id, fields, counter):
                strays[stream_id] = parse_stream_id(stream_id)[0] > counter
            start = f"({stream_id}"
        # Redis refuses to read after the highest possible ID.
        if len(page) < _PAGE:
            break
    if highest := await blocking_id(event_log, service):
        strays[highest] = True
    return strays


async def remove_strays(event_log: RedisLog, service: str) -> list[str]:
    """Remove an inbox's stray entries, so that it admits events again. Return their IDs."""
    strays = await find_strays(event_log, service)
    if strays:
        inbox = event_log.names.inbox(service)
        keys = (inbox, event_log.names.offsets, f"{inbox}:copy")
        # The script finds those beyond the counter itself, because an admitted event may have their ID by then.
        below = [stream_id for stream_id, is_beyond in strays.items() if not is_beyond]
        await _REMOVE_SCRIPT(event_log.client, keys, (service, *below))
    return list(strays)
