"""
Adapters for third-party event stores, with the code a user would need to get the same guarantees as thidua.

An event is recorded only if it is correctly signed and valid, in its key's order, and only once. One read
model is updated in the same transaction. Each transaction contains many events, and nothing is read back.
"""

import os
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, Final, NamedTuple, Protocol, override
from uuid import UUID

import psycopg
from eventsourcing.persistence import ApplicationRecorder, InfrastructureFactory, StoredEvent
from eventsourcing.postgres import PostgresApplicationRecorder
from eventsourcing.sqlite import SQLiteApplicationRecorder
from eventsourcing.utils import get_topic
from psycopg.conninfo import conninfo_to_dict
from psycopg.sql import SQL

from tests.support.servers import ServerMissingError
from thidua.contracts.envelope import read_envelope
from thidua.signing import VerifyingKey, parse_jws

MESSAGE_DB: Final = Path(sys.prefix) / "message-db" / "package" / "database"
"""The files installed by ``make message-db``."""
PAGE: Final = 1000
FIRST: Final = 2
"""The difference between an event's number, counted from 1, and message-db's expected previous version, counted from 0."""
_TABLE: Final = """
CREATE TABLE IF NOT EXISTS sent (
  cycle text, unit text, type text, version bigint, said_at text, PRIMARY KEY (cycle, unit, type, version)
)"""
"""The read model of what each unit has submitted in each year."""
_ROWS: Final = "INSERT INTO sent SELECT * FROM unnest(%s::text[], %s::text[], %s::text[], %s::bigint[], %s::text[])"
_MESSAGES: Final = """
SELECT message_store.write_message(id, stream, type, data::jsonb, NULL, version)
FROM unnest(%s::text[], %s::text[], %s::text[], %s::text[], %s::bigint[]) AS of (id, stream, type, data, version)"""


class VerifiedEvent(NamedTuple):
    """A verified event with its sequence number for its key and its read-model row."""

    kid: str
    version: int
    type: str
    digest: bytes
    jws: bytes
    row: tuple[str, str, str, int, str]


class Intake:
    """
    The validation in front of a store: thidua's signature and contract checks, and each key's sequence.

    *begins* gives the sequence numbers that the keys had already used, and *versions* the number of stored
    events per key.
    """

    def __init__(
        self,
        keys: Mapping[str, VerifyingKey],
        begins: Mapping[str, int],
        versions: Mapping[str, int],
    ) -> None:
        self._keys, self._begins, self._versions = keys, begins, dict(versions)

    def new(self, tokens: Sequence[bytes]) -> list[VerifiedEvent]:
        """Return the events that are not recorded yet; fail if one is out of sequence for its key."""
        read = [(token, parse_jws(token)) for token in tokens]
        # Verify all signatures before parsing, as the door does, to make good use of the CPU cache.
        for _, jws in read:
            jws.verify(self._keys[jws.kid])
        events = []
        for token, jws in read:
            envelope, kid = read_envelope(jws.payload), jws.kid
            version, before = envelope.seq - self._begins[kid], self._versions.get(kid, 0)
            if version <= before:
                continue
            if version > before + 1:
                raise AssertionError((kid, version, before))
            self._versions[kid] = version
            row = (
                envelope.subject,
                envelope.source,
                envelope.type,
                version,
                envelope.time.isoformat(),
            )
            events.append(VerifiedEvent(kid, version, envelope.type, jws.digest, token, row))
        return events


class Store(Protocol):
    """An event store with its read model."""

    def put(self, events: Sequence[VerifiedEvent]) -> None:
        """Record events and their rows atomically; fail if a key's sequence number already exists."""

    def versions(self) -> dict[str, int]:
        """Return the number of recorded events for each key."""

    def close(self) -> None:
        """Close the database connection."""


class SentInSQLite(SQLiteApplicationRecorder):
    """An SQLite recorder that updates the read model in the events' transaction."""

    @override
    def construct_create_table_statements(self) -> list[str]:
        """Return the statements that create the event tables and the read model."""
        return [*super().construct_create_table_statements(), _TABLE]

    @override
    def _insert_events(
        self, c: Any, stored_events: Sequence[StoredEvent], *, rows: Sequence[Any] = (), **_: Any
    ) -> Sequence[int] | None:
        c.executemany("INSERT INTO sent VALUES (?, ?, ?, ?, ?)", rows)
        return super()._insert_events(c, stored_events)


