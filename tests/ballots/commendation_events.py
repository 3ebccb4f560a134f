"""A proposed commendation, and the decisions that grant and refuse it."""

from datetime import date
from typing import Final

from thidua.contracts import commendations as c

DAY: Final = "2020-08-17 09:00"
RESCUE: Final = c.CommendationProposed(
    unit="LCA",
    commendation="kt-lca-1",
    kind="sudden",
    award="bang-khen-bo",
    who="division",
    name_vi="Đội cứu hộ Sa Pa",
    reason="Đưa 43 du khách ra khỏi vùng lũ trong đêm 14/8/2020",
)
DECIDED: Final = c.CommendationDecided(
    unit="LCA",
    commendation="kt-lca-1",
    name_vi="Đội cứu hộ Sa Pa",
    award="bang-khen-bo",
    decision="QĐ 2311/QĐ-BVHTTDL",
    decided_on=date(2020, 8, 19),
    reward=2_980_000,
)
TURNED_DOWN: Final = c.CommendationRefused(
    unit="LCA", commendation="kt-lca-1", reason="Đã được Chủ tịch UBND tỉnh khen thưởng"
)
