"""The log's line for a failed call to Redis."""

import structlog
from redis.exceptions import ResponseError

log = structlog.get_logger(__name__)


def log_redis_error(error: Exception) -> None:
    """Log Redis's own words, and whether it refused a command or could not be reached."""
    # For a pipeline, the client puts the command's arguments first, and these may hold an event.
    reason = str(error).rpartition("of pipeline caused error: ")[2]
    if isinstance(error, ResponseError):
        log.warning("redis_refused", error=type(error).__name__, reason=reason)
    else:
        log.warning("redis_away", error=type(error).__name__, reason=reason)
