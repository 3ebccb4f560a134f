"""
The base for hand-written forms whose input becomes a batch of events, some of them on behalf of other units.

Which fields a form has depends on the outcome of its earlier events, so parsing and building the batch are
interleaved.
"""

from __future__ import annotations

from datetime import date
from functools import cached_property
from typing import TYPE_CHECKING, Any, Final

from services.ballots import queries as ballots
from services.portal.core.desk.request_context import SANDBOX_TIME, submission_time
from services.portal.core.forms.field_specs import FieldSpec
from services.portal.core.forms.form_parsing import FieldError, format_input, parse_form
from services.portal.core.forms.forms import Field, Option
from services.portal.core.signing.batch_plan import EventBatchPlan
from thidua.clock import format_instant, local_day, start_of_local_day
from thidua.contracts.recording import RecordingGranted
from thidua.refusals import Code
from thidua.words.fields import FieldWords

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.forms.field_specs import Kind
    from services.portal.core.forms.form_parsing import FormInput
    from thidua.contracts import EventData
    from thidua.deciding import Refused

MAX_LINE: Final = 300
"""The length of a name or a citation in an event."""
_MAX_COUNT: Final = 1000


class PaperRecordForm:
    """
    The state of one request to a form that enters events from paper documents: its input, errors and prepared events.

    ``errors`` maps field names to messages in the page's language. Once there is an error, no further event
    is prepared, because it could depend on the one that failed. ``day`` and ``document`` identify the paper
    source, and are attached to every event that is entered on a unit's behalf.
    """

    def __init__(self, request: DeskRequest, cycle: str, typed: FormInput) -> None:
        self.request, self.cycle, self.typed = request, cycle, dict(typed)
        self.formatter = request.formatter.for_cycle(cycle)
        self.errors: dict[str, str] = {}
        self.day: date | None = None
        self.document: str | None = None
        self.document_field = ""
        at = submission_time(request, typed)
        if isinstance(at, FieldError):
            self.add_field_error(*at)
        self.plan = EventBatchPlan(request, None if isinstance(at, FieldError) else at)

    @property
    def is_authority(self) -> bool:
        """Whether the signer is the cycle's authority."""
        return self.request.source == f"/authorities/{self.cycle.partition('/')[0]}"

    @property
    def year_end_state(self) -> ballots.YearEndState:
        """The state of the cluster's conference and award proposals, including the effect of the events prepared so far."""
        is_stated = self.day is not None and self.request.code not in self._cluster_officers
        at = start_of_local_day(self.day) if self.day and is_stated else self.plan.at
        return ballots.YearEndState(self.plan.ledger.folds[ballots.JUDGE.service], self.cycle, at)

    @cached_property
    def _cluster_officers(self) -> tuple[str, ...]:
        state = self.request.ledger.folds[ballots.JUDGE.service]
        return ballots.YearEndState(state, self.cycle, self.plan.at).officers

    def can_act_for(self, unit: str, cycle: str | None = None) -> bool:
        """
        Return whether the user may submit events in the name of *unit*.

        The user must be that unit, have permission to act on its behalf, or be the authority, which can give
        itself that permission.
        """
        grants = self.plan.ledger.shared_cycle_state(cycle or self.cycle).recording.grants
        code = self.request.code
        return self.is_authority or unit == code or (code, unit) in grants

    def plan_recording_permission(
        self, field: str, units: Sequence[str], cycle: str | None = None
    ) -> None:
        """If the user is the authority, add an event that permits it to act on behalf of those *units* for which it cannot yet."""
        subject, code = cycle or self.cycle, self.request.code
        grants = self.plan.ledger.shared_cycle_state(subject).recording.grants
        missing = tuple(unit for unit in units if (code, unit) not in grants)
        if self.is_authority and missing:
            self.plan_event(field, RecordingGranted(recorder=code, units=missing), cycle=subject)

    def plan_event(
        self,
        field: str,
        data: EventData,
        unit: str | None = None,
        *,
        cycle: str | None = None,
        correction: str | None = None,
    ) -> bool:
        """
        Add an event to the batch in the name of *unit* (by default the user), and return whether it was added.

        If the event would be refused, the reason is shown as an error on the form field *field*.
        """
        attributes = {"correction": correction}
        if unit is not None and unit != self.request.code:
            self.plan_recording_permission(field, (unit,), cycle)
            attributes |= {"onbehalfof": unit, "document": self.document, "stated": str(self.day)}
        if self.errors:
            return False
        # Only missing events are planned, so an identical event in the log belongs to an earlier occasion.
        occasion = str(self.request.ledger.position)
        refused = self.plan.add(cycle or self.cycle, data, attributes=attributes, occasion=occasion)
        if refused is not None:
            needs_file = refused.code is Code.SOURCE_FILE_REQUIRED
            self.errors[self.document_field if needs_file else field] = self.explain_refusal(
                refused
            )
        return refused is None

    def explain_refusal(self, refused: Refused) -> str:
        """Return the explanation of a refusal in the page's language."""
        return self.formatter.explain_refusal({"code": refused.code, "facts": refused.facts})[
            "detail"
        ]

    def add_field_error(self, field: str, vi: str, en: str) -> None:
        """Attach an error message to a form field, unless the field already has one."""
        self.errors.setdefault(field, self.formatter.t(vi, en))

    def prefill(self, field: str, *values: str) -> None:
        """Set the initial values of a form field, unless the request already contains values for it."""
        self.typed.setdefault(field, values)

    def raw_input(self, field: str) -> str:
        """Return the unparsed input of *field*."""
        return "".join(self.typed.get(field, ())).strip()

    def is_ticked(self, field: str) -> bool:
        """Return whether a checkbox is ticked."""
        return "yes" in self.typed.get(field, ())

    def parse_field(self, field: str, kind: Kind, *, required: bool = False) -> Any:
        """Return the parsed value of *field*, or ``None`` if it is blank or invalid."""
        parsed = parse_form([FieldSpec(field, kind, FieldWords("", ""))], self.typed)
        for error in parsed.faults:
            self.add_field_error(*error)
        if required and field not in parsed.data:
            self.add_field_error(field, "Cần điền mục này.", "This has to be filled in.")
        return parsed.data.get(field)

    def parse_text(
        self, field: str, limit: int = MAX_LINE, *, required: bool = False
    ) -> str | None:
        """Return the text of *field*, which may have up to *limit* characters."""
        text: str | None = self.parse_field(field, "text", required=required)
        if text is None or len(text) <= limit:
            return text
        self.add_field_error(
            field, f"Dài quá {limit} ký tự.", f"This is longer than {limit} characters."
        )
        return None

    def parse_vote_count(self, field: str) -> int | None:
        """Return the number of votes in *field*."""
        number: int | None = self.parse_field(field, "whole")
        if number is None or 0 <= number <= _MAX_COUNT:
            return number
        self.add_field_error(
            field, "Số phiếu chưa đúng.", "This is not a possible number of votes."
        )
        return None

    def parse_past_date(self, field: str) -> date | None:
        """Return the required date in *field*, which cannot be in the future."""
        text = self.parse_field(field, "day", required=True)
        today = local_day(self.plan.at)
        day = None if text is None else date.fromisoformat(text)
        if day is None or day <= today:
            return day
        self.add_field_error(field, "Ngày này chưa đến.", "This day has not come yet.")
        return None

    def build_field(
        self,
        name: str,
        kind: str,
        label: str,
        hint: str = "",
        *,
        required: bool = True,
        options: Mapping[str, str] | None = None,
    ) -> Field:
        """Return a form field with its submitted value and its error, ready for the template."""
        typed = self.typed.get(name, ())
        if kind == "yes":
            typed = ("yes",) if self.is_ticked(name) else ()
        choices = tuple(Option(code, text, code in typed) for code, text in (options or {}).items())
        error = self.errors.get(name, "")
        return Field(name, kind, label, hint, required, typed=typed, fault=error, options=choices)

    def template_context(self) -> dict[str, Any]:
        """Return the template variables that the macros for rendering form fields need."""
        now = format_input("moment", format_instant(self.request.now))
        return {
            "code": self.request.code,
            "cycle": self.cycle,
            "form": self,
            "task": {
                "source": self.request.source,
                "offer": {"subject": self.cycle},
                "until": None,
            },
            "faults": self.errors,
            "wrong": [(name, "", message) for name, message in self.errors.items()],
            "clock": (SANDBOX_TIME, self.raw_input(SANDBOX_TIME) or now),
        }
