"""``thidua event send --dry-run``: the trial of a file's events."""

from dataclasses import asdict, replace
from typing import Final

from thidua.cli.answers import Exit, note, show
from thidua.client.trial import try_event
from thidua.language import both, concat, join
lazy from thidua.client.outgoing import Outgoing
lazy from thidua.client.publisher_client import PublisherClient

_LABELS: Final = {
    "would-be-recorded": both("sẽ được ghi", "would be recorded"),
    "would-be-refused": both("sẽ bị từ chối", "would be refused"),
    "valid-locally": both("đúng mẫu", "valid locally"),
}
_EARLIER_EVENTS: Final = both(
    "ảnh hưởng của các sự kiện đứng trước trong tệp, vì mỗi sự kiện được xét riêng",
    "the effect of the file's earlier events, because each is tried alone",
)


def try_events(client: PublisherClient, events: list[Outgoing], *, as_json: bool) -> int:
    """Try each event, print the answers and what was not checked, and return the exit code."""
    for event in events:
        # A used ID rejects the whole file, also while the server is unreachable.
        client.outbox.check_queueable(event)
    trials = [try_event(client, event) for event in events]
    trials[1:] = [
        replace(trial, not_checked=(*trial.not_checked, _EARLIER_EVENTS)) for trial in trials[1:]
    ]
    documents = []
    lines = []
    for event, trial in zip(events, trials, strict=True):
        documents.append(
            {"id": event.id, "type": event.type, "subject": event.subject, **asdict(trial)}
        )
        lines.append(join("\t", [_LABELS[trial.state], event.id, event.type, event.subject]))
        if trial.reason:
            lines.append(concat("\t", join(": ", filter(None, [trial.code, trial.reason]))))
    show({"dry_run": True, "events": documents}, lines, as_json=as_json)
    for text in dict.fromkeys(text for trial in trials for text in trial.not_checked):
        note(concat(both("Chưa kiểm tra", "Not checked"), ": ", text))
    note(
        both(
            "Chỉ xét thử: sổ và hộp gửi không thay đổi.",
            "Only a trial: the log and the outbox are unchanged.",
        )
    )
    states = {trial.state for trial in trials}
    if "valid-locally" in states:
        return Exit.NOT_CHECKED
    if states == {"would-be-recorded"}:
        return Exit.GOOD
    if states == {"would-be-refused"}:
        return Exit.REFUSED
    return Exit.PARTLY
