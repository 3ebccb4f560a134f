"""The form that opens a cluster's year, and the batch of events that it produces."""

from __future__ import annotations

import json
import re
from dataclasses import dataclass, field
from datetime import date
from functools import cached_property
from typing import TYPE_CHECKING, Any, Final, get_args
from unicodedata import normalize

from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.features.rulebook.default_rules import default_regulation
from thidua.clock import local_day
from thidua.contracts import ballots as b
from thidua.contracts import service_of, taken_by
from thidua.contracts import units as u
from thidua.contracts.organisation import Organisation
from thidua.contracts.recording import RecordingGranted
from thidua.contracts.rulebook import DeadlineName
from thidua.deciding.registry import cycle_date_range, regulation_in_force
from thidua.law import in_force as law

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.forms.form_parsing import FormInput
    from thidua.contracts import EventData
    from thidua.deciding.registry import Frame, Registry

DEADLINES: Final[tuple[str, ...]] = get_args(DeadlineName)
_LONGEST_BASIS: Final = 300
_DAY: Final = re.compile(r"(\d{1,2})[/.-](\d{1,2})(?:[/.-](\d{4}))?")
_MULTIPLE: Final = re.compile(r"\d{1,3}([.,]\d{1,2})?")
_QUOTA: Final = re.compile(r"[1-9]\d{0,2}")


