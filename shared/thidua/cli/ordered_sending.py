"""``thidua event send`` for several events: rehearse all of them, then send one after the other."""

import sys
from collections.abc import Iterator
from dataclasses import replace

import typer

from thidua.cli.answers import Exit, note, show
from thidua.cli.dry_run import PATIENCE_SECONDS, note_remarks, rehearsal_document, trial_lines
from thidua.cli.terminal import localised
from thidua.client.outbox_state import Item, State
from thidua.client.rehearsal import rehearse_events
from thidua.errors import RetryError
from thidua.language import both
lazy from thidua.client.outgoing import Outgoing
lazy from thidua.client.publisher_client import PublisherClient


def rehearse_or_exit(client: PublisherClient, events: list[Outgoing], *, as_json: bool) -> None:
    """End the command unless every event would be recorded. At a terminal, the review's questions need a yes."""
    try:
        rehearsal = rehearse_events(client, events, PATIENCE_SECONDS)
    except RetryError as error:
        note(error)
        note(
            both(
                "Chưa xét thử được nên chưa xếp sự kiện nào vào hộp gửi; hãy chạy lại lệnh này sau.",
                "The file could not be rehearsed, so nothing was queued; run this command again later.",
            )
        )
        raise typer.Exit(Exit.UNAVAILABLE) from None
    if not rehearsal:
        pairs = zip(events, rehearsal.trials, strict=True)
        lines = [line for event, trial in pairs if not trial for line in trial_lines(event, trial)]
        show({"dry_run": True, **rehearsal_document(events, rehearsal)}, lines, as_json=as_json)
        note_remarks(rehearsal)
        note(
            both(
                "Chưa gửi gì. Hãy sửa lỗi đầu tiên, vì các lỗi sau có thể do lỗi đó gây ra, rồi gửi lại tệp.",
                "Nothing was sent. Correct the first mistake, which may cause the others, and send the file again.",
            )
        )
        raise typer.Exit(Exit.REFUSED)
    note_remarks(rehearsal)
    if rehearsal.questions and sys.stdin.isatty() and sys.stderr.isatty():
        typer.confirm(localised(both("Vẫn gửi?", "Send nevertheless?")), abort=True, err=True)


def send_in_order(client: PublisherClient, events: list[Outgoing]) -> Iterator[Item]:
    """
    Send each event once the one before it is recorded, and yield their items up to the first that is not.

    The outbox never holds a later event, so no flush can send it past a refusal.
    """
    planned = client.outbox.preview(events, client.now(), origin=client.publisher.origin)
    for event, earlier in zip(events, planned, strict=True):
        # Only the whole file shows that an earlier version without an ID is a repeat.
        if earlier.state is State.RECORDED:
            item = client.confirmed(earlier)
        else:
            [item] = client.queue_all([event])
        if item.is_unsent:
            try:
                client.send_once(item.service)
            except RetryError as error:
                note(error)
        item = replace(client.outbox.item(item.n), is_repeat=earlier.is_repeat)
        yield item
        if item.state is not State.RECORDED:
            return


def note_unsent(count: int) -> None:
    note(
        both(
            f"Còn {count} sự kiện phía sau chưa gửi và không nằm trong hộp gửi. Hãy chạy lại lệnh này; dòng đã ghi không bị ghi lại.",
            f"Later events that were neither sent nor queued: {count}. Run this command again; no line is recorded twice.",
        )
    )
