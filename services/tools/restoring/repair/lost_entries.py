"""The check that Redis, the archive and the read models still agree on how long the log is."""

from collections.abc import Iterator
from functools import partial
from typing import Any, Final

from sqlalchemy import Engine
from sqlalchemy.exc import SQLAlchemyError

from services.archive.restores import Restore
from services.caretaker.health.damage import Damage, NoIntactCopyError
from services.reporting.engine.database import (
    all_generations,
    drop_all_tables,
    has_bookkeeping_tables,
    open_engine,
    read_transaction,
    sqlite_url,
)
from services.tools.installation.redis_files import REDIS_LOSS
from services.tools.restoring.repair.archive_files import (
    SIGNATURES_LOSS,
    newest_checkpoint,
    rebuild_tree,
)
from services.tools.restoring.repair.databases import READ_MODELS, set_database_aside
from services.tools.restoring.steps.refilling import restore_archived_log
from thidua.file_presence import exists
from thidua.language import both
lazy from services.tools.installation.stores import Stores

REASON: Final = "Tệp dữ liệu của Redis bị hỏng hoặc mất"


def check_log_length(stores: Stores, reason: str = REASON) -> Iterator[Damage]:
    """Yield a lost archive, and a Redis that lacks entries. *reason* is recorded in the log by the repair."""
    followed = stores.ask_redis(lambda log: log.client.hget(log.names.followed, "archive"))
    # One of several hosts may join with an empty archive.
    if not stores.archive.position and int(followed or 0) and not stores.has_several_hosts:
        yield lost_archive(stores)
    # Redis is read last, because the log may be growing.
    sealed = stores.archive.position
    projected = projected_position(stores)
    tail = stores.ask_redis(lambda log: log.tail())
    known = max(sealed, projected)
    # With a commit point, the deciding services refill Redis themselves.
    if (
        not (sealed or tail)
        or tail >= known
        or stores.ask_redis(lambda log: log.has_commit_point())
    ):
        return

    def repair() -> None:
        give_up_after = partial(delete_read_models_beyond, stores)
        if tail < sealed:
            restore_archived_log(
                stores.archive.folder, reason, stores.redis_url, stores.home, give_up_after
            )
        else:
            marker: Any = Restore(tail, reason).marker()
            stores.ask_redis(lambda log: log.client.hset(log.names.meta, mapping=marker))
            give_up_after(tail)

    fault = both(
        f"Redis chỉ còn {tail} trong {known} mục, đã niêm phong {sealed}; cần khôi phục",
        f"Redis has {tail} of {known} entries, and {sealed} are sealed; restore it",
    )
    folder = stores.root / "redis" / "appendonlydir"
    commands = [*folder.glob("*.incr.aof"), *folder.parent.glob("*.aof")]
    path = max(commands, default=folder) if tail else folder
    yield Damage(path, repair, REDIS_LOSS, fault, is_lost=not tail)


def lost_archive(stores: Stores) -> Damage:
    repair = partial(restore_lost_archive, stores)
    return Damage(stores.archive.public, repair, SIGNATURES_LOSS, is_lost=True)


def restore_lost_archive(stores: Stores) -> None:
    """Bring back the newest backup's archive, if any. The archive process then seals the later entries again."""
    checkpoint = newest_checkpoint(stores)
    size = checkpoint.size if checkpoint else 0
    if stores.ask_redis(lambda log: log.outline()).first > size + 1:
        raise NoIntactCopyError(stores.archive.public)
    if checkpoint:
        rebuild_tree(stores)
    stores.ask_redis(lambda log: log.client.hset(log.names.followed, "archive", str(size)))


def _open_read_models(stores: Stores) -> Engine | None:
    if exists(stores.root / READ_MODELS):
        return open_engine(sqlite_url(stores.root / READ_MODELS))
    url_file = stores.home.parent / "database_url"
    if stores.installation.is_compose and exists(url_file):
        return open_engine(url_file.read_text(encoding="utf-8").strip())
    return None


def projected_position(stores: Stores) -> int:
    """Return how far the read models have followed the log, or 0 if they cannot be read."""
    engine = _open_read_models(stores)
    if engine is None:
        return 0
    try:
        if not has_bookkeeping_tables(engine):
            return 0
        with read_transaction(engine) as connection:
            return max((item.position for item in all_generations(connection)), default=0)
    except SQLAlchemyError:
        # The write gate stays closed until the database answers, and then makes the same comparison.
        return 0
    finally:
        engine.dispose()


def delete_read_models_beyond(stores: Stores, position: int) -> None:
    """Delete the read models if they have followed the log beyond *position*."""
    if projected_position(stores) <= position:
        return
    set_database_aside(stores, stores.root / READ_MODELS)
    if (engine := _open_read_models(stores)) is not None:
        drop_all_tables(engine)
        engine.dispose()
