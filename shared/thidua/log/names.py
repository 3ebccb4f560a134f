"""
The Redis key names of one log partition, and the ordering of stream ids.

All names share the partition's hash tag, so that one Lua script can access them all.
"""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Names:
    """The Redis key names of one log partition."""

    partition: str = "p0"

    @property
    def prefix(self) -> str:
        """The prefix of every key: the partition's hash tag and a colon."""
        return f"{{{self.partition}}}:"

    @property
    def log(self) -> str:
        """The key of the stream that holds the log entries."""
        return f"{self.prefix}log"

    @property
    def open(self) -> str:
        """The key of the write gate, which holds the server's run id while the log is open for writing."""
        return f"{self.prefix}open"

    @property
    def heads(self) -> str:
        """The key of the hash that maps each subject to the position of its last recorded entry."""
        return f"{self.prefix}heads"

    @property
    def chains(self) -> str:
        """The key of the hash that maps ``<service>/<kid>`` to ``<seq> <event hash>`` of the chain's last event."""
        return f"{self.prefix}chains"

    @property
    def offsets(self) -> str:
        """The key of the hash with the consumed offset of each inbox and publisher stream, and each inbox's last id."""
        return f"{self.prefix}offsets"

    @property
    def clock(self) -> str:
        """The key of the hash with the latest arrival time per service, or per subject in a sandbox."""
        return f"{self.prefix}clock"

    @property
    def answers(self) -> str:
        """The key of the stream with the last few thousand responses to events that were not logged."""
        return f"{self.prefix}answers"

    @property
    def followed(self) -> str:
        """The key of the hash that maps each log consumer to the position it has reached."""
        return f"{self.prefix}followed"

    @property
    def backup(self) -> str:
        """The key that holds the archive checkpoint covered by the last backup."""
        return f"{self.prefix}backup"

    @property
    def meta(self) -> str:
        """The key of the hash with the log's origin and sandbox flag."""
        return f"{self.prefix}meta"

    @property
    def said(self) -> str:
        """The key of the erasable hash that holds, by log position, the events that failed schema validation."""
        return f"{self.prefix}said"

    @property
    def traces(self) -> str:
        """The key of the ring buffer that holds the trace context, but no content, of the latest entries."""
        return f"{self.prefix}traces"

    def inbox(self, service: str) -> str:
        """Return the key of a service's inbox stream."""
        return f"{self.prefix}inbox:{service}"

    def incoming(self, publisher: str) -> str:
        """Return the key of the stream to which a publisher adds its events."""
        return f"{self.prefix}in:{publisher}"

    def receipts(self, publisher: str) -> str:
        """Return the key of the stream with a publisher's latest thousand receipts."""
        return f"{self.prefix}receipts:{publisher}"

    def ids(self, shard: str) -> str:
        """Return the key of the hash that maps event id digests starting with *shard* (3 hex digits) to positions."""
        return f"{self.prefix}ids:{shard}"

    @property
    def placed(self) -> str:
        """The key that holds the last log position in the gateway's event index."""
        return f"{self.prefix}placed"

    def places(self, shard: str) -> str:
        """Return the key of the hash that maps event hashes starting with *shard* (2 characters) to positions."""
        return f"{self.prefix}places:{shard}"

    def entries(self, publisher: str) -> str:
        """Return the key of the stream whose ids are the log positions of a publisher's entries."""
        return f"{self.prefix}entries:{publisher}"

    @property
    def indexed(self) -> str:
        """The key of the hash with the last position and latest arrival time in the subject and chain index."""
        return f"{self.prefix}indexed"

    def under(self, subject: str) -> str:
        """Return the key that lists the positions of a subject's recorded entries, four bytes each."""
        return f"{self.prefix}under:{subject}"

    def links(self, chain: str) -> str:
        """Return the key that lists the positions of a chain's entries in ``seq`` order, four bytes each."""
        return f"{self.prefix}links:{chain}"

    def closed(self, judge: str) -> str:
        """Return the key of the hash that maps the cycles finished for ``<service>/<version>`` to their last positions."""
        return f"{self.prefix}closed:{judge}"

    def draft(self, owner: str, place: int | str) -> str:
        """Return the key of one of the slots for a unit's or authority's unsigned drafts."""
        return f"{self.prefix}draft:{owner}:{place}"


def order(stream_id: str) -> tuple[int, int]:
    """Parse a Redis stream id into a tuple that sorts in stream order."""
    ms, _, seq = stream_id.partition("-")
    return int(ms), int(seq)
