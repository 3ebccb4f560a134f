"""The pledge service's events that tests correct and withdraw."""

from datetime import date

from tests.pledges.scenarios import (
    CHAIR,
    MINISTRY,
    NEXT,
    SIGNING,
    accept,
    draft,
    opened_year,
    result,
    revision,
)
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts import upcast

EXAMPLE = p.ExampleReported(
    unit="SLA",
    example="moc-chau",
    name_vi="Mộc Châu",
    field="Du lịch",
    place="Sơn La",
    who="Bản Áng",
    done="Làm",
    result="Tốt",
)
ADOPTION = p.ExampleAdopted(unit="LSN", example="moc-chau", done="Học tập")
PLAN = p.InspectionPlanned(
    inspection="dot-1",
    inspected=("SLA",),
    lead="LSN",
    members=("LSN",),
    starts=date(2020, 6, 1),
    place="Sơn La",
)
RECORD = p.InspectionRecorded(
    unit="LSN",
    inspection="dot-1",
    held_on=date(2020, 6, 1),
    result="Đạt",
    shortcomings=(
        p.Shortcoming(shortcoming="so-sach", of="SLA", found="Thiếu", recommended="Bổ sung"),
    ),
)
STEPS = (
    (CHAIR, p.MovementLaunched(theme="Thi đua", contents=())),
    (CHAIR, revision()),
    ("/units/SLA", result("SLA")),
    ("/units/SLA", EXAMPLE),
    (CHAIR, p.ExampleFollowed(example="moc-chau", stage="noted", note="Theo dõi")),
    ("/units/LSN", ADOPTION),
    (CHAIR, PLAN),
    ("/units/LSN", RECORD),
    (
        "/units/SLA",
        p.ShortcomingMended(unit="SLA", inspection="dot-1", shortcoming="so-sach", done="Xong"),
    ),
)


def multi_year():
    story = opened_year()
    accept(story, SIGNING, CHAIR, upcast(draft()).model_copy(update={"until": 2035}))
    return story


def open_next_year(story):
    story.given("2021-01-05 08:00", MINISTRY, u.CycleOpened(), NEXT)
    return story.due(NEXT)
