"""
The Redis key names of one log partition, and the ordering of stream ids.

All names share the partition's hash tag, so that one Lua script can access them all.
"""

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
        """The Redis key that permits writes to the log. It holds the server's run id while the log is open for writing."""
        return f"{self.prefix}open"

    @property
    def heads(self) -> str:
        """The key of the Redis hash that maps each event subject to the log position of its last accepted event."""
        return f"{self.prefix}heads"

    @property
    def chains(self) -> str:
        """
        The key of the Redis hash that holds the last event that each signing key sent to each service.

        It maps ``<service>/<kid>`` to ``<seq> <event hash>``.
        """
        return f"{self.prefix}chains"

    @property
    def offsets(self) -> str:
        """
        The key of the Redis hash that records how far each inbox and each publisher's stream has been consumed.

        The hash also holds the id of each inbox's last entry.
        """
        return f"{self.prefix}offsets"

    @property
    def clock(self) -> str:
        """The key of the Redis hash with the latest arrival time per service, or per subject in a sandbox (a test log)."""
        return f"{self.prefix}clock"

    @property
    def answers(self) -> str:
        """The key of the Redis stream with the last few thousand responses to events that were not written to the log."""
        return f"{self.prefix}answers"

    @property
    def followed(self) -> str:
        """The key of the hash that maps each log consumer to the position it has reached."""
        return f"{self.prefix}followed"

    @property
    def backup(self) -> str:
        """The Redis key that records how much of the log the last backup covers, as a signed checkpoint."""
        return f"{self.prefix}backup"

    @property
    def meta(self) -> str:
        """The key of the Redis hash that holds the log's name (origin) and whether it is a sandbox (a test log)."""
        return f"{self.prefix}meta"

    @property
    def said(self) -> str:
        """
        The key of the Redis hash that holds the events that failed schema validation, by log position.

        Unlike the log itself, this hash may be erased.
        """
        return f"{self.prefix}said"

    @property
    def traces(self) -> str:
        """The key of the ring buffer that holds the tracing context (``traceparent``) of the latest log entries."""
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

    def events(self, subscriber: str) -> str:
        """Return the key of the stream with a subscriber's copy of the latest accepted and archived events."""
        return f"{self.prefix}events:{subscriber}"

    def ids(self, shard: str) -> str:
        """
        Return the key of a Redis hash that maps digests of event ids to log positions.

        The hash holds the digests that start with *shard*, which is three hexadecimal digits.
        """
        return f"{self.prefix}ids:{shard}"

    @property
    def placed(self) -> str:
        """The Redis key that records up to which log position the door has indexed events by hash."""
        return f"{self.prefix}placed"

    def places(self, shard: str) -> str:
        """
        Return the key of a Redis hash that maps event hashes to log positions.

        It holds the event hashes that start with *shard*, which is two characters.
        """
        return f"{self.prefix}places:{shard}"

    def entries(self, publisher: str) -> str:
        """Return the key of the stream whose ids are the log positions of a publisher's entries."""
        return f"{self.prefix}entries:{publisher}"

    @property
    def indexed(self) -> str:
        """The key of the Redis hash that records how far the log is indexed: the last position and the latest arrival time."""
        return f"{self.prefix}indexed"

    def under(self, subject: str) -> str:
        """Return the Redis key that lists the log positions of a subject's accepted events, in four bytes each."""
        return f"{self.prefix}under:{subject}"

    def links(self, chain: str) -> str:
        """
        Return the Redis key that lists the log positions of the events that one signing key sent to one service.

        The positions are in order of sequence number and take four bytes each.
        """
        return f"{self.prefix}links:{chain}"

    def closed(self, judge: str) -> str:
        """
        Return the key of the Redis hash that maps each finished cycle (a cluster's year) to the position of its last log entry.

        There is one such hash for each version of a service's decision rules, ``<service>/<version>``.
        """
        return f"{self.prefix}closed:{judge}"

    def draft(self, owner: str, place: int | str) -> str:
        """Return the Redis key of one storage slot for an unsigned draft that belongs to a unit or an authority."""
        return f"{self.prefix}draft:{owner}:{place}"


def parse_stream_id(stream_id: str) -> tuple[int, int]:
    """Parse a Redis stream id into a tuple that sorts in stream order."""
    ms, _, seq = stream_id.partition("-")
    return int(ms), int(seq)
