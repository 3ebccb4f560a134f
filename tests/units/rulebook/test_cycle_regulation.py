"""The members and the regulation of one cycle: its own year, groups of clusters, late events and extensions."""

from datetime import date

from tests.units import year_2020 as year
from tests.units.rulebook.regulations import extension, regulation
from tests.units.scenarios import accept, assert_refused, closed, joined, opened
from tests.units.year_2020 import MINISTRY
from thidua.contracts import Role
from thidua.contracts import units as u
from thidua.contracts.base import Deadline
from thidua.contracts.organisation import Organisation
from thidua.contracts.rulebook import Deadlines
from thidua.deciding.registry import (
    Frame,
    active_members,
    cycle_date_range,
    members_in_cycle_year,
    regulation_in_force,
    roles_held,
)
from thidua.refusals import Code

AT, LATE = "2020-02-01 08:00", "2020-04-01 08:00"
JANUARY = date(2021, 1, 8)
SCHOOL_YEAR = u.ClusterOrganised(
    cluster=year.CLUSTER, year=2020, basis="QĐ 1", organisation=Organisation(first_month=9)
)


def changed_at_new_year():
    story = opened()
    for data in (
        u.MembershipEnded(
            cluster=year.CLUSTER, unit="LCH", last_day=date(2020, 12, 31), basis="QĐ"
        ),
        u.UnitMerged(units=("CBG",), into="LSN", on=date(2021, 1, 1), basis="NQ"),
        year.unit("TQU", "Tuyên Quang"),
        joined("TQU", date(2021, 1, 1)),
    ):
        accept(story, AT, MINISTRY, data)
    return story.fold.registry(year.AUTHORITY), story.state.frame


def test_in_january_the_members_are_those_of_the_year_from_version_3() -> None:
    registry, frame = changed_at_new_year()
    assert set(members_in_cycle_year(registry, frame, JANUARY, 3)) == set(year.UNITS)
    assert set(active_members(registry, frame, JANUARY, 3)) == set(year.UNITS) - {"CBG"}
    assert set(members_in_cycle_year(registry, frame, JANUARY, 2)) == {*year.UNITS, "TQU"} - {
        "CBG",
        "LCH",
    }
    assert "TQU" in members_in_cycle_year(
        registry, Frame("BVHTTDL/BGPB/2021"), date(2020, 11, 1), 3
    )


def test_a_chair_that_left_at_the_end_of_the_year_still_leads_that_year_from_version_3() -> None:
    registry, frame = changed_at_new_year()
    roles = [
        roles_held(year.CHAIR, registry, frame, Frame(frame.before), JANUARY, v) for v in (2, 3)
    ]
    assert roles == [{Role.OWNER}, {Role.OWNER, Role.MEMBER, Role.CHAIR}]


def test_a_school_year_ends_in_august_and_its_deadlines_may_lie_in_the_year_after_that() -> None:
    story = opened()
    late = regulation(deadlines=Deadlines(dossier=Deadline(date=date(2022, 1, 15), kind="before")))
    assert_refused(story.when(AT, MINISTRY, late), Code.RULEBOOK_INVALID)
    accept(story, AT, MINISTRY, SCHOOL_YEAR)
    accept(story, AT, MINISTRY, late)
    period = cycle_date_range(story.fold.registry(year.AUTHORITY), story.state.frame)
    assert period == (date(2020, 9, 1), date(2021, 8, 31))


def test_a_late_registration_is_refused_unless_the_regulation_records_it() -> None:
    story = opened()
    assert_refused(story.when(LATE, "/units/CBG", year.participation("CBG")), Code.DEADLINE_PASSED)
    accept(story, LATE, MINISTRY, regulation(late="record"))
    accept(story, LATE, "/units/CBG", year.participation("CBG"))


def test_an_extension_includes_its_last_day_and_can_be_cancelled() -> None:
    story = opened()
    assert_refused(story.when(AT, MINISTRY, extension(date(2020, 3, 23))), Code.DATE_INVALID)
    assert_refused(story.when(AT, year.CHAIR, extension(date(2020, 4, 1))), Code.ROLE_REQUIRED)
    accept(story, AT, MINISTRY, extension(date(2020, 4, 1)))
    accept(story, LATE, "/units/CBG", year.participation("CBG"))
    next_day = story.branch().when("2020-04-02 00:00", "/units/LSN", year.participation("LSN"))
    assert_refused(next_day, Code.DEADLINE_PASSED)
    accept(story, LATE, MINISTRY, extension(date(2020, 3, 24)))
    assert_refused(story.when(LATE, "/units/LSN", year.participation("LSN")), Code.DEADLINE_PASSED)


def test_a_group_follows_its_own_regulation_and_a_cluster_is_in_one_group_only() -> None:
    story = opened()
    own = regulation(group="bien-gioi", clusters=(year.CLUSTER,), late="record")
    for wrong, code in (
        ({"group": None}, Code.RULEBOOK_INVALID),
        ({"clusters": ()}, Code.RULEBOOK_INVALID),
        ({"clusters": ("KHAC",)}, Code.REFERENCE_UNKNOWN),
    ):
        assert_refused(story.when(AT, MINISTRY, own.model_copy(update=wrong)), code)
    accept(story, AT, MINISTRY, own)
    assert_refused(story.when(AT, MINISTRY, own.model_copy(update={"group": "khac"})), Code.OVERLAP)
    registry = story.fold.registry(year.AUTHORITY)
    assert regulation_in_force(registry, story.state.frame) == own
    assert regulation_in_force(registry, Frame("BVHTTDL/KHAC/2020")).late == "refuse"


def test_a_ranking_fixes_the_report_deadlines_of_its_own_cluster_only() -> None:
    story, at = closed(), "2020-12-01 08:00"
    later = extension(date(2020, 12, 15), "yearly_report")
    assert_refused(story.when(at, MINISTRY, later), Code.STATE_FORBIDS)
    accept(story, at, MINISTRY, extension(date(2020, 12, 15), "cluster_report"))
    other = u.ClusterFormed(cluster="KHAC", name_vi="Cụm", valid_from=JANUARY, basis="QĐ")
    accept(story, at, MINISTRY, other)
    amended = regulation(group="rieng", clusters=(year.CLUSTER,), deadlines=Deadlines())
    assert_refused(story.when(at, MINISTRY, amended), Code.STATE_FORBIDS)
    accept(story, at, MINISTRY, amended.model_copy(update={"clusters": ("KHAC",)}))
