"""The generator of the door's example events from the contracts' golden files, run by ``make golden``."""

import json

from services.common.event_examples import EXAMPLES
from tests.shared.contracts.schemas import GOLDEN
from thidua.contracts import CONTRACTS


def document_text() -> str:
    """Return the examples as JSON text with one event per line."""
    lines = (
        f"{json.dumps(wire_type)}: {json.dumps(json.loads((GOLDEN / f'{wire_type}.json').read_bytes()), ensure_ascii=False)}"
        for wire_type in sorted(CONTRACTS)
    )
    return "{\n" + ",\n".join(lines) + "\n}\n"


if __name__ == "__main__":
    EXAMPLES.write_text(document_text(), encoding="utf-8")
