"""The steps of a year that a recorder enters for many units in one form, and the events that each step gives."""

from __future__ import annotations

import json
from abc import ABC, abstractmethod
from dataclasses import replace
from datetime import date
from decimal import Decimal
from functools import cached_property
from typing import TYPE_CHECKING, Any, ClassVar, Final

from pydantic import ValidationError

from services.portal.desk.field_specs import FieldSpec, field_specs
from services.portal.desk.form_parsing import FieldError
from services.portal.desk.record_source import (
    SOURCE_FIELDS,
    SOURCE_FILE,
    STATED,
    paper_record_attributes,
    source_field_for_refusal,
)
from services.reporting.projections.board import read_progress_board
from services.reporting.projections.pledge_queries import find_pledge
from services.units.queries import punctuality_point_changes, scored_members
from thidua.client.validation import faults_in
from thidua.clock import local_day, start_of_local_day
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.scoring import BonusApproved
from thidua.deciding.registry import acting_chair, acting_deputy, regulation_in_force
from thidua.words.codes import Word
from thidua.words.fields import FieldWords, field_words

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from services.portal.desk.batch_plan import BatchFile, BatchPlan
    from services.portal.desk.form_parsing import FormInput
    from services.portal.desk.request_context import DeskRequest
    from thidua.contracts import EventData

    Values = Mapping[str, Any]

UNITS: Final = "units"
_BONUS: Final = "thuong-nhap-thay"


def _build_column_spec(
    name: str, kind: Any, vi: str, en: str, *, ticked: bool = False
) -> FieldSpec:
    return FieldSpec(name, kind, FieldWords(vi, en), required=False, ticked=ticked)


_OWN_DATE: Final = _build_column_spec(
    STATED.name, "day", "Ngày nhận, nếu khác", "Date received, if different"
)
_NO_OFFICER: Final = (
    "Việc này do Cụm trưởng làm, mà Cụm chưa có Cụm trưởng.",
    "The chair does this, and the cluster has no chair.",
)


class OnBehalfRecorder:
    """A recorder's grant in one cycle, with the means to add records to a batch. ``errors`` collects what failed."""

    def __init__(self, request: DeskRequest, cycle: str) -> None:
        self.request, self.cycle = request, cycle
        self.frame = request.ledger.shared_cycle_state(cycle)
        self.units = request.formatter.sort_by_name(
            self.frame.recording.units_granted_to(request.code)
        )
        self.errors: list[FieldError] = []

    @cached_property
    def _completed_steps(self) -> set[tuple[str, str]]:
        rows = read_progress_board(self.request.read, self.cycle).rows
        return {(row.unit, cell.step) for row in rows for cell in row.cells if cell.position}

    def pending_units(self, step: str) -> list[str]:
        """Return the granted units that have not done a step of the progress board."""
        return [unit for unit in self.units if (unit, step) not in self._completed_steps]

    def stated_date(self, values: Values) -> date:
        """Return the stated day, or today if there is none or it is outside the years that a cycle can have."""
        today = local_day(self.request.now)
        stated = date.fromisoformat(values.get(STATED.name) or today.isoformat())
        return stated if self.frame.year - 1 <= stated.year <= today.year else today

    def officers(self, values: Values) -> tuple[str | None, str | None]:
        """Return the acting chair and deputy on the stated day."""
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
        plan: BatchPlan,
        unit: str | None,
        kind: type[EventData],
        data: Values,
        source: Values,
        *,
        field: str,
        files: Sequence[BatchFile] = (),
    ) -> bool:
        """
        Add an event with the JSON values *data* to *plan* on behalf of *unit*, and return whether it was accepted.

        *source* holds the values of the source fields. An error is reported on *field*.
        """
        formatter = self.request.formatter
        attributes = paper_record_attributes(unit, source)
        if unit is None or isinstance(attributes, list):
            self.errors += (
                attributes if isinstance(attributes, list) else [FieldError(field, *_NO_OFFICER)]
            )
            return False
        name = formatter.name(data.get("unit", unit))
        try:
            given = {key: value for key, value in data.items() if value is not None}
            event = kind.model_validate_json(json.dumps(given))
        except ValidationError as error:
            [fault, *_] = faults_in(error)
            names = tuple(part for part in fault.path.split("/") if part and not part.isdigit())
            words = field_words(kind.word(), names or ("",))
            vi, en = f"{words.vi}: {fault.vi}", f"{words.en}: {fault.en}"
            self.errors.append(FieldError(field, f"{name}. {vi}.", f"{name}. {en}."))
            return False
        refused = plan.add(self.cycle, event, attributes=attributes, files=files)
        if refused is not None:
            reason = formatter.explain_refusal(
                {"code": refused.code, "facts": refused.facts}, self.cycle
            )
            text = f"{name}: {reason['detail']}"
            if source_field_for_refusal(refused, None):
                field, text = SOURCE_FILE.name, f"{text} {reason['fix']}"
            self.errors.append(FieldError(field, text, text))
        return refused is None


