"""The forms on which one person enters a step of the year on behalf of many units, and the events that each form produces."""

from __future__ import annotations

import json
from abc import ABC, abstractmethod
from dataclasses import replace
from datetime import date
from decimal import Decimal
from functools import cached_property
from typing import TYPE_CHECKING, Any, ClassVar, Final

from pydantic import ValidationError

from services.portal.core.forms.field_specs import FieldSpec, field_specs
from services.portal.core.forms.form_parsing import FieldError, format_input
from services.portal.core.forms.record_source import (
    SOURCE_FIELDS,
    SOURCE_FILE,
    STATED,
    paper_record_attributes,
    source_field_for_refusal,
)
from services.reporting.projections.pledge.pledge_queries import find_pledge
from services.reporting.projections.year.board import read_progress_board
from services.units.queries import (
    is_scoring_closed,
    punctuality_point_changes,
    scored_members,
    unit_points,
)
from thidua.client.validation import faults_in
from thidua.clock import local_day, start_of_local_day
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.scoring import BonusApproved
from thidua.deciding.registry import acting_chair, acting_deputy, regulation_in_force
from thidua.excel.rules import Named
from thidua.words.codes import Word
from thidua.words.fields import FieldWords, field_words

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.forms.form_parsing import FormInput
    from services.portal.core.signing.batch_plan import BatchFile, EventBatchPlan
    from services.portal.features.recording.claimed_points import Claims
    from services.reporting.progress import Cell
    from services.units.queries import UnitPoints
    from thidua.client.validation import FormFault
    from thidua.contracts import EventData

    Values = Mapping[str, Any]

UNITS: Final = "units"
_ADJUSTMENTS: Final = {"bonus": "thuong-nhap-thay", "minus": "tru-nhap-thay"}
"""The name under which the closing step records each kind of points."""


def _build_column_spec(
    name: str, kind: Any, vi: str, en: str, *, ticked: bool = False
) -> FieldSpec:
    return FieldSpec(name, kind, FieldWords(vi, en), required=False, ticked=ticked)


_OWN_DATE: Final = _build_column_spec(STATED.name, "day", "Ngày, nếu khác", "Date, if different")
_NO_OFFICER: Final = (
    "Việc này do Cụm trưởng làm, mà Cụm chưa có Cụm trưởng.",
    "The chair does this, and the cluster has no chair.",
)


_PLEDGE_INPUTS: Final = {name: f"pledge/{name}" for name in ("theme", "text", "targets")}


def _with_target_hints(targets: FieldSpec) -> FieldSpec:
    """Return the form field for the pledge's table of targets, with help text on which columns are optional."""
    words = targets.words._replace(
        help_vi="Cần ít nhất một chỉ tiêu có số liệu. Để trống ô “Mức” là “ít nhất”. Cam kết không có số liệu thì ghi vào nội dung giao ước ở trên.",
        help_en="At least one target with a figure is needed. It is a minimum unless you choose otherwise. Write commitments without a figure in the pledge's text above.",
    )
    return replace(targets, words=words)


