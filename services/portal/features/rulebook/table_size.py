"""The size of a scoring table, which has to fit into one event together with the other rules."""

from collections.abc import Mapping
from math import ceil
from typing import Any, Final, NamedTuple

from pydantic_core import to_json

from services.portal.core.signing.rehearsal import MAX_PAYLOAD_BYTES
from thidua.words.codes import Word

_MOST_BYTES: Final = MAX_PAYLOAD_BYTES - 3_000
"""The rest is for the rules of voting and of ties, the source document and a correction's reason."""
_MOST_NAMED: Final = 3


class TableSize(NamedTuple):
    """The percentage of its room that a table uses, and the codes of the criteria with the longest guidance."""

    percent: int
    longest_guidance: str

    @classmethod
    def of(cls, scoring: Mapping[str, Any]) -> TableSize:
        """Measure a table that is given as JSON values."""
        guided = (line for line in scoring["criteria"] if line.get("guidance"))
        longest = sorted(guided, key=lambda line: -len(line["guidance"]))[:_MOST_NAMED]
        percent = ceil(100 * len(to_json(scoring, exclude_none=True)) / _MOST_BYTES)
        return cls(percent, ", ".join(line["code"] for line in longest))

    @property
    def fits(self) -> bool:
        return self.percent <= 100  # noqa: PLR2004 - all of it

    @property
    def usage(self) -> Word:
        return Word(
            f"Bảng chấm điểm chiếm {self.percent}% dung lượng mà sổ nhận cho một bảng.",
            f"The scoring table takes {self.percent}% of the room that the log has for one.",
        )

    @property
    def excess(self) -> Word:
        """The sentences that say how to make the table fit."""
        remedy = Word(
            "Hãy rút ngắn tên các tiêu chí, hoặc gộp bớt tiêu chí.",
            "Shorten the names of the criteria, or merge some criteria.",
        )
        if codes := self.longest_guidance:
            remedy = Word(
                f"Hãy rút ngắn hướng dẫn chấm (dài nhất: {codes}), hoặc bỏ hướng dẫn khi nhập từ tệp.",
                f"Shorten the guidance (longest: {codes}), or leave it out when you import the file.",
            )
        return Word(f"{self.usage.vi} {remedy.vi}", f"{self.usage.en} {remedy.en}")
