"""Rules of a new year: what is taken over, what is asked, and that no figure is made up."""

import json
from datetime import UTC, date, datetime
from decimal import Decimal
from pathlib import Path
from typing import cast

import pytest

from services.portal.core.desk.form_validation import validate_form
from services.portal.core.desk.tasks import Task, available_tasks
from services.portal.core.ledger.ledger import Ledger, empty_ledger, load_service_rules
from services.portal.features.home.next_year_setup import NextYearChecklist, next_year_checklist
from services.portal.features.rulebook.initial_rules import (
    InitialRulesFormState,
    initial_rules,
    rule_templates_for_task,
)
from services.tools.demo.format import read_scenario
from services.tools.demo.sandbox import plan_sandbox_log
from tests.support.paths import SEED
from thidua.contracts import CONTRACTS, Event, EventData, upcast
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.organisation import Organisation
from thidua.contracts.rulebook import Title
from thidua.deciding.genesis import founding_events

NOW = datetime(2026, 12, 21, 3, tzinfo=UTC)
TODAY = NOW.date()
MINISTRY = "BVHTTDL"
CYCLE = f"{MINISTRY}/BGPB/2026"


def seed(*kinds: type[EventData]) -> list[EventData]:
    """What the seed year says of some kinds, in its order."""
    wanted = {one.TYPE for one in kinds}
    return [
        CONTRACTS[line.type].parse(json.dumps({"data": line.data}).encode())
        for line in read_scenario(SEED).lines
        if line.type in wanted
    ]


def regulation(year: int) -> u.RegulationIssued:
    """The seed year's regulation, as if it were of *year*."""
    data = cast("u.RegulationIssued", seed(u.RegulationIssued)[0])
    deadlines = {
        name: one and one.model_copy(update={"date": one.date.replace(year=year)})
        for name, one in data.deadlines
    }
    moved = data.deadlines.model_copy(update=deadlines)
    return data.model_copy(update={"year": year, "deadlines": moved})


@pytest.fixture(name="ledger")
def founded_log(tmp_path: Path) -> Ledger:
    founding = plan_sandbox_log(read_scenario(SEED), tmp_path)
    return said(empty_ledger(load_service_rules()), *founding_events(founding))


def said(ledger: Ledger, *events: EventData, subject: str = MINISTRY) -> Ledger:
    source = f"/authorities/{MINISTRY}"
    return ledger.with_events_applied(
        Event(str(place), "", source, subject, NOW, NOW, "", upcast(data))
        for place, data in enumerate(events)
    )


def start_of(
    ledger: Ledger, event: type[EventData], source: str = "", **known: object
) -> InitialRulesFormState:
    """Where the form of that task starts."""
    found = available_tasks(ledger, source or f"/authorities/{MINISTRY}", NOW)
    task = next(
        one
        for one in found
        if one.event_name == event.word() and known.items() <= dict(one.offer.data).items()
    )
    start = initial_rules(ledger, task, NOW)
    assert start is not None
    return start


def test_a_regulation_starts_from_last_years_with_its_dates_a_year_on(ledger: Ledger) -> None:
    ledger = said(ledger, regulation(2027))
    later = NOW.replace(year=2027)
    task = next(
        one
        for one in available_tasks(ledger, f"/authorities/{MINISTRY}", later)
        if isinstance(one.offer.data, u.RegulationIssued) and one.offer.data.year == 2028
    )
    start = initial_rules(ledger, task, later)
    assert start is not None
    assert start.year == 2027
    assert start.typed["deadlines/registration/date"] == ("25/03/2028",)
    assert "basis" not in start.typed
    assert start.typed["titles/0/multiple"] == ("8,0",)
    assert start.kept >= {"titles", "council", "working_days", "reward_step"}


