"""Events of a year's movement: its launch and a good example."""

from datetime import date
from typing import Final

from thidua.contracts import pledges as p


def movement(year_of: int = 2020, decided_on: date = date(2020, 1, 10)) -> p.MovementApproved:
    return p.MovementApproved(
        year=year_of,
        theme="Phong trào thi đua yêu nước",
        contents=("Xây dựng môi trường văn hóa lành mạnh",),
        basis="QĐ 34/QĐ-BVHTTDL",
        decided_on=decided_on,
    )


DAY: Final = "2020-05-12 09:00"
HOMESTAY: Final = p.ExampleReported(
    unit="LCA",
    example="lca-1",
    name_vi="Làng du lịch cộng đồng Tả Van",
    field="Du lịch",
    place="Sa Pa",
    who="Tổ hợp tác homestay",
    done="Các hộ cùng giữ một bảng giá.",
    result="Mọi hộ đều có thu nhập.",
)
LEARNED: Final = p.ExampleAdopted(unit="HGI", example="lca-1", done="Áp dụng cho Lô Lô Chải.")
NOTED: Final = p.ExampleFollowed(
    example="lca-1", stage="recommended", note="Mời các đơn vị đến xem."
)