@dataclass
class YearSetupForm:
    """
    The form that sets up one year of a cluster. It neither asks for nor resubmits data that the log already has.

    *template* applies only to a cluster's first year. ``errors`` holds messages by field after :meth:`plan_events`.
    """

    request: DeskRequest
    cycle: str
    template: str | None
    errors: dict[str, str] = field(default_factory=dict)

    @cached_property
    def shared_cycle_state(self) -> Frame:
        return self.request.ledger.shared_cycle_state(self.cycle)

    @cached_property
    def registry(self) -> Registry:
        return self.request.ledger.registry(self.shared_cycle_state.authority)

    @cached_property
    def today(self) -> date:
        return local_day(self.request.now)

    @cached_property
    def members(self) -> list[str]:
        return self.request.formatter.sort_by_name(
            self.request.ledger.members(self.cycle, self.today)
        )

    @property
    def is_first_year(self) -> bool:
        """Whether the cluster has neither organisational settings nor an earlier year, so it needs a template."""
        is_organised = any(
            cluster == self.shared_cycle_state.cluster for cluster, _ in self.registry.organisations
        )
        has_earlier_year = self.request.ledger.shared_cycle_state(
            self.shared_cycle_state.before
        ).opened
        return not (is_organised or has_earlier_year or self.shared_cycle_state.opened)

    @property
    def allows_recording(self) -> bool:
        return self.request.ledger.folds["units"].version() >= RecordingGranted.SINCE

    @cached_property
    def organisation(self) -> Organisation | None:
        """The organisational settings that the template supplies, or ``None`` if there are none to sign."""
        settings = law.starting_point("organisation", self.template) if self.template else {}
        is_supported = self.request.ledger.folds["units"].version() >= u.ClusterOrganised.SINCE
        if not (settings and is_supported):
            return None
        return Organisation.model_validate_json(json.dumps(settings))

    @cached_property
    def regulation(self) -> dict[str, Any] | None:
        """The initial data for the authority's regulation for this year, or ``None`` if a regulation already exists."""
        if regulation_in_force(self.registry, self.shared_cycle_state) is not None:
            return None
        before = regulation_in_force(
            self.registry, self.request.ledger.shared_cycle_state(self.shared_cycle_state.before)
        )
        if before is None:
            return default_regulation(self.template or law.USUAL)
        data = before.model_dump(mode="json", exclude_none=True)
        if law.regime(date(before.year, 12, 31)) != law.regime(
            date(self.shared_cycle_state.year, 12, 31)
        ):
            # The law sets the multiples, so those of an earlier law are not carried over.
            for title in data["titles"]:
                del title["multiple"], title["factor"]
        return data

    def initial_input(self) -> FormInput:
        """Return the form's initial values: last year's deadlines and award titles, with the authority entering units' data."""
        first_day, _ = cycle_date_range(self.registry, self.shared_cycle_state)
        values = {
            "decided_on": f"{min(first_day, self.today):%d/%m/%Y}",
            "recorder": self.shared_cycle_state.authority,
        }
        regulation = self.regulation or {"deadlines": {}, "titles": []}
        for name, deadline in regulation["deadlines"].items():
            if "date" in deadline:
                last_day = date.fromisoformat(deadline["date"]).toordinal() - (
                    deadline["kind"] == "before"
                )
                day = date.fromordinal(last_day)
                day_of_month = min(day.day, 28) if day.month == 2 else day.day  # noqa: PLR2004 - February
                values[name] = f"{day_of_month:02}/{day.month:02}/{day.year + 1}"
        for title in regulation["titles"]:
            values[f"quota/{title['code']}"] = str(title.get("quota", ""))
            multiple = title.get("multiple", "").removesuffix(".0")
            values[f"multiple/{title['code']}"] = "" if multiple == "0" else multiple
        return {name: (value,) for name, value in values.items()}

    def plan_events(self, typed: FormInput) -> EventBatchPlan | None:
        """Return the validated batch of events for a submitted form. If the form is invalid, set ``errors`` and return ``None``."""
        answers = {
            name: normalize("NFC", texts[0].strip()) for name, texts in typed.items() if texts
        }
        self._validate_answers(answers)
        plan = EventBatchPlan(self.request)
        for field_name, subject, data in () if self.errors else self._build_events(answers):
            version = plan.ledger.folds[service_of(data.TYPE) or ""].version()
            if refused := plan.add(subject, taken_by(data, version)):
                problem = {"code": refused.code, "facts": refused.facts}
                self.errors[field_name] = self.request.formatter.explain_refusal(problem)["detail"]
                break
        return None if self.errors else plan

    def _validate_answers(self, answers: dict[str, str]) -> None:
        t = self.request.formatter.t
        if self.shared_cycle_state.chair is None and answers.get("chair") not in self.members:
            self.errors["chair"] = t("Hãy chọn một đơn vị.", "Choose a unit.")
        if answers.get("deputy") and answers["deputy"] not in set(self.members) - {
            answers.get("chair")
        }:
            self.errors["deputy"] = t("Hãy chọn một đơn vị khác.", "Choose another unit.")
        if not 0 < len(answers.get("basis", "")) <= _LONGEST_BASIS:
            self.errors["basis"] = t(
                "Hãy ghi số và ngày của văn bản, tối đa 300 ký tự.",
                "Enter the document's number and date, in at most 300 characters.",
            )
        if answers.get("recorder", "") not in {
            "",
            self.shared_cycle_state.authority,
            *self.members,
        }:
            self.errors["recorder"] = t("Hãy chọn một đơn vị.", "Choose a unit.")
        for name in ("decided_on", *(name for name in DEADLINES if answers.get(name))):
            if self._parse_day(answers.get(name, "")) is None:
                example = f"15/03/{self.shared_cycle_state.year}"
                self.errors[name] = t(
                    f"Hãy ghi ngày, ví dụ {example}.", f"Enter a date, such as {example}."
                )
        for name, text in answers.items():
            pattern = {"quota": _QUOTA, "multiple": _MULTIPLE}.get(name.partition("/")[0])
            if text and pattern and not pattern.fullmatch(text):
                self.errors[name] = t(
                    "Hãy ghi một số, hoặc để trống.", "Enter a number, or leave it blank."
                )

    def _parse_day(self, text: str) -> date | None:
        """Parse a date typed as day/month/year. If the year is omitted, the cycle's calendar year is used."""
        match = _DAY.fullmatch(text)
        try:
            return match and date(
                int(match[3] or self.shared_cycle_state.year), int(match[2]), int(match[1])
            )
        except ValueError:
            return None

    def _build_events(self, answers: dict[str, str]) -> Iterator[tuple[str, str, EventData]]:
        """Yield each set-up event with its cycle or registry, and the form field on which to show an error if it is refused."""
        frame, basis = self.shared_cycle_state, answers["basis"]
        if organisation := self.organisation:
            organised = u.ClusterOrganised(
                cluster=frame.cluster, year=frame.year, basis=basis, organisation=organisation
            )
            yield "basis", frame.authority, organised
        if self.regulation is not None:
            yield "dates", frame.authority, self._build_regulation(answers, self.regulation)
        yield from (("basis", frame.authority, data) for data in self._statutory_values())
        if not frame.opened:
            yield "basis", self.cycle, u.CycleOpened(basis=basis)
        decided_on = self._parse_day(answers["decided_on"]) or self.today
        offices: tuple[tuple[b.Office, object], ...] = (
            ("chair", frame.chair),
            ("deputy", frame.deputy),
        )
        for office, holder in offices:
            if holder is None and (unit := answers.get(office)):
                officer = b.OfficerCarriedOver(
                    office=office, unit=unit, elected_on=decided_on, basis=basis
                )
                yield "decided_on" if decided_on > self.today else office, self.cycle, officer
        if self.allows_recording and (recorder := answers.get("recorder")):
            units = set(self.members) - {recorder, *frame.recording.units_granted_to(recorder)}
            if units:
                yield (
                    "recorder",
                    self.cycle,
                    RecordingGranted(recorder=recorder, units=tuple(sorted(units)), basis=basis),
                )

    def _build_regulation(
        self, answers: dict[str, str], start: dict[str, Any]
    ) -> u.RegulationIssuedV4:
        deadlines = {
            name: {**start["deadlines"].get(name, {}), "date": day.isoformat(), "kind": "at-latest"}
            for name in DEADLINES
            if (day := self._parse_day(answers.get(name, "")))
        }
        titles = []
        for title in start["titles"]:
            quota, multiple = (
                answers.get(f"{name}/{title['code']}") for name in ("quota", "multiple")
            )
            figures = {
                "quota": int(quota) if quota else None,
                "multiple": (multiple or "0").replace(",", "."),
            }
            titles.append({**title, **figures})
        chosen = {
            "year": self.shared_cycle_state.year,
            "basis": answers["basis"],
            "deadlines": deadlines,
            "titles": titles,
        }
        return u.RegulationIssuedV4.model_validate_json(json.dumps({**start, **chosen}))

    def _statutory_values(self) -> Iterator[EventData]:
        """
        Yield the events that add the public holidays and base salaries that the software knows and the registry lacks.

        They are needed to count working days and to calculate rewards.
        """
        year = self.shared_cycle_state.year
        calendar = law.calendar(year)
        if calendar is not None and year not in self.registry.calendars:
            holidays, worked = (
                tuple(day_off.day for day_off in days)
                for days in (calendar.holidays, calendar.worked)
            )
            yield u.CalendarPublishedV2(
                year=year, holidays=holidays, worked=worked, basis=calendar.basis
            )
        if not self.registry.salaries:
            days = (date(year, 1, 1), date(year, 12, 31), self.today)
            for salary in dict.fromkeys(filter(None, map(law.salary, sorted(days)))):
                yield u.BaseSalarySet(
                    amount=salary.amount, valid_from=salary.since, basis=salary.basis
                )
