"""
Initial form values for a new year's rules.

They are copied from the previous year if possible, and otherwise from the legal data shipped with the
software.
"""

from collections.abc import Iterable, Iterator, Mapping
from datetime import date, datetime
from typing import Any, Final, NamedTuple

from services.portal.core.desk.form_validation import input_field_specs
from services.portal.core.forms.form_parsing import FormInput, to_form_input
from services.portal.core.ledger.base_salary import latest_unrecorded_salary
from services.portal.features.rulebook.honour_rules import honour_rules_for
from thidua.clock import local_day
from thidua.contracts import units as u
from thidua.contracts import upcast
from thidua.contracts.subject import parse_subject
from thidua.deciding.registry import Registry, regulation_in_force
from thidua.text import display_date
from thidua.words.codes import Word
from thidua.words.fields import PAPERS
from thidua_server.law import in_force as law
from thidua_server.rules.working_days import is_weekend
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.ledger.ledger import Ledger
lazy from thidua_server.law.in_force import DayOff

_YEARLY_FIELDS: Final = frozenset({"basis", "adopted_on", "deadlines"})
"""The fields that change every year; other fields are collapsed while they are unchanged."""
_STATUTORY_FIELDS: Final = {"titles/multiple": "titles", "reward_step": "reward_step"}
"""The values that the law sets, mapped to the form field that shows a note about them."""
_WEEKDAYS: Final = (Word("thứ Bảy", "a Saturday"), Word("Chủ nhật", "a Sunday"))


class InitialRulesFormState(NamedTuple):
    """
    The initial state of a form for a year's rules.

    ``year`` is the year that the rules were copied from, ``kept`` lists the copied fields, and ``notes``
    holds extra help by field.
    """

    typed: FormInput
    year: int | None = None
    kept: frozenset[str] = frozenset()
    notes: Mapping[str, Word] = {}

    def unchanged_copied_fields(self, typed: FormInput, faults: Iterable[str]) -> frozenset[str]:
        """Return the fields copied from an earlier year that the user has not changed and that have no errors."""
        changed = {
            name
            for name in {*self.typed, *typed}
            if _nonblank_input(self.typed, name) != _nonblank_input(typed, name)
        }
        return self.kept - {name.partition("/")[0] for name in (*changed, *faults)}


def _nonblank_input(typed: FormInput, name: str) -> list[str]:
    return [text for text in typed.get(name, ()) if text]


def initial_rules(
    ledger: Ledger, task: Task, now: datetime, template: str | None = None
) -> InitialRulesFormState | None:
    """
    Return the initial state of a form that sets a year's rules, or ``None`` for any other task's form.

    If the argument *template* names a template of cluster rules, start from it instead of from an earlier
    year.
    """
    if task.original is not None:
        return None
    registry = ledger.registry(parse_subject(task.offer.subject).authority)
    match upcast(task.offer.data):
        case u.CalendarPublishedV2(year=year):
            published = registry.calendars.get(year)
            if published is not None:
                worked = registry.worked.get(year, ())
                return _build_initial_form_state(
                    task, {"holidays": _iso_dates(published), "worked": _iso_dates(worked)}
                )
            return _initial_calendar(task, year)
        case u.BaseSalarySet():
            return _initial_salary(task, registry, local_day(now))
        case u.RegulationIssuedV4(year=year) as offered:
            known = (year, year - 1) if template is None else ()
            before = next(
                (candidate for candidate in known if candidate in registry.regulations), None
            )
            return _initial_regulation(task, offered, before, local_day(now), template or law.USUAL)
        case u.ClusterOrganised() as offered:
            data = offered.model_dump(mode="json", exclude_none=True, exclude={"basis"})
            if template is not None:
                data["organisation"] = law.starting_point("organisation", template)
            return _build_initial_form_state(task, data)
        case u.DossierRequirementsSet(year=year) as offered:
            before = next(
                (candidate for candidate in (year, year - 1) if candidate in registry.papers), None
            )
            return _initial_dossier_checklist(task, offered, before)
        case u.RulebookAdoptedV5() as offered:
            return _initial_rulebook(ledger, task, offered)
        case u.HonourRulesSetV2(unit=office, year=year):
            rules = honour_rules_for(registry, office, year, ledger.units.version())
            data = rules.model_dump(mode="json", exclude_none=True)
            # Most parameters do not apply to a given kind of condition, so their defaults are not shown.
            data["conditions"] = [
                each.model_dump(mode="json", exclude_defaults=True) | {"route": each.route}
                for each in rules.conditions
            ]
            return _build_initial_form_state(task, data)
        case _:
            return None


def _build_initial_form_state(
    task: Task,
    data: Mapping[str, Any],
    year: int | None = None,
    kept: Iterable[str] = (),
    notes: Mapping[str, Word] | None = None,
) -> InitialRulesFormState:
    kept = task.offer.asked.intersection(kept)
    return InitialRulesFormState(
        to_form_input(input_field_specs(task), data), year, kept, notes or {}
    )


