"""The generator of one JSON document with every contract's schema; run ``python -m tests.shared.contracts.schemas``."""

import json
from pathlib import Path
from typing import Any

from pydantic.json_schema import models_json_schema

from tests.shared.asyncapi_document import ReleasedSchemaNames
from thidua.contracts import CONTRACTS

GOLDEN = Path(__file__).parent / "golden"
SCHEMAS = GOLDEN / "schemas.json"


def contracts_document() -> dict[str, Any]:
    """Return each wire type's roles, subject scope and data schema, with shared definitions under ``$defs``."""
    models = [(contract.data, "validation") for contract in CONTRACTS.values()]
    references, shared = models_json_schema(models, schema_generator=ReleasedSchemaNames)
    types = {
        wire_type: {
            "roles": list(contract.data.ROLES),
            "scope": contract.scope,
            "schema": references[contract.data, "validation"],
        }
        for wire_type, contract in CONTRACTS.items()
    }
    return {"types": types, **shared}


def shape(schema: Any) -> Any:
    """Return *schema* without its titles and descriptions, which do not affect validation."""
    if isinstance(schema, list):
        return [shape(one) for one in schema]
    if not isinstance(schema, dict):
        return schema
    # An event field may also be named title or description; its value is then a schema rather than a string.
    return {
        name: shape(value)
        for name, value in schema.items()
        if not (name in {"title", "description"} and isinstance(value, str))
    }


def document_text() -> str:
    """Return the document as it is stored in the golden file."""
    return json.dumps(contracts_document(), ensure_ascii=False, indent=1) + "\n"


if __name__ == "__main__":
    SCHEMAS.write_text(document_text(), encoding="utf-8")
