"""The last step of a recovery that may have lost entries: its plan, the question, and the writing."""

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import typer

from services.tools.restoring.putting_back.description import describe_ending, describe_removal
from services.tools.restoring.putting_back.ending import Collected, plan_ending
from services.tools.restoring.putting_back.storing import read_unarchived, write_ending
from services.tools.restoring.recover.lost_keys import RestoredKeys
from thidua.audit.summaries import office_names
from thidua.cli.terminal import echo, localised
from thidua.clock import WallClock
from thidua.errors import RejectError
from thidua.language import both, concat
lazy from services.backups.verified_log import LogToRestore
lazy from services.tools.installation.protocol import Installation
lazy from services.tools.restoring.recover.consent import Consent
lazy from services.tools.restoring.steps.outcome import Outcome
lazy from thidua.signing import SigningKey


class RootKeyNeededError(RejectError):
    """The restore would stay unrecorded, and the operator has not chosen that."""

    remedy = both(
        "Chưa đưa lại mục nào. Hãy chạy lại lệnh, và nêu bản sao khóa có khóa gốc ngay sau chữ recover. Nếu không có bản đó, hãy thêm --without-root-key.",
        "Nothing was put back. Run the command again, with the copy of the keys that has the root key directly after the word recover. If there is none, add --without-root-key.",
    )

    def __init__(self) -> None:
        super().__init__(
            both(
                "Cần khóa gốc còn hiệu lực để ghi nhận việc khôi phục.",
                "Recording the restore needs the active root key.",
            )
        )


def end_recovery(
    site: Installation,
    log: LogToRestore,
    outcome: Outcome,
    consent: Consent,
    root_key: Path | None,
    save: Callable[[Outcome], object],
) -> Outcome:
    """
    Show what the receipts put back into the machine's verified archive *log*, and write it if the operator agrees.

    *save* keeps what a later run must tell her if this one is interrupted after its writing.
    """
    redis_url = site.stores.redis_url
    snapshot = read_unarchived(log, redis_url)
    if log.kept.position > outcome.kept:
        # An earlier run was interrupted after it had written its entries.
        return outcome.model_copy(update={"has_ended": True})

    def find_root() -> SigningKey | None:
        root = None if root_key is None else log.load_root_key(root_key)
        if root is None and not consent.without_root_key:
            raise RootKeyNeededError
        return root

    now_ms = WallClock().now_ms()
    collected = replace(consent.collected or Collected(), stop_at=outcome.stop_at)
    keys = site.home / "keys"
    ending = plan_ending(log, collected, snapshot.waiting, keys, find_root, outcome.reason, now_ms)
    heading = both("KẾ HOẠCH ĐƯA LẠI CÁC MỤC BỊ MẤT", "PLAN FOR THE LOST ENTRIES")
    for line in ("", heading, *describe_ending(ending)):
        echo(line)
    if not (consent.skips_questions or _confirm(has_silent=bool(ending.answers.find_silent()))):
        echo(both("Chưa ghi gì.", "Nothing was written."))
        return outcome
    names = office_names(log.rejudging.authentic)
    undone = [localised(describe_removal(names, event)) for event in ending.removals.undone]
    outcome = outcome.model_copy(
        update={
            "announced": ending.is_recorded,
            "undone_removals": undone,
            "silent": list(ending.answers.find_silent()),
        }
    )
    save(outcome)
    write_ending(ending, snapshot, redis_url, now_ms)
    keys_now = RestoredKeys.of(log)
    changes = {
        "has_ended": True,
        "lacks_staff_key": outcome.lacks_staff_key and not keys_now.has_staff_key,
        "lost_keys": [kid for kid in outcome.lost_keys if kid not in keys_now.kids],
    }
    return outcome.model_copy(update=changes)


def _confirm(*, has_silent: bool) -> bool:
    question = both(
        "Ghi theo kế hoạch này và mở trang? Biên nhận đến sau sẽ không đưa lại được nữa.",
        "Write this and open the site? Receipts that come later can no longer be put back.",
    )
    if has_silent:
        wait = both(
            "Còn cơ quan chưa trả lời; có thể bấm Enter để chờ thêm.",
            "Some offices have not answered; press Enter to wait for them.",
        )
        question = concat(wait, " ", question)
    try:
        return typer.confirm(localised(concat(question, " (y: ", both("có", "yes"), ")")), err=True)
    except typer.Abort:
        return False
