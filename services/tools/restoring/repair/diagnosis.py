"""The loss at which a start would stop, for the status of a system that does not run."""

from collections.abc import Iterable
from contextlib import suppress

from services.caretaker.health.damage import Damage, DamagedDataError
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.home_folder import RECORD
from services.common.installation.redis_connection import RedisUnavailableError
from services.tools.installation.new_log import LogLostError
from services.tools.installation.redis_files import check_redis_files
from services.tools.restoring.repair.lost_entries import check_log_length, lost_archive
from services.tools.restoring.repair.start import CONFIGURATION, has_log
from services.tools.restoring.steps.unfinished_restore import check_finished
from thidua.errors import ThiduaError
from thidua.language import concat
lazy from services.tools.installation.stores import Stores


def describe_loss(stores: Stores, *, may_ask_redis: bool) -> str | None:
    """Return a refused start's message if the log, its keys or its settings are lost. Nothing is repaired or started."""
    try:
        check_finished(stores.archive.folder, stores.installation)
        if has_log(stores):
            for check in (*CONFIGURATION, check_redis_files):
                _stop_at(check(stores), stores)
            _check_log(stores, may_ask_redis=may_ask_redis)
    except ThiduaError as error:
        return concat(error, "\n", error.printed_advice())
    return None


def _check_log(stores: Stores, *, may_ask_redis: bool) -> None:
    tail = None
    if may_ask_redis:
        with suppress(RedisUnavailableError):
            tail = stores.ask_redis(lambda log: log.tail())
    if tail == 0 or (tail is None and not stores.may_have_redis_data):
        origin = GenesisRecord.read(stores.home).origin
        raise LogLostError(origin, stores.home / RECORD, stores.installation.recover_command())
    if tail is not None:
        _stop_at(check_log_length(stores), stores)
    elif not stores.archive.position:
        _stop_at([lost_archive(stores)], stores)


def _stop_at(found: Iterable[Damage], stores: Stores) -> None:
    if needing_consent := [damage for damage in found if damage.loss is not None]:
        raise DamagedDataError(needing_consent, stores.installation)
