"""One complete example event of each type, for the door's JSON catalogue and the portal's pages."""

import json
from functools import cache
from pathlib import Path
from typing import Any, Final

EXAMPLES: Final = Path(__file__).with_suffix(".json")
"""``make golden`` generates this file from the contracts' examples."""


@cache
def example_events() -> dict[str, Any]:
    """Return the examples by wire name."""
    examples: dict[str, Any] = json.loads(EXAMPLES.read_bytes())
    return examples
