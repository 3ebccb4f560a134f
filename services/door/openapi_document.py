"""The door's OpenAPI document."""

from typing import Any

from fastapi import FastAPI
from fastapi.openapi.utils import get_openapi

from services.common.access.openapi import declare_access_header
from services.door.drafts import HandedOver
from services.door.openapi import (
    Batch,
    Pending,
    Problem,
    RecordedReceipt,
)


def build_openapi(app: FastAPI) -> dict[str, Any]:
    """Return the OpenAPI document, listing exactly the responses that each route can return."""
    if app.openapi_schema:
        return app.openapi_schema
    document = get_openapi(
        title=app.title, version=app.version, description=app.description, routes=app.routes
    )
    schemas = document["components"]["schemas"]
    for name in ("HTTPValidationError", "ValidationError"):
        schemas.pop(name, None)
    for model in (RecordedReceipt, Pending, Problem, Batch, HandedOver):
        model_schema = model.model_json_schema(ref_template="#/components/schemas/{model}")
        for name, schema in model_schema.pop("$defs", {}).items():
            schemas.setdefault(name, schema)
        schemas.setdefault(model.__name__, model_schema)
    document["components"]["schemas"] = dict(sorted(schemas.items()))
    document["components"]["securitySchemes"] = {
        "bearer": {
            "type": "http",
            "scheme": "bearer",
            "description": "Chỉ khi người vận hành cấp / only where the operator gave one",
        }
    }
    for path in document["paths"].values():
        for operation in path.values():
            validation = operation["responses"].get("422", {}).get("content", {})
            if "HTTPValidationError" in str(validation.get("application/json", "")):
                del operation["responses"]["422"]
    declare_access_header(document)
    app.openapi_schema = document
    return document
