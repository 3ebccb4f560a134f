"""The events of one inspection, from its plan to a mended shortcoming."""

from datetime import date
from typing import Final

from thidua.contracts import pledges as p

PLAN: Final = p.InspectionPlanned(
    inspection="kiem-tra-1",
    inspected=("CBG",),
    lead="LCH",
    members=("LCH", "SLA"),
    starts=date(2020, 8, 11),
    place="Cao Bằng",
)
LACK: Final = p.Shortcoming(
    shortcoming="han-che-1",
    of="CBG",
    found="Hồ sơ chưa xếp theo tiêu chí.",
    recommended="Xếp lại.",
    until=date(2020, 9, 15),
)
FOUND: Final = p.InspectionRecorded(
    unit="SLA",
    inspection="kiem-tra-1",
    held_on=date(2020, 8, 12),
    result="Đúng giao ước.",
    shortcomings=(LACK,),
)
MENDED: Final = p.ShortcomingMended(
    unit="CBG", inspection="kiem-tra-1", shortcoming="han-che-1", done="Đã xếp lại."
)
