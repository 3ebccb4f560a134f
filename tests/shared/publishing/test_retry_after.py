"""``Retry-After`` in both of its forms."""

from typing import override

import httpx
import pytest

from thidua.client.feed import Feed, FeedUnavailableError


@pytest.mark.parametrize(
    ("value", "seconds"),
    [
        ("7", 7),
        ("Tue, 15 Dec 2026 08:01:30 GMT", 90),
        ("Tue, 15 Dec 2026 07:00:00 GMT", 0),
        ("soon", 0),
    ],
)
def test_a_requested_delay_counts_from_the_servers_own_date(value, seconds):
    class Busy(httpx.BaseTransport):
        @override
        def handle_request(self, _request):
            return httpx.Response(
                503, headers={"retry-after": value, "date": "Tue, 15 Dec 2026 08:00:00 GMT"}
            )

    with (
        Feed("http://site.invalid", transport=Busy()) as feed,
        pytest.raises(FeedUnavailableError) as busy,
    ):
        feed.page()
    assert busy.value.seconds == seconds
