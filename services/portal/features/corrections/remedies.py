"""
Tasks that correct or withdraw a recorded event.

They are generated from the table that lists, for each event type, how a mistake can be fixed (its remedies).
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from services.portal.core.desk.remedy_labels import correction_task_label
from services.portal.core.desk.represented_tasks import tasks_on_behalf_of_unit
from services.portal.core.desk.tasks import OriginalEvent, Task
from services.portal.core.forms.field_specs import FieldSpec, field_specs
from services.portal.core.ledger.dry_run import try_event
from services.reporting.read_models.log.corrections import latest_event_per_item, recorded_item_key
from thidua.contracts import Event, EventData, Role, service_of, taken_by
from thidua.contracts.declared import ABOUT
from thidua.contracts.remedies import (
    REMEDIES,
    Bilingual,
    Remedy,
    identifying_fields,
    withdrawing_service,
)
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding.offers import TEXT, Offer
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import Ledger, LiveLedger
lazy from thidua.deciding import Refused

_CORRECT: Final = "dinh-chinh"
_WITHDRAW: Final = "rut-lai"
_COMPUTED_FIELDS: Final = frozenset({"reward", "rulebook"})
_WITHDRAWALS: Final = {
    (service_of(kind.TYPE), kind.SCOPE): kind for kind in Withdrawal.__subclasses__()
}


def supports_corrections(ledger: Ledger, kind: type[EventData]) -> bool:
    """Return whether the active decision rules for events of type *kind* accept corrections and withdrawals."""
    return ledger.folds[service_of(kind.TYPE) or ""].view().version >= Withdrawal.SINCE


def find_correction_task(desk_request: DeskRequest, live: LiveLedger, name: str) -> Task | None:
    """Return the correcting or withdrawing task with this name, or ``None`` if its event is no longer in force."""
    action, _, number = name.partition(".")
    is_remedy = action in {_CORRECT, _WITHDRAW} and number.isdecimal()
    event = live.recorded_event(int(number)) if is_remedy else None
    if event is None:
        return None
    latest = {
        row["item"]: row["position"]
        for row in latest_event_per_item(desk_request.read, event.subject)
    }
    # The read models may lag behind the archive, in which case the event is newer than all that they know.
    if int(number) <= desk_request.read.position and latest.get(
        recorded_item_key(event.data)
    ) != int(number):
        return None
    return next(
        (
            task
            for task in _correction_and_withdrawal_tasks(desk_request, int(number), event)
            if task.name == name
        ),
        None,
    )


def find_later_correction(desk_request: DeskRequest, live: LiveLedger, name: str) -> Task | None:
    """Return the task that corrects the version in force, if the correcting task *name* is about an earlier one."""
    action, _, number = name.partition(".")
    event = live.recorded_event(int(number)) if action == _CORRECT and number.isdecimal() else None
    if event is None:
        return None
    for row in latest_event_per_item(desk_request.read, event.subject):
        if row["item"] == recorded_item_key(event.data) and row["position"] > int(number):
            return find_correction_task(desk_request, live, f"{_CORRECT}.{row['position']:08}")
    return None


def find_blocking_refusal(desk_request: DeskRequest, task: Task) -> Refused | None:
    """
    Return the refusal that a correction or withdrawal would receive now, or ``None`` if it is possible.

    The dry run uses a placeholder reason and the original event's values.
    """
    offer, reason = task.offer, TEXT if task.is_correction else None
    attributes = {"correction": reason}
    if task.represented and task.original:
        source = {"document": task.original.document, "stated": task.original.stated}
        attributes |= {"onbehalfof": task.onbehalfof, **source}
    refused = try_event(
        desk_request.ledger, task.source, offer.subject, offer.data, desk_request.now, **attributes
    ).refused
    # Some judges refuse a correction that changes nothing, which the user is about to put right.
    is_unchanged = task.is_correction and refused is not None and refused.code is Code.ALREADY_DONE
    return None if is_unchanged else refused


@dataclass(frozen=True, slots=True)
class CorrectionOption:
    """A correction or withdrawal that the user's roles allow, with the refusal that currently blocks it, if any."""

    task: Task
    label: Bilingual
    refused: Refused | None

    @property
    def is_blocked(self) -> bool:
        """
        Whether the correction or withdrawal would be refused whatever the user enters.

        Other refusals of a correction depend on its values, so different values may resolve them.
        """
        return self.refused is not None and (
            not self.task.is_correction
            or self.refused.code in {Code.CYCLE_CLOSED, Code.STATE_FORBIDS}
        )

    @property
    def stage_to_reopen(self) -> str | None:
        """What the authority must reopen before the event can be corrected or withdrawn: ``year``, ``scoring`` or ``None``."""
        if self.refused is None:
            return None
        if self.refused.code is Code.CYCLE_CLOSED:
            return "year"
        return (
            "scoring" if self.refused.facts.get("needed") == Phrase.SCORING_REOPENED_FIRST else None
        )


