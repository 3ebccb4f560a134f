"""The message and the exit code with which an operator's command or a backup task fails."""

from collections.abc import Iterator
from contextlib import contextmanager

import typer
from redis.exceptions import RedisError
from sqlalchemy.exc import OperationalError, ProgrammingError

from services.common.installation.redis_connection import describe_store_error
from thidua.audit.authentic import NotAuthenticError
from thidua.audit.rejudging import NotFollowingError
from thidua.cli.answers import Exit, MachineFaultError
from thidua.cli.terminal import echo
from thidua.cli.verify import EXIT_FAILS
from thidua.errors import RetryError, ThiduaError
from thidua.language import both, concat
from thidua.tlog.faults import ArchiveFaultError
from thidua_server.service.commit_point import CommitPointError

VERIFICATION_ERRORS = (ArchiveFaultError, NotAuthenticError, NotFollowingError)


@contextmanager
def exit_on_error() -> Iterator[None]:
    """Print errors as messages and exit with 4 for a failed verification, 7 for a temporary error, and 1 otherwise."""
    try:
        yield
    except (*VERIFICATION_ERRORS, CommitPointError) as error:
        echo(concat(error, "\n", error.printed_advice()), err=True)
        raise typer.Exit(EXIT_FAILS) from None
    except (RedisError, TimeoutError) as error:
        echo(describe_store_error("Redis", error), err=True)
        raise typer.Exit(Exit.FAILED) from None
    except (OperationalError, ProgrammingError) as error:
        echo(describe_store_error(both("Cơ sở dữ liệu", "the database"), error), err=True)
        raise typer.Exit(Exit.FAILED) from None
    except (ThiduaError, OSError) as error:
        fault = MachineFaultError(error) if isinstance(error, OSError) else error
        echo(concat(fault, "\n", fault.printed_advice()), err=True)
        is_temporary = isinstance(error, RetryError)
        raise typer.Exit(Exit.UNAVAILABLE if is_temporary else Exit.FAILED) from None
