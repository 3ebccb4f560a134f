"""The Rules tab: opening a year, its officers and members, the authority's regulation and the cluster's rulebook."""

from collections.abc import Iterator
from datetime import date
from typing import Final

from services.portal.core.workspace.cells import fields
from services.portal.core.workspace.editor import AUTHORITY, YearEditor
from services.portal.core.workspace.facts import Fact
from services.portal.core.workspace.tabs import Part, Tab
from services.portal.features.rulebook.activation_cell import ActivationCell
from services.portal.features.rulebook.basis import Basis
from services.portal.features.rulebook.class_cells import ClassCells
from services.portal.features.rulebook.member_table import member_part
from services.portal.features.rulebook.officer_cells import OfficerCells
from services.portal.features.rulebook.organisation_table import OrganisationCells
from services.portal.features.rulebook.regulation_tables import regulation_parts
from services.portal.features.rulebook.rulebook_cells import RulebookCells
from services.portal.features.rulebook.rulebook_tables import rulebook_tables
from thidua.contracts import units as u
from thidua_server.law import in_force as law
lazy from thidua.contracts import EventData


def _parts(year: YearEditor) -> Iterator[Part]:
    """Yield the parts in the order that the judges need, each with the place at which a reader expects it."""
    basis = Basis(year)
    activation = ActivationCell(year, is_opening=basis.is_starting and not year.frame.opened)
    yield Part("activation", activation.facts, activation.tables, order=-1)
    organisation = OrganisationCells(year, basis)
    yield Part("organisation", organisation.facts, lambda: organisation.tables(year), order=1)
    yield Part(terms=organisation.terms(year))
    yield member_part(year)._replace(order=4)
    template = organisation.template.value
    for part in regulation_parts(year, basis, template, is_of_new_kind=organisation.is_of_new_kind):
        yield part._replace(order=3)
    yield _opening(year, basis)
    officers = OfficerCells(year, basis)
    general = [organisation.year_kind, basis.document, basis.day, *officers.cells]
    yield Part(
        "officers",
        officers.facts if year.frame.opened else tuple,
        lambda: [fields(year.t("Thông tin chung", "General"), *general, note=officers.note)],
    )
    rulebook = RulebookCells(year, basis, expects_chair=officers.expects_chair)
    yield Part(
        "rulebook",
        rulebook.facts if year.frame.opened else tuple,
        lambda: rulebook_tables(year, rulebook),
        order=2,
    )
    classes = ClassCells(year, basis, keeps_last_year=rulebook.follows_last_year)
    yield Part(
        "classes",
        classes.facts if year.frame.opened else tuple,
        lambda: classes.tables(year),
        order=2,
    )
    # An earlier error would keep the year closed, and so hide the cells that need it open.
    activation.require(year)


def _opening(year: YearEditor, basis: Basis) -> Part:
    old = year.recorded.find(u.CycleOpened)
    label = year.t("Mở năm thi đua", "Opening of the year")
    cited = basis.copy(year, "mo-nam", label, year.lock_reason(AUTHORITY), old)
    is_ready = basis.is_starting and not year.invalid_cells
    statutory = list(_statutory_values(year)) if is_ready else []
    is_opened = old is not None or (is_ready and not year.frame.opened)

    def facts() -> Iterator[Fact]:
        for data in statutory:
            yield Fact([basis.document], type(data), AUTHORITY, dict(data))
        if is_opened:
            at = [cited] if old or cited.text else [basis.document]
            yield Fact(at, u.CycleOpened, AUTHORITY, {"basis": cited.value}, old)

    return Part("opening", facts)


def _statutory_values(year: YearEditor) -> Iterator[EventData]:
    """Yield the public holidays and base salaries that the software knows and the registry lacks."""
    number = year.frame.year
    calendar = law.calendar(number)
    if calendar is not None and number not in year.registry.calendars:
        holidays, worked = (
            tuple(day.day for day in days) for days in (calendar.holidays, calendar.worked)
        )
        yield u.CalendarPublishedV2(
            year=number, holidays=holidays, worked=worked, basis=calendar.basis
        )
    if not year.registry.salaries:
        days = (date(number, 1, 1), date(number, 12, 31), year.today)
        for salary in dict.fromkeys(filter(None, map(law.salary, sorted(days)))):
            yield u.BaseSalarySet(amount=salary.amount, valid_from=salary.since, basis=salary.basis)


TAB: Final = Tab("quy-che", _parts)
