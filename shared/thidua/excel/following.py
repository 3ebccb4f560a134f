"""What is in force in a year at a site, read from its feed."""

import json
from typing import Final
from urllib.parse import urlencode

from thidua.client.cursor_trail import position_of
from thidua.client.reading import SiteBehindError, fetch_document
from thidua.excel.in_force import WORDS, InForce
from thidua.excel.rules import RawEvent, parse_events
lazy from thidua.client.publisher_client import PublisherClient

_FEED: Final = "/v1/feed"
_PAGE_SIZE: Final = 500
_PATIENCE_SECONDS: Final = 30.0
_POLL_SECONDS: Final = 0.25


class FollowedYear:
    """The year *subject*, as far as the log has been read."""

    def __init__(self, client: PublisherClient, subject: str) -> None:
        self._client = client
        self._year = InForce(subject)
        self._cursor = "0"
        self._position = 0

    def current(self) -> InForce:
        """Return the year as of the log's end, which the feed reaches a moment later. Raise ``RetryError`` if it does not."""
        client = self._client
        end = client.door.status()["position"]
        deadline = client.clock() + _PATIENCE_SECONDS
        while self._position < end:
            if self._read_page():
                deadline = client.clock() + _PATIENCE_SECONDS
            elif client.clock() < deadline:
                client.sleep(_POLL_SECONDS)
            else:
                raise SiteBehindError(_FEED)
        return self._year

    def note_recorded(self, event: RawEvent, position: int | None) -> None:
        """Apply the client's own *event* if it is the log's next entry, which saves waiting for the feed."""
        if position == self._position + 1:
            self._year.apply(event)
            self._position += 1

    def _read_page(self) -> bool:
        """Apply the next page of the feed, and return whether the feed has advanced."""
        query = {
            "after": self._cursor,
            "limit": _PAGE_SIZE,
            "cluster": self._year.subject.rpartition("/")[0],
            "type": sorted(WORDS),
        }
        page = fetch_document(self._client.door, f"{_FEED}?{urlencode(query, doseq=True)}", {})
        unseen = [event for event in page["events"] if event["position"] > self._position]
        for event in parse_events(json.dumps(unseen), _FEED):
            self._year.apply(event)
        before, self._cursor = self._cursor, str(page["cursor"])
        self._position = max(self._position, position_of(self._cursor))
        return self._cursor != before
