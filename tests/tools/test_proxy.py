"""The proxy in front of the processes of one machine."""

import httpx

from services.tools.runtime.proxy import create_proxy_app


async def test_an_address_that_is_too_long_to_forward_is_the_clients_error():
    upstream = httpx.AsyncClient(transport=httpx.MockTransport(lambda _: httpx.Response(200)))
    proxy = create_proxy_app(
        lambda _: "http://127.0.0.1:1", upstream, is_tls=False, subject_header=None
    )

    async def with_long_query(scope, receive, send):
        await proxy(scope | {"query_string": b"hash=" + b"%C3%A9" * 16_000}, receive, send)

    async with httpx.AsyncClient(transport=httpx.ASGITransport(with_long_query)) as client:
        assert (await client.get("http://site/v1/receipt")).status_code == 414