class OnBehalfRecorder:
    """
    A helper for a user who may enter events on behalf of other units in one cycle. It adds such events to a batch.

    ``invalid_values`` collects validation errors by their path in the parsed form, and ``errors`` collects
    all other failures.
    """

    def __init__(self, request: DeskRequest, cycle: str) -> None:
        self.request, self.cycle = request, cycle
        self.frame = request.ledger.shared_cycle_state(cycle)
        self.units = request.formatter.sort_by_name(
            self.frame.recording.units_granted_to(request.code)
        )
        self.errors: list[FieldError] = []
        self.invalid_values: list[FormFault] = []

    @property
    def has_errors(self) -> bool:
        """Whether any event failed to be added to the batch."""
        return bool(self.errors or self.invalid_values)

    @cached_property
    def named_units(self) -> tuple[Named, ...]:
        """The units on whose behalf the user may enter events, with their current names."""
        registry = self.request.ledger.registry(self.frame.authority)
        names = {code: registry.units[code].names[-1] for code in self.units}
        return tuple(
            Named(code=code, name=name.short_vi, full=name.name_vi) for code, name in names.items()
        )

    @cached_property
    def _completed_steps(self) -> dict[tuple[str, str], Cell]:
        rows = read_progress_board(self.request.read, self.cycle).rows
        return {(row.unit, cell.step): cell for row in rows for cell in row.cells if cell.position}

    def recorded_steps(self, steps: Sequence[str]) -> list[tuple[str, Cell]]:
        """Return which of the given *steps* the units that the user acts for have completed, as (unit, status of the step) pairs."""
        done = self._completed_steps
        return [
            (unit, done[unit, step])
            for unit in self.units
            for step in steps
            if (unit, step) in done
        ]

    def pending_units(self, step: str) -> list[str]:
        """Return the units that the user acts for and that have not yet completed the given step of the year."""
        return [unit for unit in self.units if (unit, step) not in self._completed_steps]

    def stated_date(self, values: Values) -> date:
        """Return the document date entered in the form, or today if it is blank or not in a plausible year for the cycle."""
        today = local_day(self.request.now)
        stated = date.fromisoformat(values.get(STATED.name) or today.isoformat())
        return stated if self.frame.year - 1 <= stated.year <= today.year else today

    def officers(self, values: Values) -> tuple[str | None, str | None]:
        """Return the units that were acting as chair and deputy on the document date entered in the form."""
        ledger, day = self.request.ledger, self.stated_date(values)
        state = (
            ledger.registry(self.frame.authority),
            self.frame,
            ledger.shared_cycle_state(self.frame.before),
        )
        version = ledger.folds["units"].version()
        return acting_chair(*state, day, version), acting_deputy(*state, day, version)

    def add_event_on_behalf(
        self,
        plan: EventBatchPlan,
        unit: str | None,
        kind: type[EventData],
        data: Values,
        source: Values,
        *,
        field: str,
        inputs: Mapping[str, str] | None = None,
        files: Sequence[BatchFile] = (),
    ) -> bool:
        """
        Add an event with the JSON values *data* to the batch *plan* on behalf of *unit*, and return whether it is valid.

        *source* holds the form values that identify the paper document. *inputs* maps paths in *data* to the
        form values they came from, so that errors are shown there. Any other error is shown on the form field
        *field*.
        """
        formatter = self.request.formatter
        attributes = paper_record_attributes(unit, source)
        # A cluster's act concerns no unit, and a unit's row already names it.
        is_named = "unit" in data and not field.startswith(f"{UNITS}/")
        prefix = f"{formatter.name(data['unit'])}: " if is_named else ""
        event, faults = self._parse_event(kind, data, inputs or {})
        if unit is None or isinstance(attributes, list):
            self.errors += (
                attributes if isinstance(attributes, list) else [FieldError(field, *_NO_OFFICER)]
            )
            return False
        for fault in faults[:1]:
            names = tuple(part for part in fault.path.split("/") if part and not part.isdigit())
            words = field_words(kind.word(), names or ("",))
            vi, en = f"{prefix}{words.vi}: {fault.vi}.", f"{prefix}{words.en}: {fault.en}."
            self.errors.append(FieldError(field, vi, en))
        if event is None:
            return False
        refused = plan.add(self.cycle, event, attributes=attributes, files=files)
        if refused is not None:
            reason = formatter.explain_refusal(
                {"code": refused.code, "facts": refused.facts}, self.cycle
            )
            text = f"{prefix}{reason['detail']}"
            if source_field_for_refusal(refused, None):
                field, text = (
                    SOURCE_FILE.name,
                    f"{formatter.name(data.get('unit', unit))}: {reason['detail']} {reason['fix']}",
                )
            self.errors.append(FieldError(field, text, text))
        return refused is None

    def _parse_event(
        self, kind: type[EventData], data: Values, inputs: Mapping[str, str]
    ) -> tuple[EventData | None, list[FormFault]]:
        """
        Validate event data, and return the event or its errors.

        Errors that can be traced to a form value through *inputs* are stored in ``invalid_values`` instead of
        being returned.
        """
        given = {key: value for key, value in data.items() if value is not None}
        try:
            return kind.model_validate_json(json.dumps(given)), []
        except ValidationError as error:
            faults = faults_in(error)
        unplaced = []
        for fault in faults:
            key = next((key for key in inputs if f"{fault.path}/".startswith(f"/{key}/")), None)
            if key is None:
                unplaced.append(fault)
            else:
                self.invalid_values.append(
                    replace(fault, path=fault.path.replace(key, inputs[key], 1))
                )
        return None, unplaced


