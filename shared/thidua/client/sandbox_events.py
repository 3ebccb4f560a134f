"""The rule that an event which was queued for a sandbox never reaches a real log."""

import json
from typing import Final
lazy import sqlite3

from thidua.client.outbox_store import UNSENT_STATES
from thidua.signing import parse_jws

_PREFIX: Final = "sandbox/"
_SELECT_SIGNED: Final = f"""
SELECT e.n, s.jws FROM events e JOIN signatures s ON s.hash = e.signed WHERE e.{UNSENT_STATES}
"""  # noqa: S608 - a constant


def is_sandbox(origin: str) -> bool:
    """Return whether *origin* is the name of a practice log."""
    return origin.startswith(_PREFIX)


def note_sandbox_event(connection: sqlite3.Connection, number: int) -> None:
    connection.execute("INSERT OR IGNORE INTO sandbox_events VALUES (?)", (number,))


def find_sandbox_events(connection: sqlite3.Connection) -> set[int]:
    """Return the numbers of the events for a sandbox. Of an earlier release's, only the signature tells."""
    noted = {number for (number,) in connection.execute("SELECT n FROM sandbox_events")}
    signed = connection.execute(_SELECT_SIGNED)
    return noted | {n for n, jws in signed if is_sandbox(json.loads(parse_jws(jws).payload)["aud"])}


def drop_sandbox_events(connection: sqlite3.Connection) -> None:
    """Drop a sandbox's events, and free their IDs, so that a real call is never taken for a repeat of one."""
    numbers = [(number,) for number in find_sandbox_events(connection)]
    for statement in (
        f"UPDATE events SET state = 'dropped', id = '{_PREFIX}' || id WHERE n = ?",  # noqa: S608 - a constant
        "DELETE FROM heads WHERE hash IN (SELECT hash FROM signatures WHERE n = ?)",
        "DELETE FROM sandbox_events WHERE n = ?",
    ):
        connection.executemany(statement, numbers)
