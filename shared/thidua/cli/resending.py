"""The rehearsal and the question that precede ``thidua outbox flush --resend``."""

from contextlib import suppress

import typer

from thidua.cli.answers import Exit, note
from thidua.cli.dry_run import PATIENCE_SECONDS, derived_lines, note_remarks
from thidua.cli.terminal import localised
from thidua.client.lost_events import SETTLES, settles_figures
from thidua.client.rehearsal import NotRehearsedError, Rehearsal, rehearse_lost
from thidua.language import both, concat
lazy from thidua.client.outbox_state import Item
lazy from thidua.client.publisher_client import PublisherClient


def review_resending(client: PublisherClient, items: list[Item]) -> None:
    """Exit if a lost event would be refused, because it could then not be resent later. Ask before a closing."""
    rehearsal = Rehearsal(())
    # An older site has no rehearsals.
    with suppress(NotRehearsedError):
        rehearsal = rehearse_lost(client, items, PATIENCE_SECONDS)
    for item, trial in zip(items, rehearsal.trials, strict=False):
        if not trial:
            note(concat(f"{item.id}: {trial.code}: ", trial.reason))
            note(
                both(
                    "Chưa gửi lại sự kiện nào. Hãy chạy lại khi điều kiện trên đã có, hoặc dùng --give-up.",
                    "Nothing was resent. Run this again once that condition holds, or use --give-up.",
                )
            )
            raise typer.Exit(Exit.REFUSED)
    if not any(map(settles_figures, items)):
        return
    for line in (line for derived in rehearsal.derived for line in derived_lines(derived)):
        note(line)
    note_remarks(rehearsal)
    note(SETTLES)
    question = both(
        "Số liệu đã đúng như trước khi mất?", "Are the figures as they were before the loss?"
    )
    if not typer.confirm(localised(question), err=True):
        raise typer.Exit(Exit.REFUSED)
