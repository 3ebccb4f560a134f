"""
The rules that every service applies to events that are entered from paper documents, usually on a unit's behalf.

An event that passes these rules is then decided by the ordinary rules of its type, as if the unit had
published it on the document's date. ``Event.rx`` keeps the real arrival time, on which timers depend.
"""

import dataclasses
import re
from datetime import datetime
from functools import partial
from typing import Any, Final, cast, get_args

from thidua.clock import local_day
from thidua.contracts import Event, EventData, Role, Scope, service_of
from thidua.contracts import ballots as b
from thidua.contracts import recording as r
from thidua.contracts import secret_ballots as s
from thidua.contracts import units as u
from thidua.contracts.remedies import REMEDIES, Remedy, withdrawn_event_data
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding.frozen import replace
from thidua.deciding.judge import (
    DerivedEvent,
    Judge,
    Judgement,
    Recorded,
    Refused,
    View,
    check_not_merged,
    stale_fault,
)
from thidua.deciding.key_offices import units_in_year, units_of_office
from thidua.deciding.recording_state import (
    REPLACES_RECORD,
    RecordingPermissions,
    SubmissionAuthor,
    UpheldDispute,
    affected_submission_keys,
    is_redating,
    note_files_and_answers,
    record_submission_authors,
    signer_code,
)
from thidua.deciding.registry import Frame, cycle_date_range
from thidua.deciding.rule_versions import (
    AUTHORITY_CORRECTS_ANY_RECORD_SINCE,
    CORRECTED_DATE_KEEPS_STEP_ORDER_SINCE,
    FORMER_OFFICE_NEEDS_FILE_SINCE,
    RECORD_NEEDS_STORED_FILE_SINCE,
    STATED_DATES_KEEP_STEP_ORDER_SINCE,
    UPHELD_DISPUTE_WITHDRAWS_RECORD_SINCE,
)
from thidua.deciding.steps import (
    ABOUT_THE_YEAR,
    latest_prerequisite,
    passed_step,
    removed_key,
    step_key,
    with_step,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.corrections import withdraws_later_type
from thidua_server.rules.upheld import Removal, derived_withdrawals, remove_as_authority

_FILE: Final = re.compile(r"[0-9a-f]{64}")
_FIRST_YEAR: Final = 1991
_PERSONAL_ACTS: Final = frozenset(
    {
        b.VoteCast,
        b.VoteCorrected,
        u.TypingErrorStated,
        b.TypingErrorConfirmed,
        *get_args(r.RecordingEvent),
    }
)
_SUBJECT_FIELDS: Final = ("unit", "nominee", "units", "nominees", "chosen", "marks", "yes", "no")
"""The fields that name the units about which an event decides."""


def with_on_behalf_recording[S](judge: Judge[S], remove: Removal | None = None) -> Judge[S]:
    """
    Return a service's decision rules (*judge*) extended to handle events that are entered on a unit's behalf.

    The service's cycle state must have the attribute ``frame``, the state that all services share. The
    argument *remove* carries out the withdrawal of a record whose dispute was upheld; by default, that waits
    until the authority could withdraw the record itself.
    """
    # The verifier pickles judges for its worker processes, so none of these functions may be a closure.
    remove = remove or partial(remove_as_authority, judge)
    verdict = None
    if judge.verdict is not None:
        without_consequences = dataclasses.replace(judge, judge=judge.verdict)
        verdict = partial(_validate_with_on_behalf_rules, without_consequences, remove)
    return dataclasses.replace(
        judge,
        judge=partial(_validate_with_on_behalf_rules, judge, remove),
        verdict=verdict,
        evolve=partial(_apply_event_with_on_behalf_state, judge),
        due=partial(_due_events, judge, remove),
        parsed_event_types=judge.parsed_event_types
        | {r.DisputeAnswered, u.EvidenceStoredV2, u.EvidenceDeleted},
    )


def is_file_hash(document: str | None) -> bool:
    """Return whether an event's ``document`` attribute is a file hash, as opposed to a paper document's number and date."""
    return document is not None and _FILE.fullmatch(document) is not None


def is_recordable(data: EventData) -> bool:
    """
    Return whether events of this type may be entered from a paper document.

    Events about keys, secret ballots and individual votes never may.
    """
    kind = type(data)
    if data.SCOPE is Scope.REGISTRY:
        remedy = REMEDIES.get(kind)
        is_decision = isinstance(remedy, Remedy) and (remedy.correctable or "basis" in dict(data))
        return is_decision and not {"kid", "commitment"} & kind.model_fields.keys()
    is_secret = isinstance(data, s.SecretBallotsEvent) or (
        isinstance(data, b.BallotOpened) and data.mode == "secret"
    )
    return not is_secret and kind not in _PERSONAL_ACTS


def units_concerned(data: EventData) -> set[str]:
    """Return the units about which the event decides. For a withdrawal, the withdrawn event is examined."""
    item = (withdrawn_event_data(data) if isinstance(data, Withdrawal) else None) or data
    values = (getattr(item, name, None) for name in _SUBJECT_FIELDS)
    codes = (
        code
        for value in values
        for code in (value if isinstance(value, tuple | dict) else (value,))
    )
    return {code for code in codes if isinstance(code, str)}


def is_event_about_unit(data: EventData, unit: str) -> bool:
    """Return whether the event concerns *unit*."""
    return unit in units_concerned(data)


def _validate_with_on_behalf_rules(
    inner: Judge[Any], remove: Removal, event: Event, view: View[Any], rx: datetime
) -> Judgement:
    is_cycle = event.data.SCOPE is Scope.CYCLE
    if withdraws_later_type(event.data, view.version):
        # A release that lacks the type cannot read the item either, so no check may depend on it.
        event = event._replace(data=event.data.model_copy(update={"item": {}}))
    if event.onbehalfof is None and event.stated is None and event.document is None:
        if is_cycle and view.cycle(event.subject).frame.recording.replaces_record(event):
            event = event._replace(correction=REPLACES_RECORD)
        judgement, data = inner.judge(event, view, rx), event.data
        is_upheld = isinstance(data, r.DisputeAnswered) and data.outcome == "upheld"
        if (
            is_upheld
            and isinstance(judgement, Recorded)
            and view.version >= UPHELD_DISPUTE_WITHDRAWS_RECORD_SINCE
        ):
            answer = cast("r.DisputeAnswered", data)
            upheld = {answer.record: UpheldDispute(event.hash, answer.reason)}
            return Recorded(
                derived_withdrawals(inner.service, remove, upheld, view, event.subject, rx)
            )
        return judgement
    if refusal := _check_paper_record_attributes(event, view, rx):
        return refusal
    if not is_cycle:
        # The registry's events carry their own dates, so the stated date is only a label there.
        return stale_fault(event.day, _FIRST_YEAR, view.version) or inner.judge(event, view, rx)
    frame = view.cycle(event.subject).frame
    if (
        refusal := stale_fault(event.day, frame.year, view.version)
        or (_check_paper_record(event, event.onbehalfof, frame, view) if event.onbehalfof else None)
        or _check_stated_date(event, view, frame)
    ):
        return refusal
    acted = (
        event._replace(source=f"/units/{event.onbehalfof}", signer=event.source)
        if event.onbehalfof
        else event
    )
    judgement = inner.judge(acted, view, event.effective)
    if isinstance(judgement, Refused):
        return judgement
    # Last, because the type's own rule may ask to withdraw the later step, as by reopening the scoring.
    if refusal := _check_corrected_date(event, view, frame):
        return refusal
    return Recorded(tuple(replace(derived, stated=event.stated) for derived in judgement.follows))


def _check_paper_record_attributes(event: Event, view: View[Any], rx: datetime) -> Refused | None:
    """
    Check the attributes of an event that is entered from a paper document.

    Its type must allow this, its signer must exist, and it must name a source document and a date that is not
    in the future.
    """
    data, unit, today = event.data, event.onbehalfof, local_day(rx)
    is_own_vote = isinstance(data, b.WrittenOpinionReceived) and data.member == unit
    if not is_recordable(data) or is_own_vote or (unit and data.SCOPE is Scope.REGISTRY):
        return Refused(Code.NOT_RECORDABLE, {"given": data.word()})
    registry, signer = view.registry(event.subject), signer_code(event.source)
    is_authority = event.source == f"/authorities/{registry.authority}"
    if not is_authority:
        if unit is None or not event.source.startswith("/units/") or signer == registry.authority:
            return Refused(Code.GRANT_REQUIRED, {"recorder": signer, "unit": unit or signer})
        if refusal := check_not_merged(event._replace(onbehalfof=None), registry, today):
            return refusal
        if signer not in registry.units or not registry.units[signer].exists(today):
            return Refused(Code.UNIT_UNKNOWN, {"given": signer, "date": str(today)})
    if event.stated is None or event.document is None:
        return Refused(Code.SOURCE_REQUIRED)
    if event.stated > today:
        facts = {"given": str(event.stated), "expected": Phrase.DAY_OR_EARLIER(today)}
        return Refused(Code.DATE_INVALID, facts)
    return None


def _check_paper_record(event: Event, unit: str, frame: Frame, view: View[Any]) -> Refused | None:
    """
    Check that the signer may enter this event on behalf of *unit*.

    The signer needs permission for that unit. The event may replace only data that the same signer entered on
    a unit's behalf. From judge version 4, the authority may put any record right.
    """
    recorder, data, recording = signer_code(event.source), event.data, frame.recording
    is_current, is_unit = (
        view.version >= AUTHORITY_CORRECTS_ANY_RECORD_SINCE,
        event.source.startswith("/units/"),
    )
    authors = [recording.authors.get(key) for key in affected_submission_keys(data)]
    if is_current and authors and _repeats_withdrawn_step(data, authors[0], recording):
        authors[0] = None
    is_remedy = event.correction is not None or isinstance(data, Withdrawal)
    if is_current and not is_unit and _puts_record_right(event, authors, recording):
        return _check_source_file(event, frame, view)
    if (recorder, unit) not in recording.grants:
        return Refused(Code.GRANT_REQUIRED, {"recorder": recorder, "unit": unit})
    if refusal := _check_source_file(event, frame, view):
        return refusal
    for author in authors:
        if author is not None and author.recorder is None:
            return Refused(Code.SUBMITTED_BY_UNIT, {"unit": author.unit})
    if (is_remedy and authors and authors[0] is None) or any(
        author is not None and author.recorder != recorder for author in authors
    ):
        return Refused(Code.NOT_OWN_RECORD, {"recorder": recorder})
    return None


def _check_source_file(event: Event, frame: Frame, view: View[Any]) -> Refused | None:
    """Require a stored file as the source of a record about the recorder's own unit, which is a conflict of interest."""
    concerned = units_concerned(event.data)
    if event.source.startswith("/units/"):
        own = sorted(concerned & {signer_code(event.source)})
    elif view.version >= FORMER_OFFICE_NEEDS_FILE_SINCE:
        own = units_in_year(view.registry(event.subject), frame, concerned, event.kid)
    else:
        own = units_of_office(view.registry(event.subject), concerned, event.kid)
    if not own:
        return None
    is_stored = (
        any(file == event.document for _, file in frame.recording.files)
        if view.version >= RECORD_NEEDS_STORED_FILE_SINCE
        else is_file_hash(event.document)
    )
    return None if is_stored else Refused(Code.SOURCE_FILE_REQUIRED, {"unit": own[0]})


def _repeats_withdrawn_step(
    data: EventData, author: SubmissionAuthor | None, recording: RecordingPermissions
) -> bool:
    """Return whether *data* enters anew a step that is out of force. Only a unit's own submission stays reserved to it."""
    if author is None or isinstance(data, Withdrawal) or step_key(data) in recording.steps:
        return False
    return author.recorder is not None or Role.MEMBER not in data.ROLES


def _puts_record_right(
    event: Event, authors: list[SubmissionAuthor | None], recording: RecordingPermissions
) -> bool:
    """Return whether *event* corrects, replaces or withdraws only what was entered on a unit's behalf."""
    replaced = [author for author in authors if author is not None]
    if replaced and all(author.recorder is not None for author in replaced):
        return True
    # A recorded report is in force again once the unit has withdrawn its own, although the unit acted last.
    removed = removed_key(event.data)
    step = recording.steps.get(removed or step_key(event.data))
    is_record = step is not None and step.is_dated_by_record and step.signed is None
    is_remedy = removed is not None or event.correction is not None
    return (is_record and is_remedy) or is_redating(recording, event)


def _check_stated_date(event: Event, view: View[Any], frame: Frame) -> Refused | None:
    """Refuse a stated date that precedes a step on which the event depends, or the year that it describes."""
    data, steps = event.data, frame.recording.steps
    own = steps.get(step_key(data))
    if view.version < STATED_DATES_KEEP_STEP_ORDER_SINCE or (
        own is not None and own.day == event.day
    ):
        return None
    first, _ = cycle_date_range(view.registry(event.subject), frame)
    expected = None
    if data.word() in ABOUT_THE_YEAR and event.day < first:
        expected = Phrase.DAY_OR_LATER(first)
    if (latest := latest_prerequisite(steps, data)) and event.day < latest[0]:
        expected = Phrase.DAY_OF_STEP_OR_LATER(*latest)
    if expected is None:
        return None
    return Refused(Code.DATE_INVALID, {"given": str(event.day), "expected": expected})


def _check_corrected_date(event: Event, view: View[Any], frame: Frame) -> Refused | None:
    """Refuse a corrected date that passes a step which depends on the event."""
    if event.correction is None or view.version < CORRECTED_DATE_KEEPS_STEP_ORDER_SINCE:
        return None
    passed = passed_step(frame.recording.steps, event)
    if passed is None:
        return None
    expected = Phrase.DAY_OF_STEP_OR_EARLIER(passed.later_day, passed.later[0])
    return Refused(Code.DATE_INVALID, {"given": str(event.day), "expected": expected})


def _apply_event_with_on_behalf_state(inner: Judge[Any], cycle: Any, event: Event) -> Any:
    if event.subject != cycle.frame.subject:
        return inner.evolve(cycle, event)
    data, recording = event.data, cycle.frame.recording
    updated = note_files_and_answers(recording, event)
    if service_of(data.TYPE) == inner.service and Role.SERVICE not in data.ROLES:
        if recording.replaces_record(event):
            event = event._replace(correction=REPLACES_RECORD)
        updated = record_submission_authors(updated, event)
        if is_recordable(data) or isinstance(data, Withdrawal):
            updated = replace(updated, steps=with_step(recording.steps, event))
    elif isinstance(data, u.RankingConsolidatedV3) and type(data) in inner.parsed_event_types:
        updated = replace(updated, steps=with_step(recording.steps, event))
    if updated is not recording:
        cycle = replace(cycle, frame=replace(cycle.frame, recording=updated))
    return inner.evolve(cycle, event)


def _due_events(
    inner: Judge[Any], remove: Removal, view: View[Any], subject: str, rx: datetime
) -> tuple[DerivedEvent, ...]:
    is_cycle = "/" in subject and view.version >= UPHELD_DISPUTE_WITHDRAWS_RECORD_SINCE
    upheld = view.cycle(subject).frame.recording.upheld if is_cycle else {}
    return inner.due(view, subject, rx) or (
        derived_withdrawals(inner.service, remove, upheld, view, subject, rx) if upheld else ()
    )