class OnBehalfStepForm(ABC):
    """
    A form that enters one step of the year on behalf of many units.

    It has fields that identify the paper source, fields shared by all units, and a row for each unit that has
    not completed the step.
    """

    title: ClassVar[Word]
    board_steps: ClassVar[tuple[str, ...]]
    date_words: ClassVar[FieldWords] = STATED.words

    def __init__(self, recorder: OnBehalfRecorder) -> None:
        self.recorder = recorder

    @property
    def is_closed(self) -> bool:
        """Whether it is too late to enter this step, even for units that have not completed it."""
        return False

    def row_note(self, unit: str) -> str:  # noqa: ARG002 - for subclasses
        """Return the note to show under a unit's name in the form."""
        return ""

    @property
    def remaining_units(self) -> list[str]:
        """The units for which this step still has something to enter."""
        pending = {unit for step in self.board_steps for unit in self.recorder.pending_units(step)}
        return [unit for unit in self.recorder.units if unit in pending]

    def fields(self) -> tuple[FieldSpec, ...]:
        """Return the specifications of the form's fields."""
        words = FieldWords("Các đơn vị", "Units", known="unit")
        row = FieldSpec(UNITS, "group", words, parts=self.row_fields())
        source = (
            replace(spec, words=self.date_words) if spec is STATED else spec
            for spec in SOURCE_FIELDS
        )
        return (*source, *self.shared_fields(), FieldSpec(UNITS, "keyed", words, item=row))

    def initial_input(self) -> FormInput:
        """Return the form's initial input."""
        return {
            f"{UNITS}/{unit}/{self.row_fields()[0].name}": ("",) for unit in self.remaining_units
        }

    def shared_fields(self) -> tuple[FieldSpec, ...]:
        """Return the form fields that apply to all units, except those that identify the paper source."""
        return ()

    @abstractmethod
    def row_fields(self) -> tuple[FieldSpec, ...]:
        """Return the fields of a unit's row."""

    @abstractmethod
    def add_events(self, plan: EventBatchPlan, values: Values) -> None:
        """Add the events that the parsed form describes to the batch *plan*."""

    def selected_unit_rows(self, values: Values, column: str, step: str) -> dict[str, Values]:
        """
        Return the form values of each unit that is ticked in *column* and has not completed *step*.

        A unit's own values override those shared by all units.
        """
        rows = values.get(UNITS, {})
        return {
            unit: {**values, **rows[unit]}
            for unit in self.recorder.pending_units(step)
            if rows.get(unit, {}).get(column)
        }


