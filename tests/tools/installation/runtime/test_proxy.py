"""The proxy in front of the processes of one machine."""

import gc
import socket
from concurrent.futures import ThreadPoolExecutor

import httpx
import pytest

from services.tools.installation.runtime.proxy import create_proxy_app, serve_proxy


async def test_an_address_that_is_too_long_to_forward_is_the_clients_error():
    upstream = httpx.AsyncClient(transport=httpx.MockTransport(lambda _: httpx.Response(200)))
    proxy = create_proxy_app(
        lambda _: "http://127.0.0.1:1", upstream, is_tls=False, subject_header=None
    )

    async def with_long_query(scope, receive, send):
        await proxy(scope | {"query_string": b"hash=" + b"%C3%A9" * 16_000}, receive, send)

    async with httpx.AsyncClient(transport=httpx.ASGITransport(with_long_query)) as client:
        assert (await client.get("http://site/v1/receipt")).status_code == 414


@pytest.mark.slow
def test_a_request_that_waits_when_the_proxy_stops_is_told_to_retry():
    with socket.create_server(("127.0.0.1", 0)) as silent, ThreadPoolExecutor() as threads:
        with serve_proxy(0, lambda _: f"http://127.0.0.1:{silent.getsockname()[1]}") as site:
            waiting = threads.submit(httpx.get, f"{site}/v1/feed?wait=25", timeout=60)
            forwarded, _ = silent.accept()
        forwarded.close()
        assert (waiting.result().status_code, waiting.result().headers["retry-after"]) == (503, "2")
    # An unclosed connection must fail this test, and not whichever one the collector interrupts.
    gc.collect()
