"""Classification of transient PostgreSQL errors by SQLSTATE, which the driver's exception classes do not reflect."""

from typing import Any, Final

from sqlalchemy import Connection, Engine, event
from sqlalchemy.exc import DBAPIError, OperationalError
lazy import psycopg  # not needed with SQLite
lazy from sqlalchemy.engine import ExceptionContext

TRANSIENT_SQLSTATES: Final = ("08", "25", "28", "40", "42501", "53", "55", "57", "58")
"""
The SQLSTATE prefixes of transient errors, after which the same transaction may succeed.

They cover a lost connection, a transaction that the server ended or that hit a read-only server, a failed
login or missing privilege, a conflict, exhausted resources, a lock, operator intervention, and system errors.
"""
DISCONNECT_SQLSTATES: Final = ("25006", "25P03", "25P04", "57P")
"""The SQLSTATE prefixes that make a connection unusable: it is closed, or its server is no longer the primary."""


def install_error_classifier(engine: Engine) -> None:
    """Make *engine* raise ``OperationalError`` for every transient error and discard unusable connections."""
    event.listen(engine, "handle_error", _reclassify_error, retval=True)


def wrap_driver_error(connection: Connection, statement: str, error: Exception) -> DBAPIError:
    """Wrap a raw driver error, such as one from COPY, in the exception that the engine would have raised."""
    if _sqlstate(error).startswith(DISCONNECT_SQLSTATES):
        connection.invalidate(error)
    if is_transient(error):
        return OperationalError(statement, None, error)
    return DBAPIError(statement, None, error)


def is_transient(error: BaseException) -> bool:
    """Return whether *error* is transient, so that a retry may succeed. A lost connection has no SQLSTATE."""
    state = _sqlstate(error)
    return (
        state.startswith(TRANSIENT_SQLSTATES)
        if state
        else isinstance(error, psycopg.OperationalError)
    )


def _reclassify_error(context: ExceptionContext) -> BaseException | None:
    error = context.original_exception
    if _sqlstate(error).startswith(DISCONNECT_SQLSTATES):
        context.is_disconnect = True
    wrapped = context.sqlalchemy_exception
    if wrapped is None or isinstance(wrapped, OperationalError) or not is_transient(error):
        return None
    return OperationalError(context.statement, None, error)


def _sqlstate(error: Any) -> str:
    return getattr(error, "sqlstate", None) or ""
