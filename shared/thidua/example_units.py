"""The invented units of ``examples/open_year.jsonl`` and of the tests' sandbox, which belong in no real log."""

from collections.abc import Iterable
from typing import Final

from thidua.contracts import event_of
from thidua.contracts.units import UnitRegisteredV2
from thidua.errors import RejectError
from thidua.language import both
lazy from thidua.client.outgoing import Outgoing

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
        if event_of(event.type) is UnitRegisteredV2:
            name = event.data["name_vi"]
            if EXAMPLE_UNITS.get(event.data["unit"]) == name:
                raise ExampleUnitError(event.id, name)