def test_figures_that_the_former_law_set_are_asked_anew_when_the_law_changed(
    ledger: Ledger,
) -> None:
    ledger = said(ledger, regulation(2026))
    start = start_of(ledger, u.RegulationIssued, year=2027)
    assert start.typed["titles/0/name_vi"] == ("Cờ thi đua của Bộ",)
    assert not {"titles/0/multiple", "reward_step"} & start.typed.keys()
    assert "Nghị định 368/2026/NĐ-CP" in start.notes["titles"].vi
    assert "Đến hết 30/09/2026" in start.notes["reward_step"].vi
    assert "05/12/2027 (Chủ nhật)" in start.notes["deadlines"].vi
    assert start.kept == {"working_days", "council", "acting", "suspended"}


def test_lines_without_a_figure_are_to_be_mended_and_their_table_is_not_called_empty(
    ledger: Ledger,
) -> None:
    ledger = said(ledger, regulation(2026))
    found = available_tasks(ledger, f"/authorities/{MINISTRY}", NOW)
    task = next(one for one in found if dict(one.offer.data).get("titles") and is_next(one))
    start = initial_rules(ledger, task, NOW)
    assert start is not None
    filled = validate_form(ledger, task, {**start.typed, "basis": ("QĐ 1",)}, NOW)
    lines = {f"titles/{place}/multiple" for place in range(3)}
    assert {fault.field for fault in filled.faults} == {*lines, "reward_step"}


def is_next(task: Task) -> bool:
    return dict(task.offer.data)["year"] == 2027


def test_a_first_regulation_has_names_and_no_figure_that_nobody_read_in_the_law(
    ledger: Ledger,
) -> None:
    start = start_of(ledger, u.RegulationIssued, year=2026)
    assert start.typed["titles/1/name_vi"] == ("Bằng khen của Bộ trưởng",)
    assert start.kept == frozenset()
    given = {text for texts in start.typed.values() for text in texts}
    assert not [text for text in given if any(letter.isdigit() for letter in text)]


def test_a_calendar_starts_from_what_was_announced_and_then_from_what_was_published(
    ledger: Ledger,
) -> None:
    start = start_of(ledger, u.CalendarPublished, year=2026)
    assert start.typed["worked"] == ("10/01/2026\n22/08/2026",)
    assert "24/11 Ngày Văn hóa Việt Nam" in start.notes["holidays"].vi
    published = u.CalendarPublishedV2(
        year=2026, holidays=(date(2026, 9, 2),), worked=(date(2026, 8, 22),)
    )
    start = start_of(said(ledger, published), u.CalendarPublished, year=2026)
    assert start.typed == {"holidays": ("02/09/2026",), "worked": ("22/08/2026",)}


def test_the_base_salary_in_force_is_filled_in_until_it_is_set(ledger: Ledger) -> None:
    start = start_of(ledger, u.BaseSalarySet)
    assert start.typed["amount"] == ("2530000",)
    assert start.typed["valid_from"] == ("01/07/2026",)
    known = u.BaseSalarySet(amount=2_530_000, valid_from=date(2026, 7, 1), basis="NĐ 161/2026")
    assert "amount" not in start_of(said(ledger, known), u.BaseSalarySet).typed


def test_what_somebody_changed_or_got_wrong_is_folded_away_no_more(ledger: Ledger) -> None:
    start = start_of(said(ledger, regulation(2026)), u.RegulationIssued, year=2027)
    assert start.unchanged_copied_fields(start.typed, ()) == start.kept
    changed = {**start.typed, "council/members": ("21",)}
    assert start.unchanged_copied_fields(changed, ["working_days/decide_within"]) == {
        "acting",
        "suspended",
    }


def test_a_first_rulebook_names_what_is_voted_and_leaves_points_and_shares_to_the_cluster(
    ledger: Ledger,
) -> None:
    units = seed(u.ClusterFormed, u.UnitRegistered, u.MembershipStarted)
    ledger = said(ledger, regulation(2026), *units)
    chair = b.OfficerCarriedOver(
        office="chair", unit="LCH", elected_on=date(2025, 11, 22), basis="BB"
    )
    ledger = said(ledger, u.CycleOpened(), chair, subject=CYCLE)
    start = start_of(ledger, u.RulebookAdopted, "/units/LCH")
    asked = [start.typed[f"voting/questions/{place}/about"][0] for place in range(4)]
    assert asked == ["co-bo", "bang-khen-bo", "chair", "deputy"]
    assert start.typed["scoring/criteria/2/name_vi"] == ("Thể dục thể thao",)
    assert not [name for name in start.typed if name.endswith(("/maximum", "/num", "/den"))]


