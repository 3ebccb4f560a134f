"""``thidua event send --dry-run``: the trial of one event, or the rehearsal of several."""

from collections.abc import Iterator
from dataclasses import asdict
from typing import Any, Final

from thidua.cli.answers import Exit, note, show
from thidua.client.rehearsal import Derived, Rehearsal, rehearse_events
from thidua.client.trial import try_event
from thidua.contracts import EventData
from thidua.language import both, concat, join
lazy from thidua.client.outgoing import Outgoing
lazy from thidua.client.publisher_client import PublisherClient
lazy from thidua.client.rehearsal import Trial
lazy from thidua.contracts.units import RankingConsolidatedV3

PATIENCE_SECONDS: Final = 30.0
"""How long a command waits for the site to catch up with the log."""
_LABELS: Final = {
    "would-be-recorded": both("sẽ được ghi", "would be recorded"),
    "would-be-refused": both("sẽ bị từ chối", "would be refused"),
    "valid-locally": both("đúng mẫu", "valid locally"),
}


def try_events(client: PublisherClient, events: list[Outgoing], *, as_json: bool) -> int:
    """Try the events, print the answers and what was not checked, and return the exit code."""
    if len(events) == 1:
        rehearsal = Rehearsal((try_event(client, events[0]),))
    else:
        rehearsal = rehearse_events(client, events, PATIENCE_SECONDS)
    trials = rehearsal.trials
    lines = [line for pair in zip(events, trials, strict=True) for line in trial_lines(*pair)]
    lines += [line for derived in rehearsal.derived for line in derived_lines(derived)]
    show({"dry_run": True, **rehearsal_document(events, rehearsal)}, lines, as_json=as_json)
    note_remarks(rehearsal)
    for text in dict.fromkeys(text for trial in trials for text in trial.not_checked):
        note(concat(both("Chưa kiểm tra", "Not checked"), ": ", text))
    note(
        both(
            "Chỉ xét thử: sổ và hộp gửi không thay đổi.",
            "Only a trial: the log and the outbox are unchanged.",
        )
    )
    if any(trial.state == "valid-locally" for trial in trials):
        return Exit.NOT_CHECKED
    if rehearsal:
        return Exit.GOOD
    return Exit.PARTLY if any(trials) and not rehearsal.obstacles else Exit.REFUSED


def rehearsal_document(events: list[Outgoing], rehearsal: Rehearsal) -> dict[str, Any]:
    """Return a rehearsal for JSON output."""
    return {
        "events": [
            {"id": event.id, "type": event.type, "subject": event.subject, **asdict(trial)}
            for event, trial in zip(events, rehearsal.trials, strict=True)
        ],
        "derived": [{**one._asdict(), "data": _as_json(one.data)} for one in rehearsal.derived],
        "obstacles": rehearsal.obstacles,
        "questions": rehearsal.questions,
        "information": rehearsal.information,
    }


def trial_lines(event: Outgoing, trial: Trial) -> Iterator[str]:
    yield join("\t", [_LABELS[trial.state], event.id, event.type, event.subject])
    if trial.reason:
        yield concat("\t", join(": ", filter(None, [trial.code, trial.reason])))


def note_remarks(rehearsal: Rehearsal) -> None:
    """Print what the desk's review would say."""
    for label, texts in (
        (both("Cần xử lý trước", "Obstacle"), rehearsal.obstacles),
        (both("Hãy kiểm tra", "Please check"), rehearsal.questions),
        (both("Lưu ý", "Note"), rehearsal.information),
    ):
        for text in texts:
            note(concat(label, ": ", text))


def derived_lines(derived: Derived) -> Iterator[str]:
    yield join("\t", [both("sẽ phát sinh", "would follow"), derived.type, derived.subject])
    if isinstance(derived.data, RankingConsolidatedV3):
        for row in derived.data.rows:
            yield f"\t{row.rank}\t{row.unit}\t{row.total}"


def _as_json(data: object) -> object:
    return data.model_dump(mode="json") if isinstance(data, EventData) else data
