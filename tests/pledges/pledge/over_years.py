"""A pledge whose target runs over several years."""

from decimal import Decimal
from typing import Final

from tests.pledges.scenarios import VISITORS
from thidua.contracts import pledges as p

TARGET: Final = p.TargetV2(
    target=VISITORS, name_vi="Khách", measure="lượt", value=Decimal(90), sense="at-least", years="sum"
)  # fmt: skip
AT: Final = "2020-03-20 08:30"


def drafted(until: int) -> p.PledgeDraftedV2:
    return p.PledgeDraftedV2(
        version=1, theme="Giai đoạn mới", text="Cam kết", targets=(TARGET,), until=until
    )