class RecordingStep(ABC):
    """A form with the source fields, fields of its own, and a row for each unit that has not done the step."""

    title: ClassVar[Word]
    board_steps: ClassVar[tuple[str, ...]]

    def __init__(self, recorder: OnBehalfRecorder) -> None:
        self.recorder = recorder

    @property
    def remaining_units(self) -> list[str]:
        """The units for which something remains to be recorded."""
        pending = {unit for step in self.board_steps for unit in self.recorder.pending_units(step)}
        return [unit for unit in self.recorder.units if unit in pending]

    def fields(self) -> tuple[FieldSpec, ...]:
        """Return the specifications of the form's fields."""
        words = FieldWords("Các đơn vị", "Units", known="unit")
        row = FieldSpec(UNITS, "group", words, parts=self.row_fields())
        return (*SOURCE_FIELDS, *self.shared_fields(), FieldSpec(UNITS, "keyed", words, item=row))

    def initial_input(self) -> FormInput:
        """Return the form's initial input."""
        return {
            f"{UNITS}/{unit}/{self.row_fields()[0].name}": ("",) for unit in self.remaining_units
        }

    def shared_fields(self) -> tuple[FieldSpec, ...]:
        """Return the fields that apply to all units, apart from the source fields."""
        return ()

    @abstractmethod
    def row_fields(self) -> tuple[FieldSpec, ...]:
        """Return the fields of a unit's row."""

    @abstractmethod
    def add_events(self, plan: BatchPlan, values: Values) -> None:
        """Add the events that the parsed form describes to *plan*."""

    def selected_unit_rows(self, values: Values, column: str, step: str) -> dict[str, Values]:
        """Return the units that are ticked in a column and have not done *step*, each with its row over the shared values."""
        rows = values.get(UNITS, {})
        return {
            unit: {**values, **rows[unit]}
            for unit in self.recorder.pending_units(step)
            if rows.get(unit, {}).get(column)
        }


class PledgeStep(RecordingStep):
    """The units' registrations and their signatures on the pledge, with the pledge's text if there is none yet."""

    title = Word("Đăng ký thi đua và ký giao ước", "Registrations and the pledge")
    board_steps = ("registration", "pledge")

    @cached_property
    def _pledge_version(self) -> int:
        drafted = find_pledge(self.recorder.request.read, self.recorder.cycle)
        return drafted.version or 0 if drafted else 0

    def shared_fields(self) -> tuple[FieldSpec, ...]:
        """Return the title, the signers' office, the day of sending and, if needed, the pledge itself."""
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
            spec
            for spec in field_specs(p.PledgeDraftedV2)
            if spec.name in {"theme", "text", "targets"}
        ]
        text = FieldSpec(
            "pledge", "group", FieldWords("Bản giao ước", "The pledge"), parts=tuple(parts)
        )
        return (*fields, text)

    def row_fields(self) -> tuple[FieldSpec, ...]:
        """Return the two tick boxes, and the date and title in case they differ."""
        title = FieldWords("Danh hiệu, nếu khác", "Title, if different", known="title")
        return (
            _build_column_spec("registered", "yes", "Đã đăng ký", "Registered", ticked=True),
            _build_column_spec("signed", "yes", "Đã ký giao ước", "Signed the pledge", ticked=True),
            _OWN_DATE,
            FieldSpec("title", "choice", title, required=False),
        )

    def initial_input(self) -> FormInput:
        """Return the initial input, with the regulation's first title for units."""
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

    def add_events(self, plan: BatchPlan, values: Values) -> None:
        """Add the registrations, the draft if there is none, the signatures and the sending."""
        recorder, (chair, _) = self.recorder, self.recorder.officers(values)
        for unit, row in self.selected_unit_rows(values, "registered", "registration").items():
            data = {"unit": unit, "aims": [{"title": row.get("title")}]}
            recorder.add_event_on_behalf(plan, unit, u.ParticipationRegistered, data, row, field=f"{UNITS}/{unit}/registered")  # fmt: skip
        signers, version = (
            self.selected_unit_rows(values, "signed", "pledge"),
            self._pledge_version or 1,
        )
        if signers and not self._pledge_version:
            draft = {"version": version, **values.get("pledge", {})}
            if not recorder.add_event_on_behalf(plan, chair, p.PledgeDraftedV2, draft, values, field="pledge/targets" if draft.get("theme") and draft.get("text") else "pledge/theme"):  # fmt: skip
                return
        for unit, row in signers.items():
            signed = {"unit": unit, "version": version, "signer_role": values.get("signer_role")}
            recorder.add_event_on_behalf(
                plan, unit, p.PledgeSigned, signed, row, field=f"{UNITS}/{unit}/signed"
            )
        if values.get("sent") and not recorder.errors:
            source = {**values, STATED.name: values["sent"]}
            recorder.add_event_on_behalf(
                plan, chair, p.PledgeSent, {"version": version}, source, field="sent"
            )