class SentInPostgres(PostgresApplicationRecorder):
    """A PostgreSQL recorder that updates the read model in the events' transaction."""

    def __init__(self, *given: Any, **named: Any) -> None:
        super().__init__(*given, **named)
        self.sql_create_statements.append(SQL(_TABLE).format())

    @override
    def _insert_events(
        self, curs: Any, stored_events: Sequence[StoredEvent], *, rows: Sequence[Any] = (), **_: Any
    ) -> None:
        super()._insert_events(curs, stored_events)
        curs.execute(_ROWS, _columns(rows), prepare=True)


class Eventsourcing:
    """An adapter for the ``eventsourcing`` package's recorder; its higher layers would add cost but no guarantees."""

    def __init__(self, recorder: type[ApplicationRecorder], **settings: str) -> None:
        self._factory: InfrastructureFactory = InfrastructureFactory.construct(
            {
                "PERSISTENCE_MODULE": recorder.__mro__[1].__module__,
                "APPLICATION_RECORDER_TOPIC": get_topic(recorder),
                "ORIGINATOR_ID_TYPE": "text",
                **settings,
            }
        )
        self._recorder = self._factory.application_recorder()

    def put(self, events: Sequence[VerifiedEvent]) -> None:
        """Record events, using each one's sequence number as the unique version in its stream."""
        stored = [StoredEvent(event.kid, event.version, event.type, event.jws) for event in events]
        self._recorder.insert_events(stored, rows=[event.row for event in events])

    def versions(self) -> dict[str, int]:
        """Return the number of events for each key by reading the whole notification log."""
        found: dict[str, int] = {}
        after = 0
        while page := self._recorder.select_notifications(after + 1, PAGE):
            found |= {str(event.originator_id): event.originator_version for event in page}
            after = page[-1].id
        return found

    def close(self) -> None:
        """Close all connections."""
        self._factory.close()


class MessageDb:
    """An adapter for ``message-db`` that calls its ``write_message`` database function for a whole batch in one query."""

    def __init__(self, url: str) -> None:
        self._database = psycopg.connect(
            url,
            dbname="message_store",
            options="-c search_path=message_store,public",
            autocommit=True,
        )

    @staticmethod
    def install(url: str) -> None:
        """Install message-db on the server at *url* with its own script, and create the read model."""
        where = conninfo_to_dict(url)
        names = {"PGHOST": "host", "PGPORT": "port", "PGUSER": "user"}
        environment = os.environ | {name: str(where[of]) for name, of in names.items()}
        result = subprocess.run(
            [str(MESSAGE_DB / "install.sh")],
            env=environment,
            capture_output=True,
            text=True,
            check=False,
        )
        if result.returncode:
            raise ServerMissingError("message-db", f"make message-db; {result.stderr}")
        with psycopg.connect(url, dbname="message_store") as database:
            database.execute(_TABLE)

    def put(self, events: Sequence[VerifiedEvent]) -> None:
        """Record events, using each one's hash as its id and its predecessor as the expected stream version."""
        if not events:
            return
        messages = [
            (
                str(UUID(bytes=event.digest[:16])),
                f"event-{event.kid}",
                event.type,
                f'{{"jws":"{event.jws.decode()}"}}',
                event.version - FIRST,
            )
            for event in events
        ]
        with self._database.pipeline(), self._database.transaction():
            self._database.execute(_MESSAGES, _columns(messages), prepare=True)
            self._database.execute(_ROWS, _columns([event.row for event in events]), prepare=True)

    def versions(self) -> dict[str, int]:
        """Return the number of events for each key from the stream index."""
        query = "SELECT stream_name, max(position) + 1 FROM messages GROUP BY stream_name"
        rows = self._database.execute(query).fetchall()
        return {str(stream).partition("-")[2]: int(version) for stream, version in rows}

    def close(self) -> None:
        """Close the connection."""
        self._database.close()


def _columns(rows: Sequence[tuple[Any, ...]]) -> list[list[Any]]:
    return [list(column) for column in zip(*rows, strict=True)]