def next_year(ledger: Ledger, today: date = TODAY) -> NextYearChecklist | None:
    """What the authority sees of the next year on a day."""
    now = datetime.combine(today, NOW.timetz())
    registry_tasks = available_tasks(ledger, f"/authorities/{MINISTRY}", now, MINISTRY)
    return next_year_checklist(ledger, MINISTRY, registry_tasks, now)


def test_the_steps_of_the_next_year_stand_in_order_with_their_forms(ledger: Ledger) -> None:
    ledger = said(ledger, regulation(2026), *seed(u.ClusterFormed))
    found = next_year(ledger)
    assert found is not None
    assert found.year == 2027
    assert [one.done for one in found.steps] == [False] * 4
    assert [(one.address or "").partition(".")[0] for one in found.steps] == [
        "calendar-published",
        "regulation-issued",
        "cycle-opened",
        "movement-approved",
    ]
    then = next_year(said(ledger, regulation(2027)))
    assert then is not None
    assert [one.done for one in then.steps] == [False, True, False, False]


def test_nothing_of_the_next_year_stands_there_before_the_reports_of_this_one_are_due(
    ledger: Ledger,
) -> None:
    assert next_year(ledger) is None
    begun = said(ledger, regulation(2026))
    assert next_year(begun, date(2026, 10, 30)) is None
    assert next_year(begun, date(2026, 10, 31)) is not None


def test_a_form_starts_from_the_kind_of_cluster_that_was_chosen(ledger: Ledger) -> None:
    ledger = said(ledger, *seed(u.ClusterFormed))
    found = {
        one.event_name: one for one in available_tasks(ledger, f"/authorities/{MINISTRY}", NOW)
    }
    for event, name, expected in (
        ("regulation-issued", "titles/0/name_vi", "Cờ thi đua của Ủy ban nhân dân tỉnh"),
        ("cluster-organised", "organisation/chair_vi", "Trưởng khối"),
    ):
        task = found[event]
        assert "khoi-xa" in rule_templates_for_task(task)
        start = initial_rules(ledger, task, NOW, "khoi-xa")
        assert start is not None
        assert start.typed[name] == (expected,)


def test_a_rulebook_starts_with_the_criteria_of_the_kind_that_its_regulation_is_of(
    ledger: Ledger,
) -> None:
    titles = tuple(
        Title(code=code, name_vi=code, name_en=code, kind="title", multiple=Decimal(1))
        for code in ("co-tinh", "bang-khen-tinh")
    )
    units = seed(u.ClusterFormed, u.UnitRegistered, u.MembershipStarted)
    organised = u.ClusterOrganised(
        cluster="BGPB",
        year=2026,
        basis="QĐ 1",
        organisation=Organisation(deputies=2, by_consent=("bang-khen-tinh",)),
    )
    issued = regulation(2026).model_copy(update={"titles": titles})
    ledger = said(ledger, issued, *units, organised)
    chair = b.OfficerCarriedOver(
        office="chair", unit="LCH", elected_on=date(2025, 11, 22), basis="BB"
    )
    ledger = said(ledger, u.CycleOpened(), chair, subject=CYCLE)
    start = start_of(ledger, u.RulebookAdopted, "/units/LCH")
    assert start.typed["scoring/criteria/5/code"] == ("6",)
    asked = [start.typed[f"voting/questions/{place}/about"][0] for place in range(3)]
    assert asked == ["co-tinh", "chair", "deputy"]
    assert start.typed["voting/questions/2/places"] == ("2",)
