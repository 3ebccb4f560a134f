"""Read models after remedies for registry and pledge events, and under the rules of a single cycle."""

from datetime import date
from decimal import Decimal

import pytest

from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.pledge.pledge_queries import find_pledge
from services.reporting.read_models.pledge.target_results import reported_values
from services.reporting.read_models.registry.changed_names import changed_names
from services.reporting.read_models.rulebook.rules import cycle_regulation
from services.reporting.read_models.year.board import read_progress_board
from tests.ballots import year_2020 as decided
from tests.pledges import remedy_events as pledge_remedies
from tests.pledges import scenarios as pledges
from tests.pledges.scenarios import withdrawal as pledge_withdrawal
from tests.reporting.entries import CYCLE, MINISTRY, NEXT
from tests.reporting.story_models import AT, contents, log_of
from tests.support.empty_read_models import follow
from tests.units import year_2020 as year
from tests.units.registry import remedy_events as registry_remedies
from tests.units.rulebook.regulations import extension, regulation
from tests.units.scenarios import joined
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.pass_fail import PASS_FAIL

pytestmark = pytest.mark.slow


def test_withdrawn_registry_events_leave_no_trace(new_engine) -> None:
    story, steps = pledges.registry(), []
    for mistake in (
        *registry_remedies.MISTAKES,
        regulation(group="rieng", clusters=(year.CLUSTER,)),
    ):
        withdrawal = registry_remedies.withdrawal(mistake)
        steps += [(MINISTRY, mistake), (MINISTRY, mistake, "Sai"), (MINISTRY, withdrawal)]
    assert contents(new_engine(), log_of(story, *steps)) == contents(new_engine(), log_of(story))


@pytest.mark.parametrize(
    ("wrong", "right"),
    [
        (year.unit("TQU", "Sai", date(2001, 1, 1)), year.unit("TQU", "Tuyên Quang")),
        (joined("TQU", date(2001, 1, 1)), joined("TQU")),
        (registry_remedies.ended("CBG"), registry_remedies.ended("CBG", date(2020, 12, 31))),
        (registry_remedies.merger("CBG"), registry_remedies.merger("HGI")),
    ],
    ids=["unit", "membership", "end", "merger"],
)
def test_a_corrected_registry_event_reads_as_if_it_had_been_right(new_engine, wrong, right) -> None:
    story = pledges.registry()
    corrected = contents(new_engine(), log_of(story, (MINISTRY, wrong), (MINISTRY, right, "Sai")))
    assert corrected == contents(new_engine(), log_of(story, (MINISTRY, right)))
    assert corrected != contents(new_engine(), log_of(story, (MINISTRY, wrong)))


def test_pledge_events_are_replaced_by_corrections_and_removed_by_withdrawals(new_engine) -> None:
    story = pledges.concluded()
    steps = (
        *pledge_remedies.STEPS,
        (year.CHAIR, p.PledgeSent(version=1)),
        ("/units/TQU", pledges.signed("TQU")),
    )
    corrected = [event for step in steps for event in (step, (*step, "Sai"))]
    withdrawn = [(source, pledge_withdrawal(data)) for source, data in reversed(steps)]
    assert contents(new_engine(), log_of(story, *corrected)) == contents(
        new_engine(), log_of(story, *steps)
    )
    assert contents(new_engine(), log_of(story, *corrected, *withdrawn)) == contents(
        new_engine(), log_of(story)
    )


def test_a_new_draft_clears_the_signatures_and_revisions_of_the_old_one(engine) -> None:
    follow(
        engine,
        log_of(
            pledges.concluded(), (year.CHAIR, pledges.revision()), (year.CHAIR, pledges.draft(2))
        ),
    )
    with read_snapshot(engine) as read:
        shown = find_pledge(read, CYCLE)
        assert (shown.state, shown.version, shown.signed_units, shown.targets[0].revisions) == (
            "drafted",
            2,
            [],
            [],
        )
        assert {
            cell.state
            for row in read_progress_board(read, CYCLE).rows
            for cell in row.cells
            if cell.step == "pledge"
        } == {"missed"}


def test_a_revised_target_is_still_revised_in_the_next_year(engine) -> None:
    story = pledge_remedies.multi_year()
    pledges.answer(story, pledges.UNITS)
    pledges.accept(story, AT, year.CHAIR, pledges.revision(value="18"))
    pledge_remedies.open_next_year(story)
    follow(engine, log_of(story))
    with read_snapshot(engine) as read:
        target = find_pledge(read, NEXT).targets[0]
    assert (Decimal(target.first_value), Decimal(target.value)) == (10, 18)


@pytest.mark.parametrize(
    ("last_day", "late"), [(date(2020, 11, 1), {"pledge-sent": 1}), (date(2020, 11, 2), {})]
)
def test_lateness_follows_the_regulation_of_the_group_and_the_extension(
    engine, last_day, late
) -> None:
    steps = (
        (MINISTRY, regulation(group="rieng", clusters=(year.CLUSTER,), late="record")),
        (MINISTRY, extension(last_day, "pledge_sent")),
        (year.CHAIR, p.PledgeSent(version=1)),
    )
    follow(engine, log_of(pledges.concluded(), *steps))
    with read_snapshot(engine) as read:
        assert [cycle_regulation(read, cycle).late for cycle in (CYCLE, "BVHTTDL/KHAC/2020")] == [
            "record",
            "refuse",
        ]
        assert (read_progress_board(read, CYCLE).days_late, find_pledge(read, CYCLE).days_late) == (
            late,
            len(late),
        )
        assert [item.last_day for item in read_progress_board(read, CYCLE).extensions] == [
            str(last_day)
        ]


@pytest.mark.parametrize(("value", "is_kept"), [("40", False), ("1", True)])
def test_a_figure_is_no_result_for_a_target_that_was_redrafted_as_pass_fail(engine, value, is_kept):
    target = pledges.target().model_copy(update=PASS_FAIL)
    result = "/units/LCA", pledges.result("LCA", pledges.VISITORS, value)
    follow(engine, log_of(pledges.concluded(), result, (year.CHAIR, pledges.draft(2, target))))

    with read_snapshot(engine) as read:
        [shown] = find_pledge(read, CYCLE).targets
        given = reported_values(read, CYCLE)

    assert (len(shown.results), len(given)) == (is_kept, is_kept)


def test_correcting_a_units_earlier_name_after_the_results_is_noted(engine):
    renamed = u.UnitRenamed(
        unit="LCA", name_vi="Sở Du lịch", short_vi="Sở DL", valid_from=date(2021, 1, 1), basis="QĐ"
    )
    log = log_of(decided.prepared(), (MINISTRY, renamed), ("/services/units", decided.ranking()))
    log.publish_event(MINISTRY, year.unit("LCA", "Lai Châu"), at=AT, correction="Ghi nhầm")
    follow(engine, log)

    with read_snapshot(engine) as read:
        changes = changed_names(read, CYCLE)

    assert changes
    assert all("Lai Châu" in one.name and "Lai Châu" not in one.former for one in changes)
