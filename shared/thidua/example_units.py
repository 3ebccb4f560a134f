"""The invented units of ``examples/open_year.jsonl`` and of the tests' sandbox, which belong in no real log."""

from collections.abc import Iterable
from typing import Final

from thidua.errors import RejectError
from thidua.language import both
lazy from thidua.client.outgoing import Outgoing
lazy from thidua.contracts import wire_names
lazy from thidua.contracts.topics.registry import UnitRegisteredV2

EXAMPLE_UNITS: Final = {letter * 2: f"Sở Nội vụ tỉnh {letter}" for letter in "ABCDE"}
"""The names, by code."""


class ExampleUnitError(RejectError):
    """A file would register one of the example's units in a real log."""

    remedy = both(
        "Chưa gửi gì. Hãy thay mã, tên, ngày và số liệu của tệp mẫu bằng thông tin trong văn bản của cơ quan, hoặc gửi tệp vào sổ thử.",
        "Nothing was sent. Replace the example's codes, names, dates and figures with those of your papers, or send it to a sandbox.",
    )

    def __init__(self, event_id: str, name: str) -> None:
        super().__init__(
            f"{event_id}: "
            + both(
                f"“{name}” là đơn vị giả định của tệp mẫu, còn đây là sổ thật",
                f"“{name}” is an invented unit of the example, and this is a real log",
            )
        )


def require_no_example_unit(events: Iterable[Outgoing]) -> None:
    """Raise :class:`ExampleUnitError` if an event registers a unit with the example's code and name."""
    for event in events:
        name = EXAMPLE_UNITS.get(str(event.data.get("unit")))
        if (
            name
            and name == event.data.get("name_vi")
            and event.type in wire_names(UnitRegisteredV2)
        ):
            raise ExampleUnitError(event.id, name)
