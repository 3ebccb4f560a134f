"""Explanation of the corrections and withdrawals that affected a result, and of whether the result is outdated."""

from typing import Final

from services.reporting.read_models.filed_papers import outdated_results_and_papers
from services.reporting.read_models.log.corrections import (
    recorded_item_key,
    replaces_earlier_event_of_same_type,
)
from services.reporting.read_models.registry.changed_names import changed_names
from services.reporting.read_models.voting.outdated import outdated_results
from thidua.audit.internal_errors import UNEXPECTED_ERRORS
from thidua.contracts import EventData, service_of
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.units import CycleOpened
from thidua.contracts.withdrawal import Withdrawal
from thidua.words.codes import WORDS
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from services.tools.auditing.chain import Explanation
lazy from services.tools.auditing.facts import CycleEvents, RecordedEvent

_SERVICES_BY_RESULT: Final = {
    "award": {"units", "ballots"},
    "ranking": {"units"},
    "ballot": {"ballots"},
    "pledge": {"pledges"},
    "unit": {"units"},
}


def explain_corrections(
    facts: CycleEvents, chain: Explanation, kind: str, unit: str | None, title: str | None
) -> None:
    """
    Add to the explanation every correction and withdrawal that affects a result.

    Each is listed with its author, its reason and the event that it replaced. The argument *kind* is the kind
    of result, as passed to ``thidua explain``. The arguments *unit* and *title* name the result's unit and
    award, if it has them.
    """
    linked = [recorded for recorded in facts.history if recorded.position in chain.links]
    items = {recorded.position for recorded in linked}
    questions = {
        title,
        *(recorded.data.about for recorded in linked if isinstance(recorded.data, b.BallotOpened)),
    }
    # Earlier attempts at the same question concern the result too.
    ballots = {
        recorded.data.ballot
        for recorded in facts.history
        if (isinstance(recorded.data, b.BallotOpened) and recorded.data.about in questions)
        or (isinstance(recorded.data, b.TitleAgreed) and recorded.data.title in questions)
    }

    def is_about_result(original: RecordedEvent[EventData]) -> bool:
        data = original.data
        if original.event.subject != facts.cycle:
            return False
        if isinstance(data, u.ScoringClosed | u.CycleClosed):
            return kind != "pledge"
        return (
            service_of(data.TYPE) in _SERVICES_BY_RESULT[kind]
            and (unit is None or getattr(data, "unit", unit) in (unit, None))
            and getattr(data, "ballot", None) in {None, *ballots}
        )

    # Newest first, so that a correction in the chain brings in every earlier version of its item.
    for original, remedy in reversed(facts.replacements):
        if not (items & {original.position, remedy.position} or is_about_result(original)):
            continue
        items.add(original.position)
        author = remedy.event.source.rpartition("/")[2]
        if isinstance(remedy.data, Withdrawal):
            change, reason = "withdrawn", remedy.data.reason
        else:
            change, reason = "corrected", remedy.event.correction or ""
        does, done = WORDS["replaces"][change], WORDS["replaced"][change]
        chain.add_event(
            remedy,
            f"{author} {does.vi} mục {original.position}, lý do: {reason}",
            f"{author} {does.en} entry {original.position}, reason: {reason}",
        )
        chain.add_event(
            original,
            f"không còn hiệu lực: {done.vi} mục {remedy.position}",
            f"no longer in force: {done.en} entry {remedy.position}",
        )


def explain_superseded_events(facts: CycleEvents, chain: Explanation) -> None:
    """Add the earlier events that an event of the explanation replaced without being a correction, such as a first self-score."""
    following: dict[tuple[str, str], int] = {}
    for recorded in reversed(facts.events):
        if not replaces_earlier_event_of_same_type(type(recorded.data)):
            continue
        item = recorded.event.subject, recorded_item_key(recorded.data)
        if recorded.position not in chain.links and item in following:
            later = following[item]
            chain.add_event(
                recorded,
                f"không còn hiệu lực: đã có bản mới ở mục {later}",
                f"no longer in force: superseded by entry {later}",
            )
        if recorded.position in chain.links:
            following[item] = recorded.position


def flag_outdated_results(
    read: ReadSnapshot, facts: CycleEvents, chain: Explanation, *, is_log_sound: bool = True
) -> None:
    """
    Mark the outdated results in an explanation.

    For each one, also add the event that made it outdated. *is_log_sound* says that the log follows the rules,
    so that a failure to rebuild its papers is this program's.
    """
    by_position = {recorded.position: recorded for recorded in facts.history}
    # The filed papers report what the conference decided, although no decision rests on them.
    is_reported = any(
        service_of(one.data.TYPE) == "ballots"
        for one in facts.history
        if one.position in chain.links
    )
    try:
        results = outdated_results_and_papers(read, facts.cycle)
    except UNEXPECTED_ERRORS:
        if is_log_sound:
            raise
        # The papers rely on entries that a dishonest operator may have left out of an auditor's archive.
        results = outdated_results(read, facts.cycle)
        chain.add_finding(
            None,
            "không lập lại được văn bản đã nộp từ sổ này; hãy chạy thidua verify",
            "the filed papers cannot be rebuilt from this log; run thidua verify",
        )
    for result in results:
        if result.position in chain.links or (result.changes and is_reported):
            what, cause = (
                WORDS["outdated result"][result.kind],
                WORDS["outdated cause"][result.cause],
            )
            name = "".join(f" {part}" for part in (result.name, result.unit) if part)
            changes = "".join(f"; {change}" for change in result.changes)
            if result.since in by_position:
                chain.add_event(by_position[result.since], cause.vi, cause.en)
            chain.add_outdated_result(
                result.position,
                f"{what.vi}{name}: {cause.vi} (mục {result.since}){changes}",
                f"{what.en}{name}: {cause.en} (entry {result.since}){changes}",
            )


def note_changed_names(read: ReadSnapshot, facts: CycleEvents, chain: Explanation) -> None:
    """Add each name that changed after the year's first result, beside its former one."""
    if not any(isinstance(recorded.data, CycleOpened) for recorded in facts.history):
        return
    by_position = {recorded.position: recorded for recorded in facts.history}
    for change in changed_names(read, facts.cycle):
        if recorded := by_position.get(change.position):
            chain.add_event(
                recorded, "đổi tên sau khi có kết quả", "a name changed after the results"
            )
            chain.add_note(
                "change",
                recorded,
                f"{change.name} (trước là {change.former})",
                f"{change.name} (formerly {change.former})",
            )
