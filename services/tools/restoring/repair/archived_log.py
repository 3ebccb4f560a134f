"""The refill of Redis from an archive, as ``repair`` and ``log restore`` run and report it."""

from functools import partial
from pathlib import Path

from services.backups.verified_log import load_trust_policy, verify_for_restore
from services.common.installation.exits import exit_on_error
from services.tools.installation.key_files.root_key import open_root_key
from services.tools.log_access import print_result
from services.tools.restoring.steps.refilling import refill_redis
from thidua.cli.terminal import echo
from thidua.language import both
lazy from services.tools.restoring.repair.loss import Loss


def restore_archived_log(
    archive: Path,
    redis_url: str | None,
    home: Path,
    loss: Loss,
    *,
    policy: Path | None = None,
    root_key: Path | None = None,
) -> None:
    """Verify *archive*, write the entries that Redis lacks, and print the result. Exit with a message if that fails."""
    with exit_on_error():
        restoration = verify_for_restore(archive, load_trust_policy(policy, home, archive))
        origin = restoration.origin
        key = None
        # Otherwise the record of the restore follows the entries that are put back.
        if not loss.awaits_receipts(origin):
            with open_root_key(home, root_key) as path:
                key = restoration.load_root_key(path)
        give_up_after = partial(loss.give_up_after, origin)
        result, has_commit_point = refill_redis(
            restoration, archive, loss.reason, key, home, redis_url, give_up_after
        )
    print_result(
        result,
        both(
            f"Đã ghi lại {result['written']} mục; sổ đến vị trí {result['position']}. Sự kiện chưa được xét: {result['unjudged']}.",
            f"Restored {result['written']} entries; the log ends at position {result['position']}. Events left unjudged: {result['unjudged']}.",
        ),
    )
    if not result["written"]:
        echo(both("Sổ đã đủ, không ghi gì.", "The log is complete, nothing was written."), err=True)
    elif not has_commit_point and loss.awaits_receipts(origin):
        with exit_on_error():
            loss.await_receipts(origin)
    elif not has_commit_point and not result["announced"]:
        echo(
            both(
                "Cơ quan chủ trì cần ký log-restored trên bàn làm việc; đến lúc đó mọi trang đều cảnh báo.",
                "The authority must now publish log-restored from its desk; until then every page shows a warning.",
            ),
            err=True,
        )
