"""The seed year with any number of units; each added unit repeats the actions of one of the original seven."""

import json
from collections.abc import Iterator, Sequence
from typing import Any, Final

from services.tools.demo.format import Line, Scenario, read_scenario
from tests.support.paths import SEED

MODEL: Final = "DBN"
PLACE: Final = "Điện Biên"
OF_EACH: Final = frozenset(
    {
        "unit-registered", "membership-started", "participation-registered", "pledge-signed",
        "report-submitted", "score-sheet-submitted", "cross-check-recorded", "points-adjusted", "vote-cast",
        "dossier-submitted", "dossier-received", "dossier-appraised", "award-decided",
    }
)  # fmt: skip
"""The event types that occur once for each unit."""
OF_ALL: Final = frozenset({"mid-year-review-held", "slips-issued", "count-recorded"})
"""The event types that count members; in these, every number of six or more grows with the cluster."""
NEARLY_ALL: Final = 6


def year_of(count: int) -> Scenario:
    """Return the seed year with *count* units."""
    seed = read_scenario(SEED)
    known = seed.setup.publishers
    codes = [f"DV{number:02}" for number in range(len(known) + 1, count + 1)]
    publishers = {**known, **dict.fromkeys(codes, "ES256")}
    lines = tuple(one for line in seed.lines for one in _expand_line(line, codes))
    setup = seed.setup.model_copy(update={"publishers": publishers})
    return Scenario(setup, lines, tuple(range(2, len(lines) + 2)))


def _expand_line(line: Line, codes: Sequence[str]) -> Iterator[Line]:
    """Yield a line of the seed year, adapted for the added units or followed by a copy for each."""
    word = line.type.split(".")[2]
    if word not in OF_EACH:
        counted = len(codes) if word in OF_ALL else 0
        yield line.model_copy(update={"data": _expand_value(line.data, codes, counted)})
        return
    yield line
    if line.expect is None and MODEL in (line.publisher, line.data.get("unit")):
        for code in codes:
            text = json.dumps(line.data, ensure_ascii=False).replace(f'"{MODEL}"', f'"{code}"')
            data = json.loads(text.replace(PLACE, f"số {code[2:]}"))
            publisher = code if line.publisher == MODEL else line.publisher
            yield line.model_copy(update={"publisher": publisher, "data": data})


def _expand_value(value: Any, codes: Sequence[str], counted: int) -> Any:
    """Return *value* with the added units wherever the model unit appears, and member counts raised by *counted*."""
    match value:
        case dict():
            grown = {name: _expand_value(one, codes, counted) for name, one in value.items()}
            return {**grown, **dict.fromkeys(codes, grown[MODEL])} if MODEL in grown else grown
        case list():
            return [_expand_value(one, codes, counted) for one in value] + (
                list(codes) if MODEL in value else []
            )
        case int() if not isinstance(value, bool) and value >= NEARLY_ALL:
            return value + counted
        case _:
            return value