class PledgeStepForm(OnBehalfStepForm):
    """The form that enters the units' registrations and their signatures on the pledge, and the pledge's text if it is missing."""

    title = Word("Đăng ký thi đua và ký giao ước", "Registrations and the pledge")
    board_steps = ("registration", "pledge")
    date_words = FieldWords(
        "Ngày đăng ký, ký giao ước",
        "Date of registering and signing",
        "Ví dụ 20/3/2025. Đúng hạn hay quá hạn được tính theo ngày này.",
        "Such as 20/3/2025. It decides lateness.",
    )

    @cached_property
    def _pledge_version(self) -> int:
        drafted = find_pledge(self.recorder.request.read, self.recorder.cycle)
        return drafted.version or 0 if drafted else 0

    def shared_fields(self) -> tuple[FieldSpec, ...]:
        """
        Return the form fields shared by all units.

        They ask for the award title that the units register for, the signers' job title, the date on which
        the pledge was sent and, if the log lacks it, the pledge's text.
        """
        title = FieldWords(
            "Danh hiệu các đơn vị đăng ký", "Title that the units register for", known="title"
        )
        fields = (
            FieldSpec("title", "choice", title),
            FieldSpec("signer_role", "line", FieldWords("Chức vụ người ký giao ước", "Office of those who signed")),
            _build_column_spec("sent", "day", "Ngày Cụm gửi giao ước cho cơ quan chủ trì", "Day on which the cluster sent the pledge"),
        )  # fmt: skip
        if self._pledge_version:
            return fields
        parts = [
            _with_target_hints(spec) if spec.name == "targets" else spec
            for spec in field_specs(p.PledgeDraftedV3)
            if spec.name in _PLEDGE_INPUTS
        ]
        text = FieldSpec(
            "pledge", "group", FieldWords("Bản giao ước", "The pledge"), parts=tuple(parts)
        )
        return (*fields, text)

    def row_fields(self) -> tuple[FieldSpec, ...]:
        """Return the fields of a unit's row: checkboxes for registering and signing, and an optional date and award title."""
        title = FieldWords("Danh hiệu, nếu khác", "Title, if different", known="title")
        return (
            _build_column_spec("registered", "yes", "Đã đăng ký", "Registered", ticked=True),
            _build_column_spec("signed", "yes", "Đã ký giao ước", "Signed the pledge", ticked=True),
            _OWN_DATE,
            FieldSpec("title", "choice", title, required=False),
        )

    def initial_input(self) -> FormInput:
        """Return the form's initial input, in which the first award title that units can register for is preselected."""
        frame = self.recorder.frame
        regulation = regulation_in_force(
            self.recorder.request.ledger.registry(frame.authority), frame
        )
        titles = (
            [item.code for item in regulation.titles if not item.state_level] if regulation else []
        )
        return {
            **super().initial_input(),
            "title": tuple(titles[:1]),
            "signer_role": ("Thủ trưởng đơn vị",),
            "pledge/theme": (f"Giao ước thi đua năm {frame.year}",),
            "pledge/text": ("Các đơn vị thành viên cam kết thi đua thực hiện các chỉ tiêu sau.",),
        }

    def add_events(self, plan: EventBatchPlan, values: Values) -> None:
        """Add the events for the units' registrations, the pledge's draft if it is missing, their signatures and its submission."""
        recorder, (chair, _) = self.recorder, self.recorder.officers(values)
        for unit, row in self.selected_unit_rows(values, "registered", "registration").items():
            data = {"unit": unit, "aims": [{"title": row.get("title")}]}
            recorder.add_event_on_behalf(plan, unit, u.ParticipationRegistered, data, row, field=f"{UNITS}/{unit}/registered", inputs={"aims/0/title": "title"})  # fmt: skip
        signers, version = (
            self.selected_unit_rows(values, "signed", "pledge"),
            self._pledge_version or 1,
        )
        if signers and not self._pledge_version:
            pledge = values.get("pledge", {})
            targets = [{"sense": "at-least", **target} for target in pledge.get("targets", ())]
            draft = {"version": version, **pledge, "targets": targets or None}
            if not recorder.add_event_on_behalf(plan, chair, p.PledgeDraftedV3, draft, values, field="pledge/theme", inputs=_PLEDGE_INPUTS):  # fmt: skip
                return
        for unit, row in signers.items():
            signed = {"unit": unit, "version": version, "signer_role": values.get("signer_role")}
            recorder.add_event_on_behalf(
                plan,
                unit,
                p.PledgeSigned,
                signed,
                row,
                field=f"{UNITS}/{unit}/signed",
                inputs={"signer_role": "signer_role"},
            )
        if values.get("sent") and not recorder.has_errors:
            source = {**values, STATED.name: values["sent"]}
            recorder.add_event_on_behalf(
                plan, chair, p.PledgeSent, {"version": version}, source, field="sent"
            )


