"""The part of the conference form that records next year's pledge and its signatures."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.ballots import queries as ballots
from services.pledges import queries as pledges
from services.portal.core.desk.display_names import DisplayNames
from services.portal.core.desk.form_validation import build_event, input_field_specs
from services.portal.core.desk.request_context import EDIT_FIELD
from services.portal.core.desk.tasks import Task
from services.portal.core.forms.form_parsing import to_form_input
from services.portal.core.forms.forms import FormBuilder
from thidua.contracts import pledges as p
from thidua.contracts.base import next_year
from thidua.contracts.units import CycleOpened
from thidua.deciding.offers import Offer

if TYPE_CHECKING:
    from collections.abc import Collection

    from services.portal.core.forms.forms import Field
    from services.portal.core.signing.entry_form import PaperRecordForm

_DRAFT_FIELDS: Final = frozenset({"theme", "text", "targets"})
_MULTI_YEAR_FIELDS: Final = frozenset({"targets/years"})


class NextYearPledgeForm:
    """
    The section of the conference form for next year's pledge and its signatures.

    ``is_drafted`` is true if the log already has the pledge's text, or if this year's pledge also covers next
    year. ``signers`` lists the member units whose signature the user can still enter. ``absent_signers``
    lists the units that the user selected although they did not attend.
    """

    def __init__(self, form: PaperRecordForm) -> None:
        self._form = form
        ledger = form.plan.ledger
        self.year = ledger.shared_cycle_state(form.cycle).year + 1
        self.cycle = next_year(form.cycle, self.year)
        state = ledger.folds[pledges.JUDGE.service]
        self.is_drafted = pledges.has_pledge(state, self.cycle)
        self.is_opened = ledger.shared_cycle_state(self.cycle).opened
        draft = p.PledgeDraftedV3.model_construct(version=1, theme="", text="", targets=())
        self._task = Task("", form.request.source, Offer(draft, self.cycle, _DRAFT_FIELDS), None)
        self.signers = tuple(
            unit
            for unit in pledges.units_yet_to_sign(state, self.cycle, form.plan.at)
            if form.can_act_for(unit, self.cycle)
        )
        self.absent_signers: list[str] = []
        self.is_available = (self.is_opened or form.is_authority) and (
            bool(self.signers) if self.is_drafted else self.drafting_officer is not None
        )
        if "pledge" not in form.typed:
            form.prefill("signers", *self.signers)
            if current := pledges.latest_draft(state, form.cycle):
                form.typed |= to_form_input(
                    input_field_specs(self._task), current.model_dump(mode="json")
                )
            terms = form.formatter.terms
            form.typed["theme"] = (f"Giao ước thi đua năm {terms.year(self.year)}",)

    @property
    def drafting_officer(self) -> str | None:
        """The chair or deputy unit in whose name the user can submit the draft of the pledge, or ``None``."""
        form = self._form
        state = form.plan.ledger.folds[ballots.JUDGE.service]
        officers = ballots.YearEndState(state, self.cycle, form.plan.at).officers
        return next((unit for unit in officers if form.can_act_for(unit, self.cycle)), None)

    def fields(self) -> tuple[Field, ...]:
        """Return the form fields for drafting next year's pledge, prefilled from this year's pledge."""
        form = self._form
        names = DisplayNames(
            form.plan.ledger, form.request.read, form.formatter, self.cycle, form.plan.at
        )
        builder = FormBuilder(
            form.formatter.english,
            names.options,
            names.label,
            names.heading,
            form.typed,
            form.errors,
            _MULTI_YEAR_FIELDS,
            spare=1,
            more=form.raw_input(EDIT_FIELD),
            own=names.use_cluster_terms,
        )
        return builder.build_fields(input_field_specs(self._task))

    def plan_draft(self) -> None:
        """Add to the batch the event that opens next year, which only the authority may send, and the draft of the pledge."""
        form = self._form
        if not (self.is_available and form.is_ticked("pledge")):
            return
        if not self.is_opened:
            form.plan_event("pledge", CycleOpened(), cycle=self.cycle)
        form.plan_recording_permission("pledge", self._selected_signers(), self.cycle)
        if self.is_drafted:
            return
        result = build_event(self._task, form.typed)
        for error in result.faults:
            form.add_field_error(*error)
        if result.event is not None:
            form.plan_event(
                "pledge", result.event.parse_data(), self.drafting_officer, cycle=self.cycle
            )

    def plan_signatures(self, absent: Collection[str]) -> None:
        """
        Add to the batch the pledge signatures of the selected units, except the *absent* ones.

        The pledge can be signed only once next year has a chair.
        """
        form = self._form
        if not (self.is_available and form.is_ticked("pledge")):
            return
        state = form.plan.ledger.folds[pledges.JUDGE.service]
        version = pledges.version_open_for_signing(state, self.cycle)
        waiting = pledges.units_yet_to_sign(state, self.cycle, form.plan.at)
        selected = [unit for unit in self._selected_signers() if unit in waiting]
        self.absent_signers = [unit for unit in selected if unit in absent]
        units = [unit for unit in selected if unit not in absent]
        if version is None:
            if units and not form.errors:
                form.add_field_error(
                    "signers",
                    "Giao ước chỉ ký được khi đã bầu Cụm trưởng năm sau. Hãy ghi kết quả bầu, hoặc bỏ chọn các đơn vị ký.",
                    "The pledge can be signed once next year has a chair. Enter the election, or clear the signatures.",
                )
            return
        for unit in units:
            signed = p.PledgeSigned(unit=unit, version=version, signer_role="Lãnh đạo đơn vị")
            form.plan_event("signers", signed, unit, cycle=self.cycle)

    def _selected_signers(self) -> list[str]:
        return [unit for unit in self.signers if unit in self._form.typed.get("signers", ())]