def correction_options(
    desk_request: DeskRequest, position: int, event: Event
) -> list[CorrectionOption]:
    """Return the options to correct and to withdraw a recorded event, limited to those that the user's roles allow."""
    found = (
        CorrectionOption(
            task, correction_task_label(task), find_blocking_refusal(desk_request, task)
        )
        for task in _correction_and_withdrawal_tasks(desk_request, position, event)
    )
    return [
        choice
        for choice in found
        if choice.refused is None or choice.refused.code is not Code.ROLE_REQUIRED
    ]


def superseding_tasks(desk_request: DeskRequest, event: Event) -> list[Task]:
    """Return the user's regular tasks whose event would replace *event*, which is another way to fix a mistake in it."""
    remedy = REMEDIES.get(type(event.data))
    if not isinstance(remedy, Remedy):
        return []
    words, key = {kind.word() for kind in remedy.superseded_by}, identifying_fields(event.data)
    candidates = desk_request.tasks(desk_request.now, event.subject)
    if event.onbehalfof and event.source == desk_request.source:
        represented = (
            desk_request.ledger,
            desk_request.source,
            event.subject,
            event.onbehalfof,
            desk_request.now,
        )
        candidates = tasks_on_behalf_of_unit(*represented) or candidates
    return [
        task
        for task in candidates
        if task.event_name in words
        and task.offer.subject == event.subject
        and all(
            str(value) == key[name]
            for name, value in task.offer.data
            if name in key and name not in task.offer.asked
        )
    ]


def _correction_and_withdrawal_tasks(
    desk_request: DeskRequest, position: int, event: Event
) -> Iterator[Task]:
    data, kind = event.data, type(event.data)
    remedy = REMEDIES.get(kind)
    if (
        not isinstance(remedy, Remedy)
        or not ABOUT[data.TYPE].is_task
        or not supports_corrections(desk_request.ledger, kind)
    ):
        return
    original = OriginalEvent(
        position, data, event.document, str(event.stated) if event.stated else None
    )
    # The recorder of a record changes it in the same capacity.
    is_own_record = event.document is not None and event.source == desk_request.source
    represented = (event.onbehalfof or desk_request.code) if is_own_record else None
    version = desk_request.ledger.folds[service_of(kind.TYPE) or ""].version()
    if remedy.correctable and version >= remedy.correctable_since:
        accepted = taken_by(data, version)
        asked = frozenset(
            shape.name
            for shape in field_specs(type(accepted))
            if shape.name not in remedy.key and _is_field_editable(shape)
        )
        yield Task(
            f"{_CORRECT}.{position:08}",
            desk_request.source,
            Offer(accepted, event.subject, asked),
            None,
            original,
            represented=represented,
        )
    if remedy.withdrawn_by:
        withdrawal = _WITHDRAWALS[withdrawing_service(kind), kind.SCOPE](
            event=data.word(), item=identifying_fields(data), reason=TEXT
        )
        offer = Offer(withdrawal, event.subject, frozenset({"reason"}))
        if (
            desk_request.source.startswith("/authorities/")
            and Role.AUTHORITY in remedy.withdrawn_by
        ):
            represented = None
        yield Task(
            f"{_WITHDRAW}.{position:08}",
            desk_request.source,
            offer,
            None,
            original,
            represented=represented,
        )


def _is_field_editable(shape: FieldSpec) -> bool:
    return shape.kind != "secret" and not shape.is_internal and shape.name not in _COMPUTED_FIELDS