class YearlyReportStepForm(OnBehalfStepForm):
    """The form that enters the yearly reports of many units. A report's first file is cited as its source document."""

    title = Word("Báo cáo năm", "Yearly reports")
    board_steps: ClassVar[tuple[str, ...]] = ("report",)
    kind: ClassVar[str] = "yearly"

    def row_fields(self) -> tuple[FieldSpec, ...]:
        """Return the fields of a unit's row: the report's files, a checkbox for a report that has no file, and the date."""
        [files] = [spec for spec in field_specs(u.ReportSubmittedV3) if spec.name == "evidence"]
        return (
            replace(files, words=FieldWords("Tệp báo cáo", "Report's files")),
            _build_column_spec("received", "yes", "Chỉ có bản giấy", "On paper only"),
            _OWN_DATE,
        )

    def add_events(self, plan: EventBatchPlan, values: Values) -> None:
        """Add a report event for each unit for which the user attached a file or ticked the checkbox."""
        [step] = self.board_steps
        rows = self.selected_unit_rows(values, "received", step) | self.selected_unit_rows(
            values, "evidence", step
        )
        for unit, row in rows.items():
            files = row.get("evidence")
            summary = None if files else "Báo cáo được gửi bằng văn bản giấy."
            data = {"unit": unit, "kind": self.kind, "evidence": files, "summary": summary}
            source = {**row, SOURCE_FILE.name: files[0]["sha256"]} if files else row
            self.recorder.add_event_on_behalf(plan, unit, u.ReportSubmittedV3, data, source, field=f"{UNITS}/{unit}/received")  # fmt: skip


class HalfYearReportStepForm(YearlyReportStepForm):
    """The form that enters the half-year reports of many units."""

    title = Word("Báo cáo 6 tháng", "Half-year reports")
    board_steps = ("half-year-report",)
    kind = "half-year"