def _initial_calendar(task: Task, year: int) -> InitialRulesFormState:
    official = law.calendar(year)
    if official is None:
        return _build_initial_form_state(task, {})
    notes = {"holidays": _holiday_list_note(official.holidays)}
    if not official.worked:
        as_of = display_date(law.calendars_as_of())
        notes["worked"] = Word(
            f"Đến {as_of} chưa có thông báo ngày làm bù năm {year}. Khi có, hãy công bố lại lịch này.",
            f"None were announced for {year} by {law.calendars_as_of()}. Publish this calendar again once there are.",
        )
    else:
        notes["worked"] = _holiday_list_note(official.worked)
    holidays, worked = (
        _iso_dates(day_off.day for day_off in days) for days in (official.holidays, official.worked)
    )
    return _build_initial_form_state(
        task, {"holidays": holidays, "worked": worked, "basis": official.basis}, notes=notes
    )


def _holiday_list_note(days: Iterable[DayOff]) -> Word:
    listing = "; ".join(f"{day_off.day:%d/%m} {day_off.why}" for day_off in days)
    return Word(
        f"{listing}. Hãy đối chiếu với thông báo trước khi ký.",
        f"{listing}. Compare it with the announcement before you sign.",
    )


def _iso_dates(days: Iterable[date]) -> list[str]:
    return [day.isoformat() for day in sorted(days)]


def _initial_salary(task: Task, registry: Registry, today: date) -> InitialRulesFormState:
    skipped = latest_unrecorded_salary(registry.salaries, today)
    statutory = skipped or law.salary(today)
    if statutory is None or (not skipped and statutory.amount == registry.salary(today)):
        return _build_initial_form_state(task, {"valid_from": today.isoformat()})
    data = {
        "amount": statutory.amount,
        "valid_from": statutory.since.isoformat(),
        "basis": statutory.basis,
    }
    notes = {"basis": _VERIFY_FIGURES_NOTE}
    if skipped:
        notes["amount"] = _KEEP_SALARY_NOTE
    return _build_initial_form_state(task, data, notes=notes)


_KEEP_SALARY_NOTE: Final = Word(
    "Nếu không áp dụng mức mới, hãy ghi mức đang dùng cùng căn cứ của mức đó và giữ nguyên ngày; sổ sẽ không nhắc nữa.",
    "To decline the new salary, enter the present one with its basis and keep the date. You will not be asked again.",
)
_VERIFY_FIGURES_NOTE: Final = Word(
    "Hãy đối chiếu số liệu với văn bản trước khi ký.",
    "Compare the figures with the document before you sign.",
)


def rule_templates_for_task(task: Task) -> Mapping[str, Word]:
    """Return the ready-made rule templates that can prefill a task's form, as a mapping from code to name."""
    if task.original or not isinstance(
        upcast(task.offer.data), u.RegulationIssuedV4 | u.ClusterOrganised
    ):
        return {}
    return {
        code: Word(template.name_vi, template.name_en) for code, template in law.templates().items()
    }


def _initial_regulation(
    task: Task, offered: u.RegulationIssuedV4, before: int | None, today: date, template: str
) -> InitialRulesFormState:
    year = offered.year
    if before is None:
        data = law.starting_point("regulation", template)
        limits = _DEADLINES_NOTE if today.year < year else _YEAR_STARTED_NOTE
        return _build_initial_form_state(
            task, data, notes={**_statutory_notes(year), "deadlines": limits}
        )
    data = offered.model_dump(mode="json", exclude_none=True, exclude={"basis"})
    changed = before != year and _legislation_in_force_for_year(
        before
    ) != _legislation_in_force_for_year(year)
    notes = dict(_statutory_notes(year)) if changed else {}
    if changed:
        # Clear the values set by the previous law, so that nobody signs outdated figures.
        for title in data["titles"]:
            title.pop("factor", None)
            del title["multiple"]
        del data["reward_step"]
    if off := [*_weekend_deadline_warnings(offered)]:
        notes["deadlines"] = Word(
            f"Rơi vào ngày nghỉ cuối tuần: {', '.join(item.vi for item in off)}.",
            f"On a weekend: {', '.join(item.en for item in off)}.",
        )
    due = offered.deadlines
    if any(item is not None and item.date <= today for item in (due.registration, due.pledge_sent)):
        notes["deadlines"] = _YEAR_STARTED_NOTE
    # Last year's regulation may predate these choices, so they are never folded away as unchanged.
    kept = (
        data.keys()
        - _YEARLY_FIELDS
        - notes.keys()
        - {"late", "clusters", "agreed_scores", "outside_scorers"}
    )
    return _build_initial_form_state(task, data, before, kept, notes)


