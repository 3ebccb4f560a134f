"""The check that Redis, the archive and the read models still agree on how long the log is."""

from collections.abc import Iterator
from functools import partial
from typing import Any, Final

from services.archive.restores import Restore
from services.caretaker.health.damage import Damage, NoIntactCopyError
from services.common.installation.founding_record import GenesisRecord
from services.tools.installation.redis_files import REDIS_LOSS
from services.tools.restoring.repair.archive_files import (
    SIGNATURES_LOSS,
    newest_checkpoint,
    rebuild_tree,
)
from services.tools.restoring.repair.archived_log import restore_archived_log
from services.tools.restoring.repair.loss import Loss
from services.tools.restoring.repair.read_models import projected_position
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
        loss = Loss(stores, reason)
        if tail < sealed:
            restore_archived_log(stores.archive.folder, stores.redis_url, stores.home, loss)
            return
        origin = GenesisRecord.read(stores.home).origin
        marker: Any = Restore(tail, reason).marker()
        stores.ask_redis(lambda log: log.client.hset(log.names.meta, mapping=marker))
        loss.give_up_after(origin, tail)
        if loss.awaits_receipts(origin):
            loss.await_receipts(origin)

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