class CloseScoringStepForm(OnBehalfStepForm):
    """
    The form that finishes scoring: it accepts the units' self-assessed scores, adds bonuses and penalties, and closes scoring.

    If there is no plan of who checks whose score, the chair checks the other units, and the deputy or another
    member checks the chair.
    """

    title = Word("Chấm chéo và chốt điểm", "Cross-checks and the close of scoring")
    board_steps = ("cross-check",)
    date_words = FieldWords(
        "Ngày chấm chéo, chốt điểm",
        "Date of checking and closing",
        "Ví dụ 25/11/2025.",
        "Such as 25/11/2025.",
    )

    @property
    def is_closed(self) -> bool:
        """Whether the year's scoring has already been closed."""
        return is_scoring_closed(self.recorder.request.ledger.folds["units"], self.recorder.cycle)

    def _recorded_points(self, unit: str) -> UnitPoints:
        return unit_points(self.recorder.request.ledger.folds["units"], self.recorder.cycle, unit)

    def row_note(self, unit: str) -> str:
        """Return a note that shows the points that a unit has so far."""
        formatter, points = self.recorder.request.formatter, self._recorded_points(unit)
        figures = {
            formatter.t("tự chấm", "self-score"): points.self_score,
            formatter.t("chấm chéo", "verified"): points.verified,
            formatter.t("đã ghi thưởng", "recorded bonus"): points.bonus or None,
            formatter.t("đã ghi trừ", "recorded minus"): points.minus or None,
        }
        return " · ".join(
            f"{label} {formatter.points(str(value))}"
            for label, value in figures.items()
            if value is not None
        )

    @property
    def remaining_units(self) -> list[str]:
        """The units to list on the form: those with a score sheet, because only they can be cross-checked."""
        without_sheet = self.recorder.pending_units("self-score")
        return [unit for unit in self.recorder.units if unit not in without_sheet]

    def shared_fields(self) -> tuple[FieldSpec, ...]:
        """Return the checkbox that closes scoring and, if no cross-check is planned, the choice of who checks the chair's score."""
        checker = FieldWords(
            "Đơn vị thẩm định điểm của Cụm trưởng",
            "Unit that checked the chair's scores",
            "Năm này chưa có kế hoạch chấm chéo, nên sổ ghi Cụm trưởng thẩm định điểm của các đơn vị còn lại.",
            "The year has no cross-check plan, so the chair is recorded as having checked the other units.",
            known="unit",
        )
        close = _build_column_spec(
            "close", "yes", "Chốt điểm và xếp hạng", "Close scoring and rank", ticked=True
        )
        has_plan = (
            self.recorder.request.ledger.cross_check_plan_and_teams(self.recorder.cycle)[0]
            is not None
        )
        return (close,) if has_plan else (FieldSpec("checker", "choice", checker), close)

    def row_fields(self) -> tuple[FieldSpec, ...]:
        """Return the fields of a unit's row: a checkbox that accepts its own score, and bonus and penalty points with a reason."""
        return (
            _build_column_spec(
                "checked", "yes", "Giữ nguyên điểm tự chấm", "Self-score accepted", ticked=True
            ),
            _build_column_spec("bonus", "number", "Điểm thưởng", "Bonus"),
            _build_column_spec("minus", "number", "Điểm trừ", "Minus"),
            _build_column_spec("reason", "line", "Lý do thưởng, trừ", "Reason for bonus or minus"),
        )

    def initial_input(self) -> FormInput:
        """Return the form's initial input: the deputy checks the chair's score, and points entered earlier are filled in."""
        typed = {**super().initial_input(), "checker": (self.recorder.officers({})[1] or "",)}
        for unit in self.remaining_units:
            recorded = self._recorded_points(unit).adjustments
            for kind, name in _ADJUSTMENTS.items():
                if adjustment := recorded.get(name):
                    typed |= _adjustment_input(unit, kind, adjustment.points, adjustment.reason)
        return typed

    def claimed_input(self, claims: Claims) -> FormInput:
        """Return form input that prefills the bonus and penalty points that units claim, except for units that already have some."""
        typed: dict[str, tuple[str, ...]] = {}
        for (unit, kind), points in claims.items():
            if unit in self.remaining_units and not self._recorded_points(unit).adjustments:
                typed |= _adjustment_input(unit, kind, points, "Theo bảng tự chấm điểm của đơn vị")
        return typed

    def add_events(self, plan: EventBatchPlan, values: Values) -> None:
        """Add the events for the cross-check plan if it is missing, the checks, the bonuses and penalties, and the close of scoring."""
        recorder, (chair, _) = self.recorder, self.recorder.officers(values)
        if plan.ledger.cross_check_plan_and_teams(recorder.cycle)[0] is None:
            self._add_plan(plan, values)
        for unit in self.selected_unit_rows(values, "checked", "cross-check"):
            self._add_cross_check(plan, unit, values)
        for unit, row in values.get(UNITS, {}).items():
            self._add_adjustments(plan, unit, row, values)
        if chair and not recorder.has_errors:
            self._approve_chair_bonus(plan, chair, values)
        if values.get("close") and not recorder.has_errors:
            recorder.add_event_on_behalf(plan, chair, u.ScoringClosed, {}, values, field="close")

    def _add_adjustments(
        self, plan: EventBatchPlan, unit: str, row: Values, values: Values
    ) -> None:
        """
        Add events for a unit's bonus and penalty points in the form that differ from those in the log.

        Points that the user cleared are withdrawn.
        """
        recorder, (chair, _) = self.recorder, self.recorder.officers(values)
        recorded = self._recorded_points(unit).adjustments
        is_same_reason = row.get("reason") in {None, *(item.reason for item in recorded.values())}
        for kind, name in _ADJUSTMENTS.items():
            points, earlier = Decimal(row.get(kind, 0)), recorded.get(name)
            field, item = f"{UNITS}/{unit}/{kind}", {"unit": unit, "adjustment": name}
            if points and not (earlier and earlier.points == points and is_same_reason):
                data = {**item, "kind": kind, "points": row[kind], "reason": row.get("reason")}
                inputs = {"points": field, "reason": f"{UNITS}/{unit}/reason"}
                recorder.add_event_on_behalf(
                    plan, chair, u.PointsAdjusted, data, values, field=field, inputs=inputs
                )
            elif earlier and not points:
                data = {
                    "event": u.PointsAdjusted.word(),
                    "item": item,
                    "reason": "Bỏ khi chốt điểm",
                }
                recorder.add_event_on_behalf(
                    plan, chair, u.CycleEventWithdrawn, data, values, field=field
                )

    def _approve_chair_bonus(self, plan: EventBatchPlan, chair: str, values: Values) -> None:
        """If the user is the authority, add its approval of the chair's own bonus points, without which scoring cannot close."""
        frame = self.recorder.frame
        points = Decimal(values.get(UNITS, {}).get(chair, {}).get("bonus", 0))
        is_needed = points and frame.rulebook and frame.rulebook.scoring.own_bonus_approval
        if is_needed and self.recorder.request.code == frame.authority:
            # A refusal, such as for a bonus that is approved already, needs no message: closing reports what is missing.
            plan.add(
                frame.subject,
                BonusApproved(unit=chair, adjustment=_ADJUSTMENTS["bonus"], points=points),
            )

    def _add_plan(self, plan: EventBatchPlan, values: Values) -> None:
        recorder, (chair, _) = self.recorder, self.recorder.officers(values)
        scored = scored_members(
            plan.ledger.folds["units"],
            recorder.cycle,
            start_of_local_day(recorder.stated_date(values)),
        )
        checks = {
            chair: [unit for unit in scored if unit != chair],
            values.get("checker"): [unit for unit in scored if unit == chair],
        }
        if chair and (len(checks) == 1 or (checks.get(None))):
            message = (
                "Hãy chọn một đơn vị khác Cụm trưởng.",
                "Choose a unit other than the chair.",
            )
            recorder.errors.append(FieldError("checker", *message))
            return
        teams = [
            {"team": f"doan-{number}", "lead": lead, "members": [lead], "checks": units}
            for number, (lead, units) in enumerate(checks.items(), 1)
            if units
        ]
        day = values.get(STATED.name)
        data = {"teams": teams, "starts": day, "ends": day}
        recorder.add_event_on_behalf(
            plan, chair, u.CrossCheckPlanned, data, values, field="checker"
        )

    def _add_cross_check(self, plan: EventBatchPlan, unit: str, values: Values) -> None:
        """Add an event that confirms a unit's self-assessed score, except for any deduction that the rules set for a late report."""
        recorder = self.recorder
        planned, _ = plan.ledger.cross_check_plan_and_teams(recorder.cycle)
        team = next(
            (team for team in (planned.teams if planned else ()) if unit in team.checks), None
        )
        if team is None:
            return
        checker = next(
            (code for code in (team.lead, *team.members) if code in recorder.units), team.lead
        )
        findings = [
            {"criterion": code, "points": str(points), "reason": "Tính theo ngày nhận báo cáo"}
            for code, points in punctuality_point_changes(
                plan.ledger.folds["units"], recorder.cycle, unit, plan.at
            ).items()
        ]
        data = {"unit": unit, "team": team.team, "findings": findings}
        recorder.add_event_on_behalf(plan, checker, u.CrossCheckRecordedV3, data, values, field=f"{UNITS}/{unit}/checked")  # fmt: skip


def _adjustment_input(unit: str, kind: str, points: Decimal, reason: str) -> FormInput:
    row = f"{UNITS}/{unit}"
    return {
        f"{row}/{kind}": (format_input("number", f"{points.normalize():f}"),),
        f"{row}/reason": (reason,),
    }


STEPS: Final[dict[str, type[OnBehalfStepForm]]] = {
    "giao-uoc": PledgeStepForm,
    "bao-cao-6-thang": HalfYearReportStepForm,
    "bao-cao-nam": YearlyReportStepForm,
    "chot-diem": CloseScoringStepForm,
}
"""The steps by the last part of their address. Score workbooks have a page of their own."""