_DEADLINES_NOTE: Final = Word(
    "Theo hướng dẫn công tác thi đua của năm này. Thời hạn để trống là không đặt.",
    "Follow the year's guidance. A blank field sets no deadline.",
)
_YEAR_STARTED_NOTE: Final = Word(
    "Năm này đã bắt đầu. Hạn đăng ký và hạn gửi giao ước nào đã qua thì để trống hoặc đặt sau hôm nay: quá hạn thì sổ không nhận nữa.",
    "This year has begun. If the registration or pledge deadline has passed, leave it blank or set it after today: late submissions are refused.",
)


def _legislation_in_force_for_year(year: int) -> law.Regime | None:
    return law.regime(date(year, 1, 1))


def _statutory_notes(year: int) -> Mapping[str, Word]:
    """Return notes on the figures that the law sets for a year, by form field."""
    now, former = _legislation_in_force_for_year(year), law.figures_before(date(year, 1, 1))
    if now is None:
        return {}
    current_figures = {item.of: item for item in now.figures}
    former_figures = {item.of: item for item in former.figures} if former else {}
    notes = {}
    for member, place in _STATUTORY_FIELDS.items():
        vi, en = f"Ghi theo {now.basis}.", f"Enter the figure from {now.basis}."
        if (figure := current_figures.get(member)) is not None:
            vi, en = f"{figure.vi} ({figure.basis}).", f"{figure.en} ({figure.basis})."
        elif former is not None and former.last is not None and member in former_figures:
            figure, last = former_figures[member], former.last
            vi += f" Đến hết {display_date(last)}: {figure.vi} ({figure.basis})."
            en += f" Until {last}: {figure.en} ({figure.basis})."
        notes[place] = Word(vi, en)
    return notes


def _weekend_deadline_warnings(regulation: u.RegulationIssuedV4) -> Iterator[Word]:
    for _, deadline in regulation.deadlines:
        if deadline is not None and is_weekend(deadline.date):
            name = _WEEKDAYS[deadline.date.weekday() - 5]
            yield Word(f"{display_date(deadline.date)} ({name.vi})", f"{deadline.date} ({name.en})")


def _initial_dossier_checklist(
    task: Task, offered: u.DossierRequirementsSet, before: int | None
) -> InitialRulesFormState:
    if before is not None:
        return _build_initial_form_state(
            task, offered.model_dump(mode="json", exclude={"basis"}), before, {"papers"}
        )
    usual = [{"kind": kind, "name_vi": name.vi} for kind, name in PAPERS.items()]
    return _build_initial_form_state(task, {"papers": usual[:-1]}, notes={"papers": _BY_ARTICLE_84})


_BY_ARTICLE_84: Final = Word(
    "Ba văn bản theo Điều 84 Luật 06/2022/QH15. Thêm văn bản mà cơ quan mình yêu cầu.",
    "These three are in Article 84 of Law 06/2022/QH15. Add what your office asks for.",
)


def _initial_rulebook(
    ledger: Ledger, task: Task, offered: u.RulebookAdoptedV5
) -> InitialRulesFormState:
    frame = ledger.frame(task.offer.subject)
    rulebooks = {
        frame.year: frame.rulebook,
        frame.year - 1: ledger.frame(frame.before).rulebook,
    }
    known = next((year for year, item in rulebooks.items() if item is not None), None)
    if known is not None:
        data = offered.model_dump(mode="json", exclude_none=True, exclude={"basis"})
        return _build_initial_form_state(task, data, known, data.keys() - _YEARLY_FIELDS)
    registry = ledger.registry(frame.authority)
    regulation = regulation_in_force(registry, frame)
    organised = registry.organised(frame.cluster, frame.year)
    titles = regulation.titles if regulation else ()
    data = law.starting_point("rulebook", law.template_with([item.code for item in titles]))
    questions: list[dict[str, Any]] = [
        {"about": item.code}
        for item in titles
        if not item.state_level and item.code not in organised.by_consent
    ]
    if organised.leadership == "vote":
        more = {"places": organised.deputies} if organised.deputies > 1 else {}
        questions += [{"about": "chair"}, {"about": "deputy", **more}]
    data |= {"adopted_on": offered.adopted_on.isoformat(), "voting": {"questions": questions}}
    return _build_initial_form_state(
        task, data, notes={"voting": _VOTING_RULES_NOTE, "scoring": _SCORING_NOTE}
    )


_VOTING_RULES_NOTE: Final = Word(
    "Pháp luật không quy định số thành viên tối thiểu và tỷ lệ phiếu của hội nghị cụm: ghi như cụm đã thống nhất.",
    "The law sets no quorum and no share of votes for a cluster's conference: write what its members agreed.",
)
_SCORING_NOTE: Final = Word(
    "Tên các tiêu chí là gợi ý. Ghi tiêu chí và điểm tối đa như cụm đã thống nhất.",
    "The names are suggestions. Write the criteria and maxima that the members agreed.",
)