class YearlyReportStep(RecordingStep):
    """The units' yearly reports. A report's first file is its source document."""

    title = Word("Báo cáo năm", "Yearly reports")
    board_steps: ClassVar[tuple[str, ...]] = ("report",)
    kind: ClassVar[str] = "yearly"

    def row_fields(self) -> tuple[FieldSpec, ...]:
        """Return the report's files, a tick box for a report without a file, and its date."""
        [files] = [spec for spec in field_specs(u.ReportSubmittedV3) if spec.name == "evidence"]
        return (
            replace(files, words=FieldWords("Tệp báo cáo", "Report's files")),
            _build_column_spec("received", "yes", "Chỉ có bản giấy", "On paper only"),
            _OWN_DATE,
        )

    def add_events(self, plan: BatchPlan, values: Values) -> None:
        """Add a report for each unit that has a file or is ticked."""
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


class HalfYearReportStep(YearlyReportStep):
    """The units' half-year reports."""

    title = Word("Báo cáo 6 tháng", "Half-year reports")
    board_steps = ("half-year-report",)
    kind = "half-year"


class CloseScoringStep(RecordingStep):
    """
    The cross-checks that changed nothing, bonus and minus points, and the close of scoring.

    Without a plan, the chair checks the other units, and the deputy or another member checks the chair.
    """

    title = Word("Chấm chéo và chốt điểm", "Cross-checks and the close of scoring")
    board_steps = ("cross-check",)

    @property
    def remaining_units(self) -> list[str]:
        """The units that have a score sheet."""
        without_sheet = self.recorder.pending_units("self-score")
        return [unit for unit in self.recorder.units if unit not in without_sheet]

    def shared_fields(self) -> tuple[FieldSpec, ...]:
        """Return the checker of the chair's unit if there is no plan, and the tick box that closes scoring."""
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
        """Return the tick box that accepts the self-score, and bonus and minus points with their reason."""
        return (
            _build_column_spec(
                "checked", "yes", "Giữ nguyên điểm tự chấm", "Self-score accepted", ticked=True
            ),
            _build_column_spec("bonus", "number", "Điểm thưởng", "Bonus"),
            _build_column_spec("minus", "number", "Điểm trừ", "Minus"),
            _build_column_spec("reason", "line", "Lý do thưởng, trừ", "Reason for bonus or minus"),
        )

    def initial_input(self) -> FormInput:
        """Return the initial input, with the deputy as the checker of the chair."""
        return {**super().initial_input(), "checker": (self.recorder.officers({})[1] or "",)}

    def add_events(self, plan: BatchPlan, values: Values) -> None:
        """Add the plan if there is none, the cross-checks, the adjustments and the close."""
        recorder, (chair, _) = self.recorder, self.recorder.officers(values)
        if plan.ledger.cross_check_plan_and_teams(recorder.cycle)[0] is None and not self._add_plan(
            plan, values
        ):
            return
        for unit in self.selected_unit_rows(values, "checked", "cross-check"):
            self._add_cross_check(plan, unit, values)
        for unit, row in values.get(UNITS, {}).items():
            for kind, name in (("bonus", _BONUS), ("minus", "tru-nhap-thay")):
                if Decimal(row.get(kind, 0)):
                    data = {"unit": unit, "adjustment": name, "kind": kind, "points": row[kind], "reason": row.get("reason")}  # fmt: skip
                    recorder.add_event_on_behalf(plan, chair, u.PointsAdjusted, data, values, field=f"{UNITS}/{unit}/{kind}")  # fmt: skip
        if chair and not recorder.errors:
            self._approve_chair_bonus(plan, chair, values)
        if values.get("close") and not recorder.errors:
            recorder.add_event_on_behalf(plan, chair, u.ScoringClosed, {}, values, field="close")

    def _approve_chair_bonus(self, plan: BatchPlan, chair: str, values: Values) -> None:
        """Add the approval that the chair's own bonus needs before scoring can close, if the signer is the authority."""
        frame = self.recorder.frame
        points = Decimal(values.get(UNITS, {}).get(chair, {}).get("bonus", 0))
        is_needed = points and frame.rulebook and frame.rulebook.scoring.own_bonus_approval
        if is_needed and self.recorder.request.code == frame.authority:
            # A refusal, such as for a bonus that is approved already, needs no message: closing reports what is missing.
            plan.add(frame.subject, BonusApproved(unit=chair, adjustment=_BONUS, points=points))

    def _add_plan(self, plan: BatchPlan, values: Values) -> bool:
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
            return False
        teams = [
            {"team": f"doan-{number}", "lead": lead, "members": [lead], "checks": units}
            for number, (lead, units) in enumerate(checks.items(), 1)
            if units
        ]
        day = values.get(STATED.name)
        data = {"teams": teams, "starts": day, "ends": day}
        return recorder.add_event_on_behalf(
            plan, chair, u.CrossCheckPlanned, data, values, field="checker"
        )

    def _add_cross_check(self, plan: BatchPlan, unit: str, values: Values) -> None:
        """Add a cross-check that changes only the points that the scoring table prescribes for a late report."""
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


STEPS: Final[dict[str, type[RecordingStep]]] = {
    "giao-uoc": PledgeStep,
    "bao-cao-6-thang": HalfYearReportStep,
    "bao-cao-nam": YearlyReportStep,
    "chot-diem": CloseScoringStep,
}
"""The steps by the last part of their address. Score workbooks have a page of their own."""
